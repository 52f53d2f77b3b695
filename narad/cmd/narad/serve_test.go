package main

import (
	"bufio"
	"context"
	"io"
	"log/slog"
	"os"
	"runtime/debug"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

// started runs a command until it ends or its node has started, and returns what it printed.
func started(t *testing.T, args string) (string, error) {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	r, w := io.Pipe()
	root := rootCommand()
	root.SetArgs(strings.Fields(args))
	root.SetOut(w)
	root.SetErr(w)
	go func() { _ = w.CloseWithError(root.ExecuteContext(ctx)) }()
	var out []string
	lines := bufio.NewScanner(r)
	for lines.Scan() {
		if out = append(out, lines.Text()); strings.Contains(lines.Text(), "node started") {
			stop()
		}
	}
	return strings.Join(out, "\n"), lines.Err()
}

func TestServeInAnEmptyFolder(t *testing.T) {
	t.Chdir(t.TempDir())
	host, err := os.Hostname()
	require.NoError(t, err)
	out, err := started(t, "serve --addr 127.0.0.1:0")
	require.NoError(t, err)
	require.Contains(t, out, `"file":"data/admin-password"`)
	require.Contains(t, out, `"node":"`+host+`"`)

	out, err = started(t, "server start --dev --port 0 --data-dir dev --node-id first")
	require.NoError(t, err)
	require.Regexp(t, "^dev mode: auth OFF, bound to loopback only", out)
	require.NoFileExists(t, "dev/admin-password")
	out, err = started(t, "server start --addr 127.0.0.1:0 --data-dir dev")
	require.NoError(t, err)
	require.Contains(t, out, `"node":"first"`, "the folder's ID goes before the host's name")
	require.FileExists(t, "dev/admin-password")
}

func TestCheckStartsNothing(t *testing.T) {
	t.Chdir(t.TempDir())
	out, err := started(t, "serve --check")
	require.NoError(t, err)
	require.Equal(t, "the settings are valid", out)
	_, err = started(t, "server start --check --dev --addr :1")
	require.ErrorContains(t, err, "[addr dev]")
	t.Setenv("NARAD_CLUSTER_PEERS", "node-1@a:1,b@b:1,c@c:1")
	for _, file := range []string{"CERT", "KEY", "CA"} {
		t.Setenv("NARAD_CLUSTER_TLS_"+file+"_FILE", "missing.pem")
	}
	_, err = started(t, "serve --check")
	require.ErrorContains(t, err, "NARAD_CLUSTER_SECRET")
	require.ErrorContains(t, err, "missing.pem")
	require.NoDirExists(t, "data")
}

func TestTheMemoryLimitFollowsTheCgroup(t *testing.T) {
	before := debug.SetMemoryLimit(-1)
	for _, c := range []struct {
		groups, file, limit, variable string
		want                          int64
	}{
		{"0::/", "memory.max", "1000000000", "", 9e8},
		{"0::/slice/unit", "slice/memory.max", "1000000000", "", 9e8},
		{"5:cpu:/a\n4:memory:/docker/b", "memory/memory.limit_in_bytes", "1000000000", "", 9e8},
		{"4:memory:/", "memory/memory.limit_in_bytes", "9223372036854771712", "", before},
		{"0::/", "memory.max", "max", "", before},
		{"0::/", "memory.max", "1000000000", "off", before},
	} {
		t.Setenv("GOMEMLIMIT", c.variable)
		root := fstest.MapFS{"proc/self/cgroup": {Data: []byte(c.groups)}, "sys/fs/cgroup/" + c.file: {Data: []byte(c.limit + "\n")}}
		limitMemory(root, slog.New(slog.DiscardHandler))
		require.Equal(t, c.want, debug.SetMemoryLimit(before), c)
	}
}
