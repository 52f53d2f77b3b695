package invariant

import (
	"testing"

	"github.com/stretchr/testify/require"

	"narad.example/harness/ledger"
)

func TestCountersThatGoWithWhatTheyCount(t *testing.T) {
	const dropped, gone = "narad_fanout_child_dropped_messages", -1
	for _, c := range []struct {
		name       string
		values     []float64
		is         string
		wholeUntil int64
	}{
		{dropped, []float64{gone, 2, 5}, "== 5", ever},
		{dropped, []float64{0, 2, gone}, "== 2", 1},
		{dropped, []float64{0, 2, gone, 5}, "== 7", 1},
		{"narad_storage_fsync_duration_seconds_count", []float64{4, gone}, "== 4", 0},
		{resentName, []float64{0, 2, gone, 5}, "== 5", ever},
		{"narad_topics_total", []float64{3, 2}, "== 2", ever},
	} {
		s := hand(4)
		s.Samples, s.Facts.Expect.Metrics = nil, map[string]string{c.name: c.is}
		for at, v := range c.values {
			page := map[string]float64{"narad_ingress_wal_failed": 0}
			if v != gone {
				page[c.name] = v
			}
			s.Samples = append(s.Samples, ledger.Sample{At: int64(at), Node: "source-1", Metrics: page})
		}
		expect(t, metrics, s, ledger.Pass, c.is)
		_, wholeUntil := followCounter(s, c.name, "", "")
		require.Equal(t, c.wholeUntil, wholeUntil, "%v", c)
	}

	deleted := failing(0, nil)
	deleted.Samples = append(deleted.Samples, ledger.Sample{At: 50_000, Node: "source-1", Metrics: map[string]float64{"narad_ingress_wal_failed": 0}})
	expect(t, resent, deleted, ledger.Pass, "0 counted, 0 to 2")
}
