package compare_test

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"narad.example/narad/cmd/narad/cli"
)

// answers are bodies by "user:password@host/path"; all else is 401.
type answers map[string]string

func (a answers) RoundTrip(r *http.Request) (*http.Response, error) {
	user, password, _ := r.BasicAuth()
	w := httptest.NewRecorder()
	body, ok := a[user+":"+password+"@"+r.Host+strings.TrimPrefix(r.URL.Path, "/v1/topics")]
	if !ok {
		w.WriteHeader(http.StatusUnauthorized)
	}
	_, err := w.WriteString(body)
	return w.Result(), err
}

func TestTheCommand(t *testing.T) {
	env := map[string]string{"NARAD_CONFIG_DIR": t.TempDir(), "NARAD_ADDR": "https://here", "NARAD_USER": "ann", "NARAD_PASS": "a"}
	contexts := `{"contexts":{"dr":{"server":"https://there","user":"bob","password":"b"},"bare":{"server":"https://there","user":"bob"}}}`
	require.NoError(t, os.WriteFile(filepath.Join(env["NARAD_CONFIG_DIR"], "contexts.json"), []byte(contexts), 0o600))
	for _, c := range []struct {
		args, says            string
		payload, cursor, exit int
	}{
		{"p c", `"verdict": "equal"`, 1, 1, 0},
		{"p c --json=false --target-ctx bare --target-password-stdin", "all there and equal, in order per key", 1, 1, 0},
		{"p c --json=false", "changed   partition 0, offset 0  partition 0, offset 0", 2, 1, 2},
		{"p c", "c is behind p", 2, 0, 3},
		{"p c --target-ctx bare", "keeps no password", 1, 1, 1},
		{"p c --target-ctx other", `no context "other"`, 1, 1, 1},
		{"c p", "p is no child of c", 1, 1, 1},
		{"p c --readers 0", "at least 1", 1, 1, 1},
	} {
		g := &cli.Global{HTTP: &http.Client{Transport: answers{
			"ann:a@here/p":          `{"name":"p","id":"1","partition_stats":[{"high_watermark":1}]}`,
			"ann:a@here/c":          `{"name":"c","parent":"p","remote":{"name":"dr","topic":"t","target_id":"2"}}`,
			"ann:a@here/p/children": fmt.Sprintf(`{"children":[{"name":"c","remote":"dr","partitions":[{"next_offset":%d}]}]}`, c.cursor),
			"ann:a@here/p/consume":  `{"key":"k","payload":1}`,
			"bob:b@there/t":         `{"name":"t","id":"2","partition_stats":[{"high_watermark":1}]}`,
			"bob:b@there/t/consume": fmt.Sprintf(`{"key":"k","payload":%d}`, c.payload),
		}}}
		root, out := &cobra.Command{SilenceUsage: true}, &bytes.Buffer{}
		g.Flags(root.PersistentFlags(), func(name string) string { return env[name] })
		root.AddCommand(cli.Commands(g)...)
		root.SetIn(strings.NewReader("b\n"))
		root.SetOut(out)
		root.SetErr(out)
		root.SetArgs(strings.Fields("compare --wait 0 " + c.args))
		err := root.ExecuteContext(t.Context())
		require.Equal(t, c.exit, cli.ExitCode(err), "%s: %v", c.args, err)
		require.Contains(t, out.String(), c.says)
	}
}
