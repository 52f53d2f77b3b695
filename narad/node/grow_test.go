package node_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"narad.example/narad/vfs"
	"narad.example/narad/wire"
)

// covers: cluster-heals
func TestANewNodeHasItsShareWithinSeconds(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		all := b.three()
		for _, name := range []string{"a", "b"} {
			_, err := all[0].client().CreateTopic(t.Context(), wire.CreateTopic{Name: name, Partitions: 96})
			require.NoError(t, err)
		}
		time.Sleep(41 * time.Second) // for so long the leader has not heard of the new one
		b.votes(all[0], b.joiner("n4"))
		time.Sleep(4 * time.Second) // less than the controller rests
		require.Equal(t, 48, all[0].member("n4").OwnedPartitions)
	})
}

// One of the first members is decommissioned and comes back with its old settings and an empty folder, while the others run or before they do.
//
// covers: cluster-heals
func TestAFirstMemberComesBackAsANewOne(t *testing.T) {
	for _, alone := range []bool{false, true} {
		inBubble(t, func(t *testing.T, b *bubble) {
			all := append(b.three(), b.joiner("n4"))
			back, rest := all[0], all[1:]
			b.votes(back, all[3])
			b.topic(all, "orders")
			b.topic(all, "other")
			back.produce("orders", "", "before")
			require.NoError(t, rest[0].client().Decommission(t.Context(), back.name))
			b.eventually("it has left", func() bool { return rest[0].member(back.name) == nil })
			back.stop()
			back.disk, back.raft = vfs.NewMem(), t.TempDir()
			if alone {
				b.stop(rest...)
				back.start()
				time.Sleep(15 * time.Second)
				b.start(rest...)
				time.Sleep(10 * time.Second)
			} else {
				back.start()
			}
			time.Sleep(8 * time.Second)
			v := rest[0].member(back.name)
			require.True(t, v != nil && v.Voter && !v.Draining && v.OwnedPartitions > 0, "%+v", v)
			back.produce("orders", "", "after")
			b.eventually("both records are there", func() bool { return back.count("orders") == 2 })
			require.Len(t, back.log.with("this node is decommissioned and holds nothing any more; stop it"), 1)
			require.False(t, back.said("what they held is gone"))
		})
	}
}
