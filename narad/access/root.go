package access

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"path/filepath"
	"strings"
	"time"

	"narad.example/narad/meta"
	"narad.example/narad/vfs"
	"narad.example/narad/wire"
)

// RootName is the name of the root admin.
const RootName = "admin"

// Bootstrap makes the root admin of a new cluster.
type Bootstrap struct {
	Control *Control
	Propose Proposer
	FS      vfs.FS
	File    string // <data_dir>/admin-password
	Logger  *slog.Logger
}

// EnsureRoot creates the root admin when there is none yet. Without a password it takes a random one, which is on disk before the user
// exists, so that a crash leaves no cluster that nobody can enter. It gets the name File only once it is known to be the root admin's.
// After an error of kind Unavailable another call goes on with the same password.
func (b *Bootstrap) EnsureRoot(ctx context.Context, password string) error {
	if !b.Control.Enabled() {
		return nil
	}
	if _, ok := b.Control.state.User(RootName); !ok {
		if err := b.create(ctx, password); err != nil && wire.KindOf(err) != wire.Conflict {
			return err
		}
	}
	if password != "" {
		return nil
	}
	return b.publish()
}

func (b *Bootstrap) create(ctx context.Context, password string) (err error) {
	if password == "" {
		if password, err = b.draw(); err != nil {
			return fmt.Errorf("keep the root admin's password: %w", err)
		}
	}
	hash, err := b.Control.Hash(password)
	if err != nil {
		return err
	}
	now := time.Now().UnixMilli()
	root := meta.User{Name: RootName, Hash: hash, Root: true, CreatedAtMS: now, UpdatedAtMS: now}
	_, err = b.Propose.Propose(ctx, meta.PutUser{User: root, Create: true})
	return err
}

// pending is the file of a password that this node has proposed, or is about to.
func (b *Bootstrap) pending() string { return b.File + ".pending" }

// draw returns the pending password, which it writes first when there is none.
func (b *Bootstrap) draw() (string, error) {
	kept, err := vfs.ReadFile(b.FS, b.pending())
	if !errors.Is(err, fs.ErrNotExist) {
		return strings.TrimSpace(string(kept)), err
	}
	var raw [24]byte
	_, _ = rand.Read(raw[:]) // never fails
	password := base64.RawURLEncoding.EncodeToString(raw[:])
	return password, vfs.WriteFile(b.FS, b.pending(), []byte(password+"\n"), 0o600)
}

// publish hands the pending password to the operator if it is the root admin's, and removes it if another node was faster. Only the hash
// tells which: a proposal may have been applied although its answer was lost. A file that is there already is somebody else's and stays.
func (b *Bootstrap) publish() error {
	kept, err := vfs.ReadFile(b.FS, b.pending())
	root, known := b.Control.state.User(RootName)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	case !known:
		return wire.Refuse(wire.Unavailable, "the root admin has not reached this node yet")
	case !b.Control.same(&root, strings.TrimSpace(string(kept))):
		return b.FS.Remove(b.pending())
	}
	name := b.File
	for n := time.Now().Unix(); ; n++ {
		if _, err = b.FS.Stat(name); err != nil {
			break
		}
		name = fmt.Sprintf("%s.%d", b.File, n)
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err = b.FS.Rename(b.pending(), name); err != nil {
		return err
	}
	b.Logger.Warn("the root admin has a random password; read it and remove the file", "user", RootName, "file", name)
	return b.FS.SyncDir(filepath.Dir(name))
}
