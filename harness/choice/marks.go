package choice

import (
	"slices"

	"narad.example/harness/invariant"
	"narad.example/scenarios"
)

// ThreeAndThree marks real clusters of three nodes at least on each side.
const ThreeAndThree = "real clusters of three nodes on each side"

// Marks are the things that a scenario meets when it is played, in words: "promise ...", "fault ...", "answer ...", "step ...", "judge ...". What
// real clusters can meet is another mark there than in virtual time.
func Marks(s *scenarios.Scenario, virtual bool) []string {
	var out []string
	add := func(kind, name string) { out = append(out, kind+" "+name) }
	for _, promise := range s.Covers {
		add("promise", promise)
	}
	for i := range s.Faults {
		kind := faultKind(&s.Faults[i])
		add("fault", kind)
		if aim := s.Faults[i].Phase + s.Faults[i].RotateSecret; aim != "" {
			add("aim", aim)
		}
		if !virtual {
			add("fault on real clusters", kind)
		}
	}
	for _, st := range s.Steps {
		add("step", st.Action)
	}
	if f := s.Target.Fake; f != nil {
		for _, st := range f.Steps {
			add("answer", st.Answer)
		}
	}
	for _, check := range invariant.Checks() {
		judges, picky := judged[check.Name]
		if (!picky || judges(s)) && !slices.ContainsFunc(s.Relax, func(r scenarios.Relax) bool { return r.Judge == check.Name }) {
			add("judge", check.Name)
		}
	}
	if !virtual && s.Source.Nodes >= 3 && s.Target.Nodes >= 3 {
		out = append(out, ThreeAndThree)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// faultKind tells what breaks the link from what breaks the way between nodes of one side, and what hits a move from what comes at any time.
func faultKind(f *scenarios.Fault) string {
	kind := f.Kind()
	if f.Parts() || f.Paces() {
		kind += " between nodes"
	}
	if _, waits := f.Meets(); waits {
		kind += " during a move"
	}
	return kind
}

// judged tells, by judge, whether a scenario gives it something to judge that could go wrong. A judge that is not in here always has something.
var judged = map[string]func(*scenarios.Scenario) bool{
	invariant.NameOrder:      keyed,
	invariant.NameDuplicates: breaks,
	invariant.NameResent:     breaks,
	invariant.NameStates:     breaks,
	invariant.NameAudit:      func(s *scenarios.Scenario) bool { return len(s.Steps) > 0 },
	invariant.NameProgress:   func(s *scenarios.Scenario) bool { return len(s.Links) > 1 && breaks(s) },
	invariant.NamePinned:     pins,
	invariant.NameLent:       consumes,
	invariant.NameSettled:    consumes,
	invariant.NameAcked:      consumes,
	invariant.NameEmptied:    consumes,
	invariant.NameFlowing:    consumes,
	invariant.NameAlike:      func(s *scenarios.Scenario) bool { return s.Churn != nil && s.Churn.Roam },
	invariant.NameChurn:      func(s *scenarios.Scenario) bool { return s.Churn != nil && s.Churn.Rounds > 0 },
	invariant.NameChildren:   copies,
	invariant.NameMetrics:    func(s *scenarios.Scenario) bool { return len(s.Expect.Metrics) > 0 },
	invariant.NameLooks:      does("look"),
	invariant.NameLogs:       func(s *scenarios.Scenario) bool { return len(s.Expect.Logs) > 0 },
	invariant.NameAsked:      func(s *scenarios.Scenario) bool { return len(s.Expect.Requests) > 0 },
	invariant.NameProduces:   func(s *scenarios.Scenario) bool { return len(s.Expect.Produces) > 0 },
	invariant.NameSteps:      func(s *scenarios.Scenario) bool { return len(s.Steps) > 0 },
	invariant.NamePaused:     does("pause"),
	invariant.NameCatchUp:    misses,
	invariant.NameAstray:     answers("elsewhere", "302"),
	invariant.NameGate:       answers("429", "503", "401"),
	invariant.NameDispatch:   keyed,
}

func keyed(s *scenarios.Scenario) bool {
	return slices.ContainsFunc(s.Load, func(l scenarios.Traffic) bool { return l.Keys > 0 })
}

func breaks(s *scenarios.Scenario) bool {
	return len(s.Faults) > 0 || s.Target.Fake != nil && len(s.Target.Fake.Steps) > 0
}

func misses(s *scenarios.Scenario) bool {
	return slices.ContainsFunc(s.Faults, func(f scenarios.Fault) bool { return len(f.Misses) > 0 })
}

func pins(s *scenarios.Scenario) bool {
	return slices.ContainsFunc(s.Load, func(l scenarios.Traffic) bool { return l.Pinned > 0 })
}

func consumes(s *scenarios.Scenario) bool { return len(s.Consumers) > 0 }

func copies(s *scenarios.Scenario) bool {
	for _, t := range s.Topics {
		if t.Parent != "" {
			return true
		}
	}
	return false
}

func does(action string) func(*scenarios.Scenario) bool {
	return func(s *scenarios.Scenario) bool {
		return slices.ContainsFunc(s.Steps, func(st scenarios.Step) bool { return st.Action == action })
	}
}

func answers(names ...string) func(*scenarios.Scenario) bool {
	return func(s *scenarios.Scenario) bool {
		return s.Target.Fake != nil && slices.ContainsFunc(s.Target.Fake.Steps, func(st scenarios.FakeStep) bool { return slices.Contains(names, st.Answer) })
	}
}
