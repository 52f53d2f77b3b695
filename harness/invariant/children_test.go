package invariant

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"narad.example/harness/ledger"
)

// covers: local-children, delay-is-kept
func TestChildrenComplete(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*ledger.Scenario)
		want   string
	}{
		"all there":   {func(*ledger.Scenario) {}, ledger.Pass},
		"a copy more": {func(s *ledger.Scenario) { s.Parent = append(s.Parent, s.Parent[2]); s.Parent[4].Offset = 2 }, ledger.Pass},
		"a parent's copy": {func(s *ledger.Scenario) {
			again := s.Parent[0]
			again.Offset = 2
			s.Parent = slices.Insert(s.Parent, 2, again)
		}, ledger.Pass},
		"a copy in another partition came first": {func(s *ledger.Scenario) {
			s.Parent = append(s.Parent, s.Parent[1])
			s.Parent[4].Partition, s.Parent[2].Offset, s.Parent[3].Offset = 1, 1, 0
		}, ledger.Pass},
		"one lost":          {func(s *ledger.Scenario) { s.Parent = s.Parent[:3] }, ledger.Fail},
		"other bytes":       {func(s *ledger.Scenario) { s.Parent[3].Payload = "other" }, ledger.Fail},
		"another key":       {func(s *ledger.Scenario) { s.Parent[3].Key = "other" }, ledger.Fail},
		"another order":     {func(s *ledger.Scenario) { s.Parent[2].Offset, s.Parent[3].Offset = 1, 0 }, ledger.Fail},
		"too early":         {func(s *ledger.Scenario) { s.Parent[3].TimestampS = 105 }, ledger.Fail},
		"too late":          {func(s *ledger.Scenario) { s.Parent[3].TimestampS, s.Facts.Virtual = 114, true }, ledger.Fail},
		"a clock was wrong": {func(s *ledger.Scenario) { s.Parent[3].TimestampS, s.Faults = 105, []ledger.Fault{{Kind: "clock"}} }, ledger.Pass},
		"never drained":     {func(s *ledger.Scenario) { s.Parent, s.Facts.Phases.Drained = s.Parent[:3], 0 }, ledger.Inconclusive},
		"not read":          {func(s *ledger.Scenario) { s.Facts.Parents = []string{"orders"} }, ledger.Inconclusive},
	} {
		t.Run(name, func(t *testing.T) {
			s := &ledger.Scenario{Facts: ledger.Facts{
				Children: []ledger.Child{{Topic: "later", Parent: "orders", DelayMS: 10_000}}, Parents: []string{"orders", "later"}, Phases: ledger.Phases{Drained: 1},
			}}
			for _, topic := range []string{"orders", "later"} {
				at := map[string]int64{"orders": 100, "later": 110}[topic]
				s.Parent = append(s.Parent, ledger.Stored{Topic: topic, ID: "a", Key: "k", Payload: "1", TimestampS: at},
					ledger.Stored{Topic: topic, ID: "b", Key: "k", Payload: "2", TimestampS: at, Offset: 1})
			}
			c.change(s)
			v := said(childrenComplete, s)
			require.Equal(t, c.want, v.Verdict, v.Says)
		})
	}
}
