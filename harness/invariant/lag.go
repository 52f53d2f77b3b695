package invariant

import (
	"cmp"
	"maps"
	"slices"

	"narad.example/harness/ledger"
)

// NameLag holds each look at a link against the producers and the tap. A lag that calls itself complete is at least the records that were
// acknowledged and in no accepted request. In virtual time and without trouble at the source that goes for its gauge and its age as well, and it is
// at most what was offered since the link last had none.
const NameLag = "lag is true"

// dispatchTime is how long in ms an acknowledged record may take to its partition, in virtual time and without trouble.
const dispatchTime = 1000

var lagTrue = judge{
	name:    NameLag,
	promise: "the lag of a link is what is really not at the target",
	fails:   "a link showed less lag than was missing at the target, or more than was produced",
	needs:   []string{ledger.FactsName, ledger.FaultsName, ledger.OperationsName, ledger.ParentName, ledger.WireName, ledger.LinksName},
	judge: func(s *ledger.Scenario, f *finding) {
		records, looked := numbersOf(s), 0
		for l := range attached(s) {
			if s.Facts.WireRead && slices.Contains(s.Facts.Parents, l.Parent) {
				looked += lagOf(s, f, l, debtsOf(s, records, l))
			}
		}
		for _, c := range s.Facts.Children {
			if !broke(s, "clock") {
				looked += localLagOf(s, f, records.made, c)
			}
		}
		f.looked = many(looked, "look")
	},
}

// awaitsUpgrade tells whether a look was answered by a node that is upgraded later. An earlier build leaves the ingress out of a lag.
func awaitsUpgrade(s *ledger.Scenario, sm *ledger.Sample) bool {
	return slices.ContainsFunc(s.Faults, func(f ledger.Fault) bool { return f.Kind == "upgrade" && f.On == sm.Node && sm.Asked < f.End })
}

// debts are the times from the acknowledgement of each record to the request that brought it to the target, in order.
type debts []period

func debtsOf(s *ledger.Scenario, records *numbers, l *ledger.Link) debts {
	all := make(debts, 0, len(s.Operations))
	sent := firstSent(s, records, l)
	var seen table[bool]
	for r := range heldBy(s, l.Parent) {
		o, again := records.made.Of(r.ID), seen.at(records.of(r.ID))
		if o != nil && o.Outcome == ledger.Acknowledged && !*again && !excused(s, l, place{r.Partition, r.Offset}) {
			all = append(all, period{o.Done, sent(r.ID)})
		}
		*again = true
	}
	return all.sorted()
}

func (d debts) sorted() debts {
	slices.SortFunc(d, func(a, b period) int { return cmp.Compare(a.from, b.from) })
	return d
}

// localLagOf goes by the second in which a local child stored each record first.
func localLagOf(s *ledger.Scenario, f *finding, made *ledger.Produces, c ledger.Child) (looked int) {
	first := map[string]period{}
	for r := range heldBy(s, c.Topic) {
		o, stored := made.Of(r.ID), r.TimestampS*1000-s.Facts.Epoch
		if before, again := first[r.ID]; o != nil && o.Outcome == ledger.Acknowledged && o.Topic == c.Parent && (!again || stored < before.to) {
			first[r.ID] = period{o.Done, stored}
		}
	}
	owes := debts(slices.Collect(maps.Values(first))).sorted()
	for i := range s.Samples {
		sm := &s.Samples[i]
		if lag, shown := sm.LocalLags[c.Topic]; shown && !awaitsUpgrade(s, sm) {
			looked++
			if least := owes.open(sm.Asked, sm.At+1); lag < least {
				f.breaks(c.Topic, "at %s of the run %s shows lag %d, and lacked %d acknowledged records", moment(sm.At), c.Topic, lag, least)
			}
		}
	}
	return looked
}

// open counts the records that were acknowledged before one time and not sent by another.
func (d debts) open(before, by int64) (n int64) {
	for i := 0; i < len(d) && d[i].from < before; i++ {
		if d[i].to > by {
			n++
		}
	}
	return n
}

func lagOf(s *ledger.Scenario, f *finding, l *ledger.Link, owes debts) (looked int) {
	offers := make([]int64, 0, len(s.Operations))
	for o := range produced(s) {
		if o.Topic == l.Parent && !rejected(o) {
			offers = append(offers, o.At)
		}
	}
	slices.Sort(offers)
	trouble, level := troubleAtSource(s), int64(0) // level: all that was offered before it has been passed
	timed := l.DelayMS == 0 && !broke(s, "clock")
	for sm := range looksAt(s, l) {
		if sm.Silent || !sm.LagComplete || sm.Asked <= l.AnsweredAt || awaitsUpgrade(s, sm) {
			continue
		}
		looked++
		for len(owes) > 0 && owes[0].to <= sm.At {
			owes = owes[1:]
		}
		wrong := func(format string, args ...any) {
			f.breaks(l.Name(), "at %s of the run %s "+format, append([]any{moment(sm.At), l.Name()}, args...)...)
		}
		if least := owes.open(sm.Asked, sm.At); sm.Lag < least {
			wrong("shows lag %d, and %d acknowledged records were not at the target", sm.Lag, least)
		}
		if !s.Facts.Virtual || meets(trouble, sm.Asked-gaugeAge, sm.At) {
			continue
		}
		if least := owes.open(sm.Asked-gaugeAge, sm.At); sm.LagGauge < least && sm.Asked-gaugeAge > l.AnsweredAt {
			wrong("has %s %d, and %d acknowledged records were not at the target", lagGauge, sm.LagGauge, least)
		}
		if meets(trouble, level, sm.At) && sm.Lag > 0 {
			continue // records may be stored late or twice, and a cursor may have gone back
		}
		// A record on its way from the ingress log to its partition may count in both.
		if most := between(offers, level, sm.At+1) + between(offers, sm.Asked-dispatchTime, sm.At+1); sm.Lag > int64(most) && len(offers) > 0 {
			wrong("shows lag %d, and no more than %d records can wait", sm.Lag, most)
		}
		if timed && len(owes) > 0 && sm.LagMS < sm.Asked-max(owes[0].from, l.AnsweredAt)-2*dispatchTime {
			wrong("shows a lag of %s, and a record has waited since %s", moment(sm.LagMS), moment(owes[0].from))
		}
		if timed && sm.LagMS > sm.At-level+dispatchTime {
			wrong("shows a lag of %s, and nothing waited at %s", moment(sm.LagMS), moment(level))
		}
		if sm.Lag == 0 {
			level = sm.Asked - dispatchTime
		}
	}
	return looked
}
