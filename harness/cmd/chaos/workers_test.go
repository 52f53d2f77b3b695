package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"narad.example/harness/explore"
	"narad.example/harness/ledger"
	"narad.example/harness/run"
	"narad.example/harness/spawn"
	"narad.example/scenarios"
)

// asWorker is set in a process that a test starts as a worker; its value says what the worker does.
const asWorker = "CHAOS_TEST_WORKER"

func TestMain(m *testing.M) {
	if kind := os.Getenv(asWorker); kind != "" {
		scripted(kind)
		return
	}
	if len(os.Args) > 1 && os.Args[1] == simWorker { // this binary is the one that a run in virtual time starts
		_ = root().Execute() // it ends the process, or the run finds no result
		return
	}
	if len(os.Args) > 1 && os.Args[1] == "run" {
		main()
	}
	goleak.VerifyTestMain(m)
}

// scripted is a worker that ends, or never does.
func scripted(kind string) {
	_, _ = os.MkdirTemp("", "narad-sim-") // as a rig in virtual time does
	enc := json.NewEncoder(os.NewFile(3, "events"))
	_ = enc.Encode(map[string]any{"phase": run.PhaseDrain})
	_ = enc.Encode(map[string]any{"progress": run.Progress{Phase: run.PhaseDrain, At: 90 * time.Second}})
	if kind != "hangs" {
		_ = enc.Encode(map[string]any{"result": ledger.ScenarioRun{Name: "calm", Verdict: ledger.Pass}})
	}
	switch kind {
	case "dies":
		panic("planted")
	case "litters":
		orphan := exec.Command("sleep", "3600") // without a context: it must outlive this process
		syscall.CloseOnExec(3)
		_ = orphan.Start()
	case "hangs", "lingers":
		if exec.Command("sh", "-c", "trap '' QUIT; exec sleep 3600").Start() == nil { // without a context: it must outlive every one of this process
			time.Sleep(time.Hour) // without cgo the runtime would end an empty select as a deadlock
		}
	}
}

func playWorker(t *testing.T, kind string, patience time.Duration) (r ledger.ScenarioRun, dir string) {
	t.Helper()
	self, err := os.Executable()
	require.NoError(t, err)
	t.Setenv(asWorker, kind)
	starter := spawn.New()
	defer starter.Close()
	w := inVirtualTime(self, starter, 7, patience, run.Silent{})
	s, err := scenarios.Load(filepath.Join(files, "basic", "calm.yaml"))
	require.NoError(t, err)
	dir = filepath.Join(t.TempDir(), "calm")
	return w.run(t.Context(), s, dir), dir
}

func TestAWorkerThatEnds(t *testing.T) {
	r, _ := playWorker(t, "ends", spawn.Patience)
	require.Equal(t, ledger.Pass, r.Verdict, "%+v", r)
	require.Len(t, r.Invariants, 1)
}

func TestAWorkerThatLeavesAProcessFails(t *testing.T) {
	r, _ := playWorker(t, "litters", spawn.Patience)
	require.Equal(t, ledger.Fail, r.Verdict)
	require.Contains(t, r.Invariants[0].Says, "left processes")
}

func TestAWorkerThatDiesProvesNothing(t *testing.T) {
	r, dir := playWorker(t, "dies", spawn.Patience)
	require.Equal(t, ledger.Inconclusive, r.Verdict)
	require.Contains(t, r.Invariants[0].Says, "exit status 2")
	log, err := os.ReadFile(filepath.Join(dir, explore.WorkerLog))
	require.NoError(t, err)
	require.Contains(t, string(log), "panic: planted")
}

// A run that somebody ends kills its workers, and takes away their temporary files; that is what it says, and not that they died.
func TestARunThatIsEndedSaysSo(t *testing.T) {
	self, err := os.Executable()
	require.NoError(t, err)
	t.Setenv(asWorker, "hangs")
	temporary := t.TempDir()
	t.Setenv("TMPDIR", temporary)
	starter := spawn.New()
	defer starter.Close()
	s, err := scenarios.Load(filepath.Join(files, "basic", "calm.yaml"))
	require.NoError(t, err)
	ctx, cancel := context.WithCancelCause(t.Context())
	var out bytes.Buffer
	w := inVirtualTime(self, starter, 7, time.Minute, &endsAt{Events: newScreen(&out), end: func() { cancel(errors.New("interrupt signal received")) }})
	r := w.run(ctx, s, filepath.Join(t.TempDir(), "calm"))
	require.Equal(t, ledger.Inconclusive, r.Verdict)
	require.Equal(t, "the run was ended: interrupt signal received", r.Says)
	require.Equal(t, 1, strings.Count(out.String(), "the run was ended"), out.String())
	left, err := os.ReadDir(temporary)
	require.NoError(t, err)
	require.Empty(t, left)
}

// endsAt ends a run at its first sign of progress.
type endsAt struct {
	run.Events
	end func()
}

func (e *endsAt) Progress(run.Progress) { e.end() }

// A worker that never ends holds no run: it dies with its children, and its verdict says where to look. That it returns at all is the proof that
// the child is gone, which holds the pipe.
func TestAWorkerThatHangsIsKilled(t *testing.T) {
	r, dir := playWorker(t, "hangs", 2*time.Second)
	require.Equal(t, ledger.Inconclusive, r.Verdict)
	log := filepath.Join(dir, explore.WorkerLog)
	for _, want := range []string{"got no further within 2s of real time and was killed", `last seen in phase "drain" after 1m30s`, log, `--seed 7 --only "calm"`, "--patience"} {
		require.Contains(t, r.Says, want)
	}
	stacks, err := os.ReadFile(log)
	require.NoError(t, err)
	require.Contains(t, string(stacks), "SIGQUIT")
	require.Contains(t, string(stacks), ".scripted(")

	r, _ = playWorker(t, "lingers", 2*time.Second)
	require.Equal(t, ledger.Inconclusive, r.Verdict, "with a result that passed")
	require.Empty(t, r.Says)
	require.Contains(t, r.Invariants[0].Says, "its result was there already")
}

func TestARunOutlivesWhoeverReadsItsOutput(t *testing.T) {
	r, w, err := os.Pipe()
	require.NoError(t, err)
	require.NoError(t, r.Close())
	cmd := exec.CommandContext(t.Context(), os.Args[0], "run", "--backend", "sim", "missing.yaml")
	cmd.Dir, cmd.Stdout, cmd.Stderr = t.TempDir(), w, w
	err = cmd.Run()
	require.NoError(t, w.Close())
	require.Positive(t, cmd.ProcessState.ExitCode(), "it ends with a code of its own: %v", err)
}
