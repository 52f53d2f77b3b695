package run

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"narad.example/faults"
	"narad.example/harness/cluster"
	"narad.example/harness/ledger"
	"narad.example/harness/workload"
	"narad.example/scenarios"
)

// injector does the faults.
type injector struct {
	scene
	sampler *sampler
	admin   *admin

	mu      sync.Mutex     // guards what follows
	open    []ledger.Fault // kills and stops that wait for their start
	secrets []string       // that rotations made
}

// fault does one fault, or one for each node of a side in turn. The move that it meets is nil for one that waits for none.
func (p *injector) fault(ctx context.Context, f scenarios.Fault, meets *met) {
	switch {
	case f.RotateSecret != "":
		p.rotate(ctx, f)
	case f.Rolling != "":
		for _, n := range p.Nodes(f.Rolling) {
			p.restart(ctx, f, n)
		}
	default:
		p.one(ctx, f, f.Name(), f.Node(), meets)
	}
}

// restart is one node's part in a fault of its whole side.
func (p *injector) restart(ctx context.Context, f scenarios.Fault, n cluster.Node) {
	if ctx.Err() == nil {
		p.one(ctx, f, fmt.Sprintf("%s: %s", f.Name(), n.Name()), n.Name(), nil)
	}
}

// one does one fault from its injection to its end. A kill or stop without an end of its own lasts until the start of that node.
func (p *injector) one(ctx context.Context, f scenarios.Fault, name, on string, meets *met) {
	f.Between = meets.named(f.Between...)
	node, err := p.whom(ctx, meets.named(on)[0])
	if err != nil {
		p.trouble("%s: %v", name, err)
		return
	}
	spec := f.Spec()
	spec.Label, spec.Node = name, node
	if f.Parts() || f.Paces() {
		if spec.Parted, err = p.parties(ctx, f); err != nil {
			p.trouble("%s: %v", name, err)
			return
		}
	}
	spec.Dying = func(ctx context.Context, graceful bool) func() { return p.beforeDeath(ctx, node, graceful) }
	if meets != nil {
		spec.Struck = func(ctx context.Context) { p.struck(ctx, meets) }
	}
	var away *absence
	if len(f.Misses) > 0 {
		if away, err = p.admin.absent(ctx, &f, spec.Parted.From[0]); err != nil {
			p.trouble("%s: %v", name, err)
			return
		}
		spec.Struck = func(ctx context.Context) { away.begin(ctx, f.For.D()) }
	}
	made, err := faults.New(spec)
	if err != nil {
		p.trouble("%v", err)
		return
	}
	p.sampler.inForce(name, true)
	defer p.sampler.inForce(name, false)
	ends := slices.Contains([]string{faults.Kill, faults.Stop, faults.Restart, faults.Upgraded, faults.Downgraded}, spec.Kind) || p.stopsToTransfer(spec)
	if ends || spec.Kind == faults.Start || spec.Kind == faults.Pause {
		p.doom(node, true)
		defer p.doom(node, false)
	}
	if f.For <= 0 && (ends || spec.Kind == faults.Start) {
		// On a slow machine a kill may take longer than until the start that follows it, which would have it prove nothing.
		defer p.take(node)()
	}
	line, err := faults.Do(ctx, p.Rig, made, f.For.D(), p.epoch, workload.Source(p.seed, "fault "+name))
	p.check(err)
	if on != node {
		line.Evidence["was"] = on
	}
	p.testify(&line, meets)
	if away != nil {
		away.end(ctx, &line)
	}
	if ends && f.For <= 0 {
		p.mu.Lock()
		p.open = append(p.open, line)
		p.mu.Unlock()
		return
	}
	if spec.Kind == faults.Start {
		p.closeOpen(node)
	}
	p.over(line)
}

// stopsToTransfer tells whether the fault stops the leader, which hands its lead over only then.
func (p *injector) stopsToTransfer(s faults.Spec) bool {
	if s.Kind != faults.Transferred {
		return false
	}
	n, err := p.Node(s.Node)
	_, steps := n.(cluster.Stepper)
	return err == nil && !steps
}

// closeOpen ends the kills and stops of a node that have no end of their own; "" ends those of all nodes.
func (p *injector) closeOpen(node string) {
	p.mu.Lock()
	all := p.open
	p.open = nil
	for _, f := range all {
		if node != "" && f.On != node {
			p.open = append(p.open, f)
		}
	}
	p.mu.Unlock()
	for _, f := range all {
		if node == "" || f.On == node {
			f.End = p.now()
			p.over(f)
		}
	}
}

// beforeDeath reads a node's counters, because they die with it, and notes how many cursors it runs. What it returns notes when it was over.
func (p *injector) beforeDeath(ctx context.Context, name string, graceful bool) (ended func()) {
	n, err := p.Node(name)
	if err != nil {
		p.trouble("%v", err)
		return func() {}
	}
	last := p.sampler.lookAt(ctx, n)
	if !last.Silent {
		p.check(p.samples.Append(last))
	}
	if n.Side() != cluster.Source {
		return func() {}
	}
	cursors, nth := p.cursorsOf(ctx, name), 0
	p.change(func(f *ledger.Facts) {
		nth = len(f.Deaths)
		f.Deaths = append(f.Deaths, ledger.Death{Node: name, At: p.now(), Asked: true, Graceful: graceful, Cursors: cursors, LastSample: last.At})
	})
	return func() { p.change(func(f *ledger.Facts) { f.Deaths[nth].Ended = p.now() }) }
}

// cursorsOf counts the cursors that run on a node, all of them when the listing names none of the rig's nodes.
func (p *injector) cursorsOf(ctx context.Context, node string) int {
	mine, all := 0, 0
	for _, l := range p.links() {
		entry, ok := p.entry(ctx, l.Parent, l.Child)
		switch {
		case !ok:
			all += p.s.Topics[l.Parent].Partitions
		case entry != nil:
			for _, part := range entry.Partitions {
				all++
				if part.Node == node {
					mine++
				}
			}
		}
	}
	if mine == 0 {
		return all
	}
	return mine
}
