package invariant

import (
	"testing"

	"github.com/stretchr/testify/require"

	"narad.example/harness/ledger"
)

const resentSeries = `narad_remote_resent_records_total{remote="b"}`

func twice(n int) *ledger.Scenario {
	s := hand(n)
	again := s.Wire[1]
	again.Seq = 100
	s.Wire = append(s.Wire, again)
	return s
}

// covers: duplicates-are-explained
func TestDuplicates(t *testing.T) {
	expect(t, duplicates, hand(6), ledger.Pass, "b: 0 copies too many, 0 explained")
	expect(t, duplicates, twice(6), ledger.Fail, "2 copies too many through remote b, 0 are explained")
	held := func(s *ledger.Scenario, records ...int) { // twice by the parent
		for _, i := range records {
			r := s.Parent[i]
			r.Offset += 10
			s.Parent = append(s.Parent, r)
		}
	}
	expectEach(t, duplicates, func() *ledger.Scenario { return twice(6) },
		given{ledger.Pass, "2 copies too many, 2 explained", func(s *ledger.Scenario) { s.Samples[3].Metrics[resentSeries], s.Wire[1].Sent = 2, false }},
		// Another remote's resends explain nothing.
		given{ledger.Fail, "0 are explained", func(s *ledger.Scenario) { s.Samples[3].Metrics[`narad_remote_resent_records_total{remote="c"}`] = 2 }},
		// One that the parent holds twice and that was sent once, or one that is missing, does not hide another one that is there twice.
		given{ledger.Fail, "2 copies too many", func(s *ledger.Scenario) { held(s, 0, 1) }},
		given{ledger.Fail, "2 copies too many", func(s *ledger.Scenario) { s.Wire = s.Wire[1:] }},
		// The parent holds it twice, so two copies are owed, and a later attach that starts lower owes its range again.
		given{ledger.Pass, "", func(s *ledger.Scenario) { held(s, 2, 3) }},
		given{ledger.Pass, "", func(s *ledger.Scenario) {
			late := s.Facts.Links[0]
			late.Epoch, late.StartOffsets = "e2", []int64{2}
			s.Facts.Links = append(s.Facts.Links, late)
		}},
		given{ledger.Inconclusive, "no node's metrics were read", func(s *ledger.Scenario) { s.Samples, s.Wire = nil, s.Wire[:3] }},
		given{ledger.Inconclusive, "no record was accepted", func(s *ledger.Scenario) { s.Wire = nil }},
	)
}

// covers: duplicates-are-explained
func TestDuplicatesAfterADeath(t *testing.T) {
	s := twice(6)
	s.Facts.Deaths = []ledger.Death{{Node: "source-1", At: 30, Asked: true, Cursors: 1}}
	expect(t, duplicates, s, ledger.Pass, "1000 explained")

	s = twice(6)
	s.Facts.Deaths = []ledger.Death{{Node: "source-1", At: 30, Asked: true}}
	expect(t, duplicates, s, ledger.Fail, "0 are explained")

	s.Facts.Deaths[0].Asked = false // what it sent since the last sample
	expect(t, duplicates, s, ledger.Pass, "")

	// A counter that begins again after a restart goes on from what it was.
	s = twice(6)
	s.Wire[1].Sent = false
	more := s.Samples[3]
	s.Samples[3].Metrics = map[string]float64{resentSeries: 1}
	more.Metrics = map[string]float64{resentSeries: 1}
	zero := more
	zero.Metrics = map[string]float64{resentSeries: 0}
	s.Samples = append(s.Samples, zero, more)
	expect(t, duplicates, s, ledger.Pass, "2 explained")
}

// covers: duplicates-are-explained, resends-only-what-is-missing, cursor-moves-along
func TestDuplicatesAfterAGracefulStop(t *testing.T) {
	stopped := func(change func(first *ledger.WireRequest)) *ledger.Scenario {
		s := twice(6)
		s.Facts.Deaths = []ledger.Death{{Node: "source-1", At: 24, Asked: true, Graceful: true, Cursors: 1, LastSample: 20}}
		s.Faults = []ledger.Fault{{Kind: "stop", On: "source-1", Start: 24, End: 3000}}
		last := &s.Wire[len(s.Wire)-1]
		last.At, last.Done = 3100, 3101
		change(&s.Wire[1])
		return s
	}
	expect(t, duplicates, stopped(func(*ledger.WireRequest) {}), ledger.Fail, "2 copies too many through remote b, 0 are explained")
	expect(t, duplicates, stopped(func(*ledger.WireRequest) {}), ledger.Fail, "came again in request 100")
	expect(t, duplicates, stopped(func(r *ledger.WireRequest) { r.Sent = false }), ledger.Pass, "2 explained")
	expect(t, duplicates, stopped(func(r *ledger.WireRequest) { r.Doubt = true }), ledger.Pass, "2 explained")
	expect(t, duplicates, stopped(func(r *ledger.WireRequest) { r.Done = 24 + stopWait }), ledger.Pass, "2 explained")
	// What failed before the counters were read is in them.
	expect(t, duplicates, stopped(func(r *ledger.WireRequest) { r.Sent, r.At, r.Done = false, 1, 19 }), ledger.Fail, "0 are explained")
	// What began after the stop was not cut by it.
	late := func(r *ledger.WireRequest) { r.Sent, r.At, r.Done = false, 6000, 6001 }
	expect(t, duplicates, stopped(late), ledger.Fail, "0 are explained")
	slow := stopped(late)
	slow.Facts.Deaths[0].Ended = 6500
	expect(t, duplicates, slow, ledger.Pass, "2 explained")
}

// A stop that logs its count is taken at its word: what it cut and did not count explains nothing.
// covers: duplicates-are-explained, duplicate-never-a-gap
func TestDuplicatesAfterAStopThatLoggedItsCount(t *testing.T) {
	stopped := func(read float64, logged int64) *ledger.Scenario {
		s := twice(6)
		s.Samples = []ledger.Sample{s.Samples[0], s.Samples[1], {Node: "source-1", At: 20, Metrics: map[string]float64{resentSeries: read}}}
		s.Wire[1].Sent = false
		s.Facts.Deaths = []ledger.Death{{Node: "source-1", At: 24, Ended: 3000, Asked: true, Graceful: true, Cursors: 1, LastSample: 20}}
		s.Facts.Resent = []ledger.Resent{{Node: "source-1", At: 2999, Remote: "b", Records: logged}, {Node: "source-1", At: 2999, Remote: "c", Records: 90}}
		return s
	}
	expect(t, duplicates, stopped(0, 2), ledger.Pass, "2 copies too many, 2 explained")
	expect(t, duplicates, stopped(1, 2), ledger.Pass, "2 copies too many, 2 explained") // of them one was in the metrics
	expect(t, duplicates, stopped(0, 0), ledger.Fail, "2 copies too many through remote b, 0 are explained")
	expect(t, duplicates, stopped(1, 1), ledger.Fail, "2 copies too many through remote b, 1 are explained")
	other := stopped(0, 2)
	other.Facts.Resent[0].Node = "source-2"
	expect(t, duplicates, other, ledger.Fail, "0 are explained")
	unasked := stopped(0, 2) // the end of a run, after which nothing comes again
	unasked.Facts.Deaths = nil
	expect(t, duplicates, unasked, ledger.Fail, "0 are explained")
}

func TestCounterAcrossRestarts(t *testing.T) {
	s := hand(2)
	s.Samples = nil
	for _, v := range []float64{3, 3, 2, 4} {
		s.Samples = append(s.Samples, ledger.Sample{Node: "source-1", Metrics: map[string]float64{resentSeries: v}})
	}
	s.Samples = append(s.Samples, ledger.Sample{Node: "source-2", Metrics: map[string]float64{resentSeries: 10, `narad_remote_resent_records_total_other{remote="b"}`: 99}})
	total, sampled := counter(s, resentName, "remote", "b")
	require.True(t, sampled)
	require.InDelta(t, 17, total, 0)

	// What a new process has counted as high as the one before it, or higher, is told by the death between them.
	s.Samples = nil
	for i, v := range []float64{4, 4, 6} {
		s.Samples = append(s.Samples, ledger.Sample{Node: "source-1", At: int64(10 * (i + 1)), Metrics: map[string]float64{resentSeries: v}})
	}
	s.Facts.Deaths = []ledger.Death{{Node: "source-1", At: 10}, {Node: "source-1", At: 25}, {Node: "source-2", At: 15}}
	total, _ = counter(s, resentName, "remote", "b")
	require.InDelta(t, 14, total, 0)

	// What a dying process still tells is its own, and not that of the next one.
	s.Facts.Deaths = []ledger.Death{{Node: "source-1", At: 5, Ended: 15}}
	total, _ = counter(s, resentName, "remote", "b")
	require.InDelta(t, 10, total, 0)
}

// covers: duplicates-are-explained, duplicate-never-a-gap
func TestARecordThatWasAnsweredInPeaceDoesNotComeAgain(t *testing.T) {
	counted := func() *ledger.Scenario {
		s := twice(6)
		s.Samples[3].Metrics[resentSeries] = 2 // enough by number
		s.Wire[len(s.Wire)-1].At, s.Wire[len(s.Wire)-1].Done = 40_000, 40_001
		return s
	}
	expect(t, duplicates, counted(), ledger.Fail, "came again in request 100, although request 2 was answered 202")
	fault := func(f ledger.Fault) func(*ledger.Scenario) {
		return func(s *ledger.Scenario) { s.Faults = []ledger.Fault{f} }
	}
	latency := func(ms float64) func(*ledger.Scenario) {
		return fault(ledger.Fault{Kind: "latency", On: "source>target", End: 9000, Evidence: map[string]any{"attributes": map[string]any{"latency": ms}}})
	}
	killed := func(sent int64) func(*ledger.Scenario) {
		return func(s *ledger.Scenario) {
			s.Faults = []ledger.Fault{{Kind: "kill", On: "source-2", Start: 7000, End: 20_000}}
			s.Facts.Deaths = []ledger.Death{{Node: "source-2", At: 7000, Asked: true, Cursors: 1}}
			s.Wire[1].At, s.Wire[1].Done = sent, sent+1
		}
	}
	parked := func(at int64) func(*ledger.Scenario) {
		return func(s *ledger.Scenario) { s.Wire[len(s.Wire)-1].At, s.Wire[len(s.Wire)-1].Sent = at, false }
	}
	expectEach(t, duplicates, counted,
		given{ledger.Pass, "", func(s *ledger.Scenario) { s.Wire[1].Sent = false }},
		given{ledger.Pass, "", func(s *ledger.Scenario) { s.Wire[1].Doubt = true }},
		given{ledger.Pass, "", func(s *ledger.Scenario) { s.Wire[1].Done += 1000 }},
		given{ledger.Pass, "", fault(ledger.Fault{On: "source>target", Start: 1000, End: 2000})},
		given{ledger.Fail, "came again", fault(ledger.Fault{On: "target-1", Start: 1000, End: 2000})},
		given{ledger.Fail, "came again", fault(ledger.Fault{On: "source>target", Start: 9000, End: 9500})},
		given{ledger.Pass, "", func(s *ledger.Scenario) { s.Facts.Deaths = []ledger.Death{{Node: "source-1", At: 3000, Cursors: 1}} }},
		// While one node of a source is dead the others have no reason to send anything again, nor has anybody behind answers that are a little late.
		given{ledger.Fail, "came again", killed(12_000)},
		given{ledger.Pass, "", killed(7150)}, // the first copy was on its way when its sender died
		given{ledger.Fail, "came again", latency(300)},
		given{ledger.Pass, "", latency(30_000)},
		// What lay in a frozen target's buffers is accepted after its resend; a doubtful one that began after it explains nothing.
		given{ledger.Pass, "", parked(0)},
		given{ledger.Fail, "came again", parked(40_000)},
		// A cursor whose file rots begins again, however long ago its records were accepted.
		given{ledger.Pass, "", fault(ledger.Fault{Kind: "bit_flip", On: "source-1", Start: 9000, End: 9500})},
		given{ledger.Fail, "came again", fault(ledger.Fault{Kind: "slow_fsync", On: "source-1", Start: 9000, End: 9500})},
	)
}

// covers: duplicates-are-explained
func TestWhatWasNotReadOfAParentIsNoDuplicate(t *testing.T) {
	s := hand(20)
	s.Parent, s.Facts.Parents = s.Parent[:5], nil
	expect(t, duplicates, s, ledger.Inconclusive, "was not read to its end")
}
