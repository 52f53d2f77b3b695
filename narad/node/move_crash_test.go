package node_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"narad.example/narad/move"
	"narad.example/narad/wire"
)

// leader is the machine that leads, nil while nobody does.
func leader(all []*machine) *machine {
	for _, m := range all {
		if m.node == nil {
			continue
		}
		if _, page := m.get("/metrics", true); hasSeries(page, "narad_raft_state", `state="leader"} 1`) {
			return m
		}
	}
	return nil
}

// At every step of a move its source, its target, both, or the leader are killed, under load, with a local child and a link on the
// topic. Each time the move comes to an end by itself, the partition has one owner, and nobody has lost a record or its order.
//
// covers: metadata-agrees, cluster-heals, cursor-moves-along
func TestAMoveOutlivesEveryCrash(t *testing.T) {
	for _, who := range []string{"source", "target", "both", "leader"} {
		t.Run(who, func(t *testing.T) {
			inBubble(t, func(t *testing.T, b *bubble) { crashMoves(t, b, who) })
		})
	}
}

func crashMoves(t *testing.T, b *bubble, who string) {
	all, target := farLink(t, b)
	b.topic(all, "copy")
	_, err := all[1].client().AttachChild(t.Context(), "orders", wire.AttachChild{Child: "copy"})
	require.NoError(t, err)
	load := b.produceSteadily(all, "orders", 0, 100*time.Millisecond)
	for i, step := range move.Steps {
		time.Sleep(time.Second)
		p := i % 3
		d := b.everywhere(all, "orders")
		from := owner(all, d, p)
		to := other(all, from)
		reached := b.steps.arm(step)
		b.eventually("the move begins", func() bool { return to.node.Move(t.Context(), "orders", p, to.name) == nil })
		<-reached
		var victims []*machine
		switch who {
		case "source":
			victims = []*machine{from}
		case "target":
			victims = []*machine{to}
		case "both":
			victims = []*machine{from, to}
		case "leader":
			b.eventually("somebody leads", func() bool { victims = []*machine{leader(all)}; return victims[0] != nil })
		}
		for _, v := range victims {
			v.kill(i%2 == 0) // with a power loss, or without
		}
		b.steps.letGo()
		time.Sleep(3 * time.Second)
		b.start(victims...)
		b.moved(all, "orders", p, from, to)
	}
	total := load.end()
	require.Greater(t, total, 100)
	b.settled(all, target)
	require.NoError(t, checkStored(all[0].stored("orders"), load.producers), "the parent")
	require.NoError(t, checkStored(target.stored("orders"), load.producers), "the target")
	require.NoError(t, checkStored(all[1].stored("copy"), load.producers), "the child")
}

// settled waits until every record of orders is with the child copy and the link's target.
func (b *bubble) settled(all []*machine, target *machine) {
	b.t.Helper()
	for _, m := range all {
		b.eventually(m.name+" has handed on what it took", func() bool { return m.backlog() == "0" })
	}
	for _, m := range all {
		b.eventually("drained, says "+m.name, func() bool {
			far, near := m.child("orders", "orders-dr"), m.child("orders", "copy")
			return far.LagComplete && near.LagComplete && far.LagMessages == 0 && near.LagMessages == 0
		})
	}
	last := 0
	b.eventually("the target has handed on what it took", func() bool {
		n := target.count("orders")
		same := n == last
		last = n
		time.Sleep(time.Second)
		return same
	})
}
