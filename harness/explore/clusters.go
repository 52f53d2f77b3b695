package explore

import (
	"fmt"
	"maps"
	"slices"

	"narad.example/scenarios"
)

// ClustersEvery says which schedules have three nodes on each side: those whose number it divides. One of them costs as much as four others.
const ClustersEvery = 8

// ofClusters are the windows of such a schedule. What single nodes meet as well is rare here.
var ofClusters = slices.Concat(
	often("phase", 6), often("misses", 3), often("secret", 2), often("parted", 3), often("owner", 2), often("disk", 2),
	[]string{"leader", "majority", "dead", "takeover", "rolling", "transfer", "paced", "way", "move", "link", "both", "admin"},
)

// Local children of the first topic.
const (
	childTopic   = "audit"
	delayedTopic = "later"
)

// threes fills what only schedules of three and three nodes have.
type threes struct{ *generator }

// clusters makes a schedule of three and three nodes, whose source is used as a queue too.
func (g threes) clusters() {
	g.s.Source.Nodes, g.s.Target.Nodes = 3, 3
	g.fill(g.fewWindows)
	if g.dice("snapshots").percent(40) { // a member that was away gets a snapshot instead of the log
		over := map[string]any{
			"cluster": map[string]any{"raft_snapshot_threshold": 2, "raft_snapshot_interval": "2s", "raft_trailing_logs": 1},
		}
		maps.Copy(over, g.s.Source.Config)
		g.s.Source.Config = over
	}
	g.queues()
}

// queues adds what people do beside links: records without a key and for one partition, local children, topics that come and go, and consumers.
func (g threes) queues() {
	d := g.dice("queues")
	l := &g.s.Load[0]
	l.Keyless, l.Pinned = pick[scenarios.Percent](d, 0, 10, 30), pick[scenarios.Percent](d, 0, 10, 30)
	topics := []string{firstTopic, firstTopic}
	for _, name := range []string{childTopic, delayedTopic} {
		if !d.percent(30) {
			continue
		}
		t := scenarios.Topic{Parent: firstTopic, Partitions: d.between(3, 6)}
		if name == delayedTopic {
			t.Delay = d.tenths(20, 80)
		}
		g.s.Topics[name], topics = t, append(topics, name)
	}
	if d.percent(50) {
		g.s.Churn = &scenarios.Churn{Rounds: d.between(1, 4)}
	}
	consumed := pick(d, topics...)
	t := g.s.Topics[consumed]
	t.Lease = pick(d, 2*second, 3*second, 5*second)
	g.s.Topics[consumed] = t
	g.s.Consumers = []scenarios.Consumers{{Topic: consumed, Count: d.between(2, 3), Batch: pick(d, 1, 10, 10, 50)}}
}

// move moves a partition of the first topic to the next node.
func (g *generator) move(d dice, at scenarios.Duration) {
	partition := d.between(0, g.s.Topics[firstTopic].Partitions-1)
	g.s.Steps = append(g.s.Steps, scenarios.Step{At: at, Action: "move", Link: g.s.Links[0].Child, Partition: &partition, Expect: 202})
}

// hitMove hits a move in one of its phases, for a shorter time than after which the leader would end it.
func (g threes) hitMove(d dice, at scenarios.Duration) scenarios.Duration {
	f := scenarios.Fault{At: at, For: d.tenths(20, 80), During: "move of " + firstTopic, Phase: pick(d, "copying", "frozen", "handing_over")}
	node := "source " + pick(d, scenarios.Giver, scenarios.Giver, scenarios.Taker, scenarios.Taker, "leader")
	switch pick(d, "kill", "kill", "stop", "pause", "cut", "apart", "power", "full") {
	case "kill":
		f.Kill = node
	case "stop":
		f.Stop = node
	case "pause":
		f.Pause = node
	case "cut":
		f.Cut, f.Silent, f.Carries, f.Between = true, d.percent(50), pick(d, "all", "raft", "rpc"), []string{node, "source"}
	case "apart":
		f.Cut, f.Silent, f.Carries, f.Between = true, d.percent(50), "all", []string{"source giver", "source taker"}
	case "power": // it takes only what no sync has made safe, and any node may be the one
		for n := range g.s.Source.Nodes {
			g.fault(scenarios.Fault{At: at, For: 10 * second, Disk: &scenarios.Disk{Node: fmt.Sprintf("source-%d", n+1), Fault: "slow_fsync", Files: "all", Delay: 3 * tenth}})
		}
		f.At += second
		at += 4 * second // the move is slower too
		f.Disk = &scenarios.Disk{Node: node, Fault: pick(d, "power_loss", "torn"), Files: "all"}
	default:
		f.Disk, f.For = &scenarios.Disk{Node: node, Fault: "full", Files: "all"}, max(f.For, 4*second)
	}
	g.move(d, f.At+tenth)
	g.fault(f)
	return at + f.For + 12*second
}

// loseGiver takes the giver of a frozen partition away for so long that the taker goes on without it. One that is cut off lives on meanwhile.
func (g threes) loseGiver(d dice, at scenarios.Duration) scenarios.Duration {
	f := scenarios.Fault{At: at, For: d.tenths(1150, 1400), During: "move of " + firstTopic, Phase: "frozen", Kill: "source giver"}
	if d.percent(50) {
		f.Kill, f.Cut, f.Silent, f.Carries, f.Between = "", true, d.percent(50), "all", []string{f.Kill, "source"}
	}
	g.move(d, at+tenth)
	g.fault(f)
	return at + f.For + 20*second
}

// missChanges cuts a member off while its cluster changes.
func (g threes) missChanges(d dice, at scenarios.Duration) scenarios.Duration {
	side := pick(d, "source", "source", "target")
	f := scenarios.Fault{
		At: at, For: d.tenths(150, 200), Between: []string{party(d, side), side}, Cut: true, Silent: d.percent(50), Carries: pick(d, "all", "raft"),
		Misses: []string{"users", "topics"},
	}
	if side == "source" {
		f.Misses = append(f.Misses, "remotes")
	}
	g.fault(f)
	return at + f.For + 12*second
}

// rotateSecret gives the source another cluster secret. The re-encrypt lets later starts do without the old one.
func (g threes) rotateSecret(d dice, at scenarios.Duration) scenarios.Duration {
	f := scenarios.Fault{At: at, For: d.tenths(15, 30), RotateSecret: pick(d, scenarios.AtOnce, scenarios.AtOnce, scenarios.InTurn)}
	g.fault(f)
	at += lasts(&f) + 10*second
	g.s.Steps = append(g.s.Steps, scenarios.Step{At: at, Action: "reencrypt", Remote: remote, Expect: 200})
	return at + second
}

// lasts is how long a fault takes at most. Of three nodes that are restarted in turn two may wait ten seconds for the others, at a stop and at a start.
func lasts(f *scenarios.Fault) scenarios.Duration {
	if f.Rolling != "" || f.RotateSecret == scenarios.InTurn {
		return 3*f.For + 40*second
	}
	return f.For
}
