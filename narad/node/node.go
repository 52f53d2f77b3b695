package node

import (
	"context"
	"log/slog"
	"time"

	"narad.example/narad/access"
	"narad.example/narad/ask"
	"narad.example/narad/cluster"
	"narad.example/narad/meta"
	"narad.example/narad/schema"
	"narad.example/narad/wire"
)

// Node is a running node.
type Node struct {
	*site
	status *status
	front  *front
	member *member
	remote *remotePlane

	here    *ask.Here  // holds the queues, the ingress, the cursors and whatever else answers other nodes
	nodes   *ask.Nodes // asks them
	owned   *owned
	upkeep  *upkeep
	schemas *schema.Validators

	topics  *cluster.Topics
	control *access.Control
	users   *access.Users

	// Loops that end after the others, in this order.
	pump *group // the dispatcher
	base *group // the credential cache, which outlives the cursors that send with it
}

// Start builds and starts a node. It returns once the API answers; a failure closes what was opened and names the setting or
// the folder that is wrong.
func Start(ctx context.Context, o Options) (*Node, error) {
	began := time.Now()
	s, here := newSite(o), &ask.Here{ID: o.Config.Cluster.NodeID}
	n := &Node{
		site: s, status: newStatus(), front: newFront(s), remote: &remotePlane{site: s}, here: here, nodes: &ask.Nodes{Here: here, Now: s.wall},
		schemas: schema.NewValidators().Counted(&s.metrics.Schema), pump: newGroup(s.log), base: newGroup(s.log),
	}
	n.member = &member{site: s, nodes: n.nodes}
	n.nodes.Dead = n.member.dead
	for _, step := range []func(context.Context) error{
		n.prepare, n.lockFolder, n.member.open, n.openPartitions, n.openRemotes, n.openFlow, n.openAccess, n.openLinks, n.serve,
	} {
		if err := step(ctx); err != nil {
			n.status.stopping.Store(true)
			_ = n.end() // what failed first is what the operator needs to read
			return nil, err
		}
	}
	n.metrics.Broker.BootSeconds.Set(time.Since(began).Seconds())
	n.log.Info("node started", slog.String("api", n.APIAddr()), slog.Bool("raft_tls", n.cfg.Cluster.TLSCertFile != ""))
	return n, nil
}

// Stop ends the node gracefully: no new produce, the ingress drained into the partitions as far as the grace allows, the lead handed over,
// cursors and positions flushed. Records that were answered 202 and not yet dispatched stay in the ingress WAL.
func (n *Node) Stop(ctx context.Context) error {
	n.status.stopping.Store(true)
	n.log.Info("node stops")
	grace, cancel := context.WithTimeout(ctx, time.Duration(n.cfg.HTTP.ShutdownGrace))
	defer cancel()
	if n.here.Ingress.Drain(grace) != nil {
		n.log.Warn("stopped before every accepted record was dispatched; they wait in the ingress WAL",
			slog.Int64("records", n.here.Ingress.BacklogTotal()))
	}
	n.front.shutdown(grace)
	n.member.handOver(grace)
	err := n.end()
	n.remote.senders.LogResent()
	n.log.Info("node stopped")
	return err
}

// Kill ends the node at once, as the death of its process would: nothing is drained or flushed on purpose. Whoever calls it
// freezes the file system and cuts the network first.
func (n *Node) Kill() {
	n.status.stopping.Store(true)
	_ = n.end()
}

// end closes whatever is open, from the outside in. It is the way out of a failed start too.
func (n *Node) end() error {
	n.front.end()
	if n.member.server != nil {
		n.member.server.Close() // ends its loop
	}
	n.loops.stop()
	n.pump.stop()
	n.base.stop()
	return n.closeAll()
}

// APIAddr is where the API listens, as host:port.
func (n *Node) APIAddr() string {
	if n.front.addr == nil {
		return n.cfg.HTTP.Addr
	}
	return n.front.addr.String()
}

// Failure is the first error of a loop that ended by itself, nil while all run.
func (n *Node) Failure() error {
	if n.meta != nil && n.meta.Failed() != nil {
		return n.meta.Failed()
	}
	for _, g := range []*group{n.pump, n.base, n.loops} {
		if err := g.failure(); err != nil {
			return err
		}
	}
	return nil
}

// StepDown hands the lead of the metadata to another voter while this node goes on. Without one, or on a node that does not lead, it is
// meta.ErrNotLeader.
func (n *Node) StepDown(ctx context.Context) error { return n.meta.StepDown(ctx) }

// Term is Raft's, as far as this node knows it.
func (n *Node) Term() uint64 { return n.meta.Term() }

// Move begins to move a partition to another member. It returns once that stands in the metadata; what comes of it the topic's
// description shows. Errors are *wire.Problem.
func (n *Node) Move(ctx context.Context, topic string, partition int, to string) error {
	t, ok := n.meta.Topic(topic)
	if !ok {
		return wire.Refuse(wire.NotFound, "no such topic")
	}
	_, err := n.meta.Propose(ctx, meta.StartMove{
		TopicID: t.ID, Partition: partition, From: t.NodeOf(partition), To: to, MoveID: meta.NewID(),
	})
	return err
}

// RemoteWrite carries a write of a remote to the leader (ask.Nodes).
func (n *Node) RemoteWrite(ctx context.Context, body []byte) ([]byte, error) {
	return n.nodes.RemoteWrite(ctx, body)
}
