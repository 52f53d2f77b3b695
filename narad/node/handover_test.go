package node_test

import (
	"slices"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"narad.example/narad/vfs"
)

// A node whose ingress log has failed stays ready and hands produces to a member whose log works, for as long as there is one. Keys keep their order.
//
// covers: health-and-metrics, accepted-survives, dispatched-in-order
func TestAFailedWALHandsProducesOver(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		all := b.three()
		m := all[0]
		m.create("orders")
		m.create("other")
		var want []string
		produce := func() {
			for range 10 {
				want = append(want, id("k", len(want)))
				m.produce("orders", "k", want[len(want)-1])
			}
			b.eventually("all is committed", func() bool { return m.count("orders") == len(want) })
			require.Equal(t, want, slices.Concat(m.stored("orders")...))
		}
		for _, failing := range all {
			produce()
			failing.disk.FailNext(vfs.OpSync, syscall.EIO, "/ingress/")
			require.Equal(t, 500, m.answers(`POST topics/other/produce 1`), "it may be in the log of %s", failing.name)
			health, err := failing.client().Ready(t.Context())
			require.NoError(t, err)
			require.Contains(t, health.Degraded, "ingress log")
			require.Equal(t, 400, m.answers(`POST topics/orders/produce?partition=9 1`))
		}
		require.Equal(t, 500, m.answers(`POST topics/orders/produce 1`), "nobody is left")
		all[2].stop()
		b.start(all[2])
		b.everywhere(all, "orders")
		produce()
		all[2].kill(false)
		require.Equal(t, 500, m.answers(`POST topics/orders/produce 1`))
	})
}
