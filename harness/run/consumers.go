package run

import (
	"context"
	"sync"
	"time"

	"narad.example/harness/ledger"
	"narad.example/harness/workload"
)

// consumers take the records of the source's topics, from the start of the load until nothing is left.
type consumers struct {
	scene
	finish  chan struct{} // closed when the load is over and the faults are healed
	stored  chan struct{} // closed when the records have arrived, in delayed children too
	running sync.WaitGroup
}

// begin starts them. They end with ctx, or when they have found nothing more after finish.
func (c *consumers) begin(ctx context.Context) {
	fleets := make([]workload.Fleet, 0, len(c.s.Consumers))
	for _, f := range c.s.Consumers {
		fleets = append(fleets, workload.Fleet{Topic: f.Topic, Count: f.Count, Batch: f.Batch, Lease: c.s.Topics[f.Topic].Lease.D()})
	}
	nodes := func() (all []workload.Lender) {
		for _, n := range c.sources() {
			all = append(all, producer{n})
		}
		return all
	}
	c.running.Go(func() {
		c.guard("the consumers", func() {
			over, err := workload.Consume(ctx, &workload.Consuming{
				Seed: c.seed, Fleets: fleets, Nodes: nodes, Now: c.now, Record: c.leases.Append, Finish: c.finish, Stored: c.stored,
			})
			c.check(err)
			c.change(func(facts *ledger.Facts) {
				for i, f := range fleets {
					facts.Consumed = append(facts.Consumed, ledger.Consumed{Topic: f.Topic, Lease: f.Lease.Milliseconds(), Moves: facts.MovesFrom != nil, Over: over[i]})
				}
			})
		})
	})
}

// await has them take what is left, and waits until they are done or the time of a drain is over.
func (c *consumers) await(end context.CancelFunc) {
	late := time.AfterFunc(c.s.Expect.Drained.D(), end)
	defer late.Stop()
	c.running.Wait()
}
