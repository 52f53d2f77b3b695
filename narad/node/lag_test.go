package node_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"narad.example/narad/wire"
)

// Records that wait in an ingress for an owner that is away are in the lag of every child, until the child has them.
//
// covers: listing-is-whole
func TestLagCountsWhatWasAccepted(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		all, target := farLink(t, b)
		_, err := all[0].client().CreateTopic(t.Context(), wire.CreateTopic{Name: "copy", Parent: "orders"})
		require.NoError(t, err)
		b.everywhere(all, "copy")
		d := b.everywhere(all, "orders")
		away, took, asked := owner(all, d, 0), owner(all, d, 1), owner(all, d, 2)
		away.kill(false)
		for i := range 5 {
			took.pinned("orders", 0, id("r", i))
		}
		for _, child := range []string{"copy", "orders-dr"} {
			require.EqualValues(t, 5, asked.child("orders", child).LagMessages, child)
		}
		away.start()
		b.eventually("no lag", func() bool { e := asked.child("orders", "orders-dr"); return e.LagComplete && e.LagMessages == 0 })
		require.Equal(t, 5, target.count("orders"))
	})
}

// A silent member may hold accepted records although it owns no partition of the parent.
//
// covers: listing-is-whole
func TestLagIsIncompleteWithoutAMember(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		names := []string{"n1", "n2", "n3", "n4"}
		for _, name := range names {
			b.machine(name).among(names...)
		}
		all := b.machines
		b.start(all...)
		d := b.topic(all, "orders")
		asked := owner(all, d, 0)
		_, err := asked.client().CreateTopic(t.Context(), wire.CreateTopic{Name: "copy", Parent: "orders"})
		require.NoError(t, err)
		b.eventually("complete", func() bool { return asked.child("orders", "copy").LagComplete })
		for _, m := range all {
			if m != asked && m != owner(all, d, 1) && m != owner(all, d, 2) {
				m.kill(false)
			}
		}
		require.False(t, asked.child("orders", "copy").LagComplete)
	})
}
