package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"
)

// asked is where a command went, and as whom.
func asked(t *testing.T, env map[string]string, args ...string) (url, auth string) {
	t.Helper()
	n := &node{answers: []string{"204"}}
	_, err := run(n, env, "typed\n", append(args, "topic", "rm", "a")...)
	require.NoError(t, err, args)
	return n.seen[0], n.auth
}

// A context says what neither a flag nor the environment does, and its password goes to its own server as its own user.
//
// covers: clients-go-on
func TestContexts(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "made")
	env := map[string]string{"NARAD_CONFIG_DIR": dir}
	ctx := func(args ...string) string {
		out, err := run(&node{}, env, "kept-secret\n", append([]string{"ctx"}, args...)...)
		require.NoError(t, err, args)
		require.NotContains(t, out, "secret")
		return out
	}
	ctx("add", "prod", "-s", "https://prod:1", "-u", "ann", "--password-stdin")
	ctx("add", "lab", "-s", "lab:2", "-u", "bob")
	for name, mode := range map[string]os.FileMode{dir: 0o700, filepath.Join(dir, "contexts.json"): 0o600} {
		info, err := os.Stat(name)
		require.NoError(t, err)
		require.Equal(t, mode, info.Mode().Perm(), name)
	}
	const local, prod, lab = "DELETE http://127.0.0.1:7942/v1/topics/a", "DELETE https://prod:1/v1/topics/a", "DELETE http://lab:2/v1/topics/a"
	check := func(wantURL, wantAuth string, more map[string]string, args ...string) {
		t.Helper()
		with := map[string]string{"NARAD_CONFIG_DIR": dir}
		for k, v := range more {
			with[k] = v
		}
		url, auth := asked(t, with, args...)
		require.Equal(t, wantURL, url, args)
		require.Equal(t, wantAuth, auth, args)
	}
	check(prod, "ann:kept-secret", nil) // the first is selected
	ctx("select", "lab")
	check(lab, "bob:", nil)
	ctx("select", "prod")
	require.Contains(t, ctx("ls"), "*         prod  https://prod:1  ann   kept")
	check(prod, "ann:kept-secret", nil)
	check(lab, "bob:", nil, "--ctx", "lab")
	check(prod, "ann:flag", nil, "-p", "flag")
	check(prod, "ann:typed", nil, "--password-stdin")
	check(prod, "eve:", nil, "-u", "eve")
	check("DELETE http://other:3/v1/topics/a", ":", nil, "-s", "other:3")
	check("DELETE http://other:3/v1/topics/a", ":", map[string]string{"NARAD_ADDR": "other:3"})
	check(prod, "ann:kept-secret", nil, "-s", "https://prod:1/", "--ctx", "prod")
	check(prod, "ann:x", map[string]string{"NARAD_PASS": "x\n"})
	check(prod, "cid:", map[string]string{"NARAD_USER": "cid"})
	check("DELETE http://other:3/v1/topics/a", "cid:x", map[string]string{"NARAD_ADDR": "other:3", "NARAD_USER": "cid", "NARAD_PASS": "x"})

	// A remote's password is not sent over plain http to a context's server either.
	_, err := run(&node{}, env, "remote-password\n", "remote", "add", "r", "--ctx", "lab")
	require.ErrorContains(t, err, "plain http")

	for _, name := range []string{"NARAD_ADDR", "NARAD_USER", "NARAD_PASS"} {
		_, err = run(&node{}, map[string]string{"NARAD_CONFIG_DIR": dir, name: "x"}, "", "--ctx", "prod", "topic", "ls")
		require.ErrorContains(t, err, "--ctx does not go with "+name)
	}
	for _, other := range []string{"other:3", "http://prod:1"} {
		_, err = run(&node{}, env, "", "--ctx", "prod", "-s", other, "topic", "ls")
		require.ErrorContains(t, err, "--ctx does not go with another --server")
	}

	_, err = run(&node{answers: []string{"204"}}, env, "changed\n", "user", "passwd")
	require.NoError(t, err)
	check(prod, "ann:changed", nil)
	check(lab, "bob:", nil, "--ctx", "lab")

	ctx("add", "prod", "-s", "https://prod:1", "-u", "ann") // without the password now, and selected still
	check(prod, "ann:", nil)
	require.Contains(t, ctx("rm", "prod"), "it was the selected one")
	check(local, ":", nil)
}

// What is no context is refused, and nothing is written.
func TestContextsThatAreRefused(t *testing.T) {
	env := map[string]string{"NARAD_CONFIG_DIR": t.TempDir(), "NARAD_PASS": "env-secret"}
	for says, args := range map[string][]string{
		"--server is needed":    {"add", "a"},
		"the name of a context": {"add", "a b", "-s", "x"},
		"without a user":        {"add", "a", "-s", "https://ann:secret@x"},
		"host:port or a URL":    {"add", "a", "-s", "ftp://x"},
		"needs --user":          {"add", "a", "-s", "x", "-p", "secret"},
		`no context "b"`:        {"select", "b"},
		`no context "c"`:        {"rm", "c"},
	} {
		_, err := run(&node{}, env, "", append([]string{"ctx"}, args...)...)
		require.ErrorContains(t, err, says)
		require.NotContains(t, err.Error(), "secret")
	}
	files, err := os.ReadDir(env["NARAD_CONFIG_DIR"])
	require.NoError(t, err)
	require.Empty(t, files)
	_, err = run(&node{}, env, "", "ctx", "add", "a", "-s", "x", "-u", "ann")
	require.NoError(t, err)
	body, err := os.ReadFile(filepath.Join(env["NARAD_CONFIG_DIR"], "contexts.json"))
	require.NoError(t, err)
	require.NotContains(t, string(body), "secret", "a password of the environment is not kept")
}

// A damaged file is named, without what is in it, and does not stop a command that needs no context.
func TestADamagedFileOfContexts(t *testing.T) {
	env := map[string]string{"NARAD_CONFIG_DIR": t.TempDir()}
	file := filepath.Join(env["NARAD_CONFIG_DIR"], "contexts.json")
	for _, body := range []string{"", `{"contexts":`, `{"contexts":{"a":{"server":"x","password":777}}}`, `{"contexts":{"a":null}}`, `{"contexts":{"a":{"server":"http://u:777@x"}}}`} {
		require.NoError(t, os.WriteFile(file, []byte(body), 0o600))
		for _, args := range [][]string{{"topic", "ls"}, {"ctx", "ls"}, {"ctx", "add", "b", "-s", "x"}} {
			_, err := run(&node{}, env, "", args...)
			require.ErrorContains(t, err, file, body)
			require.NotContains(t, err.Error(), "777")
		}
		url, _ := asked(t, env, "-s", "x")
		require.Equal(t, "DELETE http://x/v1/topics/a", url)
		left, err := os.ReadFile(file)
		require.NoError(t, err)
		require.Equal(t, body, string(left))
	}
}

func TestContextsThatAreAddedAtOnce(t *testing.T) {
	env := map[string]string{"NARAD_CONFIG_DIR": filepath.Join(t.TempDir(), "new")}
	var all errgroup.Group
	for i := range 16 {
		all.Go(func() error {
			_, err := run(&node{}, env, "", "ctx", "add", fmt.Sprint(i), "-s", "host:1")
			return err
		})
	}
	require.NoError(t, all.Wait())
	out, err := run(&node{}, env, "", "ctx", "ls")
	require.NoError(t, err)
	require.Equal(t, 16, strings.Count(out, "host:1"))
}
