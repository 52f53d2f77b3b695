package explore

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"narad.example/harness/run"
	"narad.example/scenarios"
)

// covers: failures-replay
func TestEverySeedGivesAValidScheduleAndTheSameTwice(t *testing.T) {
	seen := map[string]bool{}
	for seed := range uint64(2001) {
		number := 1 + int(seed%50)
		s := validAndTheSameTwice(t, seen, func() *scenarios.Scenario { return Schedule(seed, number) })
		if _, calm := s.Topics[quietTopic]; !calm {
			end := owesOnlyWhatIsOwed(t, s, 3*second)
			require.GreaterOrEqual(t, end, 20*second)
			require.LessOrEqual(t, end, map[int]scenarios.Duration{1: 4 * minute, 3: 9 * minute}[s.Source.Nodes])
		}
	}
}

func grounds() []Ground {
	return []Ground{
		{Parted: true, Length: 2 * time.Minute}, {Parted: true, Length: ShortestRound}, {Length: LongestRound},
		{Virtual: true, Parted: true, Length: 3 * time.Minute},
	}
}

// covers: soak-for-hours
func TestEverySeedGivesAValidRoundAndTheSameTwice(t *testing.T) {
	seen := map[string]bool{}
	for seed := range uint64(240) {
		number, on := 1+int(seed%60), grounds()[seed%4]
		roundKeepsToItsGround(t, validAndTheSameTwice(t, seen, func() *scenarios.Scenario { return Round(seed, number, on) }), on)
	}
}

// validAndTheSameTwice wants a scenario that no other seed gave, and that has every default filled.
func validAndTheSameTwice(t *testing.T, seen map[string]bool, roll func() *scenarios.Scenario) *scenarios.Scenario {
	t.Helper()
	s := roll()
	require.Equal(t, s, roll())
	text, err := scenarios.Marshal(s)
	require.NoError(t, err)
	read, err := scenarios.Parse("x.yaml", text)
	require.NoError(t, err, "%s\n%s", s.Name, text)
	_, err = run.Script(read)
	require.NoError(t, err, "%s\n%s", s.Name, text)
	again, err := scenarios.Marshal(read)
	require.NoError(t, err)
	require.Equal(t, string(text), string(again), s.Name)
	require.False(t, seen[string(text)], "two are the same: %s", s.Name)
	seen[string(text)] = true
	return s
}

// owesOnlyWhatIsOwed holds what makes a scenario able to pass, with so much traffic after the last fault, and returns how long the load lasts.
func owesOnlyWhatIsOwed(t *testing.T, s *scenarios.Scenario, after scenarios.Duration) (end scenarios.Duration) {
	t.Helper()
	for _, l := range s.Load {
		end = max(end, l.For)
		if len(s.Faults) > 0 {
			require.GreaterOrEqual(t, int(l.Rate), 8, "traffic within every second of a fault")
		}
		require.LessOrEqual(t, l.Batch, int(l.Rate), "a request within every second")
	}
	down := map[string]bool{}
	for _, f := range s.Faults {
		require.GreaterOrEqual(t, f.At, 5*second, "traffic before the first fault")
		require.LessOrEqual(t, f.At+f.For+after, end, "traffic after the last fault")
		switch {
		case f.Start != "":
			down[f.Start] = false
		case f.For == 0:
			down[f.Node()] = true
		}
	}
	for node, is := range down {
		require.False(t, is, "%s comes back", node)
	}
	for _, st := range s.Steps {
		require.LessOrEqual(t, st.At+3*second, end)
		for _, f := range s.Faults {
			shut := st.Action == "target_password" && st.To == "recorded" && f.At > st.At && f.At < st.At+gateShut
			require.False(t, shut, "%s at %s meets no traffic: the gate was closed at %s", f.Kind(), f.At, st.At)
		}
	}
	return end
}

func roundKeepsToItsGround(t *testing.T, s *scenarios.Scenario, on Ground) {
	t.Helper()
	require.Equal(t, on.Virtual, s.Backends != nil, "what is made for real clusters may be played anywhere")
	records := 0
	for _, l := range s.Load {
		records += int(l.Rate) * int(l.For/second)
	}
	require.LessOrEqual(t, records, 2*mostRecords)
	end := time.Duration(owesOnlyWhatIsOwed(t, s, 5*second))
	require.GreaterOrEqual(t, end, on.Length)
	require.LessOrEqual(t, end, on.Length+5*time.Minute, "a script and an open window alone make it longer")
	for _, f := range s.Faults {
		require.True(t, on.Parted || !f.Parts() && !f.Paces(), f.Name())
		require.True(t, on.Virtual || f.Disk == nil && f.Clock == nil, f.Name())
	}
}

// kindsOf are the kinds of things that scenarios have in them.
func kindsOf(many int, roll func(number int) *scenarios.Scenario) map[string]bool {
	seen := map[string]bool{}
	for n := range many {
		s := roll(n)
		seen[map[bool]string{true: "fake", false: "real"}[s.Target.Fake != nil]] = true
		seen["trouble that lasts"] = seen["trouble that lasts"] || len(s.Expect.Waits) > 0
		for _, f := range s.Faults {
			seen["fault "+f.Kind()] = true
			for _, aim := range append([]string{f.Phase, f.RotateSecret}, f.Misses...) {
				seen["aim "+aim] = true
			}
			_, found := scenarios.Alias(f.Node())
			for kind, is := range map[string]bool{"flap": f.Flap != nil, "parts": f.Parts(), "paces": f.Paces(), "found": found} {
				seen[kind] = seen[kind] || is
			}
		}
		for kind, is := range map[string]bool{"churn": s.Churn != nil, "consumers": len(s.Consumers) > 0, "pinned": s.Load[0].Pinned > 0, "keyless": s.Load[0].Keyless > 0} {
			seen[kind] = seen[kind] || is
		}
		for _, st := range s.Steps {
			seen["step "+st.Action] = true
		}
		for name, topic := range s.Topics {
			seen["topic "+name] = true
			seen["many partitions"] = seen["many partitions"] || topic.Partitions > 30
		}
		for _, l := range s.Links {
			seen["from "+l.From], seen["attach "+l.Attach] = true, true
		}
		if s.Target.Fake != nil {
			for _, st := range s.Target.Fake.Steps {
				seen["answer "+st.Answer] = true
			}
		}
	}
	return seen
}

// TestAllKindsAreMade wants every kind of thing that the generator can do within a thousand schedules, and some hundred rounds.
func TestAllKindsAreMade(t *testing.T) {
	prefixed := func(prefix string, names ...string) (out []string) {
		for _, n := range names {
			out = append(out, prefix+n)
		}
		return out
	}
	both := slices.Concat(
		[]string{"flap", "fake", "real"}, prefixed("from ", "attach", "unconsumed", "earliest"), prefixed("attach ", "before", "after", "step"), prefixed("answer ", soft...), prefixed("answer ", hard...),
		prefixed("fault ", "latency", "bandwidth", "slow_close", "timeout", "reset_peer", "slicer", "limit_data", "cut", "kill", "stop", "pause", "clock", "slow_fsync", "full", "power_loss", "torn"),
		prefixed("step ", "attach", "detach", "pause", "resume", "skip", "set_limits", "target_password", "rotate_password"))
	schedules := kindsOf(1000, func(n int) *scenarios.Scenario { return Schedule(7, n) })
	for _, w := range slices.Concat(both, []string{"fault start", "many partitions", "trouble that lasts", "topic " + quietTopic, "topic " + troubledTopic}, prefixed("answer ", lasting...)) {
		require.True(t, schedules[w], "a schedule with %s", w)
	}
	clusters := kindsOf(100, func(n int) *scenarios.Scenario {
		s := Schedule(7, n*ClustersEvery)
		require.Equal(t, []int{3, 3}, []int{s.Source.Nodes, s.Target.Nodes})
		return s
	})
	for _, w := range slices.Concat(
		[]string{"consumers", "churn", "pinned", "keyless", "parts", "paces", "step move", "step reencrypt"}, prefixed("topic ", childTopic, delayedTopic),
		prefixed("aim ", "copying", "frozen", "handing_over", "remotes", "users", "topics", "at_once", "in_turn"),
	) {
		require.True(t, clusters[w], "clusters with %s", w)
	}
	rounds := kindsOf(400, func(n int) *scenarios.Scenario { return Round(7, n, grounds()[3]) })
	for _, w := range append(both, "parts", "paces", "found", "fault restart", "fault rolling", "fault transfer", "step move") {
		require.True(t, rounds[w], "a round with %s", w)
	}
}
