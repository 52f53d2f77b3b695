package cli

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// print shows the report as text, part by part.
func (r *report) print(cmd *cobra.Command) error {
	line := func(words ...any) error {
		_, err := fmt.Fprintln(cmd.OutOrStdout(), words...)
		return err
	}
	err := line("Report of", r.TakenAt+", command line", r.Version)
	for _, part := range []struct {
		name string
		show func() error
	}{
		{"topics", func() error { return r.showTopics(cmd) }},
		{"readiness", func() error { return line(r.Readiness.Status, r.Readiness.Degraded) }},
		{"members", func() error { return showMembers(cmd, r.Members) }},
		{"moves", func() error { return showMoves(cmd, r.Moves) }},
		{"links", func() error { return r.showLinks(cmd) }},
		{"remotes", func() error { return r.showRemotes(cmd) }},
		{"metrics", func() error { return line(strings.Join(r.Metrics, "\n")) }},
	} {
		err = errors.Join(err, line("\n== "+part.name))
		if why, failed := r.NotRead[part.name]; failed {
			err = errors.Join(err, line("not read:", why))
		} else {
			err = errors.Join(err, part.show())
		}
		for _, name := range slices.Sorted(maps.Keys(r.NotRead)) {
			if strings.HasPrefix(name, part.name+" of ") {
				err = errors.Join(err, line(name, "not read:", r.NotRead[name]))
			}
		}
	}
	return err
}

func (r *report) showTopics(cmd *cobra.Command) error {
	return table(cmd, "NAME\tPARTITIONS\tMESSAGES\tBYTES\tNODES\tROLE\tPARENT\tAWAY", func(add func(...any)) {
		for _, t := range r.Topics {
			var size, messages int64
			var away, owners []string
			for _, p := range t.Partitions {
				size, messages = size+p.SizeBytes, messages+p.HighWatermark-p.OldestOffset
				owners = append(owners, cmp.Or(p.OwnerNode, "-"))
				if p.Status != "ok" {
					away = append(away, fmt.Sprintf("%d (%s %s)", p.Index, p.OwnerNode, p.OwnerLiveness))
				}
			}
			slices.Sort(owners)
			note := "-"
			if t.NotRead != "" {
				note = "not read: " + t.NotRead
			} else if len(away) > 0 {
				note = fmt.Sprintf("[%d of %d partitions unavailable] %s", len(away), len(t.Partitions), strings.Join(away, ", "))
			}
			add(t.Name, len(t.Partitions), messages, size, cmp.Or(strings.Join(slices.Compact(owners), ","), "-"), t.Role, cmp.Or(t.Parent, "-"), note)
		}
	})
}

func (r *report) showLinks(cmd *cobra.Command) error {
	return table(cmd, "PARENT\tCHILD\tREMOTE\tSTATE\tLAG\tSECONDS\tLAST SUCCESS\tBLOCKED AT", func(add func(...any)) {
		for _, l := range r.Links {
			blocked := "-"
			if b := l.BlockedAt; b != nil {
				blocked = fmt.Sprintf("%d:%d %s", b.Partition, b.Offset, b.State)
			}
			add(l.Parent, l.Name, l.Remote, l.State, l.LagMessages, l.LagSeconds, orDash(l.LastSuccessAt), blocked)
		}
	})
}

func (r *report) showRemotes(cmd *cobra.Command) error {
	return table(cmd, "REMOTE\tNODE\tSTATE\tLAST ERROR\tLAST OK\tCERTIFICATE ENDS", func(add func(...any)) {
		for _, n := range r.Remotes {
			add(n.Remote, n.Node, n.State, n.LastError, orDash(n.LastOKAt), orDash(n.ServerCertNotAfter))
		}
	})
}

func orDash(s *string) string {
	if s == nil {
		return "-"
	}
	return *s
}
