package invariant

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"narad.example/harness/ledger"
)

// NameRest looks at the nodes when nothing is left to do: no gauge says that something waits, is held or is broken, each side has one leader and
// one list of topics, each partition one owner and one cursor for each child, and what is gone has no gauge.
const NameRest = "at rest"

var atRest = judge{
	name:    NameRest,
	promise: "after the healing every gauge and state comes back to rest",
	fails:   "a gauge shows work or trouble when there is none, or nodes disagree about their topics",
	needs:   []string{ledger.FactsName, ledger.FaultsName},
	judge: func(s *ledger.Scenario, f *finding) {
		for _, what := range Restless(&s.Facts) {
			f.breaks(what, "%s", what)
		}
		if failed, _ := total(s.Facts.Rest, "narad_ingress_wal_failed", "", ""); failed > 0 && !broke(s, "full", "fsync_error") { // that lasts until a start
			f.breaks("ingress", "%s took no records, although no disk was broken", many(int(failed), "node"))
		}
		f.looked = many(len(s.Facts.Rest), "node")
	},
}

// Gauges that are 0 at rest: always, unless a link is meant to wait, and once the consumers are done.
var (
	nodeGauges = []string{
		"narad_ingress_dispatch_backlog_records", "narad_moves_blocked", "narad_decommission_blocked",
		"narad_moves_inflight", "narad_member_heartbeat_failures", "narad_schema_validations_in_flight", "narad_auth_verify_queued",
	}
	linkGauges  = []string{lagGauge, "narad_fanout_due_lag_seconds", "narad_fanout_remote_lag_seconds", "narad_remote_held_bytes", gateGauge}
	queueGauges = []string{"narad_inflight_size", "narad_acked_ahead_size", queueGauge, "narad_oldest_unconsumed_message_age_seconds"}
)

const (
	lagGauge   = "narad_fanout_lag_messages"
	gateGauge  = "narad_remote_gate_backoff_seconds"
	queueGauge = "narad_consumer_lag_messages"
)

// ReadAtRest are the metrics that judges want in Facts.Rest, beside those of every sample.
func ReadAtRest() []string {
	return slices.Concat(nodeGauges, queueGauges, []string{
		"narad_raft_has_leader", "narad_raft_state", "narad_topics_total", "narad_partitions_total", "narad_consumer_dropped_messages",
		"narad_messages_produced_total", "narad_bytes_produced_total", "narad_messages_consumed_total", "narad_ack_extended_total", "narad_nack_total",
	})
}

// Restless says what is not at rest in Facts.Rest. The harness looks again until nothing is, or for as long as nodes may take.
func Restless(facts *ledger.Facts) (out []string) {
	for i := range facts.Rest {
		r := &facts.Rest[i]
		for _, series := range slices.Sorted(maps.Keys(r.Metrics)) {
			if why := stirs(facts, r, series); why != "" {
				out = append(out, fmt.Sprintf("%s shows %s %v, %s", r.Node, series, r.Metrics[series], why))
			}
		}
	}
	for _, side := range []string{"source", "target"} {
		out = append(out, disagree(side, restOf(facts, side))...)
	}
	source := restOf(facts, "source")
	cursors := func(parent, child string) {
		if _, n := total(source, lagGauge, "child", child); len(source) > 0 && n != source[0].Topics[parent] {
			out = append(out, fmt.Sprintf("%s has %s for the %d partitions of %s", child, many(n, "cursor"), source[0].Topics[parent], parent))
		}
	}
	for l := range where(facts.Links, func(l *ledger.Link) bool { return l.DetachedAt == 0 }) {
		cursors(l.Parent, l.Child)
	}
	for _, c := range facts.Children {
		cursors(c.Parent, c.Topic)
	}
	return out
}

// stirs says why a series is not at rest, "" when it is.
func stirs(facts *ledger.Facts, r *ledger.Rest, series string) string {
	name, _, _ := strings.Cut(series, "{")
	value, topic := r.Metrics[series], cmp.Or(labelOf(series, "child"), labelOf(series, "topic"))
	_, listed := r.Topics[topic]
	ofLink := slices.Contains(linkGauges, name) || name == "narad_fanout_remote_state"
	switch {
	case (ofLink || slices.Contains(queueGauges, name)) && topic != "" && !listed:
		return "although " + topic + " is gone"
	case name == "narad_raft_has_leader" && value != 1:
		return "although all nodes run"
	case name == "narad_topics_total" && int(value) != len(r.Topics):
		return fmt.Sprintf("and lists %d", len(r.Topics))
	case value == 0:
	case slices.Contains(nodeGauges, name):
		return "although nothing is left to do"
	case !strings.HasPrefix(r.Node, "source-"):
	case slices.Contains(queueGauges, name) && allAcked(facts, r, topic):
		return "although every record is acked"
	case !sends(facts, labelOf(series, "remote")):
	case ofLink && labelOf(series, "state") != running, name == "narad_remote_credential_state" && labelOf(series, "state") != "ready":
		return "although everything has arrived"
	}
	return ""
}

// sends tells whether no link is meant to wait, and one uses the remote if one is named: nothing opens the gate of a remote without links.
func sends(facts *ledger.Facts, remote string) bool {
	return len(facts.Expect.Waits) == 0 &&
		(remote == "" || slices.ContainsFunc(facts.Links, func(l ledger.Link) bool { return l.Remote == remote && l.DetachedAt == 0 }))
}

// allAcked tells whether consumers have emptied a topic, or every topic when none is named.
func allAcked(facts *ledger.Facts, r *ledger.Rest, topic string) bool {
	for name, partitions := range r.Topics {
		if partitions > 0 && (topic == "" || topic == name) && !slices.ContainsFunc(facts.Consumed, func(c ledger.Consumed) bool { return c.Topic == name && c.Over }) {
			return false
		}
	}
	return true
}

// disagree says where the nodes of a side are not one cluster.
func disagree(side string, nodes []ledger.Rest) (out []string) {
	if len(nodes) == 0 {
		return nil
	}
	for _, r := range nodes[1:] {
		if !maps.Equal(r.Topics, nodes[0].Topics) {
			out = append(out, fmt.Sprintf("%s lists the topics %v, %s lists %v", nodes[0].Node, nodes[0].Topics, r.Node, r.Topics))
		}
	}
	if leaders, _ := total(nodes, "narad_raft_state", "state", "leader"); leaders != 1 {
		out = append(out, fmt.Sprintf("the %s has %d leaders", side, leaders))
	}
	var partitions int64
	for _, n := range nodes[0].Topics {
		partitions += int64(n)
	}
	if owned, _ := total(nodes, "narad_partitions_total", "", ""); owned != partitions {
		out = append(out, fmt.Sprintf("the nodes of the %s own %d partitions, its topics have %d", side, owned, partitions))
	}
	return out
}

func restOf(facts *ledger.Facts, side string) []ledger.Rest {
	return slices.DeleteFunc(slices.Clone(facts.Rest), func(r ledger.Rest) bool { return !strings.HasPrefix(r.Node, side+"-") })
}

// total sums a metric over nodes, of the series with a label's value if one is named, and tells how many series those are.
func total(nodes []ledger.Rest, name, label, value string) (sum int64, n int) {
	for _, r := range nodes {
		for series, v := range r.Metrics {
			if isSeries(series, name, label, value) {
				sum, n = sum+int64(v), n+1
			}
		}
	}
	return sum, n
}

// labelOf is the value of a label of a series, "" when it has none.
func labelOf(series, label string) string {
	_, rest, _ := strings.Cut(series, label+`="`)
	value, _, _ := strings.Cut(rest, `"`)
	return value
}
