package node

import (
	"context"
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"narad.example/narad/ask"
	"narad.example/narad/ingress"
	"narad.example/narad/metrics"
	"narad.example/narad/move"
	"narad.example/narad/partition"
	"narad.example/narad/peer"
	"narad.example/narad/wire"
)

// The observers below join the parts' own counting interfaces with the series of package metrics.

type ingressObserver struct{ m *metrics.Set }

// Accepted and Committed tell less than countedCommits sees.
func (ingressObserver) Accepted(int, int64)        {}
func (ingressObserver) Committed(string, int, int) {}

func (o ingressObserver) Rejected(topic, reason string) { o.m.Topics.ByName(topic).Reject(reason) }
func (o ingressObserver) Dropped(_ string, records int) {
	o.m.Broker.Errors.WithLabelValues("ingress", "topic_gone").Add(float64(records))
}
func (o ingressObserver) Failed() { o.m.Broker.Errors.WithLabelValues("ingress", "wal").Inc() }

// countedCommits counts what the ingress has put into partitions.
type countedCommits struct {
	ingress.Committer
	topics *metrics.Topics
}

func (c countedCommits) Commit(ctx context.Context, topicID string, p int, recs []partition.Record) error {
	if err := c.Committer.Commit(ctx, topicID, p, recs); err != nil {
		return err
	}
	bytes := 0
	for i := range recs {
		bytes += len(recs[i].Payload)
	}
	of := c.topics.ByID(topicID).Partition(p)
	of.Produced.Add(int64(len(recs)))
	of.ProducedBytes.Add(int64(bytes))
	return nil
}

type partitionObserver struct {
	m *metrics.Set
	place
}

func (o partitionObserver) Flushed(bytes int, took time.Duration) {
	of := o.m.Topics.ByID(o.topicID).Partition(o.partition)
	of.FlushedBytes.Add(int64(bytes))
	of.Flushes.Observe(took)
}
func (o partitionObserver) Expired(records, bytes int64) {
	of := o.m.Topics.ByID(o.topicID).Partition(o.partition)
	of.Expired.Add(records)
	of.ExpiredBytes.Add(bytes)
}
func (o partitionObserver) Rested() { o.m.Storage.Evicted.Inc() }

type queueObserver struct{ m *metrics.Set }

func (o queueObserver) Consumed(topic string, p, records, bytes int) {
	of := o.m.Topics.ByName(topic).Partition(p)
	of.Consumed.Add(int64(records))
	of.ConsumedBytes.Add(int64(bytes))
}
func (o queueObserver) Extended(topic string) { o.m.Topics.ByName(topic).Extended.Add(1) }
func (o queueObserver) Nacked(topic string)   { o.m.Topics.ByName(topic).Nacked.Add(1) }
func (o queueObserver) Dropped(topicID string, p int, records int64) {
	o.m.Topics.ByID(topicID).Partition(p).Dropped.Add(records)
}
func (o queueObserver) Failed(string, int) {
	o.m.Broker.Errors.WithLabelValues("queue", "frontier").Inc()
}

type fanoutObserver struct{ m *metrics.Set }

func (o fanoutObserver) Shipped(parent, child string, _, records int, bytes int64) {
	o.m.Topics.Child(parent, child).Committed.Add(float64(records))
	o.m.Fanout.BatchRecords.Observe(float64(records))
	o.m.Fanout.BatchBytes.Observe(float64(bytes))
}
func (o fanoutObserver) Dropped(parent, child string, _ int, records int64) {
	o.m.Topics.Child(parent, child).Dropped.Add(float64(records))
}
func (o fanoutObserver) Reread(parent, child string, _ int) {
	o.m.Topics.Child(parent, child).Rereads.Inc()
}

// senderObserver and vaultObserver reach the series of a remote through health alone, which knows whether it is still there.
type senderObserver struct {
	health *remoteHealth
	topics *metrics.Topics
	held   prometheus.Gauge
}

func (o senderObserver) Request(remote, code string, took time.Duration, bodyBytes, wireBytes int) {
	o.health.answered(remote, code)
	o.health.show(remote, func(m *metrics.Remote) {
		m.Requests.WithLabelValues(remote, code).Inc()
		m.RequestSeconds.WithLabelValues(remote).Observe(took.Seconds())
		m.BodyBytes.WithLabelValues(remote).Add(float64(bodyBytes))
		m.WireBytes.WithLabelValues(remote).Add(float64(wireBytes))
	})
}
func (o senderObserver) Error(remote, class string) {
	o.health.failed(remote, class)
	o.health.show(remote, func(m *metrics.Remote) { m.Errors.WithLabelValues(remote, class).Inc() })
}
func (o senderObserver) Resent(remote string, records int) { o.health.resend(remote, records) }
func (o senderObserver) GateBackoff(remote string, wait time.Duration) {
	o.health.show(remote, func(m *metrics.Remote) { m.GateBackoff.WithLabelValues(remote).Set(wait.Seconds()) })
}
func (o senderObserver) SlotWait(remote string, wait time.Duration) {
	o.health.show(remote, func(m *metrics.Remote) { m.InflightWait.WithLabelValues(remote).Observe(wait.Seconds()) })
}
func (o senderObserver) ChunkLimit(remote string, bytes int) {
	o.health.show(remote, func(m *metrics.Remote) { m.ChunkLimit.WithLabelValues(remote).Set(float64(bytes)) })
}

// State is read from the runner.
func (senderObserver) State(string, string, int, wire.LinkState) {}

func (o senderObserver) Skipped(parent, child string, records int) {
	o.topics.Child(parent, child).Skipped.Add(float64(records))
}
func (o senderObserver) CheckFailed(parent, child string) {
	o.topics.Child(parent, child).CheckFailures.Inc()
}
func (o senderObserver) Held(bytes int64) { o.held.Set(float64(bytes)) }

type vaultObserver struct{ health *remoteHealth }

func (o vaultObserver) Decrypted(remote string) {
	o.health.meet(remote)
	o.health.show(remote, func(m *metrics.Remote) { m.CredentialDecrypts.WithLabelValues(remote).Inc() })
}
func (o vaultObserver) Credential(remote, state string) {
	o.health.meet(remote)
	o.health.show(remote, func(m *metrics.Remote) {
		m.CredentialState.DeletePartialMatch(prometheus.Labels{"remote": remote})
		m.CredentialState.WithLabelValues(remote, state).Set(1)
	})
}
func (o vaultObserver) Dialed(remote string, took time.Duration, refused string) {
	o.health.show(remote, func(m *metrics.Remote) {
		if refused != "" {
			m.DestinationRefused.WithLabelValues(remote, refused).Inc()
		} else {
			m.RTT.WithLabelValues(remote).Set(took.Seconds())
		}
	})
}
func (o vaultObserver) Forgotten(remote string) { o.health.forget(remote) }

type moveObserver struct{ m *metrics.Cluster }

func (o moveObserver) Began()           { o.m.MovesInFlight.Inc() }
func (o moveObserver) Copied(bytes int) { o.m.MoveBytes.Add(float64(bytes)) }
func (o moveObserver) Ended(outcome string, took time.Duration) {
	o.m.MovesInFlight.Dec()
	o.m.Moves.WithLabelValues(outcome).Inc()
	if outcome == move.Completed {
		o.m.MoveSeconds.Observe(took.Seconds())
	}
}

// called counts a call of another node.
func (s *site) called(op string, took time.Duration, err error) {
	outcome := "error"
	switch _, refused := errors.AsType[*wire.Problem](err); {
	case err == nil:
		outcome = "ok"
	case refused:
		outcome = "refused"
	case errors.Is(err, peer.ErrUnreachable):
		outcome = "unreachable"
	}
	s.metrics.Calls.Called(op, outcome, took)
}

// timedConsumer counts how long consumes wait and with what they end.
type timedConsumer struct {
	*ask.Consumer
	topics *metrics.Topics
}

// Consume is the consumer's.
func (q timedConsumer) Consume(ctx context.Context, topic string, p *int, limit int, wait time.Duration) ([]wire.Delivery, error) {
	of, begun := q.topics.ByName(topic), time.Now()
	out, err := q.Consumer.Consume(ctx, topic, p, limit, wait)
	outcome := metrics.NoWait
	switch {
	case len(out) > 0:
		outcome = metrics.Hit
	case ctx.Err() != nil:
		outcome = metrics.Cancelled
	case err != nil:
		outcome = metrics.Failed
	case wait > 0:
		outcome = metrics.Timeout
	}
	if outcome == metrics.NoWait || outcome == metrics.Timeout {
		of.Empty.Add(1)
	}
	of.Consumes[outcome].Observe(time.Since(begun))
	return out, err
}
