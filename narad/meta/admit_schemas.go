package meta

import (
	"slices"

	"narad.example/narad/wire"
)

// How many bytes all versions of schemas may have together. A child counts with its own copy, which it keeps when it is detached.
const (
	maxTopicSchemaBytes   = 4 << 20
	maxClusterSchemaBytes = 256 << 20
)

// givesSchemas names the topic to which an entry may give schemas, "" if there is none.
func givesSchemas(e Entry) string {
	switch e := e.(type) {
	case PutSchema:
		if e.Create != nil {
			return e.Create.Topic.Name
		}
		if e.Alter != nil {
			return e.Alter.Name
		}
	case CreateTopic:
		if e.Topic.Parent != "" {
			return e.Topic.Name
		}
	case AttachChild:
		return e.Child
	}
	return ""
}

// admitSchemas tries an entry on a copy of the state, and refuses it if it rewrites a history of schemas or lets the histories grow too large.
// The leader asks before it proposes. These are no rules of Apply: logs hold entries that break them, and older members apply such entries.
func (s *State) admitSchemas(e Entry) *wire.Problem {
	t := tx{s.db.Snapshot().Txn(true)}
	defer t.txn.Abort()
	name := givesSchemas(e)
	var had []Schema
	if old := t.topic(name); old != nil {
		had = old.Schemas
	}
	if apply(t, e) != nil {
		return nil // Apply says why
	}
	has := t.topic(name).Schemas
	switch {
	case slices.EqualFunc(had, has, func(a, b Schema) bool { return a.Sum == b.Sum }):
		return nil
	case e.Type() == TypeAttachChild && len(had) > 0:
		return wire.Refuse(wire.Conflict, "the child's schema history differs from the parent's; all versions must match, or the child must have none")
	case e.Type() == TypePutSchema && schemaBytes(has) > maxTopicSchemaBytes:
		return wire.Refuse(wire.Conflict, "the versions of a topic's schema have at most %d MiB together", maxTopicSchemaBytes>>20)
	}
	total := 0
	for _, topic := range rows[Topic](t.txn, tableTopics, indexKey) {
		total += schemaBytes(topic.Schemas)
	}
	if total > maxClusterSchemaBytes {
		return wire.Refuse(wire.Conflict, "the schemas of a cluster have at most %d MiB together; delete topics to make room", maxClusterSchemaBytes>>20)
	}
	return nil
}

func schemaBytes(history []Schema) (n int) {
	for _, s := range history {
		n += len(s.Body)
	}
	return n
}
