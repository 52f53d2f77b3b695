package faults

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"narad.example/harness/cluster"
)

// Kinds of faults that restart a node with another release.
const (
	Upgraded   = "upgrade"
	Downgraded = "downgrade"
)

var (
	upgradeRow   = releaseRow(Upgraded, "a node of an older release ends as it is meant to and starts as the present one")
	downgradeRow = releaseRow(Downgraded, "an upgraded node ends as it is meant to and starts as the release that it began with")
)

func releaseRow(kind, does string) Row {
	return Row{Kind: kind, Does: does, Takes: []string{"slow"}, Ends: true, new: func(s Spec) Fault {
		return &Upgrade{Process: Process{Label: s.Label, Kind: kind, Node: s.Node, Slow: s.Slow, Dying: s.Dying}}
	}}
}

// Upgrade stops a node that is of an older release, or poses as one, and starts it as the present one. Of the kind Downgraded it goes back.
type Upgrade struct {
	Process

	was string // its release before, once it has stopped
}

// Applies checks that the node runs and has another release to go to.
func (u *Upgrade) Applies(rig cluster.Rig) error {
	n, err := rig.Node(u.Node)
	if err != nil {
		return err
	}
	_, versioned := n.(cluster.Versioned)
	old, ok := n.(cluster.Upgradable)
	switch {
	case !versioned && u.Kind == Downgraded:
		return fmt.Errorf("%s has no release to go back to", u.Node)
	case !versioned && (!ok || !old.Older()):
		return fmt.Errorf("%s is of no older release", u.Node)
	case !n.Running():
		return fmt.Errorf("%s does not run", u.Node)
	}
	return nil
}

// Inject notes the node's release, and stops it.
func (u *Upgrade) Inject(ctx context.Context, rig cluster.Rig, _ *rand.Rand) (bool, Evidence, error) {
	n, err := rig.Node(u.Node)
	if err != nil {
		return false, nil, err
	}
	was, err := releaseOf(ctx, n)
	if err != nil {
		return false, nil, err
	}
	if err = u.stop(ctx, n); err != nil {
		return false, nil, err
	}
	gone, e := u.gone(ctx, n)
	if e["was"] = was; gone {
		u.was = was
	}
	return false, e, nil // it lands when the other release answers
}

// Heal starts the node and shows that it is of another release.
func (u *Upgrade) Heal(ctx context.Context, rig cluster.Rig) (bool, Evidence, error) {
	n, err := rig.Node(u.Node)
	if err != nil {
		return false, nil, err
	}
	begin := time.Now()
	if !n.Running() {
		if err = u.install(ctx, n); err == nil {
			err = u.start(ctx, n)
		}
		if err != nil {
			return false, nil, fmt.Errorf("%s is not back: %w", u.Node, err)
		}
	}
	is, err := releaseOf(ctx, n)
	return u.was != "" && is != u.was && err == nil, Evidence{"is": is, "healed_in_ms": ms(time.Since(begin))}, err
}

func (u *Upgrade) install(ctx context.Context, n cluster.Node) error {
	switch n := n.(type) {
	case cluster.Versioned:
		n.Install(u.Kind == Downgraded)
		return nil
	case cluster.Upgradable:
		return n.Upgrade(ctx)
	}
	return cluster.ErrUnsupported
}

// releaseOf names the release of a node that runs. One that poses has the present version, and is known by its answers.
func releaseOf(ctx context.Context, n cluster.Node) (string, error) {
	if v, ok := n.(cluster.Versioned); ok {
		return v.Version(ctx)
	}
	older, err := cluster.IsOlder(ctx, n)
	if older {
		return "without remotes", err
	}
	return "with remotes", err
}
