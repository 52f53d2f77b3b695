package link

import (
	"context"
	"log/slog"
	"maps"
	"sync"
	"time"

	"narad.example/narad/audit"
	"narad.example/narad/meta"
)

// How long a leader waits before it tries to write what is owed once more.
const (
	replayAgain = 100 * time.Millisecond // a barrier did not pass
	refusedWait = 10 * time.Second       // the log refused a line, as on a full disk
)

// trail is what this process knows of the lines that leaders owe for remote entries.
type trail struct {
	refusal chan struct{} // the log refused a line of this leader's own

	mu      sync.Mutex // guards the rest, by the entry's index
	wrote   map[uint64]bool
	refused map[uint64]bool
}

// note remembers that the lines of the entry at an index stand in this node's log.
func (t *trail) note(index uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.wrote[index] = true
	delete(t.refused, index)
}

// refuse remembers that the log took no line, or not all, of an entry that this node proposed.
func (t *trail) refuse(index uint64) {
	t.mu.Lock()
	t.refused[index] = true
	t.mu.Unlock()
	select {
	case t.refusal <- struct{}{}:
	default:
	}
}

// owed tells whether the leader of a term has to write an entry's lines now: one of an earlier term, or of its own that the log refused. Whoever
// proposed another one of this term is about to write them.
func (t *trail) owed(w *meta.Trace, term uint64) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return !w.Written && !t.wrote[w.Index] && (w.Term < term || t.refused[w.Index])
}

// written lists the entries that nobody has confirmed and whose lines stand here. What the state has seen confirmed, or has let go, is
// forgotten.
func (t *trail) written(traces []meta.Trace) (indexes []uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, w := range traces {
		switch {
		case w.Written:
			delete(t.wrote, w.Index)
		case t.wrote[w.Index]:
			indexes = append(indexes, w.Index)
		}
	}
	gone := func(index uint64, _ bool) bool { return len(traces) > 0 && index < traces[0].Index }
	maps.DeleteFunc(t.wrote, gone)
	maps.DeleteFunc(t.refused, gone)
	return indexes
}

// origin is what the entry of a write carries: the lines that its leader owes, and the ones that this process has written.
func (s *seat) origin(w *write) meta.Origin {
	o := meta.Origin{
		RequestID: w.RequestID, Actor: w.Actor, Ended: w.links, Force: w.Force, Abandoned: w.abandoned, Written: s.trail.written(s.o.State.Trail()),
	}
	o.Event, o.Target = w.event()
	return o
}

// FollowTrail writes the lines that leaders of earlier terms owe, each time this node comes to lead, and those that the log has refused.
// It returns when ctx ends.
func (s *Service) FollowTrail(ctx context.Context) error {
	for ctx.Err() == nil {
		moved := s.o.Raft.LeaderMoved()
		var again <-chan time.Time
		if s.o.Raft.IsLeader() {
			if wait := s.seat.replay(ctx); wait > 0 {
				again = time.After(wait)
			}
		}
		select {
		case <-moved:
		case <-s.seat.trail.refusal:
		case <-again:
		case <-ctx.Done():
		}
	}
	return nil
}

// replay writes what is owed, once everything of earlier terms is applied here, and returns after what time something is left to do, 0 for
// nothing. Nothing is written when this node's lead of one term could not be confirmed.
func (s *seat) replay(ctx context.Context) (again time.Duration) {
	term := s.o.Raft.Term()
	if err := s.o.Raft.Barrier(ctx); err != nil || s.o.Raft.Term() != term {
		return replayAgain
	}
	for _, w := range s.o.State.Trail() {
		switch {
		case !s.trail.owed(&w, term):
		case s.writeTrace(ctx, &w):
			s.trail.note(w.Index)
		default:
			again = refusedWait
		}
	}
	return again
}

// writeTrace writes the lines of an entry as they stand in the trail, and tells whether all of them are in the log.
func (s *seat) writeTrace(ctx context.Context, w *meta.Trace) bool {
	line := audit.Line{
		Event: w.Event, Actor: w.Actor, Target: w.Target, Outcome: audit.Committed, RequestID: w.RequestID,
		Extra: append(told(w.Abandoned), slog.Uint64("index", w.Index), slog.Bool("replayed", true)),
	}
	if w.Force {
		line.Extra = append(line.Extra, slog.Bool("force", true))
	}
	return s.writeLines(ctx, line, w.Ended)
}

// told is what a line says of records that were abandoned.
func told(a *meta.Abandoned) []slog.Attr {
	if a == nil {
		return nil
	}
	attrs := []slog.Attr{slog.Int64("abandoned_lag_messages", a.LagMessages), slog.Int64("abandoned_dispatch_backlog", a.DispatchBacklog)}
	if a.Incomplete {
		attrs = append(attrs, slog.Bool("abandoned_incomplete", true))
	}
	return attrs
}

// writeLines writes the leader's line, and one for each link that a parent's delete ended.
func (s *seat) writeLines(ctx context.Context, line audit.Line, ended []string) bool {
	ctx = context.WithoutCancel(ctx)
	whole := s.o.Audit.Write(ctx, line)
	line.Event = "remote_child.delete"
	for _, line.Target = range ended {
		whole = s.o.Audit.Write(ctx, line) && whole
	}
	return whole
}
