package metrics

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

type shapes struct {
	version uint64
	all     []Shape
}

func (c *shapes) become(all ...Shape) { c.version, c.all = c.version+1, all }
func (c *shapes) Version() uint64     { return c.version }
func (c *shapes) All() []Shape        { return c.all }

func (c *shapes) ByID(id string) (Shape, bool) { return c.ByName(id) }

func (c *shapes) ByName(key string) (Shape, bool) {
	if i := slices.IndexFunc(c.all, func(s Shape) bool { return s.Name == key || s.ID == key }); i >= 0 {
		return c.all[i], true
	}
	return Shape{}, false
}

func following(all ...Shape) (*Set, *shapes) {
	s, c := Simulated(), &shapes{1, all}
	s.Follow("me", c)
	return s, c
}

func scrape(s *Set) string {
	s.Topics.Sync()
	rec := httptest.NewRecorder()
	s.Handler().ServeHTTP(rec, httptest.NewRequest(http.MethodGet, "/metrics", nil))
	return rec.Body.String()
}

var (
	orders = Shape{ID: "1", Name: "orders", Owners: []string{"me"}}
	copied = Shape{ID: "2", Name: "copy", Parent: "orders"}
)

func TestSeriesFollowTheCatalog(t *testing.T) {
	const consumed, committed = `narad_messages_consumed_total{partition="0",topic="orders"} `, `narad_fanout_committed_total{child="copy",parent="orders"} `
	for name, c := range map[string]struct {
		then       []Shape
		has, lacks string
	}{
		"as it was": {[]Shape{orders, copied}, consumed + "2", committed + "1"},
		"deleted":   {nil, "", `"orders"`},
		"made anew": {[]Shape{{ID: "3", Name: "orders", Owners: orders.Owners}}, consumed + "0", consumed + "1"},
		"grown":     {[]Shape{{ID: "1", Name: "orders", Owners: []string{"me", "me"}}}, `{partition="1",topic="orders"} 0`, consumed + "1"},
		"moved":     {[]Shape{{ID: "1", Name: "orders", Owners: []string{"you"}}, copied}, committed + "2", `partition="0"`},
		"detached":  {[]Shape{orders, {ID: "2", Name: "copy"}}, `topic="copy"`, `child="copy"`},
		"adopted":   {[]Shape{orders, {ID: "2", Name: "copy", Parent: "other"}}, `{child="copy",parent="other"} 0`, committed},
	} {
		t.Run(name, func(t *testing.T) {
			s, catalog := following(orders, copied)
			for range 2 { // before the change and after it
				s.Topics.ByID("1").Partition(0).Consumed.Add(1)
				s.Topics.Child("orders", "copy").Committed.Inc()
				catalog.become(c.then...)
			}
			require.Contains(t, scrape(s), c.has)
			require.NotContains(t, scrape(s), c.lacks)
			require.Len(t, s.Topics.byID, len(c.then))
		})
	}
}

func TestCountingAllocatesNothing(t *testing.T) {
	s, _ := following(orders, copied)
	require.Zero(t, testing.AllocsPerRun(10, func() {
		s.Topics.ByID("1").Partition(0).Fsyncs.Observe(time.Second)
		s.Topics.ByName("orders").Consumes[Hit].Observe(time.Second)
		s.Topics.Child("orders", "copy").Committed.Inc()
		s.Calls.Answered("/v1/topics", http.MethodGet, http.StatusOK, time.Second)
		s.Calls.Traffic("/v1/topics", 1, 2)
		s.Calls.Called("Commit", "ok", time.Second)
		s.Schema.Seconds.Observe(1)
	}))
}

func TestLabelsStayText(t *testing.T) {
	s, _ := following()
	page := s.NewPage()
	page.Add(s.Broker.DecommissionBlocked, 0.5, "a\"b\\\n", "dead")
	s.Show(func() *Page { return page })
	require.Contains(t, scrape(s), `narad_decommission_blocked{node="a\"b\\\n",reason="dead"} 0.5`)
}

// sink is a client that only counts.
type sink struct {
	httptest.ResponseRecorder
	bytes int64
}

func (s *sink) Write(p []byte) (int, error) {
	s.bytes += int64(len(p))
	return len(p), nil
}

// busyNode returns the scrape of a node whose topics have three partitions, all in use.
func busyNode(topics int) func() (bytes int64) {
	all := make([]Shape, topics)
	for i := range all {
		all[i] = Shape{ID: strconv.Itoa(i), Name: fmt.Sprint("topic-", i), Owners: []string{"me", "me", "me"}}
	}
	s, _ := following(all...)
	s.Topics.Sync()
	page := s.NewPage()
	for _, t := range all {
		for p := range t.Owners {
			s.Topics.ByID(t.ID).Partition(p).Fsyncs.Observe(time.Millisecond)
			s.Topics.ByID(t.ID).Partition(p).Flushes.Observe(time.Millisecond)
			for metric, at := range s.place {
				if slices.Equal(s.families[at].Labels, []string{"topic", "partition"}) {
					page.Add(metric, 1, t.Name, strconv.Itoa(p))
				}
			}
		}
	}
	s.Show(func() *Page { return page })
	h := s.Handler()
	return func() int64 {
		var to sink
		h.ServeHTTP(&to, new(http.Request))
		return to.bytes
	}
}

func TestAScrapeAllocatesNothingForAPartition(t *testing.T) {
	few, many := busyNode(1), busyNode(500)
	require.InDelta(t, testing.AllocsPerRun(3, func() { few() }), testing.AllocsPerRun(3, func() { many() }), 200)
}

func BenchmarkScrape(b *testing.B) {
	for _, topics := range []int{100, 5000} {
		b.Run(fmt.Sprint(topics, " topics"), func(b *testing.B) {
			once := busyNode(topics)
			b.ReportAllocs()
			for b.Loop() {
				b.SetBytes(once())
			}
		})
	}
}
