package cluster

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"sync"

	"narad.example/harness/spawn"
)

type processBackend struct{}

// Processes is the backend that runs the project's binaries on loopback.
func Processes() Backend { return processBackend{} }

func (processBackend) Name() string { return "process" }

func (processBackend) Available(context.Context) error { return nil }

func (processBackend) Sweep(context.Context) error { return sweepJournals() }

// processRig is a rig of processes; tap, fake and toxiproxy live in the harness itself.
type processRig struct {
	Core
	taken
	troubles
	*meshed // nil as mesh is
	ports   ports
	spawn   *spawn.Spawner
	journal *journal
	data    string // the folder of all nodes' data
	mesh    *mesh  // between nodes, nil where there are no two or a dialler cannot be told

	building sync.Mutex // guards own, which grows while nodes dial each other already
	own      []*child
}

// processNode is a node that is a process.
type processNode struct {
	*Member
	Slow
	Keyed
	Mover
}

func (processBackend) Start(ctx context.Context, spec Spec) (Rig, error) {
	core, err := NewCore(spec, anew, nil, "127.0.0.1", "localhost", "link")
	if err != nil {
		return nil, err
	}
	r := &processRig{Core: core, spawn: spawn.New()}
	return started(ctx, r, r.build(ctx))
}

// build starts the parts from the far end to the near one.
func (r *processRig) build(ctx context.Context) error {
	r.take(func(context.Context) error { r.spawn.Close(); return nil })
	r.take(func(context.Context) error { r.HTTP.CloseIdleConnections(); return r.ports.close() })
	if err := r.openJournal(); err != nil {
		return err
	}
	if err := r.openMesh(); err != nil {
		return err
	}
	at := FrontAt{Listen: loopback(0), Elsewhere: loopback(0)}
	if r.Spec.Fake == nil {
		nodes, err := r.side(ctx, Target, nil)
		if err != nil {
			return err
		}
		for _, n := range nodes {
			at.Upstreams = append(at.Upstreams, "http://"+n.at[APIPort])
		}
	}
	edge, end, err := r.Serve(at)
	if err != nil {
		return err
	}
	r.take(func(context.Context) error { return end() })
	if r.Spec.Fake != nil {
		r.Add(&fakeNode{&r.Core, func(context.Context) (string, error) { return edge, nil }})
	}
	port, err := r.ports.pair()
	if err != nil {
		return err
	}
	if err = r.startLink(ctx, loopback(port), edge); err != nil {
		return err
	}
	if port, err = r.wayOut(port); err != nil {
		return err
	}
	r.URL = "https://" + loopback(port)
	_, err = r.side(ctx, Source, RemotesConfig(port, true))
	return err
}

// openJournal has the next harness find what this one leaves if it is killed.
func (r *processRig) openJournal() (err error) {
	if r.journal, err = newJournal(); err != nil {
		return err
	}
	r.take(func(context.Context) error { return r.journal.close() })
	if r.data, err = r.journal.folder(); r.Spec.Dir == "" {
		r.Spec.Dir = r.data
	}
	return err
}

func (r *processRig) startLink(ctx context.Context, listen, edge string) error {
	proxy, err := startToxiproxy(loopback(0))
	if err != nil {
		return fmt.Errorf("%w: %w", ErrTrouble, err)
	}
	link := &toxiproxyLink{
		api: func(context.Context) (string, error) { return proxy.addr, nil },
		Prober: r.Prober("127.0.0.1", func(ctx context.Context) (net.Conn, error) {
			return (&net.Dialer{}).DialContext(ctx, "tcp", listen)
		}),
	}
	r.Way = link
	r.take(func(context.Context) error { link.close(); return nil })
	r.take(func(context.Context) error { return proxy.close() })
	return link.create(ctx, listen, edge)
}

// side starts all nodes of a side, then waits for all: a cluster of several is ready only together.
func (r *processRig) side(ctx context.Context, side string, extra map[string]any) (nodes []*child, err error) {
	proof := filepath.Join(r.data, side+"-raft")
	if r.Spec.Of(side).Nodes > 1 {
		files, perr := newRaftProof("127.0.0.1")
		if err = errors.Join(perr, keepProof(proof, files)); err != nil {
			return nil, err
		}
	}
	seats, err := r.Spec.Seats(side, proof, extra, func(name string) (Place, error) { return r.place(side, name) })
	if err != nil {
		return nil, err
	}
	for _, s := range seats {
		var c *child
		if c, err = r.seat(ctx, s); err != nil {
			return nil, err
		}
		if s.Spare {
			continue
		}
		nodes = append(nodes, c)
		if err = c.launch(); err != nil {
			return nil, fmt.Errorf("start of %s: %w", s.Name, err)
		}
	}
	for _, c := range nodes {
		if err = c.ready(ctx); err != nil {
			return nil, err
		}
	}
	return nodes, nil
}

// place gives a node its ports, and its doors where it has peers.
func (r *processRig) place(side, name string) (Place, error) {
	api, err := r.ports.pair()
	if err != nil {
		return Place{}, err
	}
	raft, err := r.ports.pair()
	if err != nil {
		return Place{}, err
	}
	p := Place{API: loopback(api), Raft: loopback(raft), Seen: loopback(raft), RPC: loopback(raft + 1), Data: filepath.Join(r.data, name)}
	if want := r.Spec.Of(side); want.Nodes+want.Spares > 1 {
		err = r.doors(name, &p, raft)
	}
	return p, err
}

// seat prepares the process of a node.
func (r *processRig) seat(ctx context.Context, s Seat) (*child, error) {
	program, env := r.Spec.Binaries.Narad, []string{"TMPDIR=" + os.TempDir()}
	for name, v := range r.Keys.env(s.Side) {
		env = append(env, name+"="+v)
	}
	var err error
	release := r.Spec.Of(s.Side).Release
	if release != "" {
		program, err = r.Spec.Binaries.releaseBuild(release)
	} else if s.Older {
		program, err = r.Spec.Binaries.olderBuild()
		env = append(env, olderEnv+"=1")
	}
	if err != nil {
		return nil, err
	}
	c := &child{
		name: s.Name, spawn: r.spawn, journal: r.journal, trouble: &r.troubles, web: r.HTTP, env: env, narad: r.Spec.Binaries.Narad,
		config: s.Data + ".json", log: filepath.Join(r.Spec.Dir, "nodes", s.Name+".log"), at: map[int]string{APIPort: s.API, RPCPort: s.RPC},
	}
	c.argv = []string{program, "serve", "--config", c.config}
	n := r.Member(s, c)
	if err = errors.Join(os.MkdirAll(s.Data, 0o755), n.Reconfigure(ctx, nil)); err != nil {
		return nil, fmt.Errorf("%w: data of %s: %w", ErrTrouble, s.Name, err)
	}
	node := processNode{n, c, c, r.mover(n)}
	if release != "" {
		r.Add(versionedNode{node, c, program})
	} else {
		r.Add(node)
	}
	r.building.Lock()
	defer r.building.Unlock()
	r.own = append(r.own, c)
	r.take(func(context.Context) error { c.kill(); return nil })
	return c, nil
}
