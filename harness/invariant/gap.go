package invariant

import (
	"fmt"
	"slices"
	"strings"

	"narad.example/harness/ledger"
)

// NameGap goes by record and not by counter: (1) every record that the source acknowledged is in the parent; (2) every parent record from the epoch's
// start on is in an accepted request once drained, or skipped, or in a logged drop range; (3) what the present incarnation of the target accepted is
// in its log.
const NameGap = "no gap"

var noGap = judge{
	name:    NameGap,
	promise: "every acknowledged record is in the parent, every parent record was accepted by the target, every accepted one is in its log",
	fails:   "an accepted record is missing in the source, was never accepted by the target, or is missing there",
	needs:   []string{ledger.FactsName, ledger.OperationsName, ledger.ParentName, ledger.WireName},
	judge: func(s *ledger.Scenario, f *finding) {
		if missing := s.Lacks(ledger.TargetName); !s.Facts.Fake && missing != "" {
			f.lack("%s", missing)
			return
		}
		if !s.Facts.WireRead {
			f.lack("the tap's requests were not read to their end")
		}
		records := numbersOf(s)
		answered := gapAtSource(s, f, records)
		shipped := 0
		for l := range attached(s) {
			shipped += gapOnWire(s, f, records, l)
		}
		if len(s.Facts.Links) == 0 {
			f.lack("no link is known")
		}
		if answered == 0 {
			f.lack("nothing was acknowledged")
		}
		stored := 0
		if !s.Facts.Fake {
			stored = gapAtTarget(s, f, records)
		}
		f.looked = fmt.Sprintf("%d acknowledged, %d owed on the wire, %d in the target's log", answered, shipped, stored) + countedLoss(s, f)
	},
}

// countedLoss is the loss that a pass admits: what the logged drop ranges name, which the counter must equal, no more and no
// less. It returns the words for it, "" without a loss.
func countedLoss(s *ledger.Scenario, f *finding) string {
	var lost int64
	var ranges []string
	for _, d := range s.Facts.Drops {
		lost += d.Records
		ranges = append(ranges, fmt.Sprintf("%s/%s/%d %d to %d", d.Parent, d.Child, d.Partition, d.From, d.To))
	}
	counted, wholeUntil := followCounter(s, "narad_fanout_child_dropped_messages", "", "")
	wrong := int64(counted) > lost || int64(counted) < lost && wholeUntil == ever
	if wrong && unread(s) == "" && len(s.Facts.Deaths) == 0 {
		f.breaks("counted loss", "the log names %d dropped records, narad_fanout_child_dropped_messages counts %d", lost, int64(counted))
	}
	if lost == 0 {
		return ""
	}
	return fmt.Sprintf("; a pass with counted loss of %d records (%s)", lost, strings.Join(ranges[:min(len(ranges), maxSays)], ", "))
}

func gapAtSource(s *ledger.Scenario, f *finding, records *numbers) int {
	in := tables[bool]{}
	for i := range s.Parent {
		r := &s.Parent[i]
		*in.of(r.Topic).at(records.of(r.ID)) = true
	}
	n := 0
	unread := map[string]bool{}
	for o := range acknowledged(s) {
		n++
		switch {
		case *in.of(o.Topic).at(records.of(o.ID)):
		case !slices.Contains(s.Facts.Parents, o.Topic):
			unread[o.Topic] = true
		default:
			f.breaks(o.ID, "%s was acknowledged by %s at %s of the run and is not in %s", o.ID, o.Node, moment(o.Done), o.Topic)
		}
	}
	for t := range unread {
		f.lack("parent %s was not read to its end", t)
	}
	return n
}

func gapOnWire(s *ledger.Scenario, f *finding, records *numbers, l *ledger.Link) int {
	if !slices.Contains(s.Facts.Parents, l.Parent) {
		f.lack("parent %s was not read to its end", l.Parent)
	}
	waiting := waits(s, l)
	if s.Facts.Phases.Drained == 0 && !waiting {
		f.lack("%s never drained, so what is missing may still have come", l.Name())
		return 0
	}
	var sent, stored table[int32] // copies
	for _, r := range accepted(s) {
		if ofEpoch(s, l, r) {
			for i := range r.Records {
				*sent.at(records.of(r.Records[i].ID))++
			}
		}
	}
	n := 0
	for r := range owed(s, l) {
		at := place{r.Partition, r.Offset}
		if r.Gone != 0 || excused(s, l, at) || waiting && r.Offset >= l.NextOffsets[r.Partition] {
			continue
		}
		n++
		number := records.of(r.ID)
		owes := stored.at(number)
		*owes++
		switch has := *sent.at(number); {
		case has >= *owes || !s.Facts.WireRead:
		case has == 0:
			f.breaks(r.ID, "%s, %s of %s, is in no accepted request of %s", r.ID, at, l.Parent, l.Child)
		default:
			f.breaks(r.ID, "%s stands in %s %d times, %s for one, and is in %d accepted requests of %s", r.ID, l.Parent, *owes, at, has, l.Child)
		}
	}
	return n
}

func gapAtTarget(s *ledger.Scenario, f *finding, records *numbers) int {
	in, took := tables[int32]{}, tables[int32]{} // copies
	for i := range s.Target {
		r := &s.Target[i]
		*in.of(r.Topic).at(records.of(r.ID))++
	}
	present := map[string]string{} // target topic: ID of the present incarnation
	for _, l := range s.Facts.Links {
		present[l.TargetTopic] = l.TargetID
		if !slices.Contains(s.Facts.Targets, l.TargetTopic) {
			f.lack("target topic %s was not read to its end", l.TargetTopic)
			return 0
		}
	}
	n := 0
	for _, r := range accepted(s) {
		id, ours := present[r.Topic]
		if !ours || (r.TopicID != "" && id != "" && r.TopicID != id) {
			continue
		}
		inTopic, tookTopic := in.of(r.Topic), took.of(r.Topic)
		for _, rec := range r.Records {
			n++
			number := records.of(rec.ID)
			times := tookTopic.at(number)
			*times++
			switch has := *inTopic.at(number); {
			case has >= *times:
			case has == 0:
				f.breaks(rec.ID, "%s was accepted in request %d and is not in the log of %s", rec.ID, r.Seq, r.Topic)
			default:
				f.breaks(rec.ID, "%s was accepted %d times, in request %d last, and is %d times in the log of %s", rec.ID, *times, r.Seq, has, r.Topic)
			}
		}
	}
	return n
}
