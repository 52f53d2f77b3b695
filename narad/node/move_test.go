package node_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"narad.example/narad/client"
	"narad.example/narad/move"
	"narad.example/narad/wire"
)

// others are the machines that are none of those.
func others(all []*machine, not ...*machine) []*machine {
	return slices.DeleteFunc(slices.Clone(all), func(m *machine) bool { return slices.Contains(not, m) })
}

func other(all []*machine, not ...*machine) *machine { return others(all, not...)[0] }

// moved waits until every node that runs says that a partition is at a machine, or at any of some.
func (b *bubble) moved(all []*machine, topic string, p int, at ...*machine) (where *machine) {
	b.t.Helper()
	for _, m := range all {
		if m.node == nil {
			continue
		}
		b.eventually(fmt.Sprintf("%s/%d has moved, says %s", topic, p, m.name), func() bool {
			d, err := m.client().Topic(b.t.Context(), topic, nil)
			if err != nil || d.Partial || m.moving(topic) {
				return false
			}
			for _, want := range at {
				if d.PartitionStats[p].OwnerNode == want.name {
					where = want
					return true
				}
			}
			return false
		})
	}
	return where
}

// moving tells whether a topic has a move, by the machine's replica.
func (m *machine) moving(topic string) bool { return m.node.Moving(topic) }

// steady produces numbered records of some keys until stop, each key through one node: two nodes' ingresses know no order between them.
type steady struct {
	wg        sync.WaitGroup
	stop      context.CancelFunc
	mu        sync.Mutex // guards what producers remember
	producers []*producer
}

// produceSteadily begins with a number, and pauses for a while after each record of a key, for the later keys a little longer.
func (b *bubble) produceSteadily(all []*machine, topic string, first int, pause time.Duration) *steady {
	ctx, cancel := context.WithCancel(b.t.Context())
	s := &steady{stop: cancel, producers: inTurn(6, 0)}
	for k, p := range s.producers {
		c := all[k%len(all)].client()
		s.wg.Go(func() {
			for i := first; ctx.Err() == nil; i++ {
				if c.Produce(b.t.Context(), topic, []byte(id(p.key, i)), client.ProduceOptions{Key: p.key}) == nil {
					s.mu.Lock()
					p.acked[i] = time.Now()
					s.mu.Unlock()
				}
				time.Sleep(pause + time.Duration(k)*pause/20)
			}
		})
	}
	return s
}

// accepted is how many records were.
func (s *steady) accepted() (n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range s.producers {
		n += len(p.acked)
	}
	return n
}

// end returns how many records were accepted.
func (s *steady) end() int {
	s.stop()
	s.wg.Wait()
	return s.accepted()
}

// A partition moves under load, with a local child and a link on its topic, there and back: nobody loses a record, order stays, the old
// owner keeps nothing of it, no series and no file, and no record of the link is sent twice, since positions and lane marks travel.
//
// covers: metadata-agrees, cluster-heals, cursor-moves-along, no-series-of-others
func TestAPartitionMovesUnderLoad(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		all, target := farLink(t, b)
		b.topic(all, "copy")
		_, err := all[1].client().AttachChild(t.Context(), "orders", wire.AttachChild{Child: "copy"})
		require.NoError(t, err)
		d := b.everywhere(all, "orders")
		load := b.produceSteadily(all, "orders", 0, 100*time.Millisecond)
		time.Sleep(3 * time.Second)
		for p := range 3 {
			from := owner(all, d, p)
			to := other(all, from)
			require.NoError(t, to.node.Move(t.Context(), "orders", p, to.name))
			b.moved(all, "orders", p, to)
			b.eventually("its files are gone", func() bool {
				_, err := from.disk.Stat(fmt.Sprintf("/%s/topics/%s/%d", from.name, d.ID, p))
				return err != nil
			})
			b.eventually("its series are gone", func() bool {
				_, page := from.get("/metrics", true)
				return !hasSeries(page, "narad_fanout_remote_state", fmt.Sprintf("partition=%q", fmt.Sprint(p)))
			})
			require.NoError(t, from.node.Move(t.Context(), "orders", p, from.name))
			b.moved(all, "orders", p, from)
		}
		total := load.end()
		require.Greater(t, total, 100)
		b.eventually("shipped and copied", func() bool {
			return target.count("orders") >= total && all[0].count("copy") >= total
		})
		b.eventually("drained", func() bool { e := all[2].child("orders", "orders-dr"); return e.LagComplete && e.LagMessages == 0 })
		require.NoError(t, checkStored(all[0].stored("orders"), load.producers), "the parent")
		require.NoError(t, checkStored(target.stored("orders"), load.producers), "the target")
		require.NoError(t, checkStored(all[1].stored("copy"), load.producers), "the child")
		require.Equal(t, total, target.count("orders"), "positions and marks travelled: nothing was sent twice")
	})
}

// hasSeries tells whether a page has a series of a metric with a label.
func hasSeries(page, metric, label string) bool {
	for line := range strings.Lines(page) {
		if strings.HasPrefix(line, metric+"{") && strings.Contains(line, label) {
			return true
		}
	}
	return false
}

// What consumers acked on the old owner, also ahead of the frontier, is not given again by the new one, and all else is.
//
// covers: queue-semantics, cluster-heals
func TestAcksMoveWithThePartition(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		all := b.three()
		d := b.topic(all, "orders")
		from := owner(all, d, 0)
		to := other(all, from)
		for i := range 10 {
			to.pinned("orders", 0, id("r", i))
		}
		b.eventually("committed", func() bool { return from.count("orders") == 10 })
		msgs, err := to.client().ConsumeBatch(t.Context(), "orders", 8, client.ConsumeOptions{})
		require.NoError(t, err)
		require.Len(t, msgs, 8)
		for _, i := range []int{0, 1, 4, 6} {
			require.NoError(t, to.client().Settle(t.Context(), "orders", msgs[i].ReceiptHandle, client.Ack))
		}
		require.NoError(t, from.node.Move(t.Context(), "orders", 0, to.name))
		b.moved(all, "orders", 0, to)
		var offsets []int64
		b.eventually("given again", func() bool {
			more, err := from.client().ConsumeBatch(t.Context(), "orders", 10, client.ConsumeOptions{})
			for i := range more {
				offsets = append(offsets, more[i].Offset)
			}
			return err == nil && len(offsets) >= 6
		})
		require.Equal(t, []int64{2, 3, 5, 7, 8, 9}, offsets)
		require.Equal(t, 410, statusOf(to.client().Settle(t.Context(), "orders", msgs[2].ReceiptHandle, client.Ack)), "leases do not move")
	})
}

// The cluster evens out with another partition than the one that an admin moved, also after a restart, unless the node has no other.
//
// covers: cluster-heals
func TestAnAdminMovesAPartition(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		all := b.three()
		d := b.topic(all, "orders")
		from, to, third := owner(all, d, 2), owner(all, d, 0), owner(all, d, 1)
		start := func(partition int, node string) error {
			_, err := third.client().StartMove(t.Context(), "orders", partition, node)
			return err
		}
		require.ErrorContains(t, start(2, from.name), "already")
		require.ErrorContains(t, start(2, "n9"), "no such member")
		from.pinned("orders", 2, "first")
		require.NoError(t, start(2, to.name))
		b.moved(all, "orders", 2, to)
		b.stop(all...)
		b.start(all...)
		time.Sleep(2 * time.Minute)
		b.moved(all, "orders", 0, from)
		b.moved(all, "orders", 2, to)
		require.Equal(t, []string{"first"}, third.stored("orders")[2])

		require.NoError(t, start(0, to.name))
		time.Sleep(2 * time.Minute)
		require.Equal(t, 1, third.member(to.name).OwnedPartitions)
		to.kill(false)
		time.Sleep(45 * time.Second)
		require.ErrorContains(t, start(1, to.name), to.name+" is dead")
		require.ErrorContains(t, start(1, "n9"), "no such member")
	})
}

// An admin sees a move and ends it, at whichever step it is, through any node: the owner keeps the partition and the copy goes.
//
// covers: cluster-heals
func TestAnAdminAbortsAMove(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		all := b.three()
		d := b.topic(all, "orders")
		from := owner(all, d, 0)
		to := other(all, from)
		third := other(all, from, to)
		_, err := third.client().AbortMove(t.Context(), "orders", 0)
		require.Equal(t, 409, statusOf(err))
		for _, step := range []move.Step{move.Cleaned, move.Frozen, move.Fenced} {
			from.pinned("orders", 0, "before "+string(step))
			b.eventually("committed", func() bool { return from.backlog() == "0" })
			reached := b.steps.arm(step)
			require.NoError(t, third.node.Move(t.Context(), "orders", 0, to.name))
			<-reached
			got, err := from.client().Moves(t.Context())
			require.NoError(t, err)
			require.Equal(t, []wire.Move{{Topic: "orders", From: from.name, To: to.name, FromStatus: "alive", ToStatus: "alive"}}, got.Moves)
			a, err := third.client().AbortMove(t.Context(), "orders", 0)
			require.NoError(t, err)
			require.Equal(t, got.Moves[0], a.Move)
			b.steps.letGo()
			b.eventually("the copy is gone", func() bool {
				_, err := to.disk.Stat(fmt.Sprintf("/%s/topics/%s/0", to.name, d.ID))
				return err != nil
			})
			b.moved(all, "orders", 0, from)
			third.pinned("orders", 0, "after "+string(step))
			b.eventually("it takes records at once", func() bool { return third.backlog() == "0" })
		}
		b.everywhere(all, "orders")
		require.Len(t, all[0].stored("orders")[0], 6)
		to.shows(map[string]float64{`moves_total{outcome="aborted"}`: 3, "moves_inflight": 0})
	})
}
