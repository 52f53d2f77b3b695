package explore

import (
	"maps"
	"slices"

	"narad.example/scenarios"
)

// change makes a scenario smaller in one place. It reports whether there was anything to change.
type change func(s *scenarios.Scenario) bool

// changes are all single changes to s, the ones that take most away first. Each is applied to a copy of s and to nothing else.
func changes(s *scenarios.Scenario) []change {
	var out []change
	for i := range s.Links {
		out = append(out, func(s *scenarios.Scenario) bool { return withoutLink(s, i) })
	}
	for i := range s.Faults {
		out = append(out, func(s *scenarios.Scenario) bool { return withoutFault(s, i) })
	}
	for i := range s.Steps {
		out = append(out, func(s *scenarios.Scenario) bool { return withoutStep(s, i) })
	}
	if s.Target.Fake != nil {
		for i := range s.Target.Fake.Steps {
			out = append(out, func(s *scenarios.Scenario) bool {
				s.Target.Fake.Steps = slices.Delete(s.Target.Fake.Steps, i, i+1)
				return true
			})
		}
	}
	for _, name := range []string{childTopic, delayedTopic} {
		out = append(out, func(s *scenarios.Scenario) bool { return withoutTopic(s, name) })
	}
	out = append(out, singleTarget, singleSource, withoutConsumers, withoutChurn)
	out = append(out, earlier, shorter, slower, withoutConfig, withoutLimits)
	for i := range s.Links {
		out = append(out, plainerLink(i)...)
	}
	for _, name := range slices.Sorted(maps.Keys(s.Topics)) {
		out = append(out, func(s *scenarios.Scenario) bool {
			t := s.Topics[name]
			changed := set(&t.Partitions, 3)
			s.Topics[name] = t
			for _, st := range s.Steps {
				if st.Partition != nil && name == firstTopic {
					*st.Partition %= 3
				}
			}
			return changed
		})
	}
	for i := range s.Load {
		out = append(out, plainerLoad(i)...)
	}
	for i := range s.Faults {
		out = append(out, plainerFault(i)...)
	}
	if s.Target.Fake != nil {
		for i := range s.Target.Fake.Steps {
			out = append(out, plainerAnswer(i)...)
		}
	}
	return out
}

// set makes a number the smaller one, if it is larger.
func set[T int | scenarios.Duration | scenarios.Rate](field *T, to T) bool {
	was := *field
	*field = min(was, to)
	return *field != was
}

// becomes sets a field, and tells whether that changed it.
func becomes[T comparable](field *T, to T) bool {
	was := *field
	*field = to
	return was != to
}

func withoutLink(s *scenarios.Scenario, i int) bool {
	if len(s.Links) == 1 {
		return false
	}
	gone := s.Links[i]
	s.Links = slices.Delete(s.Links, i, i+1)
	s.Steps = slices.DeleteFunc(s.Steps, func(st scenarios.Step) bool { return st.Link == gone.Child })
	if !slices.ContainsFunc(s.Links, func(l scenarios.Link) bool { return l.Parent == gone.Parent }) {
		withoutTopic(s, gone.Parent)
	}
	return true
}

// withoutTopic takes a topic away with its load, its consumers and its local children.
func withoutTopic(s *scenarios.Scenario, name string) bool {
	_, had := s.Topics[name]
	delete(s.Topics, name)
	s.Load = slices.DeleteFunc(s.Load, func(l scenarios.Traffic) bool { return l.Topic == name })
	s.Consumers = slices.DeleteFunc(s.Consumers, func(c scenarios.Consumers) bool { return c.Topic == name })
	for child, t := range s.Topics {
		if t.Parent == name {
			withoutTopic(s, child)
		}
	}
	return had
}

func withoutConsumers(s *scenarios.Scenario) bool {
	had := len(s.Consumers) > 0
	s.Consumers = []scenarios.Consumers{}
	return had
}

func withoutChurn(s *scenarios.Scenario) bool { return becomes(&s.Churn, nil) }

// A side becomes one node. That is no valid scenario while a fault or a step needs the others.
func singleSource(s *scenarios.Scenario) bool { return set(&s.Source.Nodes, 1) }

func singleTarget(s *scenarios.Scenario) bool { return set(&s.Target.Nodes, 1) }

// withoutFault takes a fault away, and the start that ends it.
func withoutFault(s *scenarios.Scenario, i int) bool {
	gone := s.Faults[i]
	s.Faults = slices.Delete(s.Faults, i, i+1)
	if gone.For == 0 && gone.Start == "" {
		next := slices.IndexFunc(s.Faults[i:], func(f scenarios.Fault) bool { return f.Start == gone.Node() })
		if next >= 0 {
			s.Faults = slices.Delete(s.Faults, i+next, i+next+1)
		}
	}
	return gone.Start == "" // a start goes with its kill only
}

// withoutStep takes a step away with the one that belongs to it: the attach after a detach, the resume after a pause, the good password after the
// other one. A link that
// only a step attached is attached before the load instead.
func withoutStep(s *scenarios.Scenario, i int) bool {
	gone := s.Steps[i]
	s.Steps = slices.Delete(s.Steps, i, i+1)
	pair := map[string]string{"detach": "attach", "pause": "resume", "target_password": "target_password"}[gone.Action]
	if pair != "" {
		next := slices.IndexFunc(s.Steps[i:], func(st scenarios.Step) bool { return st.Action == pair && st.Link == gone.Link })
		if next >= 0 {
			s.Steps = slices.Delete(s.Steps, i+next, i+next+1)
		}
	}
	if gone.Action == "attach" {
		for j := range s.Links {
			if l := &s.Links[j]; l.Child == gone.Link && l.Attach == "step" {
				l.Attach = "before"
				return true
			}
		}
		return false // it belongs to a detach
	}
	if gone.Action == "reencrypt" { // without it the next rotation loses the passwords
		return !slices.ContainsFunc(s.Faults, func(f scenarios.Fault) bool { return f.RotateSecret != "" && f.At > gone.At })
	}
	return gone.To != "recorded" && gone.Action != "resume"
}

// tail is the traffic that stays after the last thing that happens.
const tail = 4 * second

// earlier moves everything that happens to as soon after the start as the first of it may be, so that fewer records go before.
func earlier(s *scenarios.Scenario) bool {
	var times []*scenarios.Duration
	for i := range s.Faults {
		times = append(times, &s.Faults[i].At)
	}
	for i := range s.Steps {
		times = append(times, &s.Steps[i].At)
	}
	if len(times) == 0 {
		return false
	}
	first := *times[0]
	for _, at := range times {
		first = min(first, *at)
	}
	by := first - head
	if by <= 0 {
		return false
	}
	for _, at := range times {
		*at -= by
	}
	return true
}

// head is the traffic before the first thing that happens.
const head = 5 * second

// shorter ends the load soon after the last fault or step.
func shorter(s *scenarios.Scenario) bool {
	end := 8 * second
	for _, f := range s.Faults {
		end = max(end, f.At+lasts(&f)+tail)
	}
	for _, st := range s.Steps {
		end = max(end, st.At+tail)
	}
	changed := false
	for i := range s.Load {
		changed = set(&s.Load[i].For, end) || changed
	}
	return changed
}

func slower(s *scenarios.Scenario) bool {
	changed := false
	for i := range s.Load {
		l := &s.Load[i]
		changed = set(&l.Rate, max(l.Rate/2, 1)) || changed
		l.Batch = min(l.Batch, int(l.Rate))
	}
	return changed
}

func withoutConfig(s *scenarios.Scenario) bool {
	had := len(s.Source.Config) > 0
	s.Source.Config = nil
	return had
}

func withoutLimits(s *scenarios.Scenario) bool {
	plain := scenarios.Limits{RequestTimeoutMS: 5000}
	had := s.Remotes[remote].Limits != plain
	s.Remotes[remote] = scenarios.Remote{Limits: plain}
	return had
}

// on are changes to one part of a scenario.
func on[T any](part func(s *scenarios.Scenario) *T, all ...func(of *T) bool) []change {
	var out []change
	for _, f := range all {
		out = append(out, func(s *scenarios.Scenario) bool { return f(part(s)) })
	}
	return out
}

func plainerLink(i int) []change {
	return on(func(s *scenarios.Scenario) *scenarios.Link { return &s.Links[i] },
		func(l *scenarios.Link) bool { return set(&l.Lanes, 1) },
		func(l *scenarios.Link) bool { return set(&l.Lanes, max(l.Lanes/2, 1)) },
		func(l *scenarios.Link) bool { return set(&l.Lanes, max(l.Lanes-1, 1)) },
		func(l *scenarios.Link) bool { return set(&l.Delay, 0) },
		func(l *scenarios.Link) bool { return l.Attach == "after" && becomes(&l.Attach, "before") },
		func(l *scenarios.Link) bool { return becomes(&l.From, "attach") })
}

func plainerLoad(i int) []change {
	plain := scenarios.Payload{JSON: 100, Size: scenarios.Sizes{Min: 100, Max: 100}}
	return on(func(s *scenarios.Scenario) *scenarios.Traffic { return &s.Load[i] },
		func(l *scenarios.Traffic) bool { return set(&l.Keys, 1) },
		func(l *scenarios.Traffic) bool { return set(&l.Keys, max(l.Keys/2, 1)) },
		func(l *scenarios.Traffic) bool { return becomes(&l.Keyless, 0) },
		func(l *scenarios.Traffic) bool { return becomes(&l.Pinned, 0) },
		func(l *scenarios.Traffic) bool { return becomes(&l.NastyKeys, false) },
		func(l *scenarios.Traffic) bool { return becomes(&l.Payload, plain) },
		func(l *scenarios.Traffic) bool { return !l.NastyKeys && set(&l.Batch, 1) })
}

func plainerFault(i int) []change {
	return on(func(s *scenarios.Scenario) *scenarios.Fault { return &s.Faults[i] },
		func(f *scenarios.Fault) bool { return becomes(&f.Flap, nil) },
		func(f *scenarios.Fault) bool { return becomes(&f.Silent, false) },
		func(f *scenarios.Fault) bool { return becomes(&f.OneWay, false) },
		func(f *scenarios.Fault) bool {
			return f.RotateSecret != "" && becomes(&f.RotateSecret, scenarios.AtOnce)
		},
		missesNo("remotes"), missesNo("users"), missesNo("topics"),
		func(f *scenarios.Fault) bool {
			return f.For > 0 && f.Flap == nil && set(&f.For, max(whole(f.For/2), 2*second))
		},
		func(f *scenarios.Fault) bool {
			return f.Disk != nil && set(&f.Disk.Delay, max(whole(f.Disk.Delay/2), tenth))
		})
}

func missesNo(what string) func(*scenarios.Fault) bool {
	return func(f *scenarios.Fault) bool {
		had := len(f.Misses)
		f.Misses = slices.DeleteFunc(f.Misses, func(m string) bool { return m == what })
		return len(f.Misses) < had
	}
}

func plainerAnswer(i int) []change {
	return on(func(s *scenarios.Scenario) *scenarios.FakeStep { return &s.Target.Fake.Steps[i] },
		func(st *scenarios.FakeStep) bool { return set(&st.Times, 1) },
		func(st *scenarios.FakeStep) bool { return set(&st.With.Delay, 0) },
		func(st *scenarios.FakeStep) bool { return becomes(&st.With.RetryAfter, "") })
}
