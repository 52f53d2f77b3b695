package node_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"narad.example/narad/client"
	"narad.example/narad/schema"
	"narad.example/narad/wire"
)

const orderSchema = `{"type":"object","required":["id"],"properties":{"id":{"type":"integer"}}}`

func (m *machine) schema(topic, body string, base int) (wire.TopicDetail, error) {
	m.b.t.Helper()
	return m.client().AlterTopic(m.b.t.Context(), topic, wire.AlterTopic{Schema: json.RawMessage(body), SchemaBaseVersion: &base})
}

func batch(payloads ...string) (out []wire.NewRecord) {
	for _, p := range payloads {
		out = append(out, wire.NewRecord{Payload: []byte(p), Partition: -1})
	}
	return out
}

// A payload that its topic's schema does not want is refused and stored nowhere, a batch as a whole; the refusal names the message, the place
// and nothing of the payload. Versions, history and verdicts outlive the node; a topic made anew has none of them.
//
// covers: schemas-hold, limits-answer-clearly, health-and-metrics, metadata-agrees
func TestATopicWithASchema(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		m := b.machine("node-1")
		m.start()
		_, err := m.client().CreateTopic(t.Context(), wire.CreateTopic{Name: "orders", Schema: json.RawMessage(orderSchema)})
		require.NoError(t, err)
		m.create("copy")
		_, err = m.client().AttachChild(t.Context(), "orders", wire.AttachChild{Child: "copy"})
		require.NoError(t, err)
		c := m.client()
		bad := func(topic, payload, text string) {
			t.Helper()
			declined(t, c.Produce(t.Context(), topic, []byte(payload), client.ProduceOptions{}), 400, text)
		}
		for _, topic := range []string{"orders", "copy"} {
			bad(topic, `{"id":"c4n4ry"}`, `at "/id": type wants integer`)
			bad(topic, `c4n4ry`, "not JSON")
			bad(topic, `{"c4n4ry":1}`, `at "": required wants "id"`)
		}
		err = c.ProduceBatch(t.Context(), "orders", "", batch(`{"id":1}`, `{"id":2}`, `{"id":"c4n4ry"}`, `[]`))
		declined(t, err, 400, `message 2: the payload does not match the schema (version 1): at "/id": type wants integer`)
		require.InDelta(t, 4, m.value(`narad_produce_rejections_total{reason="schema",topic="orders"}`), 0)
		require.InDelta(t, 3, m.value(`narad_produce_rejections_total{reason="schema",topic="copy"}`), 0)
		require.InDelta(t, 5, m.value(`narad_schema_rejections_total{reason="invalid"}`), 0)
		require.InDelta(t, 2, m.value(`narad_schema_rejections_total{reason="malformed"}`), 0)
		require.InDelta(t, 9, m.value(`narad_schema_validation_seconds_count`), 0)
		require.Zero(t, m.value(`narad_schema_validations_in_flight`))
		require.NotContains(t, m.log.String(), "c4n4ry")
		require.Zero(t, m.count("orders"))
		require.NoError(t, c.ProduceBatch(t.Context(), "orders", "", batch(`{"id":1}`, `{"id":2,"more":[]}`)))
		b.eventually("the copy has both", func() bool { return m.count("copy") == 2 })

		_, err = m.schema("orders", strings.Replace(orderSchema, "integer", "string", 1), 1)
		declined(t, err, 400, `incompatible with the current version: at "/properties/id"`)
		d, err := c.AlterTopic(t.Context(), "orders", wire.AlterTopic{Schema: json.RawMessage(`{"type":"array"}`), Force: true})
		require.NoError(t, err)
		require.Equal(t, 2, d.SchemaVersion)
		_, err = m.schema("orders", `true`, 1)
		declined(t, err, 409, "topic changed since it was read")
		_, err = m.schema("copy", `true`, 2)
		declined(t, err, 409, "a child has its parent's schema")
		_, err = m.schema("orders", `{"$ref":"file:///etc/passwd"}`, 2)
		declined(t, err, 400, "refers to another document")
		_, err = c.CreateTopic(t.Context(), wire.CreateTopic{Name: "younger", Schema: d.Schema})
		require.NoError(t, err)
		_, err = c.AttachChild(t.Context(), "orders", wire.AttachChild{Child: "younger"})
		declined(t, err, 409, "schema history differs")
		for range 2 {
			bad("orders", `{"id":1}`, "(version 2)")
			bad("copy", `{"id":1}`, "(version 2)")
			require.NoError(t, c.Produce(t.Context(), "copy", []byte(`[]`), client.ProduceOptions{}))
			h, err := c.Schemas(t.Context(), "copy")
			require.NoError(t, err)
			require.Equal(t, 2, h.Version)
			require.JSONEq(t, orderSchema, string(h.Versions[0].Schema))
			m.stop()
			m.start()
		}
		require.NoError(t, c.DeleteTopic(t.Context(), "orders", false))
		m.create("orders")
		require.NoError(t, c.Produce(t.Context(), "orders", []byte(`free`), client.ProduceOptions{}))
		bad("copy", `{"id":1}`, "(version 2)")
		var events []string
		for _, line := range m.log.with("audit") {
			if line["event"] == "topic.schema" {
				events = append(events, fmt.Sprint(line["target"], " ", line["outcome"]))
			}
		}
		require.Equal(t, []string{"orders rejected", "orders ok", "orders rejected", "copy rejected", "orders rejected"}, events)
	})
}

// A schema that no payload could pay for is refused at once.
//
// covers: schemas-hold, limits-answer-clearly
func TestASchemaWithTooManyPaths(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		m := b.machine("node-1")
		m.start()
		var doubled strings.Builder
		for i := range 30 {
			fmt.Fprintf(&doubled, `"d%d":{"anyOf":[{"$ref":"#/$defs/d%d"},{"$ref":"#/$defs/d%d"}]},`, i, i+1, i+1)
		}
		hostile := `{"$ref":"#/$defs/d0","$defs":{` + doubled.String() + `"d30":{"type":"null"}}}`
		_, err := m.client().CreateTopic(t.Context(), wire.CreateTopic{Name: "hostile", Schema: json.RawMessage(hostile)})
		declined(t, err, 400, "more than 64 paths")
		require.InDelta(t, 1, m.value(`narad_schema_rejections_total{reason="definition_paths"}`), 0)
	})
}

// While a member runs an older release no schema is put and none stops; afterwards each node checks by it.
//
// covers: schemas-hold, no-change-older-nodes-miss
func TestASchemaWaitsForTheLastMember(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		all := b.three(func(m *machine) { m.older = m.name == "n3" })
		b.topic(all, "orders")
		_, err := all[0].schema("orders", orderSchema, 0)
		declined(t, err, 412, "upgrade it first") // of n3, or of the leader when that is n3
		for _, m := range all {
			require.NoError(t, m.node.Failure())
			m.produce("orders", "", "anything")
		}
		all[2].stop()
		all[2].older = false
		b.start(all[2])
		time.Sleep(time.Second)
		_, err = all[2].schema("orders", orderSchema, 0)
		require.NoError(t, err)
		for _, m := range all {
			b.eventually("the schema is on "+m.name, func() bool {
				d, err := m.client().Topic(t.Context(), "orders", nil)
				return err == nil && d.SchemaVersion == 1
			})
			declined(t, m.client().Produce(t.Context(), "orders", []byte("anything"), client.ProduceOptions{}), 400, "not JSON")
			require.NoError(t, m.client().Produce(t.Context(), "orders", []byte(`{"id":1}`), client.ProduceOptions{}))
			m.stop()
		}
	})
}

// A remote's test says whether the target's schema is its source's, and a link copies what both want.
//
// covers: topics-match, schemas-hold
func TestALinkBetweenTopicsWithSchemas(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		p := link(t, b)
		class := func() string {
			time.Sleep(6 * time.Second) // one check every 5 s
			got, err := p.source.client().Remotes().Test(t.Context(), "dr", wire.TestRemote{Topic: "orders", Source: "orders"})
			require.NoError(t, err)
			return got.Class
		}
		require.Empty(t, class())
		_, err := p.source.schema("orders", orderSchema, 0)
		require.NoError(t, err)
		require.Equal(t, "schema_mismatch", class())
		_, err = p.target.schema("orders", ` {"required":["id"], "properties":{"id":{"type":"integer"}}, "type":"object"}`, 0)
		require.NoError(t, err)
		require.Empty(t, class())
		for i := range 20 {
			p.source.produce("orders", fmt.Sprint(i%5), fmt.Sprintf(`{"id":%d}`, i))
		}
		b.eventually("all are there", func() bool { return p.target.count("orders") == 20 })
	})
}

// The largest schema comes back in its size, so that the target takes it, and a link attaches. JSON may write each of its characters as six.
//
// covers: topics-match, schemas-hold
func TestALinkWithTheLargestSchema(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		p := link(t, b)
		require.NoError(t, p.source.client().Detach(t.Context(), "orders", "orders-dr", true))
		d, err := p.source.schema("orders", `{"const":"`+strings.Repeat("<", schema.MaxBytes-len(`{"const":""}`))+`"}`, 0)
		require.NoError(t, err)
		_, err = p.target.schema("orders", string(d.Schema), 0)
		require.NoError(t, err)
		time.Sleep(6 * time.Second) // one check every 5 s
		_, err = p.source.client().AttachRemote(t.Context(), "orders", wire.AttachChild{Child: "orders-dr", Remote: "dr"})
		require.NoError(t, err)
	})
}
