package invariant

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"

	"narad.example/harness/ledger"
)

// where are those of a list that are wanted.
func where[T any](all []T, wanted func(*T) bool) iter.Seq[*T] {
	return func(yield func(*T) bool) {
		for i := range all {
			if v := &all[i]; wanted(v) && !yield(v) {
				return
			}
		}
	}
}

func length[T any](all iter.Seq[T]) (n int64) {
	for range all {
		n++
	}
	return n
}

// produced are the produces, whatever the source answered; acknowledged those that it answered for.
func produced(s *ledger.Scenario) iter.Seq[*ledger.Operation] {
	return where(s.Operations, func(o *ledger.Operation) bool { return o.Kind == ledger.KindProduce })
}

func acknowledged(s *ledger.Scenario) iter.Seq[*ledger.Operation] {
	return where(s.Operations, func(o *ledger.Operation) bool {
		return o.Kind == ledger.KindProduce && o.Outcome == ledger.Acknowledged
	})
}

// administered are the requests of an admin.
func administered(s *ledger.Scenario) iter.Seq[*ledger.Operation] {
	return where(s.Operations, func(o *ledger.Operation) bool { return o.Kind == ledger.KindAdmin })
}

// metricsOf are the samples in which nodes told their metrics.
func metricsOf(s *ledger.Scenario) iter.Seq[*ledger.Sample] {
	return where(s.Samples, func(sm *ledger.Sample) bool { return sm.Child == "" && !sm.Silent })
}

// looksAt are the samples of a link's entry in the listing, with those that nobody answered.
func looksAt(s *ledger.Scenario, l *ledger.Link) iter.Seq[*ledger.Sample] {
	return where(s.Samples, func(sm *ledger.Sample) bool { return sm.Child == l.Child && sm.Parent == l.Parent })
}

// attached are the epochs that are owed something at the end.
func attached(s *ledger.Scenario) iter.Seq[*ledger.Link] {
	return where(s.Facts.Links, func(l *ledger.Link) bool { return l.DetachedAt == 0 })
}

// through are the epochs of a remote.
func through(s *ledger.Scenario, remote string) iter.Seq[*ledger.Link] {
	return where(s.Facts.Links, func(l *ledger.Link) bool { return l.Remote == remote })
}

// owed are the records of a link's parent from the start of its epoch on.
func owed(s *ledger.Scenario, l *ledger.Link) iter.Seq[*ledger.Stored] {
	return where(s.Parent, func(r *ledger.Stored) bool { return r.Topic == l.Parent && r.Offset >= l.Start(r.Partition) })
}

// accepted are the requests that a target took, in the order of their answers.
func accepted(s *ledger.Scenario) []*ledger.WireRequest {
	var out []*ledger.WireRequest
	for i := range s.Wire {
		if r := &s.Wire[i]; r.Outcome == ledger.WireAccepted && r.Produces() {
			out = append(out, r)
		}
	}
	slices.SortStableFunc(out, func(a, b *ledger.WireRequest) int {
		return cmp.Or(cmp.Compare(a.Tap, b.Tap), cmp.Compare(a.Seq, b.Seq))
	})
	return out
}

// topicsOf are the target's topics of each remote.
func topicsOf(s *ledger.Scenario) map[string]map[string]bool {
	out := map[string]map[string]bool{}
	for _, l := range s.Facts.Links {
		if out[l.Remote] == nil {
			out[l.Remote] = map[string]bool{}
		}
		out[l.Remote][l.TargetTopic] = true
	}
	return out
}

// ever is a time in ms after every run.
const ever = int64(1) << 62

// endOf is when a fault ended, ever for one that never did.
func endOf(f *ledger.Fault) int64 { return cmp.Or(f.End, ever) }

// isOn tells whether a fault is at a node of a side.
func isOn(f *ledger.Fault, side string) bool { return strings.HasPrefix(f.On, side+"-") }

// period is a time in ms, both ends included.
type period struct{ from, to int64 }

// meets tells whether a time has a moment in common with one of the periods.
func meets(all []period, from, to int64) bool {
	return slices.ContainsFunc(all, func(p period) bool { return p.from <= to && p.to >= from })
}

// union joins periods that meet, in order.
func union(all []period) []period {
	slices.SortFunc(all, func(a, b period) int { return cmp.Compare(a.from, b.from) })
	out := all[:0]
	for _, p := range all {
		if n := len(out); n > 0 && p.from <= out[n-1].to {
			out[n-1].to = max(out[n-1].to, p.to)
			continue
		}
		out = append(out, p)
	}
	return out
}

// between counts the times of a sorted list from one on and before another.
func between(times []int64, from, to int64) int {
	first, _ := slices.BinarySearch(times, from)
	end, _ := slices.BinarySearch(times, to)
	return end - first
}

// place is where a record stands in a log.
type place struct {
	partition int
	offset    int64
}

func (p place) String() string { return fmt.Sprintf("partition %d, offset %d", p.partition, p.offset) }

// ofEpoch tells whether a request belongs to an epoch of a link: it was for its topic, and it began before the next epoch of the same
// aim did.
func ofEpoch(s *ledger.Scenario, l *ledger.Link, r *ledger.WireRequest) bool {
	if r.Topic != l.TargetTopic || r.Done < l.AttachedAt {
		return false
	}
	for i := range s.Facts.Links {
		next := &s.Facts.Links[i]
		if next.TargetTopic == l.TargetTopic && next.Remote == l.Remote && next.AttachedAt > l.AttachedAt && r.At >= next.AttachedAt {
			return false
		}
	}
	return true
}

// excused tells whether a parent record needs no accepted request: it is below the start, skipped, or in a logged drop.
func excused(s *ledger.Scenario, l *ledger.Link, p place) bool {
	if p.offset < l.Start(p.partition) || len(l.Skip) > 0 && slices.Contains(l.Skip[strconv.Itoa(p.partition)], p.offset) {
		return true
	}
	for _, d := range s.Facts.Drops {
		if d.Parent == l.Parent && d.Child == l.Child && d.Partition == p.partition && p.offset >= d.From && p.offset <= d.To {
			return true
		}
	}
	return false
}

func waits(s *ledger.Scenario, l *ledger.Link) bool {
	return slices.Contains(s.Facts.Expect.Waits, l.Child)
}
