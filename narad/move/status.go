package move

import (
	"cmp"
	"context"
	"slices"

	"narad.example/narad/wire"
)

// What a worker shows besides the steps.
const (
	phaseStarting   = "starting"
	blockedRetrying = "retrying"          // the last attempt failed, and nothing was copied since
	blockedTakeOver = "awaiting_takeover" // the copy is complete and the source is silent
)

// Workers lists the work on the moves that come to this node, by topic and partition.
func (m *Moves) Workers() []wire.MoveWorker {
	m.mu.Lock()
	defer m.mu.Unlock()
	out := []wire.MoveWorker{}
	for _, j := range m.jobs {
		if j.shown.Topic != "" {
			out = append(out, j.shown)
		}
	}
	slices.SortFunc(out, func(a, b wire.MoveWorker) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	})
	return out
}

// show changes what Workers says of this move.
func (in *incoming) show(change func(w *wire.MoveWorker)) {
	in.m.mu.Lock()
	defer in.m.mu.Unlock()
	if j := in.m.jobs[in.at]; j != nil {
		change(&j.shown)
	}
}

// reach notes that a step is done.
func (in *incoming) reach(ctx context.Context, s Step) {
	in.show(func(w *wire.MoveWorker) { w.Phase = string(s) })
	in.m.o.At(ctx, s)
}
