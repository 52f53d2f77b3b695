package node

import (
	"context"

	"narad.example/narad/ask"
	"narad.example/narad/meta"
)

// Cluster is the ID that the node knows of its cluster.
func (n *Node) Cluster() string { return n.meta.Cluster() }

// Snapshot compacts the metadata's log.
func (n *Node) Snapshot() error { return n.meta.Snapshot() }

// Moving tells whether a topic has a move.
func (n *Node) Moving(topic string) bool {
	t, _ := n.meta.Topic(topic)
	return len(t.Moves) > 0
}

// Admit lets a node in that may never come. Only on the leader.
func (n *Node) Admit(ctx context.Context, id, addr string) error {
	return n.meta.AddServer(ctx, id, addr)
}

// LeavesWithoutRecord closes the ingress as a decommission does, and looks at it again as the member whose record is gone.
func (n *Node) LeavesWithoutRecord() {
	n.here.Ingress.Decommission(true)
	(&ask.Here{ID: "gone", Meta: n.meta, Ingress: n.here.Ingress}).CloseIngress()
}

// LetLeave takes the last step of a decommission before the member is removed.
func (n *Node) LetLeave(ctx context.Context, id string) error {
	m, _ := n.meta.Member(id)
	_, err := n.meta.Propose(ctx, meta.DrainMember{ID: id, Step: meta.DrainLeave, Drain: m.Drain})
	return err
}
