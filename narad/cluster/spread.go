package cluster

import (
	"cmp"
	"slices"

	"narad.example/narad/meta"
)

// MostMoves is how many partitions the controller has on their way at a time. Those that wait for a dead source do not count.
const MostMoves = 8

// spread is where the partitions are, a partition on its way counting where it goes.
type spread struct {
	topics []meta.Topic
	live   []string                                 // that may take partitions, in ID order
	waits  func(topicID string, partition int) bool // it is set back, and begins no move
	load   map[string]int
	room   int        // for more moves
	where  [][]string // of each topic's partitions
	kin    [][]int    // of each topic: its parent and its children
}

func newSpread(topics []meta.Topic, live []string, dead func(string) bool, waits func(topicID string, partition int) bool) *spread {
	s := &spread{
		topics: topics, live: live, waits: waits, load: map[string]int{}, room: MostMoves,
		where: make([][]string, len(topics)), kin: make([][]int, len(topics)),
	}
	named := make(map[string]int, len(topics))
	for i := range topics {
		named[topics[i].Name] = i
	}
	for i := range topics {
		t := &topics[i]
		if parent, ok := named[t.Parent]; ok {
			s.kin[i], s.kin[parent] = append(s.kin[i], parent), append(s.kin[parent], i)
		}
		s.where[i] = slices.Clone(t.Nodes)
		for _, mv := range t.Moves {
			s.where[i][mv.Partition] = mv.To
			if !dead(t.NodeOf(mv.Partition)) {
				s.room--
			}
		}
		for _, node := range s.where[i] {
			s.load[node]++
		}
	}
	return s
}

// option is a move that might begin.
type option struct {
	topic, partition int
	from, to         string
	gap              int  // how many more partitions from has than to
	surplus          int  // the same, of this topic
	parts            int  // pairs of parent and child that it separates, less those that it brings together
	pinned           bool // an admin chose where the partition is
}

// beats prefers what is not pinned, then what brings no child to its parent, then what evens the nodes most, what separates, and what evens a topic most.
func (o option) beats(other option) bool {
	if o.pinned != other.pinned {
		return other.pinned
	}
	return cmp.Or(min(o.parts, 0)-min(other.parts, 0), o.gap-other.gap, o.parts-other.parts, o.surplus-other.surplus) > 0
}

// evacuate lists the moves that may begin now from nodes that are to own nothing.
func (s *spread) evacuate(from []string) []meta.StartMove {
	return s.fill(from, func(string, string) bool { return true })
}

// even lists the moves that make the live members' numbers of partitions differ by one at most, as far as they may begin now.
func (s *spread) even() []meta.StartMove {
	return s.fill(s.live, func(from, to string) bool { return s.load[from]-s.load[to] >= 2 })
}

// fill takes the best move between wanted nodes, again while there is one and room for it.
func (s *spread) fill(sources []string, wanted func(from, to string) bool) (starts []meta.StartMove) {
	for s.room > 0 {
		var best option
		for _, from := range sources {
			for _, to := range s.live {
				if !wanted(from, to) {
					continue
				}
				if o, ok := s.candidate(from, to); ok && (best.from == "" || o.beats(best)) {
					best = o
				}
			}
		}
		if best.from == "" {
			break
		}
		starts = append(starts, s.take(best))
	}
	return starts
}

// separate lists moves that take a partition away from the same one of its parent or child and cost no evenness: to a node that has less, or in
// exchange for another one. Each leaves fewer such pairs, so that it comes to an end.
func (s *spread) separate() (starts []meta.StartMove) {
	for _, from := range s.live {
		for _, to := range s.live {
			o, ok := s.candidate(from, to)
			if !ok || o.pinned || o.parts <= 0 || s.room < 2 {
				continue
			}
			if o.gap > 0 {
				starts = append(starts, s.take(o))
				continue
			}
			s.where[o.topic][o.partition] = to
			back, ok := s.candidate(to, from)
			s.where[o.topic][o.partition] = from
			if ok && !back.pinned && back.parts >= 0 {
				starts = append(starts, s.take(o), s.take(back))
			}
		}
	}
	return starts
}

// take counts a partition as gone.
func (s *spread) take(o option) meta.StartMove {
	s.where[o.topic][o.partition] = o.to
	s.load[o.from]--
	s.load[o.to]++
	s.room--
	return meta.StartMove{TopicID: s.topics[o.topic].ID, Partition: o.partition, From: o.from, To: o.to, MoveID: meta.NewID()}
}

// candidate is the best move from one node to another; false when all that the one has is still on its way to it, or set back.
func (s *spread) candidate(from, to string) (best option, ok bool) {
	side := func(node string) (n int) {
		if node == from {
			n++
		}
		if node == to {
			n--
		}
		return n
	}
	for i := range s.topics {
		o := option{topic: i, from: from, to: to, gap: s.load[from] - s.load[to]}
		for _, node := range s.where[i] {
			o.surplus += side(node)
		}
		for p, node := range slices.Backward(s.where[i]) {
			if node != from || s.topics[i].NodeOf(p) != from || s.waits(s.topics[i].ID, p) {
				continue
			}
			o.partition, o.parts, o.pinned = p, 0, slices.Contains(s.topics[i].Pinned, p)
			for _, k := range s.kin[i] {
				if p < len(s.where[k]) {
					o.parts += side(s.where[k][p])
				}
			}
			if !ok || o.beats(best) {
				best, ok = o, true
			}
		}
	}
	return best, ok
}
