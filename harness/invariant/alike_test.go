package invariant

import (
	"testing"

	"narad.example/harness/ledger"
)

// covers: metadata-agrees
func TestAlike(t *testing.T) {
	answered := func(got, fault string, took int64) func(*ledger.Scenario) {
		return func(s *ledger.Scenario) {
			s.Facts.Churn = []ledger.Trial{{Round: 2000, At: 2100, Topic: "churn-1", Want: "403", Got: got, Open: got == "503", Roams: true}}
			s.Operations, s.Faults = []ledger.Operation{{Kind: ledger.KindAside, Done: took}}, nil
			if fault != "" {
				s.Faults = []ledger.Fault{{Kind: fault, On: "source-1", Start: 1, End: 3000}}
			}
		}
	}
	expectEach(t, alike, rested,
		given{ledger.Pass, "1 request, 0 of", answered("403", "", 5)},
		given{ledger.Fail, "answered 202", answered("202", "", 1000)},
		given{ledger.Fail, "answered 202", answered("202", "latency", 999)},
		given{ledger.Fail, "answered 503", answered("503", "latency", 999)},
		given{ledger.Pass, "1 of them", answered("202", "latency", 1000)},
		given{ledger.Pass, "1 of them", answered("202", "cut", 5)},
		given{ledger.Fail, "answered 404", answered("404", "cut", 1000)},
	)
}
