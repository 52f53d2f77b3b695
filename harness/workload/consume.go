package workload

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"narad.example/harness/ledger"
	"narad.example/narad/sleep"
)

// Fleet is the consumers of a topic.
type Fleet struct {
	Topic string
	Count int
	Batch int           // records that one takes at once
	Lease time.Duration // how long the topic lends a record
}

// Lent is a record that a node lent.
type Lent struct {
	Partition int
	Offset    int64
	Handle    string
	ID        string
	Payload   string // its hash
}

// Lender is one node of the source as consumers see it.
type Lender interface {
	Name() string
	// Take leases up to most records; it waits for the first one. None came when the node did not answer.
	Take(ctx context.Context, topic string, most int, wait time.Duration) []Lent
	// Settle acks, extends or returns up to 100 leases; how is a word of ledger.Lease. It tells the status of each, 0 where no answer came.
	Settle(ctx context.Context, topic string, handles []string, how string) (statuses []int)
}

// Consuming are the options of Consume.
type Consuming struct {
	Seed   uint64
	Fleets []Fleet
	Nodes  func() []Lender          // those there are at the moment; asked in turn, to settle a lease another one than to take it
	Now    func() int64             // milliseconds since the run's start
	Record func(ledger.Lease) error // called for each event, by several goroutines
	Finish <-chan struct{}          // closed when the load is over: from then on all is acked at once
	Stored <-chan struct{}          // closed when every record is in its topic; nil when that is so at Finish

	order atomic.Int64 // of beginnings and ends of requests
}

// act is what a consumer does to a lease, so long after the act before it, in parts of a lease.
type act struct {
	after float64
	how   string
}

// habits are what consumers do with a record, by how many of a hundred records get it.
var habits = []struct {
	of   int
	acts []act
}{
	{84, []act{{0, ledger.Acked}}},
	{5, []act{{0.6, ledger.Acked}}},
	{3, []act{{0.6, ledger.Extended}, {0.6, ledger.Acked}}},
	{4, []act{{0.1, ledger.Returned}}},
	{2, []act{{1.5, ledger.Acked}}}, // too late: the lease is over
	{2, nil},                        // the consumer died with it
}

// Consume has fleets take, hold, extend, return, ack and forget records. After Finish each consumer goes on until it has found nothing for longer than a
// lease, or ctx ends; over tells of each fleet whether all of its consumers got there. The error is that of Record.
func Consume(ctx context.Context, o *Consuming) (over []bool, err error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	over = make([]bool, len(o.Fleets))
	var wg sync.WaitGroup
	var mu sync.Mutex // guards over and err
	for f := range o.Fleets {
		over[f] = true
		for n := range o.Fleets[f].Count {
			a, b := derive(o.Seed, "consumers of "+o.Fleets[f].Topic)
			c := &consumer{Consuming: o, fleet: &o.Fleets[f], rnd: rand.New(rand.NewPCG(a, b^uint64(n))), turn: n}
			wg.Go(func() {
				found, failed := c.run(ctx)
				mu.Lock()
				defer mu.Unlock()
				over[f] = over[f] && found
				if failed != nil {
					err = failed
					cancel(failed)
				}
			})
		}
	}
	wg.Wait()
	return over, err
}

// held is a lease with what is still to be done to it.
type held struct {
	Lent
	lent int64 // Ended of its line
	due  time.Time
	acts []act
}

// consumer is one consumer. Only its own goroutine uses it.
type consumer struct {
	*Consuming
	fleet *Fleet
	rnd   *rand.Rand
	held  []held
	turn  int // of the nodes
}

const (
	mostHeld    = 100
	mostSettled = 100                    // in one request
	breath      = 200 * time.Millisecond // between two takes of which the first brought nothing at once
	mostWait    = 5 * time.Second        // of one take for a record
	callLimit   = 10 * time.Second
)

// run takes and settles until it is over, which it says.
func (c *consumer) run(ctx context.Context) (over bool, err error) {
	last := time.Now() // when a record was lent, or the load was not over
	stored := false    // every record was in its topic when the last take began
	for ctx.Err() == nil && err == nil {
		finishing := closed(c.Finish)
		if !finishing {
			last = time.Now()
		} else if stored && time.Since(last) > c.fleet.Lease+time.Second {
			return true, nil
		}
		if err = c.settle(ctx, finishing); err != nil || len(c.held) >= mostHeld && !finishing && sleep.For(ctx, breath) {
			continue
		}
		var found int
		asked := time.Now()
		stored = c.Stored == nil || closed(c.Stored)
		if found, err = c.take(ctx); found > 0 {
			last = time.Now()
		} else if time.Since(asked) < breath { // a node that does not answer
			sleep.For(ctx, breath)
		}
	}
	return false, err
}

func closed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// node is the next one.
func (c *consumer) node() Lender {
	c.turn++
	nodes := c.Nodes()
	return nodes[c.turn%len(nodes)]
}

// take asks for records and decides what becomes of each.
func (c *consumer) take(ctx context.Context) (found int, err error) {
	wait := mostWait
	if closed(c.Finish) {
		wait = time.Second
	} else if c.rnd.IntN(4) == 0 {
		wait = breath // an impatient consumer shows a queue that stands still for a short time
	}
	for _, h := range c.held {
		wait = min(wait, max(breath, time.Until(h.due))) // what is held is settled in time
	}
	ctx, cancel := context.WithTimeout(ctx, callLimit)
	defer cancel()
	n := c.node()
	line := ledger.Lease{At: c.Now(), Began: c.order.Add(1), What: ledger.Lent, Node: n.Name(), Topic: c.fleet.Topic}
	records := n.Take(ctx, c.fleet.Topic, c.fleet.Batch, wait)
	line.Done, line.Ended = c.Now(), c.order.Add(1)
	if len(records) == 0 {
		line.What = ledger.Nothing
		return 0, c.Record(line)
	}
	for _, r := range records {
		line.Partition, line.Offset, line.ID, line.Payload = r.Partition, r.Offset, r.ID, r.Payload
		if err = c.Record(line); err != nil {
			return found, err
		}
		roll := c.rnd.IntN(100)
		for _, h := range habits {
			if roll -= h.of; roll < 0 {
				c.held = append(c.held, held{Lent: r, lent: line.Ended, due: time.Now(), acts: h.acts}.next(c.fleet.Lease))
				break
			}
		}
	}
	return len(records), nil
}

// next is when the first act that is left is due.
func (h held) next(lease time.Duration) held {
	if len(h.acts) > 0 {
		h.due = h.due.Add(time.Duration(h.acts[0].after * float64(lease)))
	}
	return h
}

// settle does what is due, and acks all that is held once the load is over. What is due of one kind goes in one request.
func (c *consumer) settle(ctx context.Context, finishing bool) error {
	var left []held
	due := map[string][]held{}
	for _, h := range c.held {
		switch {
		case len(h.acts) == 0: // nobody will hear of it again
		case finishing:
			h.acts = []act{{0, ledger.Acked}}
			due[ledger.Acked] = append(due[ledger.Acked], h)
		case time.Now().Before(h.due):
			left = append(left, h)
		default:
			due[h.acts[0].how] = append(due[h.acts[0].how], h)
		}
	}
	c.held = left
	for _, how := range []string{ledger.Returned, ledger.Extended, ledger.Acked} {
		for some := range slices.Chunk(due[how], mostSettled) {
			if err := c.do(ctx, how, some); err != nil {
				return err
			}
		}
	}
	return nil
}

// do settles some leases in one way.
func (c *consumer) do(ctx context.Context, how string, some []held) error {
	handles := make([]string, len(some))
	for i := range some {
		handles[i] = some[i].Handle
	}
	ctx, cancel := context.WithTimeout(ctx, callLimit)
	defer cancel()
	n := c.node()
	line := ledger.Lease{At: c.Now(), Began: c.order.Add(1), What: how, Node: n.Name(), Topic: c.fleet.Topic}
	statuses := n.Settle(ctx, c.fleet.Topic, handles, how)
	line.Done, line.Ended = c.Now(), c.order.Add(1)
	for i, h := range some {
		line.Partition, line.Offset, line.ID, line.Status, line.Lent = h.Partition, h.Offset, h.ID, statuses[i], h.lent
		if err := c.Record(line); err != nil {
			return err
		}
		if h.acts = h.acts[1:]; len(h.acts) > 0 {
			c.held = append(c.held, h.next(c.fleet.Lease))
		}
	}
	return nil
}
