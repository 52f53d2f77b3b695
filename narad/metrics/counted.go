package metrics

import (
	"slices"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"
)

// Outcome is how a consume ended.
type Outcome int

// The outcomes of a consume.
const (
	Hit       Outcome = iota // with records
	Timeout                  // without, after its wait
	NoWait                   // without, at once, as it asked
	Cancelled                // its client left
	Failed
)

var (
	outcomes   = [...]string{Hit: `outcome="hit",`, Timeout: `outcome="timeout",`, NoWait: `outcome="no_wait",`, Cancelled: `outcome="cancelled",`, Failed: `outcome="error",`}
	rejections = [...]string{"schema", "delayed_child", "remote_child"}
)

// Topic is what is counted for one incarnation of a topic.
type Topic struct {
	Extended, Nacked, Empty atomic.Int64
	Consumes                [len(outcomes)]Times // by Outcome
	rejected                [len(rejections)]atomic.Int64

	id, name, labels string
	parts            atomic.Pointer[parts]
}

// Reject counts a produce that was refused for the reason schema, delayed_child or remote_child.
func (t *Topic) Reject(reason string) {
	if i := slices.Index(rejections[:], reason); i >= 0 {
		t.rejected[i].Add(1)
	}
}

// Partition is what is counted for one partition: what was produced by the node that accepted it, the rest by the owner.
type Partition struct {
	Produced, ProducedBytes atomic.Int64
	Consumed, ConsumedBytes atomic.Int64
	Dropped                 atomic.Int64 // expired without an ack
	Expired, ExpiredBytes   atomic.Int64
	FlushedBytes            atomic.Int64
	Flushes, Fsyncs         Times

	index, topic string // its labels
	owned        atomic.Bool
}

// Child is what is counted for the cursors of one child.
type Child struct {
	Committed, Dropped, Rereads, CheckFailures, Skipped prometheus.Counter
}

// counted is a metric of each T.
type counted[T any] struct {
	Family
	write func(out text, name string, of *T)
}

var ofTopics = []counted[Topic]{
	topicCount("ack_extended_total", "Leases renewed.", func(t *Topic) *atomic.Int64 { return &t.Extended }),
	topicCount("nack_total", "Leases given back.", func(t *Topic) *atomic.Int64 { return &t.Nacked }),
	topicCount("consume_empty_total", "Consumes that were answered without a record.", func(t *Topic) *atomic.Int64 { return &t.Empty }),
	{newFamily("consume_wait_seconds", histogram, "Time of a consume by how it ended.", "topic", "outcome"), func(out text, name string, t *Topic) {
		for i, outcome := range outcomes {
			out.times(name, &t.Consumes[i], outcome, t.labels)
		}
	}},
	{newFamily("produce_rejections_total", counter, "Produces refused.", "topic", "reason"), func(out text, name string, t *Topic) {
		for i, reason := range rejections {
			if t.rejected[i].Load() > 0 {
				out.count(name, &t.rejected[i], `reason="`, reason, `",`, t.labels)
			}
		}
	}},
}

// ofPartitions begins with the ofAnyNode metrics that a node has for partitions of other nodes too.
var ofPartitions = []counted[Partition]{
	partitionCount("messages_produced_total", "Records that this node accepted, once committed.", func(p *Partition) int64 { return p.Produced.Load() }),
	partitionCount("bytes_produced_total", "Payload bytes of those records.", func(p *Partition) int64 { return p.ProducedBytes.Load() }),
	partitionCount("messages_consumed_total", "Records leased to consumers.", func(p *Partition) int64 { return p.Consumed.Load() }),
	partitionCount("bytes_consumed_total", "Key and payload bytes leased to consumers.", func(p *Partition) int64 { return p.ConsumedBytes.Load() }),
	partitionCount("consumer_dropped_messages", "Records that retention took before they were acked.", func(p *Partition) int64 { return p.Dropped.Load() }),
	partitionCount("consumer_corrupt_skipped_total", "Always 0: consumers wait at a damaged record, see errors_total.", func(*Partition) int64 { return 0 }),
	partitionCount("storage_flush_bytes_total", "Bytes written to the log.", func(p *Partition) int64 { return p.FlushedBytes.Load() }),
	partitionTimes("storage_flush_duration_seconds", "Time to write, sync and read back one commit.", func(p *Partition) *Times { return &p.Flushes }),
	partitionTimes("storage_fsync_duration_seconds", "Time of one fsync of the log.", func(p *Partition) *Times { return &p.Fsyncs }),
	retentionCount("storage_retention_messages_deleted_total", "Records that retention deleted.", func(p *Partition) *atomic.Int64 { return &p.Expired }),
	retentionCount("storage_retention_bytes_deleted_total", "Bytes that retention deleted.", func(p *Partition) *atomic.Int64 { return &p.ExpiredBytes }),
}

const ofAnyNode = 2

func topicCount(name, help string, of func(*Topic) *atomic.Int64) counted[Topic] {
	return counted[Topic]{newFamily(name, counter, help, "topic"), func(out text, name string, t *Topic) { out.count(name, of(t), t.labels) }}
}

func partitionCount(name, help string, of func(*Partition) int64) counted[Partition] {
	return counted[Partition]{newFamily(name, counter, help, "topic", "partition"), func(out text, name string, p *Partition) {
		out.line(float64(of(p)), name, "", p.index, p.topic)
	}}
}

func partitionTimes(name, help string, of func(*Partition) *Times) counted[Partition] {
	return counted[Partition]{newFamily(name, histogram, help, "topic", "partition"), func(out text, name string, p *Partition) {
		out.times(name, of(p), p.index, p.topic)
	}}
}

func retentionCount(name, help string, of func(*Partition) *atomic.Int64) counted[Partition] {
	return counted[Partition]{newFamily(name, counter, help, "topic", "partition", "reason"), func(out text, name string, p *Partition) {
		out.count(name, of(p), p.index, `reason="age",`, p.topic)
	}}
}

func (s *shown) write(out text) {
	for _, f := range ofTopics {
		_, _ = out.out.WriteString(f.head)
		for _, t := range s.topics {
			f.write(out, f.Name, t)
		}
	}
	for i, f := range ofPartitions {
		_, _ = out.out.WriteString(f.head)
		for _, p := range s.partitions {
			if p.owned.Load() || i < ofAnyNode && p.Produced.Load() > 0 {
				f.write(out, f.Name, p)
			}
		}
	}
}
