package invariant

import (
	"iter"
	"slices"
	"strings"

	"narad.example/harness/ledger"
)

// recovery is how long in ms after a fault a source may take to work as before: to elect, to dial its peers again, to empty its ingress logs.
const recovery = 35_000

// troubleAtSource are the times in which the source owes safety alone, and no speed: its faults with the recovery from them, and all from the first
// move of a partition on. What breaks the way to the target, or the target, is none of the source's trouble.
func troubleAtSource(s *ledger.Scenario) (all []period) {
	for i := range s.Faults {
		if f := &s.Faults[i]; strings.HasPrefix(f.On, "source") && f.On != "source>target" {
			all = append(all, period{f.Start, endOf(f) + recovery})
		}
	}
	if at := s.Facts.MovesFrom; at != nil {
		all = append(all, period{s.Facts.Phases.LoadStart + *at, ever})
	}
	return union(all)
}

// steady tells whether nothing at all happened to the source. Real nodes on a busy machine lose each other without any fault.
func steady(s *ledger.Scenario) bool {
	return len(troubleAtSource(s)) == 0 && (s.Facts.Virtual || s.Facts.Sources == 1)
}

// broke tells whether the run had a fault of one of the kinds.
func broke(s *ledger.Scenario, kinds ...string) bool {
	return slices.ContainsFunc(s.Faults, func(f ledger.Fault) bool { return slices.Contains(kinds, f.Kind) })
}

// recreated tells whether a topic of the source was deleted on the way, so that its offsets began anew.
func recreated(s *ledger.Scenario, topic string) bool {
	return slices.ContainsFunc(s.Parent, func(r ledger.Stored) bool { return r.Topic == topic && r.Gone != 0 })
}

// heldBy are the records of a topic of the source, without those of an earlier topic of that name.
func heldBy(s *ledger.Scenario, topic string) iter.Seq[*ledger.Stored] {
	return where(s.Parent, func(r *ledger.Stored) bool { return r.Topic == topic && r.Gone == 0 })
}

// firstSent tells for a record when the first request of a link began that brought it to the target, ever when none did.
func firstSent(s *ledger.Scenario, records *numbers, l *ledger.Link) func(id string) int64 {
	var early table[int64] // before ever
	for _, r := range accepted(s) {
		if ofEpoch(s, l, r) {
			for i := range r.Records {
				by := early.at(records.of(r.Records[i].ID))
				*by = max(*by, ever-r.At)
			}
		}
	}
	return func(id string) int64 { return ever - *early.at(records.of(id)) }
}
