package node

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/crypto/bcrypt"

	"narad.example/narad/access"
	"narad.example/narad/ask"
	"narad.example/narad/cluster"
	"narad.example/narad/config"
	"narad.example/narad/fanout"
	"narad.example/narad/ingress"
	"narad.example/narad/meta"
	"narad.example/narad/move"
	"narad.example/narad/partition"
	"narad.example/narad/queue"
	"narad.example/narad/remote/outbound"
	"narad.example/narad/remote/vault"
	"narad.example/narad/schema"
	"narad.example/narad/sleep"
	"narad.example/narad/vfs"
	"narad.example/narad/wire"
)

// Why a node does not start.
var (
	errNoSecret   = errors.New("NARAD_CLUSTER_SECRET: must be set on a node with cluster.peers")
	errRemotes    = errors.New("the metadata holds a remote, which needs security.enabled and NARAD_CLUSTER_SECRET")
	errNoMetadata = errors.New("the folder holds topics and no metadata, and a new cluster would delete them")
)

// maxPassword is what bcrypt takes.
const maxPassword = 72

// prepare checks what can be checked before anything is touched: secrets, the outbound lists, the folder's release, TLS files.
func (n *Node) prepare(context.Context) (err error) {
	if n.remote.keys, err = vault.NewKeys(n.o.Secrets.ClusterSecret, n.o.Secrets.PreviousSecret); err != nil {
		return err
	}
	if !n.single() && n.o.Secrets.ClusterSecret == "" {
		return errNoSecret
	}
	if len(n.o.Secrets.AdminPassword) > maxPassword {
		return fmt.Errorf("NARAD_ADMIN_PASSWORD: must be at most %d bytes", maxPassword)
	}
	r := n.cfg.Remotes
	if n.remote.guard, err = outbound.NewGuard(r.AllowedPorts, r.AllowedHosts, r.AllowAddresses); err != nil {
		return fmt.Errorf("settings remotes.*: %w", err)
	}
	if err = n.checkRelease(); err != nil {
		return err
	}
	if h := n.cfg.HTTP; h.TLSCertFile != "" {
		n.front.certs, err = newCertificates(h.TLSCertFile, h.TLSKeyFile, n.log)
	}
	return err
}

// lockFolder makes the data folder and takes its lock: two processes never write to one folder.
func (s *site) lockFolder(context.Context) error {
	dir := s.cfg.Storage.DataDir
	if err := s.o.FS.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("setting storage.data_dir: %w", err)
	}
	lock, err := vfs.LockDir(s.o.FS, dir)
	if errors.Is(err, vfs.ErrLocked) {
		return fmt.Errorf("setting storage.data_dir: %s is held by another process: %w", dir, err)
	}
	if err != nil {
		return fmt.Errorf("setting storage.data_dir: %w", err)
	}
	s.closes("the data folder", lock.Close)
	return s.checkMetadata()
}

// checkMetadata refuses a single node whose data folder holds topics and no metadata: it would begin as a new cluster, and
// delete the topics, which nobody there knows.
func (s *site) checkMetadata() error {
	if !s.single() || s.hasMetadata() {
		return nil
	}
	topics, err := s.o.FS.ReadDir(s.topicsDir())
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("setting storage.data_dir: %w", err)
	}
	if slices.ContainsFunc(topics, isTopicDir) {
		return fmt.Errorf("setting storage.data_dir: %w: bring %s back, or name another folder", errNoMetadata, s.raftLog())
	}
	return nil
}

// openPartitions builds what this node owns: partitions, consumer state, and what moves partitions from and to it.
func (n *Node) openPartitions(context.Context) error {
	n.metrics.Follow(n.id, catalog{n.meta.State})
	codec := partition.NewCodec()
	if n.cfg.Storage.Codec == config.CodecZstd {
		codec = partition.NewZstd(n.cfg.Storage.CompressionLevel)
	}
	store := partition.NewStore(partition.StoreOptions{
		FS: n.o.FS, Dir: n.topicsDir(), SegmentBytes: n.cfg.Storage.SegmentBytes, Now: n.o.Now, Codec: codec,
		OnTorn: func(path string, at, bytes int64) {
			n.log.Warn("a partition ended in a torn write that nobody was answered for; it was cut and a copy kept beside it",
				slog.String("file", path), slog.Int64("offset", at), slog.Int64("bytes", bytes))
		},
		OnSync: func(topicID string, p int, d time.Duration) {
			n.metrics.Topics.ByID(topicID).Partition(p).Fsyncs.Observe(d)
		},
		Observe: func(topicID string, p int) partition.Observer { return partitionObserver{n.metrics, place{topicID, p}} },
	})
	n.closes("the partitions", store.Close)
	n.owned = &owned{site: n.site, store: store}
	queues := queue.NewManager(queue.Options{
		CommitInterval: time.Duration(n.cfg.Storage.ConsumerOffsetCommitIntervalMS) * time.Millisecond * 9 / 10, // the rest is for writing
		Topics:         n.owned, Store: store, FS: n.o.FS, Logger: n.log, Metrics: queueObserver{n.metrics},
		OnDamage: n.metrics.Broker.Errors.WithLabelValues("queue", "damaged").Inc,
	})
	n.closes("the consumer state", queues.Close)
	moves := move.New(move.Options{
		NodeID: n.id, State: n.meta.State, Leader: moveLeader{n.meta, n.nodes}, Store: store, FS: n.o.FS, Cursors: heldCursors{n.here},
		Consumers: queues, Caller: n.nodes, Logger: n.log, Observer: moveObserver{&n.metrics.Cluster}, At: n.o.AtMoveStep, DataDir: n.cfg.Storage.DataDir,
	})
	if n.single() {
		moves.Begin()
	}
	n.owned.moves, n.owned.frontier = moves, queues.Frontier
	n.upkeep = &upkeep{site: n.site, owned: n.owned, here: n.here, schemas: n.schemas, gone: n.Gone}
	n.here.Owned, n.here.Queues, n.here.Moves = n.owned, queues, moves
	n.loops.run("consumer state", queues.Run)
	n.loops.run("retention", n.upkeep.retain)
	if idle := time.Duration(n.cfg.Storage.IdleLogEvictionMS) * time.Millisecond; idle > 0 {
		n.loops.run("idle logs", func(ctx context.Context) error { return n.upkeep.rest(ctx, idle) })
	}
	return nil
}

// heldCursors is the runner, which is built after the moves are.
type heldCursors struct{ here *ask.Here }

// Hold ends the cursors of a partition.
func (h heldCursors) Hold(ctx context.Context, topicID string, partition int) error {
	return h.here.Runner.Hold(ctx, topicID, partition)
}

// Release lets them start again.
func (h heldCursors) Release(topicID string, partition int) {
	h.here.Runner.Release(topicID, partition)
}

// openFlow builds the path of a record: ingress, dispatcher, cursors.
func (n *Node) openFlow(context.Context) error {
	owners := &ask.Committer{Nodes: n.nodes, Life: meta.NewID(), Knows: n.status.current.Load}
	in, err := ingress.Open(ingress.Options{
		FS: n.o.FS, Dir: filepath.Join(n.cfg.Storage.DataDir, "ingress"), SegmentBytes: n.cfg.Storage.SegmentBytes, Now: n.o.Now,
		Preallocate: n.cfg.Storage.IngressWALPrealloc, State: n.meta.State, Gone: n, Reroute: owners, Logger: n.log,
		Validate: n.validate, Observer: ingressObserver{n.metrics}, Commit: countedCommits{owners, n.metrics.Topics},
	})
	if err != nil {
		return fmt.Errorf("opening the ingress WAL: %w", err)
	}
	n.closes("the ingress", in.Close)
	n.here.Ingress = in
	n.pump.run("dispatcher", in.Run)
	n.loops.run("decommission", func(ctx context.Context) error { return n.member.watchDecommission(ctx, n.status.current.Load) })
	f := n.cfg.Fanout
	n.here.Runner = fanout.NewRunner(fanout.RunnerOptions{
		Meta: n.meta.State, NodeID: n.id, Store: n.owned.store, FS: n.o.FS, Commit: &ask.Committer{Nodes: n.nodes}, OpenRemote: n.remote.openLink,
		Confirm: n, Frontier: n.owned.frontier, Now: n.o.Now, Logger: n.log, Observer: fanoutObserver{n.metrics},
		MaxRecords: f.MaxBatchRecords, MaxBytes: f.MaxBatchBytes, Linger: time.Duration(f.LingerMS) * time.Millisecond,
	})
	n.loops.run("cursors", n.here.Runner.Run)
	n.loops.run("moves", n.here.Moves.Run)
	n.loops.run("deleted topics", n.upkeep.sweep)
	n.showGauges()
	return nil
}

// validate checks a payload against the schema of its topic.
func (n *Node) validate(ctx context.Context, t meta.Topic, payload []byte) error {
	s, version := t.Schema()
	return n.schemas.Validate(ctx, schema.Subject{TopicID: t.ID, Version: version, Sum: s.Sum, Raw: s.Body}, payload)
}

// openAccess builds users and topic administration, and makes the root admin of a new cluster.
func (n *Node) openAccess(ctx context.Context) error {
	cost := 0
	if n.o.Fast {
		cost = bcrypt.MinCost
	}
	n.control = access.New(access.Options{State: n.meta.State, Disabled: !n.cfg.Security.Enabled, Cost: cost})
	n.users = access.NewUsers(n.control, n.meta)
	t := n.cfg.Topic
	keep := t.DefaultRetentionAgeMS
	if keep == 0 {
		keep = -1
	}
	n.topics = cluster.NewTopics(cluster.TopicsOptions{
		Meta: n.meta, NodeID: n.id, Partitions: n.nodes, Dead: n.member.dead, Schema: n.schemas.Parse,
		Defaults: cluster.Defaults{
			Partitions: t.DefaultPartitions, MaxPartitions: t.MaxPartitions, RetentionMS: keep,
			VisibilityTimeoutMS: t.DefaultVisibilityTimeoutMS, MaxInFlight: t.DefaultMaxInFlightPerPartition,
			MaxAckedAhead: t.DefaultMaxAckedAheadPerPartition,
		},
	})
	if !n.cfg.Security.Enabled {
		n.status.loggedIn.Store(true)
		return nil
	}
	n.loops.run("admin password", n.compareAdminPassword)
	if !n.single() {
		n.loops.run("root admin", n.ensureRoot)
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, startWait)
	defer cancel()
	return n.ensureRoot(ctx)
}

// ensureRoot tries until the root admin exists or ctx ends: a cluster of several nodes may have no leader for a while.
func (n *Node) ensureRoot(ctx context.Context) error {
	root := &access.Bootstrap{
		Control: n.control, Propose: n.meta, FS: n.o.FS, Logger: n.log, File: filepath.Join(n.cfg.Storage.DataDir, "admin-password"),
	}
	for {
		err := root.EnsureRoot(ctx, n.o.Secrets.AdminPassword)
		if err == nil {
			n.status.loggedIn.Store(true)
			return nil
		}
		if ctx.Err() != nil || wire.KindOf(err) != wire.Unavailable { // another try helps only where a leader is missing
			return fmt.Errorf("making the root admin: %w", err)
		}
		n.log.Debug("the root admin is not there yet", slog.Any("error", err))
		sleep.For(ctx, 200*time.Millisecond)
	}
}
