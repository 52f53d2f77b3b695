// Package deploy checks what is installed: each package runs from an empty folder, and the manifests fit the broker.
package deploy

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// run runs a program in a folder and returns what it printed.
func run(t *testing.T, dir string, env []string, program string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), env...)
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s %s: %s", program, strings.Join(args, " "), out)
	return string(out)
}

// serves starts the node that was installed, produces a record and consumes it.
func serves(t *testing.T, narad string, flags ...string) {
	t.Helper()
	dir := t.TempDir()
	api, raft, rpc := address(t), address(t), address(t)
	env := []string{
		"NARAD_HTTP_ADDR=" + api, "NARAD_CLUSTER_ADDR=" + raft, "NARAD_CLUSTER_RPC_ADDR=" + rpc,
		"NARAD_ADDR=" + api, "NARAD_ADMIN_PASSWORD=a password of tests", "NARAD_USER=admin", "NARAD_PASS=a password of tests",
	}
	node := exec.CommandContext(t.Context(), narad, append([]string{"serve", "--data-dir", filepath.Join(dir, "data")}, flags...)...)
	node.Dir, node.Env = dir, append(os.Environ(), env...)
	var log strings.Builder
	node.Stdout, node.Stderr = &log, &log
	require.NoError(t, node.Start())
	ended := make(chan error, 1)
	go func() { ended <- node.Wait() }()
	ready := func() bool {
		res, err := http.Get("http://" + api + "/readyz")
		return err == nil && res.Body.Close() == nil && res.StatusCode == http.StatusOK
	}
	started := waitFor(func() bool { return len(ended) > 0 || ready() }) && len(ended) == 0
	if started {
		require.Contains(t, run(t, dir, env, narad, "server", "health"), `"ok"`)
		run(t, dir, env, narad, "topic", "add", "orders")
		run(t, dir, env, narad, "pub", "orders", "the first record")
		require.Contains(t, run(t, dir, env, narad, "sub", "orders", "--count", "1"), "the first record")
	}
	_ = node.Process.Signal(syscall.SIGTERM) // one that has ended takes none
	err := <-ended
	require.True(t, started, log.String())
	require.NoError(t, err, log.String())
	gone := exec.CommandContext(t.Context(), narad, "server", "health")
	gone.Env = append(os.Environ(), env...)
	require.Error(t, gone.Run())
}

func waitFor(holds func() bool) bool {
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		if holds() {
			return true
		}
	}
	return false
}

// address is a free one on loopback.
func address(t *testing.T) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	require.NoError(t, l.Close())
	return l.Addr().String()
}

// What `make package` makes for this machine is unpacked into empty folders, and runs there.
func TestPackagesRun(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("packages are made on Linux: GNU tar, sha256sum")
	}
	platform := runtime.GOOS + "-" + runtime.GOARCH
	packages := t.TempDir()
	run(t, "../..", nil, "make", "package", "PACKAGES="+packages, "PLATFORMS="+platform)
	run(t, packages, nil, "sha256sum", "--check", "--strict", "SHA256SUMS")

	t.Run("archive", func(t *testing.T) {
		dir := t.TempDir()
		run(t, dir, nil, "tar", "xzf", only(t, packages, "narad-*-"+platform+".tar.gz"))
		root := only(t, dir, "narad-*")
		version := strings.TrimSpace(run(t, dir, nil, filepath.Join(root, "narad"), "version"))
		require.Equal(t, fmt.Sprintf("narad-%s-%s", version, platform), filepath.Base(root))
		require.Equal(t, "chaos version "+version+"\n", run(t, dir, nil, filepath.Join(root, "chaos"), "--version"))
		for _, name := range []string{"LICENSE", "README.md", "alerts.yaml", "dashboard.json"} {
			require.FileExists(t, filepath.Join(root, name))
		}
		serves(t, filepath.Join(root, "narad"))
		require.Contains(t, run(t, dir, nil, filepath.Join(root, "chaos"), "run", "basic"), "\nPASS: 2 pass;")

		run(t, "../..", nil, "make", "install", "BIN="+root, "DESTDIR="+dir, "PREFIX=/opt/narad")
		require.Equal(t, version+"\n", run(t, dir, nil, filepath.Join(dir, "opt", "narad", "bin", "narad"), "version"))
		require.FileExists(t, filepath.Join(dir, "opt", "narad", "bin", "chaos"))
	})
	t.Run("deb", func(t *testing.T) {
		if _, err := exec.LookPath("dpkg"); err != nil {
			t.Skip("no dpkg here")
		}
		dir := t.TempDir()
		run(t, dir, nil, "dpkg", "-x", only(t, packages, "narad-*.deb"), dir)
		require.FileExists(t, filepath.Join(dir, "usr", "share", "narad", "alerts.yaml"))
		require.FileExists(t, filepath.Join(dir, "usr", "share", "narad", "dashboard.json"))
		unit, err := os.ReadFile(filepath.Join(dir, "usr", "lib", "systemd", "system", "narad.service"))
		require.NoError(t, err)
		_, command, _ := strings.Cut(string(unit), "\nExecStart=")
		command, _, _ = strings.Cut(command, "\n")
		words := strings.Fields(command)
		require.Equal(t, []string{"serve", "--config"}, words[1:3])
		serves(t, filepath.Join(dir, words[0]), "--config", filepath.Join(dir, words[3]))
	})
}

// only is the one file of a pattern.
func only(t *testing.T, dir, pattern string) string {
	t.Helper()
	found, err := filepath.Glob(filepath.Join(dir, pattern))
	require.NoError(t, err)
	require.Len(t, found, 1, pattern)
	return found[0]
}
