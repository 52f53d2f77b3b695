package cluster

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// Versioned is a node that began as the real build of an earlier release (Side.Release), and changes between that and the present one.
type Versioned interface {
	// Version is what the program of its last start says that it is.
	Version(ctx context.Context) (string, error)
	// Install has later starts be of the earlier release, or of the present one.
	Install(earlier bool)
}

// releaseBuild is the build of an earlier release, which lies beside the present one.
func (b *Binaries) releaseBuild(release string) (string, error) {
	program := filepath.Join(filepath.Dir(b.Narad), "narad-"+release)
	if _, err := os.Stat(program); err != nil {
		return "", fmt.Errorf("%w: no build of %s lies at %q: harness/upgrade/build %s", ErrTrouble, release, program, release)
	}
	return program, nil
}

// versionedNode is a process with two programs.
type versionedNode struct {
	processNode
	child   *child
	earlier string
}

func (n versionedNode) Version(ctx context.Context) (string, error) {
	n.child.mu.Lock()
	last := n.child.run
	n.child.mu.Unlock()
	if last == nil {
		return "", fmt.Errorf("%w: %s has never run", ErrTrouble, n.Name())
	}
	out, err := exec.CommandContext(ctx, last.cmd.Path, "version").Output()
	if err != nil {
		return "", fmt.Errorf("%w: version of %s: %w", ErrTrouble, n.Name(), err)
	}
	return strings.TrimSpace(string(out)), nil
}

func (n versionedNode) Install(earlier bool) {
	n.child.mu.Lock()
	defer n.child.mu.Unlock()
	n.child.argv[0] = n.child.narad
	if earlier {
		n.child.argv[0] = n.earlier
	}
}
