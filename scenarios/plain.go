package scenarios

import (
	"maps"
	"slices"
	"strings"
	"time"
)

// Churn has a topic of the source come, change and go beside the load, with a child and a user of its own, so many times.
type Churn struct {
	Rounds int  `yaml:"rounds"`
	Roam   bool `yaml:"roam,omitempty"` // each request goes to the next node, right after the answer before it
}

// ChurnPrefix begins the names of the churn's topics and users.
const ChurnPrefix = "churn-"

// What a scenario gets without asking for it.
const (
	plainRounds  = 3
	plainShare   = Percent(5) // of the records are keyless, and as many pinned
	plainKeys    = 20         // a load with fewer keys means to meet certain partitions or lanes
	plainRecords = 5000       // beyond which two more copies of each take too long to read back
	plainDelay   = Duration(2 * time.Second)
)

// fillConsumers gives each linked topic of a plain scenario consumers, but where a link begins with what they have not acked.
func fillConsumers(s *Scenario) {
	s.Consumers = []Consumers{}
	if s.Cell != nil {
		return
	}
	for _, l := range s.Links {
		if l.From != "unconsumed" && !slices.ContainsFunc(s.Consumers, func(c Consumers) bool { return c.Topic == l.Parent }) {
			s.Consumers = append(s.Consumers, Consumers{Topic: l.Parent})
		}
	}
}

// enrich has the broker used as people do, in a sound file that has no matrix and says nothing of consumers. Each part is left out where it would
// change what the file is about.
func enrich(s *Scenario) {
	if len(s.Source.Older) > 0 || s.Source.Config["topic"] != nil || countsAllTopics(s) {
		return
	}
	if slices.ContainsFunc(s.Steps, func(st Step) bool { return Moves(st.Action) }) {
		return // more partitions would be more to move
	}
	if slices.ContainsFunc(s.Faults, func(f Fault) bool { return f.Disk != nil && f.Disk.Fault != "power_loss" }) {
		return // the fault would meet other files than it means
	}
	if s.Churn == nil && namedLike(s, ChurnPrefix) == "" {
		s.Churn = &Churn{Rounds: plainRounds}
	}
	if len(s.Links) > 0 && !particular(s) {
		vary(s, s.Links[0].Parent)
	}
}

// countsAllTopics tells whether a scenario expects log lines or metrics to which one more topic may add.
func countsAllTopics(s *Scenario) bool {
	names := slices.Collect(maps.Keys(s.Expect.Metrics))
	for i := range s.Steps {
		names = slices.AppendSeq(names, maps.Keys(s.Steps[i].Shows))
	}
	ofAll := func(name string) bool {
		return strings.HasPrefix(name, "partitions_") || strings.HasPrefix(name, "narad_") && !strings.Contains(name, "_remote")
	}
	return slices.ContainsFunc(names, ofAll) || slices.ContainsFunc(s.Expect.Logs, func(l LogLines) bool { return !strings.HasPrefix(l.Message, "remote") })
}

// particular tells whether a scenario counts or aims at something that other records or more cursors would change.
func particular(s *Scenario) bool {
	return s.Target.Fake != nil || len(s.Steps)+len(s.Relax)+len(s.Expect.Logs)+len(s.Expect.Requests) > 0 ||
		slices.ContainsFunc(s.Faults, func(f Fault) bool { return f.Clock != nil })
}

// vary gives a topic keyless and pinned records, a local child and a delayed one.
func vary(s *Scenario, topic string) {
	records := 0
	for i := range s.Load {
		l := &s.Load[i]
		if l.Topic == topic && l.Keys >= plainKeys && l.Keyless+l.Pinned == 0 {
			l.Keyless, l.Pinned = plainShare, plainShare
		}
		if records += max(l.Count, int(l.Rate)*int(l.For.D().Seconds())); l.Count == 0 && l.Rate == 0 {
			records += plainRecords + 1
		}
	}
	if t, known := s.Topics[topic]; known && len(s.Topics) == 1 && t.Retention == 0 && records <= plainRecords && namedLike(s, "local-") == "" {
		s.Topics["local-child"] = Topic{Partitions: t.Partitions, Parent: topic}
		s.Topics["local-delayed"] = Topic{Partitions: 6, Parent: topic, Delay: plainDelay}
	}
}

// namedLike is a topic or link whose name begins so, "" when there is none.
func namedLike(s *Scenario, prefix string) string {
	for name := range s.Topics {
		if strings.HasPrefix(strings.ToLower(name), prefix) {
			return name
		}
	}
	for _, l := range s.Links {
		if strings.HasPrefix(strings.ToLower(l.Child), prefix) {
			return l.Child
		}
	}
	return ""
}

func (c *checker) churn() {
	switch churn, taken := c.s.Churn, namedLike(c.s, ChurnPrefix); {
	case churn == nil:
	case churn.Rounds < 0 || churn.Rounds > 100:
		c.say("churn.rounds", "allowed: 0 to 100")
	case churn.Rounds > 0 && taken != "":
		c.say("churn", "names its topics %s1 and so on: rename %s", ChurnPrefix, taken)
	}
}
