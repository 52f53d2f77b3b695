package ask

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/codes"
	grpcstatus "google.golang.org/grpc/status"

	"narad.example/narad/meta"
	"narad.example/narad/peer"
	"narad.example/narad/queue"
	"narad.example/narad/sleep"
	"narad.example/narad/wire"
)

// consumeAsk asks an owner for records of its partitions, or of one.
type consumeAsk struct {
	Topic     string `json:"topic"`
	TopicID   string `json:"topic_id"`
	Partition *int   `json:"partition,omitempty"`
	Offset    int64  `json:"offset,omitempty"` // of a replay
	Most      int    `json:"most,omitempty"`
	WaitMS    int64  `json:"wait_ms,omitempty"`
	Wait      string `json:"wait,omitempty"` // a name by which verbEnd ends it
	Applied   uint64 `json:"applied,omitempty"`
}

// partition is the one that is asked for, 0 for any.
func (q *consumeAsk) partition() int {
	if q.Partition == nil {
		return 0
	}
	return *q.Partition
}

type consumed struct {
	Deliveries []wire.Delivery `json:"deliveries,omitempty"`
}

// settleAsk acks, gives back or extends a lease on its owner.
type settleAsk struct {
	Topic  string `json:"topic"`
	Verb   string `json:"verb"`
	Handle string `json:"handle"`
}

const (
	verbAck    = "ack"
	verbNack   = "nack"
	verbExtend = "extend"
	verbEnd    = "end" // the wait that Handle names: the consumer has records
)

// Consumer gives records to consumers whichever node owns their partitions (api.Consumer): this node's own from its queue, others by
// asking their owners.
type Consumer struct {
	Nodes *Nodes

	turn atomic.Uint64 // whose partitions a consume looks at first
	wait atomic.Uint64 // names the last wait at an owner
	slow slowNodes
}

// owner is the node that owns a partition; "" when the queue of this node is to answer, which refuses what is wrong with the request.
func (c *Consumer) owner(topic string, p int) (meta.Topic, string) {
	t, _ := c.Nodes.Meta.Topic(topic)
	if owner := t.NodeOf(p); owner != c.Nodes.ID && !t.IsStub() {
		return t, owner
	}
	return t, ""
}

// owners lists the owners of a topic, this node among them, beginning with another one each time.
func (c *Consumer) owners(t *meta.Topic) []string {
	all := slices.DeleteFunc(slices.Sorted(slices.Values(t.Nodes)), func(owner string) bool { return owner == "" })
	all = slices.Compact(all)
	if len(all) < 2 {
		return all
	}
	start := int(c.turn.Add(1) % uint64(len(all)))
	return slices.Concat(all[start:], all[:start])
}

// Consume leases records of one partition, or of any: first those that are there, each owner in its turn, then the first that come
// within wait. An owner that is away is left out as long as another one answers; one that counts as dead, or did not answer just now, is not asked.
func (c *Consumer) Consume(ctx context.Context, topic string, p *int, limit int, wait time.Duration) ([]wire.Delivery, error) {
	if p != nil {
		t, owner := c.owner(topic, *p)
		if owner == "" {
			return c.Nodes.Queues.Consume(ctx, topic, p, limit, wait)
		}
		return c.from(ctx, owner, consumeAsk{Topic: topic, TopicID: t.ID, Partition: p, Most: limit, WaitMS: wait.Milliseconds()}, settleWait)
	}
	t, _ := c.Nodes.Meta.Topic(topic)
	owners := c.owners(&t)
	if t.IsStub() || len(owners) == 0 || len(owners) == 1 && owners[0] == c.Nodes.ID {
		return c.Nodes.Queues.Consume(ctx, topic, nil, limit, wait)
	}
	ask := consumeAsk{Topic: topic, TopicID: t.ID, Most: limit}
	asked, longer := c.worthAsking(owners), lookWait
	if len(asked) == 1 {
		longer = settleWait
	}
	var answered []string
	failed := away(peer.ErrUnreachable, owners[0], false)
	for _, o := range asked {
		out, err := c.from(ctx, o, ask, longer)
		if len(out) > 0 {
			return out, nil
		}
		if err != nil {
			failed = err
			continue
		}
		answered = append(answered, o)
	}
	if len(answered) == 0 {
		return nil, failed
	}
	if wait <= 0 {
		return nil, nil
	}
	ask.WaitMS = wait.Milliseconds()
	return c.race(ctx, answered, ask)
}

// worthAsking leaves out the owners for which each consume would wait as long as they are away: dead ones, and slow ones if there are others.
func (c *Consumer) worthAsking(owners []string) []string {
	var live, quick []string
	for _, o := range owners {
		if c.Nodes.Dead(o) {
			continue
		}
		live = append(live, o)
		if !c.slow.has(o) {
			quick = append(quick, o)
		}
	}
	if len(quick) == 0 {
		return live
	}
	return quick
}

// race waits at owners that answer, until one has records. What another one has too goes back to it at once.
func (c *Consumer) race(ctx context.Context, owners []string, ask consumeAsk) ([]wire.Delivery, error) {
	waiting, cancel := context.WithCancel(ctx)
	defer cancel()
	var mu sync.Mutex // guards won
	var won []wire.Delivery
	var all sync.WaitGroup
	for _, o := range owners {
		all.Go(func() {
			out, err := c.await(waiting, o, ask)
			if err != nil || len(out) == 0 {
				return // an owner that went away, or that had nothing, leaves it to the others
			}
			mu.Lock()
			first := won == nil && ctx.Err() == nil
			if first {
				won = out
			}
			mu.Unlock()
			if first {
				cancel()
				return
			}
			c.giveBack(ctx, ask.Topic, out)
		})
	}
	all.Wait()
	if won == nil && context.Cause(ctx) != nil {
		return nil, context.Cause(ctx)
	}
	return won, nil
}

// await waits at one owner. When ctx ends the call is not broken off, since records may be on their way, which would stay leased to nobody: the owner
// is told to wait no longer, and its answer is awaited. One that does not know how, or says nothing for a second, is left; what it leased comes again
// after its visibility timeout.
func (c *Consumer) await(ctx context.Context, owner string, ask consumeAsk) ([]wire.Delivery, error) {
	if owner == c.Nodes.ID {
		return c.from(ctx, owner, ask, settleWait)
	}
	ask.Wait = fmt.Sprintf("%s-%d", c.Nodes.ID, c.wait.Add(1))
	call, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	stop := context.AfterFunc(ctx, func() {
		defer cancel()
		limited, done := context.WithTimeout(call, lookWait)
		defer done()
		for limited.Err() == nil {
			if _, err := opSettle.ask(limited, c.Nodes, owner, settleAsk{ask.Topic, verbEnd, ask.Wait}, lookWait); err != nil {
				return
			}
			sleep.For(limited, endAgain)
		}
	})
	defer stop()
	return c.from(call, owner, ask, settleWait)
}

// giveBack gives leased records back to their owner at once. What it does not take comes again when its lease ends: the consumer that waits is not
// kept for it.
func (c *Consumer) giveBack(ctx context.Context, topic string, out []wire.Delivery) {
	back, cancel := context.WithTimeout(context.WithoutCancel(ctx), settleWait)
	defer cancel()
	var all sync.WaitGroup
	for i := range out {
		all.Go(func() { _ = c.settle(back, verbNack, topic, out[i].Handle) })
	}
	all.Wait()
}

// from leases records of one owner, which may take so much longer than the consumer waits.
func (c *Consumer) from(ctx context.Context, owner string, ask consumeAsk, longer time.Duration) ([]wire.Delivery, error) {
	wait := time.Duration(ask.WaitMS) * time.Millisecond
	if owner == c.Nodes.ID {
		return c.Nodes.Queues.Consume(ctx, ask.Topic, ask.Partition, ask.Most, wait)
	}
	ask.Applied = c.Nodes.Meta.Applied()
	a, err := opConsume.ask(ctx, c.Nodes, owner, ask, wait+longer)
	if ctx.Err() == nil {
		c.slow.note(owner, grpcstatus.Code(err) == codes.DeadlineExceeded)
	}
	return a.Deliveries, away(err, owner, false)
}

// Replay reads a record where it is.
func (c *Consumer) Replay(ctx context.Context, topic string, p int, offset int64) (*wire.Delivery, error) {
	t, owner := c.owner(topic, p)
	if owner == "" {
		return c.Nodes.Queues.Replay(ctx, topic, p, offset)
	}
	ask := consumeAsk{Topic: topic, TopicID: t.ID, Partition: &p, Offset: offset, Applied: c.Nodes.Meta.Applied()}
	a, err := opReplay.ask(ctx, c.Nodes, owner, ask, settleWait)
	if err != nil || len(a.Deliveries) == 0 {
		return nil, away(err, owner, true)
	}
	return &a.Deliveries[0], nil
}

// Ack ends a lease for good.
func (c *Consumer) Ack(ctx context.Context, topic, handle string) error {
	return c.settle(ctx, verbAck, topic, handle)
}

// Nack gives a leased record back.
func (c *Consumer) Nack(ctx context.Context, topic, handle string) error {
	return c.settle(ctx, verbNack, topic, handle)
}

// Extend begins the visibility timeout of a lease anew.
func (c *Consumer) Extend(ctx context.Context, topic, handle string) error {
	return c.settle(ctx, verbExtend, topic, handle)
}

func (c *Consumer) settle(ctx context.Context, verb, topic, handle string) error {
	h, err := queue.ParseHandle(handle)
	if err != nil {
		return err
	}
	ask := settleAsk{topic, verb, handle}
	_, owner := c.owner(topic, h.Partition)
	if owner == "" {
		_, err = c.Nodes.settle(ctx, ask)
		return err
	}
	_, err = opSettle.ask(ctx, c.Nodes, owner, ask, settleWait)
	return away(err, owner, false)
}

const (
	lookWait  = time.Second     // what a consume that has other owners to ask gives one for a look at what is there
	quietTime = 5 * time.Second // how long an owner that did not answer in time is left out then
)

// slowNodes remembers which nodes did not answer in time. A node that hangs counts as dead after 30 s only, and until then each consume of
// any partition, and each change, would wait for it.
type slowNodes struct {
	mu    sync.Mutex           // guards until
	until map[string]time.Time // no entry for one that answered last time
}

// note takes the result of a question.
func (s *slowNodes) note(node string, late bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !late {
		delete(s.until, node)
		return
	}
	if s.until == nil {
		s.until = map[string]time.Time{}
	}
	s.until[node] = time.Now().Add(quietTime)
}

func (s *slowNodes) has(node string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return time.Now().Before(s.until[node])
}
