// Package metrics is the one place where the series of a node are named. The parts of a node count through small interfaces of their own, and
// package node joins the two. No label carries a URL, a user name, a key version or a ciphertext.
//
// A series lives in one of three places, and so ends with what it is about:
//
//   - What is counted for the node or a remote is in a Prometheus registry.
//   - What is counted for a topic or partition is in Topics, which follows the metadata.
//   - What is read off something else is on a Page, which is made anew each time.
//
// The last two, and Calls, write their own text. A registry allocates, checks and sorts each series at each scrape, which is too slow for thousands of topics.
package metrics

import (
	"bufio"
	"net/http"
	"slices"
	"sync"

	"github.com/klauspost/compress/gzhttp"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"
)

// Set is every series of one node, on a registry of its own, so that several nodes live in one process.
type Set struct {
	Fanout  Fanout
	Remote  Remote
	Broker  Broker
	Queue   Queue
	Schema  Schema
	Storage Storage
	Raft    Raft
	Cluster Cluster
	Calls   Calls
	Topics  *Topics // nil until Follow

	*factory
	pages       []func() *Page
	untilFollow prometheus.Collector
	compress    bool
}

// New registers every series.
func New() *Set {
	s := Simulated()
	s.compress = true
	s.registry.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return s
}

// Simulated leaves out the series of the process, which several simulated nodes share and which cost more to read than all others.
func Simulated() *Set {
	f, before := newFactory(), newFactory()
	s := &Set{
		factory: f, Fanout: newFanout(f), Remote: newRemote(f), Broker: newBroker(f), Queue: newQueue(f), Schema: newSchema(f),
		Storage: newStorage(f), Raft: newRaft(f), Cluster: newCluster(f),
	}
	s.Broker.addUnfollowed(before)
	s.untilFollow = before.registry
	s.Collect(s.untilFollow)
	return s
}

// Follow has the series of topics follow the metadata of a node. It is called once, before anything is counted for a topic.
func (s *Set) Follow(node string, c Catalog) {
	s.registry.Unregister(s.untilFollow)
	s.Topics = &Topics{node: node, catalog: c, fanout: &s.Fanout, byName: map[string]*Topic{}, byID: map[string]*Topic{}}
	s.Topics.shown.Store(&shown{})
}

// Show adds a page to each scrape; no metric may be on two. It is called before Handler serves.
func (s *Set) Show(page func() *Page) { s.pages = append(s.pages, page) }

// ForgetRemote deletes every series that was counted for a remote.
func (s *Set) ForgetRemote(name string) {
	for _, v := range s.ofRemotes {
		v.DeletePartialMatch(prometheus.Labels{"remote": name})
	}
}

// GaugeFunc adds a gauge that is read when it is scraped.
func (s *Set) GaugeFunc(name, help string, read func() float64) {
	s.Collect(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: prefix + name, Help: help}, read))
}

// CounterFunc adds a counter that is read when it is scraped.
func (s *Set) CounterFunc(name, help string, read func() float64) {
	s.Collect(prometheus.NewCounterFunc(prometheus.CounterOpts{Name: prefix + name, Help: help}, read))
}

// Collect adds a collector.
func (s *Set) Collect(c prometheus.Collector) { s.registry.MustRegister(c) }

// Describe names every series of the registry, with its labels, whether or not it has a value yet.
func (s *Set) Describe(ch chan<- *prometheus.Desc) { s.registry.Describe(ch) }

var writers = sync.Pool{New: func() any { return bufio.NewWriterSize(nil, 64<<10) }}

// Handler serves the text format.
func (s *Set) Handler() http.Handler {
	registered := promhttp.HandlerFor(s.registry, promhttp.HandlerOpts{DisableCompression: true})
	page := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		var pages []*Page
		for _, read := range s.pages {
			pages = append(pages, read())
		}
		out := writers.Get().(*bufio.Writer)
		defer writers.Put(out)
		out.Reset(w)
		registered.ServeHTTP(buffered{w, out}, new(http.Request)) // which accepts nothing, and so gets text
		for _, p := range pages {
			p.write(out)
		}
		if s.Topics != nil {
			s.Calls.write(text{out})
			s.Topics.shown.Load().write(text{out})
		}
		_ = out.Flush() // a client that is gone reads nothing
	})
	if s.compress {
		return gzhttp.GzipHandler(page)
	}
	return page
}

type buffered struct {
	http.ResponseWriter
	out *bufio.Writer
}

func (b buffered) Write(p []byte) (int, error) { return b.out.Write(p) }

// Families are all metrics that a node may show.
func Families() []Family {
	all := Simulated().families
	for _, f := range ofCalls {
		all = append(all, f.Family)
	}
	for _, f := range ofTopics {
		all = append(all, f.Family)
	}
	for _, f := range ofPartitions {
		all = append(all, f.Family)
	}
	return all
}

// Names are all series that a node may show, sorted, those of a histogram with their endings.
func Names() (names []string) {
	for _, f := range Families() {
		if f.Type == histogram {
			names = append(names, f.Name+"_bucket", f.Name+"_sum", f.Name+"_count")
		} else {
			names = append(names, f.Name)
		}
	}
	slices.Sort(names)
	return names
}
