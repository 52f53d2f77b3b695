package invariant

import (
	"slices"
	"strings"

	"narad.example/harness/ledger"
)

// repeats looks at each record that came twice: a record that was accepted twice was in doubt the first time. Its answer did not go out whole, or
// said something else than 202, or took so long that the sender may have given up; or it fell into a fault of the link or of the source, or into the
// seconds before a death or an admin's action; or its slab was held until such a death (heldSlabs). One that was answered 202 in peace and comes
// again was resent for nothing, however few there are.
func repeats(s *ledger.Scenario, f *finding, records *numbers, remote string, topics map[string]bool) {
	again := cameAgain(s, records, topics)
	if len(again) == 0 {
		return
	}
	owes := map[aim]int{}
	for l := range through(s, remote) {
		for r := range owed(s, l) {
			if name := (aim{l.TargetTopic, r.ID}); again[name] {
				owes[name]++
			}
		}
	}
	unsure := unsureTimes(s)
	held := newHeldSlabs(s, records, remote, again)
	seen := map[aim][]*ledger.WireRequest{}
	for _, r := range accepted(s) {
		for i := range r.Records {
			id := r.Records[i].ID
			name := aim{r.Topic, id}
			if !again[name] {
				continue
			}
			before := seen[name]
			seen[name] = append(before, r)
			if len(before) < max(1, owes[name]) || anyInDoubt(before, unsure) || parked(before, r, unsure) || held.again(name, before, r) {
				continue
			}
			first := before[len(before)-1]
			f.breaks(id, "%s came again in request %d, although request %d was answered 202 at %s of the run and nothing cut it", id, r.Seq, first.Seq, moment(first.Done))
		}
	}
}

// aim is a record on its way to a topic of the target.
type aim struct{ topic, id string }

// cameAgain are the records with an ID that a topic accepted more than once: few beside all others.
func cameAgain(s *ledger.Scenario, records *numbers, topics map[string]bool) map[aim]bool {
	out := map[aim]bool{}
	seen := tables[bool]{}
	for _, r := range accepted(s) {
		if !topics[r.Topic] {
			continue
		}
		here := seen.of(r.Topic)
		for i := range r.Records {
			id := r.Records[i].ID
			before := here.at(records.of(id))
			if *before && id != "" {
				out[aim{r.Topic, id}] = true
			}
			*before = true
		}
	}
	return out
}

// Times in ms.
const (
	slowAnswer = 1000 // from then on a sender may have given up waiting
	settle     = 5000 // by then a position is synced, an answer has come in, a stop is over
)

// parked tells whether r began before those that were answered earlier and was itself in doubt: what lay in a frozen target's buffers is
// accepted after the resend that its silence caused.
func parked(before []*ledger.WireRequest, r *ledger.WireRequest, unsure []period) bool {
	return inDoubt(r, unsure) && !slices.ContainsFunc(before, func(b *ledger.WireRequest) bool { return b.At < r.At })
}

func anyInDoubt(before []*ledger.WireRequest, unsure []period) bool {
	return slices.ContainsFunc(before, func(r *ledger.WireRequest) bool { return inDoubt(r, unsure) })
}

func inDoubt(r *ledger.WireRequest, unsure []period) bool {
	return !r.Sent || r.Doubt || r.Status != 202 || r.Done-r.At >= slowAnswer || meets(unsure, r.At, r.Done)
}

// ends are the faults of a source's node that are told by its deaths: while it is away no other node has a reason to send anything again. A lead that
// is handed over without one touches no link.
var ends = []string{"kill", "stop", "start", "restart", "transfer", "upgrade", "downgrade"}

// mild tells whether a fault only makes answers late, and less so than any sender minds.
func mild(f *ledger.Fault) bool {
	attributes, _ := f.Evidence["attributes"].(map[string]any)
	late, _ := attributes["latency"].(float64)
	return f.Kind == "latency" && late > 0 && 2*late < slowAnswer
}

// unsureTimes are the times in which an answer that went out may not have come in, or a position may not have been kept.
func unsureTimes(s *ledger.Scenario) []period {
	var out []period
	for i := range s.Faults {
		f := &s.Faults[i]
		if isOn(f, "target") || isOn(f, "source") && slices.Contains(ends, f.Kind) || mild(f) {
			continue
		}
		from := f.Start - settle
		if f.Kind == "bit_flip" {
			from = 0 // a cursor whose file cannot be read begins again
		}
		out = append(out, period{from, endOf(f) + settle})
	}
	for _, d := range s.Facts.Deaths {
		if d.Graceful { // it waits for what is on the wire, keeps what it heard, and cuts the rest
			out = append(out, period{d.At + stopWait - slowAnswer, max(d.At+stopWait, d.Over()) + slowAnswer})
			continue
		}
		out = append(out, period{d.At - settle, d.Over() + slowAnswer}) // what it had sent may still be on its way
	}
	for o := range administered(s) {
		if !strings.HasPrefix(o.Action, "user.") {
			out = append(out, period{o.At - settle, o.Done})
		}
	}
	return out
}
