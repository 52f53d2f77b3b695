package ask

import (
	"context"
	"errors"
	"maps"
	"slices"

	"narad.example/narad/fanout"
	"narad.example/narad/meta"
	"narad.example/narad/remote/link"
	"narad.example/narad/wire"
)

// statsAsk asks an owner for the numbers of partitions of one topic incarnation.
type statsAsk struct {
	TopicID    string `json:"topic_id"`
	Partitions []int  `json:"partitions"`
	From       string `json:"from,omitempty"` // of StartOffsets
	Applied    uint64 `json:"applied,omitempty"`
}

type statsAnswer struct {
	Stats   []wire.PartitionStats `json:"stats,omitempty"`
	Offsets []int64               `json:"offsets,omitempty"` // one per partition that was asked for
}

func (h *Here) stats(ctx context.Context, q statsAsk) (a statsAnswer, err error) {
	t, err := h.topic(ctx, q.TopicID, q.Applied, q.Partitions...)
	if err == nil {
		a.Stats, err = h.Owned.Stats(&t, q.Partitions)
	}
	return a, err
}

func (h *Here) startOffsets(ctx context.Context, q statsAsk) (a statsAnswer, err error) {
	t, err := h.topic(ctx, q.TopicID, q.Applied, q.Partitions...)
	if err == nil {
		a.Offsets, err = h.Owned.StartOffsets(&t, q.Partitions, q.From)
	}
	return a, err
}

// Stats asks the owner of partitions for their numbers.
func (n *Nodes) Stats(ctx context.Context, node string, t meta.Topic, partitions []int) ([]wire.PartitionStats, error) {
	a, err := opPartitionStats.ask(ctx, n, node, statsAsk{TopicID: t.ID, Partitions: partitions, Applied: n.Meta.Applied()}, askWait)
	return a.Stats, err
}

// byOwner groups the partitions of a topic.
func byOwner(t *meta.Topic) map[string][]int {
	out := map[string][]int{}
	for p := range t.Partitions {
		out[t.NodeOf(p)] = append(out[t.NodeOf(p)], p)
	}
	return out
}

var errShortAnswer = errors.New("the owner answered for fewer partitions than it was asked for")

// StartOffsets asks the owners of a parent's partitions where a link starts. One that does not answer is an error.
func (n *Nodes) StartOffsets(ctx context.Context, parent meta.Topic, from string) ([]int64, error) {
	questions := map[string]statsAsk{}
	for node, ps := range byOwner(&parent) {
		questions[node] = statsAsk{TopicID: parent.ID, Partitions: ps, From: from, Applied: n.Meta.Applied()}
	}
	answers, failed := opStartOffsets.askEach(ctx, n, questions, askWait)
	err := errors.Join(slices.Collect(maps.Values(failed))...)
	out := make([]int64, parent.Partitions)
	for node, a := range answers {
		if len(a.Offsets) != len(questions[node].Partitions) {
			return nil, errShortAnswer
		}
		for i, p := range questions[node].Partitions {
			out[p] = a.Offsets[i]
		}
	}
	return out, err
}

// cursorsAsk asks a node for its cursors of some children, once it has applied what the asking node has.
type cursorsAsk struct {
	Children []string `json:"children"`
	Applied  uint64   `json:"applied"`
}

type cursorsAnswer struct {
	Cursors []fanout.CursorStats `json:"cursors,omitempty"`
}

func (h *Here) cursors(ctx context.Context, q cursorsAsk) (a cursorsAnswer, err error) {
	if err = h.reach(ctx, q.Applied); err != nil {
		return a, err
	}
	for _, child := range q.Children {
		a.Cursors = append(a.Cursors, h.Runner.Stats(child)...)
	}
	return a, nil
}

// reports asks owners of a parent's partitions for their cursors of some children. Who does not answer has none.
func (n *Nodes) reports(ctx context.Context, parent *meta.Topic, owners []string, children ...string) []fanout.CursorStats {
	answers, _ := opCursorStats.askEach(ctx, n, same(owners, cursorsAsk{children, n.Meta.Applied()}), askWait)
	return ofOwners(parent, answers)
}

// ofOwners keeps what each node says of the partitions that it owns: nobody else's word counts.
func ofOwners(parent *meta.Topic, answers map[string]cursorsAnswer) (reports []fanout.CursorStats) {
	for node, a := range answers {
		for _, c := range a.Cursors {
			if c.Node == node && parent.NodeOf(c.Partition) == node {
				reports = append(reports, c)
			}
		}
	}
	return reports
}

// Listing folds the reports of all owners, within the time that a silent one is waited for; its partitions are unknown. The lag includes what waits in
// the ingress of any member. Backlogs are read before cursors, so a record that is committed in between counts twice instead of not at all.
func (n *Nodes) Listing(ctx context.Context, parent string, partitions bool) (wire.Children, error) {
	t, _ := n.Meta.Topic(parent)
	var names []string
	for _, c := range n.Meta.Children(parent) {
		names = append(names, c.Name)
	}
	byChild := map[string][]fanout.CursorStats{}
	var backlog link.BacklogReport
	if len(names) > 0 {
		backlog = n.Backlog(ctx, t)
		owners := slices.DeleteFunc(slices.Clone(t.Nodes), func(id string) bool { return slices.Contains(backlog.NotAnswering, id) })
		for _, r := range n.reports(ctx, &t, owners, names...) {
			byChild[r.Child] = append(byChild[r.Child], r)
		}
	}
	l, err := fanout.List(n.Meta.State, parent, partitions, func(child string) []fanout.CursorStats { return byChild[child] }, n.Now())
	for i := range l.Children {
		addBacklog(&l.Children[i], backlog)
	}
	return l, err
}

// addBacklog adds to a child's lag the records that were accepted and are not in the parent yet.
func addBacklog(e *wire.ChildEntry, backlog link.BacklogReport) {
	for _, records := range backlog.Nodes {
		e.LagMessages += records
	}
	e.LagComplete = e.LagComplete && len(backlog.NotAnswering) == 0
	if e.RemoteEntry != nil {
		e.SourceDrained = e.SourceDrained && e.LagComplete && e.LagMessages == 0
	}
}

// Lag folds the cursors of every owner; a partition without a report of this attach leaves it incomplete.
func (n *Nodes) Lag(ctx context.Context, child meta.Topic) link.LagReport {
	parent, ok := n.Meta.Topic(child.Parent)
	if !ok {
		return link.LagReport{}
	}
	return foldLag(&parent, &child, n.reports(ctx, &parent, parent.Nodes, child.Name))
}

// foldLag counts each partition once, by its owner's report of this attach. An owner without such a report is as good as silent.
func foldLag(parent, child *meta.Topic, reports []fanout.CursorStats) (r link.LagReport) {
	lags := map[int]int64{}
	for _, c := range reports {
		if c.Epoch == child.AttachEpoch && c.ParentID == parent.ID {
			lags[c.Partition] = c.Lag()
		}
	}
	for p := range parent.Partitions {
		lag, reported := lags[p]
		r.Messages += lag
		if !reported {
			r.NotAnswering = append(r.NotAnswering, parent.NodeOf(p))
		}
	}
	slices.Sort(r.NotAnswering)
	r.NotAnswering = slices.Compact(r.NotAnswering)
	r.Complete = len(r.NotAnswering) == 0
	return r
}

var errNoCursor = errors.New("the partition's owner does not answer, or runs no cursor of this attach")

// Blocked asks a partition's owner what its cursor of a link is stuck on; each lane may be stuck on a record of its own.
func (n *Nodes) Blocked(ctx context.Context, parent, child meta.Topic, partition int) ([]wire.BlockedAt, error) {
	for _, c := range n.reports(ctx, &parent, []string{parent.NodeOf(partition)}, child.Name) {
		if c.ParentID == parent.ID && c.Epoch == child.AttachEpoch && c.Partition == partition {
			return c.Blocked, nil
		}
	}
	return nil, errNoCursor
}

// backlogAsk asks a member how many records of a topic incarnation wait in its ingress.
type backlogAsk struct {
	TopicID string `json:"topic_id"`
}

type backlogAnswer struct {
	Records int64 `json:"records"`
}

func (h *Here) backlog(_ context.Context, q backlogAsk) (backlogAnswer, error) {
	return backlogAnswer{h.Ingress.Backlog(q.TopicID)}, nil
}

// Backlog asks every member, dead ones and Raft servers without a member record included: whoever is silent may hold records.
func (n *Nodes) Backlog(ctx context.Context, topic meta.Topic) link.BacklogReport {
	answers, failed := opIngressBacklog.askEach(ctx, n, same(n.everybody(), backlogAsk{topic.ID}), askWait)
	r := link.BacklogReport{Nodes: map[string]int64{}, NotAnswering: slices.Sorted(maps.Keys(failed))}
	for node, a := range answers {
		if a.Records > 0 {
			r.Nodes[node] = a.Records
		}
	}
	return r
}
