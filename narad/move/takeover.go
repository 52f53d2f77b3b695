package move

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"narad.example/narad/sleep"
	"narad.example/narad/wire"
)

// TakeOverAfter is how long a target with a complete copy waits for a silent source. One that comes back hands over the last positions of the
// cursors; without it they may go on from where they were at the seal.
const TakeOverAfter = 2 * time.Minute

// takeOver waits for a sealed source whose hand-over failed, and returns nil when the flip is to be made without it. The attempt stays meanwhile:
// the source takes no commit before it has withdrawn that, so a flip that is applied has left no record behind.
func (in *incoming) takeOver(ctx context.Context, cause error) error {
	for since := time.Now(); time.Since(since) < TakeOverAfter; {
		if _, _, err := in.read(ctx, -1, 0, nil); err == nil {
			return cause // it lives
		}
		switch mv, err := in.look(ctx); {
		case errors.Is(err, errOver):
			return err
		case err == nil && mv.Attempt != in.attempt:
			return errors.Join(errLost, cause)
		}
		in.token = "" // these questions are not to prolong the freeze
		in.show(func(w *wire.MoveWorker) { w.LastError, w.Blocked = cause.Error(), blockedTakeOver })
		if !sleep.For(ctx, retryAfter) {
			return ctx.Err()
		}
	}
	in.m.o.Logger.Warn("the source of a move is gone and the copy is complete: this node takes the partition over", slog.String("topic_id", in.at.topicID),
		slog.Int("partition", in.at.partition), slog.String("from", in.from))
	return in.install()
}

// silence ends the cursors of a sealed partition whose source reaches no leader, well before the target may take it over.
func (m *Moves) silence(ctx context.Context, at place, f *freeze) {
	m.mu.Lock()
	still := m.gate(at).frozen == f
	m.mu.Unlock()
	if still {
		_ = m.o.Cursors.Hold(ctx, at.topicID, at.partition) // it fails only when the node stops
	}
}
