package sleep

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		require.True(t, For(ctx, time.Second))
		require.Equal(t, time.Second, time.Since(began))
		require.False(t, For(ctx, time.Hour))
		require.False(t, For(ctx, 0))
		require.Equal(t, time.Minute, time.Since(began))
	})
}
