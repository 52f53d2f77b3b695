package ask

import (
	"context"
	"encoding/json"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"narad.example/narad/cluster"
	"narad.example/narad/fanout"
	"narad.example/narad/ingress"
	"narad.example/narad/meta"
	"narad.example/narad/move"
	"narad.example/narad/partition"
	"narad.example/narad/peer"
	"narad.example/narad/queue"
	"narad.example/narad/remote/link"
	"narad.example/narad/wire"
)

// ErrElsewhere is returned for a partition that another node owns; the caller tries again.
var ErrElsewhere = wire.Refuse(wire.Unavailable, "the partition is owned by another node").After(time.Second)

// Owned is the partitions of this node. Each method returns ErrElsewhere for others.
type Owned interface {
	Commit(ctx context.Context, topicID string, p int, recs []partition.Record) error
	Stats(t *meta.Topic, partitions []int) ([]wire.PartitionStats, error)
	// StartOffsets is where a remote child starts on some partitions of its parent.
	StartOffsets(parent *meta.Topic, partitions []int, from string) ([]int64, error)
}

// Here is this node as it answers the others and itself. Its parts are set as they are built.
type Here struct {
	ID      string
	Meta    *meta.Store
	Owned   Owned
	Queues  *queue.Manager
	Moves   *move.Moves
	Ingress *ingress.Ingress
	Runner  *fanout.Runner
	Members *cluster.Membership
	Links   *link.Service
	Serving func() bool // tells whether the node was current once, and takes records

	whole    atomic.Bool   // every part is there
	passed   atomic.Uint64 // the last term in which this node passed a barrier as the leader
	commits  commitLines
	waits    waits
	draining sync.Mutex // nothing reads this node's member record and opens or closes the ingress by it at once with another
}

// The ops in JSON. Packages cluster, link and move have more.
var (
	opBarrier        = op[barrierAsk, barrier]{"Barrier", (*Here).barrier}
	opProduce        = op[produceAsk, struct{}]{"Produce", (*Here).produce}
	opConsume        = op[consumeAsk, consumed]{"Consume", (*Here).consume}
	opReplay         = op[consumeAsk, consumed]{"Replay", (*Here).replay}
	opSettle         = op[settleAsk, struct{}]{"Settle", (*Here).settle}
	opPartitionStats = op[statsAsk, statsAnswer]{"PartitionStats", (*Here).stats}
	opStartOffsets   = op[statsAsk, statsAnswer]{"StartOffsets", (*Here).startOffsets}
	opCursorStats    = op[cursorsAsk, cursorsAnswer]{"CursorStats", (*Here).cursors}
	opIngressBacklog = op[backlogAsk, backlogAnswer]{"IngressBacklog", (*Here).backlog}
	opDraining       = op[drainingAsk, backlogAnswer]{"Draining", (*Here).leftHere}
	opMembership     = op[membershipAsk, membershipAnswer]{"Membership", (*Here).membership}
	opNodeStatus     = op[struct{}, *wire.NodeStatus]{"NodeStatus", (*Here).nodeStatus}
	opRemoteStatus   = op[struct{}, holdingsAnswer]{"RemoteStatus", (*Here).holdings}
	opRemoteCheck    = op[checkQuestion, checkAnswer]{"RemoteCheck", (*Here).check}
)

// opCommit has a layout of its own.
const opCommit = "Commit"

// Handle has a server answer other nodes. older leaves out what a release before remotes does not know.
func (h *Here) Handle(s *peer.Server, older bool) {
	opBarrier.handle(s, h)
	s.Handle(opCommit, whole(h, h.commit))
	opConsume.handle(s, h)
	opReplay.handle(s, h)
	opSettle.handle(s, h)
	opPartitionStats.handle(s, h)
	opStartOffsets.handle(s, h)
	opMembership.handle(s, h)
	opDraining.handle(s, h)
	s.HandleLent(move.OpRead, whole(h, h.lend))
	for _, name := range move.Ops {
		s.Handle(name, whole(h, func(ctx context.Context, body []byte) ([]byte, error) { return h.Moves.Handle(name)(ctx, body) }))
	}
	if older {
		return
	}
	s.Handle(link.OpRemoteWrite, h.remoteWrite)
	opProduce.handle(s, h)
	opCursorStats.handle(s, h)
	opIngressBacklog.handle(s, h)
	opNodeStatus.handle(s, h)
	opRemoteStatus.handle(s, h)
	opRemoteCheck.handle(s, h)
}

// Open lets other nodes be answered: every part is there.
func (h *Here) Open() { h.whole.Store(true) }

// whole makes a handler refuse before Open.
func whole[A any](h *Here, do func(ctx context.Context, body []byte) (A, error)) func(ctx context.Context, body []byte) (A, error) {
	return func(ctx context.Context, body []byte) (answer A, err error) {
		if !h.whole.Load() {
			return answer, errStarting
		}
		return do(ctx, body)
	}
}

var (
	errStarting     = wire.Refuse(wire.Unavailable, "this node is starting").After(time.Second)
	errOtherRelease = wire.Refuse(wire.Precondition, "this node cannot read the call; bring all members to one release")
)

func (o op[Q, A]) handle(s *peer.Server, h *Here) {
	s.Handle(o.name, whole(h, func(ctx context.Context, body []byte) ([]byte, error) {
		var question Q
		if err := json.Unmarshal(body, &question); err != nil {
			return nil, errOtherRelease
		}
		answer, err := o.answer(h, ctx, question)
		if err != nil {
			return nil, err
		}
		return json.Marshal(answer)
	}))
}

// topic is the topic incarnation that this node is asked about. If it lacks the topic or one of the partitions, it first applies what the asking node has.
func (h *Here) topic(ctx context.Context, id string, applied uint64, partitions ...int) (meta.Topic, error) {
	t, ok := h.Meta.TopicByID(id)
	if !ok || slices.ContainsFunc(partitions, func(p int) bool { return p >= t.Partitions }) {
		if err := h.reach(ctx, applied); err != nil {
			return t, err
		}
		t, ok = h.Meta.TopicByID(id)
	}
	if !ok {
		return t, wire.Refuse(wire.Unavailable, "the owner knows another state of the topic; try again").After(time.Second)
	}
	return t, nil
}

// reach waits until this node has applied what the asking one has.
func (h *Here) reach(ctx context.Context, applied uint64) error {
	ctx, cancel := context.WithTimeout(ctx, askWait)
	defer cancel()
	if err := h.Meta.WaitApplied(ctx, applied); err != nil {
		return wire.Refuse(wire.Unavailable, "this node is behind the one that asks").After(time.Second)
	}
	return nil
}

// lend answers the target of a move that asks for records.
func (h *Here) lend(ctx context.Context, body []byte) (*peer.Lent, error) {
	head, records, done, err := h.Moves.Read(ctx, body)
	if err != nil {
		return nil, err
	}
	return &peer.Lent{Head: head, Body: records, Done: done}, nil
}
