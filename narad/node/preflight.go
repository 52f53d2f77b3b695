package node

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/crypto/bcrypt"

	"narad.example/narad/access"
	"narad.example/narad/config"
	"narad.example/narad/meta"
)

// Check returns what would stop Start, as far as it shows without writing, locking or listening. So it works beside a node that runs.
func Check(ctx context.Context, o Options) error {
	s := newSite(o)
	n := &Node{site: s, front: &front{site: s}, remote: &remotePlane{site: s}}
	err := n.prepare(ctx)
	if err == nil {
		err = s.checkMetadata()
	}
	if s.single() {
		return err
	}
	_, unusable := raftTLS(&s.cfg.Cluster, s.metrics.Raft.CertNotAfter)
	return errors.Join(err, unusable)
}

// DefaultID is the ID of a node that no setting names: the name of its host, or empty to leave the default of the settings. A single node keeps
// the ID in its folder, since a container has another host name each time.
func DefaultID(c *config.Config, host string) string {
	s := &site{cfg: *c}
	if !s.single() {
		if slices.ContainsFunc(c.Cluster.Peers, func(p string) bool { return strings.HasPrefix(p, host+"@") }) {
			return host
		}
		return ""
	}
	if folder, err := meta.Look(s.raftDir()); err == nil && (folder.Node != "" || !folder.Fresh) { // the start reports an error
		return folder.Node
	}
	return host
}

func (s *site) raftLog() string { return filepath.Join(s.raftDir(), "raft.db") }

func (s *site) hasMetadata() bool {
	info, err := os.Stat(s.raftLog())
	return err == nil && info.Size() > 0
}

// checkRelease refuses to begin a cluster in the folder of a release that keeps its metadata elsewhere. The new cluster would not know the topics
// there, and delete them.
func (s *site) checkRelease() error {
	theirs := filepath.Join(s.cfg.Storage.DataDir, "metastore", "raft.db")
	if _, err := s.o.FS.Stat(theirs); err == nil && !s.hasMetadata() {
		return fmt.Errorf("setting storage.data_dir: %s is of another release of Narad, whose data this one cannot read; nothing was changed: "+
			"keep that release running on it, start this one as a new cluster in an empty folder, then move the producers and last the consumers", theirs)
	}
	return nil
}

// compareAdminPassword warns whoever changed NARAD_ADMIN_PASSWORD in order to change the password.
func (n *Node) compareAdminPassword(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return nil
	case <-n.status.whenCurrent:
	}
	given := n.o.Secrets.AdminPassword
	root, exists := n.meta.User(access.RootName)
	differs := exists && given != "" && bcrypt.CompareHashAndPassword(root.Hash, []byte(given)) != nil
	if differs {
		n.log.Warn("NARAD_ADMIN_PASSWORD is not the password of admin: it counts at the first start only; change a password with `narad user passwd`")
	}
	return nil
}
