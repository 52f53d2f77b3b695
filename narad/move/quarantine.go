package move

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"path/filepath"
	"strings"

	"narad.example/narad/vfs"
	"narad.example/narad/wire"
)

const (
	asideMark  = ".quarantine-" // in the name of a copy that setAside has kept
	tornMark   = ".torn-"       // in the name of what recovery has cut from a log
	mostListed = 100
)

// setAside keeps a copy that has records which the source has lost, as with a replaced disk. It goes with its topic.
func (in *incoming) setAside() error {
	o, dir := &in.m.o, in.part.Dir()
	kept := dir + asideMark + in.attempt
	if err := o.Store.Release(in.at.topicID, in.at.partition); err != nil {
		return err
	}
	if err := o.FS.Rename(dir, kept); err != nil {
		return fmt.Errorf("set the copy aside: %w", err)
	}
	in.part = nil
	o.Logger.Error("the source of a move has lost records; the copy that has them is set aside", slog.String("from", in.from), slog.String("path", kept))
	return o.FS.SyncDir(filepath.Dir(dir))
}

// Quarantine lists what was set aside of this node's partitions. It looks at the disk, since an operator may delete any of it.
func (m *Moves) Quarantine() (wire.Quarantine, error) {
	q := wire.Quarantine{List: []wire.QuarantinedCopy{}}
	ids, err := m.o.Store.Topics()
	for _, id := range ids {
		err = errors.Join(err, findAside(m.o.FS, filepath.Dir(m.o.Store.Dir(id, 0)), &q))
	}
	return q, err
}

func findAside(disk vfs.FS, dir string, q *wire.Quarantine) error {
	entries, err := disk.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, e := range entries {
		switch path := filepath.Join(dir, e.Name()); {
		case strings.Contains(e.Name(), asideMark), strings.Contains(e.Name(), tornMark):
			size := sizeOf(disk, path)
			q.Bytes += size
			if q.Copies++; q.Copies <= mostListed {
				q.List = append(q.List, wire.QuarantinedCopy{Path: path, Bytes: size})
			}
		case e.IsDir():
			err = errors.Join(err, findAside(disk, path, q))
		}
	}
	return err
}

// sizeOf is the size of a file, or of all in a folder.
func sizeOf(disk vfs.FS, path string) (size int64) {
	if info, err := disk.Stat(path); err == nil && !info.IsDir() {
		return info.Size()
	}
	entries, _ := disk.ReadDir(path) // what is being deleted counts for nothing
	for _, e := range entries {
		size += sizeOf(disk, filepath.Join(path, e.Name()))
	}
	return size
}
