package link

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"narad.example/narad/meta"
	"narad.example/narad/wire"
)

// hungOwner is n3, which is waited for in vain, beside n2, which answers if it is asked in time.
type hungOwner struct{}

func (hungOwner) Lag(ctx context.Context, _ meta.Topic) LagReport {
	if ctx.Err() != nil {
		return LagReport{NotAnswering: []string{"n2", "n3"}}
	}
	time.Sleep(ownerTime)
	return LagReport{Messages: 10, NotAnswering: []string{"n3"}}
}

// covers: delete-looks-for-unsent
func TestAHungOwnerCostsOtherLinksNoTime(t *testing.T) {
	r := ready(t, func(o *Options) { o.Lag = hungOwner{} })
	for i := range meta.MaxRemoteChildren {
		req := attach(fmt.Sprint("c", i))
		req.RemoteTopic = req.Child
		r.works(r.Attach(t.Context(), root, "orders", req))
	}
	parent, _ := r.raft.Topic("orders")
	synctest.Test(t, func(t *testing.T) {
		u, _ := r.seat.readUnshipped(t.Context(), parent).of(r.links("orders"))
		require.Equal(t, []string{"n3"}, u.NotAnswering)
		require.EqualValues(t, 10*meta.MaxRemoteChildren, u.LagMessages)
	})
}

// covers: audit-trail
func TestAForcedDeleteCountsAfresh(t *testing.T) {
	for name, tc := range map[string]struct {
		owners     bool
		backlog    BacklogReport
		incomplete any
	}{
		"all answer":         {owners: true},
		"a silent owner":     {incomplete: true},
		"a silent member":    {true, BacklogReport{NotAnswering: []string{"n2"}}, true},
		"too long a backlog": {true, BacklogReport{OverLimit: []string{"n2"}}, true},
	} {
		t.Run(name, func(t *testing.T) {
			r := linked(t)
			r.owners.lag.Messages = 1
			r.refused(r.Detach(t.Context(), root, "orders", "c", false), wire.Conflict)
			r.owners.lag, r.owners.backlog = LagReport{Messages: 61, Complete: tc.owners}, tc.backlog
			r.checksAreDue()
			require.NoError(t, r.Detach(t.Context(), root, "orders", "c", true))
			require.True(t, r.seat.writeTrace(t.Context(), &r.raft.Trail()[2])) // as the next leader would
			_, lines := r.lines()
			for _, line := range lines[len(lines)-2:] {
				require.EqualValues(t, 61, line["abandoned_lag_messages"])
				require.Equal(t, tc.incomplete, line["abandoned_incomplete"])
			}
		})
	}
}

// checksAreDue spares a test on real sockets the wait between two checks.
func (r *rig) checksAreDue() {
	for _, p := range r.seat.gate.parents {
		p.started = p.started.Add(-checkEvery)
	}
}
