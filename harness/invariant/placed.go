package invariant

import (
	"slices"
	"strings"

	"narad.example/harness/ledger"
)

// NamePlaced looks at where records lie in the source's topics, local children among them. A refused record lies nowhere, and no record in a topic
// that it was not meant for. Where nothing happened to the source, each record lies there once and each key in one partition. Keys
// also stay together while nodes are away for a short time.
const NamePlaced = "stored as answered"

var placed = judge{
	name:    NamePlaced,
	promise: "a refused record is not stored; without trouble an accepted one is stored once, with the others of its key",
	fails:   "a record was stored although it was refused or for another topic, twice without any fault, or apart from its key although no node was away for long",
	needs:   []string{ledger.FactsName, ledger.FaultsName, ledger.OperationsName, ledger.ParentName},
	judge: func(s *ledger.Scenario, f *finding) {
		records, seen, exact := numbersOf(s), tables[bool]{}, s.Facts.Virtual && steady(s)
		homes, parents, together := map[[2]string]int{}, map[string]string{}, exact || brieflyAway(s)
		for _, c := range s.Facts.Children {
			parents[c.Topic] = c.Parent
		}
		for r := range where(s.Parent, func(r *ledger.Stored) bool { return r.Gone == 0 }) {
			o, again, key := records.made.Of(r.ID), seen.of(r.Topic).at(records.of(r.ID)), [2]string{r.Topic, r.Key}
			home, known := homes[key]
			switch {
			case o == nil:
			case rejected(o):
				f.breaks(r.ID, "%s was refused with %d and is in %s", r.ID, o.Status, r.Topic)
			case o.Topic != r.Topic && o.Topic != parents[r.Topic]:
				f.breaks(r.ID, "%s was produced to %s and is in %s", r.ID, o.Topic, r.Topic)
			case exact && *again:
				f.breaks(r.ID, "%s is twice in %s", r.ID, r.Topic)
			case !together || r.Key == "" || o.Partition != nil:
			case !known:
				homes[key] = r.Partition
			case home != r.Partition:
				f.breaks(r.ID, "%s is in partition %d of %s, and others of its key in %d", r.ID, r.Partition, r.Topic, home)
			}
			*again = true
		}
		f.looked = many(len(s.Parent), "record")
	},
}

// Records with a key wait for an absent owner as long as time and memory allow.
const (
	keysWait   = 30_000   // in ms
	heardAgain = 15_000   // ms that the others may add to an absence: the gaps between heartbeats, an election, a new connection
	fitsMemory = 16 << 20 // bytes of payloads, half of what may wait on a node
)

// brieflyAway tells whether all that happened to the source is that nodes were down or frozen, for so short a time that keys had to wait for them.
func brieflyAway(s *ledger.Scenario) bool {
	var away []period
	for f := range where(s.Faults, func(f *ledger.Fault) bool { return strings.HasPrefix(f.On, "source") && f.On != "source>target" }) {
		if !slices.Contains([]string{"kill", "restart", "pause"}, f.Kind) {
			return false
		}
		away = append(away, period{f.Start, endOf(f) + heardAgain})
	}
	bytes := 0
	for o := range produced(s) {
		bytes += o.Bytes
	}
	long := func(p period) bool { return p.to-p.from >= keysWait }
	return s.Facts.Virtual && s.Facts.MovesFrom == nil && bytes < fitsMemory && !slices.ContainsFunc(union(away), long)
}
