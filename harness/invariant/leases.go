package invariant

import (
	"cmp"
	"iter"
	"net/http"
	"slices"

	"narad.example/harness/ledger"
)

// Names of the judges of what consumers were promised.
const (
	NameLent    = "one consumer at a time"
	NameAcked   = "acked stays acked"
	NameSettled = "leases hold"
	NameEmptied = "queue emptied"
)

// For how long after its answer an ack may be lost, in ms: by a loss of power a second and what a sync takes, more where syncs are slow.
const (
	ackLost     = 1500
	ackLostSlow = 10_000
)

var lentOnce = judge{
	name:    NameLent,
	promise: "a record is lent to one consumer at a time, as it was produced",
	fails:   "two consumers had the same record at once, or one got other bytes than were produced",
	needs:   []string{ledger.FactsName, ledger.OperationsName},
	judge: func(s *ledger.Scenario, f *finding) {
		lent := 0
		var made *ledger.Produces
		if len(s.Facts.Consumed) > 0 {
			made = ledger.ProducesOf(s.Operations, nil)
		}
		for at, events := range leasesOf(s) {
			for i, e := range events {
				if e.What != ledger.Lent {
					continue
				}
				lent++
				if o := made.Of(e.ID); o != nil && e.Payload != cmp.Or(o.Seen, o.Payload) {
					f.breaks(e.ID, "%s was lent with other bytes than %s has", at, e.ID)
				}
				if holds := heldUntil(events, i, at.Lease); e.Done < holds && !ended(s, e, at.Consumed) {
					f.breaks(at.name(), "%s was lent at %s of the run, while another consumer had it until %s", at, moment(e.Done), moment(holds))
				}
			}
		}
		f.looked = many(lent, "lease")
	},
}

// heldUntil is how long the consumer before events[i], which was lent, had the record for certain.
func heldUntil(events []*ledger.Lease, i int, lease int64) (until int64) {
	for _, e := range events {
		switch {
		case e.Began > events[i].Ended || e == events[i]:
		case e.What == ledger.Lent && e.Ended < events[i].Ended:
			until = e.At + lease
		case e.What == ledger.Extended && e.Status == http.StatusNoContent:
			until = max(until, e.At+lease)
		case (e.What == ledger.Acked || e.What == ledger.Returned) && e.Status != http.StatusGone:
			until = 0
		}
	}
	return until
}

// ended tells whether the lease before an event may have ended early: leases end with their node, and when their partition moves.
func ended(s *ledger.Scenario, e *ledger.Lease, c *ledger.Consumed) bool {
	if from := s.Facts.MovesFrom; c.Moves && (from == nil || e.Done >= s.Facts.Phases.LoadStart+*from) {
		return true
	}
	return slices.ContainsFunc(s.Facts.Deaths, func(d ledger.Death) bool { return d.At <= e.Done && d.Over() >= e.At-c.Lease })
}

var leasesHold = judge{
	name:    NameSettled,
	promise: "a lease can be settled until it ends, and not after that",
	fails:   "a consumer could not settle a lease in time, or settled one that was over",
	needs:   []string{ledger.FactsName},
	judge: func(s *ledger.Scenario, f *finding) {
		looked := 0
		for at, events := range leasesOf(s) {
			begun, least, most := map[int64]bool{}, map[int64]int64{}, map[int64]int64{} // by lease: that it was seen, and when it ends at the earliest and latest
			for _, e := range events {
				if e.What == ledger.Lent {
					begun[e.Ended], least[e.Ended], most[e.Ended] = true, e.At+at.Lease, e.Done+at.Lease
					continue
				}
				if begun[e.Lent] && !ended(s, e, at.Consumed) {
					looked++
					switch {
					case e.Status == http.StatusGone && e.Done < least[e.Lent]:
						f.breaks(at.name(), "%s could not be %s at %s of the run, although its lease went on until %s", at, e.What, moment(e.Done), moment(least[e.Lent]))
					case e.Status == http.StatusNoContent && e.At > most[e.Lent]:
						f.breaks(at.name(), "%s was %s at %s of the run, although its lease had ended at %s", at, e.What, moment(e.At), moment(most[e.Lent]))
					}
				}
				if e.What == ledger.Extended && e.Status != http.StatusGone {
					most[e.Lent] = e.Done + at.Lease // also when no answer came
					if e.Status == http.StatusNoContent {
						least[e.Lent] = e.At + at.Lease
					}
				}
			}
		}
		f.looked = many(looked, "settlement")
	},
}

var ackedOnce = judge{
	name:    NameAcked,
	promise: "an acked record never comes back",
	fails:   "a consumer got a record again that was acked",
	needs:   []string{ledger.FactsName},
	judge: func(s *ledger.Scenario, f *finding) {
		acked := 0
		for at, events := range leasesOf(s) {
			var ack *ledger.Lease // that was answered and survives
			for _, e := range events {
				switch {
				case e.What == ledger.Acked && e.Status == http.StatusNoContent:
					acked++
					lost := func(d ledger.Death) bool { return !d.Graceful && d.At <= e.Done+mayBeLost(s, e) && d.Over() >= e.At }
					if !slices.ContainsFunc(s.Facts.Deaths, lost) {
						ack = e
					}
				case e.What == ledger.Lent && ack != nil && e.Began > ack.Ended:
					f.breaks(at.name(), "%s was acked at %s of the run and lent again at %s", at, moment(ack.Done), moment(e.At))
				}
			}
		}
		f.looked = many(acked, "ack")
	},
}

// mayBeLost is how long after its answer an ack may be lost.
func mayBeLost(s *ledger.Scenario, ack *ledger.Lease) int64 {
	slow := []string{"slow_fsync", "fsync_error", "full"}
	for i := range s.Faults {
		if f := &s.Faults[i]; isOn(f, "source") && slices.Contains(slow, f.Kind) && f.Start <= ack.Done+ackLost && endOf(f) >= ack.Done {
			return ackLostSlow
		}
	}
	return ackLost
}

var emptied = judge{
	name:    NameEmptied,
	promise: "a queue gives every record that it holds",
	fails:   "consumers found a queue empty that still had records",
	needs:   []string{ledger.FactsName, ledger.ParentName},
	judge: func(s *ledger.Scenario, f *finding) {
		if missing := s.Lacks(ledger.LeasesName); len(s.Facts.Consumed) > 0 && missing != "" {
			f.lack("%s", missing)
			return
		}
		records, settled := 0, map[lentRecord]bool{}
		for at, events := range leasesOf(s) {
			at.id = "" // a lease does not know that of a tiny record
			settled[at] = slices.ContainsFunc(events, func(e *ledger.Lease) bool {
				unknown := e.Status == 0 || e.Status >= 500 && e.Status != http.StatusServiceUnavailable // 503 says that nothing was done
				return e.What == ledger.Acked && (e.Status == http.StatusNoContent || unknown)
			})
		}
		for i := range s.Facts.Consumed {
			c := &s.Facts.Consumed[i]
			if !c.Over {
				f.lack("the consumers of %s were not done", c.Topic)
				continue
			}
			for r := range heldBy(s, c.Topic) {
				records++
				if at := (place{r.Partition, r.Offset}); !settled[lentRecord{c, at, ""}] {
					f.breaks(cmp.Or(r.ID, at.String()), "%s of %s was not acked by anybody", at, c.Topic)
				}
			}
		}
		f.looked = many(records, "record")
	},
}

// lentRecord is a record of a topic. A topic that was made again has others at the same places.
type lentRecord struct {
	*ledger.Consumed
	place
	id string
}

func (r lentRecord) String() string { return r.place.String() + " of " + r.Topic }

func (r lentRecord) name() string { return cmp.Or(r.id, r.place.String()) }

// leasesOf is what happened to each record that consumers got, in the order of the answers.
func leasesOf(s *ledger.Scenario) iter.Seq2[lentRecord, []*ledger.Lease] {
	all := map[lentRecord][]*ledger.Lease{}
	var order []lentRecord
	for i := range s.Facts.Consumed {
		c := &s.Facts.Consumed[i]
		for e := range where(s.Leases, func(e *ledger.Lease) bool { return e.Topic == c.Topic && e.What != ledger.Nothing }) {
			r := lentRecord{c, place{e.Partition, e.Offset}, e.ID}
			if all[r] == nil {
				order = append(order, r)
			}
			all[r] = append(all[r], e)
		}
	}
	return func(yield func(lentRecord, []*ledger.Lease) bool) {
		for _, r := range order {
			slices.SortStableFunc(all[r], func(a, b *ledger.Lease) int { return cmp.Compare(a.Ended, b.Ended) })
			if !yield(r, all[r]) {
				return
			}
		}
	}
}
