// Package sleep is time.Sleep that a context can end.
package sleep

import (
	"context"
	"time"
)

// For waits for d, or less if ctx ends, and tells whether ctx still lives.
func For(ctx context.Context, d time.Duration) bool {
	if d > 0 {
		select {
		case <-time.After(d):
		case <-ctx.Done():
		}
	}
	return ctx.Err() == nil
}
