package cli

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"narad.example/narad/client"
	"narad.example/narad/wire"
)

func topicCommand(g *Global) *cobra.Command {
	cmd := &cobra.Command{Use: "topic", Aliases: []string{"topics"}, Short: "Make, show, change and connect topics"}
	cmd.AddCommand(topicAdd(g), topicList(g), topicInfo(g), topicEdit(g), topicRemove(g), topicAttach(g), topicDetach(g), topicChildren(g),
		topicPause(g), topicResume(g), topicSkip(g), topicWait(g), topicSchema(g))
	return cmd
}

func topicAdd(g *Global) *cobra.Command {
	var req wire.CreateTopic
	var retention, visibility, delay time.Duration
	cmd := &cobra.Command{Use: "add NAME", Short: "Make a topic", Args: cobra.ExactArgs(1)}
	f := cmd.Flags()
	f.IntVar(&req.Partitions, "partitions", 0, "number of partitions; 0 is the server's default")
	f.DurationVar(&retention, "retention", 0, "how long records are kept, 0s forever; absent is the server's default")
	f.DurationVar(&visibility, "visibility", 0, "how long a lease lasts; 0 is the server's default")
	f.IntVar(&req.MaxInFlightPerPartition, "max-in-flight", 0, "leases per partition; 0 is the server's default")
	f.IntVar(&req.MaxAckedAheadPerPartition, "max-acked-ahead", 0, "acks ahead of the frontier; 0 is the server's default")
	f.StringVar(&req.Parent, "parent", "", "make it a child of this topic")
	f.DurationVar(&delay, "delay", 0, "delay of the child")
	schema := f.String("schema", "", "JSON Schema of its records: "+schemaForms)
	alias(f, "visibility", "visibility-timeout")
	cmd.RunE = g.run(func(cmd *cobra.Command, c *client.Client, args []string) error {
		req.Name = args[0]
		if f.Changed("retention") {
			req.RetentionMS = ms(retention)
		}
		req.VisibilityTimeoutMS, req.FanoutDelayMS = visibility.Milliseconds(), delay.Milliseconds()
		if *schema != "" {
			body, err := g.readSchema(cmd, *schema)
			if err != nil {
				return err
			}
			req.Schema = body
		}
		t, err := c.CreateTopic(cmd.Context(), req)
		if err != nil {
			return err
		}
		return printJSON(cmd, t)
	})
	return cmd
}

func ms(d time.Duration) *int64 {
	n := d.Milliseconds()
	return &n
}

func topicList(g *Global) *cobra.Command {
	cmd := &cobra.Command{Use: "ls", Short: "List topics", Args: cobra.NoArgs}
	asJSON := cmd.Flags().Bool("json", false, "print the list as the API has it, all pages in one")
	cmd.RunE = g.run(func(cmd *cobra.Command, c *client.Client, _ []string) error {
		topics := []wire.Topic{}
		for token, more := "", true; more; more = token != "" {
			page, err := c.Topics(cmd.Context(), 0, token)
			if err != nil {
				return err
			}
			topics, token = append(topics, page.Topics...), page.NextPageToken
		}
		if *asJSON {
			return printJSON(cmd, wire.TopicPage{Topics: topics})
		}
		return table(cmd, "NAME\tPARTITIONS\tRETENTION\tROLE\tPARENT\tREMOTE", func(add func(...any)) {
			for _, t := range topics {
				remote := ""
				if t.Remote != nil {
					remote = t.Remote.Name
				}
				add(t.Name, t.Partitions, keptFor(t.RetentionMS), t.Role, t.Parent, remote)
			}
		})
	})
	return cmd
}

func keptFor(retentionMS int64) string {
	if retentionMS == 0 {
		return "forever"
	}
	return strings.Replace((time.Duration(retentionMS) * time.Millisecond).String(), "h0m0s", "h", 1)
}

func topicInfo(g *Global) *cobra.Command {
	return &cobra.Command{Use: "info NAME", Short: "Describe a topic", Args: cobra.ExactArgs(1), RunE: g.run(func(cmd *cobra.Command, c *client.Client, args []string) error {
		d, err := c.Topic(cmd.Context(), args[0], nil)
		if err != nil {
			return err
		}
		return printJSON(cmd, d)
	})}
}

func topicEdit(g *Global) *cobra.Command {
	var retention time.Duration
	var partitions, inFlight, ahead int
	cmd := &cobra.Command{Use: "edit NAME", Short: "Change a topic; only the flags given count", Args: cobra.ExactArgs(1)}
	f := cmd.Flags()
	f.DurationVar(&retention, "retention", 0, "how long records are kept, 0s forever")
	f.IntVar(&partitions, "partitions", 0, "number of partitions, which only grows")
	f.IntVar(&inFlight, "max-in-flight", 0, "leases per partition")
	f.IntVar(&ahead, "max-acked-ahead", 0, "acks ahead of the frontier")
	schema := f.String("schema", "", "next JSON Schema of its records: "+schemaForms)
	f.Duration("visibility", 0, "refused: it is fixed at creation")
	alias(f, "visibility", "visibility-timeout")
	base := f.Int("schema-base-version", -1, "version that the schema was made from, 0 for none; absent is the present one")
	cmd.RunE = g.run(func(cmd *cobra.Command, c *client.Client, args []string) error {
		if f.Changed("visibility") {
			return errors.New("the visibility timeout is fixed at creation; a consumer that needs longer extends its lease")
		}
		var req wire.AlterTopic
		if f.Changed("retention") {
			req.RetentionMS = ms(retention)
		}
		for name, to := range map[string]struct {
			field **int
			value *int
		}{
			"partitions":      {&req.Partitions, &partitions},
			"max-in-flight":   {&req.MaxInFlightPerPartition, &inFlight},
			"max-acked-ahead": {&req.MaxAckedAheadPerPartition, &ahead},
		} {
			if f.Changed(name) {
				*to.field = to.value
			}
		}
		if *schema != "" {
			if err := g.editSchema(cmd, c, args[0], *schema, *base, &req); err != nil {
				return err
			}
		}
		d, err := c.AlterTopic(cmd.Context(), args[0], req)
		if err != nil {
			return err
		}
		return printJSON(cmd, d)
	})
	return cmd
}

func topicRemove(g *Global) *cobra.Command {
	cmd := &cobra.Command{Use: "rm NAME", Short: "Delete a topic and its records", Args: cobra.ExactArgs(1)}
	force := cmd.Flags().BoolP("force", "f", false, "do not ask on a terminal, and also abandon records that remote children have not sent")
	cmd.RunE = g.run(func(cmd *cobra.Command, c *client.Client, args []string) error {
		if !*force && !g.confirmed(cmd, fmt.Sprintf("Delete topic %q and its records?", args[0])) {
			return errors.New("nothing was deleted")
		}
		return c.DeleteTopic(cmd.Context(), args[0], *force)
	})
	return cmd
}

func topicAttach(g *Global) *cobra.Command {
	var req wire.AttachChild
	var delay time.Duration
	cmd := &cobra.Command{
		Use: "attach PARENT CHILD", Short: "Copy a topic's records into another, or with --remote to another cluster", Args: cobra.ExactArgs(2),
	}
	f := cmd.Flags()
	f.DurationVar(&delay, "delay", 0, "how long a record waits before it is copied")
	f.StringVar(&req.Remote, "remote", "", "name of the remote")
	f.StringVar(&req.RemoteTopic, "remote-topic", "", "topic there; the parent's name when absent")
	f.StringVar(&req.From, "from", "", "attach, unconsumed or earliest")
	f.IntVar(&req.Lanes, "lanes", 0, "1 to 8")
	f.BoolVar(&req.DryRun, "dry-run", false, "only check")
	cmd.RunE = g.run(func(cmd *cobra.Command, c *client.Client, args []string) error {
		if req.Remote == "" && (req.RemoteTopic != "" || req.From != "" || req.Lanes != 0 || req.DryRun) {
			return errors.New("--remote-topic, --from, --lanes and --dry-run need --remote")
		}
		req.Child, req.DelayMS = args[1], delay.Milliseconds()
		var out any
		var err error
		switch {
		case req.DryRun:
			out, err = c.DryRunAttach(cmd.Context(), args[0], req)
		case req.Remote != "":
			out, err = c.AttachRemote(cmd.Context(), args[0], req)
		default:
			out, err = c.AttachChild(cmd.Context(), args[0], req)
		}
		if err != nil {
			return err
		}
		return printJSON(cmd, out)
	})
	return cmd
}

func topicDetach(g *Global) *cobra.Command {
	cmd := &cobra.Command{Use: "detach PARENT CHILD", Short: "End a child", Args: cobra.ExactArgs(2)}
	force := cmd.Flags().Bool("force", false, "also with records that a remote child has not sent")
	cmd.RunE = g.run(func(cmd *cobra.Command, c *client.Client, args []string) error {
		return c.Detach(cmd.Context(), args[0], args[1], *force)
	})
	return cmd
}

func topicChildren(g *Global) *cobra.Command {
	cmd := &cobra.Command{Use: "children PARENT", Short: "List the children of a topic and how far they are", Args: cobra.ExactArgs(1)}
	partitions := cmd.Flags().Bool("partitions", false, "with a row for each partition")
	cmd.RunE = g.run(func(cmd *cobra.Command, c *client.Client, args []string) error {
		l, err := c.Children(cmd.Context(), args[0], *partitions)
		if err != nil {
			return err
		}
		return printJSON(cmd, l)
	})
	return cmd
}
