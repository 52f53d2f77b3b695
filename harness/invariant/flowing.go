package invariant

import (
	"cmp"
	"net/http"
	"slices"
	"sort"

	"narad.example/harness/ledger"
)

// NameFlowing looks at the consumes that brought nothing. None ends while a record is free: one that is new, was given back, or whose lease is over.
// It is judged in virtual time, outside of the source's trouble.
const NameFlowing = "queue keeps moving"

// window is how far beyond its oldest record without an ack a partition lends for certain, by the default limits.
const window = 1000

var flowing = judge{
	name:    NameFlowing,
	promise: "no consumer waits in vain while a record is new, given back or past its lease",
	fails:   "a consumer got nothing while a record was new, given back or past its lease",
	needs:   []string{ledger.FactsName, ledger.FaultsName, ledger.OperationsName},
	judge: func(s *ledger.Scenario, f *finding) {
		if !s.Facts.Virtual || len(s.Leases) == 0 {
			f.looked = "no consumers in virtual time"
			return
		}
		vain, made, opened := inVain(s), ledger.ProducesOf(s.Operations, nil), windowsOf(s)
		trouble, looked := troubleAtSource(s), 0
		for at, events := range leasesOf(s) {
			free := ever
			if o := made.Of(at.id); o != nil && o.Topic == at.Topic && !meets(trouble, o.At, events[0].Done) {
				free = max(o.Done, opened(at))
			}
			for _, e := range events {
				switch {
				case e.What == ledger.Lent:
					looked++
					taken := max(e.At+1, e.Done-dispatchTime/10) // a little before the answer, but not before the request
					if !meets(trouble, free-at.Lease, e.Done) && between(vain[at.Topic], free+dispatchTime, taken) > 0 {
						f.breaks(at.name(), "%s was free from %s of the run on and lent at %s, and a consumer got nothing meanwhile", at, moment(free), moment(e.Done))
					}
					free = e.Done + at.Lease
				case e.Status == http.StatusGone:
				case e.What == ledger.Extended:
					free = e.Done + at.Lease
				case e.What == ledger.Returned && e.Status == http.StatusNoContent && !slices.ContainsFunc(events, func(l *ledger.Lease) bool {
					return l.What == ledger.Lent && l.Ended > e.Lent && l.Ended < e.Ended // the next consumer had its answer first
				}):
					free = e.Done
				}
			}
		}
		f.looked = many(looked, "lease")
	},
}

// inVain are the ends of the consumes that brought nothing, by topic and in order.
func inVain(s *ledger.Scenario) map[string][]int64 {
	ends := map[string][]int64{}
	for e := range where(s.Leases, func(e *ledger.Lease) bool { return e.What == ledger.Nothing }) {
		ends[e.Topic] = append(ends[e.Topic], e.Done)
	}
	for _, times := range ends {
		slices.Sort(times)
	}
	return ends
}

// windowsOf tells when the acks of a record's partition had come within a window of it.
func windowsOf(s *ledger.Scenario) func(lentRecord) int64 {
	type queue struct {
		topic     string
		partition int
	}
	type ack struct{ offset, by int64 }
	acks := map[queue][]ack{}
	for at, events := range leasesOf(s) {
		q := queue{at.Topic, at.partition}
		acks[q] = append(acks[q], ack{at.offset, events[len(events)-1].Done})
	}
	for _, all := range acks {
		slices.SortFunc(all, func(a, b ack) int { return cmp.Compare(a.offset, b.offset) })
		for i := 1; i < len(all); i++ {
			all[i].by = max(all[i].by, all[i-1].by)
		}
	}
	return func(at lentRecord) int64 {
		all := acks[queue{at.Topic, at.partition}]
		if i := sort.Search(len(all), func(i int) bool { return all[i].offset > at.offset-window }); i > 0 {
			return all[i-1].by
		}
		return 0
	}
}
