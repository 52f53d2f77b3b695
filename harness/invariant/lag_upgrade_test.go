package invariant

import (
	"testing"

	"narad.example/harness/ledger"
)

func TestALagIsJudgedFromTheUpgradeOfItsNodeOn(t *testing.T) {
	upgraded := func(node string, at int64) func(*ledger.Scenario) {
		return func(s *ledger.Scenario) {
			s.Wire[2].At, s.Wire[2].Done = 20_000, 20_001
			s.Samples = []ledger.Sample{{Asked: 10_000, At: 10_000, Node: "source-1", Parent: "orders", Child: "orders-to-b", LagComplete: true}}
			s.Faults = []ledger.Fault{{Kind: "upgrade", On: node, Start: at, End: at + 1000}}
		}
	}
	expectEach(t, lagTrue, rested,
		given{ledger.Pass, "0 looks", upgraded("source-1", 15_000)},
		given{ledger.Fail, "shows lag 0, and 2", upgraded("source-1", 5000)},
		given{ledger.Fail, "shows lag 0, and 2", upgraded("source-2", 15_000)},
	)
}
