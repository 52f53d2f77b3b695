package audit

import (
	"context"
	"log/slog"
	"time"
)

const (
	retryEvery = 10 * time.Second
	maxWaiting = 4096 // lines, a few MiB at most
)

// Keep is Write for a line that nobody else remembers. If the log refuses it, it waits for Retry, with its own time.
func (l *Log) Keep(ctx context.Context, line Line) {
	rec := record(line)
	if l.handle(ctx, rec) {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.waiting) < maxWaiting {
		l.waiting = append(l.waiting, rec)
		return
	}
	l.dropped++
	if l.OnDrop != nil {
		l.OnDrop()
	}
}

// Retry writes the lines that wait, every 10 s and a last time when ctx ends.
func (l *Log) Retry(ctx context.Context) error {
	tick := time.NewTicker(retryEvery)
	defer tick.Stop()
	for ended := false; !ended; {
		select {
		case <-tick.C:
		case <-ctx.Done():
			ended = true
		}
		l.flush(context.WithoutCancel(ctx))
	}
	return nil
}

// flush writes as much as the log takes: the lines that wait, then one that counts those which found no room.
func (l *Log) flush(ctx context.Context) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for ; len(l.waiting) > 0; l.waiting = l.waiting[1:] {
		if l.handler.Handle(ctx, l.waiting[0]) != nil {
			return
		}
	}
	if l.waiting = nil; l.dropped == 0 {
		return
	}
	rec := slog.NewRecord(time.Now(), slog.LevelError, "audit lines were lost while the log could not be written", 0)
	rec.AddAttrs(slog.Int("lines", l.dropped))
	if l.handler.Handle(ctx, rec) == nil {
		l.dropped = 0
	}
}
