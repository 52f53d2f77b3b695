package metrics

import (
	"bufio"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

var escaped = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`)

func label(name, value string) string { return name + `="` + escaped.Replace(value) + `"` }

// Page is values that were read at one time, as text. One goroutine fills it; then any number of scrapes may show it.
type Page struct {
	of    *factory
	lines [][]byte // by family
}

// NewPage begins a page.
func (s *Set) NewPage() *Page { return &Page{of: s.factory, lines: make([][]byte, len(s.families))} }

// Add adds one series of a metric that is read. Like a Prometheus vector it panics on labels that the metric has not.
func (p *Page) Add(metric prometheus.Collector, value float64, labels ...string) {
	at, ok := p.of.place[metric]
	f := &p.of.families[at]
	if !ok || len(labels) != len(f.Labels) {
		panic("metrics: a series that no page has")
	}
	b, before := append(p.lines[at], f.Name...), byte('{')
	for _, i := range f.order {
		b = append(append(b, before), f.Labels[i]...)
		b = append(append(append(b, `="`...), escaped.Replace(labels[i])...), '"')
		before = ','
	}
	if len(labels) > 0 {
		b = append(b, '}')
	}
	p.lines[at] = appendValue(b, value)
}

func (p *Page) write(out *bufio.Writer) {
	for at, lines := range p.lines {
		if len(lines) > 0 {
			_, _ = out.WriteString(p.of.families[at].head)
			_, _ = out.Write(lines)
		}
	}
}

// appendValue ends a line.
func appendValue(b []byte, v float64) []byte {
	if whole := int64(v); float64(whole) == v {
		return append(strconv.AppendInt(append(b, ' '), whole, 10), '\n')
	}
	return append(strconv.AppendFloat(append(b, ' '), v, 'g', -1, 64), '\n')
}

// seconds are the upper bounds of the buckets of times, from half a millisecond to two minutes.
var seconds = prometheus.ExponentialBuckets(0.0005, 4, timeBuckets)

const timeBuckets = 10

var boundLabels = func() (labels []string) {
	for _, bound := range seconds {
		labels = append(labels, ","+label("le", strconv.FormatFloat(bound, 'g', -1, 64)))
	}
	return append(labels, `,le="+Inf"`)
}()

// Times is a histogram of durations. It has no series until the first one.
type Times struct {
	counts [timeBuckets + 1]atomic.Int64
	micros atomic.Int64 // nanoseconds of a thousand consumers that wait would overflow within months
}

// Observe counts a duration.
func (h *Times) Observe(d time.Duration) {
	bucket, _ := slices.BinarySearch(seconds, d.Seconds())
	h.counts[bucket].Add(1)
	h.micros.Add(d.Round(time.Microsecond).Microseconds())
}

// below tells for each bound how many durations were not above it.
func (h *Times) below() (counts [timeBuckets + 1]int64) {
	sum := int64(0)
	for i := range counts {
		sum += h.counts[i].Load()
		counts[i] = sum
	}
	return counts
}

// text writes series. A write that fails ends all later ones.
type text struct{ out *bufio.Writer }

// line writes a series whose name and labels come in pieces.
func (t text) line(value float64, name, ending string, labels ...string) {
	if t.out.Available() < 1<<10 {
		_ = t.out.Flush()
	}
	b := append(append(append(t.out.AvailableBuffer(), name...), ending...), '{')
	for _, piece := range labels {
		b = append(b, piece...)
	}
	_, _ = t.out.Write(appendValue(append(b, '}'), value))
}

func (t text) count(name string, n *atomic.Int64, labels ...string) {
	t.line(float64(n.Load()), name, "", labels...)
}

func (t text) times(name string, h *Times, first, rest string) {
	below := h.below()
	sum := below[timeBuckets]
	if sum == 0 {
		return
	}
	for i, n := range below {
		t.line(float64(n), name, "_bucket", first, rest, boundLabels[i])
	}
	t.line(float64(h.micros.Load())/1e6, name, "_sum", first, rest)
	t.line(float64(sum), name, "_count", first, rest)
}
