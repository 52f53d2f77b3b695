package invariant

import (
	"slices"

	"narad.example/harness/ledger"
)

// NamePinned looks for records whose produce named a partition. One goes elsewhere only when the owner has been away for so long that it counts
// as dead.
const NamePinned = "pinned stays put"

// deadAfter is how long in ms a fault lasts at least after which an owner may count as dead: 30 s since its last heartbeat, and it has to come back.
const deadAfter = 15_000

// longAway are the times in which a record may be meant for an owner that counts as dead.
func longAway(s *ledger.Scenario) (all []period) {
	const back = 5000 // ms that a node takes to be heard again, and a record to leave the ingress log
	for i := range s.Faults {
		if f := &s.Faults[i]; isOn(f, "source") {
			all = append(all, period{f.Start - back/2, endOf(f) + back})
		}
	}
	return slices.DeleteFunc(union(all), func(p period) bool { return p.to-p.from < deadAfter+back })
}

var pinned = judge{
	name:    NamePinned,
	promise: "a record that names its partition is there",
	fails:   "a record that names its partition is in another one",
	needs:   []string{ledger.FactsName, ledger.OperationsName, ledger.ParentName},
	judge: func(s *ledger.Scenario, f *finding) {
		if !slices.ContainsFunc(s.Operations, func(o ledger.Operation) bool { return o.Partition != nil }) {
			f.looked = "no record"
			return
		}
		made, looked := ledger.ProducesOf(s.Operations, nil), 0
		away := longAway(s)
		for i := range s.Parent {
			r := &s.Parent[i]
			if o := made.Of(r.ID); o != nil && o.Partition != nil && o.Topic == r.Topic {
				looked++
				if r.Partition != *o.Partition && !meets(away, o.At, o.Done) {
					f.breaks(r.ID, "%s was produced to partition %d of %s and is in partition %d", r.ID, *o.Partition, r.Topic, r.Partition)
				}
			}
		}
		f.looked = many(looked, "record")
	},
}
