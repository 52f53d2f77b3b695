package invariant

import (
	"testing"

	"github.com/stretchr/testify/require"

	"narad.example/harness/ledger"
)

// covers: queue-semantics
func TestPinned(t *testing.T) {
	two := 2
	s := &ledger.Scenario{
		Operations: []ledger.Operation{{Kind: ledger.KindProduce, Topic: "orders", ID: "a", Partition: &two}, {Kind: ledger.KindProduce, Topic: "orders", ID: "b"}},
		Parent:     []ledger.Stored{{Topic: "orders", ID: "a", Partition: 2}, {Topic: "orders", ID: "b", Partition: 1}, {Topic: "audit", ID: "a"}},
	}
	require.Equal(t, ledger.Pass, said(pinned, s).Verdict, "a child's partitions are its own")
	s.Parent[0].Partition = 1
	require.Equal(t, ledger.Fail, said(pinned, s).Verdict)
	s.Faults = []ledger.Fault{{Kind: "kill", On: "source-2", End: 5000}}
	require.Equal(t, ledger.Fail, said(pinned, s).Verdict, "it waits for an owner that restarts")
	s.Faults[0].End = 40_000
	require.Equal(t, ledger.Pass, said(pinned, s).Verdict, "but not for a dead one")
}
