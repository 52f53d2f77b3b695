package compare

import (
	"cmp"
	"slices"
)

// matching turns the records of both sides into findings.
type matching struct {
	absent func(position) Kind // why the child may lack a record

	fates    *sorter // the parent's records that have a key, with their copies; first is nowhere for a missing one
	strays   *sorter // the child's records that the parent lacks
	findings *sorter
}

// match returns the sorted findings of two sorted sides.
func match(in *scratch, parent, child *table, absent func(position) Kind) *table {
	m := matching{absent, in.newSorter(), in.newSorter(), in.newSorter()}
	m.join(parent, child)
	fates := m.fates.sorted(in)
	m.order(fates)
	m.gaps(fates, m.strays.sorted(in))
	return m.findings.sorted(in)
}

func (m *matching) find(kind Kind, parent, child position) {
	m.findings.add(row{group: uint64(slices.Index(Kinds, kind)), at: parent, first: child})
}

// join goes through both sides by content. Among equal records the nth of the parent has the nth of the child as its copy, or a later
// one if the child has more.
func (m *matching) join(parent, child *table) {
	ahead := child.view()
	for p, c := int64(0), int64(0); p < parent.rows || c < child.rows; {
		if p == parent.rows || c < child.rows && byContent(child.at(c), parent.at(p)) < 0 {
			m.strays.add(row{group: child.at(c).group, at: child.at(c).at})
			c++
			continue
		}
		head := parent.at(p)
		equal := func(r row) bool { return byContent(r, head) == 0 }
		owed := parent.while(p, func(r row) bool { return equal(r) && r.at < newer }) - p
		originals, copies := parent.while(p+owed, equal)-p, child.while(c, equal)-c
		// If one is lacking, or they lie in several partitions, nothing says which copy is whose.
		placed := head.group != 0 && owed > 0 && copies >= owed &&
			head.at.partition() == parent.at(p+owed-1).at.partition() && child.at(c).at.partition() == ahead.at(c+copies-1).at.partition()
		for n := range owed {
			switch at := parent.at(p + n).at; {
			case placed:
				m.fates.add(row{group: head.group, at: at, first: child.at(c + n).at, last: ahead.at(c + n + copies - owed).at})
			case n < copies:
			case head.group != 0 && m.absent(at) == Missing:
				m.fates.add(row{group: head.group, at: at, first: nowhere})
			default:
				m.find(m.absent(at), at, nowhere)
			}
		}
		for n := originals; n < copies && owed > 0; n++ {
			m.find(Doubled, head.at, child.at(c+n).at)
		}
		p, c = p+originals, c+copies
	}
}

// oneLine tells whether two records have an order: they have one key and lie in one partition.
func oneLine(a, b row) bool { return a.group == b.group && a.at.partition() == b.at.partition() }

// order finds the records whose copies all lie before that of the previous record.
func (m *matching) order(fates *table) {
	var before row
	for i := range fates.rows {
		r := fates.at(i)
		switch {
		case r.first == nowhere:
			continue
		case !oneLine(before, r) || before.first.partition() != r.first.partition():
		case r.last < before.first:
			m.find(OutOfOrder, r.at, r.first)
		default:
			r.first = max(r.first, before.first)
		}
		before = r
	}
}

// gaps tells changed records from missing ones: between the copies of their neighbours the child has just as many strays of their key.
func (m *matching) gaps(fates, strays *table) {
	var s int64
	extra := func(end int64) {
		for ; s < end; s++ {
			m.find(Extra, nowhere, strays.at(s).at)
		}
	}
	copied := func(r row) bool { return r.first != nowhere }
	for i := fates.while(0, copied); i < fates.rows; i = fates.while(i, copied) {
		head := fates.at(i)
		end := fates.while(i, func(r row) bool { return oneLine(head, r) && !copied(r) })
		upTo := func(bound position) int64 {
			return strays.while(s, func(r row) bool { return cmp.Or(cmp.Compare(r.group, head.group), cmp.Compare(r.at, bound)) < 0 })
		}
		from, to := position(0), nowhere
		if i > 0 && oneLine(head, fates.at(i-1)) {
			from = fates.at(i - 1).first
		}
		if end < fates.rows && oneLine(head, fates.at(end)) {
			to = fates.at(end).first
		}
		extra(upTo(from))
		for changed := upTo(to)-s == end-i; i < end; i++ {
			if changed {
				m.find(Changed, fates.at(i).at, strays.at(s).at)
				s++
			} else {
				m.find(Missing, fates.at(i).at, nowhere)
			}
		}
	}
	extra(strays.rows)
}
