package invariant

import (
	"fmt"
	"strings"

	"narad.example/harness/ledger"
)

// NameChurn looks at topics and users that come, change and go: each answer follows from the changes that the node has answered before. No answer,
// "try again" and late records are right while the source is in trouble, and on a real machine. What was deleted is on no node at the end.
const NameChurn = "topics come and go"

var churned = judge{
	name:    NameChurn,
	promise: "a topic or user is what its last change made it, and nothing of a deleted one comes back",
	fails:   "a change to a topic or a user had no effect, or something of a deleted one came back",
	needs:   []string{ledger.FactsName, ledger.FaultsName, ledger.OperationsName},
	judge: func(s *ledger.Scenario, f *finding) {
		trouble, cut := troubleAtSource(s), map[string]bool{}
		for _, p := range s.Facts.Churn {
			if p.Got == p.Want {
				continue
			}
			cut[p.Topic] = true
			if !p.Roams && (!p.Open || s.Facts.Virtual && !meets(trouble, p.Round, p.At)) { // one that roams has a judge of its own
				misanswered(f, &p)
			}
		}
		gone := map[string]bool{}
		for o := range where(s.Operations, func(o *ledger.Operation) bool {
			return o.Kind == ledger.KindAside && strings.HasPrefix(o.Action, "topic.")
		}) {
			gone[o.Target] = o.Action == "topic.delete" && o.Outcome == ledger.Acknowledged && !cut[strings.TrimSuffix(o.Target, "-child")]
		}
		for _, r := range s.Facts.Rest {
			for topic := range r.Topics {
				if gone[topic] {
					f.breaks(topic, "%s was deleted, and %s lists it at the end", topic, r.Node)
				}
			}
		}
		f.looked = fmt.Sprintf("%s, %s cut short", many(len(s.Facts.Churn), "request"), many(len(cut), "round"))
	},
}

func misanswered(f *finding, p *ledger.Trial) {
	f.breaks(p.Topic, "%s: %s was answered %s by %s at %s of the run, not %s", p.Topic, p.Step, p.Got, p.Node, moment(p.At), p.Want)
}
