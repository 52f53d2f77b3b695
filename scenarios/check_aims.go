package scenarios

import (
	"fmt"
	"slices"
	"strings"

	"narad.example/harness/cluster"
)

// How the nodes are restarted in a rotation of the cluster secret.
const (
	AtOnce = "at_once"
	InTurn = "in_turn"
)

// aims checks a fault that aims at a phase of a move, at changes that a member misses, or at the rotation of the cluster secret.
func (c *faultChecker) aims(f *Fault, path string) {
	switch {
	case f.Phase != "" && f.During == "":
		c.say(path+".phase", "is of a move: say during: move")
	case f.Phase != "":
		c.simOnly(path+".phase", "a move can be held in a phase")
	}
	if len(f.Misses) > 0 && f.Parts() {
		c.misses(f, path+".misses")
	}
	if b := c.s.Backends; f.RotateSecret != "" && (b == nil || slices.Contains(b.Only, "container")) {
		c.say(path+".rotate_secret", "a container keeps its environment: say backends: {only: [process, sim], reason: ...}")
	}
	switch {
	case f.Forgets != "" && f.RotateSecret == "":
		c.say(path+".forgets", "is for rotate_secret")
	case f.Forgets != "":
		c.among(path+".forgets", "node", f.Forgets, slices.Concat(c.members, c.spares))
	}
}

func (c *faultChecker) misses(f *Fault, path string) {
	side := f.Between[len(f.Between)-1]
	switch {
	case !strings.HasPrefix(f.Between[0], side) || f.OneWay || f.Carries == cluster.CarriesRPC:
		c.say(path, "wants a node that hears nothing of Raft: cut it off from its whole side, both ways")
	case f.During != "":
		c.say(path, "a fault aims at one thing: not at a move and at changes")
	case slices.Contains(f.Misses, "remotes") && (side != cluster.Source || c.s.Target.Fake != nil):
		c.say(path, "remotes are the source's, and their passwords change on a target that is no fake")
	}
	for i, what := range f.Misses {
		if slices.Index(f.Misses, what) < i {
			c.say(fmt.Sprintf("%s[%d]", path, i), "%s stands there twice", what)
		}
	}
}
