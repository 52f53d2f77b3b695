package faults

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"narad.example/harness/cluster"
)

// Spec says which fault: a kind of Table with its parameters.
type Spec struct {
	Label string // its name in the ledger; empty makes one
	Kind  string
	Node  string        // of a fault on a node
	Stay  bool          // of kill and stop: the node stays down
	Toxic cluster.Toxic // of a toxic; its Type may be empty, it is the kind
	Flap  *Flap         // of cut, toxics and losses of power

	Disk        cluster.DiskFault // of a disk; its Kind may be empty, it is the kind
	Step, Drift time.Duration     // of a clock
	Dying       Dying             // of each fault that ends a node
	Struck      Struck            // of those that hit one node at one moment: kill, stop, restart, transfer, pause, part, and of toxics between nodes and disks

	Face    string        // of tls
	Answers []string      // of dns
	Slow    time.Duration // of kill, stop, start, restart, upgrade: how long the started node stands still
	Parted  cluster.Cut   // of part, and of toxics between nodes: who, and what they carry; of mute what it carries
	Says    string        // of mute

	Unaudited bool           // of kill
	Set       map[string]any // of config
}

// Row describes a fault: a scenario file may say of it what stands here, and is refused with these words when it says more.
type Row struct {
	Kind  string
	Does  string
	Takes []string // the options that it takes, by their names in a scenario file
	Files []string // of a disk's fault: which files it may meet, the usual ones first
	Heals string   // why it must end by itself; "" when the start of the node may end it later
	Sim   string   // what the simulation alone can do; "" when every backend can
	Ends  bool     // the node's process ends in it
	Hits  bool     // it hits one node at one moment, so that it can wait for the move of a partition

	new func(Spec) Fault
}

// Table lists every fault. Each is described in its own file.
var Table = slices.Concat(toxics(), []Row{
	cutRow, killRow, stopRow, startRow, restartRow, transferRow, upgradeRow, downgradeRow,
	muteRow, partRow, pauseRow, fullRow, failingSyncRow, slowSyncRow, bitFlipRow,
	powerLossRow, tornWriteRow, clockRow, tlsRow, dnsRow, configRow,
})

// Of is the row of a kind.
func Of(kind string) (Row, bool) {
	i := slices.IndexFunc(Table, func(r Row) bool { return r.Kind == kind })
	if i < 0 {
		return Row{}, false
	}
	return Table[i], true
}

// New makes the fault that s names.
func New(s Spec) (Fault, error) {
	row, known := Of(s.Kind)
	if !known {
		return nil, fmt.Errorf("fault %q is none of %s", s.Kind, strings.Join(Kinds(func(Row) bool { return true }), ", "))
	}
	return row.new(s), nil
}

// Kinds are those whose rows want is true for.
func Kinds(want func(Row) bool) (kinds []string) {
	for _, r := range Table {
		if want(r) {
			kinds = append(kinds, r.Kind)
		}
	}
	return kinds
}
