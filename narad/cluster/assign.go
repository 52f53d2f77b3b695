package cluster

import (
	"hash/fnv"
	"slices"

	"narad.example/narad/meta"
)

// owners are the nodes that new partitions go to, in ID order: the members that stay, without those that count as dead unless all do.
func (t *Topics) owners() []string {
	members := t.o.Meta.Members()
	if len(members) == 0 {
		return []string{t.o.NodeID}
	}
	ids, live := make([]string, 0, len(members)), make([]string, 0, len(members))
	for _, m := range members {
		if m.Draining() {
			continue // at least MinMembers stay
		}
		ids = append(ids, m.ID)
		if !t.o.Dead(m.ID) {
			live = append(live, m.ID)
		}
	}
	if len(live) == 0 {
		return ids
	}
	return live
}

// assign gives the partitions from..to-1 of a topic their owners, round-robin from a place that the topic's ID chooses, so that many small
// topics spread as well as one large one. Each lies apart from the same partition of its parent or children, if there is a node for that.
func (t *Topics) assign(topic *meta.Topic, from, to int) []string {
	owners, kin := t.owners(), t.o.Meta.Children(topic.Name)
	if parent, ok := t.o.Meta.Topic(topic.Parent); ok {
		kin = append(kin, parent)
	}
	h := fnv.New32a()
	_, _ = h.Write([]byte(topic.ID)) // a hash never fails
	start := int(h.Sum32() % uint32(len(owners)))
	nodes := make([]string, 0, to-from)
	for i := from; i < to; i++ {
		nodes = append(nodes, owners[(start+i)%len(owners)])
	}
	keepApart(nodes, owners, func(i int, node string) bool {
		return !slices.ContainsFunc(kin, func(k meta.Topic) bool {
			mv, _ := k.Move(from + i)
			return k.NodeOf(from+i) == node || mv.To == node
		})
	})
	return nodes
}

// keepApart gives another node to each partition whose own does not fit: by a swap, which keeps the shares, or else the one that has fewest.
func keepApart(nodes, owners []string, fits func(i int, node string) bool) {
	share := map[string]int{}
	for _, node := range nodes {
		share[node]++
	}
	for i := range nodes {
		free := slices.DeleteFunc(slices.Clone(owners), func(node string) bool { return !fits(i, node) })
		if len(free) == 0 {
			continue
		}
		for j := 0; j < len(nodes) && !fits(i, nodes[i]); j++ {
			if fits(i, nodes[j]) && fits(j, nodes[i]) {
				nodes[i], nodes[j] = nodes[j], nodes[i]
			}
		}
		if !fits(i, nodes[i]) {
			share[nodes[i]]--
			nodes[i] = slices.MinFunc(free, func(a, b string) int { return share[a] - share[b] })
			share[nodes[i]]++
		}
	}
}
