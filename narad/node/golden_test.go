package node_test

import (
	"archive/tar"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"narad.example/narad/client"
	"narad.example/narad/vfs"
)

// The folders of a source that was killed and of its target, as an earlier build left them (harness/upgrade/golden), open whole, and the work goes
// on where it stood.
func TestTheFoldersOfAnEarlierBuildOpenWhole(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		ctx := t.Context()
		source, target := b.unpack("testdata/e6c3e39.tar.gz")
		target.start()
		b.start(source)
		admin := source.client()
		far := client.New(client.Options{BaseURL: "https://localhost:28942", User: "admin", Password: adminPassword, HTTP: b.http})
		linker := client.New(client.Options{BaseURL: "http://source:" + apiPort, User: linkUser, Password: remotePassword, HTTP: b.http})

		require.Equal(t, [][]string{goldenRecords(0, 2, 4, 6), goldenRecords(1, 3, 5, 7), nil}, source.stored("orders"))
		require.ElementsMatch(t, goldenRecords(0, 1, 2, 3, 4, 5, 6, 7), slices.Concat(source.stored("audit")...))
		status, _ := source.get("/v1/topics/gone", true)
		require.Equal(t, http.StatusNotFound, status)

		var open []string
		for {
			m, err := admin.Consume(ctx, "orders", client.ConsumeOptions{Wait: time.Second})
			require.NoError(t, err)
			if m == nil {
				break
			}
			open = append(open, string(m.Payload))
		}
		require.ElementsMatch(t, goldenRecords(1, 2, 3, 5, 6, 7), open, "0 and 4 are acknowledged, and 2 was leased")

		var refused *client.Error
		require.ErrorAs(t, linker.Produce(ctx, "orders", []byte(`{}`), client.ProduceOptions{}), &refused)
		require.Equal(t, http.StatusBadRequest, refused.Status, "the schema")
		require.ErrorAs(t, linker.Produce(ctx, "audit", []byte(`{"n":8}`), client.ProduceOptions{}), &refused)
		require.Equal(t, http.StatusForbidden, refused.Status, "the grant")
		require.NoError(t, linker.Produce(ctx, "orders", []byte(`{"n":8}`), client.ProduceOptions{}))

		time.Sleep(5 * time.Second)
		require.Zero(t, source.count("later"), "its delay is not over")
		require.ElementsMatch(t, goldenRecords(0, 1, 2, 3, 4, 5), slices.Concat(storedAt(t, far, "orders")...), "the link is paused")
		_, err := admin.Resume(ctx, "orders", "orders-to-b", false)
		require.NoError(t, err)
		time.Sleep(5 * time.Second)
		b.stop(source, target)
		time.Sleep(10 * time.Minute)
		target.start()
		b.start(source)
		time.Sleep(30 * time.Second)

		all := goldenRecords(0, 1, 2, 3, 4, 5, 6, 7, 8)
		require.ElementsMatch(t, all, slices.Concat(storedAt(t, far, "orders")...), "each once")
		require.ElementsMatch(t, all, slices.Concat(source.stored("audit")...))
		require.ElementsMatch(t, goldenRecords(6, 7, 8), slices.Concat(source.stored("later")...))
		require.NotContains(t, source.log.String()+target.log.String(), `"level":"ERROR"`)
	})
}

func goldenRecords(numbers ...int) (payloads []string) {
	for _, n := range numbers {
		payloads = append(payloads, fmt.Sprintf(`{"n":%d}`, n))
	}
	return payloads
}

// unpack makes the machines of an archive, and waits until the time when it was made: its records and its certificate never age.
func (b *bubble) unpack(archive string) (source, target *machine) {
	b.t.Helper()
	dir := b.t.TempDir()
	source, target = b.machine("source"), b.machine("target")
	source.raft, target.raft = filepath.Join(dir, "source", "raft"), filepath.Join(dir, "target", "raft")
	source.config.Remotes.AllowedPorts = []int{28942}
	target.host, target.config.HTTP.Addr = b.net.Host("localhost"), ":28942"
	target.config.HTTP.TLSCertFile, target.config.HTTP.TLSKeyFile = filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem")
	disks := map[string]vfs.FS{"source": source.disk, "target": target.disk}

	packed, err := os.Open(archive)
	require.NoError(b.t, err)
	defer func() { _ = packed.Close() }()
	plain, err := gzip.NewReader(packed)
	require.NoError(b.t, err)
	for files := tar.NewReader(plain); ; {
		h, nerr := files.Next()
		if errors.Is(nerr, io.EOF) {
			return source, target
		}
		require.NoError(b.t, nerr)
		time.Sleep(time.Until(h.ModTime.Add(time.Second)))
		top, below, _ := strings.Cut(h.Name, "/")
		disk, name := disks[top], filepath.Clean("/"+h.Name)
		if disk == nil || strings.HasPrefix(below, "raft/") {
			disk, name = vfs.OS(), dir+name
		}
		if h.Typeflag == tar.TypeDir {
			require.NoError(b.t, disk.MkdirAll(name, 0o700))
			continue
		}
		body, rerr := io.ReadAll(files)
		require.NoError(b.t, rerr)
		require.NoError(b.t, vfs.WriteFile(disk, name, body, 0o600))
		if h.Name == "cert.pem" {
			b.trust(string(body))
		}
	}
}
