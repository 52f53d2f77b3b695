package run

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"narad.example/harness/cluster"
	"narad.example/harness/invariant"
	"narad.example/harness/ledger"
	"narad.example/scenarios"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const calm = `
name: by hand
topics: {orders: }
links: [{parent: orders, child: orders-to-b}]
consumers: []
relax: [{judge: at rest, reason: the rig has no gauges}, {judge: lag is true, reason: the rig has no gauges}]
load: [{topic: orders, rate: 50/s, for: 20s, keys: 20, batch: 10, payload: {json: 50%, text: 30%, binary: 20%, size: 1B..2KiB}}]
`

// playIn runs a scenario on a rig in memory, in virtual time.
func playIn(t *testing.T, text string, spoil func(*memRig)) (ledger.ScenarioRun, *ledger.Scenario) {
	t.Helper()
	return playWith(t, text, Options{Backend: memBackend{spoil}, Virtual: true})
}

// playReal runs one there as on a real cluster: its times may be held up.
func playReal(t *testing.T, text string, spoil func(*memRig)) (ledger.ScenarioRun, *ledger.Scenario) {
	t.Helper()
	return playWith(t, text, Options{Backend: memBackend{spoil}})
}

func playWith(t *testing.T, text string, o Options) (out ledger.ScenarioRun, folder *ledger.Scenario) {
	t.Helper()
	s, err := scenarios.Parse("x.yaml", []byte(text))
	require.NoError(t, err)
	o.Seed, o.Dir = 7, filepath.Join(t.TempDir(), "by-hand")
	synctest.Test(t, func(t *testing.T) { out = Scenario(t.Context(), s, o) })
	folder, err = ledger.Load(o.Dir)
	require.NoError(t, err)
	return out, folder
}

func verdictOf(t *testing.T, out ledger.ScenarioRun, name string) ledger.Verdict {
	t.Helper()
	i := slices.IndexFunc(out.Invariants, func(v ledger.Verdict) bool { return v.Name == name })
	require.GreaterOrEqual(t, i, 0, "%s: %+v", name, out)
	return out.Invariants[i]
}

func TestACalmRunPasses(t *testing.T) {
	out, folder := playIn(t, calm, nil)
	require.Equal(t, ledger.Pass, out.Verdict, "%s %+v", out.Says, out.Invariants)
	require.Equal(t, int64(1000), out.Counts.Acknowledged)
	require.Equal(t, int64(1000), out.Counts.OnTarget)
	require.Empty(t, folder.Problems)
	require.Len(t, folder.Parent, 1000)
	require.Len(t, folder.Verdicts, len(out.Invariants))
	require.NotEmpty(t, folder.Facts.Links[0].StartOffsets)
	require.FileExists(t, filepath.Join(folder.Dir, "nodes", "source-1.log"))
	again, err := scenarios.Load(filepath.Join(folder.Dir, ledger.ScenarioName))
	require.NoError(t, err)
	require.Equal(t, "by hand", again.Name)
}

// A fault may come with the first record; what the link was before is in the ledger all the same.
//
// covers: states-are-judged
func TestTheLoadBeginsOnceEveryLinkShowsAState(t *testing.T) {
	_, folder := playIn(t, calm, func(r *memRig) { r.dark = 3 })
	var states []string
	for _, s := range folder.Samples {
		if s.Child != "" && s.At <= folder.Facts.Phases.LoadStart {
			states = append(states, s.State)
		}
	}
	require.Contains(t, states, "unknown")
	require.Equal(t, "running", states[len(states)-1], "%v", states)
}

func TestFaultsLandAndHeal(t *testing.T) {
	out, folder := playIn(t, calm+`
faults:
  - {at: 3s, for: 2s, between: [source, target], cut: true}
  - {at: 6s, for: 3s, between: [source, target], toxic: {type: reset_peer}, flap: {on: 300ms, off: 700ms}}
  - {at: 10s, kill: target-1}
  - {at: 12s, start: target-1}
  - {at: 14s, for: 2s, pause: source-1}
expect: {states: {orders-to-b: [running, unavailable, running]}}
`, nil)
	require.Equal(t, ledger.Pass, out.Verdict, "%s %+v", out.Says, out.Invariants)
	require.Len(t, folder.Faults, 5)
	for _, f := range folder.Faults {
		require.True(t, f.Landed, "%+v", f)
	}
	i := slices.IndexFunc(folder.Faults, func(f ledger.Fault) bool { return f.Kind == "kill" })
	require.InDelta(t, 2000, folder.Faults[i].End-folder.Faults[i].Start, 100, "a kill lasts until the start")
	j := slices.IndexFunc(folder.Faults, func(f ledger.Fault) bool { return f.Kind == "reset_peer" })
	require.Greater(t, folder.Faults[j].Evidence["times_landed"], 1.0)
}

// covers: planted-bugs-are-caught
func TestBrokenProductsFail(t *testing.T) {
	for judge, spoil := range map[string]func(*memRig){
		invariant.NameGap:        func(r *memRig) { r.skip = ledger.NewID(1<<40 | 235) },
		invariant.NameSecret:     func(r *memRig) { r.leak = true },
		invariant.NameAudit:      func(r *memRig) { r.silent = true },
		invariant.NameDuplicates: func(r *memRig) { r.repeats = true },
		invariant.NameLeft:       func(r *memRig) { r.left = []string{"process 7 of source-1"} },
	} {
		t.Run(judge, func(t *testing.T) {
			out, folder := playIn(t, calm, spoil)
			require.Equal(t, ledger.Fail, out.Verdict)
			require.Equal(t, ledger.Fail, verdictOf(t, out, judge).Verdict)
			i := slices.IndexFunc(folder.Verdicts, func(v ledger.Verdict) bool { return v.Name == judge })
			require.NotEmpty(t, folder.Verdicts[i].IDs)
			require.Equal(t, ExitViolation, ExitCode(out.Verdict))
		})
	}
}

func TestAFaultThatDoesNothingIsInconclusive(t *testing.T) {
	out, _ := playIn(t, calm+"faults: [{at: 3s, for: 2s, between: [source, target], toxic: {type: reset_peer}}]\n", func(r *memRig) { r.link.useless = true })
	require.Equal(t, ledger.Inconclusive, out.Verdict)
	require.Contains(t, verdictOf(t, out, invariant.NameProof).Says, "nothing proves that reset_peer on source>target at 3s landed")
	require.Equal(t, ExitInconclusive, ExitCode(out.Verdict))
}

// A start waits for a kill that is slow to answer: otherwise the kill finds the node running again and proves nothing. A death is over when the
// kill is.
//
// covers: no-gap, duplicates-are-explained
func TestAStartWaitsForTheKill(t *testing.T) {
	out, folder := playIn(t, calm+"faults: [{at: 1s, kill: target-1}, {at: 3s, start: target-1}, {at: 8s, for: 8s, kill: source-1}]\n", func(r *memRig) { r.kills = 4 * time.Second })
	require.Len(t, folder.Faults, 3)
	for _, f := range folder.Faults {
		require.True(t, f.Landed, "%+v of %+v", f, out)
	}
	require.Len(t, folder.Facts.Deaths, 1)
	d := folder.Facts.Deaths[0]
	require.InDelta(t, 4000, d.Over()-d.At, 50, "%+v", d)
	require.False(t, d.Graceful)
}

func TestATargetThatStaysAwayIsNamed(t *testing.T) {
	out, folder := playIn(t, calm+"expect: {drained: 30s}\n", func(r *memRig) { r.link.enabled, r.next = true, map[int]int{0: 1 << 30} })
	require.Equal(t, ledger.Fail, out.Verdict)
	require.NotZero(t, folder.Facts.Phases.Deadline)
	_ = verdictOf(t, out, invariant.NameGap)
}

func TestStepsAndWhatCannotStart(t *testing.T) {
	out, folder := playIn(t, calm+"steps: [{at: 1s, action: target_password, to: other}, {at: 2s, action: target_password, to: recorded}]\n", nil)
	require.Equal(t, ledger.Pass, out.Verdict, "%s %+v", out.Says, out.Invariants)
	require.Contains(t, verdictOf(t, out, invariant.NameSteps).Says, "2 actions")
	n := 0
	for _, op := range folder.Operations {
		if op.Action == "user.password" && op.Kind == ledger.KindAdmin {
			n++
			require.Equal(t, 204, op.Status)
		}
	}
	require.Equal(t, 2, n)

	out, _ = playIn(t, "source: {nodes: 3}"+calm, nil)
	require.Equal(t, ledger.Inconclusive, out.Verdict)
	require.Contains(t, out.Says, "the rig did not start")

	s, err := scenarios.Parse("x.yaml", []byte("backends: {only: [container], reason: it wants an engine}"+calm))
	require.NoError(t, err)
	out = Scenario(t.Context(), s, Options{Backend: memBackend{}, Dir: filepath.Join(t.TempDir(), "none")})
	require.Equal(t, ledger.NotRun, out.Verdict)
	require.Equal(t, "it wants an engine", out.Says)
}

func TestAnAbortSavesWhatThereIs(t *testing.T) {
	s, err := scenarios.Parse("x.yaml", []byte(calm))
	require.NoError(t, err)
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		out := Scenario(ctx, s, Options{Backend: memBackend{}, Seed: 7, Dir: dir, Virtual: true})
		require.Equal(t, ledger.Inconclusive, out.Verdict)
		require.Equal(t, "the run was ended: context deadline exceeded", out.Says, "what could not be healed after it is no news")
	})
	folder, err := ledger.Load(dir)
	require.NoError(t, err)
	require.Empty(t, folder.Problems)
	require.NotEmpty(t, folder.Operations)
	require.NotEmpty(t, folder.Parent)
}

func TestAllWritesTheRunAndPointsLatest(t *testing.T) {
	root := filepath.Join(t.TempDir(), "out", "run-1")
	a, b := &scenarios.Scenario{Name: "a"}, &scenarios.Scenario{Name: "b c"}
	run, err := All(t.Context(), []Batch{{Scenarios: []*scenarios.Scenario{a}, AtOnce: 2}, {Scenarios: []*scenarios.Scenario{b}}}, ledger.Run{Seed: 7, Backend: "sim"}, root, func(_ context.Context, s *scenarios.Scenario, dir string) ledger.ScenarioRun {
		return ledger.ScenarioRun{Name: s.Name, Folder: filepath.Base(dir), Verdict: map[string]string{"a": ledger.Pass, "b c": ledger.NotRun}[s.Name]}
	})
	require.NoError(t, err)
	require.Equal(t, ledger.Pass, run.Verdict)
	read, err := ledger.ReadJSON[ledger.Run](filepath.Join(root, "..", LatestName, ledger.RunName))
	require.NoError(t, err)
	require.Equal(t, run, read)
	require.Equal(t, "b-c", read.Scenarios[1].Folder)
	require.Equal(t, ledger.NotRun, Fold(read.Scenarios[1:]))
	require.Equal(t, ExitInconclusive, ExitCode(ledger.NotRun))

	_, err = All(t.Context(), []Batch{{Scenarios: []*scenarios.Scenario{a, a}, AtOnce: 1}}, ledger.Run{}, root, nil)
	require.ErrorContains(t, err, "taken")
	require.NoError(t, os.Remove(filepath.Join(filepath.Dir(root), LatestName)))
	require.NoError(t, os.WriteFile(filepath.Join(filepath.Dir(root), LatestName), nil, 0o600))
	_, err = All(t.Context(), nil, ledger.Run{}, root, nil)
	require.ErrorContains(t, err, "is no link")
}

// covers: scenarios-are-files
func TestJudgesThatARelaxNamesAreThere(t *testing.T) {
	var names []string
	for _, c := range invariant.Checks() {
		names = append(names, c.Name)
	}
	require.Subset(t, names, scenarios.Judges)
}

// covers: scenarios-are-files
func TestTheCatalogueCanBePlayed(t *testing.T) {
	files, err := scenarios.Find([]string{filepath.Join("..", "..", "scenarios")})
	require.NoError(t, err)
	for _, f := range files {
		all, err := scenarios.LoadAll(f)
		require.NoError(t, err)
		for _, s := range all.Scenarios {
			_, err = Script(s)
			require.NoError(t, err, f)
			for _, ft := range s.Faults {
				if ft.Toxic != nil {
					require.NoError(t, (&cluster.Toxic{Name: "x", Type: ft.Toxic.Type, Stream: ft.Toxic.Stream, Attributes: ft.Toxic.Attributes()}).Check(), f)
				}
			}
		}
	}
}

func TestReadMetrics(t *testing.T) {
	page := strings.Join([]string{
		"# HELP narad_remote_resent_records_total x", `narad_remote_resent_records_total{remote="b c"} 12`, `narad_remote_request_seconds_bucket{le="1"} 3`,
		"narad_ingress_dispatch_backlog_records 4", "go_goroutines 9", `narad_remote_rtt_seconds{remote="b"} 1e-3`, "narad_nack_total 5",
	}, "\n")
	want := map[string]float64{`narad_remote_resent_records_total{remote="b c"}`: 12, backlogMetric: 4, `narad_remote_rtt_seconds{remote="b"}`: 0.001}
	require.Equal(t, want, readMetrics(page))
	ages := oldestMetric + "{partition=\"0\"} 7\n" + oldestMetric + "{partition=\"1\"} 3\n"
	require.Equal(t, map[string]float64{oldestMetric: 7}, readMetrics(ages, oldestMetric))
	want["narad_nack_total"] = 5
	s := &scenarios.Scenario{Steps: []scenarios.Step{{Shows: map[string]string{"state": "running", "narad_nack_total": "== 5"}}}}
	require.Equal(t, want, readMetrics(page, compared(s)...), "what the scenario compares is kept too")
}

func TestReadLog(t *testing.T) {
	epoch := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	var all logged
	all.read("source-1", epoch, []byte(`{"time":"2026-01-02T03:04:06Z","level":"INFO","msg":"audit","component":"audit","event":"remote.create","actor":"admin","target":"b","outcome":"committed","request_id":"r1","index":7,"replayed":true}
{"time":"2026-01-02T03:04:06Z","level":"INFO","msg":"audit","component":"audit","event":"remote.create","actor":"admin","target":"b","outcome":"ok","status":201,"request_id":"r1"}
panic: boom
{"time":"2026-01-02T03:04:07Z","level":"ERROR","msg":"records dropped, retention passed the cursor","parent":"orders","partition":2,"child":"c","from":3,"to":9,"records":7}
{"time":"2026-01-02T03:04:08Z","level":"WARN","msg":"remote child stalled","parent":"orders","partition":2,"child":"c","remote":"b","state":"unavailable","status":503}
{"time":"2026-01-02T03:04:09Z","level":"INFO","msg":"records counted as resent until the stop","remote":"b","records":5}
`))
	require.Equal(t, []ledger.AuditLine{
		{Node: "source-1", At: 1000, Event: "remote.create", Actor: "admin", Target: "b", Outcome: "committed", RequestID: "r1", Stage: "leader", Index: 7, Replayed: true},
		{Node: "source-1", At: 1000, Event: "remote.create", Actor: "admin", Target: "b", Outcome: "ok", Status: 201, RequestID: "r1", Stage: "ingress"},
	}, all.audit)
	require.Equal(t, []ledger.Drop{{Parent: "orders", Child: "c", Partition: 2, From: 3, To: 9, Records: 7}}, all.drops)
	require.Equal(t, []ledger.Stall{{At: 3000, Parent: "orders", Child: "c", State: "unavailable"}}, all.stalls)
	require.Equal(t, []ledger.Resent{{Node: "source-1", At: 4000, Remote: "b", Records: 5}}, all.resent)
}

// A sample that read the wire would cost more and more: a run of hours would spend its time on it.
func TestSamplesDoNotReadTheWire(t *testing.T) {
	var rig *memRig
	_, folder := playIn(t, calm, func(r *memRig) { rig = r })
	require.Equal(t, 1, rig.wireRead, "when all is over")
	require.Greater(t, len(folder.Samples), 20)
	last := int64(0)
	for _, s := range folder.Samples {
		require.GreaterOrEqual(t, s.OnWire, last)
		last = s.OnWire
	}
	onWire := 0
	for _, r := range folder.Wire {
		if r.Outcome == ledger.WireAccepted {
			onWire += len(r.Records)
		}
	}
	require.EqualValues(t, onWire, last)
}
