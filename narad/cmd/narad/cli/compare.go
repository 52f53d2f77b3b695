package cli

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"narad.example/narad/client"
	"narad.example/narad/compare"
)

// Exits of `compare`.
const (
	exitDifferent = 2
	exitBehind    = 3
)

func compareCommand(g *Global) *cobra.Command {
	cmd := &cobra.Command{
		Use: "compare PARENT CHILD", Short: "Check that a child has all records of its parent, equal and in order per key", Args: cobra.ExactArgs(2),
		Long: "Check that a child has all records of its parent, equal and in order per key. Both may be in use; no record is consumed.\n" +
			"Exit: 0 equal, 1 no verdict, 2 different, 3 equal so far but the child is behind.",
	}
	var o compare.Options
	f := cmd.Flags()
	target := f.String("target-ctx", "", "context of a remote child's cluster (default: the one named like the remote)")
	ask := f.Bool("target-password-stdin", false, "read the password for that context from the next line of standard input")
	f.DurationVar(&o.Wait, "wait", 10*time.Second, "how long to wait for records that the child lacks")
	f.IntVar(&o.Readers, "readers", compare.DefaultReaders, "requests at a time to each side")
	f.IntVar(&o.Limit, "limit", compare.DefaultLimit, "findings of each kind to list; all are counted")
	f.BoolVar(&o.Strict, "strict", false, "doubled and extra records make the sides different")
	asJSON := g.jsonFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) (err error) {
		if o.Readers < 1 || o.Limit < 1 || o.Wait < 0 {
			return errors.New("--readers and --limit must be at least 1, and --wait not negative")
		}
		if g.HTTP == nil {
			t := client.NewTransport()
			t.MaxIdleConns, t.MaxIdleConnsPerHost = 0, 2*o.Readers
			g.HTTP = &http.Client{Transport: t}
		}
		if o.Source, err = g.connect(cmd); err != nil {
			return err
		}
		o.Parent, o.Child = args[0], args[1]
		o.Target = func(remote string) (compare.Cluster, error) {
			return connectTarget(g, cmd, cmp.Or(*target, remote), *ask)
		}
		r, err := compareWithProgress(cmd, o, g.terminal(cmd.ErrOrStderr()))
		switch {
		case err != nil:
		case asJSON():
			err = printJSON(cmd, r)
		default:
			err = printComparison(cmd, o.Child, &r)
		}
		switch {
		case err != nil || r.Verdict == compare.Equal:
			return err
		case r.Verdict == compare.Behind:
			return &ExitError{exitBehind, fmt.Errorf("%s is behind %s", o.Child, o.Parent)}
		}
		return &ExitError{exitDifferent, fmt.Errorf("%s differs from %s", o.Child, o.Parent)}
	}
	return cmd
}

// connectTarget makes a client of a context alone: the credentials of flags and environment are the source's.
func connectTarget(g *Global, cmd *cobra.Command, name string, askPassword bool) (*client.Client, error) {
	all, err := g.readContexts()
	if err != nil {
		return nil, err
	}
	p, err := all.get(name)
	switch {
	case err != nil:
		return nil, fmt.Errorf("the child is on another cluster, which --target-ctx names: %w", err)
	case askPassword:
		if p.Password, err = g.secret(cmd, "the password for the target"); err != nil {
			return nil, err
		}
	case p.User != "" && p.Password == "":
		return nil, fmt.Errorf("the context %q keeps no password; give it with --target-password-stdin", name)
	}
	if p.Password != "" && (&Global{server: p.Server}).exposed() {
		cmd.PrintErrln("warning: your password goes to the target over plain http; use https or a tunnel")
	}
	return client.New(client.Options{BaseURL: baseURL(p.Server), User: p.User, Password: p.Password, HTTP: g.HTTP, Name: "narad-cli"}), nil
}

// compareWithProgress keeps one line up to date on a terminal, and writes one every ten seconds elsewhere.
func compareWithProgress(cmd *cobra.Command, o compare.Options, terminal bool) (compare.Result, error) {
	const wipe = "\r\x1b[K"
	seconds := 0
	o.Progress = func(read, total int64) {
		line := fmt.Sprintf("read %d of %d records of both sides (%d%%)", read, total, 100*read/max(total, 1))
		if seconds++; terminal {
			cmd.PrintErr(wipe, line)
		} else if seconds%10 == 1 {
			cmd.PrintErrln(line)
		}
	}
	r, err := compare.Run(cmd.Context(), o)
	if terminal && seconds > 0 {
		cmd.PrintErr(wipe)
	}
	return r, err
}

func printComparison(cmd *cobra.Command, child string, r *compare.Result) error {
	where := func(at *compare.Range) string {
		switch {
		case at == nil:
			return "-"
		case at.First == at.Last:
			return fmt.Sprintf("partition %d, offset %d", at.Partition, at.First)
		}
		return fmt.Sprintf("partition %d, offsets %d to %d", at.Partition, at.First, at.Last)
	}
	err := table(cmd, "RECORDS\tIN THE PARENT\tIN THE CHILD", func(add func(...any)) {
		for _, at := range r.Ranges {
			add("compared", where(&at), "-")
		}
		for _, f := range r.Findings {
			add(f.Kind, where(f.Parent), where(f.Child))
		}
	})
	var text strings.Builder
	some := func(format string, n int64) {
		if n > 0 {
			fmt.Fprintf(&text, format, n)
		}
	}
	some("%d more records are not listed; --limit shows more\n", r.Unlisted)
	some("retention has deleted %d records of the parent, which are not compared\n", r.ParentExpired)
	some("retention has deleted %d records of the child\n", r.ChildExpired)
	fmt.Fprintf(&text, "%s: %d records compared", child, r.Records)
	if r.Verdict == compare.Equal && r.Records > 0 {
		text.WriteString(", all there and equal, in order per key")
	}
	for _, kind := range compare.Kinds {
		some(", %d "+string(kind), r.Counts[kind])
	}
	if err == nil {
		_, err = fmt.Fprintln(cmd.OutOrStdout(), text.String())
	}
	return err
}
