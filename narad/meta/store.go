package meta

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"
)

// Options of a Store. NodeID, Dir and Logger are needed.
type Options struct {
	NodeID     string
	Dir        string           // bbolt and the snapshots live here; made when absent
	Bootstrap  []Server         // the first configuration, this node included; used only while there is no state. None waits to be added
	Transport  raft.StreamLayer // nil only for a cluster of this one node
	RPCAddr    string           // what AskRPC is answered
	Forward    Forwarder        // nil only for a cluster of this one node
	Logger     *slog.Logger
	Strangers  func(error)   // told of each Raft connection that was refused because of who is at its other end; may be nil
	LeaderWait time.Duration // how long Propose waits for a leader; 0 is 3 s
	NoSync     bool          // leaves fsync out; for simulations, where a power loss of the metadata is no subject
	Newest     EntryType     // the newest entry type that this replica applies; 0 is NewestType, NewestOlder poses as a release before remotes

	// The raft_* settings; 0 is Raft's own default.
	SnapshotThreshold uint64
	SnapshotInterval  time.Duration
	TrailingLogs      uint64

	// DiskFails, when not nil, is asked before each write to the Raft log, of entries or of a term or vote: its error is the disk's. For simulations.
	DiskFails func(entries bool) error

	syncDir func(dir string) error // nil is the machine's; tests watch it
}

// Store is the metadata behind Raft. The embedded State is this node's replica; reads never leave the node.
type Store struct {
	*State // the replica's
	replica
	leaderWait time.Duration
	forward    Forwarder
	bolt       *raftboltdb.BoltStore
	disk       *disk
	streams    *streams  // nil without a transport
	reach      *reaching // the same
	greeter    *greeter
	log        *slog.Logger

	stopped   sync.WaitGroup // the goroutine of follow
	proposed  sync.WaitGroup // proposals in Raft
	spreading atomic.Int64   // writes since spread began, 0 while it rests
	turn      chan struct{}  // holds an element while the configuration is being changed, or schemas are

	mu       sync.Mutex // guards what follows
	refusing bool       // no proposal enters Raft any more
	closed   bool
}

// severalVoters is after how long without a word of the leader an election begins, at the earliest, and the next one when it brought none. Both
// may take twice as long. A write of metadata waits for three seconds, which is more than both together; a second each, as Raft has it, is more
// than that one time in ten.
const severalVoters = 700 * time.Millisecond

// singleVoter is the election timing of a cluster of one: nobody else can lead, so there is nothing to wait for.
const singleVoter = 50 * time.Millisecond

// recentEntries is how many of the last log entries are kept in memory: a leader looks its last one up with each message to each follower, some
// twenty times a second while nothing happens.
const recentEntries = 64

// Open opens the replica of this node and starts Raft. It returns before there is a leader.
func Open(o Options) (*Store, error) {
	if err := os.MkdirAll(o.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("make the metadata folder: %w", err)
	}
	bolt, err := raftboltdb.New(raftboltdb.Options{
		Path: filepath.Join(o.Dir, "raft.db"), NoSync: o.NoSync, BoltOptions: &bbolt.Options{Timeout: 5 * time.Second},
	})
	if err != nil {
		return nil, fmt.Errorf("open the Raft log: %w", err)
	}
	s, err := start(o, bolt)
	if err != nil {
		return nil, errors.Join(err, bolt.Close())
	}
	return s, nil
}

func start(o Options, bolt *raftboltdb.BoltStore) (*Store, error) {
	snaps, err := openSnapshots(o.Dir, newRaftLog(o.Logger))
	if err != nil {
		return nil, err
	}
	if err = syncNames(&o); err != nil {
		return nil, err
	}
	state := NewState()
	s := &Store{
		State: state, leaderWait: o.LeaderWait, forward: o.Forward, bolt: bolt, log: o.Logger, turn: make(chan struct{}, 1),
		replica: replica{State: state, id: o.NodeID, readLog: bolt.GetLog, closing: make(chan struct{}), leaderMoved: make(chan struct{})},
	}
	if s.leaderWait == 0 {
		s.leaderWait = 3 * time.Second
	}
	s.fsm = newFSM(s.State, cmp.Or(o.Newest, NewestType), o.Logger)
	cluster, err := remembered(bolt, keyCluster)
	if err != nil {
		return nil, err
	}
	s.greeter = &greeter{node: o.NodeID, rpc: o.RPCAddr, cluster: cluster, log: o.Logger, strangers: o.Strangers}
	if s.fsm.newest >= TypeNameCluster { // an older release writes nothing down
		if err = remember(bolt, keyNode, o.NodeID); err != nil {
			return nil, err
		}
		s.fsm.keep = s.keep
	}
	conf, err := configure(o, s.fsm, bolt, snaps)
	if err != nil {
		return nil, err
	}
	s.disk = newDisk(bolt, conf, &o)
	recent, err := raft.NewLogCache(recentEntries, s.disk)
	if err != nil {
		return nil, err
	}
	if s.raft, err = newRaft(conf, s.fsm, recent, s.disk, countedSnapshots{snaps, &s.fsm.tally}, s.transport(o)); err != nil {
		return nil, err
	}
	s.disk.node.Store(s.raft)
	s.greeter.servers.Store(s.raft)
	if s.reach != nil {
		s.reach.node.Store(s.raft)
	}
	s.follow()
	return s, nil
}

func (s *Store) transport(o Options) raft.Transport {
	if o.Transport == nil {
		addr := raft.ServerAddress(o.NodeID)
		for _, b := range o.Bootstrap {
			if b.ID == o.NodeID {
				addr = raft.ServerAddress(b.Addr)
			}
		}
		_, t := raft.NewInmemTransport(addr)
		return t
	}
	s.streams = newStreams(&greeted{StreamLayer: o.Transport, by: s.greeter})
	s.reach = &reaching{ending: s.streams.ending, away: make(map[raft.ServerID]absence)}
	s.reach.NetworkTransport = raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
		Stream: s.streams, MaxPool: 3, Timeout: 5 * time.Second, Logger: newRaftLog(o.Logger),
		// No pipelining: when a follower refuses entries, Raft stops reading the answers of its pipeline and may go on writing to it. That blocks
		// for good, so the follower gets nothing more and the leader cannot stop (hashicorp/raft #612).
		MaxRPCsInFlight: 1,
	})
	return s.reach
}

// configure bootstraps a first start and chooses the timing. A node that others can join has a cluster's from the start: Raft cannot change its lease later.
func configure(o Options, f *fsm, bolt *raftboltdb.BoltStore, snaps raft.SnapshotStore) (*raft.Config, error) {
	conf := raft.DefaultConfig()
	conf.LocalID = raft.ServerID(o.NodeID)
	conf.Logger = newRaftLog(o.Logger)
	conf.NoLegacyTelemetry = true
	conf.ShutdownOnRemove = false
	conf.HeartbeatTimeout, conf.ElectionTimeout = severalVoters, severalVoters
	if o.SnapshotThreshold > 0 {
		conf.SnapshotThreshold = o.SnapshotThreshold
	}
	if o.SnapshotInterval > 0 {
		conf.SnapshotInterval = o.SnapshotInterval
	}
	if o.TrailingLogs > 0 {
		conf.TrailingLogs = o.TrailingLogs
	}
	_, unused := raft.NewInmemTransport(raft.ServerAddress(o.NodeID))
	exists, err := raft.HasExistingState(bolt, bolt, snaps)
	if err != nil {
		return nil, fmt.Errorf("look for Raft state: %w", err)
	}
	var servers raft.Configuration
	switch {
	case exists:
		if servers, err = storedServers(*conf, f, bolt, bolt, snaps, unused); err != nil {
			return nil, fmt.Errorf("read the Raft configuration: %w", err)
		}
	case len(o.Bootstrap) > 0:
		servers = firstServers(o.Bootstrap)
		if err = raft.BootstrapCluster(conf, bolt, bolt, snaps, unused, servers); err != nil {
			return nil, fmt.Errorf("bootstrap Raft: %w", err)
		}
	}
	if len(servers.Servers) == 1 && o.Transport == nil {
		conf.HeartbeatTimeout, conf.ElectionTimeout, conf.LeaderLeaseTimeout = singleVoter, singleVoter, singleVoter
	}
	return conf, nil
}

// follow starts the loop that wakes those who wait for a leader, and that stops Raft when the state machine fails.
func (s *Store) follow() {
	seen := make(chan raft.Observation, 1)
	observer := raft.NewObserver(seen, false, func(o *raft.Observation) bool {
		_, ok := o.Data.(raft.LeaderObservation)
		return ok
	})
	s.raft.RegisterObserver(observer)
	s.stopped.Go(func() {
		defer s.raft.DeregisterObserver(observer)
		for {
			select {
			case <-seen:
				s.wakeLeaderWaiters()
			case <-s.fsm.broken:
				// A replica that cannot apply must neither lead nor vote a snapshot of its own into being.
				s.shutRaft()
				return
			case <-s.closing:
				return
			}
		}
	})
}

// shutRaft ends Raft and waits. Proposals in Raft end first: Raft does not answer those that it meets while it shuts down, and
// answers all others within a lease.
func (s *Store) shutRaft() {
	s.mu.Lock()
	s.refusing = true
	s.mu.Unlock()
	s.proposed.Wait()
	done := s.raft.Shutdown()
	if s.streams != nil {
		s.streams.closeAll()
	}
	// A shutdown's future has no other error than "already shut down".
	_ = done.Error()
}

// Close stops Raft, ends its connections and waits for every goroutine. Waiting proposals get Unavailable.
func (s *Store) Close() error {
	s.mu.Lock()
	if s.closed {
		s.mu.Unlock()
		return nil
	}
	s.closed = true
	close(s.closing)
	s.mu.Unlock()
	s.stopped.Wait()
	s.shutRaft()
	if err := s.bolt.Close(); err != nil {
		return fmt.Errorf("close the Raft log: %w", err)
	}
	return nil
}
