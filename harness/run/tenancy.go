package run

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"narad.example/narad/client"
	"narad.example/narad/wire"
)

// tenancyEvery says which rounds of the churn are a tenancy: every fifth.
const tenancyEvery = 5

// tenancy is a life whose user creates the topics, owns them and is deleted before them. The topic has tight limits and a schema from its start.
func (l *life) tenancy() []trial {
	owner, namesake := &account{l.user(), l.passwords[0]}, &account{l.user(), l.passwords[1]}
	grant := wire.Grant{Action: wire.ActionCreate, Patterns: []string{l.name, l.name + "-*"}}
	requires := func(member string) []byte { return fmt.Appendf(nil, `{"required": [%q]}`, member) }
	topic := wire.CreateTopic{Name: l.name, Partitions: 3, MaxInFlightPerPartition: 3, MaxAckedAheadPerPartition: 2, Schema: requires("m")}
	schema := l.alter("topic.schema", wire.AlterTopic{Schema: requires("n"), Force: true}).by(owner)
	return []trial{
		{"creating its owner", hiring(owner, grant), http.StatusCreated, ""},
		{"a create beyond the grant", creation(wire.CreateTopic{Name: l.name + ".other"}).by(owner), http.StatusForbidden, ""},
		{"creating it with a grant", creation(topic).by(owner), http.StatusCreated, ""},
		{"a child by its owner", creation(wire.CreateTopic{Name: l.child(), Partitions: 3, Parent: l.name}).by(owner), http.StatusCreated, ""},
		{"its owner's topics, one on a page", l.list(1).by(owner), http.StatusOK, fmt.Sprint(" ", []string{l.name, l.child()})},
		{"a produce against its first schema", l.produce(l.name, 1, 1), http.StatusBadRequest, ""},
		{"a schema that differs in one name", schema, http.StatusOK, ""},
		{"a produce that fits the second schema", l.produce(l.name, 1, 1), http.StatusAccepted, ""},
		{"the same schema again", schema, http.StatusOK, ""},
		{"a look at the owned topic", l.lookAtOwner(), http.StatusOK, ownership(owner.name, 2)},
		{"consuming up to its limits", l.exhaust(), http.StatusOK, " [0 1] [2] [] [] [3 4 5]"},
		{"deleting its child as the owner", deleteTopic(l.child()).by(owner), http.StatusNoContent, ""},
		{"deleting its owner", l.dismissal(), http.StatusNoContent, ""},
		{"a look at the topic of a deleted user", l.lookAtOwner(), http.StatusOK, ownership("", 2)},
		{"creating a user of the same name", hiring(namesake), http.StatusCreated, ""},
		{"the namesake's topics", l.list(1).by(namesake), http.StatusOK, " []"},
		{"a delete by the namesake", deleteTopic(l.name).by(namesake), http.StatusForbidden, ""},
		{"deleting the namesake", l.dismissal(), http.StatusNoContent, ""},
		{"deleting it", deleteTopic(l.name), http.StatusNoContent, ""},
	}
}

func ownership(owner string, schema int) string {
	return fmt.Sprintf(" with owner %q and schema %d", owner, schema)
}

func (l *life) lookAtOwner() request {
	return l.describe(func(t *wire.TopicDetail) string { return ownership(t.Owner, t.SchemaVersion) })
}

// list follows the pages of topics to the last one, or until a token comes again.
func (l *life) list(limit int) request {
	return request{do: func(ctx context.Context, c *client.Client) error {
		var names []string
		for token, asked := "", map[string]bool{}; !asked[token]; {
			page, err := c.Topics(ctx, limit, token)
			if err != nil {
				return err
			}
			for i := range page.Topics {
				names = append(names, page.Topics[i].Name)
			}
			asked[token], token = true, page.NextPageToken
		}
		l.shown = fmt.Sprint(" ", names)
		return nil
	}}
}

// exhaust fills a partition, consumes it against both of its limits and shows the offsets of each answer. It is one trial, so that no lease ends in
// a pause.
func (l *life) exhaust() request {
	const records, wait = 8, trialLimit / 2
	partition := 0
	patient, hasty := client.ConsumeOptions{Partition: &partition, Wait: wait}, client.ConsumeOptions{Partition: &partition}
	takes := []struct {
		acks []int64 // before it
		most int
		how  client.ConsumeOptions
	}{
		{nil, 2, patient},
		{nil, records, patient},         // one more may be in flight
		{nil, records, hasty},           // none may
		{[]int64{1, 2}, records, hasty}, // too many are acked ahead
		{[]int64{0}, records, patient},
	}
	return request{do: func(ctx context.Context, c *client.Client) error {
		l.late = true // leases end with their node, and when their partition moves
		batch := slices.Repeat([]wire.NewRecord{{Payload: []byte(l.record(1)), Partition: partition}}, records)
		if err := c.ProduceBatch(ctx, l.name, "", batch); err != nil {
			return err
		}
		handles := map[int64]string{}
		for _, take := range takes {
			for _, offset := range take.acks {
				_ = c.Settle(ctx, l.name, handles[offset], client.Ack) // the offsets that follow show one that failed
			}
			messages, err := c.ConsumeBatch(ctx, l.name, take.most, take.how)
			if err != nil {
				return err
			}
			offsets := make([]int64, len(messages))
			for i := range messages {
				offsets[i], handles[messages[i].Offset] = messages[i].Offset, messages[i].ReceiptHandle
			}
			l.shown += fmt.Sprint(" ", offsets)
		}
		return nil
	}}
}
