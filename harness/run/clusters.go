package run

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"narad.example/harness/cluster"
	"narad.example/narad/wire"
	"narad.example/scenarios"
)

// clusters are the nodes of both sides, with what steps and faults do to them.
type clusters struct {
	cluster.Rig // nil before its start and after its end

	mu     sync.Mutex               // guards what follows; never held while waiting for a node
	left   []string                 // nodes of the source that were decommissioned
	doomed []string                 // nodes that a fault is about to end, holds or brings back
	turns  map[string]chan struct{} // of kills, stops and starts, by node, and adminsTurn
}

// but are nodes without those of some names.
func but(all []cluster.Node, names ...string) []cluster.Node {
	return slices.DeleteFunc(slices.Clone(all), func(n cluster.Node) bool { return slices.Contains(names, n.Name()) })
}

// marked is a list of names with one of them, or without it.
func marked(names []string, name string, on bool) []string {
	names = slices.DeleteFunc(names, func(n string) bool { return n == name })
	if on {
		names = append(names, name)
	}
	return names
}

// anyRunning is the first of nodes that runs, else the first.
func anyRunning(nodes []cluster.Node) cluster.Node {
	return nodes[max(0, slices.IndexFunc(nodes, cluster.Node.Running))]
}

// sources are the nodes of the source that are its members, as far as the scenario goes.
func (c *clusters) sources() []cluster.Node {
	c.mu.Lock()
	defer c.mu.Unlock()
	return but(c.Nodes(cluster.Source), c.left...)
}

// leave marks a node of the source as decommissioned.
func (c *clusters) leave(node string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.left = append(c.left, node)
}

// gone are the nodes of the source that were decommissioned.
func (c *clusters) gone() (out []cluster.Node) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, name := range c.left {
		if n, err := c.Node(name); err == nil {
			out = append(out, n)
		}
	}
	return out
}

// doom marks a node that a fault is about to end, holds or brings back, and that so might not answer.
func (c *clusters) doom(node string, on bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.doomed = marked(c.doomed, node, on)
}

// spared are the nodes that no fault is at.
func (c *clusters) spared(all []cluster.Node) []cluster.Node {
	c.mu.Lock()
	defer c.mu.Unlock()
	return but(all, c.doomed...)
}

// asked is the one of nodes that an admin's step goes to: one that runs and is not doomed, as far as there is one. Once it was asked no other one
// is: what got no answer may be done, and the same action asked again would be answered as another one.
func (c *clusters) asked(all []cluster.Node) cluster.Node {
	if spared := c.spared(all); slices.ContainsFunc(spared, cluster.Node.Running) {
		return anyRunning(spared)
	}
	return anyRunning(all)
}

// take waits for a turn. That of a node is held by the one fault that ends or starts it now.
func (c *clusters) take(name string) (giveBack func()) {
	c.mu.Lock()
	if c.turns[name] == nil {
		c.turns[name] = make(chan struct{}, 1)
	}
	turn := c.turns[name]
	c.mu.Unlock()
	turn <- struct{}{}
	return func() { <-turn }
}

// listing is the children listing of a parent, from the first node of the source that answers.
func (c *clusters) listing(ctx context.Context, parent string, partitions bool) (node string, found wire.Children, ok bool) {
	for _, n := range c.sources() {
		node = n.Name()
		if !n.Running() {
			continue
		}
		limited, cancel := context.WithTimeout(ctx, lookLimit)
		listing, err := n.Client().Children(limited, parent, partitions)
		cancel()
		if err == nil {
			return node, listing, true
		}
	}
	return node, found, false
}

// entry is what the listing shows of a link with its partitions, nil when it shows none. It is not ok when nobody answered.
func (c *clusters) entry(ctx context.Context, parent, child string) (e *wire.ChildEntry, ok bool) {
	_, listing, ok := c.listing(ctx, parent, true)
	if i := slices.IndexFunc(listing.Children, func(e wire.ChildEntry) bool { return e.Name == child && e.RemoteEntry != nil }); i >= 0 {
		e = &listing.Children[i]
	}
	return e, ok
}

// errNobody is the cause when nobody is what an alias names.
var errNobody = errors.New("nobody is that now")

// whomLimit bounds the search for the node that an alias names: an election takes a few seconds.
const whomLimit = 20 * time.Second

// whom is the node that a fault means: name itself, or who is leader or owner at this moment. A cluster that elects is waited for.
func (c *clusters) whom(ctx context.Context, name string) (string, error) {
	a, isAlias := scenarios.Alias(name)
	if !isAlias {
		return name, nil
	}
	ctx, cancel := context.WithTimeout(ctx, whomLimit)
	defer cancel()
	var found []string
	known := until(ctx, 100*time.Millisecond, func() bool {
		if a.Topic != "" {
			found = c.ownersOf(ctx, a)
		} else {
			found = c.leaders(ctx, a.Side)
		}
		return len(found) == 1
	})
	if !known {
		return "", fmt.Errorf("%s: %w (%d claim it)", name, errNobody, len(found))
	}
	return found[0], nil
}

// leaders are the nodes of a side that say that they lead: none while they elect, two while one that was parted has not noticed.
func (c *clusters) leaders(ctx context.Context, side string) (names []string) {
	for _, n := range c.Nodes(side) {
		if !n.Running() {
			continue
		}
		limited, cancel := context.WithTimeout(ctx, lookLimit)
		leads := cluster.Leads(limited, n)
		cancel()
		if leads {
			names = append(names, n.Name())
		}
	}
	return names
}

// ownersOf asks the nodes of a side in turn who owns a partition.
func (c *clusters) ownersOf(ctx context.Context, a scenarios.Aliased) []string {
	for _, n := range c.Nodes(a.Side) {
		if !n.Running() {
			continue
		}
		limited, cancel := context.WithTimeout(ctx, lookLimit)
		detail, err := n.Client().Topic(limited, a.Topic, nil)
		cancel()
		if err != nil {
			continue
		}
		for _, st := range detail.PartitionStats {
			if st.Index == a.Partition && st.OwnerNode != "" {
				return []string{st.OwnerNode}
			}
		}
	}
	return nil
}

// parties are the nodes that a cut means: an alias is looked for now, a side is all its nodes but those that it is parted from.
func (c *clusters) parties(ctx context.Context, f scenarios.Fault) (cluster.Cut, error) {
	cut := cluster.Cut{OneWay: f.OneWay, Silent: f.Silent, Carries: f.Carries}
	first, err := c.whom(ctx, f.Between[0])
	if err != nil {
		return cut, err
	}
	cut.From = []string{first}
	n, err := c.Node(first)
	if err != nil {
		return cut, err
	}
	switch second := f.Between[1]; second {
	case n.Side():
		for _, other := range but(c.Nodes(n.Side()), first) {
			cut.To = append(cut.To, other.Name())
		}
	case cluster.Target:
		cut.To = []string{cluster.Target}
	default:
		if second, err = c.whom(ctx, second); err != nil {
			return cut, err
		}
		cut.To = []string{second}
	}
	if slices.Contains(cut.To, first) {
		return cut, fmt.Errorf("%s: %w: both parties are %s", f.Name(), cluster.ErrTrouble, first)
	}
	return cut, nil
}
