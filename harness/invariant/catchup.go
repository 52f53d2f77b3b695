package invariant

import (
	"slices"

	"narad.example/harness/ledger"
)

// NameCatchUp looks at a member that was cut off while remotes, users or topics changed: once it is back it answers by the changes. One that was
// started anew meanwhile has forgotten what it knew, and one that another fault kept away owes nothing yet.
const NameCatchUp = "members catch up"

var catchUp = judge{
	name:    NameCatchUp,
	promise: "a member that was cut off acts by what changed meanwhile",
	fails:   "30 s after a cut a node still acts by a deleted or changed topic, user or remote",
	needs:   []string{ledger.FactsName, ledger.FaultsName},
	judge: func(s *ledger.Scenario, f *finding) {
		for _, c := range s.Facts.CatchUps {
			cut := &s.Faults[slices.IndexFunc(s.Faults, func(f ledger.Fault) bool { return f.Name == c.Fault })]
			restarted := slices.ContainsFunc(s.Faults, func(f ledger.Fault) bool {
				return f.On == c.Node && slices.Contains(newProcess, f.Kind) && f.Start <= c.At && endOf(&f) >= cut.Start
			})
			parted := slices.ContainsFunc(s.Faults, func(f ledger.Fault) bool {
				return f.Name != cut.Name && (f.Kind == cut.Kind || f.On == c.Node) && f.Start <= c.At && endOf(&f) >= cut.End
			})
			switch {
			case restarted:
				f.lack("%s did not come back from %s as the same process", c.Node, c.Fault)
			case c.Got == c.Want:
			case parted:
				f.lack("another fault came before %s had caught up after %s", c.Node, c.Fault)
			case c.Got == "":
				f.lack("%s: %s gave no answer after %s", c.What, c.Node, c.Fault)
			default:
				f.breaks(c.Fault, "%s: %s answers %s instead of %s, %s after the end of %s", c.What, c.Node, c.Got, c.Want, moment(c.At-cut.End), c.Fault)
			}
		}
		f.looked = many(len(s.Facts.CatchUps), "answer") + " after a cut"
	},
}

// newProcess are the faults after which a node is another process.
var newProcess = []string{"kill", "stop", "restart", "upgrade", "downgrade", "config", "power_loss", "torn"}
