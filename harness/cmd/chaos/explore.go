package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"narad.example/harness/explore"
	"narad.example/harness/ledger"
	"narad.example/harness/run"
)

// exploreFlags are those of explore, and of soak, which is a mode of it.
type exploreFlags struct {
	limit, minimize, round          time.Duration
	seed                            uint64
	count, first, workers, keepFree int
	out, backend, narad             string
	soak, clusters                  bool
}

// The hidden commands that start a worker.
const (
	exploreWorker = "explore-worker"
	simWorker     = "sim-worker"
)

func exploreCommand() *cobra.Command {
	var f exploreFlags
	c := &cobra.Command{
		Use: "explore", Args: cobra.NoArgs, Short: "Run random schedules in virtual time and shrink what fails",
		Long: "Runs random schedules in virtual time until the time or the count is reached. A schedule that fails is made as small as it can be and\n" +
			"written as a scenario file. Exit codes: 0 all passed, 1 a schedule failed, 2 more than one in ten proved nothing, or it was ended early.\n\n" +
			"With --soak it plays rounds on real clusters instead, as chaos soak does.",
		RunE: func(c *cobra.Command, _ []string) error {
			if err := f.check(c); err != nil {
				return err
			}
			if f.soak {
				return soaking(c, &f)
			}
			return exploring(c.Context(), c.OutOrStdout(), f)
		},
	}
	c.Flags().DurationVar(&f.limit, "for", 0, "nothing begins after this time; the last round is played to its end")
	c.Flags().Uint64Var(&f.seed, "seed", 1, "the seed of every choice")
	c.Flags().IntVar(&f.count, "count", 0, "schedules or rounds at most (default: no limit)")
	c.Flags().IntVar(&f.first, "first", 1, "the number of the first one, to go on where an earlier exploration of the seed ended")
	c.Flags().StringVar(&f.out, "out", "", "where failures go (default reports/out/explore/<seed>)")
	c.Flags().IntVar(&f.workers, "workers", runtime.NumCPU(), "worker processes at a time (default: one a core)")
	c.Flags().DurationVar(&f.minimize, "minimize-for", 2*time.Minute, "how long one failure may be shrunk")
	c.Flags().BoolVar(&f.clusters, "clusters", false, fmt.Sprintf("play only the schedules of three nodes on each side, which are one in %d", explore.ClustersEvery))
	c.Flags().BoolVar(&f.soak, "soak", false, "play rounds on real clusters; the flags that follow are for them")
	c.Flags().DurationVar(&f.round, "round", 2*time.Minute, fmt.Sprintf("how long a round breaks things, %s to %s; starting, draining and judging come on top", explore.ShortestRound, explore.LongestRound))
	c.Flags().StringVar(&f.backend, "backend", backendAuto, "auto, container, process or sim; auto takes containers when an engine answers, else processes")
	c.Flags().IntVar(&f.keepFree, "keep-free-mib", explore.KeepFree>>20, "MiB that must be free on the disks before a round begins")
	c.Flags().StringVar(&f.narad, "narad", "", "the narad binary (default: beside this one)")
	c.Flags().SortFlags = false
	return c
}

// Flags that mean something in one mode alone.
var (
	ofSchedules = []string{"workers", "minimize-for", "clusters"}
	ofRounds    = []string{"round", "backend", "keep-free-mib", "narad"}
)

// check says what is wrong with the flags.
func (f *exploreFlags) check(c *cobra.Command) error {
	foreign := ofRounds
	if f.soak {
		foreign = ofSchedules
	}
	wrong := ""
	switch i := slices.IndexFunc(foreign, c.Flags().Changed); {
	case i >= 0:
		wrong = fmt.Sprintf("--%s means nothing with --soak=%t", foreign[i], f.soak)
	case f.limit < 0 || f.limit == 0 && f.count == 0:
		wrong = c.Name() + " wants --for with a time above 0, such as --for 8h, or --count"
	case f.count < 0 || f.first < 0 || f.soak && f.first == 0:
		wrong = "--count wants 0 at least, --first 1 at least"
	case f.workers < 1:
		wrong = "--workers wants 1 at least"
	case f.round < explore.ShortestRound || f.round > explore.LongestRound:
		wrong = fmt.Sprintf("--round %s; allowed: %s to %s", f.round, explore.ShortestRound, explore.LongestRound)
	case f.keepFree < 0:
		wrong = "--keep-free-mib wants 0 at least"
	}
	if wrong != "" {
		return exit{run.ExitInvalid, wrong}
	}
	return nil
}

func exploring(ctx context.Context, out io.Writer, f exploreFlags) error {
	self, err := os.Executable()
	if err != nil {
		return fmt.Errorf("this binary: %w", err)
	}
	if f.out == "" {
		f.out = filepath.Join("reports", "out", "explore", fmt.Sprint(f.seed))
	}
	say(out, "seed %d, into %s\n", f.seed, f.out)
	workers := &explore.Workers{Command: []string{self, exploreWorker}, Count: f.workers, Dir: filepath.Join(f.out, "workers")}
	s, err := explore.Run(ctx, explore.Options{
		Seed: f.seed, For: f.limit, Count: f.count, First: f.first, Clusters: f.clusters, Out: f.out, MinimizeFor: f.minimize, Runner: workers, Say: out,
	})
	summarize(out, &s)
	if rerr := os.RemoveAll(workers.Dir); err == nil {
		err = rerr
	}
	if err != nil {
		return err
	}
	if verdict, says := s.Verdict(); verdict != ledger.Pass {
		return exit{run.ExitCode(verdict), says}
	}
	return nil
}

// summarize reports what ran, also when it was ended early.
func summarize(out io.Writer, s *explore.Summary) {
	ran := time.Duration(max(s.Ran, 1))
	say(out, "%d schedules in %s (%.0f a minute), %.1f hours of virtual time, %d records; a schedule took %s (%s of processor time), the slowest %s\n",
		s.Ran, s.Took.Round(time.Second), float64(s.Ran)/max(s.Took.Minutes(), 1e-9), s.Virtual.Hours(), s.Records,
		(s.Real / ran).Round(time.Millisecond), (s.CPU / ran).Round(time.Millisecond), s.Slowest.Round(time.Millisecond))
	say(out, "%d failed, %d inconclusive\n", len(s.Failures), len(s.Doubts))
	for _, d := range s.Doubts {
		say(out, "  inconclusive: schedule %d: %s (%s)\n", d.Number, d.Says, d.Dir)
	}
	for i := range s.Failures {
		f := &s.Failures[i]
		say(out, "  FAILED: schedule %d: %s: %s\n", f.Number, f.Judge, f.File)
	}
}

// workerCommands are what runs in virtual time start; nobody types them. The one of runs steps back: real clusters may run beside it.
func workerCommands() []*cobra.Command {
	work := func(name string, before func()) *cobra.Command {
		return &cobra.Command{
			Use: name, Hidden: true, Args: cobra.NoArgs, Short: "Run scenarios in virtual time; the harness starts this itself",
			RunE: func(*cobra.Command, []string) error {
				before()
				explore.Work(os.Stdin, os.NewFile(3, "answers"))
				return nil
			},
		}
	}
	return []*cobra.Command{work(exploreWorker, func() {}), work(simWorker, stepBack)}
}
