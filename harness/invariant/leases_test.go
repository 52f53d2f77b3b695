package invariant

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"narad.example/harness/ledger"
)

// consumed is a run in which one record was lent at 100 ms for 5 s, with what came after that.
func consumed(after ...ledger.Lease) *ledger.Scenario {
	s := &ledger.Scenario{
		Facts:      ledger.Facts{Consumed: []ledger.Consumed{{Topic: "orders", Lease: 5000, Over: true}}},
		Operations: []ledger.Operation{{Kind: ledger.KindProduce, ID: "a", Payload: "sum"}},
		Parent:     []ledger.Stored{{Topic: "orders", ID: "a"}},
	}
	held := int64(0)
	for i, e := range append([]ledger.Lease{{At: 90, Done: 100, What: ledger.Lent}}, after...) {
		e.Topic, e.ID, e.Began, e.Ended = "orders", "a", int64(2*i+1), int64(2*i+2)
		if e.What == ledger.Lent && e.Payload == "" {
			e.Payload = "sum"
		}
		if e.What == ledger.Lent {
			held = e.Ended
		} else if e.Lent = held; e.Status == http.StatusGone {
			e.Lent = 2 // of the first lease
		}
		s.Leases = append(s.Leases, e)
	}
	return s
}

func lent(at int64) ledger.Lease { return ledger.Lease{At: at, Done: at + 5, What: ledger.Lent} }

func settled(at int64, what string, status int) ledger.Lease {
	return ledger.Lease{At: at, Done: at + 5, What: what, Status: status}
}

// covers: queue-semantics
func TestLeases(t *testing.T) {
	died := func(graceful bool) func(*ledger.Scenario) {
		return func(s *ledger.Scenario) { s.Facts.Deaths = []ledger.Death{{At: 900, Ended: 950, Graceful: graceful}} }
	}
	acked := settled(500, ledger.Acked, http.StatusNoContent)
	for name, c := range map[string]struct {
		run    *ledger.Scenario
		change func(*ledger.Scenario)
		want   string // the judge that fails
	}{
		"acked":                      {run: consumed(acked)},
		"lent again after its lease": {run: consumed(lent(5200), settled(5300, ledger.Acked, http.StatusNoContent))},
		"lent twice":                 {run: consumed(lent(4000), settled(5300, ledger.Acked, http.StatusNoContent)), want: NameLent},
		"lent twice, the node died":  {run: consumed(lent(4000), settled(5300, ledger.Acked, http.StatusNoContent)), change: died(false)},
		"returned":                   {run: consumed(settled(300, ledger.Returned, http.StatusNoContent), lent(400), acked)},
		"could not be returned":      {run: consumed(settled(300, ledger.Returned, http.StatusGone), lent(5300), settled(5400, ledger.Acked, 204)), want: NameSettled},
		"acked after its lease":      {run: consumed(settled(5200, ledger.Acked, http.StatusNoContent)), want: NameSettled},
		"extended":                   {run: consumed(settled(4000, ledger.Extended, http.StatusNoContent), lent(6000), settled(6100, ledger.Acked, 204)), want: NameLent},
		"other bytes":                {run: consumed(ledger.Lease{At: 6000, Done: 6001, What: ledger.Lent, Payload: "other"}, settled(6100, ledger.Acked, 204)), want: NameLent},
		"extended beside a death":    {run: consumed(settled(4000, ledger.Extended, http.StatusNoContent), settled(8000, ledger.Acked, 204)), change: died(false)},
		"back after the ack":         {run: consumed(acked, lent(9000)), want: NameAcked},
		"back after an ack too late": {run: consumed(settled(5200, ledger.Acked, http.StatusGone), lent(9000), settled(9100, ledger.Acked, 204))},
		"back, killed after the ack": {run: consumed(acked, lent(9000)), change: died(false)},
		"back, killed later":         {run: consumed(settled(200, ledger.Acked, 204), lent(9000)), change: func(s *ledger.Scenario) { s.Facts.Deaths = []ledger.Death{{At: 1900, Ended: 1950}} }, want: NameAcked},
		"back, a slow disk": {run: consumed(settled(200, ledger.Acked, 204), lent(9000)), change: func(s *ledger.Scenario) {
			s.Facts.Deaths, s.Faults = []ledger.Death{{At: 1900, Ended: 1950}}, []ledger.Fault{{Kind: "slow_fsync", On: "source-1", Start: 1, End: 1950}}
		}},
		"back, stopped after the ack": {run: consumed(acked, lent(9000)), change: died(true), want: NameAcked},
		"never lent": {run: consumed(acked), change: func(s *ledger.Scenario) {
			s.Parent = append(s.Parent, ledger.Stored{Topic: "orders", ID: "b", Offset: 1})
		}, want: NameEmptied},
		"never acked":                  {run: consumed(), want: NameEmptied},
		"an ack that nobody answered":  {run: consumed(settled(500, ledger.Acked, 0))},
		"an ack that may be done":      {run: consumed(settled(500, ledger.Acked, http.StatusBadGateway))},
		"gone after a refused ack":     {run: consumed(settled(500, ledger.Acked, http.StatusServiceUnavailable)), want: NameEmptied},
		"a topic without consumers":    {run: consumed(acked), change: func(s *ledger.Scenario) { s.Parent = append(s.Parent, ledger.Stored{Topic: "bills", ID: "b"}) }},
		"leases that nobody can read":  {run: consumed(), change: func(s *ledger.Scenario) { s.Problems = map[string]string{ledger.LeasesName: "absent"} }, want: "inconclusive " + NameEmptied},
		"a queue that nobody finished": {run: consumed(), change: func(s *ledger.Scenario) { s.Facts.Consumed[0].Over = false }, want: "inconclusive " + NameEmptied},
	} {
		t.Run(name, func(t *testing.T) {
			if c.change != nil {
				c.change(c.run)
			}
			for _, j := range []judge{lentOnce, leasesHold, ackedOnce, emptied} {
				want := ledger.Pass
				switch c.want {
				case j.name:
					want = ledger.Fail
				case "inconclusive " + j.name:
					want = ledger.Inconclusive
				}
				v := said(j, c.run)
				require.Equal(t, want, v.Verdict, "%s: %s", j.name, v.Says)
			}
		})
	}
}
