// Package cli is the client side of the command line: topics, records, users, remotes, the cluster, and contexts, which are servers by
// name. Each command is one or a few calls of narad/client and prints what came back.
//
// It promises: the exit is an error whenever an answer refuses; records are sent, and printed into a pipe, byte for byte;
// a remote's password is read from standard input alone and never sent over plain http to another host. It runs no
// loop beyond the command itself.
//
// Refused: a password of a remote as a flag or in the environment, where other processes can read it.
package cli

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"narad.example/narad/client"
)

// defaultServer is a node on this machine.
const defaultServer = "http://127.0.0.1:7942"

// Global is what every client command needs: the server, who asks, and standard input.
type Global struct {
	HTTP *http.Client // nil is Go's default

	flags    *pflag.FlagSet
	getenv   func(string) string
	lines    *bufio.Reader
	terminal func(stream any) bool

	server        string
	user          string
	password      string
	passwordStdin bool
	passwordRead  bool   // from standard input
	context       string // of --ctx
}

// Flags adds the global flags, whose defaults come from the environment.
func (g *Global) Flags(f *pflag.FlagSet, getenv func(string) string) {
	g.flags, g.getenv, g.terminal = f, getenv, isTerminal
	def := func(name, fallback string) string {
		if v := getenv(name); v != "" {
			return v
		}
		return fallback
	}
	f.StringVarP(&g.server, "server", "s", def("NARAD_ADDR", defaultServer), "URL or host:port of a node (NARAD_ADDR)")
	f.StringVarP(&g.user, "user", "u", getenv("NARAD_USER"), "user (NARAD_USER)")
	// The default is not given to the flag, since the help text would show it.
	f.StringVarP(&g.password, "password", "p", "", "password (NARAD_PASS)")
	f.BoolVar(&g.passwordStdin, "password-stdin", false, "read the password from the first line of standard input")
	if g.password == "" {
		g.password = strings.TrimRight(getenv("NARAD_PASS"), "\r\n")
	}
	f.StringVar(&g.context, "ctx", "", "context to use for this command, one of narad ctx ls; not with NARAD_ADDR, NARAD_USER or NARAD_PASS")
}

// Commands are the client commands.
func Commands(g *Global) []*cobra.Command {
	return []*cobra.Command{
		topicCommand(g), pubCommand(g), subCommand(g), replayCommand(g), benchCommand(g), userCommand(g), remoteCommand(g), clusterCommand(g),
		contextCommand(g), compareCommand(g),
	}
}

// baseURL is a server as a URL.
func baseURL(server string) string {
	if strings.Contains(server, "://") {
		return server
	}
	return "http://" + server
}

// alias gives a flag a second name. A command has one such flag at most.
func alias(f *pflag.FlagSet, name, second string) {
	f.Lookup(name).Usage += " (also --" + second + ")"
	f.SetNormalizeFunc(func(_ *pflag.FlagSet, given string) pflag.NormalizedName {
		if given == second {
			given = name
		}
		return pflag.NormalizedName(given)
	})
}

// positional takes decimal numbers in the place of flags, for all of these flags or for none. It tells whether the arguments were such.
func positional(f *pflag.FlagSet, args []string, flags ...string) bool {
	for i, arg := range args {
		n, err := strconv.ParseInt(arg, 10, 64)
		if err != nil || len(args) != len(flags) || f.Changed(flags[i]) || f.Set(flags[i], strconv.FormatInt(n, 10)) != nil {
			return false
		}
	}
	return true
}

// connect makes the client of a command.
func (g *Global) connect(cmd *cobra.Command) (*client.Client, error) {
	if err := g.useContext(); err != nil {
		return nil, err
	}
	if g.passwordStdin && !g.passwordRead {
		var err error
		if g.password, err = g.secret(cmd, "the password"); err != nil {
			return nil, err
		}
		g.passwordRead = true
	}
	if g.password != "" && g.exposed() {
		cmd.PrintErrln("warning: your password goes to another machine over plain http; use https or a tunnel")
	}
	return client.New(client.Options{BaseURL: baseURL(g.server), User: g.user, Password: g.password, HTTP: g.HTTP, Name: "narad-cli"}), nil
}

// exposed tells whether requests go to another machine unencrypted.
func (g *Global) exposed() bool {
	u, err := url.Parse(baseURL(g.server))
	return err == nil && u.Scheme != "https" && u.Hostname() != "localhost" && !net.ParseIP(u.Hostname()).IsLoopback()
}

// jsonFlag adds --json to a command that prints a table for people and JSON for programs, and returns what tells which is wanted.
func (g *Global) jsonFlag(cmd *cobra.Command) func() bool {
	given := cmd.Flags().Bool("json", false, "print JSON, which is the default unless the output is a terminal")
	return func() bool { return *given || !cmd.Flags().Changed("json") && !g.terminal(cmd.OutOrStdout()) }
}

// printJSON shows a value as indented JSON.
func printJSON(cmd *cobra.Command, v any) error {
	e := json.NewEncoder(cmd.OutOrStdout())
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	return e.Encode(v)
}

// table prints rows in columns.
func table(cmd *cobra.Command, head string, rows func(add func(cells ...any))) error {
	w := tabwriter.NewWriter(cmd.OutOrStdout(), 0, 0, 2, ' ', 0)
	_, err := fmt.Fprintln(w, head)
	rows(func(cells ...any) {
		for i, c := range cells {
			if err == nil && i > 0 {
				_, err = fmt.Fprint(w, "\t")
			}
			if err == nil {
				_, err = fmt.Fprint(w, c)
			}
		}
		if err == nil {
			_, err = fmt.Fprintln(w)
		}
	})
	return errors.Join(err, w.Flush())
}

// run wraps what a command does with its client.
func (g *Global) run(do func(cmd *cobra.Command, c *client.Client, args []string) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		c, err := g.connect(cmd)
		if err != nil {
			return err
		}
		return do(cmd, c, args)
	}
}
