package cluster

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"narad.example/narad/meta"
	"narad.example/narad/wire"
)

// together lists the partitions of children that lie with the same one of their parent.
func together(state *meta.State) (out []string) {
	for _, child := range state.Topics() {
		parent, _ := state.Topic(child.Parent)
		for p, node := range child.Nodes {
			if node == parent.NodeOf(p) {
				out = append(out, fmt.Sprint(child.Name, "/", p))
			}
		}
	}
	return out
}

// covers: cluster-heals
func TestAChildIsPlacedApartFromItsParent(t *testing.T) {
	for i := range 120 {
		d := newDesk(t, []string{"a", "b", "c", "d", "e"}[:2+i%4]...)
		d.create(wire.CreateTopic{Name: "parent", Partitions: 3 + i%5})
		d.create(wire.CreateTopic{Name: "child", Parent: "parent"})
		for more, name := range []string{"child", "parent", "child"} {
			require.NoError(t, errorOf(d.Alter(t.Context(), name, wire.AlterTopic{Partitions: new(10 + 3*more)})))
		}
		require.Empty(t, together(d.meta.State))
	}
}

// A child that was attached where it lay is separated from its parent, and stays so while members come and go. The shares end up even each time.
//
// covers: cluster-heals
func TestBalancingKeepsAChildApart(t *testing.T) {
	for n := 3; n <= 24; n++ {
		s, nodes := newStage(t, "a", "b", "c"), slices.Repeat([]string{"a", "b", "c"}, 8)[:n]
		s.topic("parent", nodes...)
		s.topic("child", nodes...)
		s.do(meta.AttachChild{Parent: "parent", ParentID: "id-parent", Child: "child", ChildID: "id-child", Epoch: "e", Offsets: make([]int64, n)})
		for i, change := range []func(){func() {}, func() { s.join("d", false) }, func() { s.join("e", false) }, func() { s.drain("b") }} {
			change()
			s.upgrade()
			for range 10 {
				s.arrive()
				require.True(t, i == 0 || len(together(s.meta.State)) == 0, "%d partitions, change %d", n, i)
				s.look(BalanceAfter)
			}
			require.Empty(t, s.moves())
			require.Empty(t, together(s.meta.State))
			loads := slices.Collect(maps.Values(s.loads()))
			require.Len(t, loads, len(s.meta.Members()))
			require.LessOrEqual(t, slices.Max(loads)-slices.Min(loads), 1)
		}
	}
}
