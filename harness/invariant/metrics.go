package invariant

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"narad.example/harness/ledger"
)

// NameMetrics compares, as the scenario asks, the sum of a metric over all nodes and series at the end. A counter is summed across restarts and
// deletions; a metric of which no series was seen is 0.
const NameMetrics = "metrics as expected"

var metrics = judge{
	name:    NameMetrics,
	promise: "metrics are as the scenario expects",
	fails:   missedExpectation,
	needs:   []string{ledger.FactsName, ledger.LinksName},
	judge: func(s *ledger.Scenario, f *finding) {
		var looked []string
		for _, name := range slices.Sorted(maps.Keys(s.Facts.Expect.Metrics)) {
			want := s.Facts.Expect.Metrics[name]
			value, sampled := counter(s, name, "", "")
			if !isCounter(name) {
				value = gauge(s, name)
			}
			if !sampled {
				f.lack("%s", unread(s))
			} else {
				f.compare(s, &expected{
					field: ledger.FieldMetrics + name, n: value, is: want, counts: strings.HasSuffix(name, "_total"), says: fmt.Sprintf("%s is %v", name, value),
				})
			}
			looked = append(looked, fmt.Sprintf("%s %s (%v)", name, want, value))
		}
		f.looked = strings.Join(looked, ", ")
		if len(looked) == 0 {
			f.looked = "the scenario asks for none"
		}
	},
}

// isCounter matches the names of counters and of the parts of histograms. Two gauges end in _total too.
func isCounter(name string) bool {
	return counterEnding.MatchString(name) && name != "narad_topics_total" && name != "narad_partitions_total"
}

var counterEnding = regexp.MustCompile(`_(total|dropped_messages|bucket|sum|count)$`)

// counter sums a counter over all nodes and all series in which label has value ("" for any series). It says whether every node's metrics were read.
func counter(s *ledger.Scenario, name, label, value string) (total float64, sampled bool) {
	total, _ = followCounter(s, name, label, value)
	return total, unread(s) == ""
}

// followCounter sums the increases. A series counts from zero again when its value falls, behind a death, and when it comes back after it went with
// its topic, child or remote; only that of resent records comes back as it was. What a series counted between its last sample and its end nobody
// saw: wholeUntil is the first such sample, ever when there is none.
func followCounter(s *ledger.Scenario, name, label, value string) (total float64, wholeUntil int64) {
	type reading struct {
		at    int64
		value float64
		gone  bool
	}
	type ofNode struct{ node, series string }
	last := map[ofNode]*reading{}
	wholeUntil = ever
	for sm := range metricsOf(s) {
		for key, r := range last {
			if _, shown := sm.Metrics[key.series]; !shown && key.node == sm.Node && !died(s, sm.Node, r.at, sm.At) {
				r.gone = true
			}
		}
		for series, v := range sm.Metrics {
			if !isSeries(series, name, label, value) {
				continue
			}
			key := ofNode{sm.Node, series}
			switch before := last[key]; {
			case before == nil:
			case v >= before.value && !died(s, sm.Node, before.at, sm.At) && (!before.gone || name == resentName):
				total -= before.value
			case before.gone:
				wholeUntil = min(wholeUntil, before.at)
			}
			total += v
			last[key] = &reading{at: sm.At, value: v}
		}
	}
	for _, r := range last {
		if r.gone {
			wholeUntil = min(wholeUntil, r.at)
		}
	}
	return total, wholeUntil
}

// gauge sums the last value of every series.
func gauge(s *ledger.Scenario, name string) float64 {
	last := map[string]float64{}
	for sm := range metricsOf(s) {
		for series := range last {
			if strings.HasPrefix(series, sm.Node+" ") {
				delete(last, series) // a series that is gone counts no more
			}
		}
		for series, v := range sm.Metrics {
			if isSeries(series, name, "", "") {
				last[sm.Node+" "+series] = v
			}
		}
	}
	var sum float64
	for _, v := range last {
		sum += v
	}
	return sum
}
