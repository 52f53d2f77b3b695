package invariant

import (
	"fmt"
	"slices"
	"strings"

	"narad.example/harness/ledger"
)

// slabPerLane bounds a slab: 500 records for each lane. A crash repeats at most two slabs of a cursor.
const slabPerLane = 500

// stopWait is the time in ms after which a graceful stop cuts what is on the wire.
const stopWait = 5_000

// NameDuplicates counts on the wire, for each remote: copies in accepted requests beyond the occurrences in the parent are at most the records that
// the nodes counted as resent, plus two slabs for each cursor that was killed. A graceful stop keeps positions and marks, so that only what it cut on
// the wire goes again, and that it has counted by its end. A later attach that starts lower owes its range again.
const NameDuplicates = "duplicates explained"

var duplicates = judge{
	name:    NameDuplicates,
	promise: "what arrived twice was counted as resent, or a cursor was killed",
	fails:   "a record arrived twice without a failure that explains it",
	needs:   []string{ledger.FactsName, ledger.ParentName, ledger.WireName, ledger.LinksName},
	judge: func(s *ledger.Scenario, f *finding) {
		if len(accepted(s)) == 0 {
			f.lack("no record was accepted on the wire")
			return
		}
		if i := slices.IndexFunc(s.Facts.Links, func(l ledger.Link) bool { return !slices.Contains(s.Facts.Parents, l.Parent) }); i >= 0 {
			f.lack("parent %s was not read to its end", s.Facts.Links[i].Parent)
			return
		}
		var looked []string
		records := numbersOf(s)
		for remote, topics := range topicsOf(s) {
			surplus := surplusOf(s, records, remote, topics)
			resent, sampled := countedResent(s, remote)
			allowed := resent + afterDeaths(s, remote)
			if !sampled {
				f.lack("%s", unread(s))
			} else if surplus > allowed {
				f.breaks("remote "+remote, "%d copies too many through remote %s, %d are explained (%d resent)", surplus, remote, allowed, resent)
			}
			repeats(s, f, records, remote, topics)
			looked = append(looked, fmt.Sprintf("%s: %d copies too many, %d explained", remote, surplus, allowed))
		}
		if len(s.Facts.Links) == 0 {
			f.lack("no link is known")
		}
		f.looked = strings.Join(looked, "; ")
	},
}

// surplusOf counts, record by record, copies on the wire beyond those that the parent and its epochs owe. By record, so that one
// that is missing does not hide one that is there twice.
func surplusOf(s *ledger.Scenario, records *numbers, remote string, topics map[string]bool) int64 {
	var surplus int64
	owes := tables[int32]{} // copies that may still come
	for l := range through(s, remote) {
		for r := range owed(s, l) {
			*owes.of(l.TargetTopic).at(records.of(r.ID))++
		}
	}
	for _, r := range accepted(s) {
		if !topics[r.Topic] {
			continue
		}
		for i := range r.Records {
			if left := owes.of(r.Topic).at(records.of(r.Records[i].ID)); *left > 0 {
				*left--
			} else {
				surplus++
			}
		}
	}
	return surplus
}

func afterDeaths(s *ledger.Scenario, remote string) int64 {
	lanes := 1
	for l := range through(s, remote) {
		lanes = max(lanes, l.Lanes)
	}
	var allowed int64
	for _, d := range s.Facts.Deaths {
		if d.Graceful {
			if !toldAtStop(s, &d) {
				allowed += cutByStop(s, d)
			}
			continue
		}
		allowed += 2 * int64(d.Cursors) * int64(lanes) * slabPerLane
		if d.Asked {
			continue // its counters were read just before
		}
		for _, r := range accepted(s) {
			if r.Done >= d.LastSample && r.At <= d.At {
				allowed += int64(len(r.Records))
			}
		}
	}
	return allowed
}

// cutByStop is how many records were on the wire in doubt since the counters were read before a graceful stop that logged no count: what it cut, and
// what failed in it.
func cutByStop(s *ledger.Scenario, d ledger.Death) (records int64) {
	unsure := unsureTimes(s)
	for _, r := range accepted(s) {
		if r.Done >= d.LastSample && r.At <= max(d.At+stopWait, d.Over()) && inDoubt(r, unsure) {
			records += int64(len(r.Records))
		}
	}
	return records
}

// unread says of which nodes no metrics were ever read, "" when of none.
func unread(s *ledger.Scenario) string {
	read := map[string]bool{}
	for sm := range metricsOf(s) {
		if len(sm.Metrics) > 0 {
			read[sm.Node] = true
		}
	}
	if len(read) == 0 {
		return "no node's metrics were read"
	}
	var missing []string
	for side, nodes := range map[string]int{"source": s.Facts.Sources, "target": s.Facts.TargetNodes} {
		for i := range nodes {
			if name := fmt.Sprintf("%s-%d", side, i+1); !read[name] {
				missing = append(missing, name)
			}
		}
	}
	if len(missing) == 0 {
		return ""
	}
	slices.Sort(missing)
	return "no metrics were read of " + strings.Join(missing, ", ")
}

// died tells whether a node died after one reading of its counters and before the next.
func died(s *ledger.Scenario, node string, from, to int64) bool {
	return slices.ContainsFunc(s.Facts.Deaths, func(d ledger.Death) bool { return d.Node == node && d.Over() >= from && d.Over() < to })
}

func isSeries(series, name, label, value string) bool {
	rest, ok := strings.CutPrefix(series, name)
	if !ok || (rest != "" && rest[0] != '{') {
		return false
	}
	return label == "" || strings.Contains(rest, fmt.Sprintf("%s=%q", label, value))
}
