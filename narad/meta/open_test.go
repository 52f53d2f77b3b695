package meta

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"narad.example/narad/memlog"
)

// A damaged or missing snapshot with a log that does not go on from the one before it is an error that says so, no panic; with the snapshot as it was the
// node goes on, and what a death left of another one is gone.
//
// covers: metadata-agrees
func TestADamagedSnapshot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir, log := t.TempDir(), &memlog.Log{}
		open := func() (*Store, error) {
			return Open(Options{
				NodeID: "one", Dir: dir, Bootstrap: []Server{{ID: "one", Addr: "one:1"}}, TrailingLogs: 1, Logger: log.Logger(),
			})
		}
		s, err := open()
		require.NoError(t, err)
		_, err = s.Propose(t.Context(), member("one"))
		require.NoError(t, err)
		for i := range 15 {
			_, err = s.Propose(t.Context(), CreateTopic{Topic: on("one", fmt.Sprint("t", i))})
			require.NoError(t, err)
			if i%5 == 4 {
				require.NoError(t, s.Snapshot())
				time.Sleep(time.Second) // snapshots are named by the millisecond
			}
		}
		require.NoError(t, s.Close())
		snapshots := func() []string {
			all, failed := filepath.Glob(filepath.Join(dir, "snapshots", "*"))
			require.NoError(t, failed)
			return all
		}
		require.Len(t, snapshots(), 2)
		newest := filepath.Join(snapshots()[1], "state.bin")
		whole, err := os.ReadFile(newest)
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(newest, whole[1:], 0o600))
		_, err = open()
		require.ErrorContains(t, err, "the log does not go on from the newest snapshot that can be read")
		require.Contains(t, log.String(), "CRC")

		require.NoError(t, os.WriteFile(newest, whole, 0o600))
		for _, lost := range []string{filepath.Join(dir, "snapshots"), snapshots()[1], filepath.Join(snapshots()[1], "meta.json")} {
			aside := filepath.Join(dir, "aside")
			require.NoError(t, os.Rename(lost, aside))
			if filepath.Ext(lost) == ".json" {
				require.NoError(t, os.WriteFile(lost, []byte(`{"Vers`), 0o600))
			}
			_, err = open()
			require.ErrorContains(t, err, "bring the folder back", lost)
			require.NoError(t, os.RemoveAll(lost))
			require.NoError(t, os.Rename(aside, lost))
		}
		require.NoError(t, os.Mkdir(filepath.Join(dir, "snapshots", "mine.tmp"), 0o700))
		require.NoError(t, os.Mkdir(filepath.Join(dir, "snapshots", "2-99-1.tmp"), 0o700))
		s, err = open()
		require.NoError(t, err)
		require.Len(t, s.Topics(), 15)
		require.NoError(t, s.Close())
		require.Len(t, snapshots(), 3)
		require.DirExists(t, filepath.Join(dir, "snapshots", "mine.tmp"))
	})
}

func TestTheNameOfTheRaftLogIsSynced(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "metadata")
	var synced []string
	s, err := Open(Options{NodeID: "one", Dir: dir, Logger: slog.New(slog.DiscardHandler), syncDir: func(name string) error {
		require.FileExists(t, filepath.Join(dir, "raft.db"))
		synced = append(synced, name)
		return nil
	}})
	require.NoError(t, err)
	require.NoError(t, s.Close())
	require.Equal(t, []string{dir, filepath.Dir(dir)}, synced)
}
