package node_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"narad.example/narad/wire"
)

// A leader whose disk takes no more of the Raft log gives the lead to a node that can write, once: changes go on through it and everybody else, it
// says that it is degraded, and has what it missed when there is room again.
//
// covers: cluster-heals, health-and-metrics
func TestALeaderWithAFullDisk(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		all := b.three()
		for round := range 5 {
			full := b.leads(all)
			rest := others(all, full)
			full.full.Store(true)
			made, tried := 0, len(full.log.with("failed to commit logs"))
			for i := range 30 {
				if _, err := rest[i%2].client().CreateTopic(t.Context(), wire.CreateTopic{Name: fmt.Sprintf("t-%d-%d", round, i)}); err == nil {
					made++
				}
				time.Sleep(time.Second)
			}
			require.GreaterOrEqual(t, made, 28)
			require.NotSame(t, full, b.leads(all))
			require.Len(t, full.log.with("failed to commit logs"), tried+1, "it does not lead again only to give up again")
			degraded, err := full.node.Ready(t.Context())
			require.NoError(t, err)
			require.Equal(t, "the disk takes no change of the metadata", degraded)
			full.full.Store(false)
			b.everywhere([]*machine{full}, fmt.Sprintf("t-%d-29", round))
			degraded, err = full.node.Ready(t.Context())
			require.NoError(t, err)
			require.Empty(t, degraded)
		}
	})
}

// A follower that refused entries while more were on their way gets them all once it has room.
//
// covers: cluster-heals, metadata-agrees
func TestAFollowerWithAFullDiskCatchesUp(t *testing.T) {
	inBubble(t, func(_ *testing.T, b *bubble) {
		all := b.three()
		lead := b.leads(all)
		full := other(all, lead)
		for round := range 30 {
			full.full.Store(true)
			full.host.Freeze(true)
			for i := range 3 {
				lead.create(fmt.Sprintf("t-%d-%d", round, i))
			}
			full.host.Freeze(false)
			time.Sleep(time.Second)
			full.full.Store(false)
			b.everywhere([]*machine{full}, fmt.Sprintf("t-%d-2", round))
			time.Sleep(time.Second)
		}
	})
}

// A single node with a full disk says why nobody leads, and leads again when there is room.
//
// covers: health-and-metrics
func TestASingleNodeWithAFullDisk(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		m := b.machine("n")
		m.start()
		m.full.Store(true)
		_, err := m.client().CreateTopic(t.Context(), wire.CreateTopic{Name: "t"})
		require.Equal(t, 503, statusOf(err), "%v", err)
		time.Sleep(time.Minute)
		degraded, err := m.node.Ready(t.Context())
		require.True(t, degraded != "" || err != nil)
		require.Len(t, m.log.with("the Raft log cannot be written: this node takes no change of the metadata until it can"), 1)
		m.full.Store(false)
		b.ready(m)
		b.eventually("it writes", func() bool {
			_, err := m.client().CreateTopic(t.Context(), wire.CreateTopic{Name: "later"})
			return err == nil
		})
	})
}
