package invariant

import (
	"slices"

	"narad.example/harness/ledger"
)

// NameChildren looks at local children, by record: each one that the parent holds is in the child, with the same bytes, in order per key, not before its
// delay is over and, in virtual time and without trouble at the source, soon after. A copy more is right: a child gets what its parent gets at least once.
const NameChildren = "children complete"

var childrenComplete = judge{
	name:    NameChildren,
	promise: "a local child holds what its parent got, in order and on time",
	fails:   "a local child lacks a record, or has it changed, in another order, too early or too late",
	needs:   []string{ledger.FactsName, ledger.ParentName},
	judge: func(s *ledger.Scenario, f *finding) {
		looked := 0
		for _, c := range s.Facts.Children {
			if !slices.Contains(s.Facts.Parents, c.Topic) || !slices.Contains(s.Facts.Parents, c.Parent) {
				f.lack("%s or its parent was not read to its end", c.Topic)
				continue
			}
			looked += childOf(s, f, c)
		}
		f.looked = many(looked, "record")
	},
}

// copyTime is how many seconds a record that is due may take to a local child.
const copyTime = 3

func childOf(s *ledger.Scenario, f *finding, c ledger.Child) (looked int) {
	in := func(topic string) func(*ledger.Stored) bool {
		return func(r *ledger.Stored) bool { return r.Topic == topic && r.Gone == 0 && r.ID != "" }
	}
	copies := map[string]*ledger.Stored{} // the first one of each record
	for r := range where(s.Parent, in(c.Topic)) {
		if first := copies[r.ID]; first == nil || first.Partition == r.Partition && r.Offset < first.Offset {
			copies[r.ID] = r
		}
	}
	homes, scattered := map[string]int{}, map[string]bool{} // a record that was rerouted and repeated comes by two cursors, either one first
	for r := range where(s.Parent, in(c.Parent)) {
		if home, again := homes[r.ID]; again && home != r.Partition {
			scattered[r.ID] = true
		}
		homes[r.ID] = r.Partition
	}
	trouble, timed := troubleAtSource(s), s.Facts.Virtual && !broke(s, "clock")
	last := map[stream]*ledger.Stored{} // of the child, by parent's partition and key
	seen := map[string]bool{}           // in the parent, which may have a record twice as well
	for r := range where(s.Parent, in(c.Parent)) {
		if seen[r.ID] {
			continue
		}
		seen[r.ID] = true
		looked++
		copied := copies[r.ID]
		switch {
		case copied == nil:
			if s.Facts.Phases.Drained == 0 {
				f.lack("%s never drained, so what is missing may still have come", c.Topic)
				return looked
			}
			f.breaks(r.ID, "%s (%d/%d of %s) is not in %s", r.ID, r.Partition, r.Offset, c.Parent, c.Topic)
			continue
		case copied.Payload != r.Payload || copied.Key != r.Key:
			f.breaks(r.ID, "%s has another key or payload in %s", r.ID, c.Topic)
		case scattered[r.ID]:
			continue
		case copied.TimestampS < r.TimestampS+c.DelayMS/1000-1 && !wrongClock(s, &ledger.Link{DelayMS: c.DelayMS}):
			f.breaks(r.ID, "%s came to %s after %d s, which is before its delay of %s is over", r.ID, c.Topic, copied.TimestampS-r.TimestampS, moment(c.DelayMS))
		case timed && copied.TimestampS > r.TimestampS+c.DelayMS/1000+copyTime && !meets(trouble, r.TimestampS*1000-s.Facts.Epoch, (copied.TimestampS+1)*1000-s.Facts.Epoch):
			f.breaks(r.ID, "%s came to %s after %d s, although its delay is %s", r.ID, c.Topic, copied.TimestampS-r.TimestampS, moment(c.DelayMS))
		}
		if r.Key == "" {
			continue
		}
		way := stream{r.Partition, r.Key}
		if before := last[way]; before != nil && before.Partition == copied.Partition && before.Offset > copied.Offset {
			f.breaks(r.ID, "%s stands before %s of the same key in %s, and after it in %s", r.ID, before.ID, c.Topic, c.Parent)
			continue
		}
		last[way] = copied
	}
	return looked
}
