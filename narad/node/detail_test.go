package node_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"narad.example/narad/move"
	"narad.example/narad/wire"
)

// The listings in detail show what each node says of itself and of its moves. One that hangs delays them by less than two seconds.
//
// covers: cluster-heals
func TestMembersAndMovesInDetail(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		all := b.three()
		from := owner(all, b.topic(all, "orders"), 0)
		to := other(all, from, leader(all))
		_, err := to.client().AbortMove(t.Context(), "orders", 3)
		require.Equal(t, 404, statusOf(err), "there is no such partition")
		plan, err := to.client().PlanDecommission(t.Context(), "n1")
		require.NoError(t, err)
		require.Equal(t, []string{wire.BelowMinVoters}, plan.Reasons)
		from.pinned("orders", 0, "copied")
		b.eventually("committed", func() bool { return from.backlog() == "0" })
		reached := b.steps.arm(move.Frozen)
		defer b.steps.letGo()
		require.NoError(t, from.node.Move(t.Context(), "orders", 0, to.name))
		<-reached
		from.pinned("orders", 0, "waits")
		require.EqualValues(t, 1, to.member(from.name).NodeStatus.DispatchBacklog)
		got, err := from.client().MovesInDetail(t.Context())
		require.NoError(t, err)
		w := *got.Moves[0].Worker
		require.Positive(t, w.CopiedBytes)
		require.Equal(t, wire.MoveWorker{
			Topic: "orders", Source: from.name, Target: to.name, Phase: "frozen", Attempts: 1, StartedAt: w.StartedAt, CopiedBytes: w.CopiedBytes,
		}, w)

		to.host.Freeze(true)
		defer to.host.Freeze(false)
		began := time.Now()
		got, err = from.client().MovesInDetail(t.Context())
		require.NoError(t, err)
		require.Less(t, time.Since(began), 2*time.Second)
		require.Contains(t, got.Moves[0].WorkerError, "does not answer")
		hung := from.member(to.name)
		require.Contains(t, hung.StatusError, "does not answer")
		require.NotContains(t, fmt.Sprint(*hung.HeartbeatAgeSeconds), ".")
	})
}
