package scenarios

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// releases checks the nodes that pose as an older release. With one on the source no remote can be made before it is upgraded, so that
// steps make remotes and links.
func (c *checker) releases() {
	if c.s.Target.Fake != nil && c.given("target.older") {
		c.say("target.older", "a fake is of no release; old-listing, over-100 and no-zstd answer as an older one")
	}
	if c.s.Target.Fake != nil && c.s.Target.Release != "" {
		c.say("target.release", "a fake is of no release")
	}
	c.release("source", c.s.Source.Release, c.s.Source.Older)
	c.release("target", c.s.Target.Release, c.s.Target.Older)
	c.older("source", c.s.Source.Older, c.s.Source.Nodes, 2)
	c.older("target", c.s.Target.Older, c.s.Target.Nodes, 1)
	if len(c.s.Source.Older) == 0 {
		return
	}
	for i, l := range c.s.Links {
		if l.Attach == "before" {
			c.say(fmt.Sprintf("links[%d].attach", i), "no link can be made while a node of the source is of an older release: say step or after")
		}
		made := func(s Step) bool { return s.Action == "create_remote" && (s.Remote == l.Remote) && s.Expect == 201 }
		if !slices.ContainsFunc(c.s.Steps, made) {
			c.say("source.older", "no step makes the remote %s: say {action: create_remote, remote: %s} after the last upgrade", l.Remote, l.Remote)
		}
	}
}

// older checks the numbers of one side. Steps ask the first node that runs, which must know what they ask for.
func (c *checker) older(side string, numbers []int, nodes, from int) {
	if len(numbers) == 0 {
		return
	}
	for i, n := range numbers {
		path := fmt.Sprintf("%s.older[%d]", side, i)
		switch {
		case n < from || n > nodes:
			c.say(path, "allowed: numbers of nodes, %d to %d", from, nodes)
		case slices.Contains(numbers[:i], n):
			c.say(path, "is there twice")
		}
	}
}

// releaseName ends the name of a file.
var releaseName = regexp.MustCompile(`^\w[\w.+-]*$`)

// release checks the real build that a side begins with.
func (c *checker) release(side, name string, older []int) {
	switch path := side + ".release"; {
	case name == "":
	case !releaseName.MatchString(name):
		c.say(path, "allowed: a commit or a tag, such as v0.1.0")
	case len(older) > 0:
		c.say(path, "nodes are of a release, or pose as an older one: leave older out")
	case c.s.Backends == nil || !slices.Equal(c.s.Backends.Only, []string{"process"}):
		c.say(path, "another build runs as processes alone: say backends: {only: [process], reason: ...}")
	}
}

// upgrade is of a node that poses, once. A node of a real release is upgraded and downgraded in turn.
func (c *faultChecker) upgrade(f *Fault, path string) {
	releases := map[string]string{"source": c.s.Source.Release, "target": c.s.Target.Release}
	names := slices.DeleteFunc(slices.Clone(c.nodes), func(node string) bool {
		side, _, _ := strings.Cut(node, "-")
		return releases[side] == ""
	})
	node, at := f.Node(), path+"."+f.Kind()
	if f.Downgrade != "" && len(names) == 0 {
		c.say(at, "there is nothing to go back to: give the source or the target a release")
		return
	}
	if f.Upgrade != "" {
		for _, n := range c.s.Source.Older {
			names = append(names, fmt.Sprintf("source-%d", n))
		}
		for _, n := range c.s.Target.Older {
			names = append(names, fmt.Sprintf("target-%d", n))
		}
	}
	if !c.among(at, "node of an older release", node, names) {
		return
	}
	switch upgraded := c.upgradedBefore(f); {
	case f.Upgrade != "" && upgraded:
		c.say(at, "%s is upgraded already", node)
	case f.Downgrade != "" && !upgraded:
		c.say(at, "%s is not upgraded then", node)
	}
}

// upgradedBefore tells whether the other faults have left the node of this one with the present release.
func (c *faultChecker) upgradedBefore(f *Fault) bool {
	ahead, node := 0, f.Node()
	for i := range c.s.Faults {
		switch g := &c.s.Faults[i]; {
		case g == f || g.At > f.At:
		case g.Upgrade == node:
			ahead++
		case g.Downgrade == node:
			ahead--
		}
	}
	return ahead > 0
}
