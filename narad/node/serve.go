package node

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"net/http"
	"net/http/pprof"
	"strings"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus/promhttp"

	"narad.example/narad/api"
	"narad.example/narad/ask"
	"narad.example/narad/audit"
	"narad.example/narad/cluster"
	"narad.example/narad/sleep"
	"narad.example/narad/wire"
)

// contactWithin is how old the last word of a leader may be on a ready node.
const contactWithin = 5 * time.Second

// serve opens the API and, where set, the metrics and profiling listeners.
func (n *Node) serve(context.Context) error {
	h := n.cfg.HTTP
	access := api.MetricsUsers
	switch {
	case h.MetricsAddr != "":
		access = api.MetricsElsewhere
	case h.MetricsUnauthenticated:
		access = api.MetricsEveryone
	}
	trail := audit.New(n.log)
	trail.OnDrop = n.metrics.Broker.Errors.WithLabelValues("audit", "lost").Inc
	n.base.run("audit lines", trail.Retry)
	if n.front.certs != nil {
		n.loops.run("certificate", n.front.certs.follow)
	}
	links := apiLinks{n.here.Links}
	moves := &cluster.Moves{Meta: n.meta, Member: n.meta.Member, Dead: n.member.dead, Current: n.nodes.Current}
	server := api.New(api.Options{
		Control: n.control, Users: n.users, Topics: n.topics, Listing: n.nodes, Links: links, Remotes: links,
		Moves: moves, Mover: moves, Members: ask.Members{Nodes: n.nodes, Log: n.log},
		Producer: &ask.Producer{Nodes: n.nodes}, Consumer: timedConsumer{&ask.Consumer{Nodes: n.nodes}, n.metrics.Topics},
		Replica: n.nodes, Health: n, Audit: trail, Logger: n.log, Older: n.o.Older,
		Limits: api.Limits{
			BatchBytesInFlight: h.MaxBatchBodyBytesInFlight, ConsumesPerIdentity: cmp.Or(h.MaxConsumeInFlightPerUser, math.MaxInt),
			ProducesPerIdentity: h.MaxProduceInFlightPerUser,
			ConsumeWait:         time.Duration(h.MaxConsumeWait), HeaderBytes: h.MaxHeaderBytes,
		},
		Metrics: n.metrics.Handler(), MetricsAccess: access,
		Observe: n.metrics.Calls.Answered, Traffic: n.metrics.Calls.Traffic,
		Starting:      func() bool { return !n.status.current.Load() }, // a leader that is lost later closes nothing
		BudgetRefused: n.metrics.Broker.BudgetRefused.Inc,
	})
	if h.MetricsAddr != "" {
		if _, err := n.front.listen("http.metrics_addr", h.MetricsAddr, server.Plain(), nil); err != nil {
			return err
		}
	}
	if h.PprofAddr != "" {
		if _, err := n.front.listen("http.pprof_addr", h.PprofAddr, profiles(), nil); err != nil {
			return err
		}
	}
	if n.single() { // a single node has passed a barrier by now
		n.status.seen()
	} else {
		n.loops.run("first look", n.firstLook)
	}
	addr, err := n.front.listen("http.addr", h.Addr, promhttp.InstrumentHandlerInFlight(n.metrics.Broker.HTTPInFlight, server), n.front.certs.config())
	if err != nil {
		return err
	}
	n.front.addr = addr
	n.here.Serving = n.status.current.Load
	n.here.Open()
	return nil
}

// firstLook waits until the replica is current for the first time. There is nothing to watch while nobody leads, so it asks again. A node that
// must not run with what the metadata holds then, which a start cannot know before a leader speaks, never opens its API.
func (n *Node) firstLook(ctx context.Context) error {
	for ctx.Err() == nil {
		if n.nodes.Current(ctx) == nil {
			if err := n.remote.mayHold(); err != nil {
				return err
			}
			n.here.Moves.Begin()
			n.here.CloseIngress() // before the first produce: a leader may have counted this node's records in its last life
			n.status.seen()
			n.member.tellLost()
			return nil
		}
		sleep.For(ctx, lookAgain)
	}
	return nil
}

// profiles serves net/http/pprof on a listener of its own.
func profiles() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("/debug/pprof/", pprof.Index)
	mux.HandleFunc("/debug/pprof/cmdline", pprof.Cmdline)
	mux.HandleFunc("/debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("/debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("/debug/pprof/trace", pprof.Trace)
	return mux
}

// status is what the probes ask.
type status struct {
	stopping, loggedIn atomic.Bool
	current            atomic.Bool   // the replica has held everything that was committed before the start
	whenCurrent        chan struct{} // closed then
}

func newStatus() *status { return &status{whenCurrent: make(chan struct{})} }

// seen is called once, by who found the replica current.
func (s *status) seen() {
	s.current.Store(true)
	close(s.whenCurrent)
}

// Stopping tells whether the node has begun to stop (api.Health).
func (n *Node) Stopping() bool { return n.status.stopping.Load() }

// Why a node is not ready. Whoever probes it reads these; what stands behind one, such as an address, is in the log alone.
var (
	errNoLeader = wire.Refuse(wire.Unavailable, "no leader was heard of within 5 s; the log of this node may say why")
	errNoLogin  = wire.Refuse(wire.Unavailable, "the root admin does not exist yet")
	errBehind   = wire.Refuse(wire.Unavailable, "the metadata of this node is not current yet")
	errNoMember = wire.Refuse(wire.Unavailable, "this node is not registered as a member yet")
)

// Ready returns nil when a leader was heard of within 5 s, a login works and the other nodes know this one (api.Health).
func (n *Node) Ready(context.Context) (degraded string, err error) {
	if err := n.Failure(); err != nil {
		return "", err
	}
	if !n.member.hears() {
		if why := cmp.Or(n.meta.DiskFailed(), n.member.met()); why != nil {
			return "", fmt.Errorf("%w: %w", errNoLeader, why)
		}
		return "", errNoLeader
	}
	if !n.status.current.Load() {
		return "", errBehind
	}
	if !n.status.loggedIn.Load() {
		return "", errNoLogin
	}
	if _, ok := n.meta.Member(n.id); !ok { // the others cannot reach it, and the release gate is closed
		return "", errNoMember
	}
	degraded = n.owned.degraded()
	if n.here.Ingress.Failed() != nil {
		degraded = strings.TrimSuffix("the ingress log takes no records until the next start; "+degraded, "; ")
	}
	return degraded, nil
}
