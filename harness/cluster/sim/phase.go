package sim

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync"

	"narad.example/harness/cluster"
	"narad.example/narad/move"
)

// stepsOf are the steps of a taker that lie in each phase of a move.
var stepsOf = map[string][]move.Step{
	cluster.Copying:     {move.Cleaned, move.Copied},
	cluster.Frozen:      {move.Frozen, move.Drained, move.Filed},
	cluster.HandingOver: {move.Fenced},
}

// breakpoint stops moves to a node at one step.
type breakpoint struct {
	step    move.Step
	held    chan<- cluster.HeldMove
	removed <-chan struct{}
}

// breakpoints are those of one node, over all its starts.
type breakpoints struct {
	taker string

	mu  sync.Mutex // guards all; never held while a move waits
	all []breakpoint
}

// HoldMoves stops each move to this node at one of the steps of a phase (cluster.Phased).
func (p *breakpoints) HoldMoves(ctx context.Context, phase string, rnd *rand.Rand, held chan<- cluster.HeldMove) {
	steps := stepsOf[phase]
	p.mu.Lock()
	defer p.mu.Unlock()
	p.all = append(p.all, breakpoint{steps[rnd.IntN(len(steps))], held, ctx.Done()})
}

// atMoveStep is the node's hook (node.Options.AtMoveStep). Its context ends with the move and with the node.
func (p *breakpoints) atMoveStep(ctx context.Context, step move.Step) {
	p.mu.Lock()
	all := slices.Clone(p.all)
	p.mu.Unlock()
	for _, b := range all {
		if b.step != step || ctx.Err() != nil {
			continue
		}
		holding, release := context.WithCancel(ctx)
		select {
		case b.held <- cluster.HeldMove{Taker: p.taker, Step: string(step), Release: release}:
			<-holding.Done()
		case <-b.removed:
		case <-ctx.Done():
		}
		release()
	}
}
