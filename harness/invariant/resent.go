package invariant

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"narad.example/harness/ledger"
)

const resentName = "narad_remote_resent_records_total"

// Times in ms around which the wire and a counter need not agree yet.
const (
	countSettle  = 2_000   // an answer is on its way, then it is counted
	countTimeout = 125_000 // nothing is heard until the request's time is over, the longest that a remote may have
)

// NameResent compares what the sources counted as resent with what taps and fakes saw. Each record of a request that certainly failed and may have
// landed was counted: a 408, a 5xx, a 2xx that commits nothing, no answer at all. What was counted beyond that is at most what else went wrong on the
// wire; that bound is judged only when nothing between source and tap could swallow a request unseen. A counter starts again with its process. What
// it counted between its last sample and a stop is in the log, and lost when the process was killed.
const NameResent = "resends counted"

var resent = judge{
	name:    NameResent,
	promise: "what was counted as resent is what failed on the wire",
	fails:   "the metric of resent records is wrong",
	needs:   []string{ledger.FactsName, ledger.WireName, ledger.LinksName, ledger.FaultsName},
	judge: func(s *ledger.Scenario, f *finding) {
		if !s.Facts.WireRead {
			f.lack("the wire was not read whole")
			return
		}
		remotes := topicsOf(s)
		if len(remotes) == 0 {
			f.lack("no link is known")
			return
		}
		shared := map[string]int{} // remotes that send to a topic
		for _, topics := range remotes {
			for topic := range topics {
				shared[topic]++
			}
		}
		unseen := swallowed(s)
		unknown := uncounted(s)
		deaf := pausedSources(s)
		var looked []string
		for remote, topics := range remotes {
			counted, sampled := countedResent(s, remote)
			if !sampled {
				f.lack("%s", unread(s))
				continue
			}
			_, wholeUntil := followCounter(s, resentName, "remote", remote)
			var least, most int64
			for i := range s.Wire {
				r := &s.Wire[i]
				if !topics[r.Topic] {
					continue
				}
				most += mayCount(s, r, deaf)
				if shared[r.Topic] == 1 && certainlyCounts(r) && !unknown(r) && r.Done < wholeUntil-countTimeout {
					least += int64(len(r.Records))
				}
			}
			bound := fmt.Sprintf("%d to %d", least, most)
			switch {
			case counted < least:
				f.breaks("remote "+remote, "remote %s counted %d records as resent, requests with %d failed on the wire", remote, counted, least)
			case unseen != "":
				bound = fmt.Sprintf("%d at least (%s may have swallowed requests)", least, unseen)
			case counted > most:
				f.breaks("remote "+remote, "remote %s counted %d records as resent, requests with %d at most went wrong on the wire", remote, counted, most)
			}
			looked = append(looked, fmt.Sprintf("%s: %d counted, %s on the wire", remote, counted, bound))
		}
		slices.Sort(looked)
		f.looked = strings.Join(looked, "; ")
	},
}

// countedResent is how many records the sources counted as resent for a remote, or for all when it is "": what their metrics said, and what they
// logged at their stops beyond that. It says whether every node's metrics were read.
func countedResent(s *ledger.Scenario, remote string) (records int64, sampled bool) {
	label := ""
	if remote != "" {
		label = "remote"
	}
	total, sampled := counter(s, resentName, label, remote)
	records = int64(total)
	for i := range s.Facts.Deaths {
		for _, r := range lastCounts(s, &s.Facts.Deaths[i]) {
			if remote == "" || r.Remote == remote {
				records += max(0, r.Records-readBefore(s, r))
			}
		}
	}
	return records, sampled
}

// toldAtStop tells whether a node that was stopped logged what it had counted.
func toldAtStop(s *ledger.Scenario, d *ledger.Death) bool { return len(lastCounts(s, d)) > 0 }

// lastCounts are what a node logged at a stop, one for each remote.
func lastCounts(s *ledger.Scenario, d *ledger.Death) (out []ledger.Resent) {
	for _, r := range s.Facts.Resent {
		if d.Graceful && r.Node == d.Node && r.At >= d.At && r.At <= d.Over() {
			out = append(out, r)
		}
	}
	return out
}

// readBefore is what the metrics of the same process said last.
func readBefore(s *ledger.Scenario, r ledger.Resent) int64 {
	last := lastRead(s, r.Node, r.At)
	if died(s, r.Node, last.At, r.At) {
		return 0
	}
	var value float64
	for series, v := range last.Metrics {
		if isSeries(series, resentName, "remote", r.Remote) {
			value = max(value, v)
		}
	}
	return int64(value)
}

// certainlyCounts tells whether a request failed, whatever became of its answer, in a way that leaves open whether its records landed. One without
// any record of ours is the probe for a target's size, in which nothing can land.
func certainlyCounts(r *ledger.WireRequest) bool {
	if !slices.ContainsFunc(r.Records, func(rec ledger.WireRecord) bool { return rec.ID != "" }) {
		return false
	}
	if r.Outcome == ledger.WireAccepted && !r.Doubt || r.Outcome == ledger.WireElsewhere {
		return false
	}
	return r.Status == 0 || r.Status/100 == 2 || r.Status == http.StatusRequestTimeout || r.Status >= 500
}

// mayCount is how many records of a request may have been counted. Whatever its answer was, a source that stood still heard it too late.
func mayCount(s *ledger.Scenario, r *ledger.WireRequest, deaf []period) int64 {
	switch {
	case len(r.Records) == 0 && strings.HasSuffix(r.Path, "/produce/batch"):
		return mostRecords // it was cut before it was whole
	case meets(deaf, r.At, r.Done):
		return int64(len(r.Records))
	case r.Outcome == ledger.WireAccepted && r.Status == http.StatusAccepted && r.Sent && !r.Doubt && r.Done-r.At < slowAnswer:
		return 0
	case !s.Facts.Fake && r.Status/100 == 4 && r.Status != http.StatusRequestTimeout && r.Status != http.StatusNotFound:
		return 0 // a Narad refuses in its own shape; a script may answer as something in front does
	}
	return int64(len(r.Records))
}

// pausedSources are the times in which an answer that went out reached no sender in its time: a source stood still, or was about to while the
// answer was on its way.
func pausedSources(s *ledger.Scenario) []period {
	var out []period
	for i := range s.Faults {
		if f := &s.Faults[i]; f.Kind == "pause" && isOn(f, "source") {
			out = append(out, period{f.Start - countSettle, endOf(f)})
		}
	}
	return out
}

// swallowed names a fault that may have kept a whole request from the tap, "" when there is none: all but those on nodes.
func swallowed(s *ledger.Scenario) string {
	for i := range s.Faults {
		f := &s.Faults[i]
		if !isOn(f, "source") && !isOn(f, "target") || strings.ContainsAny(f.On, "<>") { // source-2<>target is a cut
			return f.Name
		}
	}
	return ""
}

// uncounted tells whether what a request was counted for is in no sample: it ended before the death of a source node that logged no count, or after a
// node's last sample. Once all is drained nothing is on the wire any more.
func uncounted(s *ledger.Scenario) func(*ledger.WireRequest) bool {
	type lost struct {
		period
		heard bool // the sender has heard of all before it, or given up
	}
	var all []lost
	for _, d := range s.Facts.Deaths {
		if !toldAtStop(s, &d) {
			all = append(all, lost{period: period{lastRead(s, d.Node, d.Over()).At, d.Over()}})
		}
	}
	drained := s.Facts.Phases.Drained > 0 && len(s.Facts.Expect.Waits) == 0
	seen := map[string]bool{}
	for i := range s.Samples {
		if n := s.Samples[i].Node; strings.HasPrefix(n, "source-") && !seen[n] {
			seen[n] = true
			all = append(all, lost{period{lastRead(s, n, ever).At, ever}, drained})
		}
	}
	held := swallowed(s) != "" // a fault may have kept answers back
	return func(r *ledger.WireRequest) bool {
		return slices.ContainsFunc(all, func(l lost) bool {
			margin := int64(countSettle)
			if !l.heard && (held || r.Status == 0) {
				margin = countTimeout
			}
			return l.from-margin <= r.Done && l.to >= r.At
		})
	}
}

// lastRead is the last sample of a node's counters until a time, the zero value when there was none.
func lastRead(s *ledger.Scenario, node string, until int64) (last ledger.Sample) {
	for sm := range metricsOf(s) {
		if sm.Node == node && sm.At <= until && sm.At >= last.At {
			last = *sm
		}
	}
	return last
}
