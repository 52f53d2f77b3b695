package node

import (
	"context"
	"strconv"
	"sync/atomic"
	"time"

	"narad.example/narad/cluster"
	"narad.example/narad/fanout"
	"narad.example/narad/meta"
	"narad.example/narad/metrics"
	"narad.example/narad/partition"
)

const (
	refreshEvery = 5 * time.Second
	// fewPartitions is up to how many partitions and cursors of the cluster a scrape reads the gauges itself, which takes less than a millisecond.
	fewPartitions = 256
)

// topicGauges reads the gauges whose number grows with the topics. Reading may wait for the disk, so it holds no lock.
type topicGauges struct {
	*Node
	refreshed atomic.Pointer[metrics.Page] // nil while there are few
	waiting   atomic.Pointer[map[place]oldest]
}

// place is a partition of a topic incarnation.
type place struct {
	topicID   string
	partition int
}

// oldest is the record at a partition's frontier and when it was committed, kept from one reading to the next so that none wakes a partition at rest.
type oldest struct {
	offset, commitMS int64
}

// refresh keeps a page ready while there are many partitions.
func (g *topicGauges) refresh(ctx context.Context) {
	var page *metrics.Page
	if g.metrics.Topics.Sync() > fewPartitions {
		page = g.read(ctx)
	}
	g.refreshed.Store(page)
}

// page is what a scrape shows.
func (g *topicGauges) page() *metrics.Page {
	if page := g.refreshed.Load(); page != nil {
		return page
	}
	g.metrics.Topics.Sync()
	return g.read(g.front.ctx)
}

func (g *topicGauges) read(ctx context.Context) *metrics.Page {
	m, topics := g.metrics, g.meta.Topics()
	r := &reading{Node: g.Node, out: m.NewPage(), waiting: map[place]oldest{}}
	if known := g.waiting.Load(); known != nil {
		r.known = *known
	}
	for i := 0; i < len(topics) && ctx.Err() == nil; i++ {
		r.topic(&topics[i])
	}
	g.waiting.Store(new(r.waiting))
	r.out.Add(m.Broker.Topics, float64(len(topics)))
	r.out.Add(m.Broker.Partitions, float64(r.partitions))
	r.out.Add(m.Storage.OpenLogs, float64(r.open))
	r.cursors()
	r.moves(ctx)
	return r.out
}

// reading is one pass over the topics.
type reading struct {
	*Node
	out              *metrics.Page
	known, waiting   map[place]oldest // by the pass before, and by this one
	partitions, open int
}

func (r *reading) topic(t *meta.Topic) {
	m, mine := r.metrics, r.owned.mine(t)
	r.partitions += len(mine)
	if len(mine) == 0 || !r.status.current.Load() { // a replica that is behind names partitions that have left
		return
	}
	queues, total := r.here.Queues.Stats(t.ID), int64(0)
	for _, p := range mine {
		now, _ := r.meta.TopicByID(t.ID) // a pass may take long, and to open a partition that has left would begin it anew
		part, err := r.owned.open(&now, p)
		if err != nil {
			continue // it has left, or does not open, which whoever uses it reports
		}
		index := strconv.Itoa(p)
		segments, bytes := part.Size()
		total += bytes
		r.out.Add(m.Storage.Segments, float64(segments), t.Name, index)
		r.out.Add(m.Storage.PartitionBytes, float64(bytes), t.Name, index)
		if frontier := r.owned.frontier(t.ID, p); frontier >= 0 {
			if _, used := queues[p]; !used {
				queues = r.here.Queues.Stats(t.ID) // its acks have just been read from the disk
			}
			r.out.Add(m.Broker.ConsumerLag, float64(max(0, part.HighWatermark()-frontier)), t.Name, index)
			r.out.Add(m.Queue.OldestUnconsumed, r.age(place{t.ID, p}, part, frontier).Seconds(), t.Name, index)
			r.out.Add(m.Queue.InFlight, float64(queues[p].InFlight), t.Name, index)
			r.out.Add(m.Queue.AckedAhead, float64(queues[p].AckedAhead), t.Name, index)
		}
		if !part.Resting() {
			r.open++
		}
	}
	r.out.Add(m.Storage.TopicBytes, float64(total), t.Name)
}

// age is that of the oldest record at or above a frontier: 0 when there is none, or it does not read, which whoever consumes it reports.
func (r *reading) age(at place, part *partition.Partition, frontier int64) time.Duration {
	offset := max(frontier, part.Oldest())
	if offset >= part.HighWatermark() {
		return 0
	}
	o, known := r.known[at]
	if !known || o.offset != offset {
		ms, err := part.CommitTime(offset)
		if err != nil {
			return 0
		}
		o = oldest{offset, ms}
	}
	r.waiting[at] = o
	return max(0, part.Age(r.wall(), o.offset, o.commitMS))
}

// cursors tells where the running cursors are.
func (r *reading) cursors() {
	m, now := &r.metrics.Fanout, r.wall()
	newest := map[[2]string]int64{}
	for _, c := range r.here.Runner.All() {
		parent, ok := r.meta.TopicByID(c.ParentID)
		if !ok {
			continue // it is about to end, and one of a new parent may have the same labels
		}
		p := strconv.Itoa(c.Partition)
		r.out.Add(m.LagMessages, float64(c.Lag()), c.Parent, c.Child, p)
		r.out.Add(m.DueLagSeconds, c.DueLagSeconds(now), c.Parent, c.Child, p)
		if c.Remote == "" {
			continue
		}
		r.out.Add(m.State, 1, c.Parent, c.Child, p, string(c.State))
		r.out.Add(m.RemoteLagSeconds, c.LagSeconds(now), c.Parent, c.Child, p)
		if parent.RetentionMS > 0 {
			r.out.Add(m.RetentionHeadroom, c.Headroom(now, parent.RetentionMS), c.Parent, c.Child, p)
		}
		if link := [2]string{c.Parent, c.Child}; c.LastSuccess > 0 {
			newest[link] = fanout.LaterSuccess(newest[link], c.LastSuccess, now)
		}
	}
	for link, ms := range newest {
		r.out.Add(m.LastSuccess, float64(ms)/1000, link[:]...)
	}
}

// moves tells what keeps moves and decommissions from their end.
func (r *reading) moves(ctx context.Context) {
	b, blocked := &r.metrics.Broker, map[string]float64{}
	moves, _ := (&cluster.Moves{Meta: r.meta, Dead: r.member.dead}).Moves(ctx) // it never fails: it reads the replica
	for _, move := range moves.Moves {
		blocked[move.Blocked]++
	}
	for _, reason := range cluster.BlockedReasons() {
		r.out.Add(b.MovesBlocked, blocked[reason], reason)
	}
	for _, other := range r.meta.Members() {
		told := map[string]bool{}
		for _, why := range r.nodes.Members.Blocked(other.ID) {
			if !told[why.Code] {
				told[why.Code] = true
				r.out.Add(b.DecommissionBlocked, 1, other.ID, why.Code)
			}
		}
	}
}

// catalog is the metadata as the series of topics follow it (metrics.Catalog).
type catalog struct{ state *meta.State }

func (c catalog) Version() uint64 { return c.state.Applied() }

func (c catalog) All() []metrics.Shape {
	topics := c.state.Topics()
	all := make([]metrics.Shape, len(topics))
	for i := range topics {
		all[i] = shapeOf(&topics[i])
	}
	return all
}

func (c catalog) ByName(name string) (metrics.Shape, bool) {
	t, ok := c.state.Topic(name)
	return shapeOf(&t), ok
}

func (c catalog) ByID(id string) (metrics.Shape, bool) {
	t, ok := c.state.TopicByID(id)
	return shapeOf(&t), ok
}

func shapeOf(t *meta.Topic) metrics.Shape {
	return metrics.Shape{ID: t.ID, Name: t.Name, Owners: t.Nodes, Parent: t.Parent, Remote: t.IsStub()}
}
