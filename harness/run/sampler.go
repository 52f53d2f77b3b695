package run

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"narad.example/harness/cluster"
	"narad.example/harness/ledger"
	"narad.example/narad/sleep"
	"narad.example/narad/wire"
	"narad.example/scenarios"
)

// sampler looks at everything again and again: links, nodes, what arrived. It writes that down and shows it to whoever follows the run.
type sampler struct {
	scene
	produced atomic.Int64 // acknowledged records

	mu     sync.Mutex // guards what follows; never held while waiting for a node or a file
	phase  string
	active []string          // faults in force
	newest tick              // the last sample
	ticked chan struct{}     // closed at the next one
	shown  map[string]string // states in the newest listing, by parent
	pages  []json.RawMessage // listings as they were answered
}

// tick is one sample of everything.
type tick struct {
	at       time.Time
	waiting  []string // what has not drained, in words; empty when all has
	unwell   []string // links in a state other than running, or blocked
	onWire   int64
	onTarget int64
	links    []LinkProgress
}

// How long and how often the first look waits for the cursors.
const (
	firstLookLimit = 5 * time.Second
	firstLookEvery = 100 * time.Millisecond
)

// mostPages bounds the listings that are kept.
const mostPages = 500

func (p *sampler) enter(phase string) {
	p.mu.Lock()
	p.phase = phase
	p.mu.Unlock()
	p.o.Events.Phase(p.s.Name, phase)
}

// inForce says that a fault begins or ends.
func (p *sampler) inForce(fault string, on bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.active = marked(p.active, fault, on)
}

// last is the newest sample, and what is closed at the next one.
func (p *sampler) last() (tick, <-chan struct{}) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.newest, p.ticked
}

// firstLook samples before the load begins, until every attached link shows a state: it is unknown while its cursors start. So the ledger has what
// each link showed before the first fault, however soon that one comes.
func (p *sampler) firstLook(ctx context.Context) {
	began := time.Now()
	until(ctx, firstLookEvery, func() bool {
		p.sample(ctx)
		t, _ := p.last()
		starting := slices.ContainsFunc(t.links, func(l LinkProgress) bool { return l.State == string(wire.UnknownState) })
		return !starting && len(t.links) == len(p.links()) || time.Since(began) >= firstLookLimit
	})
}

// run looks at everything again and again until ctx ends.
func (p *sampler) run(ctx context.Context) {
	for {
		began := time.Now()
		p.guard("the sampler", func() { p.sample(ctx) })
		p.mu.Lock()
		loaded := p.phase == PhaseFaults
		p.mu.Unlock()
		every := p.o.sampleEvery()
		if loaded {
			every = p.o.sampleLoad(loadLength(p.s))
		}
		if !sleep.For(ctx, every-time.Since(began)) {
			return
		}
	}
}

func (p *sampler) sample(ctx context.Context) {
	var t tick
	samples := p.lookAtNodes(ctx)
	t.onWire, t.onTarget = p.arrived(ctx)
	for _, s := range samples {
		switch {
		case s.Silent:
			t.waiting = append(t.waiting, s.Node+" does not answer")
		case s.Backlog > 0:
			t.waiting = append(t.waiting, fmt.Sprintf("%s has %d records in its ingress backlog", s.Node, s.Backlog))
		}
	}
	shown := p.lookAtLinks(ctx, samples)
	for _, l := range p.links() {
		i := slices.IndexFunc(shown, func(s ledger.Sample) bool { return s.Parent == l.Parent && s.Child == l.Child && !s.Silent })
		if i < 0 {
			t.waiting = append(t.waiting, l.Name()+" is in no listing")
			continue
		}
		s := shown[i]
		t.links = append(t.links, LinkProgress{Child: l.Child, State: s.State, Lag: s.Lag})
		if slices.Contains(p.s.Expect.Waits, l.Child) {
			continue
		}
		if s.Lag > 0 || !s.LagComplete {
			t.waiting = append(t.waiting, fmt.Sprintf("%s has lag %d (complete: %t), state %s", l.Name(), s.Lag, s.LagComplete, s.State))
		}
		switch {
		case s.Blocked != "":
			t.unwell = append(t.unwell, fmt.Sprintf("%s is %s, blocked at %s", l.Name(), s.State, s.Blocked))
		case s.State != string(wire.Running):
			t.unwell = append(t.unwell, l.Name()+" is "+s.State)
		}
	}
	t.waiting = append(t.waiting, p.behind(ctx)...)
	for _, s := range append(samples, shown...) {
		s.Produced, s.OnWire, s.OnTarget = p.produced.Load(), t.onWire, t.onTarget
		p.check(p.samples.Append(s))
	}
	t.at = time.Now()
	p.publish(t)
}

func (p *sampler) publish(t tick) {
	p.mu.Lock()
	p.newest = t
	close(p.ticked)
	p.ticked = make(chan struct{})
	progress := Progress{
		Scenario: p.s.Name, Phase: p.phase, At: time.Since(p.epoch), Produced: p.produced.Load(), OnWire: t.onWire, OnTarget: t.onTarget,
		Links: t.links, Faults: slices.Clone(p.active),
	}
	p.mu.Unlock()
	p.check(p.operations.Flush())
	p.o.Events.Progress(progress)
}

// lookAtNodes reads every node's metrics, all at once.
func (p *sampler) lookAtNodes(ctx context.Context) []ledger.Sample {
	nodes := p.nodes()
	out := make([]ledger.Sample, len(nodes))
	var wg sync.WaitGroup
	for i, n := range nodes {
		wg.Go(func() { out[i] = p.lookAt(ctx, n) })
	}
	wg.Wait()
	return out
}

func (p *sampler) lookAt(ctx context.Context, n cluster.Node) ledger.Sample {
	s := ledger.Sample{At: p.now(), Node: n.Name(), Silent: true}
	if !n.Running() {
		return s
	}
	ctx, cancel := context.WithTimeout(ctx, lookLimit)
	defer cancel()
	if page, err := n.Metrics(ctx); err == nil {
		s.Silent, s.Metrics = false, readMetrics(page, compared(p.s)...)
		s.Backlog = int64(s.Metrics[backlogMetric])
		p.noteMoves(n, s.Metrics)
	}
	return s
}

// noteMoves writes down that the source moves partitions, which it also does unasked to even out its members. That began after the last sample.
func (p *sampler) noteMoves(n cluster.Node, metrics map[string]float64) {
	for series, v := range metrics {
		if v > 0 && n.Side() == cluster.Source && strings.HasPrefix(series, "narad_moves_") {
			before, _ := p.last()
			p.change(func(f *ledger.Facts) {
				if at := max(0, before.at.Sub(p.epoch).Milliseconds()-2*lookLimit.Milliseconds()-f.Phases.LoadStart); f.MovesFrom == nil || at < *f.MovesFrom {
					f.MovesFrom = &at
				}
			})
		}
	}
}

// lookAtLinks reads the children listing of every parent with a link.
func (p *sampler) lookAtLinks(ctx context.Context, nodes []ledger.Sample) []ledger.Sample {
	var out []ledger.Sample
	asked := map[string]bool{}
	for _, l := range p.links() {
		if asked[l.Parent] {
			continue
		}
		asked[l.Parent] = true
		began := p.now()
		node, listing, ok := p.listing(ctx, l.Parent, false)
		if !ok {
			out = append(out, ledger.Sample{At: p.now(), Node: node, Parent: l.Parent, Child: l.Child, Silent: true})
			continue
		}
		states, local := "", map[string]int64{}
		for _, c := range listing.Children {
			if c.RemoteEntry == nil {
				if c.LagComplete {
					local[c.Name] = c.LagMessages
				}
				continue
			}
			states += c.Name + "=" + string(c.State) + " "
			s := ledger.Sample{
				At: p.now(), Node: node, Parent: l.Parent, Child: c.Name, State: string(c.State), Lag: c.LagMessages, LagComplete: c.LagComplete,
				Asked: began, LocalLags: local, LagMS: int64(c.LagSeconds * 1000), LagGauge: lagGauge(nodes, c.Name),
			}
			if b := c.BlockedAt; b != nil {
				s.Blocked = fmt.Sprintf("partition %d, offset %d: %s", b.Partition, b.Offset, b.State)
			}
			out = append(out, s)
		}
		p.keep(l.Parent, states, listing)
	}
	return out
}

// lagGauge sums the lag of a child's cursors over the metrics of nodes.
func lagGauge(nodes []ledger.Sample, child string) (lag int64) {
	prefix := fmt.Sprintf("narad_fanout_lag_messages{child=%q,", child)
	for i := range nodes {
		for series, v := range nodes[i].Metrics {
			if strings.HasPrefix(series, prefix) {
				lag += int64(v)
			}
		}
	}
	return lag
}

// behind tells which local children lack records.
func (p *sampler) behind(ctx context.Context) (out []string) {
	for _, c := range childrenOf(p.s) {
		_, listing, ok := p.listing(ctx, c.Parent, false)
		i := slices.IndexFunc(listing.Children, func(e wire.ChildEntry) bool { return e.Name == c.Topic })
		if !ok || i < 0 {
			out = append(out, c.Topic+" is in no listing")
		} else if e := listing.Children[i]; e.LagMessages > 0 || !e.LagComplete {
			out = append(out, fmt.Sprintf("%s has lag %d (complete: %t)", c.Topic, e.LagMessages, e.LagComplete))
		}
	}
	return out
}

// keep keeps a children listing as it was answered whenever its links show other states than before, so that the judge of secrets looks where words
// of a target would be shown.
func (p *sampler) keep(parent, states string, listing wire.Children) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.shown[parent] == states || len(p.pages) >= mostPages {
		return
	}
	p.shown[parent] = states
	if page, err := json.Marshal(listing); err == nil {
		p.pages = append(p.pages, page)
	}
}

// gatherPages writes the kept listings and the present metrics page of every node into the folder.
func (p *sampler) gatherPages(ctx context.Context) {
	p.check(ledger.Write(p.path(filepath.Join(ledger.NodesName, "listings.jsonl")), p.pages))
	for _, n := range p.nodes() {
		page, err := n.Metrics(ctx)
		if err == nil {
			err = os.WriteFile(p.path(filepath.Join(ledger.NodesName, n.Name()+".metrics")), []byte(page), 0o644)
		}
		if err != nil {
			p.trouble("metrics of %s: %s", n.Name(), firstWords(err.Error()))
		}
	}
}

// arrived counts records in accepted requests and in the target's logs. What cannot be asked now keeps its last value.
func (p *sampler) arrived(ctx context.Context) (onWire, onTarget int64) {
	before, _ := p.last()
	onWire, onTarget = before.onWire, before.onTarget
	ctx, cancel := context.WithTimeout(ctx, lookLimit)
	defer cancel()
	if accepted, err := p.accepted(ctx); err == nil {
		onWire = accepted
	}
	if p.s.Target.Fake != nil {
		return onWire, onWire
	}
	target := anyRunning(p.Nodes(cluster.Target))
	if !target.Running() {
		return onWire, onTarget
	}
	var total int64
	for _, t := range targetTopics(p.s) {
		detail, err := target.Client().Topic(ctx, t.name, nil)
		if err != nil {
			return onWire, onTarget
		}
		for _, st := range detail.PartitionStats {
			total += st.HighWatermark - st.OldestOffset
		}
	}
	return onWire, total
}

// accepted counts records in accepted requests.
func (p *sampler) accepted(ctx context.Context) (n int64, err error) {
	if counted, ok := p.Rig.(cluster.Counted); ok {
		return counted.Accepted(ctx)
	}
	requests, err := p.Wire(ctx)
	for i := range requests {
		if requests[i].Outcome == ledger.WireAccepted {
			n += int64(len(requests[i].Records))
		}
	}
	return n, err
}

// kept are the metrics that a sample always keeps, beside those that the scenario names; their histograms' buckets are left out.
var kept = []string{"narad_remote_", "narad_fanout_", "narad_ingress_", "narad_errors_total", "narad_moves_total", "narad_moves_inflight"}

const backlogMetric = "narad_ingress_dispatch_backlog_records"

// oldestMetric is kept as the highest value of a node: ages do not add up.
const oldestMetric = "narad_oldest_unconsumed_message_age_seconds"

// compared are the metrics that a scenario compares.
func compared(s *scenarios.Scenario) []string {
	names := slices.Collect(maps.Keys(s.Expect.Metrics))
	for i := range s.Steps {
		names = slices.AppendSeq(names, maps.Keys(s.Steps[i].Shows))
	}
	return names
}

// readMetrics reads a metrics page in Prometheus's text format, series by series.
func readMetrics(page string, names ...string) map[string]float64 {
	out := map[string]float64{}
	for line := range strings.SplitSeq(page, "\n") {
		if !wanted(line, names) {
			continue
		}
		end := strings.LastIndexByte(line, ' ') // a label's value may hold spaces, a number does not
		if end < 0 {
			continue
		}
		switch v, err := strconv.ParseFloat(line[end+1:], 64); {
		case err != nil:
		case strings.HasPrefix(line, oldestMetric):
			out[oldestMetric] = max(out[oldestMetric], v)
		default:
			out[strings.Clone(line[:end])] = v
		}
	}
	return out
}

func wanted(line string, names []string) bool {
	end := strings.IndexAny(line, "{ ")
	if end < 0 {
		return false
	}
	name := line[:end]
	always := slices.ContainsFunc(kept, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
	return always && !strings.HasSuffix(name, "_bucket") || slices.Contains(names, name)
}
