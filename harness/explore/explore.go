package explore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"time"

	"narad.example/harness/ledger"
	"narad.example/scenarios"
)

// Options of Run.
type Options struct {
	Seed        uint64
	For         time.Duration // no schedule begins after it; 0 is no limit
	Count       int           // schedules at most; 0 is no limit
	First       int           // the number of the first schedule
	Out         string        // the folder of this exploration
	Clusters    bool          // only the schedules of three and three nodes are played
	MinimizeFor time.Duration // for one failure
	Runner      Runner
	Say         io.Writer // progress lines
}

// Failure is a schedule that failed, made as small as it could be.
type Failure struct {
	Number int
	Judge  string
	Says   string
	Shrunk Shrunk
	Again  int    // more runs of the schedule as it was, before it was shrunk; less than Repeats when time ran out
	Failed int    // so many of them failed by the same judge
	File   string // the scenario file
}

// Doubt is a schedule that proved nothing.
type Doubt struct {
	Number int
	Says   string
	Dir    string
}

// Summary is what an exploration came to.
type Summary struct {
	Ran      int
	Failures []Failure
	Doubts   []Doubt
	Records  int64         // acknowledged
	Virtual  time.Duration // of all schedules
	Real     time.Duration // of all schedules, which run side by side
	CPU      time.Duration // of all schedules
	Took     time.Duration // of the exploration, without the shrinking
	Slowest  time.Duration
	Ended    bool // ctx ended it
}

// Bounds of an exploration.
const (
	Repeats      = 3   // how often a schedule or a change to it is run before it counts as one that does not fail
	mostFailures = 10  // after so many there is enough to look at
	mostTries    = 150 // scenarios run for one failure
	plainEvery   = 10 * time.Second
	doubtsInTen  = 1 // more than one in ten that prove nothing is a finding about the generator
)

// TooManyDoubts tells whether so many schedules proved nothing that the exploration did not either.
func (s *Summary) TooManyDoubts() bool { return len(s.Doubts)*10 > s.Ran*doubtsInTen }

// Verdict is what an exploration came to and why. It passes when enough of its schedules did and none failed.
func (s *Summary) Verdict() (verdict, says string) {
	switch {
	case len(s.Failures) > 0:
		return ledger.Fail, fmt.Sprintf("%d broke a promise", len(s.Failures))
	case s.Ended:
		return ledger.Inconclusive, "it was ended early"
	case s.TooManyDoubts():
		return ledger.Inconclusive, fmt.Sprintf("%d of %d proved nothing, which is more than one in ten", len(s.Doubts), s.Ran)
	case s.Ran == 0:
		return ledger.Inconclusive, "none was played"
	}
	return ledger.Pass, "no promise was broken"
}

// explorer is one exploration at work: the loop that plays schedules or rounds, and their account.
type explorer struct {
	o       *Options
	what    string // it plays: schedule or round
	roll    func(number int) *scenarios.Scenario
	most    int // failures that are enough
	began   time.Time
	said    time.Time
	summary Summary
	failed  []Outcome
	enough  context.CancelFunc
}

// Run explores until its time is over, its count is reached, ten schedules have failed, or ctx ends, and then shrinks what failed. Its error is
// trouble of the harness; the summary is valid beside it.
func Run(ctx context.Context, o Options) (Summary, error) {
	if err := o.check(); err != nil {
		return Summary{}, err
	}
	e := &explorer{o: &o, what: "schedule", most: mostFailures, roll: func(n int) *scenarios.Scenario { return Schedule(o.Seed, n) }}
	err := e.explore(ctx, filepath.Join(o.Out, "runs"))
	for i := range e.failed {
		if err == nil {
			err = e.failure(ctx, &e.failed[i])
		}
	}
	return e.summary, err
}

func (o *Options) check() error {
	if o.For <= 0 && o.Count <= 0 {
		return errors.New("explore: it wants a time or a count to end at")
	}
	return nil
}

// explore hands out what is to be played, each into a folder of its own below dir, and takes what comes of it.
func (e *explorer) explore(ctx context.Context, dir string) error {
	e.began = time.Now()
	e.said = e.began
	handing, enough := context.WithCancel(ctx)
	defer enough()
	e.enough = enough
	jobs := make(chan Job)
	var wg sync.WaitGroup
	wg.Go(func() {
		defer close(jobs)
		var over <-chan time.Time
		if e.o.For > 0 {
			t := time.NewTimer(e.o.For)
			defer t.Stop()
			over = t.C
		}
		for n, handed := e.o.First, 0; e.o.Count == 0 || handed < e.o.Count; n++ {
			if e.o.Clusters && n%ClustersEvery != 0 {
				continue
			}
			handed++
			job := Job{Number: n, Seed: e.o.Seed, Scenario: e.roll(n), Dir: filepath.Join(dir, fmt.Sprintf("%04d", n))}
			select {
			case jobs <- job:
			case <-over:
				return
			case <-handing.Done():
				return
			}
		}
	})
	err := e.o.Runner.Run(ctx, jobs, e.done)
	enough()
	wg.Wait()
	e.summary.Took = time.Since(e.began)
	e.summary.Ended = ctx.Err() != nil
	return err
}

// done takes one outcome. The folder of one that passed goes.
func (e *explorer) done(o Outcome) {
	s := &e.summary
	s.Ran++
	s.Real += o.Real
	s.CPU += o.CPU
	s.Slowest = max(s.Slowest, o.Real)
	if o.Result != nil {
		s.Records += o.Result.Counts.Acknowledged
		s.Virtual += time.Duration(o.Result.DurationMS) * time.Millisecond
	}
	switch o.Verdict() {
	case ledger.Pass:
		if err := os.RemoveAll(o.Dir); err != nil {
			e.say("%s %d: %v", e.what, o.Number, err)
		}
	case ledger.Fail:
		e.say("%s %d FAILED: %s (%s)", e.what, o.Number, brief(o.why()), o.Dir)
		e.failed = append(e.failed, o)
		if len(e.failed) >= e.most {
			e.say("%d failed, which is enough to look at", len(e.failed))
			e.enough()
		}
	default:
		e.say("%s %d is inconclusive: %s (%s)", e.what, o.Number, brief(o.Doubt()), o.Dir)
		s.Doubts = append(s.Doubts, Doubt{Number: o.Number, Says: o.Doubt(), Dir: o.Dir})
	}
	if time.Since(e.said) >= plainEvery {
		e.said = time.Now()
		of := ""
		if e.o.For > 0 {
			of = " of " + e.o.For.String()
		}
		e.say("%d %ss, %s of the clusters' time, %d records, %d failed, %d inconclusive after %s%s",
			s.Ran, e.what, s.Virtual.Round(time.Minute), s.Records, len(e.failed), len(s.Doubts), time.Since(e.began).Round(time.Second), of)
	}
}

// say writes a line; a screen that is gone stops nothing.
func (e *explorer) say(format string, args ...any) {
	_, _ = fmt.Fprintf(e.o.Say, format+"\n", args...)
}

// brief cuts what a judge says for one line.
func brief(says string) string {
	const most = 300
	if r := []rune(says); len(r) > most {
		return string(r[:most]) + "…"
	}
	return says
}

// failure looks how often a schedule fails, shrinks it and writes it down. Without time for that it is written as it was.
func (e *explorer) failure(ctx context.Context, o *Outcome) error {
	judge, says := o.Judge()
	f := Failure{Number: o.Number, Judge: judge, Says: says, Shrunk: Shrunk{Scenario: o.Scenario}}
	limited, cancel := context.WithTimeout(ctx, e.o.MinimizeFor)
	defer cancel()
	dir := filepath.Join(e.o.Out, "shrinking")
	again := func(ctx context.Context, s *scenarios.Scenario, untilOne bool) (ran, failed int, err error) {
		return e.repeat(ctx, Job{Number: o.Number, Seed: o.Seed, Scenario: s, Dir: dir}, judge, untilOne)
	}
	var err error
	f.Again, f.Failed, err = again(limited, o.Scenario, false)
	e.say("schedule %d: fails by %q in %d of %d more runs", f.Number, judge, f.Failed, f.Again)
	if err == nil && f.Failed > 0 {
		f.Shrunk, err = Shrink(limited, o.Scenario, mostTries, func(ctx context.Context, s *scenarios.Scenario) (bool, error) {
			_, failed, aerr := again(ctx, s, true)
			return failed > 0, aerr
		})
	}
	if rerr := os.RemoveAll(dir); err == nil {
		err = rerr
	}
	f.File = filepath.Join(e.o.Out, fmt.Sprintf("schedule-%04d.yaml", o.Number))
	if werr := save(f.File, header(&f, o.Seed, o.Dir), f.Shrunk.Scenario); err == nil {
		err = werr
	}
	e.summary.Failures = append(e.summary.Failures, f)
	e.say("schedule %d: %d changes kept of %d tried: %s", f.Number, f.Shrunk.Kept, f.Shrunk.Tried, f.File)
	return err
}

// repeat runs a job again and again, or until one run fails by the judge, and counts the runs and those that failed by it.
func (e *explorer) repeat(ctx context.Context, job Job, judge string, untilOne bool) (ran, failed int, err error) {
	jobs := make(chan Job, Repeats)
	for i := range Repeats {
		one := job
		one.Dir = filepath.Join(job.Dir, fmt.Sprint(i))
		jobs <- one
	}
	close(jobs)
	ctx, enough := context.WithCancel(ctx)
	defer enough()
	err = e.o.Runner.Run(ctx, jobs, func(o Outcome) {
		ran++
		if name, _ := o.Judge(); name == judge {
			failed++
			if untilOne {
				enough()
			}
		}
	})
	return ran, failed, err
}
