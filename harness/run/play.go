package run

import (
	"context"
	"errors"
	"path/filepath"
	"runtime/debug"
	"strings"
	"sync"
	"time"

	"narad.example/harness/cluster"
	"narad.example/harness/invariant"
	"narad.example/harness/ledger"
	"narad.example/harness/workload"
	"narad.example/narad/sleep"
	"narad.example/scenarios"
)

// Scenario takes one scenario from start to verdict. Whatever happens, what was seen is in o.Dir and nothing that it started is left; its verdict
// says the rest. A scenario that does not run on this backend is not run, with its reason.
func Scenario(ctx context.Context, s *scenarios.Scenario, o Options) ledger.ScenarioRun {
	if o.Events == nil {
		o.Events = Silent{}
	}
	out := ledger.ScenarioRun{
		Name: s.Name, File: s.File, Folder: filepath.Base(o.Dir), Backend: o.Backend.Name(), Seed: workload.Seed(o.Seed, s.Name), Covers: s.Covers, Cell: s.Cell,
		Verdict: ledger.NotRun, Faults: []ledger.Fault{}, Invariants: []ledger.Verdict{},
	}
	o.Events.Started(s.Name, s.File, o.Backend.Name(), out.Seed)
	if reason, ok := RunsOn(s, o.Backend.Name()); !ok {
		out.Says = reason
		o.Events.Ended(out)
		return out
	}
	began := time.Now()
	if p, err := newPlay(s, &o, out.Seed); err != nil {
		out.Verdict, out.Says = ledger.Inconclusive, err.Error()
	} else {
		p.guard("the run", func() { p.run(ctx) })
		p.conclude(&out)
	}
	out.DurationMS = time.Since(began).Milliseconds()
	if !o.Virtual {
		out.RealMS = out.DurationMS
	}
	o.Events.Ended(out)
	return out
}

// scene is what all parts of a play share: what is played, where it is written down and on which nodes.
type scene struct {
	s    *scenarios.Scenario
	o    *Options
	seed uint64
	*folder
	*clusters
}

// nodes are all nodes that are one of the product's: a fake is none.
func (p *scene) nodes() []cluster.Node {
	if p.s.Target.Fake != nil {
		return p.sources()
	}
	return append(p.sources(), p.Nodes(cluster.Target)...)
}

// play is one scenario on its way, from the start of its rig to its verdict.
type play struct {
	scene
	sampler  *sampler
	reader   *reader
	admin    *admin
	timeline *timeline

	consumers *consumers
}

func newPlay(s *scenarios.Scenario, o *Options, seed uint64) (*play, error) {
	f, err := newFolder(s, o)
	if err != nil {
		return nil, err
	}
	p := &play{scene: scene{s: s, o: o, seed: seed, folder: f, clusters: &clusters{turns: map[string]chan struct{}{}}}}
	p.sampler = &sampler{scene: p.scene, shown: map[string]string{}, ticked: make(chan struct{})}
	p.reader = &reader{scene: p.scene}
	p.admin = &admin{scene: p.scene, sampler: p.sampler, reader: p.reader, users: map[string]*account{}, ties: map[string]tie{}}
	p.timeline = &timeline{scene: p.scene, admin: p.admin, injector: &injector{scene: p.scene, admin: p.admin, sampler: p.sampler}}
	p.consumers = &consumers{scene: p.scene, finish: make(chan struct{}), stored: make(chan struct{})}
	return p, nil
}

// limit is how long the whole may take; a scenario over it has hung.
func (p *play) limit() time.Duration {
	longer := time.Duration(0)
	if !p.o.Virtual {
		longer = latestMost
	}
	for _, st := range p.s.Steps {
		if st.Action == "join" || st.Action == "decommission" {
			longer += memberLimit
		}
	}
	return 2*setupLimit + 2*loadLength(p.s) + lateMost + longer + p.s.Expect.Drained.D() + healLimit + attachLimit + restLimit + readLimit
}

// run is the flow: start, faults, heal, drain, read.
func (p *play) run(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, p.limit())
	defer cancel()
	p.sampler.enter(PhaseStart)
	script, err := Script(p.s)
	if err != nil {
		p.trouble("%v", err)
		return
	}
	source, target := sides(p.s)
	p.Rig, err = p.o.Backend.Start(ctx, cluster.Spec{
		Scenario: p.s.Name, Source: source, Target: target, Fake: script,
		Dir: p.o.Dir, Seed: p.seed, Epoch: p.epoch, Binaries: p.o.Binaries,
	})
	if err != nil {
		p.trouble("the rig did not start: %v", err)
		return
	}
	defer p.closeRig(ctx)
	p.admin.secrets = p.Secrets()
	p.guard("the run", func() { p.onRig(ctx) })
	p.change(func(f *ledger.Facts) { f.Aborted = f.Aborted || ctx.Err() != nil })
	p.save(context.WithoutCancel(ctx))
}

// onRig is what happens between the start of the rig and the reading.
func (p *play) onRig(ctx context.Context) {
	if err := p.admin.setup(ctx); err != nil {
		p.trouble("setup: %v", err)
		return
	}
	p.writeFacts()
	p.guard("the sampler", func() { p.sampler.firstLook(ctx) })
	sampling, stopSampling := context.WithCancel(ctx)
	var sampler sync.WaitGroup
	sampler.Go(func() { p.sampler.run(sampling) })
	defer func() {
		stopSampling()
		sampler.Wait()
	}()
	consuming, stopConsuming := context.WithCancel(ctx)
	defer func() {
		stopConsuming()
		p.consumers.running.Wait()
	}()
	p.consumers.begin(consuming)
	faulty, hurry := context.WithCancel(ctx)
	awaitChurn := p.beginChurn(ctx, faulty)
	defer awaitChurn()
	defer hurry()
	p.underFaults(ctx)
	if ctx.Err() == nil {
		p.sampler.enter(PhaseHeal)
		healed := p.heal(ctx)
		p.change(func(f *ledger.Facts) { f.Healed, f.Phases.Healed = healed, p.now() })
	}
	p.timeline.injector.closeOpen("")
	if ctx.Err() != nil {
		p.trouble("the run was ended: %v", context.Cause(ctx))
		return
	}
	if err := p.admin.attachAll(ctx, "after"); err != nil {
		p.trouble("attach after the load: %v", err)
	}
	p.sampler.enter(PhaseDrain)
	close(p.consumers.finish)
	hurry()
	p.drain(ctx)
	p.consumers.await(stopConsuming)
	awaitChurn()
	p.rest(ctx)
	p.check(p.finishLinks(ctx))
	p.admin.askCrookedly(ctx)
}

// underFaults runs load, faults and steps side by side until all have ended.
func (p *play) underFaults(ctx context.Context) {
	p.sampler.enter(PhaseFaults)
	var nodes []workload.Producer
	for _, n := range p.sources() {
		nodes = append(nodes, producer{n})
	}
	over := p.timeline.begin(ctx)
	p.guard("the load", func() {
		p.check(workload.Run(ctx, workload.Options{
			Seed: p.seed, Loads: loads(p.s), Nodes: nodes, Now: p.now, Owes: p.timeline.owes,
			Record: func(op ledger.Operation) error {
				if op.Outcome == ledger.Acknowledged {
					p.sampler.produced.Add(1)
					p.timeline.acknowledged(op.Done)
				}
				return p.operations.Append(op)
			},
		}))
	})
	p.change(func(f *ledger.Facts) { f.Phases.LoadEnd = p.now() })
	over.Wait()
}

// save reads back and writes down what the rig still can tell. It is called with a context that an abort does not end.
func (p *play) save(ctx context.Context) {
	p.sampler.enter(PhaseReading)
	p.change(func(f *ledger.Facts) { f.Phases.End = p.now() })
	p.guard("reading back", func() { p.reader.readBack(ctx) })
	limited, cancel := context.WithTimeout(ctx, healLimit)
	defer cancel()
	requests, err := p.Wire(limited)
	if err != nil {
		p.trouble("wire: %v", err)
	}
	werr := ledger.Write(p.path(ledger.WireName), requests)
	p.check(werr)
	p.change(func(f *ledger.Facts) { f.WireRead = errors.Join(err, werr) == nil })
	if scripted, ok := p.Rig.(cluster.Scripted); ok && p.s.Target.Fake != nil {
		steps, serr := scripted.Steps(limited)
		if serr != nil {
			p.trouble("script steps: %v", serr)
		}
		p.change(func(f *ledger.Facts) { f.Steps = steps })
	}
	p.guard("the pages", func() { p.sampler.gatherPages(limited) })
	p.guard("the logs", p.reader.gatherLogs)
	if watched, ok := p.Rig.(cluster.Watched); ok {
		for _, t := range watched.Trouble() {
			p.trouble("%s", t)
		}
	}
}

func (p *play) closeRig(ctx context.Context) {
	limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), closeLimit)
	defer cancel()
	if err := p.Close(limited); err != nil {
		p.trouble("cleaning up: %v", err)
	}
	if looker, ok := p.Rig.(cluster.Leftovers); ok {
		left, err := looker.Left(limited)
		p.check(err)
		p.change(func(f *ledger.Facts) { f.Left, f.LeftRead = left, err == nil })
	}
}

// conclude closes the folder, asks the judges and fills the answer.
func (p *play) conclude(out *ledger.ScenarioRun) {
	p.sampler.enter(PhaseJudge)
	p.close()
	out.Verdict = ledger.Inconclusive
	out.Says = strings.Join(p.facts.Trouble, "; ")
	p.Rig, p.reader.kept = nil, nil // what they remember is in the folder
	judging.Lock()
	defer judging.Unlock()
	s, err := ledger.Load(p.dir)
	if err != nil {
		out.Says += "; " + err.Error()
		return
	}
	j := judge(s, append(p.admin.secrets, p.timeline.injector.secrets...))
	out.Verdict, out.Counts = j.Verdict(), j.Counts
	out.Faults = append(out.Faults, s.Faults...)
	for _, v := range j.Verdicts {
		v.IDs = nil
		out.Invariants = append(out.Invariants, v)
	}
	if err = ledger.WriteJSON(p.path(ledger.VerdictsName), j.Verdicts); err != nil {
		out.Verdict = ledger.Worst(out.Verdict, ledger.Inconclusive)
		out.Says += "; " + err.Error()
	}
	if err = s.Pack(); err != nil { // what could not be packed is still there
		out.Says = strings.TrimPrefix(out.Says+"; "+err.Error(), "; ")
	}
}

// judging is held while a ledger is in memory: one of a million records takes most of a gigabyte, and on real clusters several scenarios end at once.
// It guards the garbage collector's pace too.
var judging sync.Mutex

const (
	bigLedger = 100_000 // operations from which on a ledger counts as big
	thriftyGC = 10      // the heap may grow by that many percent beside one, which costs some seconds of processor time for a million records
)

// judge asks the judges. By default the heap doubles before anything is collected, and beside a big ledger that is a lot; call it with judging held.
func judge(s *ledger.Scenario, secrets []string) invariant.Judgement {
	if len(s.Operations) >= bigLedger {
		defer debug.SetGCPercent(debug.SetGCPercent(thriftyGC))
	}
	return invariant.Judge(s, secrets)
}

// until asks again and again, at least once, and tells whether it got a yes before ctx ended.
func until(ctx context.Context, every time.Duration, yes func() bool) bool {
	for !yes() {
		if !sleep.For(ctx, every) {
			return false
		}
	}
	return true
}
