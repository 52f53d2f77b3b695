package metrics

import (
	"strconv"
	"sync"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"
)

// Shape is what decides which series a topic has.
type Shape struct {
	ID, Name string
	Owners   []string // of the partitions
	Parent   string   // empty for none
	Remote   bool     // it is a link
}

// Catalog is the metadata. Version moves with each change.
type Catalog interface {
	Version() uint64
	All() []Shape
	ByName(name string) (Shape, bool)
	ByID(id string) (Shape, bool)
}

// Topics holds the counters of topics, partitions and children. Only the catalog makes a series: what is counted for something that it does not
// have goes nowhere, so a request that ends after a deletion brings nothing back. A look-up allocates nothing while the catalog stays as it is.
type Topics struct {
	node    string
	catalog Catalog
	fanout  *Fanout
	shown   atomic.Pointer[shown]

	mu           sync.RWMutex // guards the maps, and is held while the parts of a topic are replaced
	byName, byID map[string]*Topic
}

// parts is what a topic consists of at one version of the catalog.
type parts struct {
	version    uint64
	partitions []*Partition
	parent     string
	child      *Child // nil without a parent
}

// shown is what scrapes write.
type shown struct {
	version    uint64
	topics     []*Topic
	partitions []*Partition
	cursors    int
}

// What is counted here is never shown.
var (
	noTopic     Topic
	noPartition Partition
	noCounter   = prometheus.NewCounter(prometheus.CounterOpts{Name: "nowhere"})
	noChild     = Child{noCounter, noCounter, noCounter, noCounter, noCounter}
)

// ByName returns the counters of the topic that has a name.
func (ts *Topics) ByName(name string) *Topic { return ts.find(ts.byName, Catalog.ByName, name) }

// ByID returns the counters of an incarnation.
func (ts *Topics) ByID(id string) *Topic { return ts.find(ts.byID, Catalog.ByID, id) }

// Partition returns the counters of a partition.
func (t *Topic) Partition(index int) *Partition {
	if p := t.parts.Load(); p != nil && index >= 0 && index < len(p.partitions) {
		return p.partitions[index]
	}
	return &noPartition
}

// Child returns the counters of a child.
func (ts *Topics) Child(parent, child string) *Child {
	if p := ts.ByName(child).parts.Load(); p != nil && p.child != nil && p.parent == parent {
		return p.child
	}
	return &noChild
}

func (ts *Topics) find(known map[string]*Topic, ask func(Catalog, string) (Shape, bool), key string) *Topic {
	version := ts.catalog.Version()
	ts.mu.RLock()
	t := known[key]
	ts.mu.RUnlock()
	if t != nil && t.parts.Load().version == version {
		return t
	}
	ts.mu.Lock()
	defer ts.mu.Unlock()
	if shape, ok := ask(ts.catalog, key); ok {
		return ts.fit(shape, version)
	}
	return &noTopic
}

// Sync has scrapes show what the catalog has, and lets go of the rest. It returns how many partitions and cursors the cluster has.
func (ts *Topics) Sync() int {
	s := ts.shown.Load()
	if s.version != ts.catalog.Version() {
		s = ts.renew()
	}
	return len(s.partitions) + s.cursors
}

func (ts *Topics) renew() *shown {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	s := &shown{version: ts.catalog.Version()}
	there := map[*Topic]bool{}
	for _, shape := range ts.catalog.All() {
		t := ts.fit(shape, s.version)
		there[t] = true
		s.topics, s.partitions = append(s.topics, t), append(s.partitions, t.parts.Load().partitions...)
	}
	for _, t := range ts.byName {
		if !there[t] {
			ts.drop(t)
		} else if parent := ts.byName[t.parts.Load().parent]; parent != nil {
			s.cursors += len(parent.parts.Load().partitions)
		}
	}
	ts.shown.Store(s)
	return s
}

// fit gives a topic the series of its shape. mu is held.
func (ts *Topics) fit(shape Shape, version uint64) *Topic {
	t := ts.byID[shape.ID]
	if t == nil {
		if namesake := ts.byName[shape.Name]; namesake != nil {
			ts.drop(namesake)
		}
		t = &Topic{id: shape.ID, name: shape.Name, labels: label("topic", shape.Name)}
		t.parts.Store(&parts{})
		ts.byName[t.name], ts.byID[t.id] = t, t
	}
	old := t.parts.Load()
	now := &parts{version: version, parent: shape.Parent, child: old.child, partitions: make([]*Partition, len(shape.Owners))}
	copy(now.partitions, old.partitions)
	for i, owner := range shape.Owners {
		if p := now.partitions[i]; p == nil || p.owned.Load() && owner != ts.node {
			now.partitions[i] = &Partition{index: label("partition", strconv.Itoa(i)) + ",", topic: t.labels}
		}
		now.partitions[i].owned.Store(owner == ts.node)
	}
	if now.parent != old.parent {
		ts.fanout.detach(old.parent, t.name)
		now.child = ts.fanout.attach(shape)
	}
	t.parts.Store(now)
	return t
}

// drop lets go of a topic. mu is held.
func (ts *Topics) drop(t *Topic) {
	ts.fanout.detach(t.parts.Load().parent, t.name)
	delete(ts.byName, t.name)
	delete(ts.byID, t.id)
}

// attach begins the counters of a child at 0, so that an alert sees their first increase.
func (f *Fanout) attach(s Shape) *Child {
	if s.Parent == "" {
		return nil
	}
	of := func(v *prometheus.CounterVec) prometheus.Counter { return v.WithLabelValues(s.Parent, s.Name) }
	c := noChild
	c.Committed, c.Dropped = of(f.Committed), of(f.Dropped)
	if s.Remote {
		c.Rereads, c.CheckFailures, c.Skipped = of(f.Rereads), of(f.CheckFailures), of(f.Skipped)
	}
	return &c
}

func (f *Fanout) detach(parent, child string) {
	for _, v := range []*prometheus.CounterVec{f.Committed, f.Dropped, f.Rereads, f.CheckFailures, f.Skipped} {
		v.DeleteLabelValues(parent, child)
	}
}
