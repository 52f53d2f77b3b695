package move

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"narad.example/narad/vfs"
)

// beginUntil begins the move, has something happen at a step, once, and returns when it has.
func (r *rig) beginUntil(step Step, happen func()) {
	done := make(chan struct{})
	r.nodes["b"].moves.Load().o.At = func(_ context.Context, s Step) {
		if s == step {
			step = ""
			happen()
			close(done)
		}
	}
	r.begin()
	<-done
}

// The source takes one more record if it can, and dies. The target takes over after two minutes where its copy is known to be complete, with the
// positions; else the partition waits for the source. Either way the source comes back and no record is missing.
//
// covers: cluster-heals, accepted-survives, cursor-moves-along
func TestASourceThatDies(t *testing.T) {
	for name, older := range map[string]bool{"": false, "older ": true} {
		for i, s := range Steps[:slices.Index(Steps, Fenced)] {
			t.Run(name+string(s), func(t *testing.T) {
				inBubble(t, func(t *testing.T, r *rig) {
					a, b, want := r.nodes["a"], r.nodes["b"], records(0, 10)
					r.older = older
					r.fill(want)
					a.write("fanout-c.offset", "position")
					r.beginUntil(s, func() {
						if a.commit("last") == nil {
							want = append(want, "last")
						}
						a.kill()
					})
					time.Sleep(TakeOverAfter - time.Second)
					require.Equal(t, "a", r.owner())
					time.Sleep(time.Minute)
					owner := r.owner()
					b.kill()
					b.disk.DropUnsynced()
					a.start()
					b.start()
					if older || i < slices.Index(Steps, Copied) {
						r.stays(want)
						return
					}
					require.Equal(t, "b", owner)
					require.Equal(t, "position", b.read("fanout-c.offset"))
					r.arrived(want)
				})
			})
		}
	}
}

// A source that only seems dead takes no record that the copy lacks, and has ended its cursors and consumers before the target begins its own.
//
// covers: cluster-heals, accepted-survives, only-the-owner-sends
func TestASourceThatIsCutOff(t *testing.T) {
	for _, s := range []Step{Copied, Frozen} {
		inBubble(t, func(t *testing.T, r *rig) {
			a := r.nodes["a"]
			r.fill(records(0, 10))
			r.beginUntil(s, func() { r.parted.Store(true) })
			time.Sleep(TakeOverAfter - time.Second)
			require.ErrorIs(t, a.commit("left behind"), ErrFrozen)
			cursors, consumers := a.holds()
			require.True(t, cursors && consumers && !a.moves.Load().Serves("00aa", 0))
			require.Equal(t, blockedTakeOver, r.nodes["b"].moves.Load().Workers()[0].Blocked)
			r.arrived(records(0, 10))
		})
	}
}

// A source that was back for a moment, unseen by the target, has taken a record: the copy is no longer complete.
//
// covers: cluster-heals, accepted-survives
func TestASourceThatDiesTwice(t *testing.T) {
	inBubble(t, func(_ *testing.T, r *rig) {
		a := r.nodes["a"]
		r.fill(records(0, 10))
		r.beginUntil(Copied, func() {
			a.kill()
			a.start()
			time.Sleep(time.Second)
			r.fill(records(10, 1))
			a.kill()
		})
		time.Sleep(time.Hour)
		a.start()
		r.stays(records(0, 11))
	})
}

// covers: cluster-heals
func TestACopyOutlivesTheSourcesDisk(t *testing.T) {
	inBubble(t, func(t *testing.T, r *rig) {
		a, b := r.nodes["a"], r.nodes["b"]
		r.fill(records(0, 10))
		r.beginUntil(Copied, func() {
			a.kill()
			a.disk = vfs.NewMem()
			a.start()
		})
		r.arrived(nil)
		b.write("0.log.torn-7", "cut")
		q := b.moves.Load().Quarantine()
		require.Equal(t, 2, q.Copies)
		require.Equal(t, 3+q.List[1].Bytes, q.Bytes)
		require.NoError(t, b.store.Remove("00aa", 0))
		require.NoError(t, b.disk.Rename(q.List[1].Path, "/topics/00aa/0"))
		require.Equal(t, records(0, 10), b.stored())
	})
}
