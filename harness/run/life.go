package run

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"time"

	"narad.example/harness/cluster"
	"narad.example/narad/client"
	"narad.example/narad/wire"
)

// life is one round of the churn: a topic, its child and its user from their creation to their deletion.
type life struct {
	name      string
	round     int
	node      cluster.Node
	passwords [2]string
	earlier   bool // nodes may be of an earlier build, which does not know all that a tenancy asks for

	shown string // what the last answer said beside its status
	late  bool   // trouble at the source would explain it, as it does records that are missing
}

// trial is a request with its right answer.
type trial struct {
	step string
	request
	status int
	shows  string
}

func (l *life) child() string { return l.name + "-child" }

// user has a new name in each round, since wrong passwords are counted by name.
func (l *life) user() string { return fmt.Sprintf("%s-%d", l.name, l.round) }

func (l *life) trials() []trial {
	if (l.round+1)%tenancyEvery == 0 && !l.earlier {
		return l.tenancy()
	}
	first, second := &account{l.user(), l.passwords[0]}, &account{l.user(), l.passwords[1]}
	partitions, month := 4, 30*24*time.Hour.Milliseconds()
	year := 12 * month
	create := creation(wire.CreateTopic{Name: l.name, Partitions: 3, RetentionMS: &month})
	schema := wire.AlterTopic{Schema: json.RawMessage(`{"properties": {"n": {"minimum": 1}}}`), SchemaBaseVersion: new(int)}
	grants := func(action string) []wire.Grant { return []wire.Grant{{Action: action, Patterns: []string{l.name}}} }
	regrant := request{action: "user.grants", target: first.name, do: func(ctx context.Context, c *client.Client) error {
		return errOf(c.Users().ReplaceGrants(ctx, first.name, grants(wire.ActionConsume)))
	}}
	stale := request{do: func(ctx context.Context, c *client.Client) error {
		return c.ProduceBatch(ctx, l.name, "0123456789abcdef", []wire.NewRecord{{Payload: []byte(l.record(0))}})
	}}
	return []trial{
		{"creating it", create, http.StatusCreated, ""},
		{"creating it twice", create, http.StatusConflict, ""},
		{"a look at the new topic", l.look(), http.StatusOK, settings(3, month, 0)},
		{"creating its child", creation(wire.CreateTopic{Name: l.child(), Partitions: 3, Parent: l.name}), http.StatusCreated, ""},
		{"creating its user", hiring(first, grants(wire.ActionProduce)...), http.StatusCreated, ""},
		{"a produce with a grant", l.produce(l.name, 1, 0).by(first), http.StatusAccepted, ""},
		{"a produce with a grant for another topic", l.produce(l.child(), 0, 0).by(first), http.StatusForbidden, ""},
		{"a consume without a grant", l.consume(l.name, 1).by(first), http.StatusForbidden, ""},
		{"a delete by another than its owner", deleteTopic(l.name).by(first), http.StatusForbidden, ""},
		{"a produce for another topic of that name", stale, http.StatusPreconditionFailed, ""},
		{"a produce beyond its partitions", l.produce(l.name, 0, 3), http.StatusBadRequest, ""},
		{"more partitions and a longer retention", l.alter("topic.alter", wire.AlterTopic{Partitions: &partitions, RetentionMS: &year}), http.StatusOK, ""},
		{"a produce to the new partition", l.produce(l.name, 2, 3), http.StatusAccepted, ""},
		{"a schema", l.alter("topic.schema", schema), http.StatusOK, ""},
		{"a produce against the schema", l.produce(l.name, 0, 1), http.StatusBadRequest, ""},
		{"a produce that fits the schema", l.produce(l.name, 3, 1), http.StatusAccepted, ""},
		{"a look at the changed topic", l.look(), http.StatusOK, settings(4, year, 1)},
		{"other grants", regrant, http.StatusOK, ""},
		{"a produce with a grant that was taken back", l.produce(l.name, 4, 0).by(first), http.StatusForbidden, ""},
		{"another password", first.change(second.password), http.StatusNoContent, ""},
		{"a look with the old password", l.look().by(first), http.StatusUnauthorized, ""},
		{"consuming it", l.consume(l.name, 3).by(second), http.StatusOK, fmt.Sprint(" ", l.records(3))},
		{"consuming its child", l.consume(l.child(), 3), http.StatusOK, fmt.Sprint(" ", l.records(3))},
		{"deleting its user", l.dismissal(), http.StatusNoContent, ""},
		{"a look by the deleted user", l.look().by(second), http.StatusUnauthorized, ""},
		{"deleting its child", deleteTopic(l.child()), http.StatusNoContent, ""},
		{"a produce that nobody consumes", l.produce(l.name, 5, 2), http.StatusAccepted, ""},
		{"deleting it", deleteTopic(l.name), http.StatusNoContent, ""},
		{"a look at the deleted topic", l.look(), http.StatusNotFound, ""},
		{"a produce to the deleted topic", l.produce(l.name, 6, 0), http.StatusNotFound, ""},
	}
}

func creation(t wire.CreateTopic) request {
	return request{action: "topic.create", target: t.Name, do: func(ctx context.Context, c *client.Client) error { return errOf(c.CreateTopic(ctx, t)) }}
}

func hiring(user *account, grants ...wire.Grant) request {
	return request{action: "user.create", target: user.name, do: func(ctx context.Context, c *client.Client) error {
		return errOf(c.Users().Create(ctx, wire.CreateUser{Username: user.name, Password: user.password, Grants: grants}))
	}}
}

func (l *life) dismissal() request {
	return request{action: "user.delete", target: l.user(), do: func(ctx context.Context, c *client.Client) error { return c.Users().Delete(ctx, l.user()) }}
}

func (l *life) alter(action string, change wire.AlterTopic) request {
	return request{action: action, target: l.name, do: func(ctx context.Context, c *client.Client) error { return errOf(c.AlterTopic(ctx, l.name, change)) }}
}

func settings(partitions int, retentionMS int64, schema int) string {
	return fmt.Sprintf(" with %d partitions, a retention of %d ms and schema %d", partitions, retentionMS, schema)
}

func (l *life) look() request {
	return l.describe(func(t *wire.TopicDetail) string { return settings(t.Partitions, t.RetentionMS, t.SchemaVersion) })
}

func (l *life) describe(show func(*wire.TopicDetail) string) request {
	return request{do: func(ctx context.Context, c *client.Client) error {
		t, err := c.Topic(ctx, l.name, nil)
		if err == nil {
			l.shown = show(&t)
		}
		return err
	}}
}

// record names its round, so that one of an earlier topic of the same name stands out.
func (l *life) record(n int) string { return fmt.Sprintf(`{"round":%d,"n":%d}`, l.round, n) }

func (l *life) records(n int) (all []string) {
	for i := range n {
		all = append(all, l.record(i+1))
	}
	return all
}

func (l *life) produce(topic string, n, partition int) request {
	return request{do: func(ctx context.Context, c *client.Client) error {
		return c.Produce(ctx, topic, []byte(l.record(n)), client.ProduceOptions{Partition: &partition})
	}}
}

// consume takes records until it has the first n and finds no more. It acks the first alone, so that the topic goes with leases and a frontier.
func (l *life) consume(topic string, n int) request {
	return request{do: func(ctx context.Context, c *client.Client) error {
		got := map[string]bool{}
		for {
			var o client.ConsumeOptions
			if len(got) < n {
				o.Wait = trialLimit / 2
			}
			m, err := c.Consume(ctx, topic, o)
			if err != nil {
				return err
			}
			if m == nil {
				break
			}
			if got[string(m.Payload)] = true; string(m.Payload) == l.record(1) {
				_ = c.Settle(ctx, topic, m.ReceiptHandle, client.Ack) // leases have judges of their own
			}
		}
		all := slices.Sorted(maps.Keys(got))
		l.shown = fmt.Sprint(" ", all)
		l.late = !slices.ContainsFunc(all, func(r string) bool { return !slices.Contains(l.records(n), r) })
		return nil
	}}
}
