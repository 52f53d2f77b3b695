package compare

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"narad.example/narad/client"
	"narad.example/narad/wire"
)

// topics are a parent "p" and its child "c". Their partitions are written "a1 b1 | -1": a record is a letter for its key, or a dash for none, and
// its payload. "_" has expired, "~" does so before it is read, and a record that ends in "+" arrives after a second.
type topics struct {
	logs  map[string][][]string
	began time.Time
	start []int64
	lag   int64
	link  *wire.Link
	epoch atomic.Int64 // part of the IDs
	fail  func() error // before each replay
}

func newTopics(parent, child string) *topics {
	f := &topics{logs: map[string][][]string{}, began: time.Now(), fail: func() error { return nil }}
	for name, text := range map[string]string{"p": parent, "c": child} {
		for partition := range strings.SplitSeq(text, "|") {
			f.logs[name] = append(f.logs[name], strings.Fields(partition))
		}
	}
	return f
}

func (f *topics) Topic(_ context.Context, name string, _ *int) (wire.TopicDetail, error) {
	d := wire.TopicDetail{Topic: wire.Topic{Name: name, ID: fmt.Sprint(name, f.epoch.Load()), Parent: "p", AttachOffsets: f.start, Remote: f.link}}
	for p, log := range f.logs[name] {
		s := wire.PartitionStats{Index: p}
		for _, r := range log {
			if r == "_" {
				s.OldestOffset++
			}
			if !strings.HasSuffix(r, "+") || time.Since(f.began) >= time.Second {
				s.HighWatermark++
			}
		}
		d.PartitionStats = append(d.PartitionStats, s)
	}
	return d, nil
}

func (f *topics) Children(context.Context, string, bool) (wire.Children, error) {
	return wire.Children{Children: []wire.ChildEntry{{Name: "c", LagMessages: f.lag, LagComplete: true}, {Name: "other", LagComplete: true}}}, nil
}

func (f *topics) Replay(_ context.Context, topic string, partition int, offset int64) (*wire.Message, error) {
	r := strings.TrimSuffix(f.logs[topic][partition][offset], "+")
	if r == "~" {
		return nil, &client.Error{Status: 410}
	}
	return &wire.Message{Offset: offset, Key: strings.Trim(r[:1], "-"), Payload: []byte(r[1:])}, f.fail()
}

func (f *topics) options() Options {
	return Options{Source: f, Parent: "p", Child: "c", Wait: 5 * time.Second, Target: func(string) (Cluster, error) { return f, nil }}
}

// told is a result in a line: the verdict, the number of records, and each finding with its ranges in the parent and in the child.
func told(r Result) string {
	out := fmt.Sprint(r.Verdict, " ", r.Records)
	for _, f := range r.Findings {
		out += ", " + string(f.Kind)
		for _, at := range []*Range{f.Parent, f.Child} {
			if at != nil {
				out += strings.TrimSuffix(fmt.Sprintf(" %d:%d-%d", at.Partition, at.First, at.Last), fmt.Sprint("-", at.First))
			}
		}
	}
	return out
}

//nolint:dupword // records that stand twice
func TestWhatIsFound(t *testing.T) {
	for name, c := range map[string]struct {
		parent, child, want string
		with                func(*topics, *Options)
	}{
		"nothing":            {"", "", "equal 0", nil},
		"other partitions":   {"a1 b1 a2 | -1 -2", "b1 -2 -1 | | a1 a2", "equal 5", nil},
		"missing":            {"a1 a2 b1 -1 a3 | c1", "a1 a3", "different 6, missing 0:1-3, missing 1:0", nil},
		"one of equal ones":  {"a1 a2 a1", "a2 a1", "different 3, missing 0:2", nil},
		"changed":            {"a1 a2 a3 b1", "a0 a1 a9 a3 a8 | b2", "different 4, changed 0:1 0:2, changed 0:3 1:0, extra 0:0, extra 0:4", nil},
		"a stray elsewhere":  {"a1 a2 a3", "a1 a3 a9", "different 3, missing 0:1, extra 0:2", nil},
		"changed, no key":    {"-1", "-2", "different 1, missing 0:0, extra 0:0", nil},
		"another key":        {"a1", "b1", "different 1, missing 0:0, extra 0:0", nil},
		"text for a number":  {`a1 b"<"`, `a"1" b"\u003c"`, "different 2, changed 0:0 0:0", nil},
		"sent again":         {"a1 a2 a3", "a1 a2 a1 a2 a3", "equal 3, doubled 0:0-1 0:2-3", nil},
		"equal ones doubled": {"a1 a2 a1", "a1 a1 a2 a1", "equal 3, doubled 0:0 0:3", nil},
		"overtaken":          {"a1 a2 a3 a4", "a2 a3 a1 a4", "different 4, out_of_order 0:1 0:0", nil},
		"equal ones swapped": {"a1 a2 a1", "a1 a1 a2", "different 3, out_of_order 0:2 0:1", nil},
		"a key that moved":   {"a1 a2 | a3 a1", "a3 a1 a1 a2", "equal 4", nil},
		"on its way":         {"a1 a2 a3+ a1+ a4+", "a1 a2+ a3+ a1+", "equal 2", nil},
		"the parent expires": {"_ ~ a3", "a1 a2 a3", "equal 1, extra 0:0-1", nil},
		"the child expires":  {"a1 a2 a3", "_ ~ a3", "different 3, missing 0:0-1", nil},
		"attached later":     {"a1 a2 | b1", "a2 b1", "equal 2", func(f *topics, _ *Options) { f.start = []int64{1} }},
		"behind":             {"a1 a2 a3", "a1", "behind 3, pending 0:1-2", func(f *topics, _ *Options) { f.lag = 2 }},
		"behind with a gap":  {"a1 a2 a3", "a2", "different 3, missing 0:0, pending 0:2", func(f *topics, _ *Options) { f.lag = 1 }},
		"strict":             {"a1", "a1 a1", "different 1, doubled 0:0 0:1", func(_ *topics, o *Options) { o.Strict = true }},
		"limit":              {"a1 a2 a3", "a2 b1", "different 3, missing 0:0, extra 0:1", func(_ *topics, o *Options) { o.Limit = 1 }},
		"skipped": {"a1 a2", "a1", "different 2, skipped 0:1", func(f *topics, _ *Options) {
			f.link = &wire.Link{Topic: "c", TargetID: "c0", Skip: map[string][]int64{"0": {1}}}
		}},
	} {
		synctest.Test(t, func(t *testing.T) {
			f := newTopics(c.parent, c.child)
			o := f.options()
			if c.with != nil {
				c.with(f, &o)
			}
			r, err := Run(t.Context(), o)
			require.NoError(t, err, name)
			require.Equal(t, c.want, told(r), name)
			require.EqualValues(t, 2*strings.Count(c.parent, "_ ~"), r.ParentExpired, name)
			require.EqualValues(t, 2*strings.Count(c.child, "_ ~"), r.ChildExpired, name)
		})
	}
}

// A copy that starts again from earlier records is right, however often payloads repeat.
func TestNoRightCopyIsAccused(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 100 {
		var parent, child []string
		for range 30 {
			parent = append(parent, fmt.Sprintf("%c%d", "ab-"[random.IntN(3)], random.IntN(5)))
			again := random.IntN(4) / 3 * random.IntN(len(parent))
			child = append(child, parent[len(parent)-1-again:]...)
		}
		r, err := Run(t.Context(), newTopics(strings.Join(parent, " "), strings.Join(child, " ")).options())
		require.NoError(t, err)
		require.Equal(t, Equal, r.Verdict, "%s %s: %s", parent, child, told(r))
		require.EqualValues(t, len(child)-len(parent), r.Counts[Doubled])
	}
}

func TestMoreRecordsOfOneKeyThanMemoryHolds(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("TMPDIR", dir)
	var log strings.Builder
	for i := range runRows + 1000 {
		log.WriteString(" a" + strconv.Itoa(i))
	}
	f := newTopics(log.String(), strings.NewReplacer(" a7 ", " a7.5 ", " a66000 ", " ").Replace(log.String()))
	var replays atomic.Int64
	f.fail = func() error { replays.Add(1); return nil }
	synctest.Test(t, func(t *testing.T) {
		r, err := Run(t.Context(), f.options())
		require.NoError(t, err)
		require.Equal(t, "different 66536, missing 0:66000, changed 0:7 0:7", told(r))
		require.Equal(t, 2*r.Records-1, replays.Load(), "each is read once")
	})
	left, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Empty(t, left)
}

func TestAnOutageIsSatOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newTopics("a1 a2", "a1 a2")
		f.fail = func() error {
			if time.Since(f.began) < 30*time.Second {
				return &client.Error{Status: 503}
			}
			return nil
		}
		o := f.options()
		var shown [2]int64
		o.Progress = func(read, total int64) { shown = [2]int64{read, total} }
		r, err := Run(t.Context(), o)
		require.NoError(t, err)
		require.Equal(t, "equal 2", told(r))
		require.Equal(t, [2]int64{0, 4}, shown)
	})
}

func TestWhenThereIsNoVerdict(t *testing.T) {
	for says, spoil := range map[string]func(f *topics, cancel func()){
		"offset 0: narad answered 403": func(f *topics, _ func()) { f.fail = func() error { return &client.Error{Status: 403} } },
		"offset 0: narad answered 503": func(f *topics, _ func()) { f.fail = func() error { return &client.Error{Status: 503} } },
		"created again during":         func(f *topics, _ func()) { f.fail = func() error { f.epoch.Add(1); return nil } },
		"canceled":                     func(f *topics, cancel func()) { f.fail = func() error { cancel(); return nil } },
		"c there is not the one":       func(f *topics, _ func()) { f.link = &wire.Link{Topic: "c", TargetID: "another"} },
		"p there is not the one":       func(f *topics, _ func()) { f.link = &wire.Link{Topic: "p"} },
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			f := newTopics("a1", "a1")
			spoil(f, cancel)
			_, err := Run(ctx, f.options())
			require.ErrorContains(t, err, says)
		})
	}
	t.Setenv("TMPDIR", t.TempDir()+"/absent")
	_, err := Run(t.Context(), newTopics("a1", "a1").options())
	require.ErrorContains(t, err, "TMPDIR")
}
