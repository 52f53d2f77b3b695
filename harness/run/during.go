package run

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"narad.example/harness/cluster"
	"narad.example/harness/ledger"
	"narad.example/harness/workload"
	"narad.example/narad/sleep"
	"narad.example/narad/wire"
	"narad.example/scenarios"
)

// How a fault waits for its move.
const (
	meetEvery = 10 * time.Millisecond // a move of a small partition takes some times that
	meetLimit = 5 * time.Minute       // uneven shares are balanced after a minute
)

// met is the move that a fault meets.
type met struct {
	move   wire.Move
	shown  []cluster.Node // that listed it before the fault
	before int64          // when they did
	after  int64          // when they still did, after the fault was in force; 0 when one no longer did

	held *cluster.HeldMove // of a fault with a phase
}

// release lets a move go on that was held for the fault.
func (m *met) release() {
	if m != nil && m.held != nil {
		m.held.Release()
	}
}

// named puts the names of the move's nodes for their aliases.
func (m *met) named(names ...string) []string {
	if m == nil {
		return names
	}
	names = slices.Clone(names)
	for i, name := range names {
		switch a, _ := scenarios.Alias(name); {
		case a.InMove == scenarios.Giver, a.Topic == m.move.Topic && a.Side == cluster.Source && a.Partition == m.move.Partition:
			names[i] = m.move.From
		case a.InMove == scenarios.Taker:
			names[i] = m.move.To
		}
	}
	return names
}

func (m *met) String() string {
	return fmt.Sprintf("%s/%d from %s to %s", m.move.Topic, m.move.Partition, m.move.From, m.move.To)
}

// in tells whether a listing has the move.
func (m *met) in(list []wire.Move) bool {
	return slices.ContainsFunc(list, func(mv wire.Move) bool {
		return mv.Topic == m.move.Topic && mv.Partition == m.move.Partition && mv.From == m.move.From && mv.To == m.move.To
	})
}

// meet waits for the move that a fault wants to meet, nil for one that wants none. It is false when none came.
func (p *timeline) meet(ctx context.Context, e *event) (m *met, ok bool) {
	wants, waits := e.fault.Meets()
	if !waits {
		return nil, true
	}
	look := func() *met { return p.moving(ctx, e.fault, wants, "") }
	if e.fault.Phase != "" {
		holding, cancel := context.WithCancel(ctx)
		defer cancel()
		look = p.inPhase(holding, e, wants)
	}
	since := time.Now()
	for time.Since(since) < meetLimit && !p.loadIsOver() {
		at := p.now()
		if m = look(); m != nil {
			m.before = at
			e.due = time.Since(p.start) - p.behind() + e.fault.For.D() + e.fault.Slow.D()
			close(e.begun)
			return m, true
		}
		if !sleep.For(ctx, meetEvery) {
			return nil, false
		}
	}
	p.trouble("%s missed its moment: no %s moved in the %s that it waited", e.name, wants, time.Since(since).Round(time.Second))
	return nil, false
}

// inPhase holds the moves that come to the phase of a fault, until ctx ends. What it returns looks for one that the fault may meet, and lets others go on.
func (p *timeline) inPhase(ctx context.Context, e *event, wants scenarios.Meets) (look func() *met) {
	held := make(chan cluster.HeldMove)
	for _, n := range able[cluster.Phased](&p.scene) {
		n.HoldMoves(ctx, e.fault.Phase, workload.Source(p.seed, "phase of "+e.name), held)
	}
	return func() (m *met) {
		select {
		case h := <-held:
			if m = p.moving(ctx, e.fault, wants, h.Taker); m != nil {
				m.held = &h
			} else {
				h.Release()
			}
		default:
		}
		return m
	}
}

func (f *folder) loadIsOver() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.facts.Phases.LoadEnd != 0
}

// moving is a move that is under way now and that the fault may meet, nil for none. Most nodes must list it: the first is perhaps the one that the fault ends, and
// nobody else could tell afterwards. With a taker it is the only move to that node: of several nobody knows which one is held.
func (c *clusters) moving(ctx context.Context, f *scenarios.Fault, wants scenarios.Meets, taker string) *met {
	nodes := c.sources()
	lists := c.moves(ctx, nodes)
	all := slices.Concat(lists...)
	for _, mv := range all {
		if wants.Topic != "" && mv.Topic != wants.Topic || wants.Partition >= 0 && mv.Partition != wants.Partition {
			continue
		}
		m := &met{move: mv}
		another := func(o wire.Move) bool { return o.To == taker && !m.in([]wire.Move{o}) }
		if taker != "" && (mv.To != taker || slices.ContainsFunc(all, another)) {
			continue
		}
		if f.HitsOneOfTwo() && !slices.Contains([]string{mv.From, mv.To}, m.named(f.Hit())[0]) {
			continue
		}
		for i := range nodes {
			if m.in(lists[i]) {
				m.shown = append(m.shown, nodes[i])
			}
		}
		if 2*len(m.shown) > len(nodes) {
			return m
		}
	}
	return nil
}

// moves asks nodes for the partitions that move, all at once. It is nil for one that does not answer, or that a fault is at.
func (c *clusters) moves(ctx context.Context, nodes []cluster.Node) [][]wire.Move {
	spared := c.spared(nodes)
	out := make([][]wire.Move, len(nodes))
	limited, cancel := context.WithTimeout(ctx, lookLimit)
	defer cancel()
	var all sync.WaitGroup
	for i, n := range nodes {
		if !n.Running() || !slices.Contains(spared, n) {
			continue
		}
		all.Go(func() {
			if answer, err := n.Client().Moves(limited); err == nil {
				out[i] = answer.Moves
			}
		})
	}
	all.Wait()
	return out
}

// struck looks whether the move is still under way, now that the fault is in force: each node that showed it before and answers must show it.
func (p *scene) struck(ctx context.Context, m *met) {
	defer m.release()
	at, still := p.now(), false
	for _, list := range p.moves(ctx, m.shown) {
		if list != nil && !m.in(list) {
			return
		}
		still = still || list != nil
	}
	if still {
		m.after = at
	}
}

// testify puts into the line of a fault which move it met. One that came when the move was over has not landed.
func (p *scene) testify(line *ledger.Fault, m *met) {
	if m == nil {
		return
	}
	line.Evidence[ledger.MetMove], line.Evidence[ledger.MoveBefore] = m.String(), m.before
	if m.held != nil {
		line.Evidence[ledger.MoveHeldAt] = m.held.Step
	}
	if m.after != 0 {
		line.Evidence[ledger.MoveAfter] = m.after
		return
	}
	line.Landed = false
	p.trouble("%s missed its moment: no node shows that the move of %s was not over when it hit", line.Name, m)
}
