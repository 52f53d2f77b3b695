package node_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"narad.example/fakes"
	"narad.example/harness/cluster/sim"
	"narad.example/narad/client"
	"narad.example/narad/config"
	"narad.example/narad/memlog"
	"narad.example/narad/move"
	"narad.example/narad/node"
	"narad.example/narad/vfs"
	"narad.example/narad/wire"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// Canaries: none of them may be seen outside of the node.
const (
	adminPassword  = "c4n4ry-admin-password"
	clusterSecret  = "6334a46ea479202d636c75737465722d7365637265742d33322d627974657321"
	remotePassword = "c4n4ry-remote-password-24"
)

const apiPort = "7942"

var errFull = errors.New("no space left on device")

// bubble is a network in memory with machines on it, in virtual time.
type bubble struct {
	t    *testing.T
	net  *sim.Network
	http *http.Client

	machines []*machine
	steps    hold[move.Step] // of moves to any machine
	lines    hold[string]    // by machine: between the commit of a remote write that it leads and its audit line
}

// inBubble runs a test in virtual time. Machines that still run when it ends are stopped, without an error, and every goroutine is gone.
func inBubble(t *testing.T, test func(t *testing.T, b *bubble)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		b := newBubble(t)
		defer b.close()
		test(t, b)
		b.stop(b.machines...)
	})
}

// stop stops the machines that run.
func (b *bubble) stop(all ...*machine) {
	b.t.Helper()
	for _, m := range all {
		if m.node != nil {
			m.stop()
		}
	}
}

// start starts machines and waits until each is ready.
func (b *bubble) start(all ...*machine) {
	b.t.Helper()
	for _, m := range all {
		m.start()
	}
	for _, m := range all {
		b.ready(m)
	}
}

func newBubble(t *testing.T) *bubble {
	b := &bubble{t: t, net: sim.NewNetwork()}
	from := b.net.Host("client")
	b.http = &http.Client{Transport: &http.Transport{
		MaxIdleConnsPerHost: 64,
		DialContext: func(ctx context.Context, network, addr string) (net.Conn, error) {
			return from.Dial(ctx, network, addr, nil)
		},
	}}
	return b
}

// close ends what a failed test left running too, so that its own words are the last ones.
func (b *bubble) close() {
	for _, m := range b.machines {
		m.host.Freeze(false) // all first: one that dies says so to the others
	}
	for _, m := range b.machines {
		if m.node != nil {
			m.node.Kill()
		}
	}
	b.http.CloseIdleConnections()
	b.net.Close()
}

// machine is a host with a disk that outlives the node on it.
type machine struct {
	b       *bubble
	name    string
	host    *sim.Host
	disk    *vfs.Mem
	raft    string
	config  config.Config
	secrets config.Secrets
	log     lines
	ca      string           // of its API, once serveTLS gave it a certificate
	now     func() time.Time // nil is the bubble's
	older   bool             // the next start poses as a release before remotes
	full    atomic.Bool      // the disk of the Raft log is, for entries: terms and votes find room
	node    *node.Node
}

func (b *bubble) machine(name string) *machine {
	b.t.Helper()
	c := config.Default()
	c.HTTP.Addr, c.Cluster.Addr, c.Cluster.NodeID = ":"+apiPort, "127.0.0.1:7943", name
	c.Storage.DataDir, c.Storage.SegmentBytes = "/"+name, 1<<20
	c.Remotes.AllowedPorts, c.Remotes.APIHopEncrypted = []int{7942}, true
	m := &machine{b: b, name: name, host: b.net.Host(name), disk: vfs.NewMem(), raft: b.t.TempDir(), config: c,
		secrets: config.Secrets{AdminPassword: adminPassword, ClusterSecret: clusterSecret}}
	m.disk.SetSyncDelay(time.Millisecond)
	b.machines = append(b.machines, m)
	return m
}

// single is a node without peers that runs and has a topic.
func (b *bubble) single(topic string) *machine {
	b.t.Helper()
	m := b.machine("node-1")
	m.start()
	m.create(topic)
	return m
}

// among makes the machine a node of a cluster whose peers are on these hosts.
func (m *machine) among(hosts ...string) *machine {
	m.config.Cluster.Addr, m.config.Cluster.Peers, m.config.Security.AllowPlaintextRaft = ":7943", nil, true
	for _, h := range hosts {
		m.config.Cluster.Peers = append(m.config.Cluster.Peers, h+"@"+h+":7943")
	}
	return m
}

func (m *machine) tryStart() error {
	n, err := node.Start(m.b.t.Context(), node.Options{
		Config: m.config, Network: m.host, FS: m.disk, RaftDir: m.raft, Fast: true, Seed: 1, Now: m.now,
		RaftDiskFails: func(entries bool) error {
			if entries && m.full.Load() {
				return errFull
			}
			return nil
		},
		Secrets: m.secrets, AtMoveStep: m.b.steps.at, Older: m.older,
		Unaudited: func(string, uint64) { m.b.lines.at(context.Background(), m.name) },
		Logger:    slog.New(slog.NewJSONHandler(&m.log, &slog.HandlerOptions{Level: slog.LevelDebug})),
	})
	m.node = n
	return err
}

func (m *machine) start() {
	m.b.t.Helper()
	require.NoError(m.b.t, m.config.Validate())
	require.NoError(m.b.t, m.tryStart())
}

func (m *machine) stop() {
	m.b.t.Helper()
	failure, stopped := m.node.Failure(), m.node.Stop(context.Background())
	m.node = nil
	require.NoError(m.b.t, failure)
	require.NoError(m.b.t, stopped)
}

// kill is a SIGKILL, with power the plug is pulled: what was never synced is gone.
func (m *machine) kill(power bool) {
	m.disk.Freeze()
	m.log.muted.Store(true)
	m.host.Cut()
	m.b.lines.letGo() // what was held can reach nobody any more
	m.node.Kill()
	m.node = nil
	m.log.muted.Store(false)
	if power {
		m.disk.DropUnsynced()
	}
	m.disk.Thaw()
}

func (m *machine) client() *client.Client {
	scheme := "http://"
	if m.config.HTTP.TLSCertFile != "" {
		scheme = "https://"
	}
	return client.New(client.Options{BaseURL: scheme + m.name + ":" + apiPort, User: "admin", Password: adminPassword, HTTP: m.b.http})
}

func (m *machine) create(name string) wire.Topic {
	m.b.t.Helper()
	topic, err := m.client().CreateTopic(m.b.t.Context(), wire.CreateTopic{Name: name})
	require.NoError(m.b.t, err)
	return topic
}

func (m *machine) produce(topic, key, payload string) {
	m.b.t.Helper()
	require.NoError(m.b.t, m.client().Produce(m.b.t.Context(), topic, []byte(payload), client.ProduceOptions{Key: key}))
}

// stored reads a topic by replay: the payloads of each partition in offset order.
func (m *machine) stored(topic string) [][]string {
	m.b.t.Helper()
	return storedAt(m.b.t, m.client(), topic)
}

func storedAt(t *testing.T, c *client.Client, topic string) [][]string {
	t.Helper()
	out := make([][]string, 3)
	for p := range out {
		for {
			msg, err := c.Replay(t.Context(), topic, p, int64(len(out[p])))
			require.NoError(t, err)
			if msg == nil {
				break
			}
			body, err := client.Payload(msg, false)
			require.NoError(t, err)
			out[p] = append(out[p], string(body))
		}
	}
	return out
}

// target is a machine over TLS whose topic orders the user of links may produce to and consume from.
func (b *bubble) target(name string) *machine {
	b.t.Helper()
	m := b.machine(name)
	m.serveTLS(time.Now())
	m.start()
	m.takesLinks()
	return m
}

func (m *machine) takesLinks() {
	m.b.t.Helper()
	m.create("orders")
	_, err := m.client().Users().Create(m.b.t.Context(), wire.CreateUser{Username: linkUser, Password: remotePassword, Grants: []wire.Grant{
		{Action: wire.ActionProduce, Patterns: []string{"orders"}}, {Action: wire.ActionConsume, Patterns: []string{"orders"}},
	}})
	require.NoError(m.b.t, err)
}

// remote makes a remote that leads to a host; ca may be empty.
func (m *machine) remote(ctx context.Context, name, host, ca string) error {
	_, err := m.client().Remotes().Create(ctx, wire.CreateRemote{
		Name: name, URL: "https://" + host + ":" + apiPort, Username: linkUser, Password: remotePassword, CAPEM: ca,
	})
	return err
}

// count is how many records a topic has.
func (m *machine) count(topic string) int {
	d, err := m.client().Topic(m.b.t.Context(), topic, nil)
	require.NoError(m.b.t, err)
	n := int64(0)
	for _, s := range d.PartitionStats {
		n += s.HighWatermark
	}
	return int(n)
}

// eventually waits in virtual time.
func (b *bubble) eventually(what string, ok func() bool) {
	b.t.Helper()
	for range 6000 {
		if ok() {
			return
		}
		time.Sleep(10 * time.Millisecond)
	}
	require.Fail(b.t, "this never came", what)
}

// serveTLS gives the machine's API a certificate for its name, issued at that time, and returns the CA.
func (m *machine) serveTLS(issued time.Time) (caPEM string) {
	m.b.t.Helper()
	ca, err := fakes.NewCA(time.Now())
	require.NoError(m.b.t, err)
	cert, err := ca.Issue(issued, m.name)
	require.NoError(m.b.t, err)
	dir := m.b.t.TempDir()
	m.config.HTTP.TLSCertFile, m.config.HTTP.TLSKeyFile = filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem")
	require.NoError(m.b.t, os.WriteFile(m.config.HTTP.TLSCertFile, []byte(cert.CertPEM), 0o600))
	require.NoError(m.b.t, os.WriteFile(m.config.HTTP.TLSKeyFile, []byte(cert.KeyPEM), 0o600))
	m.ca = ca.PEM()
	m.b.trust(m.ca)
	return m.ca
}

// trust lets the bubble's client trust a CA.
func (b *bubble) trust(caPEM string) {
	roots := x509.NewCertPool()
	require.True(b.t, roots.AppendCertsFromPEM([]byte(caPEM)))
	b.http.Transport.(*http.Transport).TLSClientConfig = &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}
}

// kept lists the files of the machine's disk below a folder, none when the folder is gone. The node may work on meanwhile.
func (m *machine) kept(dir string) (files []string) {
	m.b.t.Helper()
	list, err := m.disk.ReadDir(dir)
	if !errors.Is(err, fs.ErrNotExist) {
		require.NoError(m.b.t, err)
	}
	for _, e := range list {
		if name := dir + "/" + e.Name(); e.IsDir() {
			files = append(files, m.kept(name)...)
		} else {
			files = append(files, name)
		}
	}
	return files
}

// read reads a file of the machine's disk.
func (m *machine) read(name string) string {
	m.b.t.Helper()
	raw, err := vfs.ReadFile(m.disk, name)
	require.NoError(m.b.t, err)
	return string(raw)
}

// get asks for a page as admin, or as nobody.
func (m *machine) get(path string, admin bool) (status int, body string) {
	m.b.t.Helper()
	req, err := http.NewRequestWithContext(m.b.t.Context(), http.MethodGet, "http://"+m.name+":"+apiPort+path, nil)
	require.NoError(m.b.t, err)
	if admin {
		req.SetBasicAuth("admin", adminPassword)
	}
	res, err := m.b.http.Do(req)
	require.NoError(m.b.t, err)
	defer func() { _ = res.Body.Close() }()
	raw, err := io.ReadAll(res.Body)
	require.NoError(m.b.t, err)
	return res.StatusCode, string(raw)
}

// lines is a node's log.
type lines struct {
	memlog.Log
	full  atomic.Bool // every line is refused
	muted atomic.Bool // a killed process says nothing
}

func (l *lines) Write(p []byte) (int, error) {
	if l.full.Load() {
		return 0, errors.New("no space left")
	}
	if l.muted.Load() {
		return len(p), nil
	}
	return l.Log.Write(p)
}

// with lists the records that have this message.
func (l *lines) with(msg string) (out []map[string]any) {
	for line := range strings.Lines(l.String()) {
		var rec map[string]any
		if json.Unmarshal([]byte(line), &rec) == nil && rec["msg"] == msg {
			out = append(out, rec)
		}
	}
	return out
}

// id makes the payload of a record.
func id(key string, n int) string { return fmt.Sprintf("%s-%06d", key, n) }

// hold stops the next one who comes by with a key, until it is let go.
type hold[K comparable] struct {
	mu      sync.Mutex // guards what follows
	key     K          // the zero value stops nobody
	reached chan struct{}
	gone    chan struct{}
}

// arm tells, by closing reached, when somebody has been stopped.
func (h *hold[K]) arm(key K) (reached <-chan struct{}) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.key, h.reached, h.gone = key, make(chan struct{}), make(chan struct{})
	return h.reached
}

func (h *hold[K]) at(ctx context.Context, key K) {
	h.mu.Lock()
	reached, gone := h.reached, h.gone
	if key != h.key {
		h.mu.Unlock()
		return
	}
	h.key = *new(K)
	h.mu.Unlock()
	close(reached)
	select {
	case <-gone:
	case <-ctx.Done():
	}
}

func (h *hold[K]) letGo() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.key = *new(K)
	if h.gone != nil {
		close(h.gone)
		h.gone = nil
	}
}
