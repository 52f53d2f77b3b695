package compare

// Kind is what was found about a record.
type Kind string

// The kinds of findings.
const (
	Missing    Kind = "missing"      // the child lacks it although the cursor has passed it
	Changed    Kind = "changed"      // in its place among the records of its key the child has another payload
	OutOfOrder Kind = "out_of_order" // the child has it before the previous record of its key
	Skipped    Kind = "skipped"      // the child lacks it because an admin skipped it
	Pending    Kind = "pending"      // the child lacks it, and the cursor may not have come that far
	Doubled    Kind = "doubled"      // the child has it more often than the parent
	Extra      Kind = "extra"        // the child alone has it
)

// Kinds are all kinds, the gravest first.
var Kinds = []Kind{Missing, Changed, OutOfOrder, Skipped, Pending, Doubled, Extra}

// Verdict sums the findings up.
type Verdict string

// The verdicts.
const (
	Equal     Verdict = "equal"     // all records are there and equal, in order per key
	Behind    Verdict = "behind"    // nothing is wrong, but records are pending
	Different Verdict = "different" // records are missing, changed, out of order or skipped
)

// Range is offsets of one partition, both ends included.
type Range struct {
	Partition int   `json:"partition"`
	First     int64 `json:"first"`
	Last      int64 `json:"last"`
}

// Finding is records of one kind that follow each other on each side that has them.
type Finding struct {
	Kind   Kind   `json:"kind"`
	Parent *Range `json:"parent,omitempty"`
	Child  *Range `json:"child,omitempty"`
}

// Result of a comparison.
type Result struct {
	Verdict  Verdict        `json:"verdict"`
	Records  int64          `json:"records"` // of the parent that were compared
	Ranges   []Range        `json:"ranges"`  // where they are
	Counts   map[Kind]int64 `json:"counts"`  // of records, also of those beyond the limit of Findings
	Findings []Finding      `json:"findings"`
	Unlisted int64          `json:"unlisted"` // records beyond that limit

	// Records that retention has deleted. Those of the parent are not compared, those of the child may be among the missing.
	ParentExpired int64 `json:"parent_expired"`
	ChildExpired  int64 `json:"child_expired"`
}

// list counts the findings of a sorted table and keeps the first ranges of each kind.
func (r *Result) list(findings *table, limit int) {
	r.Counts, r.Findings = map[Kind]int64{}, []Finding{}
	for _, kind := range Kinds {
		r.Counts[kind] = 0
	}
	follows := func(before, at position) bool { return at == before+1 || at == nowhere }
	ranges := map[Kind]int{}
	var before row
	for i := range findings.rows {
		f := findings.at(i)
		kind := Kinds[f.group]
		joins := i > 0 && f.group == before.group && follows(before.at, f.at) && follows(before.first, f.first)
		if before = f; !joins {
			ranges[kind]++
		}
		r.Counts[kind]++
		switch {
		case ranges[kind] > limit:
			r.Unlisted++
		case joins:
			last := r.Findings[len(r.Findings)-1]
			for _, side := range []*Range{last.Parent, last.Child} {
				if side != nil {
					side.Last++
				}
			}
		default:
			r.Findings = append(r.Findings, Finding{kind, f.at.alone(), f.first.alone()})
		}
	}
}

func (r *Result) verdict(strict bool) Verdict {
	switch n := r.Counts; {
	case n[Missing]+n[Changed]+n[OutOfOrder]+n[Skipped] > 0, strict && n[Doubled]+n[Extra] > 0:
		return Different
	case n[Pending] > 0:
		return Behind
	}
	return Equal
}

// position is a partition and an offset in one number, which sorts by both.
type position uint64

const (
	offsetBits          = 48
	nowhere    position = 1<<64 - 1
	newer      position = 1 << 62 // marks a record that came to the parent after the comparison began
)

func positionOf(partition int, offset int64) position {
	return position(partition)<<offsetBits | position(offset)
}

func (p position) partition() int { return int(p &^ newer >> offsetBits) }
func (p position) offset() int64  { return int64(p & (1<<offsetBits - 1)) }

// alone is the range of this one position.
func (p position) alone() *Range {
	if p == nowhere {
		return nil
	}
	return &Range{p.partition(), p.offset(), p.offset()}
}
