package vfs

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// Space tells how many bytes may still be written to the disk of a folder, and how many it takes in all. errors.ErrUnsupported says that this file
// system has no size.
func Space(fsys FS, dir string) (available, capacity int64, err error) {
	s, ok := fsys.(interface {
		space(dir string) (available, capacity int64, err error)
	})
	if !ok {
		return 0, 0, errors.ErrUnsupported
	}
	return s.space(dir)
}

func (osFS) space(dir string) (available, capacity int64, err error) {
	var s unix.Statfs_t
	if err = unix.Statfs(dir, &s); err != nil {
		return 0, 0, fmt.Errorf("statfs %s: %w", dir, err)
	}
	return int64(s.Bavail * uint64(s.Bsize)), int64(s.Blocks * uint64(s.Bsize)), nil
}

func (d *disk) space(string) (available, capacity int64, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.capacity == 0 {
		return 0, 0, errors.ErrUnsupported
	}
	return max(0, d.capacity-d.used), d.capacity, nil
}

// Walk visits the files below a folder. What goes meanwhile, or may not be read, as lost+found, is passed over.
func Walk(fsys FS, dir string, visit func(file fs.FileInfo)) {
	entries, _ := fsys.ReadDir(dir)
	for _, e := range entries {
		if e.IsDir() {
			Walk(fsys, filepath.Join(dir, e.Name()), visit)
		} else if info, err := e.Info(); err == nil {
			visit(info)
		}
	}
}
