package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"narad.example/narad/client"
)

func topicPause(g *Global) *cobra.Command {
	cmd := &cobra.Command{Use: "pause PARENT CHILD", Short: "Stop a remote child until it is resumed", Args: cobra.ExactArgs(2)}
	reason := cmd.Flags().String("reason", "", "why, at most 256 printable bytes")
	cmd.RunE = g.run(func(cmd *cobra.Command, c *client.Client, args []string) error {
		t, err := c.Pause(cmd.Context(), args[0], args[1], *reason)
		if err != nil {
			return err
		}
		return printJSON(cmd, t)
	})
	return cmd
}

func topicResume(g *Global) *cobra.Command {
	cmd := &cobra.Command{Use: "resume PARENT CHILD", Short: "Check a remote child's target and let it go on", Args: cobra.ExactArgs(2)}
	accept := cmd.Flags().Bool("accept-target", false, "record the target topic that is there now, though it is another than before")
	cmd.RunE = g.run(func(cmd *cobra.Command, c *client.Client, args []string) error {
		t, err := c.Resume(cmd.Context(), args[0], args[1], *accept)
		if err != nil {
			return err
		}
		return printJSON(cmd, t)
	})
	return cmd
}

func topicSkip(g *Global) *cobra.Command {
	cmd := &cobra.Command{
		Use: "skip PARENT CHILD {--partition P --offset N | PARTITION OFFSET}", Short: "Let a remote child pass the record that it is blocked on",
		Args: cobra.MinimumNArgs(2),
	}
	f := cmd.Flags()
	partition := f.Int("partition", 0, "partition of the record")
	offset := f.Int64("offset", 0, "offset of the record")
	cmd.RunE = g.run(func(cmd *cobra.Command, c *client.Client, args []string) error {
		if !positional(f, args[2:], "partition", "offset") || !f.Changed("partition") || !f.Changed("offset") {
			return fmt.Errorf("--partition and --offset are both needed, once: the numbers in blocked_at of `narad topic children %s`", args[0])
		}
		t, err := c.Skip(cmd.Context(), args[0], args[1], *partition, *offset)
		if err != nil {
			return err
		}
		return printJSON(cmd, t)
	})
	return cmd
}
