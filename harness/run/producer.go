package run

import (
	"context"
	"net/http"
	"time"

	"narad.example/harness/cluster"
	"narad.example/harness/ledger"
	"narad.example/harness/workload"
	"narad.example/narad/client"
	"narad.example/narad/wire"
)

// producer is a source node as those see it who produce, or consume.
type producer struct{ node cluster.Node }

func (p producer) Name() string { return p.node.Name() }

func (p producer) Produce(ctx context.Context, topic string, r workload.Record) workload.Answer {
	return answer(p.node.Client().Produce(ctx, topic, r.Payload, client.ProduceOptions{Key: string(r.Key), Partition: r.Partition}))
}

func (p producer) Batch(ctx context.Context, topic string, body []byte) workload.Answer {
	return answer(p.node.Client().ProduceBody(ctx, topic, "", body, ""))
}

func answer(err error) workload.Answer {
	a := answerOf(err, http.StatusAccepted)
	return workload.Answer{Status: a.Status, Text: a.Text, RequestID: a.RequestID, Problem: a.Problem}
}

func (p producer) Take(ctx context.Context, topic string, most int, wait time.Duration) []workload.Lent {
	var messages []wire.Message
	if c, o := p.node.Client(), (client.ConsumeOptions{Wait: wait}); most > 1 {
		messages, _ = c.ConsumeBatch(ctx, topic, most, o)
	} else if m, _ := c.Consume(ctx, topic, o); m != nil {
		messages = append(messages, *m)
	}
	out := make([]workload.Lent, 0, len(messages))
	for i := range messages {
		m := &messages[i]
		r, _ := stored(topic, m) // what cannot be read has no payload, and the judge says so
		out = append(out, workload.Lent{Partition: m.Partition, Offset: m.Offset, Handle: m.ReceiptHandle, ID: r.ID, Payload: r.Payload})
	}
	return out
}

func (p producer) Settle(ctx context.Context, topic string, handles []string, how string) []int {
	way := map[string]client.Settling{ledger.Acked: client.Ack, ledger.Extended: client.Extend, ledger.Returned: client.Nack}[how]
	statuses := make([]int, len(handles))
	if len(handles) == 1 {
		statuses[0] = answerOf(p.node.Client().Settle(ctx, topic, handles[0], way), http.StatusNoContent).Status
		return statuses
	}
	results, err := p.node.Client().SettleBatch(ctx, topic, handles, way)
	for i := range statuses {
		if statuses[i] = answerOf(err, http.StatusOK).Status; err == nil && i < len(results) {
			statuses[i] = results[i].Status
		}
	}
	return statuses
}
