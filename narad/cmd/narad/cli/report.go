package cli

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"

	"narad.example/narad/client"
	"narad.example/narad/wire"
)

const (
	readTime  = 10 * time.Second // for one part of a report
	wholeTime = 2 * time.Minute  // for all of it
	readers   = 8                // topics that are asked for at once
)

// report is what whoever helps needs to know of a cluster. Of remotes, topics and links it has the members named here and no others, so that no
// secret, no URL or user name of a remote, no schema and no payload gets into it.
type report struct {
	TakenAt string            `json:"taken_at"`
	Version string            `json:"command_line_version"`
	NotRead map[string]string `json:"not_read"` // by the name of a member below, why it is empty

	Readiness *wire.Health   `json:"readiness"`
	Members   []wire.Member  `json:"members"`
	Moves     []wire.Move    `json:"moves"`
	Topics    []topicReport  `json:"topics"`
	Links     []linkReport   `json:"links"`
	Remotes   []remoteReport `json:"remotes"` // one for each remote and node
	Metrics   []string       `json:"metrics"`

	mu sync.Mutex
}

type topicReport struct {
	Name        string                `json:"name"`
	ID          string                `json:"id"`
	Role        string                `json:"role"`
	Parent      string                `json:"parent,omitempty"`
	RetentionMS int64                 `json:"retention_ms"`
	Partitions  []wire.PartitionStats `json:"partitions"`
	NotRead     string                `json:"not_read,omitempty"` // why partitions is empty
}

type linkReport struct {
	Parent string `json:"parent"`
	wire.ChildEntry
}

type remoteReport struct {
	Remote             string   `json:"remote"`
	Node               string   `json:"node"`
	State              string   `json:"state"`
	LastOKAt           *string  `json:"last_ok_at"`
	LastError          string   `json:"last_error"`
	ServerCertNotAfter *string  `json:"server_cert_not_after"`
	RTTMS              *float64 `json:"rtt_ms"`
}

// ReportCommand is `narad server report`.
func (g *Global) ReportCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "report", Short: "Print the state of the cluster for whoever helps, without secrets and payloads", Args: cobra.NoArgs,
		Long: "Print the state of the cluster for whoever helps: readiness, members, moves, topics, links, remotes, metrics of the node that is asked. It has\n" +
			"names of topics, nodes and remotes and addresses of nodes in it, and no secret, no URL or user name of a remote, no schema and no payload.\n" +
			"What cannot be read is said in its place. An admin sees all of it.",
	}
	asJSON := cmd.Flags().Bool("json", false, "everything as JSON, with a row for each partition")
	cmd.RunE = g.run(func(cmd *cobra.Command, c *client.Client, _ []string) error {
		r := &report{TakenAt: time.Now().UTC().Format(time.RFC3339), Version: cmd.Root().Version, NotRead: map[string]string{}}
		r.read(cmd.Context(), c)
		if *asJSON {
			return printJSON(cmd, r)
		}
		return r.print(cmd)
	})
	return cmd
}

func (r *report) read(ctx context.Context, c *client.Client) {
	ctx, cancel := context.WithTimeout(ctx, wholeTime)
	defer cancel()
	var all sync.WaitGroup
	for name, read := range map[string]func(context.Context) error{
		"readiness": func(ctx context.Context) error {
			h, err := c.Ready(ctx)
			if err == nil {
				r.Readiness = &h
			}
			return err
		},
		"members": func(ctx context.Context) error {
			m, err := c.Members(ctx, false)
			r.Members = m.Members
			return err
		},
		"moves": func(ctx context.Context) error {
			m, err := c.Moves(ctx)
			r.Moves = m.Moves
			return err
		},
		"remotes": func(ctx context.Context) error { return r.readRemotes(ctx, c) },
		"metrics": func(ctx context.Context) error { return r.readMetrics(ctx, c) },
	} {
		all.Go(func() { r.part(ctx, name, read) })
	}
	all.Go(func() { r.readTopics(ctx, c) })
	all.Wait()
	if why, failed := r.NotRead["topics"]; failed {
		r.NotRead["links"] = why
	}
	slices.SortFunc(r.Links, func(a, b linkReport) int { return strings.Compare(a.Parent+"/"+a.Name, b.Parent+"/"+b.Name) })
}

// part reads one part of the report and keeps why it could not.
func (r *report) part(ctx context.Context, name string, read func(context.Context) error) {
	ctx, cancel := context.WithTimeout(ctx, readTime)
	defer cancel()
	if err := read(ctx); err != nil {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.NotRead[name] = err.Error()
	}
}

func (r *report) readRemotes(ctx context.Context, c *client.Client) error {
	l, err := c.Remotes().List(ctx, true)
	for _, remote := range l.Remotes {
		for _, n := range remote.Nodes {
			r.Remotes = append(r.Remotes, remoteReport{remote.Name, n.Node, n.State, n.LastOKAt, n.LastError, n.ServerCertNotAfter, n.RTTMS})
		}
	}
	return err
}

// histogram is a series of one: http_request_duration_seconds_bucket{...}.
var histogram = regexp.MustCompile(`^\w+_(bucket|sum|count)\b`)

var ofTopic = regexp.MustCompile(`^(\w+)\{(?:partition="\d+",)?topic="[^"]*"\} (\S+)$`)

// readMetrics keeps the series of the broker and its process that are not 0, without histograms and those of single partitions. What is counted by
// topic is added up, and of ages the highest is kept.
func (r *report) readMetrics(ctx context.Context, c *client.Client) error {
	body, err := c.Metrics(ctx)
	totals := map[string]float64{}
	for s := range strings.Lines(string(body)) {
		s = strings.TrimSpace(s)
		ours := strings.HasPrefix(s, "narad_") || strings.HasPrefix(s, "process_")
		if !ours || strings.HasSuffix(s, " 0") || histogram.MatchString(s) {
			continue
		}
		if m := ofTopic.FindStringSubmatch(s); m != nil {
			v, _ := strconv.ParseFloat(m[2], 64) // what is no number adds nothing
			if strings.HasSuffix(m[1], "_age_seconds") {
				totals[m[1]] = max(totals[m[1]], v)
			} else {
				totals[m[1]] += v
			}
		} else if !strings.Contains(s, `partition="`) {
			r.Metrics = append(r.Metrics, s)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(totals)) {
		r.Metrics = append(r.Metrics, name+" "+strconv.FormatFloat(totals[name], 'f', -1, 64))
	}
	return err
}

// readTopics reads every topic, and the children of those that have remote ones.
func (r *report) readTopics(ctx context.Context, c *client.Client) {
	parents := map[string]bool{}
	r.part(ctx, "topics", func(ctx context.Context) error {
		for token, more := "", true; more; more = token != "" {
			page, err := c.Topics(ctx, 1000, token)
			if err != nil {
				return err
			}
			for _, t := range page.Topics {
				r.Topics = append(r.Topics, topicReport{Name: t.Name, ID: t.ID, Role: t.Role, Parent: t.Parent, RetentionMS: t.RetentionMS})
				if t.Remote != nil {
					parents[t.Parent] = true
				}
			}
			token = page.NextPageToken
		}
		return nil
	})
	var each errgroup.Group
	each.SetLimit(readers)
	for i := range r.Topics {
		t := &r.Topics[i]
		each.Go(func() error {
			limited, cancel := context.WithTimeout(ctx, readTime)
			defer cancel()
			d, err := c.Topic(limited, t.Name, nil)
			if err != nil {
				t.NotRead = err.Error()
			}
			t.Partitions = d.PartitionStats
			return nil
		})
	}
	for _, parent := range slices.Sorted(maps.Keys(parents)) {
		each.Go(func() error {
			r.part(ctx, "links of "+parent, func(ctx context.Context) error {
				l, err := c.Children(ctx, parent, true)
				r.mu.Lock()
				defer r.mu.Unlock()
				for _, e := range l.Children {
					if e.RemoteEntry != nil {
						r.Links = append(r.Links, linkReport{parent, e})
					}
				}
				return err
			})
			return nil
		})
	}
	_ = each.Wait() // each says what it could not read in its place
}
