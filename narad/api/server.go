package api

import (
	"cmp"
	"log/slog"
	"net/http"
	"path"
	"runtime/debug"
	"strings"
	"sync"
	"time"

	"narad.example/narad/access"
	"narad.example/narad/audit"
	"narad.example/narad/wire"
)

// MetricsAccess says who reads /metrics on the API port.
type MetricsAccess uint8

// The metrics access modes.
const (
	MetricsUsers     MetricsAccess = iota // any valid user
	MetricsEveryone                       // http.metrics_unauthenticated
	MetricsElsewhere                      // http.metrics_addr: not on the API port at all
)

// Limits of a Server; a zero member is its default of docs/api.md.
type Limits struct {
	BatchBytesInFlight  int64         // batch bodies over 1 MiB being read, 256 MiB
	ConsumesPerIdentity int           // 1,024
	ProducesPerIdentity int           // 0 is no limit
	ConsumeWait         time.Duration // 10 s
	Messages            int           // per batch produce, 1,000
	HeaderBytes         int           // 64 KiB
}

// Options of a Server.
type Options struct {
	Control  *access.Control
	Users    *access.Users
	Topics   Topics
	Listing  Listing
	Links    Links
	Remotes  Remotes
	Moves    Moves
	Mover    Mover
	Members  Members
	Producer Producer
	Consumer Consumer
	Health   Health
	Replica  Replica // nil: the metadata is never behind
	Audit    *audit.Log
	Logger   *slog.Logger
	Limits   Limits
	Older    bool // answers as a release before remotes does (node.Options.Older)

	Metrics       http.Handler // nil: no such route
	MetricsAccess MetricsAccess
	// Observe is called once per request with the pattern's path (`unmatched` for none) and 499 for a client that left.
	Observe func(route, method string, status int, d time.Duration)
	// Traffic, which may be nil, is called once per request with the bytes of the body that were read, as sent, and those of the answer's.
	Traffic func(route string, in, out int64)
	// Starting, which may be nil, tells that this node has not yet seen what was committed before its start: it would deny users and
	// topics that exist.
	Starting func() bool
	// BudgetRefused is called for each batch refused because BatchBytesInFlight was used up.
	BudgetRefused func()
}

// Server is the handler of the API port.
type Server struct {
	o        Options
	mux      *http.ServeMux
	budget   budget
	consumes inFlight
	produces inFlight
	unready  unready
	unzstds  sync.Pool // of *zstd.Decoder; a decoder stays with its server
}

// New makes a Server.
func New(o Options) *Server {
	l := &o.Limits
	if o.Older {
		l.Messages = olderMessages
	}
	l.BatchBytesInFlight = cmp.Or(l.BatchBytesInFlight, 256<<20)
	l.ConsumesPerIdentity = cmp.Or(l.ConsumesPerIdentity, 1024)
	l.ConsumeWait = cmp.Or(l.ConsumeWait, 10*time.Second)
	l.Messages = cmp.Or(l.Messages, wire.MaxMessages)
	l.HeaderBytes = cmp.Or(l.HeaderBytes, 64<<10)
	if o.Observe == nil {
		o.Observe = func(string, string, int, time.Duration) {}
	}
	if o.BudgetRefused == nil {
		o.BudgetRefused = func() {}
	}
	s := &Server{o: o, mux: http.NewServeMux(), budget: budget{limit: l.BatchBytesInFlight}}
	s.consumes = inFlight{what: "consumes", limit: l.ConsumesPerIdentity, users: map[string]int{}}
	s.produces = inFlight{what: "produces", limit: l.ProducesPerIdentity, users: map[string]int{}}
	s.unzstds.New = newUnzstd
	for _, rt := range routes() {
		if o.Older && rt.ofRemotes() {
			continue
		}
		s.mux.Handle(rt.pattern, s.serve(rt))
	}
	if o.Metrics != nil && o.MetricsAccess != MetricsElsewhere {
		s.mux.HandleFunc("GET /metrics", func(w http.ResponseWriter, r *http.Request) {
			w.(*call).route = "/metrics"
			o.Metrics.ServeHTTP(w, r)
		})
	}
	return s
}

// Plain is the handler of http.metrics_addr: the metrics and the probes, without credentials.
func (s *Server) Plain() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /healthz", s)
	mux.Handle("GET /readyz", s)
	if s.o.Metrics != nil {
		mux.Handle("GET /metrics", s.o.Metrics)
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set(wire.HeaderRequestID, requestID(r))
		if unclean(r.URL.EscapedPath()) {
			http.NotFound(w, r)
			return
		}
		mux.ServeHTTP(w, r)
	})
}

// unclean tells whether ServeMux would redirect to the clean path; here that is an unknown route.
func unclean(escaped string) bool {
	clean := path.Clean(escaped)
	return clean != escaped && clean+"/" != escaped || !strings.HasPrefix(escaped, "/") || escaped == "//"
}

// headerBytes is the size of the header lines. The limit of net/http lets 4 KiB more through than it is set to.
func headerBytes(h http.Header) (n int) {
	for name, values := range h {
		for _, v := range values {
			n += len(name) + len(": \r\n") + len(v)
		}
	}
	return n
}

// ServeHTTP answers one request.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	start := time.Now()
	c := &call{ResponseWriter: w, s: s, r: r, requestID: requestID(r), route: "unmatched", received: countedBody{ReadCloser: r.Body}}
	w.Header().Set(wire.HeaderRequestID, c.requestID)
	defer func() {
		s.o.Observe(c.route, method(r.Method), c.status, time.Since(start))
		if s.o.Traffic != nil {
			s.o.Traffic(c.route, c.received.bytes, c.written)
		}
	}()
	defer s.recovered(c)
	escaped := r.URL.EscapedPath()
	if escaped == "/v1/remotes" || strings.HasPrefix(escaped, "/v1/remotes/") || escaped == "/v1/cluster/reencrypt-remotes" ||
		strings.HasPrefix(escaped, "/v1/topics/") && strings.Contains(escaped, "/children") {
		w.Header().Set("Cache-Control", "no-store")
		w.Header().Set("X-Content-Type-Options", "nosniff")
	}
	if headerBytes(r.Header) > s.o.Limits.HeaderBytes {
		http.Error(c, "431 Request Header Fields Too Large", http.StatusRequestHeaderFieldsTooLarge)
		return
	}
	if s.o.Starting != nil && s.o.Starting() && (strings.HasPrefix(r.URL.Path, "/v1/") || r.URL.Path == "/metrics") {
		c.refuse(wire.Refuse(wire.Unavailable, "this node is starting").After(time.Second))
		return
	}
	if !s.open(r, escaped) {
		if err := c.authenticate(); err != nil {
			c.refuse(err)
			return
		}
	}
	if unclean(escaped) {
		s.unmatched(c, http.NotFoundHandler())
		return
	}
	if h, pattern := s.mux.Handler(r); pattern == "" {
		s.unmatched(c, h)
		return
	}
	s.mux.ServeHTTP(c, r)
}

// unmatched answers an unknown route or method in Go's plain words, behind the guard.
func (s *Server) unmatched(c *call, plain http.Handler) {
	if p := c.guard(); p != nil {
		c.refuse(p)
		return
	}
	plain.ServeHTTP(c, c.r)
}

// open tells whether a request needs no credentials.
func (s *Server) open(r *http.Request, escaped string) bool {
	if r.Method != http.MethodGet && r.Method != http.MethodHead {
		return false
	}
	switch escaped {
	case "/healthz", "/readyz", "/openapi.yaml":
		return true
	case "/metrics":
		return s.o.MetricsAccess == MetricsEveryone
	}
	return false
}

// recovered turns a panic outside of a handler into a 500. What was panicked with is not logged unless it is the runtime's own,
// since it may quote anything.
func (s *Server) recovered(c *call) {
	v := recover()
	if v == nil {
		return
	}
	if v == http.ErrAbortHandler { //nolint:errorlint // the sentinel is panicked with as it is
		panic(v)
	}
	s.logPanic(c, v)
	if c.status != 0 {
		panic(http.ErrAbortHandler) // the answer has begun and cannot be taken back
	}
	c.refuse(errPanic)
}

func (s *Server) logPanic(c *call, v any) {
	s.o.Logger.Error("panic in a request", "route", c.route, "request_id", c.requestID, "panic", panicText(v),
		"stack", string(debug.Stack()))
}

// method bounds the metric's label.
func method(m string) string {
	switch m {
	case http.MethodGet, http.MethodHead, http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete, http.MethodOptions:
		return m
	}
	return "other"
}
