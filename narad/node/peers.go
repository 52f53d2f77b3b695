package node

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"narad.example/narad/cluster"
	"narad.example/narad/meta"
	"narad.example/narad/peer"
	"narad.example/narad/sleep"
)

// peers are the nodes of cluster.peers by ID, with the address of their Raft.
func (m *member) peers() iter.Seq2[string, string] {
	return func(yield func(id, addr string) bool) {
		for _, p := range m.cfg.Cluster.Peers {
			if id, addr, _ := strings.Cut(p, "@"); !yield(id, addr) {
				return
			}
		}
	}
}

// openPeers makes Raft's transport and the client of the node RPC, and asks the peers whether this node may start.
func (m *member) openPeers(ctx context.Context, o *meta.Options, folder meta.Folder) error {
	c := m.cfg.Cluster
	secure, err := raftTLS(&c, m.metrics.Raft.CertNotAfter)
	if err != nil {
		return err
	}
	first := func(id string) bool { return len(c.InitialMembers) == 0 || slices.Contains(c.InitialMembers, id) }
	m.addr = c.AdvertiseAddr
	for id, addr := range m.peers() {
		if first(m.id) && first(id) { // who is not one of the first waits to be let in
			o.Bootstrap = append(o.Bootstrap, meta.Server{ID: id, Addr: addr})
		}
		if id == m.id && m.addr == "" {
			m.addr = addr
		}
	}
	m.client = peer.NewClient(peer.ClientOptions{Secret: m.o.Secrets.PeerSecret(), Cluster: m.clusterOf(folder), Dial: m.dial, Observe: m.called})
	m.closes("the client of the node RPC", func() error {
		m.client.Close()
		return nil
	})
	m.nodes.Client, o.Forward = m.client, cluster.NewForwarder(m.client)
	transport := &stream{dial: m.dial, advertise: m.addr, tls: secure, failed: m.refuse}
	if err = m.meet(ctx, transport, folder, first(m.id)); err != nil {
		return err
	}
	if m.meeting.Outside {
		o.Bootstrap = nil
	}
	if transport.Listener, err = m.o.Network.Listen("tcp", c.Addr); err != nil {
		return fmt.Errorf("setting cluster.addr: %w", err)
	}
	o.Transport, o.Strangers, o.RPCAddr = transport, m.refuse, m.meeting.Own[0]
	return nil
}

// meet asks the peers about this node.
func (m *member) meet(ctx context.Context, transport *stream, folder meta.Folder, first bool) error {
	own, err := advertisedRPC(&m.cfg.Cluster, m.addr)
	if err != nil {
		return err
	}
	finder := &rpcFinder{member: m, transport: transport, raftOf: map[string]string{}}
	m.meeting = &cluster.Meeting{
		Call: finder.call, ID: m.id, Raft: m.addr, Own: []string{own}, Peers: map[string]string{}, Folder: folder, Dir: m.raftDir(), First: first,
	}
	for id, addr := range m.peers() {
		reached, err := rpcOf(addr, "")
		switch {
		case err != nil:
		case id != m.id:
			m.meeting.Peers[id], finder.raftOf[reached] = reached, addr
		case addr != m.addr:
			m.meeting.Own = append(m.meeting.Own, reached)
		}
	}
	if m.o.Older {
		return nil
	}
	return m.meeting.Ask(ctx)
}

// clusterOf tells this node's cluster to the node RPC: from its folder, once that is open what the metadata knows. Nil in an older release.
func (m *member) clusterOf(folder meta.Folder) func() string {
	if m.o.Older {
		return nil
	}
	return func() string {
		if s := m.replica.Load(); s != nil {
			return s.Cluster()
		}
		return folder.Cluster
	}
}

// dial connects to another node, for Raft and for the node RPC.
func (m *member) dial(ctx context.Context, addr string) (net.Conn, error) {
	c, err := m.o.Network.Dial(ctx, "tcp", addr, nil)
	var name *net.DNSError
	if errors.As(err, &name) {
		err = fmt.Errorf("setting cluster.peers: the host of %s does not resolve; mend the setting, or that node's cluster.advertise_addr: %w", addr, err)
		m.note(&m.nowhere, err)
	}
	return c, err
}

// servePeers answers the other nodes and registers this one.
func (m *member) servePeers() error {
	addr, err := rpcOf(m.cfg.Cluster.Addr, m.cfg.Cluster.RPCAddr)
	if err != nil {
		return err
	}
	l, err := m.o.Network.Listen("tcp", addr)
	if err != nil {
		return fmt.Errorf("setting cluster.rpc_addr: %w", err)
	}
	m.beats = cluster.NewHeartbeats(m.id, m.meta, m.client)
	m.server = peer.NewServer(peer.ServerOptions{Secret: m.o.Secrets.PeerSecret(), Cluster: m.clusterOf(meta.Folder{}), Logger: m.log})
	m.server.Handle(cluster.OpPropose, cluster.HandlePropose(m.meta))
	m.server.Handle(cluster.OpHeartbeat, m.beats.Handle)
	m.server.Handle(cluster.OpJoin, cluster.HandleJoin(cluster.Admission{AdmissionMeta: m.meta, Beats: m.beats}))
	m.nodes.Handle(m.server, m.o.Older)
	if !m.o.Older {
		m.server.Handle(cluster.OpMeet, cluster.HandleMeet(m.id, m.meta))
		m.loops.run("looking around", m.lookAround)
	}
	m.loops.run("node RPC", func(context.Context) error { return m.server.Serve(l) })
	m.loops.run("heartbeats", m.beats.Run)
	m.administer()
	m.loops.run("controller", m.controller.Run)
	if len(m.meta.Servers()) == 0 { // no state, and no cluster to make; one that has left keeps its state and stays away
		m.loops.run("joining", m.joiner().Run)
	}
	m.register(meta.Member{ID: m.id, RaftAddr: m.addr, RPCAddr: m.meeting.Own[0]})
	return nil
}

func (m *member) joiner() *cluster.Joiner {
	return &cluster.Joiner{Meta: m.meta, Call: m.meeting.Call, ID: m.id, Addr: m.addr, Peers: slices.Sorted(maps.Values(m.meeting.Peers)), Logger: m.log}
}

// aroundEvery is between two questions of a node that hears no leader.
const aroundEvery = 10 * time.Second

// lookAround asks the peers, while no leader is heard of, why: they may go on without this node, or look for it elsewhere. A node without any state
// waits to be let in.
func (m *member) lookAround(ctx context.Context) error {
	told := false
	for {
		if !sleep.For(ctx, aroundEvery) {
			return nil
		}
		if m.hears() || len(m.meta.Servers()) == 0 {
			continue
		}
		// A first member that met nobody at its start may have been removed long ago. While it has seen no election its log holds nothing of its own.
		if m.meta.Term() <= 1 && m.joiner().Ask(ctx) == nil {
			continue
		}
		err := m.meeting.Unheard(ctx, m.meta.Cluster())
		m.note(&m.unheard, err)
		if err != nil && !told {
			m.log.Error("no leader speaks to this node", slog.Any("cause", err))
		}
		told = err != nil
	}
}

// strangers keeps why this node meets nobody, for the probe of one that hears no leader.
type strangers struct {
	mu      sync.Mutex // guards the rest
	refused reason     // the last Raft connection that was
	nowhere reason     // the last name that did not resolve
	unheard reason     // what the others say of why no leader speaks to this node
}

type reason struct {
	err error
	at  time.Time
}

// recently is how long a reason explains that no leader is heard of.
const recently = time.Minute

func (s *strangers) refuse(err error) { s.note(&s.refused, err) }

func (s *strangers) note(to *reason, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	*to = reason{err, time.Now()}
}

// met is the newest refusal; without one, what the others say, or a name that does not resolve; else nil.
func (s *strangers) met() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, r := range []reason{s.refused, s.unheard, s.nowhere} {
		if r.err != nil && time.Since(r.at) <= recently {
			return r.err
		}
	}
	return nil
}
