package ask

import (
	"context"
	"errors"
	"sync"
	"time"

	"narad.example/narad/wire"
)

// consume answers another node. What was leased for a caller that has gone is given back at once.
func (h *Here) consume(ctx context.Context, q consumeAsk) (consumed, error) {
	if _, err := h.topic(ctx, q.TopicID, q.Applied, q.partition()); err != nil {
		return consumed{}, err
	}
	waiting, done := h.waits.begin(ctx, q.Wait)
	defer done()
	out, err := h.Queues.Consume(waiting, q.Topic, q.Partition, q.Most, time.Duration(q.WaitMS)*time.Millisecond)
	if ctx.Err() == nil && waiting.Err() != nil && len(out) == 0 {
		return consumed{}, nil // the consumer has records from elsewhere
	}
	if err != nil || ctx.Err() == nil {
		return consumed{out}, err
	}
	for i := range out {
		_ = h.Queues.Nack(context.WithoutCancel(ctx), q.Topic, out[i].Handle) // else it comes again when its lease ends
	}
	return consumed{}, ctx.Err()
}

func (h *Here) replay(ctx context.Context, q consumeAsk) (consumed, error) {
	if _, err := h.topic(ctx, q.TopicID, q.Applied, q.partition()); err != nil {
		return consumed{}, err
	}
	if q.Partition == nil {
		return consumed{}, errors.New("a replay without a partition")
	}
	d, err := h.Queues.Replay(ctx, q.Topic, *q.Partition, q.Offset)
	if err != nil || d == nil {
		return consumed{}, err
	}
	return consumed{[]wire.Delivery{*d}}, nil
}

func (h *Here) settle(ctx context.Context, q settleAsk) (struct{}, error) {
	switch q.Verb {
	case verbAck:
		return struct{}{}, h.Queues.Ack(ctx, q.Topic, q.Handle)
	case verbNack:
		return struct{}{}, h.Queues.Nack(ctx, q.Topic, q.Handle)
	case verbExtend:
		return struct{}{}, h.Queues.Extend(ctx, q.Topic, q.Handle)
	case verbEnd:
		h.waits.over(q.Handle)
		return struct{}{}, nil
	}
	return struct{}{}, wire.Refuse(wire.Precondition, "this node does not know what to do with the lease; bring all members to one release")
}

// endAgain is how often an owner is told that a wait is over, until its answer is there: the word may arrive before the wait does.
const endAgain = 20 * time.Millisecond

// waits are the consumes of other nodes that wait here for records, by the names that those gave them.
type waits struct {
	mu  sync.Mutex // guards end
	end map[string]context.CancelFunc
}

// begin returns the context of a wait, which ends with the call or when end names it. Without a name only the call ends it.
func (w *waits) begin(ctx context.Context, name string) (waiting context.Context, done func()) {
	waiting, cancel := context.WithCancel(ctx)
	if name == "" {
		return waiting, cancel
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.end == nil {
		w.end = map[string]context.CancelFunc{}
	}
	w.end[name] = cancel
	return waiting, func() {
		cancel()
		w.mu.Lock()
		defer w.mu.Unlock()
		delete(w.end, name)
	}
}

func (w *waits) over(name string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if cancel, ok := w.end[name]; ok {
		cancel()
	}
}
