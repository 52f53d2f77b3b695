package node

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"time"

	"narad.example/narad/ask"
	"narad.example/narad/cluster"
	"narad.example/narad/meta"
	"narad.example/narad/peer"
	"narad.example/narad/sleep"
	"narad.example/narad/wire"
)

// member is this node as a member of its cluster: its replica of the metadata, its record there, and how it meets the others.
type member struct {
	*site
	strangers
	nodes *ask.Nodes

	replica atomic.Pointer[meta.Store] // what site.meta is, for the connections that are there before it is open
	fresh   bool                       // the folder was empty when the node started,
	began   time.Time                  // at this time

	// What follows is empty on a node without peers.
	addr       string // where the others reach its Raft
	client     *peer.Client
	server     *peer.Server
	meeting    *cluster.Meeting
	beats      *cluster.Heartbeats
	controller *cluster.Controller
}

// open starts Raft and, with peers, the node RPC, and waits until a single node leads.
func (m *member) open(ctx context.Context) error {
	dir, c := m.raftDir(), m.cfg.Cluster
	o := meta.Options{
		NodeID: m.id, Dir: dir, Logger: m.log, NoSync: m.o.Fast, DiskFails: m.o.RaftDiskFails, SnapshotThreshold: c.RaftSnapshotThreshold,
		SnapshotInterval: time.Duration(c.RaftSnapshotInterval), TrailingLogs: c.RaftTrailingLogs,
	}
	if m.o.Older {
		o.Newest = meta.NewestOlder
		m.log.Warn("this node poses as a release before remotes", slog.Int("newest_type", int(o.Newest)))
	}
	folder, err := meta.Look(dir)
	if err != nil {
		return fmt.Errorf("opening the metadata in %s: %w", dir, err)
	}
	if folder.Node != "" && folder.Node != m.id {
		return otherNode(dir, folder.Node, m.id)
	}
	m.fresh, m.began = folder.Fresh, m.wall()
	if m.single() {
		o.Bootstrap = []meta.Server{{ID: m.id, Addr: c.Addr}}
	} else if err = m.openPeers(ctx, &o, folder); err != nil {
		return err
	}
	store, err := meta.Open(o)
	if err != nil {
		if o.Transport != nil {
			_ = o.Transport.Close()
		}
		return fmt.Errorf("opening the metadata in %s: %w", dir, err)
	}
	m.closes("the metadata", store.Close)
	m.meta, m.nodes.Meta = store, store
	m.replica.Store(store)
	if !m.single() {
		if err = m.outgrow(ctx); err != nil {
			return err
		}
		return m.servePeers()
	}
	if err = m.alone(dir); err != nil {
		return err
	}
	if err = m.lead(ctx); err != nil {
		return err
	}
	m.administer()
	m.register(meta.Member{ID: m.id, RaftAddr: c.Addr})
	return m.registered(ctx)
}

// outgrow gives a node that was alone until now, and has peers from this start on, the address by which they reach it. Nobody is let in before.
func (m *member) outgrow(ctx context.Context) error {
	all := m.meta.Servers()
	if len(all) != 1 || all[0].ID != m.id || all[0].Addr == m.addr {
		return nil
	}
	if err := m.lead(ctx); err != nil {
		return err
	}
	return m.meta.Readdress(ctx, m.addr)
}

// alone returns why a node without peers does not start over a folder.
func (m *member) alone(dir string) error {
	servers := m.meta.Servers()
	var others []string
	for _, s := range servers {
		if s.ID != m.id {
			others = append(others, s.ID)
		}
	}
	switch {
	case len(others) == 0:
		return nil
	case len(others) == len(servers):
		return otherNode(dir, others[0], m.id)
	}
	return fmt.Errorf("setting cluster.peers: %s holds the metadata of a cluster of node %s and %s: name them", dir, m.id, strings.Join(others, ", "))
}

func otherNode(dir, theirs, mine string) error {
	return fmt.Errorf("setting cluster.node_id: %s holds the metadata of node %s, not of %s", dir, theirs, mine)
}

// lead returns when a single node leads and has applied its log.
func (m *member) lead(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, startWait)
	defer cancel()
	for {
		err := m.meta.Barrier(ctx)
		if err == nil {
			return nil
		}
		if !sleep.For(ctx, 20*time.Millisecond) {
			return fmt.Errorf("the single node did not become leader: %w", err)
		}
	}
}

// register keeps this node's member record as it should be; without it the release gate stays closed.
func (m *member) register(record meta.Member) {
	record.Applies = m.meta.Newest()
	m.loops.run("registration", (&cluster.Registrar{Meta: m.meta, Member: record, Logger: m.log}).Run)
	if !m.o.Older {
		m.loops.run("cluster ID", (&cluster.Namer{Meta: m.meta, Logger: m.log}).Run)
	}
}

// registered returns when this node's member record is there and of its release, so that the release gate is open once the API answers.
func (m *member) registered(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, startWait)
	defer cancel()
	for {
		changed := m.meta.Changed()
		if record, ok := m.meta.Member(m.id); ok && record.Applies == m.meta.Newest() {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("registering this node: %w", ctx.Err())
		case <-changed:
		}
	}
}

// administer builds what administers the members.
func (m *member) administer() {
	all := &cluster.Membership{
		Meta: m.meta, Node: m.id, Dead: m.dead, Blocked: func(string) []wire.Reason { return nil },
		Age: func(string) (time.Duration, bool) { return 0, m.meta.IsLeader() },
	}
	if m.beats != nil {
		m.controller = &cluster.Controller{Meta: m.meta, Node: m.id, Dead: m.dead, Backlog: m.nodes.LeftOn, Logger: m.log}
		all.Age, all.Blocked = m.beats.Age, m.controller.Blocked
	}
	m.nodes.Members = all
}

// dead tells whether a member counts as dead.
func (m *member) dead(id string) bool { return m.beats != nil && m.beats.Dead(id) }

// hears tells whether a leader, this node or another, was heard of within 5 s.
func (m *member) hears() bool { return m.meta.LastContact() <= contactWithin }

// handOver gives the lead to another voter, so that nobody has to notice first that the leader is gone. Where that fails they elect.
func (m *member) handOver(ctx context.Context) {
	if m.single() || !m.meta.IsLeader() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, handOverWait)
	defer cancel()
	if err := m.meta.StepDown(ctx); err != nil {
		m.log.Warn("the lead was not handed over; the other nodes elect a leader", slog.Any("cause", err))
	}
}

// watchDecommission keeps the ingress closed while this node is being decommissioned, and says when it may be stopped. A node that has come back
// with an empty folder passes through its last decommission in the log, until it is current.
func (m *member) watchDecommission(ctx context.Context, current func() bool) error {
	said := false
	return m.follow(ctx, func() {
		if m.nodes.CloseIngress().Leaving && !said && (!m.fresh || current()) {
			m.log.Warn("this node is decommissioned and holds nothing any more; stop it", slog.String("member", m.id))
			said = true
		}
	})
}

// tellLost says in the log that this node, which had an empty folder when it started, owns partitions of before: somebody replaced its disk. They
// begin anew, at offset 0 or where a cursor's attach says, and nothing else would say that records are gone.
func (m *member) tellLost() {
	lost := 0
	for _, t := range m.meta.Topics() {
		for _, owner := range t.Nodes {
			if owner == m.id && t.CreatedAt < m.began.Unix() {
				lost++
			}
		}
	}
	if m.fresh && lost > 0 {
		m.log.Error("this node began with an empty data folder, but owns partitions that are older: what they held is gone",
			slog.Int("partitions", lost), slog.String("data_dir", m.cfg.Storage.DataDir))
	}
}
