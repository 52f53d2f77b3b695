package explore

import (
	"slices"

	"narad.example/scenarios"
)

// Windows are what may happen, one after the other, with quiet between them: each must be seen to land and to heal, and needs traffic before,
// during and after it. What may overlap does so inside one window. Each name stands as often as it is to be drawn.
var (
	ofSchedule = slices.Concat(often("link", 33), often("latency", 12), often("disk", 10), often("node", 19), often("clock", 6), often("both", 9), often("admin", 11))

	everywhere  = slices.Concat(often("link", 3), often("latency", 1), often("node", 3), often("both", 1), often("admin", 2))
	someCluster = []string{"node", "leader", "owner", "majority", "rolling", "transfer"}
	someParted  = []string{"parted", "parted", "paced"}
	sourceOnly  = []string{"move", "way"}
	brokenSim   = []string{"disk", "disk", "clock"}
)

func often(window string, times int) []string { return slices.Repeat([]string{window}, times) }

// fewWindows are those of a schedule.
func (g *generator) fewWindows(calm bool) {
	d := g.dice("windows")
	at := g.first
	count := d.between(1, 3)
	switch {
	case calm:
		count = 0
	case g.fake:
		count = d.between(0, 2)
	}
	for range count {
		at = g.window(d, at, g.windows) + d.tenths(20, 60)
	}
	g.end = max(at+d.tenths(30, 60), 20*second)
	if g.fake {
		g.end = max(g.end, 30*second) // a script wants some dozens of requests
	}
}

// lastQuiet proves that real processes are sound again after the last window.
const lastQuiet = 10 * second

// manyWindows fill a round until its length is reached.
func (g *generator) manyWindows(calm bool) {
	g.end = scenarios.Duration(g.on.Length)
	if calm {
		return
	}
	d := g.dice("windows")
	at := g.first
	for at+2*lastQuiet < g.end {
		at = g.window(d, at, g.kinds()) + d.tenths(60, 120) // what real processes need to be sound again
	}
	g.end = max(at+lastQuiet, g.end)
}

// kinds are the windows that the clusters and the ground of a round allow.
func (g *generator) kinds() []string {
	source, target := g.s.Source.Nodes > 1, g.s.Target.Nodes > 1
	kinds := slices.Clone(everywhere)
	if source || target {
		kinds = append(kinds, someCluster...)
		if g.on.Parted {
			kinds = append(kinds, someParted...)
		}
	}
	switch {
	case source && !g.fake && g.on.Parted:
		kinds = append(kinds, sourceOnly...)
	case source:
		kinds = append(kinds, "move")
	case g.on.Virtual && !target:
		kinds = append(kinds, brokenSim...)
	}
	return kinds
}

// window fills one window from at on and returns its end.
func (g *generator) window(d dice, at scenarios.Duration, kinds []string) scenarios.Duration {
	switch pick(d, kinds...) {
	case "link":
		return g.onLink(d, at)
	case "latency":
		return g.cutInLatency(d, at)
	case "both":
		// A node goes while the link is bad. The link is bad for longer, so that traffic meets it while the node is there.
		g.onLink(d, at)
		link := len(g.s.Faults) - 1
		back := g.takeNode(d, at+d.tenths(20, 30), someNode(d, g.s))
		f := &g.s.Faults[link]
		f.For = max(f.For, back+3*second-at)
		return f.At + f.For + settles(f.Toxic)
	case "admin":
		return g.admin(d, at)
	case "disk":
		return g.onDisk(d, at)
	case "clock":
		return g.onClock(d, at)
	case "leader":
		return g.takeNode(d, at, several(d, g.s)+" leader")
	case "owner":
		return g.takeNode(d, at, owner(d, g.s, several(d, g.s)))
	case "majority":
		return g.majority(d, at, several(d, g.s))
	case "rolling":
		g.fault(scenarios.Fault{At: at, For: second, Rolling: several(d, g.s)})
		return at + 40*second
	case "transfer":
		g.fault(scenarios.Fault{At: at, For: second, Transfer: several(d, g.s) + " leader"})
		return at + 12*second
	case "parted":
		return g.part(d, at, several(d, g.s))
	case "paced":
		return g.pace(d, at, several(d, g.s))
	case "way":
		f := scenarios.Fault{At: at, For: d.tenths(60, 150), Cut: true, Silent: d.percent(50), Carries: "all"}
		f.Between = []string{owner(d, g.s, "source"), "target"}
		g.fault(f)
		return at + f.For + 4*second
	case "move":
		g.move(d, at)
		return at + 8*second
	case "dead": // for longer than the others wait for it
		f := scenarios.Fault{At: at, For: d.tenths(330, 400), Kill: owner(d, g.s, several(d, g.s))}
		g.fault(f)
		return at + f.For + 12*second
	case "phase":
		return threes{g}.hitMove(d, at)
	case "takeover":
		return threes{g}.loseGiver(d, at)
	case "misses":
		return threes{g}.missChanges(d, at)
	case "secret":
		return threes{g}.rotateSecret(d, at)
	}
	return g.takeNode(d, at, someNode(d, g.s))
}

func (g *generator) fault(f scenarios.Fault) { g.s.Faults = append(g.s.Faults, f) }

var between = []string{"source", "target"}

// onLink adds a toxic or a cut.
func (g *generator) onLink(d dice, at scenarios.Duration) scenarios.Duration {
	f := scenarios.Fault{At: at, For: d.tenths(25, 90), Between: between}
	switch {
	case d.percent(25):
		f.Cut = true
		if d.percent(50) {
			f.Flap = flap(d, f.For)
		} else if d.percent(30) {
			f.For = d.tenths(100, 250)
		}
	default:
		f.Toxic = toxic(d)
		if breaks(f.Toxic.Type) && d.percent(60) {
			f.Flap = flap(d, f.For)
		}
	}
	g.fault(f)
	return at + f.For + settles(f.Toxic)
}

// cutInLatency breaks connections again and again inside latency, which keeps uploads on the way so that there is something to hit.
func (g *generator) cutInLatency(d dice, at scenarios.Duration) scenarios.Duration {
	length := d.tenths(25, 90)
	latency := d.millis(20, 200)
	proven := 2*second + whole(20*latency) // the probes that measure the latency must have passed before anything breaks
	slow := scenarios.Fault{
		At: at, For: proven + length + 3*second, Between: between,
		Toxic: &scenarios.Toxic{Type: "latency", Stream: "upstream", Latency: latency},
	}
	g.fault(slow)
	cut := pick(d,
		&scenarios.Toxic{Type: "reset_peer", Stream: stream(d)},
		&scenarios.Toxic{Type: "limit_data", Stream: "upstream", Bytes: scenarios.Size(d.between(2_000, 20_000))})
	g.fault(scenarios.Fault{At: at + proven, For: length, Between: between, Toxic: cut, Flap: flap(d, length)})
	return at + slow.For + settles(slow.Toxic)
}

// settles is how much longer than asked for a toxic holds the link: a fault ends when its probes have crossed the link with the toxic on it, and when
// what the toxic held has gone. The next fault on the link must not meet them.
func settles(t *scenarios.Toxic) scenarios.Duration {
	if t == nil {
		return second
	}
	switch t.Type {
	case "latency":
		return second + whole(8*t.Latency)
	case "bandwidth":
		return 8 * second
	case "slow_close":
		return 2*second + whole(4*t.Delay)
	case "timeout":
		return 2*second + whole(t.Timeout)
	}
	return 2 * second
}

func stream(d dice) string { return pick(d, "upstream", "downstream") }

func breaks(kind string) bool {
	return kind == "reset_peer" || kind == "timeout" || kind == "limit_data"
}

// flap is one that switches a few times within length.
func flap(d dice, length scenarios.Duration) *scenarios.Flap {
	on, off := d.tenths(3, 10), d.tenths(4, 12)
	return &scenarios.Flap{On: min(on, whole(length/3)), Off: min(off, whole(length/3))}
}

func toxic(d dice) *scenarios.Toxic {
	t := &scenarios.Toxic{Type: pick(d, "latency", "bandwidth", "slow_close", "timeout", "reset_peer", "slicer", "limit_data"), Stream: stream(d)}
	switch t.Type {
	case "latency":
		t.Latency = d.millis(50, 1500)
	case "bandwidth":
		t.Rate = scenarios.ByteRate(d.between(8, 64) << 10)
	case "slow_close":
		t.Stream, t.Delay = "downstream", d.millis(200, 2000)
	case "timeout":
		t.Timeout = d.millis(50, 3000)
	case "reset_peer":
		if d.percent(50) {
			t.Timeout = d.millis(10, 500)
		}
	case "slicer":
		t.AverageSize, t.Delay = scenarios.Size(d.between(64, 512)), d.millis(1, 4)
	case "limit_data":
		t.Bytes = scenarios.Size(d.between(1_000, 50_000))
	}
	return t
}
