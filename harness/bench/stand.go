package bench

import (
	"context"
	"fmt"
	"sync"
	"time"

	"narad.example/narad/sleep"
)

// stand is one run at its site.
type stand struct {
	*site
	o     Options
	round int

	pair  *pair
	three *pair // its source is three nodes, its target that of pair; started when first needed

	mu sync.Mutex // guards the write of one progress line
}

// say prints a progress line. A terminal that is gone ends no measurement: the table's own error tells.
func (s *stand) say(format string, args ...any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, _ = fmt.Fprintf(s.o.Out, format+"\n", args...)
}

// poll asks until the answer is yes or an error; what names the wait that was too long.
func poll(ctx context.Context, limit, every time.Duration, what string, ask func(context.Context) (bool, error)) error {
	limited, cancel := context.WithTimeoutCause(ctx, limit, fmt.Errorf("waited %s for %s", limit, what))
	defer cancel()
	t := time.NewTicker(every)
	defer t.Stop()
	for {
		if done, err := ask(limited); done || err != nil && limited.Err() == nil {
			return err
		}
		select {
		case <-t.C:
		case <-limited.Done():
			return context.Cause(limited)
		}
	}
}

func pause(ctx context.Context, d time.Duration) error {
	sleep.For(ctx, d)
	return context.Cause(ctx)
}
