package api

import (
	"context"
	"net/http"
	"strings"
	"time"

	"narad.example/narad/wire"
)

// Replica is this node's copy of the metadata, from which every request is answered (ask.Nodes). narad/node/DESIGN.md says what clients may expect.
type Replica interface {
	// CatchUp returns nil once the copy holds every change that was answered before the call.
	CatchUp(ctx context.Context) error
	// Spread waits until the copies of the other nodes hold what this one does.
	Spread(ctx context.Context)
}

var errBehind = wire.Refuse(wire.Unavailable, "no leader confirms what this node knows; try again").After(time.Second)

// changes tells whether a route may change the metadata. All such routes are audited.
func (rt route) changes() bool {
	return rt.event != "" && !strings.HasPrefix(rt.pattern, http.MethodGet)
}

// current is the handler of a route, kept from refusing by a copy that is behind.
func (s *Server) current(rt route) handler {
	switch {
	case s.o.Replica == nil:
		return rt.handle
	case rt.changes():
		return catchUpFirst(rt.handle)
	}
	return catchUpIfRefused(rt.handle)
}

// catchUpFirst is for changes. One that finds no leader is tried all the same, because its proposal waits for an election.
func catchUpFirst(h handler) handler {
	return func(c *call) (answer, error) {
		if c.s.o.Replica.CatchUp(c.ctx()) == nil {
			return c.afresh(h)
		}
		a, err := h(c)
		// A conflict may be the word of a leader that was elected meanwhile.
		if kind := wire.KindOf(err); kind == wire.NotFound || kind == wire.Conflict && c.s.o.Replica.CatchUp(c.ctx()) != nil {
			err = errBehind
		}
		return a, err
	}
}

// catchUpIfRefused is for reads and messages, which ask nobody while they succeed. A missing topic, partition, grant or incarnation is found before
// the body is read, so the handler can run again.
func catchUpIfRefused(h handler) handler {
	return func(c *call) (answer, error) {
		a, err := h(c)
		if err == nil || c.received.bytes > 0 {
			return a, err
		}
		switch kind := wire.KindOf(err); {
		case kind != wire.NotFound && kind != wire.Precondition && kind != wire.Denied && kind != wire.Invalid:
		case c.s.o.Replica.CatchUp(c.ctx()) == nil:
			return c.afresh(h)
		case kind == wire.NotFound, kind == wire.Precondition:
			err = errBehind
		}
		return a, err
	}
}

// afresh runs a handler with the grants that the caller has after a catch-up.
func (c *call) afresh(h handler) (answer, error) {
	c.query = nil // a query that does not parse is refused when it is parsed
	if err := c.authenticate(); err != nil {
		return answer{}, err
	}
	return h(c)
}
