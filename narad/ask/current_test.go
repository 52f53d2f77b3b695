package ask

import (
	"context"
	"io"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
)

// Callers who come during a round share the next one, whether the caller who asks gets an answer or leaves.
func TestCallersShareARoundThatBeganAfterThem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var r rounds
		var all sync.WaitGroup
		all.Go(func() {
			assert.Equal(t, io.EOF, r.join(t.Context(), func() error { time.Sleep(time.Millisecond); return io.EOF }))
		})
		synctest.Wait()
		asked := 0
		for range 20 {
			all.Go(func() {
				ctx, leave := context.WithCancel(t.Context())
				defer leave()
				err := r.join(ctx, func() error {
					if asked++; asked == 1 {
						leave()
					}
					return ctx.Err()
				})
				assert.Equal(t, ctx.Err(), err)
			})
		}
		all.Wait()
		assert.Equal(t, 2, asked)
	})
}
