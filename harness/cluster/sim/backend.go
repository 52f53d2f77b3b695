package sim

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"narad.example/fakes"
	"narad.example/harness/cluster"
	"narad.example/harness/ledger"
	"narad.example/narad/config"
	"narad.example/narad/vfs"
)

// Ports of the simulation's link and edge.
const (
	linkHost = "link"
	linkPort = "20001"
	edgePort = "8443"
)

// diskRate is how many bytes a second the disk of a cluster's node writes.
const diskRate = 200_000_000

// Backend starts rigs in this process. Start must be called inside a bubble.
type Backend struct {
	Random func(name string) []byte // 32 bytes for a secret of that name
}

// SeededSecrets derives secrets from a seed by name, so that a replay has the same ones. They guard nothing: the cluster
// lives in this process.
func SeededSecrets(seed uint64) func(name string) []byte {
	return func(name string) []byte {
		sum := sha256.Sum256(fmt.Appendf(nil, "narad simulation %d %s", seed, name))
		return sum[:]
	}
}

// Name is sim.
func (*Backend) Name() string { return "sim" }

// Available is always nil.
func (*Backend) Available(context.Context) error { return nil }

// Sweep has nothing to remove: everything lives and dies with the process.
func (*Backend) Sweep(context.Context) error { return nil }

// rig is a pair of clusters in one process.
type rig struct {
	cluster.Core
	net   *Network
	link  *link
	edge  func() error // its end, nil before it began
	nodes []*machine
	raft  string
}

// simNode is a node in this process.
type simNode struct {
	*cluster.Member
	*machine
}

var _ interface {
	cluster.Joiner
	cluster.Upgradable
	cluster.Reconfigurable
	cluster.Mover
	cluster.Slow
	cluster.Disk
	cluster.Clocked
	cluster.Stepper
	cluster.Unaudited
	cluster.Phased
	cluster.Keyed
} = simNode{}

// Start builds network, nodes, edge and link.
func (b *Backend) Start(ctx context.Context, spec cluster.Spec) (cluster.Rig, error) {
	r := &rig{net: NewNetwork()}
	web := &http.Client{Transport: &http.Transport{
		DialContext:         r.dial,
		MaxIdleConnsPerHost: 64,
		IdleConnTimeout:     5 * time.Second, // before a node ends it after a minute, in which a request may just begin
		DisableCompression:  true,            // bytes cost nothing here, packing them does
	}}
	var err error
	if r.Core, err = cluster.NewCore(spec, b.Random, web, linkHost, "elsewhere"); err != nil {
		return nil, err
	}
	if r.raft, err = os.MkdirTemp("", "narad-sim-"); err != nil {
		return nil, fmt.Errorf("%w: %w", cluster.ErrTrouble, err)
	}
	if err = r.start(ctx); err != nil {
		return nil, errors.Join(err, r.Close(ctx))
	}
	return r, nil
}

// dial connects the harness.
func (r *rig) dial(ctx context.Context, network, addr string) (net.Conn, error) {
	return r.net.Host("harness").Dial(ctx, network, addr, nil)
}

func (r *rig) start(ctx context.Context) error {
	if err := os.MkdirAll(filepath.Join(r.Spec.Dir, ledger.NodesName), 0o755); err != nil {
		return fmt.Errorf("%w: %w", cluster.ErrTrouble, err)
	}
	for _, side := range []string{cluster.Source, cluster.Target} {
		if side == cluster.Target && r.Spec.Fake != nil {
			continue
		}
		if err := r.side(ctx, side); err != nil {
			return err
		}
	}
	return r.startEdge(ctx)
}

// side starts the nodes of a side at once, since none is ready before the others are there, and waits until all are.
func (r *rig) side(ctx context.Context, side string) error {
	extra, several := cluster.RemotesConfig(20001, false), r.Spec.Of(side).Nodes > 1
	if several {
		extra["security"] = map[string]any{"allow_plaintext_raft": true}
	}
	seats, err := r.Spec.Seats(side, "", extra, func(name string) (cluster.Place, error) {
		p := cluster.Place{API: ":" + apiPort, Raft: "127.0.0.1:" + strconv.Itoa(raftPort), Seen: name + ":" + strconv.Itoa(raftPort), Data: "/" + name}
		if several {
			p.Raft = ":" + strconv.Itoa(raftPort)
		}
		return p, nil
	})
	if err != nil {
		return err
	}
	var first []*machine
	for _, s := range seats {
		n, err := r.seat(ctx, s)
		if err != nil {
			return err
		}
		if several {
			n.fs.SetSyncRate(diskRate) // what a partition costs that moves; others write too little at a time to notice
		}
		if !s.Spare {
			first = append(first, n)
		}
	}
	errs := make([]error, len(first))
	var all sync.WaitGroup
	for i, n := range first {
		all.Go(func() {
			if errs[i] = n.Start(ctx); errs[i] == nil {
				errs[i] = n.awaitReady(ctx)
			}
		})
	}
	all.Wait()
	return errors.Join(errs...)
}

// seat prepares a node.
func (r *rig) seat(ctx context.Context, s cluster.Seat) (*machine, error) {
	file, err := os.Create(filepath.Join(r.Spec.Dir, ledger.NodesName, s.Name+".log"))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", cluster.ErrTrouble, err)
	}
	m := &machine{
		name: s.Name, host: r.net.Host(s.Name), file: filepath.Join(r.raft, s.Name+".json"), fs: vfs.NewMem(), log: &log{file: file}, web: r.HTTP,
		keyring: keyring{secrets: config.Secrets{AdminPassword: r.Keys.Admin, ClusterSecret: r.Keys.Cluster[s.Side]}}, breakpoints: breakpoints{taker: s.Name},
		raftDir: filepath.Join(r.raft, s.Name), seed: r.Spec.Seed + uint64(len(r.nodes)), // no two nodes make the same request IDs
	}
	m.older.Store(s.Older)
	r.nodes = append(r.nodes, m)
	n := simNode{r.Member(s, m), m}
	r.Add(n)
	return m, n.Reconfigure(ctx, nil)
}

// startEdge starts tap or fake and the link before it.
func (r *rig) startEdge(ctx context.Context) (err error) {
	at := cluster.FrontAt{
		Listen: "edge:" + edgePort, Elsewhere: "elsewhere:" + linkPort, ElsewhereURL: "https://elsewhere:" + linkPort,
		Net: fakes.Net{
			Listen: func(network, address string) (net.Listener, error) {
				host, _, _ := strings.Cut(address, ":")
				return r.net.Host(host).Listen(network, address)
			},
			Dial: func(ctx context.Context, network, addr string) (net.Conn, error) {
				return r.net.Host("edge").Dial(ctx, network, addr, nil)
			},
		},
	}
	for i := range r.Spec.Of(cluster.Target).Nodes {
		at.Upstreams = append(at.Upstreams, fmt.Sprintf("http://%s-%d:%s", cluster.Target, i+1, apiPort))
	}
	if _, r.edge, err = r.Serve(at); err != nil {
		return err
	}
	r.URL = "https://link:" + linkPort
	r.link = newLink(r.net.Host(linkHost), ":"+linkPort, "edge:"+edgePort)
	r.link.Prober = r.Prober(linkHost, func(ctx context.Context) (net.Conn, error) { return r.dial(ctx, "tcp", "link:"+linkPort) })
	r.Way = r.link
	return r.link.Enable(ctx)
}

// Answer changes what the source's lookups of the link's name are answered (cluster.Named).
func (r *rig) Answer(_ context.Context, answers []string) error {
	return r.net.answer(linkHost, answers)
}

// Asked is what became of these answers.
func (r *rig) Asked(context.Context) (cluster.Lookups, error) { return r.net.asked(), nil }

// Trouble lists nodes that ended by themselves (cluster.Watched).
func (r *rig) Trouble() []string {
	var out []string
	for _, n := range r.nodes {
		if err := n.failure(); err != nil {
			out = append(out, fmt.Sprintf("%s failed: %v", n.name, err))
		}
	}
	return out
}

// Close ends everything, so that no goroutine is left in the bubble.
func (r *rig) Close(ctx context.Context) (errs error) {
	r.net.mend()
	for _, n := range r.nodes {
		if n.Running() {
			errs = errors.Join(errs, n.Stop(ctx))
		}
	}
	if r.link != nil {
		r.link.close()
	}
	if r.edge != nil {
		errs = errors.Join(errs, r.edge())
	}
	r.HTTP.CloseIdleConnections()
	r.net.Close()
	for _, n := range r.nodes {
		errs = errors.Join(errs, n.log.file.Close())
	}
	return errors.Join(errs, os.RemoveAll(r.raft))
}

// Left is cluster.Leftovers: all but this folder lives and dies with the process.
func (r *rig) Left(context.Context) ([]string, error) {
	if _, err := os.Lstat(r.raft); err == nil {
		return []string{r.raft}, nil
	}
	return nil, nil
}
