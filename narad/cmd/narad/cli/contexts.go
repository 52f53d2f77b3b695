package cli

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"narad.example/narad/textfile"
	"narad.example/narad/vfs"
)

// contexts is the file contexts.json: named servers, and the one that is used when nothing else names a server.
type contexts struct {
	Selected string           `json:"selected,omitempty"`
	Contexts map[string]place `json:"contexts"`
}

// place is one context.
type place struct {
	Server   string `json:"server"`
	User     string `json:"user,omitempty"`
	Password string `json:"password,omitempty"`
}

var (
	contextName = regexp.MustCompile(`^[A-Za-z0-9._@-]{1,64}$`)
	errServer   = errors.New("a server is host:port or a URL such as https://node:7942, without a user, a password or a query in it")
)

// check refuses an address that has secrets in it, and never repeats it.
func (p place) check() error {
	u, err := url.Parse(baseURL(p.Server))
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" || u.User != nil || u.RawQuery != "" || u.Fragment != "" {
		return errServer
	}
	return nil
}

// isAt tells whether a server is the context's own.
func (p place) isAt(server string) bool {
	return strings.TrimRight(baseURL(p.Server), "/") == strings.TrimRight(baseURL(server), "/")
}

// contextsFile is where contexts are, empty when the user has no folder for settings.
func (g *Global) contextsFile() string {
	dir := g.getenv("NARAD_CONFIG_DIR")
	if dir == "" {
		base, err := os.UserConfigDir()
		if err != nil {
			return ""
		}
		dir = filepath.Join(base, "narad")
	}
	return filepath.Join(dir, "contexts.json")
}

func (g *Global) readContexts() (contexts, error) {
	all := contexts{Contexts: map[string]place{}}
	file := g.contextsFile()
	if file == "" {
		return all, nil
	}
	body, err := os.ReadFile(file) //nolint:gosec // the user's own
	if errors.Is(err, fs.ErrNotExist) {
		return all, nil
	}
	if err != nil {
		return all, fmt.Errorf("read the contexts: %w", err)
	}
	if body, err = textfile.Decode(body); err == nil {
		err = json.Unmarshal(body, &all)
	}
	if err != nil {
		return all, fmt.Errorf("%s is damaged, mend or remove it: %w", file, err)
	}
	for name, p := range all.Contexts {
		if err = p.check(); err != nil {
			return all, fmt.Errorf("%s, context %q: %w", file, name, err)
		}
	}
	return all, nil
}

// changeContexts replaces the file in one step. Commands that do so at the same time take turns, by a lock on the folder.
func (g *Global) changeContexts(change func(*contexts) error) error {
	file := g.contextsFile()
	if file == "" {
		return errors.New("there is no home folder to keep contexts in; NARAD_CONFIG_DIR names one for them")
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		return err
	}
	dir, err := os.Open(filepath.Dir(file))
	if err != nil {
		return err
	}
	defer func() { _ = dir.Close() }() // releases the lock
	if err = syscall.Flock(int(dir.Fd()), syscall.LOCK_EX); err != nil {
		return fmt.Errorf("lock %s: %w", dir.Name(), err)
	}
	all, err := g.readContexts()
	if err != nil {
		return err
	}
	if all.Contexts == nil { // the file said null
		all.Contexts = map[string]place{}
	}
	if err = change(&all); err != nil {
		return err
	}
	body, err := json.MarshalIndent(all, "", "  ")
	if err != nil {
		return err
	}
	return vfs.WriteFile(vfs.OS(), file, append(body, '\n'), 0o600)
}

// get finds a context.
func (c *contexts) get(name string) (place, error) {
	p, found := c.Contexts[name]
	if !found {
		return p, fmt.Errorf("there is no context %q; `narad ctx ls` lists them", name)
	}
	return p, nil
}

// environment names the variables that are set and say where a command goes or who asks.
func (g *Global) environment() string {
	names := slices.DeleteFunc([]string{"NARAD_ADDR", "NARAD_USER", "NARAD_PASS"}, func(name string) bool { return g.getenv(name) == "" })
	return strings.Join(names, ", ")
}

// given tells whether a flag or its variable is set.
func (g *Global) given(flag, variable string) bool {
	return g.flags.Changed(flag) || g.getenv(variable) != ""
}

// useContext takes what neither a flag nor the environment says from the context of --ctx, or else from the selected one. A context's user goes
// to its own server alone, and its password with its own user alone.
func (g *Global) useContext() error {
	named, addressed := g.flags.Changed("ctx"), g.given("server", "NARAD_ADDR")
	if env := g.environment(); named && env != "" {
		return fmt.Errorf("--ctx does not go with %s: unset what is set, or leave --ctx out", env)
	}
	all, err := g.readContexts()
	name := all.Selected
	if named {
		name = g.context
	}
	p, missing := all.get(name)
	switch elsewhere := addressed && !p.isAt(g.server); {
	case !named && (elsewhere || name == "" && err == nil): // a damaged file stops no command that does not need it
		return nil
	case err != nil || missing != nil:
		return cmp.Or(err, missing)
	case elsewhere:
		return fmt.Errorf("--ctx does not go with another --server: the credentials of %q are for %s", name, p.Server)
	}
	g.server = p.Server
	if !g.given("user", "NARAD_USER") {
		g.user = p.User
	}
	if g.user == p.User && !g.given("password", "NARAD_PASS") && !g.passwordRead {
		g.password = p.Password
	}
	return nil
}

// keepPassword puts a user's new password into the contexts that keep one for that user on this server.
func (g *Global) keepPassword(cmd *cobra.Command, user, password string) error {
	keeps := func(p place) bool { return p.isAt(g.server) && p.User == user && p.Password != "" }
	if known, _ := g.readContexts(); !slices.ContainsFunc(slices.Collect(maps.Values(known.Contexts)), keeps) { // a damaged file keeps none
		return nil
	}
	return g.changeContexts(func(all *contexts) error {
		for name, p := range all.Contexts {
			if keeps(p) {
				p.Password = password
				all.Contexts[name] = p
				cmd.PrintErrf("note: context %s gets the new password\n", name)
			}
		}
		return nil
	})
}

func contextCommand(g *Global) *cobra.Command {
	cmd := &cobra.Command{
		Use: "ctx", Short: "Keep servers by name, and select the one that commands go to",
		Long: "Keep servers by name, and select the one that commands go to when neither --server nor NARAD_ADDR names one; --ctx takes another for one\n" +
			"command. They are in contexts.json under NARAD_CONFIG_DIR, by default narad in the user's folder of settings.",
	}
	cmd.AddCommand(contextAdd(g), contextSelect(g), contextList(g), contextRemove(g))
	return cmd
}

func contextAdd(g *Global) *cobra.Command {
	return &cobra.Command{
		Use: "add NAME --server URL", Short: "Keep a server and a user, in place of what had the name", Args: cobra.ExactArgs(1),
		Long: "Keep a server and a user, in place of what had the name. A password is kept, as plain text in a file that only you can read, when\n" +
			"--password-stdin or --password gives it here; one of NARAD_PASS is not. The first context is selected.",
		RunE: func(cmd *cobra.Command, args []string) error {
			if !contextName.MatchString(args[0]) {
				return errors.New("the name of a context has 1 to 64 of A-Za-z0-9._@-")
			}
			if !g.given("server", "NARAD_ADDR") {
				return errors.New("--server is needed: URL or host:port of a node")
			}
			p := place{Server: g.server, User: g.user}
			if err := p.check(); err != nil {
				return err
			}
			if g.flags.Changed("password") {
				p.Password = g.password
			}
			if g.passwordStdin {
				var err error
				if p.Password, err = g.secret(cmd, "the password"); err != nil {
					return err
				}
			}
			if p.Password != "" && p.User == "" {
				return errors.New("a password needs --user")
			}
			return g.changeContexts(func(all *contexts) error {
				if len(all.Contexts) == 0 {
					all.Selected = args[0]
				}
				all.Contexts[args[0]] = p
				return nil
			})
		},
	}
}

func contextSelect(g *Global) *cobra.Command {
	return &cobra.Command{
		Use: "select NAME", Short: "Let commands go to this server from now on", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			err := g.changeContexts(func(all *contexts) error {
				all.Selected = args[0]
				_, err := all.get(args[0])
				return err
			})
			if err == nil {
				g.noteEnvironment(cmd)
			}
			return err
		},
	}
}

// noteEnvironment says what overrides the selected context.
func (g *Global) noteEnvironment(cmd *cobra.Command) {
	if env := g.environment(); env != "" {
		cmd.PrintErrln("note: these override the selected context:", env)
	}
}

func contextList(g *Global) *cobra.Command {
	return &cobra.Command{Use: "ls", Short: "List contexts; * is the selected one", Args: cobra.NoArgs, RunE: func(cmd *cobra.Command, _ []string) error {
		all, err := g.readContexts()
		if err != nil {
			return err
		}
		g.noteEnvironment(cmd)
		return table(cmd, "SELECTED\tNAME\tSERVER\tUSER\tPASSWORD", func(add func(...any)) {
			for _, name := range slices.Sorted(maps.Keys(all.Contexts)) {
				p, mark, password := all.Contexts[name], "", "-"
				if name == all.Selected {
					mark = "*"
				}
				if p.Password != "" {
					password = "kept"
				}
				add(mark, name, p.Server, p.User, password)
			}
		})
	}}
}

func contextRemove(g *Global) *cobra.Command {
	return &cobra.Command{Use: "rm NAME", Short: "Forget a context", Args: cobra.ExactArgs(1), RunE: func(cmd *cobra.Command, args []string) error {
		return g.changeContexts(func(all *contexts) error {
			if _, err := all.get(args[0]); err != nil {
				return err
			}
			delete(all.Contexts, args[0])
			if all.Selected == args[0] {
				all.Selected = ""
				cmd.PrintErrln("note: it was the selected one; commands go to", defaultServer, "now")
			}
			return nil
		})
	}}
}
