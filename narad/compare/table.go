package compare

import (
	"bufio"
	"cmp"
	"encoding/binary"
	"fmt"
	"os"
	"slices"
)

// row is a record, what became of one, or a finding. Rows sort by their fields in this order.
type row struct {
	group       uint64    // the digest of the key, 0 for none; of a finding its kind
	sum         [2]uint64 // the digest of key and payload; zero once the sides are joined
	at          position
	first, last position // the earliest and the latest record of the child that may be its copy
}

const (
	rowBytes  = 48
	runRows   = 1 << 16 // sorted in memory at a time
	blockRows = 128     // read from a file at a time
)

func byContent(a, b row) int {
	if a.group != b.group {
		return cmp.Compare(a.group, b.group)
	}
	return slices.Compare(a.sum[:], b.sum[:])
}

func byAll(a, b row) int {
	if order := byContent(a, b); order != 0 {
		return order
	}
	return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.first, b.first))
}

// scratch owns temporary files. They have no names, so they go with the process however it ends. After the first error its tables hold
// nonsense; whoever has used them looks at err.
type scratch struct {
	files []*os.File
	err   error
}

func (s *scratch) note(err error) {
	if err != nil && s.err == nil {
		s.err = fmt.Errorf("use a temporary file (TMPDIR says where): %w", err)
	}
}

func (s *scratch) close() {
	for _, f := range s.files {
		_ = f.Close() // nothing in it is needed any more
	}
}

func (s *scratch) newTable() *table {
	f, err := os.CreateTemp("", "narad-compare-")
	if err == nil {
		s.files, err = append(s.files, f), os.Remove(f.Name())
	}
	s.note(err)
	return &table{scratch: s, file: f, out: bufio.NewWriterSize(f, 64<<10)}
}

// table is rows in a file. Reading is fast near the row that was read last.
type table struct {
	*scratch
	file *os.File
	out  *bufio.Writer
	rows int64

	block []byte
	from  int64 // the first row of block
}

func (t *table) add(r row) {
	b := t.out.AvailableBuffer()
	for _, word := range [...]uint64{r.group, r.sum[0], r.sum[1], uint64(r.at), uint64(r.first), uint64(r.last)} {
		b = binary.LittleEndian.AppendUint64(b, word)
	}
	_, err := t.out.Write(b)
	t.note(err)
	t.rows++
}

func (t *table) at(i int64) row {
	if i < t.from || i >= t.from+int64(len(t.block))/rowBytes {
		t.note(t.out.Flush())
		t.from = i - i%blockRows
		t.block = slices.Grow(t.block[:0], blockRows*rowBytes)[:min(blockRows, t.rows-t.from)*rowBytes]
		_, err := t.file.ReadAt(t.block, t.from*rowBytes)
		t.note(err)
	}
	b := t.block[(i-t.from)*rowBytes:]
	word := func(n int) uint64 { return binary.LittleEndian.Uint64(b[8*n:]) }
	return row{word(0), [2]uint64{word(1), word(2)}, position(word(3)), position(word(4)), position(word(5))}
}

// while is the first index from i on whose row is not as wanted, or the end.
func (t *table) while(i int64, wanted func(row) bool) int64 {
	for i < t.rows && wanted(t.at(i)) {
		i++
	}
	return i
}

// view reads the rows so far with a block of its own.
func (t *table) view() *table {
	v := *t
	v.block = nil
	return &v
}

// sorter is an external merge sort.
type sorter struct {
	runs *table
	ends []int64 // of each run
	next []row   // the run that is being filled
}

func (s *scratch) newSorter() *sorter { return &sorter{runs: s.newTable()} }

func (s *sorter) add(r row) {
	if s.next = append(s.next, r); len(s.next) == runRows {
		s.spill()
	}
}

func (s *sorter) spill() {
	if len(s.next) == 0 {
		return
	}
	slices.SortFunc(s.next, byAll)
	for _, r := range s.next {
		s.runs.add(r)
	}
	s.ends, s.next = append(s.ends, s.runs.rows), s.next[:0]
}

// sorted makes a table of all rows so far. More may be added afterwards.
func (s *sorter) sorted(in *scratch) *table {
	type run struct {
		*table
		head row
		next int64
	}
	var open []*run // the least head last
	advance := func(r *run) {
		if r.next < r.rows {
			r.head = r.at(r.next)
			r.next++
			i, _ := slices.BinarySearchFunc(open, r, func(a, b *run) int { return byAll(b.head, a.head) })
			open = slices.Insert(open, i, r)
		}
	}
	s.spill()
	var start int64
	for _, end := range s.ends {
		r := &run{table: s.runs.view(), next: start}
		r.rows, start = end, end
		advance(r)
	}
	out := in.newTable()
	for len(open) > 0 {
		least := open[len(open)-1]
		open = open[:len(open)-1]
		out.add(least.head)
		advance(least)
	}
	return out
}
