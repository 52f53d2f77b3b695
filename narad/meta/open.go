package meta

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// unfinishedName is how Raft names a snapshot while it writes it: term, index and time.
var unfinishedName = regexp.MustCompile(`^\d+-\d+-\d+\.tmp$`)

// openSnapshots opens the snapshots of a folder. One that a death left unfinished goes: Raft would step over it for ever.
func openSnapshots(dir string, log hclog.Logger) (raft.SnapshotStore, error) {
	unfinished, err := filepath.Glob(filepath.Join(dir, "snapshots", "*.tmp"))
	for _, path := range unfinished {
		if unfinishedName.MatchString(filepath.Base(path)) {
			err = errors.Join(err, os.RemoveAll(path))
		}
	}
	if err != nil {
		return nil, fmt.Errorf("remove unfinished snapshots: %w", err)
	}
	snaps, err := raft.NewFileSnapshotStoreWithLogger(dir, 2, log)
	if err != nil {
		return nil, fmt.Errorf("open the snapshots: %w", err)
	}
	return snaps, nil
}

// firstServers is the configuration that a cluster begins with, the same on every node in whatever order its settings name them: MostVoters vote at most.
func firstServers(all []Server) (c raft.Configuration) {
	byID := func(a, b Server) int { return cmp.Compare(a.ID, b.ID) }
	for i, s := range slices.SortedFunc(slices.Values(all), byID) {
		r := raft.Server{ID: raft.ServerID(s.ID), Address: raft.ServerAddress(s.Addr)}
		if i >= MostVoters {
			r.Suffrage = raft.Nonvoter
		}
		c.Servers = append(c.Servers, r)
	}
	return c
}

// syncNames makes the names of raft.db, of the snapshots' folder and of the metadata folder durable. bbolt syncs only what is in its file.
func syncNames(o *Options) error {
	if o.NoSync {
		return nil
	}
	syncDir := o.syncDir
	if syncDir == nil {
		syncDir = fsyncDir
	}
	if err := errors.Join(syncDir(o.Dir), syncDir(filepath.Dir(o.Dir))); err != nil {
		return fmt.Errorf("sync the metadata folder: %w", err)
	}
	return nil
}

func fsyncDir(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}

// catchGap, deferred, turns Raft's panic at an entry that cannot be read into an error. Behind a snapshot that is damaged or missing the log
// may not go on from the one before.
func catchGap(err *error) {
	if p := recover(); p != nil {
		*err = fmt.Errorf("the log does not go on from the newest snapshot that can be read (%v): bring the folder back as it was, "+
			"with its snapshots; the lines before this one say what is damaged", p)
	}
}

// storedServers reads the configuration of a folder without starting Raft.
func storedServers(c raft.Config, f raft.FSM, log raft.LogStore, votes raft.StableStore, snaps raft.SnapshotStore, t raft.Transport) (_ raft.Configuration, err error) {
	defer catchGap(&err)
	c.NoSnapshotRestoreOnStart = true
	return raft.GetConfiguration(&c, f, log, votes, snaps, t)
}

// newRaft starts Raft.
func newRaft(c *raft.Config, f raft.FSM, log raft.LogStore, votes raft.StableStore, snaps raft.SnapshotStore, t raft.Transport) (r *raft.Raft, err error) {
	defer func() {
		if err == nil {
			return
		}
		if closer, ok := t.(raft.WithClose); ok {
			err = errors.Join(err, closer.Close()) // it accepts connections already
		}
		err = fmt.Errorf("start Raft: %w", err)
	}()
	defer catchGap(&err)
	return raft.NewRaft(c, f, log, votes, snaps, t)
}
