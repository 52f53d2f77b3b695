package node_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"narad.example/narad/compare"
	"narad.example/narad/wire"
)

// The API of running nodes says enough to compare a link and a local child with their parent.
func TestChildrenAreComparedWithTheirParent(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		p := link(t, b)
		c := p.source.client()
		run := func(child string, want compare.Verdict, records int64) map[compare.Kind]int64 {
			t.Helper()
			time.Sleep(time.Second)
			r, err := compare.Run(t.Context(), compare.Options{
				Source: c, Parent: "orders", Child: child, Wait: 2 * time.Second,
				Target: func(string) (compare.Cluster, error) { return p.target.client(), nil },
			})
			require.NoError(t, err)
			require.Equal(t, want, r.Verdict, r.Counts)
			require.Equal(t, records, r.Records)
			return r.Counts
		}
		p.produce(0, 20)
		run("orders-dr", compare.Equal, 20)
		_, err := c.CreateTopic(t.Context(), wire.CreateTopic{Name: "near", Parent: "orders", Partitions: 5})
		require.NoError(t, err)
		for _, payload := range []string{"\xff\x00", "<text>\n", ` {"a": 1} `, `null`} {
			p.source.produce("orders", "", payload)
			p.source.produce("orders", "\xfe", payload)
		}
		run("near", compare.Equal, 8)
		p.target.produce("orders", "", `null`)
		require.EqualValues(t, 1, run("orders-dr", compare.Equal, 28)[compare.Doubled])

		_, err = c.Pause(t.Context(), "orders", "orders-dr", "")
		require.NoError(t, err)
		time.Sleep(time.Second)
		p.produce(20, 25)
		require.EqualValues(t, 5, run("orders-dr", compare.Behind, 33)[compare.Pending])

		require.NoError(t, p.target.client().DeleteTopic(t.Context(), "orders", false))
		p.target.create("orders")
		_, err = c.Resume(t.Context(), "orders", "orders-dr", true)
		require.NoError(t, err)
		require.EqualValues(t, 28, run("orders-dr", compare.Different, 33)[compare.Missing])
	})
}
