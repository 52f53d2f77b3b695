package node

import (
	"context"
	"io/fs"
	"sync/atomic"
	"time"

	"narad.example/narad/meta"
	"narad.example/narad/metrics"
	"narad.example/narad/sleep"
	"narad.example/narad/vfs"
)

// measureEvery is how often the files of the data folder are added up.
const measureEvery = time.Minute

// gauges reads the figures of the node as a whole.
type gauges struct {
	*Node
	started time.Time
	files   atomic.Pointer[files] // nil until they were measured
}

// files is what lies in the data folder.
type files struct {
	bytes, raftBytes     int64
	setAside, asideBytes int64
}

// showGauges puts what is read, not counted, on the page of the metrics.
func (n *Node) showGauges() {
	whole, topics := &gauges{Node: n, started: time.Now()}, &topicGauges{Node: n}
	n.metrics.Show(whole.page)
	n.metrics.Show(topics.page)
	n.loops.run("gauges of topics", repeat(refreshEvery, topics.refresh))
	n.loops.run("size of the data folder", repeat(measureEvery, whole.measure))
}

// repeat makes a loop that does something at once, and again each time it has paused for so long.
func repeat(pause time.Duration, do func(context.Context)) func(context.Context) error {
	return func(ctx context.Context) error {
		for {
			do(ctx)
			if !sleep.For(ctx, pause) {
				return nil
			}
		}
	}
}

func (g *gauges) measure(context.Context) {
	var f files
	aside := g.owned.moves.Quarantine()
	f.setAside, f.asideBytes = int64(aside.Copies), aside.Bytes
	vfs.Walk(g.o.FS, g.cfg.Storage.DataDir, func(file fs.FileInfo) { f.bytes += file.Size() })
	vfs.Walk(vfs.OS(), g.raftDir(), func(file fs.FileInfo) { f.raftBytes += file.Size() })
	g.files.Store(&f)
}

func (g *gauges) page() *metrics.Page {
	out := g.metrics.NewPage()
	out.Add(g.metrics.Broker.VerifyQueued, float64(g.control.Queued()))
	g.storage(out)
	g.raft(out)
	g.heartbeats(out)
	g.remote.read(out)
	return out
}

func (g *gauges) storage(out *metrics.Page) {
	m := &g.metrics.Storage
	out.Add(m.Backlog, float64(g.here.Ingress.BacklogTotal()))
	out.Add(m.WALFailed, oneIf(g.here.Ingress.Failed() != nil))
	if available, capacity, err := vfs.Space(g.o.FS, g.cfg.Storage.DataDir); err == nil {
		out.Add(m.Available, float64(available))
		out.Add(m.Capacity, float64(capacity))
	}
	if f := g.files.Load(); f != nil {
		out.Add(m.DirBytes, float64(f.bytes))
		out.Add(m.QuarantinedCopies, float64(f.setAside))
		out.Add(m.QuarantinedBytes, float64(f.asideBytes))
		out.Add(g.metrics.Raft.Bytes, float64(f.raftBytes))
	}
}

func (g *gauges) raft(out *metrics.Page) {
	b, m, s, now := &g.metrics.Broker, &g.metrics.Raft, g.meta.Stats(), g.meta.RaftState()
	for _, state := range []string{"follower", "candidate", "leader", "shutdown"} {
		out.Add(b.RaftState, oneIf(state == now), state)
	}
	_, _, led := g.meta.Leader()
	out.Add(b.RaftHasLeader, oneIf(led))
	out.Add(m.LastContact, min(g.meta.LastContact(), time.Since(g.started)).Seconds())
	out.Add(m.Term, float64(g.meta.Term()))
	out.Add(m.LastIndex, float64(s.LastIndex))
	out.Add(m.CommitIndex, float64(s.CommitIndex))
	out.Add(m.AppliedIndex, float64(s.AppliedIndex))
	out.Add(m.Pending, float64(s.Pending))
	var voters, nonvoters float64
	for _, server := range g.meta.Servers() {
		voters += oneIf(!server.Waits)
		nonvoters += oneIf(server.Waits)
	}
	out.Add(m.Voters, voters)
	out.Add(m.Nonvoters, nonvoters)
	out.Add(m.StateIndex, float64(g.meta.Applied()))
	out.Add(m.ApplyErrors, float64(s.Refused), "refused")
	out.Add(m.ApplyErrors, oneIf(g.meta.Failed() != nil), "fatal")
	out.Add(m.SnapshotBytes, float64(s.SnapshotBytes))
	out.Add(m.SnapshotSeconds, s.SnapshotTook.Seconds())
	out.Add(m.SnapshotFailures, float64(s.SnapshotFailures))
}

func (g *gauges) heartbeats(out *metrics.Page) {
	m, missed, taken := &g.metrics.Cluster, 0, time.Now() // a node without peers always hears itself
	if g.member.beats != nil {
		missed, taken = g.member.beats.Sent()
	}
	out.Add(m.HeartbeatFailures, float64(missed))
	if !taken.IsZero() {
		out.Add(m.LastHeartbeat, float64(g.wall().Add(-time.Since(taken)).Unix()))
	}
}

func oneIf(holds bool) float64 {
	if holds {
		return 1
	}
	return 0
}

// read tells the age of credentials, and which keys they are sealed under: the current one or a previous one, whatever their versions.
func (r *remotePlane) read(out *metrics.Page) {
	m, salt := &r.metrics.Remote, r.meta.Salt()
	out.Add(m.MaxHeld, float64(r.cfg.Remotes.MaxHeldBytes))
	out.Add(m.Seals, float64(r.keys.Seals(salt)))
	out.Add(m.ResealOpens, float64(r.keys.Reopened()))
	current := r.keys.Version(salt)
	age := func(ms int64) float64 { return max(0, r.wall().Sub(time.UnixMilli(ms)).Seconds()) }
	keys := map[string]meta.KeyUse{}
	if current != "" {
		keys["current"] = r.meta.KeyUse(current)
	}
	for _, remote := range r.meta.Remotes() {
		if remote.KeyVersion != current {
			use := r.meta.KeyUse(remote.KeyVersion)
			if oldest, ok := keys["previous"]; !ok || use.FirstMS < oldest.FirstMS {
				keys["previous"] = use
			}
		}
		out.Add(m.CredentialAge, age(remote.SetAtMS), remote.Name)
		out.Add(m.KeyCurrent, oneIf(remote.KeyVersion == current), remote.Name)
	}
	for key, use := range keys {
		if use.Seals > 0 {
			out.Add(m.KeyAge, age(use.FirstMS), key)
		}
		out.Add(m.KeySeals, float64(use.Seals), key)
	}
}
