package cli

import (
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"narad.example/narad/client"
	"narad.example/narad/textfile"
	"narad.example/narad/wire"
)

func remoteCommand(g *Global) *cobra.Command {
	cmd := &cobra.Command{Use: "remote", Short: "Administer the clusters that links may send to"}
	cmd.AddCommand(remoteAdd(g), remoteSet(g), remoteTest(g), remoteReencrypt(g), remoteList(g), remoteRemove(g))
	return cmd
}

func remoteAdd(g *Global) *cobra.Command {
	var flags remoteFlags
	cmd := &cobra.Command{
		Use: "add NAME", Short: "Make a remote whose password is the next line of standard input", Args: cobra.ExactArgs(1),
	}
	flags.add(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		c, password, err := flags.connect(g, cmd)
		if err != nil {
			return err
		}
		req := wire.CreateRemote{Name: args[0], URL: flags.url, Username: flags.username, Password: password}
		if flags.caFile != "" {
			if req.CAPEM, err = readCA(flags.caFile); err != nil {
				return err
			}
		}
		limits := wire.Limits{
			MaxInFlight: flags.inFlight, Compression: flags.compression, RequestTimeoutMS: flags.request.Milliseconds(),
			IdleConnTimeoutMS: flags.idle.Milliseconds(), ConnMaxAgeMS: flags.age.Milliseconds(), CheckIntervalMS: flags.gap.Milliseconds(),
		}
		if limits != (wire.Limits{}) {
			req.Limits = &limits
		}
		r, err := c.Remotes().Create(cmd.Context(), req)
		if err != nil {
			return err
		}
		return printJSON(cmd, r)
	}
	return cmd
}

func readCA(file string) (string, error) {
	pem, err := os.ReadFile(file)
	if err != nil {
		return "", fmt.Errorf("read the certificates: %w", err)
	}
	if text, err := textfile.Decode(pem); err == nil { // else only the notes between the certificates are in a code page
		pem = text
	}
	return string(pem), nil
}

func remoteList(g *Global) *cobra.Command {
	cmd := &cobra.Command{Use: "ls", Short: "List remotes", Args: cobra.NoArgs}
	noNodes := cmd.Flags().Bool("no-nodes", false, "without every node's view")
	cmd.RunE = g.run(func(cmd *cobra.Command, c *client.Client, _ []string) error {
		l, err := c.Remotes().List(cmd.Context(), !*noNodes)
		if err != nil {
			return err
		}
		if len(l.NotAnswering) > 0 {
			cmd.PrintErrln("warning: these nodes did not answer:", strings.Join(l.NotAnswering, ", "))
		}
		return printJSON(cmd, l)
	})
	return cmd
}

func remoteReencrypt(g *Global) *cobra.Command {
	return &cobra.Command{
		Use: "reencrypt", Args: cobra.NoArgs,
		Short: "Seal every remote's password under the present cluster secret; exits non-zero when one could not be opened",
		RunE: g.run(func(cmd *cobra.Command, c *client.Client, _ []string) error {
			r, err := c.Remotes().Reencrypt(cmd.Context())
			if err != nil {
				return err
			}
			if err = printJSON(cmd, r); err != nil {
				return err
			}
			if len(r.Failed) > 0 {
				return fmt.Errorf("%d remotes could not be opened; give them their password again with `narad remote set`", len(r.Failed))
			}
			return nil
		}),
	}
}

func remoteRemove(g *Global) *cobra.Command {
	cmd := &cobra.Command{Use: "rm NAME", Short: "Delete a remote", Args: cobra.ExactArgs(1)}
	force := cmd.Flags().Bool("force", false, "also while links use it")
	cmd.RunE = g.run(func(cmd *cobra.Command, c *client.Client, args []string) error {
		return c.Remotes().Delete(cmd.Context(), args[0], *force)
	})
	return cmd
}
