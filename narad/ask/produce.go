package ask

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"narad.example/narad/ingress"
	"narad.example/narad/peer"
	"narad.example/narad/wire"
)

// produceAsk hands a produce to a member, which takes it into its own ingress once it has applied what the asking node has.
type produceAsk struct {
	Topic     string           `json:"topic"`
	IfTopicID string           `json:"if_topic_id,omitempty"`
	Records   []wire.NewRecord `json:"records"`
	Applied   uint64           `json:"applied"`
}

var errIngressFailed = wire.Refuse(wire.Unavailable, "the ingress log of this node has failed too")

// produce never hands a produce on, so none goes round in a circle.
func (h *Here) produce(ctx context.Context, q produceAsk) (none struct{}, err error) {
	switch {
	case !h.Serving():
		return none, errStarting
	case h.Ingress.Failed() != nil:
		return none, errIngressFailed
	}
	if err = h.reach(ctx, q.Applied); err != nil {
		return none, err
	}
	return none, h.Ingress.Produce(ctx, q.Topic, q.IfTopicID, q.Records)
}

// Producer takes records into the ingress of this node or, once its log has failed, into that of another member (api.Producer).
type Producer struct {
	Nodes *Nodes

	flushed atomic.Bool   // what the failed log holds has had its time to be committed
	standIn atomic.Uint64 // which of the other members takes produces: the same one while it does, so that keys keep their order
}

// Produce is that of the ingress. The produce during which the log fails is not handed over, since the next start may find its records.
func (p *Producer) Produce(ctx context.Context, topic, ifTopicID string, recs []wire.NewRecord) error {
	n := p.Nodes
	failed, applied := n.Ingress.Failed() != nil, n.Meta.Applied()
	err := n.Ingress.Produce(ctx, topic, ifTopicID, recs) // a failed one still refuses what is wrong
	if err == nil {
		return nil
	}
	if wire.KindOf(err) == wire.Invalid && n.CatchUp(ctx) == nil && n.Meta.Applied() != applied { // the schema or the partition may be new
		err = n.Ingress.Produce(ctx, topic, ifTopicID, recs)
	}
	if failed && errors.Is(err, ingress.ErrFailed) {
		return p.handOver(ctx, produceAsk{topic, ifTopicID, recs, n.Meta.Applied()}, err)
	}
	return err
}

// handOver asks the live members in turn, as long as it is sure that nothing was stored. If none takes the produce it returns the log's failure.
func (p *Producer) handOver(ctx context.Context, q produceAsk, failure error) error {
	n := p.Nodes
	members, first := n.others(), p.standIn.Load()
	for i := range uint64(len(members)) {
		turn := first + i
		if member := members[turn%uint64(len(members))]; !n.Dead(member) {
			p.flush(ctx)
			_, said := opProduce.ask(ctx, n, member, q, commitWait)
			switch kind := wire.KindOf(said); {
			case said == nil, ctx.Err() != nil, kind != wire.Internal && kind != wire.Unavailable:
				return said
			case kind == wire.Internal && !errors.Is(said, peer.ErrUnreachable) && !errors.Is(said, peer.ErrUnknownOp):
				p.standIn.CompareAndSwap(turn, turn+1)
				return fmt.Errorf("node %s, which was handed the produce, may have stored it: %w", member, said)
			}
		}
		p.standIn.CompareAndSwap(turn, turn+1)
	}
	return failure
}

// flush gives the records in the failed log a moment to be committed before later ones take another way.
func (p *Producer) flush(ctx context.Context) {
	if p.flushed.Load() {
		return
	}
	limited, cancel := context.WithTimeout(ctx, askWait)
	defer cancel()
	for p.Nodes.Ingress.BacklogTotal() > 0 && limited.Err() == nil {
		time.Sleep(10 * time.Millisecond)
	}
	if ctx.Err() == nil {
		p.flushed.Store(true)
	}
}
