package invariant

import (
	"net/http"
	"testing"

	"narad.example/harness/ledger"
)

// rested is a run of six records in virtual time, with what its one node shows at the end.
func rested() *ledger.Scenario {
	s := six()
	s.Facts.Virtual, s.Facts.Sources = true, 1
	s.Facts.Consumed = []ledger.Consumed{{Topic: "orders", Over: true}}
	s.Facts.Rest = []ledger.Rest{{Node: "source-1", Topics: map[string]int{"orders": 1, "orders-to-b": 0}, Metrics: map[string]float64{
		`narad_raft_state{state="leader"}`: 1, `narad_partitions_total`: 1, `narad_fanout_lag_messages{child="orders-to-b"}`: 0,
		`narad_messages_produced_total{topic="orders"}`: 6, `narad_fanout_committed_total{child="orders-to-b"}`: 6, `narad_remote_requests_total{code="202"}`: 3,
	}}}
	return s
}

func metric(series string, value float64) func(*ledger.Scenario) {
	return func(s *ledger.Scenario) { s.Facts.Rest[0].Metrics[series] = value }
}

// underFault is a change in a run whose source was killed.
func underFault(change func(*ledger.Scenario)) func(*ledger.Scenario) {
	return func(s *ledger.Scenario) {
		s.Faults = []ledger.Fault{{Kind: "kill", On: "source-1", End: 1000}}
		change(s)
	}
}

func TestAtRest(t *testing.T) {
	expectEach(t, atRest, rested,
		given{ledger.Pass, "1 node", metric(`narad_fanout_remote_state{child="orders-to-b",state="running"}`, 1)},
		given{ledger.Fail, "everything has arrived", metric(`narad_fanout_remote_state{child="orders-to-b",state="throttled"}`, 1)},
		given{ledger.Fail, "everything has arrived", metric(`narad_remote_held_bytes`, 7)},
		given{ledger.Fail, "everything has arrived", metric(`narad_remote_gate_backoff_seconds{remote="b"}`, 0.5)},
		given{ledger.Pass, "", metric(`narad_remote_gate_backoff_seconds{remote="unused"}`, 0.5)},
		given{ledger.Fail, "every record is acked", metric(`narad_inflight_size{topic="orders"}`, 1)},
		given{ledger.Fail, "bills is gone", metric(`narad_consumer_lag_messages{topic="bills"}`, 0)},
		given{ledger.Fail, "nothing is left to do", metric(`narad_moves_blocked{reason="target_dead"}`, 1)},
		given{ledger.Fail, "2 cursors for the 1 partitions", metric(`narad_fanout_lag_messages{child="orders-to-b",partition="1"}`, 0)},
		given{ledger.Fail, "no disk was broken", metric(`narad_ingress_wal_failed`, 1)},
		given{ledger.Fail, "own 2 partitions", metric(`narad_partitions_total`, 2)},
		given{ledger.Fail, "0 leaders", metric(`narad_raft_state{state="leader"}`, 0)},
		given{ledger.Fail, "source-2 lists map[]", func(s *ledger.Scenario) { s.Facts.Rest = append(s.Facts.Rest, ledger.Rest{Node: "source-2"}) }},
	)
}

func TestCounters(t *testing.T) {
	expectEach(t, counters, rested,
		given{ledger.Pass, "counts", metric(`narad_messages_produced_total{topic="bills"}`, 7)},
		given{ledger.Fail, "is 7, and the harness saw at most 6", metric(`narad_messages_produced_total{topic="orders"}`, 7)},
		given{ledger.Pass, "0 counts", underFault(metric(`narad_messages_produced_total{topic="orders"}`, 7))},
		given{ledger.Fail, "at least 6", metric(`narad_fanout_committed_total{child="orders-to-b"}`, 5)},
		given{ledger.Fail, "narad_bytes_produced_total", func(s *ledger.Scenario) { s.Operations[0].Bytes = 9 }},
		given{ledger.Fail, "at least 3", metric(`narad_remote_requests_total{code="202"}`, 2)},
		given{ledger.Fail, "at most 0", metric(`narad_nack_total{topic="orders"}`, 1)},
		given{ledger.Fail, "narad_messages_consumed_total", func(s *ledger.Scenario) { s.Leases = []ledger.Lease{{Topic: "orders", What: ledger.Lent}} }},
	)
}

// covers: losses-are-told
func TestLosses(t *testing.T) {
	dropped := func(told, oldest int64) func(*ledger.Scenario) { // of offsets 0 to 2, two never arrived
		return func(s *ledger.Scenario) {
			s.Wire, s.Facts.Oldest = s.Wire[1:], map[string][]int64{"orders": {oldest}}
			s.Facts.Drops = []ledger.Drop{{Parent: "orders", Child: "orders-to-b", To: 2, Records: told}}
		}
	}
	skipped := func(status int, at string) func(*ledger.Scenario) {
		return func(s *ledger.Scenario) {
			s.Facts.Links[0].Skip = map[string][]int64{"0": {3}}
			s.Operations = append(s.Operations, ledger.Operation{Action: "remote_child.skip", Target: "orders/orders-to-b", Status: status, Changed: []string{at}})
		}
	}
	started := func(from string, at, offset int64) func(*ledger.Scenario) {
		return func(s *ledger.Scenario) {
			l := &s.Facts.Links[0]
			l.From, l.AttachedAt, l.AnsweredAt, l.StartOffsets = from, at, at, []int64{offset}
			s.Leases = []ledger.Lease{{Topic: "orders", What: ledger.Acked}}
		}
	}
	expectEach(t, losses, rested,
		given{ledger.Pass, "1 dropped range", dropped(2, 3)},
		given{ledger.Fail, "dropped 1 records, and 2", dropped(1, 3)},
		given{ledger.Fail, "dropped 3 records, and 2", dropped(3, 3)},
		given{ledger.Fail, "still holds all from offset 2", dropped(2, 2)},
		given{ledger.Pass, "", skipped(http.StatusOK, "0/3")},
		given{ledger.Fail, "nobody asked", skipped(http.StatusOK, "0/2")},
		given{ledger.Fail, "nobody asked", skipped(http.StatusConflict, "0/3")},
		given{ledger.Pass, "", started("attach", 15, 2)},
		given{ledger.Fail, "starts behind " + id(2), started("attach", 15, 3)},
		given{ledger.Fail, "starts before " + id(5), started("attach", 5000, 5)},
		given{ledger.Fail, "starts behind " + id(0), started("earliest", 15, 1)},
		given{ledger.Pass, "", started("unconsumed", 15, 1)},
		given{ledger.Fail, "starts behind " + id(1), started("unconsumed", 15, 2)},
	)
}

func TestLag(t *testing.T) {
	shown := func(lag, gauge, age int64) func(*ledger.Scenario) { // while two records have waited for 10 s
		return func(s *ledger.Scenario) {
			s.Wire[2].At, s.Wire[2].Done = 20_000, 20_001
			s.Samples = []ledger.Sample{{Asked: 10_000, At: 10_000, Parent: "orders", Child: "orders-to-b", LagComplete: true, Lag: lag, LagGauge: gauge, LagMS: age}}
		}
	}
	expectEach(t, lagTrue, rested,
		given{ledger.Pass, "1 look", shown(2, 2, 9960)},
		given{ledger.Fail, "shows lag 1, and 2", shown(1, 2, 9960)},
		given{ledger.Fail, "no more than 6", shown(7, 2, 9960)},
		given{ledger.Pass, "", underFault(shown(7, 0, 0))},
		given{ledger.Fail, "narad_fanout_lag_messages 1", shown(2, 1, 9960)},
		given{ledger.Fail, "has waited since", shown(2, 2, 5000)},
		given{ledger.Fail, "nothing waited", shown(2, 2, 15_000)},
		given{ledger.Fail, "later shows lag 0, and lacked 1", func(s *ledger.Scenario) {
			s.Facts.Children = []ledger.Child{{Topic: "later", Parent: "orders"}}
			s.Parent = append(s.Parent, ledger.Stored{Topic: "later", ID: id(0), TimestampS: 10}, ledger.Stored{Topic: "later", ID: id(1), TimestampS: 11})
			s.Samples = []ledger.Sample{{Asked: 10_000, At: 10_000, LocalLags: map[string]int64{"later": 0}}}
		}},
		given{ledger.Pass, "0 looks", func(s *ledger.Scenario) { shown(0, 0, 0)(s); s.Samples[0].LagComplete = false }},
	)
}

func TestPlaced(t *testing.T) {
	apart := func(s *ledger.Scenario) { s.Parent[3].Partition = 1 }
	expectEach(t, placed, rested,
		given{ledger.Fail, "others of its key in 0", apart},
		given{ledger.Fail, "others of its key in 0", underFault(apart)},
		given{ledger.Pass, "6 records", underFault(func(s *ledger.Scenario) { apart(s); s.Faults[0].End = 20_000 })},
		given{ledger.Pass, "6 records", underFault(func(s *ledger.Scenario) { apart(s); s.Faults[0].Kind = "full" })},
		given{ledger.Pass, "6 records", underFault(func(s *ledger.Scenario) { apart(s); s.Operations[0].Bytes = 32 << 20 })},
		given{ledger.Fail, "is twice", func(s *ledger.Scenario) { s.Parent = append(s.Parent, s.Parent[0]) }},
		given{ledger.Fail, "refused with 429", underFault(func(s *ledger.Scenario) { s.Operations[0].Status = http.StatusTooManyRequests })},
		given{ledger.Fail, "is in bills", func(s *ledger.Scenario) { s.Parent[0].Topic = "bills" }},
	)
}

// covers: metadata-agrees
func TestChurn(t *testing.T) {
	answered := func(got string, open bool) func(*ledger.Scenario) {
		return func(s *ledger.Scenario) {
			s.Facts.Churn = []ledger.Trial{{Topic: "churn-1", Want: "404", Got: got, Open: open}}
		}
	}
	expectEach(t, churned, rested,
		given{ledger.Pass, "1 request", answered("404", false)},
		given{ledger.Fail, "answered 200", underFault(answered("200", false))},
		given{ledger.Fail, "answered 503", answered("503", true)},
		given{ledger.Pass, "1 round cut short", underFault(answered("503", true))},
		given{ledger.Fail, "lists it at the end", func(s *ledger.Scenario) {
			s.Operations = []ledger.Operation{{Kind: ledger.KindAside, Action: "topic.delete", Target: "orders", Outcome: ledger.Acknowledged}}
		}},
	)
}

// covers: queue-semantics
func TestFlowing(t *testing.T) {
	then := func(events ...ledger.Lease) func(*ledger.Scenario) {
		return func(s *ledger.Scenario) {
			s.Facts.Virtual, s.Leases = true, consumed(append(events, lent(9000))...).Leases
		}
	}
	nothing := func(at int64) ledger.Lease { return settled(at, ledger.Nothing, 0) }
	expectEach(t, flowing, func() *ledger.Scenario { return consumed() },
		given{ledger.Pass, "2 leases", then(nothing(4000))},
		given{ledger.Fail, "free from 5.1s", then(nothing(7000))},
		given{ledger.Fail, "free from 5.1s", then(nothing(8995))}, // and the next consume got it at once
		given{ledger.Pass, "", underFault(then(nothing(7000)))},
		given{ledger.Pass, "", then(settled(3000, ledger.Extended, http.StatusNoContent), nothing(7000))},
		given{ledger.Fail, "free from 505ms", then(settled(500, ledger.Returned, http.StatusNoContent), nothing(4000))},
		given{ledger.Fail, "lent at 9.005s", func(s *ledger.Scenario) { // for the first time
			then(nothing(4000))(s)
			s.Leases, s.Operations[0].Topic = s.Leases[1:], "orders"
		}},
	)
}
