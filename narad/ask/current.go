package ask

import (
	"context"
	"sync"
	"time"
)

const (
	catchUpPause = 10 * time.Millisecond // between two questions that requests make a node put to the leader
	spreadWait   = time.Second           // for a member to apply a change
	spreadGlance = 50 * time.Millisecond // the same for one that is dead or was late just now: enough if it is back
)

// barrierAsk asks the leader how far a replica must have come to be current.
type barrierAsk struct {
	Read bool `json:"read,omitempty"` // only changes that were answered matter, which takes no entry in the log; an older leader writes one anyway
}

// barrier is the answer to Barrier: everything up to this index was committed before the question came.
type barrier struct {
	Index uint64 `json:"index"`
}

func (h *Here) barrier(ctx context.Context, q barrierAsk) (barrier, error) {
	term, pass := h.Meta.Term(), h.Meta.Barrier
	if q.Read && h.passed.Load() == term {
		pass = h.Meta.VerifyLead
	}
	if err := pass(ctx); err != nil {
		return barrier{}, err
	}
	if h.Meta.Term() != term {
		return barrier{}, errNoLeader
	}
	h.passed.Store(term)
	return barrier{h.Meta.Applied()}, nil
}

// Current returns once this replica holds everything that was committed before the call. What the replica says then, the leader confirms.
func (n *Nodes) Current(ctx context.Context) error { return n.current(ctx, barrierAsk{}) }

func (n *Nodes) current(ctx context.Context, q barrierAsk) error {
	leader, _, ok := n.Meta.Leader()
	if !ok {
		return errNoLeader
	}
	b, err := opBarrier.ask(ctx, n, leader, q, barrierWait)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, barrierWait)
	defer cancel()
	return n.Meta.WaitApplied(ctx, b.Index)
}

// CatchUp returns once this replica holds every change that any node answered before the call, or with an error after 2 s (api.Replica). However many
// call it, the leader gets one question at a time, with a pause between two.
func (n *Nodes) CatchUp(ctx context.Context) error {
	if n.Client == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, askWait)
	defer cancel()
	return n.catchUps.join(ctx, func() error { return n.current(ctx, barrierAsk{Read: true}) })
}

// Spread returns once the other members have applied what this node has (api.Replica). It goes on without one that is away or late.
func (n *Nodes) Spread(ctx context.Context) {
	n.catchUps.hurry() // the pause is for refused requests
	// Every release answers a question for no cursors as soon as it has come that far.
	q := cursorsAsk{Applied: n.Meta.Applied()}
	var all sync.WaitGroup
	for _, member := range n.others() {
		all.Go(func() {
			limit := spreadWait
			if n.Dead(member) || n.late.has(member) {
				limit = spreadGlance
			}
			began := time.Now()
			if _, err := opCursorStats.ask(ctx, n, member, q, limit); err == nil || time.Since(began) >= spreadWait {
				n.late.note(member, err != nil)
			}
		})
	}
	all.Wait()
}

// rounds lets callers share a question. Unlike with singleflight, a caller never gets the answer to one that was put before it came, which may be out of date.
type rounds struct {
	mu       sync.Mutex    // guards the rest
	busy     chan struct{} // closed when the caller who asks is done; nil while nobody does
	next     time.Time     // no round begins before
	begun    uint64        // number of the newest round
	answered uint64        // and of the newest one that has a result,
	result   error         // which is this
}

// join returns the result of a round that began after the call. If nobody else asks, the caller does.
func (r *rounds) join(ctx context.Context, ask func() error) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	for came := r.begun; r.answered <= came; {
		switch busy := r.busy; {
		case ctx.Err() != nil:
			return ctx.Err()
		case busy == nil:
			r.lead(ctx, ask)
		default:
			r.unlocked(func() {
				select {
				case <-busy:
				case <-ctx.Done():
				}
			})
		}
	}
	return r.result
}

// lead asks for all. A round whose caller has left has no result, and the next caller asks again. mu is held.
func (r *rounds) lead(ctx context.Context, ask func() error) {
	r.busy = make(chan struct{})
	defer func() {
		close(r.busy)
		r.busy = nil
	}()
	pause := time.Until(r.next)
	r.unlocked(func() { time.Sleep(pause) })
	r.begun++
	r.next = time.Now().Add(catchUpPause)
	var err error
	r.unlocked(func() { err = ask() })
	if ctx.Err() == nil {
		r.answered, r.result = r.begun, err
	}
}

func (r *rounds) unlocked(do func()) {
	r.mu.Unlock()
	defer r.mu.Lock()
	do()
}

// hurry lets the next round begin without a pause.
func (r *rounds) hurry() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.next = time.Time{}
}
