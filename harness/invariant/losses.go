package invariant

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"narad.example/harness/ledger"
)

// NameLosses looks at the three reasons for which the judge of gaps lets a record stay behind, all of which are the source's own words. A drop
// names records that retention really took, and as many as never arrived. A skip was asked for. A link starts where its attach said.
const NameLosses = "losses are real"

var losses = judge{
	name:    NameLosses,
	promise: "what a link leaves out was taken by retention, skipped by an admin or there before the link",
	fails:   "the count of dropped records is not that of the missing ones, a skip was not asked for, or a link started at the wrong record",
	needs:   []string{ledger.FactsName, ledger.FaultsName, ledger.OperationsName, ledger.ParentName, ledger.WireName},
	judge: func(s *ledger.Scenario, f *finding) {
		records := numbersOf(s)
		for _, d := range s.Facts.Drops {
			if oldest := s.Facts.Oldest[d.Parent]; d.Partition < len(oldest) && d.To >= oldest[d.Partition] && !recreated(s, d.Parent) {
				f.breaks(d.Child, "%s dropped up to %s of %s, which still holds all from offset %d on", d.Child, place{d.Partition, d.To}, d.Parent, oldest[d.Partition])
			}
		}
		for l := range attached(s) {
			dropsOf(s, f, records, l)
			skipsOf(s, f, l)
			startOf(s, f, records.made, l)
		}
		f.looked = fmt.Sprintf("%s, %s", many(int(length(attached(s))), "link"), many(len(s.Facts.Drops), "dropped range"))
	},
}

// dropsOf counts the records in a link's dropped ranges that never arrived. The source may count more only where it cannot know: a record that
// arrived without its answer, or before a crash.
func dropsOf(s *ledger.Scenario, f *finding, records *numbers, l *ledger.Link) {
	var told int64
	unread := map[place]bool{}
	for d := range where(s.Facts.Drops, func(d *ledger.Drop) bool { return d.Parent == l.Parent && d.Child == l.Child }) {
		told += d.Records
		for offset := d.From; offset <= d.To; offset++ {
			unread[place{d.Partition, offset}] = true
		}
	}
	if len(unread) == 0 || !s.Facts.WireRead || s.Facts.Phases.Drained == 0 || recreated(s, l.Parent) {
		return
	}
	sent := firstSent(s, records, l)
	var missing, doubtful int64
	for r := range owed(s, l) {
		if at := (place{r.Partition, r.Offset}); unread[at] {
			delete(unread, at)
			if sent(r.ID) == ever && !slices.Contains(l.Skip[strconv.Itoa(r.Partition)], r.Offset) {
				missing++
			} else {
				doubtful++
			}
		}
	}
	if len(s.Facts.Deaths)+len(l.Skip) == 0 {
		again, _ := countedResent(s, l.Remote)
		doubtful = min(doubtful, again)
	}
	if told < missing || told > missing+doubtful+int64(len(unread)) && len(s.Facts.Deaths) == 0 {
		f.breaks(l.Name(), "%s says that it dropped %d records, and %d of those ranges never arrived", l.Name(), told, missing)
	}
}

// skipsOf wants a request that may have been carried out for each record in the skip list.
func skipsOf(s *ledger.Scenario, f *finding, l *ledger.Link) {
	for partition, offsets := range l.Skip {
		for _, offset := range offsets {
			at := fmt.Sprintf("%s/%d", partition, offset)
			if !slices.ContainsFunc(s.Operations, func(o ledger.Operation) bool {
				return o.Action == "remote_child.skip" && sameTarget(l.Name(), o.Target) && !rejected(&o) && (len(o.Changed) == 0 || o.Changed[0] == at)
			}) {
				f.breaks(l.Name(), "%s skips %s, which nobody asked for", l.Name(), at)
			}
		}
	}
}

// rejected tells whether the answer to a request says that nothing was done.
func rejected(o *ledger.Operation) bool {
	return o.Status >= http.StatusBadRequest && o.Status < http.StatusInternalServerError
}

// startOf holds a link's start against the times at which records were produced and acked.
func startOf(s *ledger.Scenario, f *finding, made *ledger.Produces, l *ledger.Link) {
	if l.From == "" {
		return
	}
	acked := map[place]bool{}
	for e := range where(s.Leases, func(e *ledger.Lease) bool {
		return e.Topic == l.Parent && e.What == ledger.Acked && e.At <= l.AnsweredAt
	}) {
		acked[place{e.Partition, e.Offset}] = true
	}
	prompt, oldest := s.Facts.Virtual && !meets(troubleAtSource(s), 0, ever), s.Facts.Oldest[l.Parent]
	for r := range heldBy(s, l.Parent) {
		o, at := made.Of(r.ID), place{r.Partition, r.Offset}
		switch {
		case o == nil || r.Partition < len(oldest) && r.Offset < oldest[r.Partition]:
		case r.Offset >= l.Start(r.Partition):
			if l.From == "attach" && prompt && o.Done+dispatchTime < l.AttachedAt {
				f.breaks(r.ID, "%s starts before %s (%s), which was there before its attach", l.Name(), r.ID, at)
			}
		case o.At > l.AnsweredAt, l.From == "earliest", l.From == "unconsumed" && !acked[at]:
			f.breaks(r.ID, "%s, attached from %s at %s of the run, starts behind %s (%s)", l.Name(), l.From, moment(l.AttachedAt), r.ID, at)
		}
	}
}
