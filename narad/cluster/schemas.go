package cluster

import (
	"context"
	"encoding/json"

	"narad.example/narad/meta"
	"narad.example/narad/schema"
	"narad.example/narad/wire"
)

// created is the entry of a create, with its schema when it has one.
func (t *Topics) created(ctx context.Context, e meta.CreateTopic, raw json.RawMessage) (meta.Entry, error) {
	if raw == nil {
		return e, nil
	}
	doc, err := t.o.Schema(ctx, raw)
	if err != nil {
		return nil, err
	}
	return meta.PutSchema{Create: &e, Schema: meta.Schema{Body: doc.Raw, Sum: doc.Sum}}, nil
}

// alter stores a change, with its schema when it has one. A schema is put on the version that it was compared with; if the topic has a later
// one by then, it is compared with that.
func (t *Topics) alter(ctx context.Context, old meta.Topic, e meta.AlterTopic, r wire.AlterTopic) error {
	if r.Schema == nil {
		_, err := t.o.Meta.Propose(ctx, e)
		return err
	}
	doc, err := t.o.Schema(ctx, r.Schema)
	if err != nil {
		return err
	}
	for {
		refusal := t.putSchema(ctx, &old, e, doc, r)
		if wire.KindOf(refusal) != wire.Conflict || old.Parent != "" {
			return refusal
		}
		// A change of nothing returns once this node has all that came before it.
		if _, err = t.o.Meta.Propose(ctx, meta.AlterTopic{Name: old.Name, ID: old.ID}); err != nil {
			return err
		}
		now, _ := t.o.Meta.Topic(old.Name)
		if now.ID != old.ID || len(now.Schemas) == len(old.Schemas) {
			return refusal
		}
		old = now
	}
}

// putSchema makes doc the version after old's. The schema that the topic has already makes no version whatever its base, so that a
// request may be repeated.
func (t *Topics) putSchema(ctx context.Context, old *meta.Topic, e meta.AlterTopic, doc schema.Document, r wire.AlterTopic) (err error) {
	now, version := old.Schema()
	switch {
	case old.Parent != "": // the state refuses it
	case now.Sum == doc.Sum || !r.Force && schema.Same(now.Body, doc.Raw):
		if changes(&e) {
			_, err = t.o.Meta.Propose(ctx, e)
		}
		return err
	case r.SchemaBaseVersion != nil && *r.SchemaBaseVersion != version:
		return meta.WrongBase(version)
	case version > 0 && !r.Force:
		if err = doc.Follows(ctx, now.Body); err != nil {
			return err
		}
	}
	_, err = t.o.Meta.Propose(ctx, meta.PutSchema{Alter: &e, Base: version, Schema: meta.Schema{Body: doc.Raw, Sum: doc.Sum}})
	return err
}

// Schemas is the history of a topic's schema, the newest version last.
func (t *Topics) Schemas(_ context.Context, name string) (wire.SchemaHistory, error) {
	r, ok := t.o.Meta.Topic(name)
	if !ok {
		return wire.SchemaHistory{}, noTopic()
	}
	h := wire.SchemaHistory{Topic: name, Version: len(r.Schemas), Versions: []wire.SchemaVersion{}}
	for i, s := range r.Schemas {
		h.Versions = append(h.Versions, wire.SchemaVersion{Version: i + 1, Schema: s.Body})
	}
	return h, nil
}
