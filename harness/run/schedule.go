package run

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"narad.example/harness/ledger"
	"narad.example/narad/sleep"
	"narad.example/scenarios"
)

// How real time may hold up a timeline.
const (
	recovery   = 2 * time.Second  // what follows a fault comes at least so long after it, or as long as it was planned to
	latestMost = 90 * time.Second // a timeline that is later than this is given up; less than lateMost, so that the load is still there
)

// event is a fault or a step of the timeline.
type event struct {
	name  string
	field string        // of the scenario's file, of a step
	at    time.Duration // when it is planned, in the load's time
	due   time.Duration // when a fault is planned to be over; of one that waits for a move set before begun is closed
	fault *scenarios.Fault
	step  *scenarios.Step
	begun chan struct{} // closed when a step has begun, and when a fault that waits for a move has met it
	over  chan struct{} // closed when it is over
	ended time.Time     // set before over is closed
}

func (e *event) end() {
	e.ended = time.Now()
	close(e.over)
}

// lasts tells whether a step may be meant to go on while the next fault comes: it waits for something that is not its answer.
func (e *event) lasts() bool {
	return slices.Contains([]string{"join", "decommission", "move", "skip"}, e.step.Action)
}

// timeline begins each fault and step of a scenario at its time: faults side by side, steps one after the other.
//
// On real clusters a fault may take longer than planned, since a node of a loaded machine is slow to stop and to start. What was planned after
// it must not meet it: that would be another scenario, in which a step is rightly refused. So the timeline stands still until it is over, and all
// that follows is as much later; the ledger says by how much. A virtual run keeps to the scenario's times.
type timeline struct {
	scene
	aftermath
	admin    *admin
	injector *injector
	start    time.Time // of the load
}

// events are the faults and steps in the order of their times; of one time faults come first, then the order of the file counts.
func (p *timeline) events() (all []*event) {
	add := func(e event) {
		e.begun, e.over = make(chan struct{}), make(chan struct{})
		all = append(all, &e)
	}
	for i := range p.s.Faults {
		f := &p.s.Faults[i]
		nodes := 1
		if f.Rolling != "" {
			nodes = len(p.Nodes(f.Rolling))
		} else if f.RotateSecret == scenarios.InTurn {
			nodes = p.s.Source.Nodes
		}
		add(event{name: f.Name(), at: f.At.D(), due: f.At.D() + time.Duration(nodes)*(f.For.D()+f.Slow.D()), fault: f})
	}
	for i := range p.s.Steps {
		st := &p.s.Steps[i]
		add(event{name: fmt.Sprintf("%s at %s", st.Action, st.At), field: stepField(i), at: st.At.D(), step: st})
	}
	slices.SortStableFunc(all, func(a, b *event) int { return cmp.Compare(a.at, b.at) })
	return all
}

// begin starts the clock of the load. The wait group ends with the last fault and step.
func (p *timeline) begin(ctx context.Context) *sync.WaitGroup {
	p.start = time.Now()
	p.change(func(f *ledger.Facts) { f.Phases.LoadStart = p.now() })
	all := p.events()
	for _, e := range all {
		switch {
		case e.fault != nil:
			p.faults++
		case e.at < lastLoad(p.s):
			p.steps++
		}
	}
	var wg sync.WaitGroup
	steps := make(chan *event, len(all))
	wg.Go(func() {
		for e := range steps {
			close(e.begun)
			p.guard("the steps", func() {
				if ctx.Err() == nil {
					p.admin.do(ctx, e.field, *e.step)
					p.slow(e)
				}
			})
			e.end()
		}
	})
	wg.Go(func() {
		defer close(steps)
		p.guard("the timeline", func() { p.play(ctx, &wg, all, steps) })
	})
	return &wg
}

// play begins one event after the other, and counts the faults as ended that it no longer begins.
func (p *timeline) play(ctx context.Context, wg *sync.WaitGroup, all []*event, steps chan<- *event) {
	reached := true
	for i, e := range all {
		reached = reached && p.reach(ctx, all[:i], e)
		if e.step != nil && e.at < lastLoad(p.s) {
			p.came()
		}
		switch {
		case e.step != nil && reached:
			steps <- e
		case e.step != nil:
		case reached:
			wg.Go(func() {
				defer func() { p.ended(p.now()) }()
				defer e.end()
				p.guard(e.name, func() {
					if meets, ok := p.meet(ctx, e); ok {
						defer meets.release()
						p.injector.fault(ctx, *e.fault, meets)
					}
				})
			})
		default:
			p.ended(p.now())
		}
	}
}

// reach waits for the time of an event, and on real clusters until what it was planned after is over. It is false when the run has ended, or
// the timeline is so late that it is given up: then what is missing proves nothing.
func (p *timeline) reach(ctx context.Context, before []*event, e *event) bool {
	due := p.start.Add(e.at)
	if !sleep.For(ctx, time.Until(due.Add(p.behind()))) {
		return false
	}
	if p.o.Virtual {
		return true
	}
	limited, cancel := context.WithDeadline(ctx, due.Add(latestMost))
	defer cancel()
	why := ""
	for _, b := range before {
		waits, past := follows(limited, b, e)
		if waits {
			why = fmt.Sprintf("%s was not over when %s was due", b.name, e.name)
		}
		if !past {
			if ctx.Err() == nil {
				p.trouble("the timeline was given up: %s, nor %s later", why, latestMost)
				p.change(func(f *ledger.Facts) { f.Aborted = true })
			}
			return false
		}
	}
	if why != "" {
		late := time.Since(due)
		p.delayed(late)
		p.change(func(f *ledger.Facts) {
			f.Late = append(f.Late, ledger.Late{At: e.at.Milliseconds(), By: late.Milliseconds(), Why: why})
		})
	}
	return true
}

// leastSlow is how late a step's end is worth a line in the ledger.
const leastSlow = 250 * time.Millisecond

// slow notes by how much a step on real clusters was over later than planned. One that waits for something that is not its answer may take its
// time, and a look changes nothing.
func (p *timeline) slow(e *event) {
	if p.o.Virtual || e.step.Action == "look" || e.lasts() {
		return
	}
	p.change(func(f *ledger.Facts) {
		due := time.Duration(f.Planned(e.at.Milliseconds())) * time.Millisecond
		if by := time.Since(p.start) - due; by >= leastSlow {
			f.Slow = append(f.Slow, ledger.Late{At: e.at.Milliseconds(), By: by.Milliseconds(), Why: e.name + " was over late"})
		}
	})
}

// owes tells whether a load that is over at end, since the start of all, goes on.
func (p *timeline) owes(end time.Duration) bool {
	last := lastLoad(p.s)
	over := time.Since(p.start) - last
	return !p.o.Virtual && end >= last && over < lateMost && p.open(over)
}

// follows waits until b is so long over as e was planned after it. It tells whether there was anything to wait for, and whether that is past.
func follows(ctx context.Context, b, e *event) (waits, past bool) {
	over, gap := b.over, time.Duration(0)
	if b.fault != nil && b.fault.During != "" {
		select {
		case <-b.begun:
		default: // what it waits for is perhaps e
			return false, true
		}
	}
	switch {
	case b.fault != nil && b.due <= e.at:
		gap = min(e.at-b.due, recovery)
	case b.step != nil && e.fault != nil && b.lasts():
		over = b.begun
	case b.step != nil && e.fault != nil:
	default:
		return false, true
	}
	select {
	case <-over:
	default:
		waits = true
		select {
		case <-over:
		case <-ctx.Done():
			return true, false
		}
	}
	if gap > 0 {
		if rest := time.Until(b.ended.Add(gap)); rest > 0 {
			return true, sleep.For(ctx, rest)
		}
	}
	return waits, true
}

// Traffic that a slow machine still owes to its faults.
const (
	afterEach = 10                // records acknowledged after the last fault
	lateMost  = 120 * time.Second // a load goes on for it so long at most
)

// aftermath is what real time may hold up: a node that takes long to start again ends its fault after the load, and the run would
// prove nothing. The load that ends last goes on until each fault has had its traffic, and as much longer as the timeline is late. In virtual
// time a scenario's times are exact, and nothing is owed.
type aftermath struct {
	mu     sync.Mutex    // guards what follows
	faults int           // that have not ended
	steps  int           // that are planned before the load's end and have not come
	last   int64         // when the last one did that has ended, in milliseconds of the run
	owed   int           // records acknowledged after that
	late   time.Duration // by how much the timeline is late
}

func (a *aftermath) ended(now int64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.faults--
	a.last, a.owed = now, afterEach
}

func (a *aftermath) acknowledged(at int64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if at > a.last {
		a.owed--
	}
}

func (a *aftermath) came() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.steps--
}

func (a *aftermath) delayed(late time.Duration) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.late = late
}

// behind is by how much the timeline is late.
func (a *aftermath) behind() time.Duration {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.late
}

// open tells whether a load that has been over for so long is still wanted.
func (a *aftermath) open(over time.Duration) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.faults > 0 || a.steps > 0 || a.owed > 0 || over < a.late
}

// lastLoad is when the last load ends that has a time, since the start of all.
func lastLoad(s *scenarios.Scenario) (last time.Duration) {
	for i := range s.Load {
		if l := &s.Load[i]; l.For > 0 {
			last = max(last, l.At.D()+l.For.D())
		}
	}
	return last
}

// loadLength is when the last load ends, from the start of the first; one whose speed is the source's has as long as it may take.
func loadLength(s *scenarios.Scenario) (longest time.Duration) {
	for _, l := range loads(s) {
		longest = max(longest, cmp.Or(l.Ends(), l.At+10*time.Minute))
	}
	return longest
}
