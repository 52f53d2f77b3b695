package invariant

import (
	"fmt"
	"slices"
	"strings"

	"narad.example/harness/ledger"
)

// NameAlike looks at a churn that asks the next node each time: it gets the answers of a single node. A node may be behind while the source has trouble
// other than latency, and after a change that latency or a busy machine kept waiting for it. Even then it calls nothing missing that exists.
const NameAlike = "all nodes answer alike"

// How long in ms a change waits for a member, and for how long after that the member may be behind.
const (
	spreadWait = 1000
	leftBehind = 6000
)

var alike = judge{
	name:    NameAlike,
	promise: "a client that goes round the nodes gets the answers of a single node",
	fails:   "a node answered as if a change through another node had not been made",
	needs:   []string{ledger.FactsName, ledger.FaultsName, ledger.OperationsName},
	judge: func(s *ledger.Scenario, f *finding) {
		behind, asked, excused := mayBeBehind(s), 0, 0
		for p := range where(s.Facts.Churn, func(p *ledger.Trial) bool { return p.Roams }) {
			switch asked++; {
			case p.Got == p.Want:
			case p.Open && !s.Facts.Virtual, meets(behind, p.Round, p.At) && !strings.HasPrefix(p.Got, "404"):
				excused++
			default:
				misanswered(f, p)
			}
		}
		f.looked = fmt.Sprintf("%s, %d of them answered otherwise while a node was away or late", many(asked, "request"), excused)
	},
}

// mayBeBehind are the times in which a change may have been answered without a node of the source.
func mayBeBehind(s *ledger.Scenario) []period {
	harsh := *s
	harsh.Faults = slices.DeleteFunc(slices.Clone(s.Faults), func(f ledger.Fault) bool { return f.Kind == "latency" })
	all := troubleAtSource(&harsh)
	if !steady(s) {
		for o := range where(s.Operations, func(o *ledger.Operation) bool { return o.Kind != ledger.KindProduce && o.Done-o.At >= spreadWait }) {
			all = append(all, period{o.At, o.Done + leftBehind})
		}
	}
	return union(all)
}
