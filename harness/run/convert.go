package run

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"narad.example/fakes"
	"narad.example/harness/cluster"
	"narad.example/harness/ledger"
	"narad.example/harness/workload"
	"narad.example/narad/wire"
	"narad.example/scenarios"
)

// Script is the fake's script of a scenario, nil when its target is real. It returns an error for what the language cannot check.
func Script(s *scenarios.Scenario) (*fakes.Script, error) {
	f := s.Target.Fake
	if f == nil {
		return nil, nil // no fake is an answer of its own
	}
	out := &fakes.Script{}
	for _, topic := range targetTopics(s) {
		out.Topics = append(out.Topics, fakes.ScriptTopic{Name: topic.name, Partitions: topic.Partitions})
	}
	for _, st := range f.Steps {
		times := st.Times
		if st.Always {
			times = fakes.Always
		}
		out.Steps = append(out.Steps, fakes.Step{
			Name: st.Name, Times: times,
			When: fakes.When{Route: st.When.Route, Nth: st.When.Nth, Topic: st.When.Topic, Credential: st.When.Credential, Record: st.When.Record},
			Answer: fakes.Reply{
				Name: st.Answer, Status: st.With.Status, RetryAfter: st.With.RetryAfter, Index: st.With.Index,
				DelayMS: st.With.Delay.D().Milliseconds(), Bytes: int(st.With.Bytes), Headers: st.With.Headers,
			},
		})
	}
	return out, out.Check()
}

type targetTopic struct {
	name string
	scenarios.Topic
}

// farSide is how a topic of the source is made on the target: as it is, but no child, and with the retention that the target gives by itself.
func farSide(t scenarios.Topic) scenarios.Topic {
	t.Retention, t.Parent, t.Delay = 0, "", 0
	return t
}

// topicBody makes a topic.
func topicBody(name string, t scenarios.Topic) wire.CreateTopic {
	body := wire.CreateTopic{
		Name: name, Partitions: t.Partitions, Schema: schemaBody(t.Schema), VisibilityTimeoutMS: t.Lease.D().Milliseconds(),
		Parent: t.Parent, FanoutDelayMS: t.Delay.D().Milliseconds(),
	}
	if t.Retention > 0 {
		ms := t.Retention.D().Milliseconds()
		body.RetentionMS = &ms
	}
	return body
}

// schemaBody is nil for none.
func schemaBody(s map[string]any) json.RawMessage {
	if s == nil {
		return nil
	}
	raw, _ := json.Marshal(s) // Load has done so before
	return raw
}

// targetTopics are the topics that the links need on the target.
func targetTopics(s *scenarios.Scenario) []targetTopic {
	var out []targetTopic
	for _, l := range s.Links {
		if !slices.ContainsFunc(out, func(t targetTopic) bool { return t.name == l.Topic }) {
			out = append(out, targetTopic{l.Topic, farSide(s.Topics[l.Parent])})
		}
	}
	return out
}

func loads(s *scenarios.Scenario) []workload.Load {
	var out []workload.Load
	for _, l := range s.Load {
		out = append(out, workload.Load{
			Name: l.Name, Topic: l.Topic, At: l.At.D(), Rate: int(l.Rate), Every: l.Every.D(), For: l.For.D(), Count: l.Count, Keys: l.Keys, NastyKeys: l.NastyKeys,
			JSON: int(l.Payload.JSON), Text: int(l.Payload.Text), MinSize: int(l.Payload.Size.Min), MaxSize: int(l.Payload.Size.Max), Batch: l.Batch,
			Keyless: int(l.Keyless), Pinned: int(l.Pinned), Partitions: s.Topics[l.Topic].Partitions,
		})
	}
	return out
}

// childrenOf are the local children.
func childrenOf(s *scenarios.Scenario) (out []ledger.Child) {
	for _, name := range slices.Sorted(maps.Keys(s.Topics)) {
		if t := s.Topics[name]; t.Parent != "" {
			out = append(out, ledger.Child{Topic: name, Parent: t.Parent, DelayMS: t.Delay.D().Milliseconds()})
		}
	}
	return out
}

// planned is what the loads are to send, for the judges.
func planned(s *scenarios.Scenario) (out []ledger.Stream) {
	for _, l := range loads(s) {
		out = append(out, ledger.Stream{
			Name: l.Name, Topic: l.Topic, At: l.At.Milliseconds(), Until: l.Ends().Milliseconds(), Planned: int64(l.Planned()),
		})
	}
	return out
}

func sides(s *scenarios.Scenario) (source, target cluster.Side) {
	return cluster.Side{Nodes: s.Source.Nodes, Spares: s.Source.Spares, Older: s.Source.Older, Release: s.Source.Release, Config: s.Source.Config},
		cluster.Side{Nodes: s.Target.Nodes, Older: s.Target.Older, Release: s.Target.Release, Config: s.Target.Config}
}

// factsOf are the facts that stand before anything has happened.
func factsOf(s *scenarios.Scenario, o *Options) ledger.Facts {
	f := ledger.Facts{
		Scenario: s.Name, Backend: o.Backend.Name(), Virtual: o.Virtual, Fake: s.Target.Fake != nil, Sources: s.Source.Nodes, TargetNodes: s.Target.Nodes, Links: []ledger.Link{},
		Expect: expectation(s), Loads: planned(s), Children: childrenOf(s), File: s.File, Lines: o.Lines, Asked: map[string]string{},
	}
	if f.Lines == nil {
		f.Lines = Lines(s)
	}
	for _, st := range s.Steps {
		if at := st.At.D().Milliseconds(); scenarios.Moves(st.Action) && (f.MovesFrom == nil || at < *f.MovesFrom) {
			f.MovesFrom = &at
		}
	}
	for _, r := range s.Relax {
		f.Relax = append(f.Relax, ledger.Relax{Judge: r.Judge, Reason: r.Reason})
	}
	return f
}

func expectation(s *scenarios.Scenario) ledger.Expect {
	out := ledger.Expect{States: s.Expect.States, Never: s.Expect.Never, Metrics: s.Expect.Metrics, Waits: s.Expect.Waits}
	for _, l := range s.Expect.Logs {
		out.Logs = append(out.Logs, ledger.LogLines{
			Message: l.Message, Level: l.Level, On: l.On, With: l.With, From: l.From.D().Milliseconds(), Until: l.Until.D().Milliseconds(), Is: l.Is,
		})
	}
	for _, r := range s.Expect.Requests {
		out.Requests = append(out.Requests, ledger.Asked{
			Route: r.Route, Status: r.Status, Outcome: r.Outcome, Answer: r.Answer, Topic: r.Topic, Records: r.Records, Bytes: r.Bytes, From: r.From.D().Milliseconds(), Until: r.Until.D().Milliseconds(),
			Is: r.Is,
		})
	}
	for _, r := range s.Expect.Produces {
		out.Produces = append(out.Produces, ledger.Produced{
			Status: r.Status, On: r.On, From: r.From.D().Milliseconds(), Until: r.Until.D().Milliseconds(), Is: r.Is,
		})
	}
	out.Shapes, out.Inconclusive = shapesOf(s), s.Expect.Inconclusive
	return out
}

// shapesOf are the shapes of which the loads make dozens, so that a run without one of them is no chance.
func shapesOf(s *scenarios.Scenario) []string {
	const dozens = 36
	expected := map[string]float64{}
	for i, l := range loads(s) {
		records, share := float64(l.Planned())/100, s.Load[i].Payload
		expected[workload.ShapeJSON] += records * float64(share.JSON)
		expected[workload.ShapeText] += records * float64(share.Text)
		expected[workload.ShapeBinary] += records * float64(share.Binary)
	}
	var out []string
	for _, shape := range slices.Sorted(maps.Keys(expected)) {
		if expected[shape] >= dozens {
			out = append(out, shape)
		}
	}
	return out
}

// firstWords cuts a text for a message.
func firstWords(text string) string { return cmp.Or(text[:min(len(text), 200)], "no text") }

// Lines are the lines of the scenario's file at which its expectations stand, by field. It is empty for a scenario that was read from another file than it
// names, as in a worker: who read the original says them in Options.
func Lines(s *scenarios.Scenario) map[string]int {
	lines := map[string]int{}
	note := func(field string) {
		if line := s.Line(field); line > 0 {
			lines[field] = line
		}
	}
	e := &s.Expect
	for child := range e.States {
		note(ledger.FieldStates + child)
	}
	for child := range e.Never {
		note(ledger.FieldNever + child)
	}
	for name := range e.Metrics {
		note(ledger.FieldMetrics + name)
	}
	for list, n := range map[string]int{ledger.FieldLogs: len(e.Logs), ledger.FieldRequests: len(e.Requests), ledger.FieldProduces: len(e.Produces)} {
		for i := range n {
			note(fmt.Sprintf("%s[%d]", list, i))
		}
	}
	for i := range s.Steps {
		note(stepField(i))
		for member := range s.Steps[i].Shows {
			note(stepField(i) + ".shows." + member)
		}
	}
	return lines
}

func stepField(i int) string { return fmt.Sprintf("steps[%d]", i) }
