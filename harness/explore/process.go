package explore

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"narad.example/harness/ledger"
	"narad.example/harness/run"
	"narad.example/harness/spawn"
)

// Workers runs jobs in processes of this binary. Zero limits take their defaults.
type Workers struct {
	Command  []string      // starts one worker: orders on its standard input, answers on file 3
	Count    int           // processes at a time
	Dir      string        // where a worker's own output goes
	Patience time.Duration // real time that one job may take before the worker counts as hung; spawn.Patience when 0

	mu sync.Mutex // held while done runs, so that outcomes come one at a time
}

// jobsPerProcess bounds how long one process lives, so that what one schedule leaves in memory does not weigh on hundreds of others.
const jobsPerProcess = 40

// WorkerLog is where a worker's own output lies in the folder of the job in which it died.
const WorkerLog = "worker.log"

// Run is Runner's.
func (w *Workers) Run(ctx context.Context, jobs <-chan Job, done func(Outcome)) error {
	if err := os.MkdirAll(w.Dir, 0o755); err != nil {
		return fmt.Errorf("explore: %w", err)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	starter := spawn.New()
	defer starter.Close()
	errs := make([]error, w.Count)
	var wg sync.WaitGroup
	for i := range w.Count {
		wg.Go(func() {
			if errs[i] = w.serve(ctx, starter, jobs, done); errs[i] != nil {
				cancel() // a harness that cannot start workers must not leave the others waiting
			}
		})
	}
	wg.Wait()
	return errors.Join(errs...)
}

// serve hands jobs to one process after the other.
func (w *Workers) serve(ctx context.Context, starter *spawn.Spawner, jobs <-chan Job, done func(Outcome)) error {
	var p *process
	var own string // its output
	defer func() {
		if p != nil {
			_ = bury(p) // how it ended is known from its answers
		}
	}()
	for {
		var job Job
		var more bool
		select {
		case job, more = <-jobs:
		case <-ctx.Done():
		}
		if !more || ctx.Err() != nil {
			return nil
		}
		if p != nil && p.jobs >= jobsPerProcess {
			_ = bury(p)
			p = nil
		}
		if p == nil {
			log, err := os.CreateTemp(w.Dir, "worker-*.log")
			if err != nil {
				return fmt.Errorf("explore: %w", err)
			}
			p, err = start(ctx, starter, w.Command, []string{OneProcessor, lazyGC}, log)
			own = log.Name()
			err = errors.Join(err, log.Close())
			if p == nil && over(ctx) { // it ended between the job and its worker
				return nil
			}
			if err != nil {
				return err
			}
		}
		out, err := w.one(ctx, p, job)
		if err != nil {
			return err
		}
		if ctx.Err() != nil {
			return nil
		}
		if out.Died != "" {
			_ = bury(p)
			out.Died = firstOf(own, out.Died)
			_ = os.Rename(own, filepath.Join(job.Dir, WorkerLog)) // without it the outcome still says how it died
			p = nil
		}
		w.mu.Lock()
		done(out)
		w.mu.Unlock()
	}
}

// process is one worker.
type process struct {
	cmd     *exec.Cmd
	orders  io.WriteCloser
	from    *os.File
	answers *bufio.Scanner
	jobs    int
	remove  func() // its temporary files
}

// start starts a worker whose own output goes to log. The end of ctx kills it.
func start(ctx context.Context, starter *spawn.Spawner, command, env []string, log *os.File) (*process, error) {
	from, to, err := os.Pipe()
	if err != nil {
		return nil, fmt.Errorf("explore: %w", err)
	}
	defer func() { _ = to.Close() }()
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Stdout, cmd.Stderr, cmd.ExtraFiles = log, log, []*os.File{to}
	cmd.Env = append(os.Environ(), env...)
	remove, err := spawn.Scratch(cmd)
	if err != nil {
		_ = from.Close()
		return nil, fmt.Errorf("explore: %w", err)
	}
	orders, err := cmd.StdinPipe()
	if err == nil {
		err = starter.Start(cmd)
	}
	if err != nil {
		remove()
		_ = from.Close()
		return nil, fmt.Errorf("explore: a worker did not start: %w", err)
	}
	p := &process{cmd: cmd, orders: orders, from: from, answers: bufio.NewScanner(from), remove: remove}
	p.answers.Buffer(nil, 16<<20)
	return p, nil
}

// lazyGC lets the heap grow to five times what is in use: a schedule needs some dozens of MiB, and collecting less often saves processor time.
const lazyGC = "GOGC=400"

// OneProcessor is the setting under which workers run, for a replay: fewer interleavings are left to chance.
const OneProcessor = "GOMAXPROCS=1"

// bury ends a process that has no job, and tells how it ended.
func bury(p *process) error {
	_ = p.orders.Close() // the worker ends at the end of its orders
	err := p.cmd.Wait()
	_ = p.from.Close()
	p.remove()
	return err
}

// stride is how much virtual time further a worker must be to count as not hung. What turns in a circle may take a tiny step each time.
const stride = time.Minute

// Seen is what a worker told of a scenario.
type Seen struct {
	Result *ledger.ScenarioRun // nil when there was none
	Phase  string              // the last one that it entered
	At     time.Duration       // of virtual time, the last one that it told

	Late bool // it got no further in time, and had to be ended

	ended     bool // and nothing of the scenario was left
	real, cpu time.Duration
}

// play has a worker play a scenario. One that gets no further within patience is asked for its stacks and killed.
func (p *process) play(o order, events run.Events, patience time.Duration) Seen {
	p.jobs++
	leash := spawn.Hold(p.cmd.Process, patience)
	var seen Seen
	if line, err := json.Marshal(o); err == nil {
		_, _ = p.orders.Write(append(line, '\n')) // a worker that is gone shows at the answers
		seen = follow(p.answers, o.Name, events, leash.Renew)
	}
	seen.Late = leash.Release()
	return seen
}

// follow passes on what a worker tells, until the scenario has ended or the worker and the last of its children have closed the pipe. It calls further
// at each phase and stride.
func follow(answers *bufio.Scanner, scenario string, events run.Events, further func()) (seen Seen) {
	told := time.Duration(0)
	for !seen.ended && answers.Scan() {
		var a answer
		if json.Unmarshal(answers.Bytes(), &a) != nil {
			continue
		}
		switch {
		case a.Result != nil:
			seen.Result = a.Result
		case a.Progress != nil:
			seen.At = a.Progress.At
			if seen.At >= told+stride {
				told = seen.At
				further()
			}
			events.Progress(*a.Progress)
		case a.Ended:
			seen.ended, seen.real, seen.cpu = true, time.Duration(a.RealMS)*time.Millisecond, time.Duration(a.CPUMS)*time.Millisecond
		default:
			further()
			seen.Phase = a.Phase
			events.Phase(scenario, a.Phase)
		}
	}
	return seen
}

// one runs a job. A worker that had to be ended counts as dead.
func (w *Workers) one(ctx context.Context, p *process, job Job) (Outcome, error) {
	out := Outcome{Job: job}
	file := filepath.Join(job.Dir, "schedule.yaml")
	if err := save(file, "", job.Scenario); err != nil {
		return out, err
	}
	patience := cmp.Or(w.Patience, spawn.Patience)
	began := time.Now()
	seen := p.play(order{File: file, Dir: job.Dir, Seed: job.Seed}, run.Silent{}, patience)
	out.Result, out.Real, out.CPU = seen.Result, seen.real, seen.cpu
	switch {
	case seen.ended && seen.Late:
		p.jobs = jobsPerProcess // late at the very moment of its answer: it is dying, and gets no other job
	case seen.ended:
	case seen.Late && ctx.Err() == nil:
		out.Real, out.Died = time.Since(began), fmt.Sprintf("it got no further within %s of real time", patience)
	default:
		out.Real, out.Died = time.Since(began), "the worker ended without an answer"
	}
	return out, nil
}

// firstOf adds the first line of a worker's panic to how it died.
func firstOf(log, died string) string {
	text, err := os.ReadFile(log)
	if err != nil {
		return died
	}
	for line := range strings.Lines(string(text)) {
		for _, mark := range []string{"panic:", "fatal error:", "runtime:"} {
			if strings.HasPrefix(line, mark) {
				return died + ": " + strings.TrimSpace(line)
			}
		}
	}
	return died
}
