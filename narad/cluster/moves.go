package cluster

import (
	"context"
	"time"

	"narad.example/narad/meta"
	"narad.example/narad/wire"
)

// MovesMeta is what the administration of moves needs of the metadata; *meta.Store is one.
type MovesMeta interface {
	Topic(name string) (meta.Topic, bool)
	Topics() []meta.Topic
	Propose(ctx context.Context, e meta.Entry) (uint64, error)
}

// Moves shows the moves of partitions, begins and ends them. Every error is a *wire.Problem. Who may do what is the caller's business.
type Moves struct {
	Meta    MovesMeta
	Member  func(id string) (meta.Member, bool)
	Dead    func(member string) bool
	Current func(ctx context.Context) error // catches up with the leader; nil where the replica is never behind
}

// What blocks a move.
const (
	sourceDead = "source_dead"
	targetDead = "target_dead"
)

// BlockedReasons are what Move.Blocked says.
func BlockedReasons() []string { return []string{sourceDead, targetDead} }

// Moves lists the moves, by topic and partition.
func (m *Moves) Moves(context.Context) (wire.Moves, error) {
	out := wire.Moves{Moves: []wire.Move{}}
	for _, t := range m.Meta.Topics() {
		for _, mv := range t.Moves {
			out.Moves = append(out.Moves, m.view(&t, mv))
		}
	}
	return out, nil
}

func (m *Moves) view(t *meta.Topic, mv meta.Move) wire.Move {
	v := wire.Move{
		Topic: t.Name, Partition: mv.Partition, From: t.NodeOf(mv.Partition), To: mv.To,
		FromStatus: wire.MemberAlive, ToStatus: wire.MemberAlive,
	}
	if m.Dead(v.To) {
		v.ToStatus, v.Blocked = wire.MemberDead, targetDead
	}
	if m.Dead(v.From) {
		v.FromStatus, v.Blocked = wire.MemberDead, sourceDead
	}
	return v
}

// find returns the topic of a partition as the leader knows it.
func (m *Moves) find(ctx context.Context, topic string, partition int) (meta.Topic, error) {
	if m.Current != nil && m.Current(ctx) != nil {
		return meta.Topic{}, wire.Refuse(wire.Unavailable, "no leader; try again").After(time.Second)
	}
	t, ok := m.Meta.Topic(topic)
	if !ok {
		return t, noTopic()
	}
	if t.NodeOf(partition) == "" {
		return t, wire.Refuse(wire.NotFound, "no such partition")
	}
	return t, nil
}

// Start begins to move a partition to a member, where the controller leaves it for as long as other partitions can make the shares even.
func (m *Moves) Start(ctx context.Context, topic string, partition int, to string) (wire.Move, error) {
	t, err := m.find(ctx, topic, partition)
	if err != nil {
		return wire.Move{}, err
	}
	v := m.view(&t, meta.Move{Partition: partition, To: to})
	switch _, known := m.Member(to); {
	case !known:
		return v, wire.Refuse(wire.NotFound, "no such member")
	case v.From == to:
		return v, wire.Refuse(wire.Conflict, "the partition is on %s already", to)
	case v.Blocked != "":
		return v, wire.Refuse(wire.Conflict, "a move needs two live members: %s is %s, %s is %s", v.From, v.FromStatus, to, v.ToStatus)
	}
	_, err = m.Meta.Propose(ctx, meta.PinMove{TopicID: t.ID, Partition: partition, From: v.From, To: to, MoveID: meta.NewID()})
	return v, err
}

// Abort ends the move of a partition; its owner keeps it. The copy goes by itself. Refused with NotFound when there is no such partition,
// with Conflict when it does not move.
func (m *Moves) Abort(ctx context.Context, topic string, partition int) (wire.AbortedMove, error) {
	t, err := m.find(ctx, topic, partition)
	if err != nil {
		return wire.AbortedMove{}, err
	}
	mv, moves := t.Move(partition)
	if !moves {
		return wire.AbortedMove{}, wire.Refuse(wire.Conflict, "the partition is not being moved")
	}
	_, err = m.Meta.Propose(ctx, meta.EndMove{TopicID: t.ID, Partition: partition, MoveID: mv.ID})
	if err != nil && wire.KindOf(err) == wire.NotFound {
		err = wire.Refuse(wire.Conflict, "the move has ended meanwhile")
	}
	if err != nil {
		return wire.AbortedMove{}, err
	}
	return wire.AbortedMove{Move: m.view(&t, mv), Note: "the partition stays; a member that still has less than its share may get it later"}, nil
}
