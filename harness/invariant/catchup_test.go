package invariant

import (
	"testing"

	"narad.example/harness/ledger"
)

// covers: metadata-agrees
func TestAMemberThatWasCutOffCatchesUp(t *testing.T) {
	for _, c := range []struct {
		got           string
		other         ledger.Fault
		verdict, says string
	}{
		{"401", ledger.Fault{}, ledger.Pass, "1 answer after a cut"},
		{"202", ledger.Fault{}, ledger.Fail, "a deleted user: source-3 answers 202 instead of 401"},
		{"202", ledger.Fault{Kind: "kill", On: "source-3", Start: 1000, End: 2000}, ledger.Fail, "answers 202"},
		{"", ledger.Fault{}, ledger.Inconclusive, "gave no answer"},
		{"401", ledger.Fault{Kind: "kill", On: "source-3", Start: 6000, End: 7000}, ledger.Inconclusive, "as the same process"},
		{"202", ledger.Fault{Kind: "part", Start: 16_000, End: 50_000}, ledger.Inconclusive, "another fault came"},
	} {
		s := hand(1)
		s.Faults = []ledger.Fault{{Name: "the cut", Kind: "part", Start: 5000, End: 15_000}, c.other}
		s.Facts.CatchUps = []ledger.CatchUp{{Fault: "the cut", Node: "source-3", What: "a deleted user", Want: "401", Got: c.got, At: 45_000}}
		expect(t, catchUp, s, c.verdict, c.says)
	}
}
