package invariant

import (
	"encoding/base64"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"narad.example/harness/ledger"
)

// busy writes the folder of a sound run of n records in six partitions and 5,000 keys, sent in requests of 50, with a sample each second.
func busy(tb testing.TB, dir string, n int) {
	tb.Helper()
	const perRequest, partitions, keys = 50, 6, 5000
	end := int64(n) + 1000
	require.NoError(tb, ledger.WriteJSON(filepath.Join(dir, ledger.FactsName), ledger.Facts{
		Scenario: "busy", Sources: 3, TargetNodes: 3, Parents: []string{"orders"}, Targets: []string{"orders"},
		WireRead: true, LogsRead: true, LeftRead: true, Healed: true,
		Links:  []ledger.Link{{Parent: "orders", Child: "orders-to-b", Remote: "b", TargetTopic: "orders", TargetID: "aa", Epoch: "e1", Lanes: 2}},
		Phases: ledger.Phases{LoadEnd: int64(n), Healed: int64(n), Drained: end, Deadline: end + 5000, End: end},
		Deaths: []ledger.Death{{Node: "source-2", At: int64(n) / 2, Ended: int64(n)/2 + 5, Asked: true, Cursors: 2}},
	}))
	operations, err := ledger.Create[ledger.Operation](filepath.Join(dir, ledger.OperationsName))
	require.NoError(tb, err)
	wire, err := ledger.Create[ledger.WireRequest](filepath.Join(dir, ledger.WireName))
	require.NoError(tb, err)
	parent, err := ledger.Create[ledger.Stored](filepath.Join(dir, ledger.ParentName))
	require.NoError(tb, err)
	target, err := ledger.Create[ledger.Stored](filepath.Join(dir, ledger.TargetName))
	require.NoError(tb, err)
	links, err := ledger.Create[ledger.Sample](filepath.Join(dir, ledger.LinksName))
	require.NoError(tb, err)
	var waiting []ledger.WireRecord
	for i := range n {
		at, hash := int64(i), ledger.Hash(strconv.AppendInt(nil, int64(i), 10))
		key := base64.StdEncoding.EncodeToString(fmt.Appendf(nil, "key-%05d", i%keys))
		name, partition, offset := ledger.NewID(1<<40|uint64(i)), i%keys%partitions, int64(i/partitions)
		require.NoError(tb, operations.Append(ledger.Operation{
			At: at, Done: at + 3, Kind: ledger.KindProduce, Node: "source-" + strconv.Itoa(1+i%keys%3), Topic: "orders", ID: name, Key: key, Payload: hash, Shape: "json",
			Bytes: 300, Batch: true, Outcome: ledger.Acknowledged, Status: 202,
		}))
		record := ledger.Stored{Topic: "orders", Partition: partition, Offset: offset, ID: name, Key: key, Payload: hash, TimestampS: 1_700_000_000 + at/1000}
		require.NoError(tb, parent.Append(record))
		require.NoError(tb, target.Append(record))
		waiting = append(waiting, ledger.WireRecord{ID: name, Key: key, Payload: hash})
		if len(waiting) == perRequest || i == n-1 {
			require.NoError(tb, wire.Append(ledger.WireRequest{
				Seq: wire.Len() + 1, At: at + 5, Done: at + 9, Tap: "edge", Method: "POST", Path: "/v1/topics/orders/produce/batch", Topic: "orders",
				RequestID: fmt.Sprintf("%016x", i), TopicID: "aa", Status: 202, Outcome: ledger.WireAccepted, Sent: true, Bytes: 15_000, Records: waiting,
			}))
			waiting = nil
		}
		if i%1000 == 0 || i == n-1 {
			for node := range 6 {
				sample := ledger.Sample{At: at, Node: []string{"source-1", "source-2", "source-3", "target-1", "target-2", "target-3"}[node], Metrics: map[string]float64{}}
				for series := range 60 {
					sample.Metrics[fmt.Sprintf(`narad_series_%d_total{child="orders-to-b",parent="orders"}`, series)] = float64(i)
				}
				require.NoError(tb, links.Append(sample))
			}
			require.NoError(tb, links.Append(ledger.Sample{At: end, Node: "source-1", Parent: "orders", Child: "orders-to-b", State: running, LagComplete: true}))
		}
	}
	for _, closing := range []func() error{operations.Close, wire.Close, parent.Close, target.Close, links.Close} {
		require.NoError(tb, closing())
	}
	require.NoError(tb, ledger.Write(filepath.Join(dir, ledger.FaultsName), []ledger.Fault{{Name: "kill source-2", Kind: "kill", On: "source-2", Start: int64(n) / 2, End: int64(n)/2 + 1000, Landed: true}}))
	require.NoError(tb, ledger.Write(filepath.Join(dir, ledger.AuditName), []ledger.AuditLine{}))
}

// costs is how many bytes f asks for, whether or not they are collected on the way, and how many of them stay.
func costs(f func()) (asked, stay int) {
	var before, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	f()
	runtime.GC()
	runtime.ReadMemStats(&after)
	return int(after.TotalAlloc - before.TotalAlloc), int(after.HeapAlloc) - int(before.HeapAlloc)
}

// A record takes 340 bytes as an operation, 60 on the wire, 100 in each log and 100 for its strings; beside that the judges keep some numbers. A map of
// strings in a judge, or a copy of its requests for each record, would show.
func TestWhatARecordTakes(t *testing.T) {
	const n = 20_000
	dir := t.TempDir()
	busy(t, dir, n)
	var s *ledger.Scenario
	_, load := costs(func() {
		var err error
		s, err = ledger.Load(dir)
		require.NoError(t, err)
	})
	var j Judgement
	judge, _ := costs(func() { j = Judge(s, []string{"a secret of the rig"}) })
	for _, v := range j.Verdicts {
		if v.Name != NameAudit { // nobody administered anything
			require.Equal(t, ledger.Pass, v.Verdict, "%s: %s", v.Name, v.Says)
		}
	}
	require.EqualValues(t, n, j.Counts.OnTarget)
	require.NoError(t, s.Pack())
	size := 0
	require.NoError(t, filepath.WalkDir(dir, func(_ string, e fs.DirEntry, err error) error {
		if info, ierr := e.Info(); ierr == nil && !e.IsDir() {
			size += int(info.Size())
		}
		return err
	}))
	t.Logf("a record takes %d bytes once loaded, %d to judge and %d in the folder", load/n, judge/n, size/n)
	require.Less(t, load/n, 750)
	require.Less(t, judge/n, 700)
	require.Less(t, size/n, 90)
}

// peak is the most memory that this process ever had, in MB, 0 where the system does not tell.
func peak() (mb float64) {
	status, _ := os.ReadFile("/proc/self/status")
	_, rest, _ := strings.Cut(string(status), "VmHWM:")
	if fields := strings.Fields(rest); len(fields) > 0 {
		mb, _ = strconv.ParseFloat(fields[0], 64)
	}
	return mb / 1024
}

// BenchmarkAMillionRecords says what a scenario of a million records costs to judge, with the garbage collector at the runner's pace. Run it with
// -benchtime 1x: the peak is that of the whole process.
func BenchmarkAMillionRecords(b *testing.B) {
	dir := b.TempDir()
	busy(b, dir, 1_000_000)
	for b.Loop() {
		began := time.Now()
		s, err := ledger.Load(dir)
		require.NoError(b, err)
		loaded := time.Since(began)
		b.ReportMetric(peak(), "MB-loaded")
		pace := debug.SetGCPercent(10)
		j := Judge(s, []string{"a secret of the rig"})
		debug.SetGCPercent(pace)
		b.ReportMetric(loaded.Seconds(), "s-load")
		b.ReportMetric((time.Since(began) - loaded).Seconds(), "s-judge")
		require.EqualValues(b, 1_000_000, j.Counts.OnTarget)
	}
	b.ReportMetric(peak(), "MB-peak")
}
