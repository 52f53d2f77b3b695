package fanout

import (
	"context"
	"time"

	"narad.example/narad/sleep"
)

// This file is what retention takes before the cursor has shipped it: the only loss there is. It is logged, counted and made durable within
// lookEvery, whatever the cursor waits for meanwhile.

// lookEvery is how often a cursor looks for it while its sink waits or ships. Retention itself runs once a minute.
const lookEvery = 10 * time.Second

// span is a run of offsets, without its end.
type span struct{ from, to int64 }

// lookOut calls look every lookEvery, beside whatever the cursor's goroutine waits for. That one must call stop, which waits for a look that runs,
// before it touches the cursor's fields again.
func lookOut(look func()) (stop func()) {
	ended, over := make(chan struct{}), make(chan struct{})
	first := time.AfterFunc(lookEvery, func() {
		defer close(over)
		tick := time.NewTicker(lookEvery)
		defer tick.Stop()
		for {
			look()
			select {
			case <-tick.C:
			case <-ended:
				return
			}
		}
	})
	return func() {
		close(ended)
		if !first.Stop() {
			<-over
		}
	}
}

// wait waits until the sink wants a slab, and tells whether to read one. What retention takes meanwhile is dropped at once, and the sink keeps
// its turn; when nothing is left to send the wait is over.
func (c *cursor) wait(ctx context.Context) bool {
	waiting, end := context.WithCancel(ctx)
	defer end()
	stop := lookOut(func() {
		switch oldest := c.src.part.Oldest(); {
		case oldest <= c.next.Load():
		case c.src.due(oldest):
			c.dropBehind(ctx)
		default:
			end()
		}
	})
	err := c.sink.Wait(waiting)
	stop()
	switch {
	case err == nil:
		return true
	case ctx.Err() == nil && waiting.Err() != nil:
		c.dropBehind(ctx)
	default:
		sleep.For(ctx, stopRetry)
	}
	return false
}

// dropBehind moves the cursor past what retention took, and makes that durable before anything else ships, so that no later run tells it again.
func (c *cursor) dropBehind(ctx context.Context) {
	if !c.passBehind() {
		return
	}
	c.src.dropAhead()
	c.left(c.next.Load())
	if c.syncing != nil {
		c.synced(ctx, <-c.syncing)
	}
	c.store(ctx, nil)
}

// passBehind tells of what retention took since, and moves the position past it. False when it took nothing.
func (c *cursor) passBehind() bool {
	from, to := c.next.Load(), c.src.part.Oldest()
	if to <= from {
		return false
	}
	if c.told.to > from {
		c.lose(from, c.told.from)
		from = c.told.to
	}
	c.lose(from, to)
	c.told = span{}
	c.next.Store(to)
	return true
}

// loseBehind tells of what retention took behind the slab in work, which ends before next. The slab's own records are in memory and still go, so the
// position stays: a process that is killed then tells of the whole range again.
func (c *cursor) loseBehind(next int64) {
	from, to := max(next, c.told.to), c.src.part.Oldest()
	if to > from {
		c.lose(from, to)
		c.told = span{next, to}
	}
}

// lose logs and counts the records of a range that are not at the child.
func (c *cursor) lose(from, to int64) {
	if to <= from {
		return
	}
	if n := c.sent.unsent(from, to, c.sink.Marks()); n > 0 {
		c.observer.Dropped(c.id.parent, c.id.child, c.id.partition, n)
		c.log.Error("records dropped, retention passed the cursor", "from", from, "to", to-1, "records", n)
	}
}

// left tells the sink what is left to send after a wait that no Ship follows.
func (c *cursor) left(from int64) {
	if s, ok := c.sink.(LeftSink); ok {
		s.Left(from, c.src.due(from))
	}
}
