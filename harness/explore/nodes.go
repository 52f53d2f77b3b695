package explore

import (
	"fmt"
	"slices"
	"time"

	"narad.example/scenarios"
)

// several is a side of several nodes.
func several(d dice, s *scenarios.Scenario) string {
	switch {
	case s.Source.Nodes == 1:
		return "target"
	case s.Target.Nodes <= 1:
		return "source"
	}
	return pick(d, "source", "target")
}

// someNode is any node of the product's: a fake is none.
func someNode(d dice, s *scenarios.Scenario) string {
	n := d.between(1, s.Source.Nodes+s.Target.Nodes)
	if n <= s.Source.Nodes {
		return fmt.Sprintf("source-%d", n)
	}
	return fmt.Sprintf("target-%d", n-s.Source.Nodes)
}

// owner is the node that owns a partition of the first topic, which has traffic.
func owner(d dice, s *scenarios.Scenario, side string) string {
	return fmt.Sprintf("%s owner of %s/%d", side, firstTopic, d.between(0, s.Topics[firstTopic].Partitions-1))
}

// takeNode takes a node away, and gives it back with time to start in.
func (g *generator) takeNode(d dice, at scenarios.Duration, node string) scenarios.Duration {
	f := scenarios.Fault{At: at, For: d.tenths(g.low, g.high)}
	switch pick(d, g.takes...) {
	case "pause":
		f.For, f.Pause = d.tenths(g.low, 120), node
	case "stop":
		f.Stop = node
	case "kill":
		f.Kill = node
	case "restart":
		f.Restart = node
	default:
		g.fault(scenarios.Fault{At: at, Kill: node})
		f = scenarios.Fault{At: at + f.For, Start: node}
	}
	g.fault(f)
	return f.At + f.For + g.starts
}

// majority kills two of three nodes, so that nobody leads for a while.
func (g *generator) majority(d dice, at scenarios.Duration, side string) scenarios.Duration {
	spared := d.between(1, 3)
	end := at
	for n := 1; n <= 3; n++ {
		if n == spared {
			continue
		}
		f := scenarios.Fault{At: at, For: d.tenths(60, 150), Kill: fmt.Sprintf("%s-%d", side, n)}
		g.fault(f)
		end = max(end, at+f.For)
	}
	return end + 10*second
}

// part cuts one node of a side from its peers.
func (g *generator) part(d dice, at scenarios.Duration, side string) scenarios.Duration {
	f := scenarios.Fault{At: at, For: d.tenths(80, 150), Cut: true, Silent: d.percent(50), OneWay: d.percent(40), Carries: pick(d, "all", "all", "raft", "rpc")}
	f.Between = []string{party(d, side), side}
	if f.OneWay && !f.Silent && f.Carries == "raft" {
		f.Between[0] = side + " leader" // a follower dials nobody
	}
	g.fault(f)
	return at + f.For + 8*second
}

// pace slows what one node of a side says to its peers.
func (g *generator) pace(d dice, at scenarios.Duration, side string) scenarios.Duration {
	f := scenarios.Fault{At: at, For: d.tenths(80, 120), Between: []string{party(d, side), side}}
	switch d.IntN(3) {
	case 0:
		f.Carries, f.Toxic = "raft", &scenarios.Toxic{Type: "latency", Latency: d.millis(50, 150)}
	case 1:
		f.Carries, f.Toxic = "rpc", &scenarios.Toxic{Type: "bandwidth", Rate: scenarios.ByteRate(d.between(16, 64) << 10)}
	default:
		f.Carries, f.Toxic = "all", &scenarios.Toxic{Type: "slicer", AverageSize: 512, Delay: d.millis(20, 100)}
	}
	f.Toxic.Stream = "upstream"
	g.fault(f)
	return at + f.For + 6*second
}

// party is whoever leads a side, or one of its nodes.
func party(d dice, side string) string {
	if d.percent(50) {
		return side + " leader"
	}
	return fmt.Sprintf("%s-%d", side, d.between(1, 3))
}

// aNode is any node, without a throw for a fake.
func aNode(d dice, s *scenarios.Scenario) string {
	if s.Target.Nodes == 0 {
		return sourceNode
	}
	return someNode(d, s)
}

// onDisk breaks the disk of a node. Failed syncs and rotten bits are left out: the first want a start of the node, the second segments of a size
// that a schedule does not reach.
func (g *generator) onDisk(d dice, at scenarios.Duration) scenarios.Duration {
	f := scenarios.Fault{At: at, For: d.tenths(20, 80), Disk: &scenarios.Disk{Node: aNode(d, g.s), Fault: pick(d, "slow_fsync", "full", "power_loss", "torn")}}
	switch f.Disk.Fault {
	case "slow_fsync":
		f.Disk.Files = pick(d, "all", "wal", "partitions")
		if f.Disk.Node == sourceNode && d.percent(20) {
			f.Disk.Files = "cursors" // the target has none
		}
		f.Disk.Delay = d.millis(5, 300)
	case "full":
		f.Disk.Files = pick(d, "all", "partitions")
		f.For = max(f.For, 4*second) // a load within it must meet it
	default:
		// Power takes only what no sync has made safe: syncs are slow around it, so that there is something.
		slow := f
		slow.Disk = &scenarios.Disk{Node: f.Disk.Node, Fault: "slow_fsync", Files: "all", Delay: d.millis(400, 900)}
		slow.For = 4*second + f.For
		g.fault(slow)
		f.At, f.Disk.Files = at+3*second, "all"
		g.fault(f)
		return slow.At + slow.For + 2*second
	}
	g.fault(f)
	return at + f.For + 2*second
}

// onClock moves the wall clock of a node by up to two hours. A delayed link sends what was stamped ahead of time as late as it was stamped, which
// is owed and takes longer than any schedule: the source's clock is moved back then, and only the target's ahead.
func (g *generator) onClock(d dice, at scenarios.Duration) scenarios.Duration {
	f := scenarios.Fault{At: at, For: d.tenths(30, 100), Clock: &scenarios.Clock{Node: aNode(d, g.s)}}
	size := scenarios.Shift(pick(d, 5*time.Second, 20*time.Second, time.Minute, 15*time.Minute, 2*time.Hour))
	if d.percent(50) || (f.Clock.Node == sourceNode && slices.ContainsFunc(g.s.Links, func(l scenarios.Link) bool { return l.Delay > 0 })) {
		size = -size
	}
	f.Clock.Step = size
	if size > 0 && d.percent(30) {
		f.Clock.Step, f.Clock.Drift = 0, scenarios.Shift(d.millis(500, 2000))
		f.For = max(f.For, 6*second) // it must come to more than two seconds to be told from none
	}
	g.fault(f)
	return at + f.For + 2*second
}
