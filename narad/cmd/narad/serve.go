package main

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"narad.example/narad/config"
	"narad.example/narad/node"
	"narad.example/narad/vfs"
)

// serveFlags joins each flag of `narad serve` with its setting.
var serveFlags = []struct{ flag, setting, help string }{
	{"addr", "http.addr", "address of the API, such as :7942"},
	{"node-id", "cluster.node_id", "name of this node"},
	{"data-dir", "storage.data_dir", "folder of the data"},
	{"log-level", "log.level", "debug, info, warn or error"},
	{"log-format", "log.format", "json or text"},
	{"pprof-addr", "http.pprof_addr", "address of the profiles, empty for none"},
}

// serving is `narad serve` or `narad server start`.
type serving struct {
	file              string
	port, clusterPort uint16
	check, dev        bool
}

func (s *serving) command(name string) *cobra.Command {
	cmd := &cobra.Command{
		Use: name, Short: "Run a node", Args: cobra.NoArgs, RunE: s.run,
		Long: "Run a node. Settings come from their defaults, the file of --config, NARAD_<BLOCK>_<KEY> and flags, the later over\n" +
			"the earlier. Secrets come from NARAD_ADMIN_PASSWORD and NARAD_CLUSTER_SECRET alone.",
	}
	f := cmd.Flags()
	f.StringVar(&s.file, "config", "", "a JSON file of settings")
	f.Uint16Var(&s.port, "port", 7942, "port of the API, on every address; --addr overrides it")
	f.Uint16Var(&s.clusterPort, "cluster-port", 7943, "port of Raft, on every address")
	f.BoolVar(&s.check, "check", false, "say what is wrong with the settings, and start nothing")
	for _, flag := range serveFlags {
		f.String(flag.flag, "", flag.help)
	}
	return cmd
}

func serveCommand() *cobra.Command { return new(serving).command("serve") }

func serverCommand(asking ...*cobra.Command) *cobra.Command {
	var s serving
	start := s.command("start")
	start.Flags().BoolVar(&s.dev, "dev", false, "for development: loopback, security off, data in ~/.narad/data, no settings from the environment")
	for _, beyondLoopback := range []string{"config", "addr", "cluster-port", "pprof-addr"} {
		start.MarkFlagsMutuallyExclusive("dev", beyondLoopback)
	}
	server := &cobra.Command{Use: "server", Short: "Run a node, or report the state of a cluster"}
	server.AddCommand(start)
	server.AddCommand(asking...)
	return server
}

func (s *serving) settings(f *pflag.FlagSet) (config.Config, error) {
	flags, env := map[string]string{}, os.Environ()
	if f.Changed("port") {
		flags["http.addr"] = fmt.Sprint(":", s.port)
	}
	if f.Changed("cluster-port") {
		flags["cluster.addr"] = fmt.Sprint(":", s.clusterPort)
	}
	if s.dev {
		home, err := os.UserHomeDir()
		if err != nil && !f.Changed("data-dir") {
			return config.Config{}, fmt.Errorf("name a folder with --data-dir: %w", err)
		}
		env, flags = nil, map[string]string{
			"http.addr": fmt.Sprint("127.0.0.1:", s.port), "cluster.addr": fmt.Sprint("127.0.0.1:", s.port+1),
			"storage.data_dir": filepath.Join(home, ".narad", "data"), "security.enabled": "false", "log.format": "text",
		}
	}
	for _, flag := range serveFlags {
		if given := f.Lookup(flag.flag); given.Changed {
			flags[flag.setting] = given.Value.String()
		}
	}
	return config.Load(config.Sources{File: s.file, Env: env, Flags: flags, NodeID: func(c *config.Config) string {
		host, _ := os.Hostname()                  // without one the default stays
		if s.check && len(c.Cluster.Peers) == 0 { // any ID will do, and a node that runs holds the folder
			return host
		}
		return node.DefaultID(c, host)
	}})
}

const banner = `dev mode: auth OFF, bound to loopback only, data in %s
Try, in another terminal:
  narad --server %[2]s topic add demo
  narad --server %[2]s pub demo '{"hello":"world"}'
  narad --server %[2]s sub demo
`

// run runs a node until the context ends, then stops it gracefully.
func (s *serving) run(cmd *cobra.Command, _ []string) error {
	c, err := s.settings(cmd.Flags())
	if err != nil {
		return err
	}
	ctx, out := cmd.Context(), cmd.OutOrStdout()
	o := node.Options{
		Config: c, Secrets: config.SecretsFrom(os.Environ()), Network: node.OSNetwork{}, FS: vfs.OS(), Logger: logger(c.Log, out), Older: older(),
	}
	if s.check {
		if err = node.Check(ctx, o); err == nil {
			_, err = fmt.Fprintln(out, "the settings are valid")
		}
		return err
	}
	signal.Ignore(syscall.SIGPIPE) // a node outlives whoever reads its log
	if s.dev {
		cmd.PrintErrf(banner, c.Storage.DataDir, c.HTTP.Addr)
	}
	limitMemory(os.DirFS("/"), o.Logger)
	n, err := node.Start(ctx, o)
	if err != nil {
		return err
	}
	<-ctx.Done()
	// The grace of the node's own settings bounds each step; twice that bounds the whole.
	stopping, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*time.Duration(c.HTTP.ShutdownGrace))
	defer cancel()
	return n.Stop(stopping)
}

func logger(l config.Log, out io.Writer) *slog.Logger {
	var level slog.Level
	_ = level.UnmarshalText([]byte(l.Level)) // validated with the rest
	o := &slog.HandlerOptions{Level: level}
	if l.Format == "text" {
		return slog.New(slog.NewTextHandler(out, o))
	}
	return slog.New(slog.NewJSONHandler(out, o))
}
