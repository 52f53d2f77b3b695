package invariant

import (
	"net/http"
	"slices"
	"strconv"

	"narad.example/harness/ledger"
)

// NameCounters holds what the source counted against what producers, consumers and the tap saw. Counters end with their node and count what is
// done twice, so that they are judged where nothing happened to the source.
const NameCounters = "counters are true"

// gaugeAge is how old in ms the gauges of a partition may be.
const gaugeAge = 6000

var counters = judge{
	name:    NameCounters,
	promise: "the source counts what happened",
	fails:   "a counter of records, leases or requests differs from what the harness saw",
	needs:   []string{ledger.FactsName, ledger.FaultsName, ledger.OperationsName, ledger.ParentName, ledger.WireName},
	judge: func(s *ledger.Scenario, f *finding) {
		c := &tally{s: s, f: f, nodes: restOf(&s.Facts, "source")}
		if len(c.nodes) > 0 && steady(s) {
			c.records()
			c.leases()
			c.requests()
		}
		f.looked = many(c.looked, "count")
	},
}

// tally compares the metrics of the source at rest.
type tally struct {
	s      *ledger.Scenario
	f      *finding
	nodes  []ledger.Rest
	looked int
}

func (c *tally) within(least, most int64, name, label, value string) {
	c.looked++
	switch got, _ := total(c.nodes, name, label, value); {
	case got < least:
		c.f.breaks(name, "%s{%s} is %d, and the harness saw at least %d", name, value, got, least)
	case got > most:
		c.f.breaks(name, "%s{%s} is %d, and the harness saw at most %d", name, value, got, most)
	}
}

func (c *tally) records() {
	facts := &c.s.Facts
	for _, topic := range facts.Parents {
		if recreated(c.s, topic) || slices.Max(append([]int64{0}, facts.Oldest[topic]...)) > 0 {
			continue
		}
		n := length(heldBy(c.s, topic))
		if slices.ContainsFunc(facts.Children, func(child ledger.Child) bool { return child.Topic == topic }) {
			if !slices.ContainsFunc(facts.Loads, func(l ledger.Stream) bool { return l.Topic == topic }) {
				c.within(n, n, "narad_fanout_committed_total", "child", topic)
			}
		} else {
			c.within(n, n, "narad_messages_produced_total", "topic", topic)
			c.bytes(topic)
		}
		c.within(0, 0, "narad_consumer_dropped_messages", "topic", topic)
		if facts.Virtual && c.nodes[0].At >= facts.Phases.Drained+gaugeAge && !slices.ContainsFunc(facts.Consumed, func(q ledger.Consumed) bool { return q.Topic == topic }) {
			c.within(n, n, queueGauge, "topic", topic)
		}
		for l := range attached(c.s) {
			if l.Parent == topic && !waits(c.s, l) && !slices.ContainsFunc(facts.Links, func(e ledger.Link) bool { return e.Child == l.Child && e.DetachedAt != 0 }) {
				c.passed(l)
			}
		}
	}
}

func (c *tally) bytes(topic string) {
	var least, most int64
	for o := range produced(c.s) {
		if o.Topic == topic && !rejected(o) {
			if most += int64(o.Bytes); o.Outcome == ledger.Acknowledged {
				least += int64(o.Bytes)
			}
		}
	}
	c.within(least, most, "narad_bytes_produced_total", "topic", topic)
}

func (c *tally) passed(l *ledger.Link) {
	var skipped int64
	for partition := range c.nodes[0].Topics[l.Parent] {
		skipped += int64(len(l.Skip[strconv.Itoa(partition)]))
	}
	n := length(owed(c.s, l))
	c.within(n-skipped, n, "narad_fanout_committed_total", "child", l.Child)
	c.within(0, skipped, "narad_fanout_remote_skipped_records_total", "child", l.Child)
}

// leases has an upper bound for a single node in virtual time. Elsewhere an answer may be too late, and a node gives back what it fetched from
// several owners beyond what its consumer asked for.
func (c *tally) leases() {
	for what, name := range map[string]string{ledger.Lent: "narad_messages_consumed_total", ledger.Extended: "narad_ack_extended_total", ledger.Returned: "narad_nack_total"} {
		for _, q := range c.s.Facts.Consumed {
			if recreated(c.s, q.Topic) {
				continue
			}
			least := length(where(c.s.Leases, func(e *ledger.Lease) bool {
				return e.Topic == q.Topic && e.What == what && (what == ledger.Lent || e.Status == http.StatusNoContent)
			}))
			most := ever
			if c.s.Facts.Virtual && c.s.Facts.Sources == 1 && q.Over {
				most = least
			}
			c.within(least, most, name, "topic", q.Topic)
		}
	}
}

// requests wants no more successes than the tap saw, and all of them where nothing could take an answer away.
func (c *tally) requests() {
	s := c.s
	if s.Facts.Fake || !s.Facts.WireRead {
		return
	}
	var n, bytes int64
	for _, r := range accepted(s) {
		n, bytes = n+1, bytes+int64(r.Bytes)
	}
	if !s.Facts.Virtual || len(s.Faults)+len(s.Facts.Asked) > 0 {
		c.within(0, n, "narad_remote_requests_total", "code", "202")
		return
	}
	var all int64
	for i := range s.Wire {
		all += int64(s.Wire[i].Bytes)
	}
	c.within(n, n, "narad_remote_requests_total", "code", "202")
	c.within(bytes, all, "narad_remote_wire_bytes_total", "", "")
}
