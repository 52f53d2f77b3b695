package invariant

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"narad.example/harness/ledger"
)

// NameDispatch looks at the order in which the nodes of a source dispatch: the records of a key that one node took one after the other lie in their
// partition in that order, and what a retry or a new start put there again is repeated in order too: whatever was taken after a record and lies
// between two copies of it comes again behind them. While a partition's owner is away its records go to a sibling, in order there as well; a node
// that dies after that may repeat them in the partition that they were meant for, behind later ones, so that such keys are left out. A topic that was
// read as two incarnations is too.
const NameDispatch = "dispatched in order"

var dispatched = judge{
	name:    NameDispatch,
	promise: "a node's records of a key lie in their partition in the order in which it took them, repeated ones too",
	fails:   "a node stored records of a key in another order than it accepted them",
	needs:   []string{ledger.FactsName, ledger.OperationsName, ledger.ParentName},
	judge: func(s *ledger.Scenario, f *finding) {
		if s.Facts.Sources < 2 {
			f.looked = "a source of one node sends nothing to another"
			return
		}
		n := 0
		all, again := ways(s)
		leaveRepeated(s, all)
		for w, list := range all {
			slices.SortFunc(list, func(a, b laid) int { return cmp.Compare(a.offset, b.offset) })
			firstsInOrder(f, w, list, again)
			repeatsInOrder(f, w, list, again)
			n += len(list)
		}
		f.looked = fmt.Sprintf("%d records with a key", n)
	},
}

// way is that of a key's records from a node to a partition; they wait in one queue.
type way struct {
	topic     string
	partition int
	node, key string
}

// leaveRepeated takes out the keys that a node which died had sent to several partitions.
func leaveRepeated(s *ledger.Scenario, all map[way][]laid) {
	died := map[string]bool{}
	for i := range s.Facts.Deaths {
		died[s.Facts.Deaths[i].Node] = true
	}
	partitions := map[way]int{} // of a key, under partition 0
	for w := range all {
		w.partition = 0
		partitions[w]++
	}
	maps.DeleteFunc(all, func(w way, _ []laid) bool {
		return died[w.node] && partitions[way{topic: w.topic, node: w.node, key: w.key}] > 1
	})
}

type laid struct {
	offset int64
	op     *ledger.Operation
}

// ways sorts what lies in the parents by the way that it came, and tells which records lie there more than once.
func ways(s *ledger.Scenario) (out map[way][]laid, again map[string]bool) {
	out, again = map[way][]laid{}, map[string]bool{}
	took := ledger.ProducesOf(s.Operations, func(o *ledger.Operation) bool { return o.Outcome == ledger.Acknowledged && o.Key != "" })
	var seen table[bool]
	twice := map[string]bool{} // topics of which an earlier incarnation was read too
	for i := range s.Parent {
		r := &s.Parent[i]
		twice[r.Topic] = twice[r.Topic] || r.Gone != 0
		number, found := took.Find(r.ID)
		if !found || s.Operations[number].Topic != r.Topic { // a child gets its records from cursors
			continue
		}
		if before := seen.at(number); *before {
			again[r.ID] = true
		} else {
			*before = true
		}
		o := &s.Operations[number]
		w := way{r.Topic, r.Partition, o.Node, o.Key}
		out[w] = append(out[w], laid{r.Offset, o})
	}
	maps.DeleteFunc(out, func(w way, _ []laid) bool { return twice[w.topic] })
	return out, again
}

// firstsInOrder wants no record behind one that was offered only after the node had answered for it.
func firstsInOrder(f *finding, w way, list []laid, again map[string]bool) {
	seen := map[string]bool{}
	var latest laid
	for _, l := range list {
		if again[l.op.ID] {
			if seen[l.op.ID] {
				continue
			}
			seen[l.op.ID] = true
		}
		if latest.op != nil && l.op.Done < latest.op.At {
			f.breaks(l.op.ID, "%s (%s/%d/%d) lies behind %s (offset %d), which %s took later", l.op.ID, w.topic, w.partition, l.offset, latest.op.ID, latest.offset, w.node)
			continue
		}
		if latest.op == nil || l.op.At > latest.op.At {
			latest = l
		}
	}
}

// repeatsInOrder wants everything between two copies of a record that was taken after it to come again behind the second.
func repeatsInOrder(f *finding, w way, list []laid, again map[string]bool) {
	if !slices.ContainsFunc(list, func(l laid) bool { return again[l.op.ID] }) {
		return
	}
	last, before := map[string]int{}, map[string]int{}
	for i, l := range list {
		last[l.op.ID] = i
	}
	for j, l := range list {
		i, again := before[l.op.ID]
		before[l.op.ID] = j
		if !again {
			continue
		}
		for k := i + 1; k < j; k++ {
			if other := list[k]; other.op.At > l.op.Done && last[other.op.ID] < j {
				f.breaks(l.op.ID, "%s (%s/%d/%d) lies there again at %d, behind %s, which does not", l.op.ID, w.topic, w.partition, list[i].offset, l.offset, other.op.ID)
				break
			}
		}
	}
}
