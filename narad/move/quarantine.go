package move

import (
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

// Quarantine lists what was set aside in the data folder. It looks at the disk, since an operator may delete any of it.
func (m *Moves) Quarantine() wire.Quarantine {
	q := wire.Quarantine{List: []wire.QuarantinedCopy{}}
	findAside(m.o.FS, m.o.DataDir, &q)
	return q
}

func findAside(disk vfs.FS, dir string, q *wire.Quarantine) {
	entries, _ := disk.ReadDir(dir) // a folder that has just gone, or is not the node's own, holds nothing
	for _, e := range entries {
		found := wire.QuarantinedCopy{Path: filepath.Join(dir, e.Name())}
		if !strings.Contains(e.Name(), asideMark) && !strings.Contains(e.Name(), tornMark) {
			if e.IsDir() {
				findAside(disk, found.Path, q)
			}
			continue
		}
		if e.IsDir() {
			vfs.Walk(disk, found.Path, func(file fs.FileInfo) { found.Bytes += file.Size() })
		} else if file, err := disk.Stat(found.Path); err == nil {
			found.Bytes = file.Size()
		}
		q.Bytes += found.Bytes
		if q.Copies++; q.Copies <= mostListed {
			q.List = append(q.List, found)
		}
	}
}
