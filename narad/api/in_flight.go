package api

import (
	"sync"
	"time"

	"narad.example/narad/wire"
)

// inFlight counts the records that each user is producing, or waiting to consume, on this node.
type inFlight struct {
	what  string // for the refusal
	limit int    // below 1 there is none

	mu    sync.Mutex // guards users
	users map[string]int
}

// permit is one request's part of its user's limit.
type permit struct {
	of   *inFlight
	user string
	held int
}

// hold makes the request count as n records, or as the whole limit if that is less, so that a batch of any size can run alone.
// A refused request holds nothing any more: of several batches that are in each other's way, the last one gets through.
func (p *permit) hold(n int) error {
	f := p.of
	if f.limit < 1 {
		return nil
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	var err error
	others := f.users[p.user] - p.held
	if p.held = min(n, f.limit); p.held > f.limit-others {
		p.held, err = 0, wire.Refuse(wire.Throttled, "too many %s at once for this user", f.what).After(time.Second)
	}
	if f.users[p.user] = others + p.held; f.users[p.user] == 0 {
		delete(f.users, p.user)
	}
	return err
}

func (p *permit) release() { _ = p.hold(0) } // nothing always fits
