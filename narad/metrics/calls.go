package metrics

import (
	"strconv"
	"sync"
	"sync/atomic"
	"time"
)

// Calls counts the requests of clients and this node's calls of other nodes. Only the first one of a kind allocates.
type Calls struct {
	answers table[answer, Times]
	routes  table[string, traffic]
	calls   table[call, atomic.Int64]
	ops     table[string, Times]
}

type (
	answer struct {
		route, method string
		status        int
	}
	traffic struct{ in, out atomic.Int64 }
	call    struct{ op, outcome string }
)

// Answered counts a request to the API.
func (c *Calls) Answered(route, method string, status int, took time.Duration) {
	c.answers.row(answer{route, method, status}, func() string {
		return label("method", method) + "," + label("route", route) + "," + label("status", strconv.Itoa(status))
	}).Observe(took)
}

// Traffic counts the bytes of the bodies of a request and its answer.
func (c *Calls) Traffic(route string, in, out int64) {
	t := c.routes.row(route, func() string { return label("route", route) })
	t.in.Add(in)
	t.out.Add(out)
}

// Called counts a call of another node.
func (c *Calls) Called(op, outcome string, took time.Duration) {
	c.calls.row(call{op, outcome}, func() string { return label("op", op) + "," + label("outcome", outcome) }).Add(1)
	c.ops.row(op, func() string { return label("op", op) }).Observe(took)
}

var ofCalls = []counted[Calls]{
	{newFamily("http_requests_total", counter, "Requests answered.", "route", "method", "status"), func(out text, name string, c *Calls) {
		c.answers.each(func(labels string, h *Times) { out.line(float64(h.below()[timeBuckets]), name, "", labels) })
	}},
	{newFamily("http_request_duration_seconds", histogram, "Time of a request.", "route", "method", "status"), func(out text, name string, c *Calls) {
		c.answers.each(func(labels string, h *Times) { out.times(name, h, "", labels) })
	}},
	{newFamily("http_request_bytes_in_total", counter, "Bytes read of the bodies of requests.", "route"), func(out text, name string, c *Calls) {
		c.routes.each(func(labels string, t *traffic) { out.count(name, &t.in, labels) })
	}},
	{newFamily("http_response_bytes_out_total", counter, "Bytes of the bodies of answers.", "route"), func(out text, name string, c *Calls) {
		c.routes.each(func(labels string, t *traffic) { out.count(name, &t.out, labels) })
	}},
	{newFamily("cluster_rpc_requests_total", counter, "Calls of other nodes.", "op", "outcome"), func(out text, name string, c *Calls) {
		c.calls.each(func(labels string, n *atomic.Int64) { out.count(name, n, labels) })
	}},
	{newFamily("cluster_rpc_request_seconds", histogram, "Time of a call of another node.", "op"), func(out text, name string, c *Calls) {
		c.ops.each(func(labels string, h *Times) { out.times(name, h, "", labels) })
	}},
}

func (c *Calls) write(out text) {
	for _, f := range ofCalls {
		_, _ = out.out.WriteString(f.head)
		f.write(out, f.Name, c)
	}
}

// table holds values for keys of which the code has few. Rows never go.
type table[K comparable, V any] struct {
	mu    sync.RWMutex // guards what follows
	byKey map[K]*V
	rows  []row[V]
}

type row[V any] struct {
	labels string
	value  *V
}

func (t *table[K, V]) row(key K, labels func() string) *V {
	t.mu.RLock()
	v := t.byKey[key]
	t.mu.RUnlock()
	if v != nil {
		return v
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.byKey == nil {
		t.byKey = map[K]*V{}
	}
	if t.byKey[key] == nil {
		t.byKey[key] = new(V)
		t.rows = append(t.rows, row[V]{labels(), t.byKey[key]})
	}
	return t.byKey[key]
}

func (t *table[K, V]) each(visit func(labels string, value *V)) {
	t.mu.RLock()
	rows := t.rows
	t.mu.RUnlock()
	for _, r := range rows {
		visit(r.labels, r.value)
	}
}
