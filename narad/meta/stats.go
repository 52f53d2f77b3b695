package meta

import (
	"strconv"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// Stats is how far a replica has come, and what it has counted since it was opened.
type Stats struct {
	LastIndex, CommitIndex uint64
	AppliedIndex           uint64 // handed to the state machine
	Pending                uint64 // batches of entries that wait for the state machine
	Refused                int64  // entries that changed nothing, such as the creation of a topic that exists

	SnapshotBytes    int64 // of the last one that this replica wrote
	SnapshotTook     time.Duration
	SnapshotFailures int64
}

// Stats reads the replica's figures.
func (r *replica) Stats() Stats {
	t := &r.fsm.tally
	pending, _ := strconv.ParseUint(r.raft.Stats()["fsm_pending"], 10, 64) // Raft tells it as text alone
	return Stats{
		LastIndex: r.raft.LastIndex(), CommitIndex: r.raft.CommitIndex(), AppliedIndex: r.raft.AppliedIndex(), Pending: pending, Refused: t.refused.Load(),
		SnapshotBytes: t.snapshotBytes.Load(), SnapshotTook: time.Duration(t.snapshotTook.Load()), SnapshotFailures: t.snapshotFailures.Load(),
	}
}

// tally is what the state machine counts.
type tally struct {
	refused, snapshotBytes, snapshotTook, snapshotFailures atomic.Int64
}

// measuredSnapshot notes what came of writing a snapshot.
type measuredSnapshot struct {
	raft.FSMSnapshot
	tally *tally
}

func (m measuredSnapshot) Persist(sink raft.SnapshotSink) error {
	began, counted := time.Now(), &countedSink{SnapshotSink: sink}
	if err := m.FSMSnapshot.Persist(counted); err != nil {
		m.tally.snapshotFailures.Add(1)
		return err
	}
	m.tally.snapshotBytes.Store(counted.bytes)
	m.tally.snapshotTook.Store(int64(time.Since(began)))
	return nil
}

type countedSink struct {
	raft.SnapshotSink
	bytes int64
}

func (s *countedSink) Write(p []byte) (int, error) {
	n, err := s.SnapshotSink.Write(p)
	s.bytes += int64(n)
	return n, err
}

// countedSnapshots counts the snapshots that cannot even be begun.
type countedSnapshots struct {
	raft.SnapshotStore
	tally *tally
}

func (s countedSnapshots) Create(
	v raft.SnapshotVersion, index, term uint64, c raft.Configuration, configured uint64, t raft.Transport,
) (raft.SnapshotSink, error) {
	sink, err := s.SnapshotStore.Create(v, index, term, c, configured, t)
	if err != nil {
		s.tally.snapshotFailures.Add(1)
	}
	return sink, err
}
