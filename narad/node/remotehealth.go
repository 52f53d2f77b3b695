package node

import (
	"strings"
	"sync"
	"time"

	"narad.example/narad/metrics"
)

// remoteHealth remembers how requests to each remote went from this node: when one was last answered well, and of which class the newest
// trouble is, until a good answer ends it (link.Health). What a good answer still lacked, such as Narad's shape, is a trouble of its own.
//
// It knows the remotes that there are. Requests and cursors end after their remote was deleted, and what they tell then is dropped, so that no
// series of it comes back for good.
type remoteHealth struct {
	now    func() time.Time
	series *metrics.Set

	mu      sync.Mutex // guards what follows, and the series of each remote
	remotes map[string]remoteFare
	resent  map[string]int // records by name; it outlasts a remote, since the links send them again to the next one of that name
}

type remoteFare struct {
	lastOK  time.Time
	trouble string // a class, empty when clean
}

func newRemoteHealth(now func() time.Time, series *metrics.Set) *remoteHealth {
	return &remoteHealth{now: now, series: series, remotes: map[string]remoteFare{}, resent: map[string]int{}}
}

// Remote tells how a remote fared: the zero time for never, an empty class when clean.
func (h *remoteHealth) Remote(name string) (lastOK time.Time, lastError string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	f := h.remotes[name]
	return f.lastOK, f.trouble
}

// meet notes that a remote is there.
func (h *remoteHealth) meet(remote string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if _, ok := h.remotes[remote]; !ok {
		h.remotes[remote] = remoteFare{}
		h.series.Remote.Resent.WithLabelValues(remote).Add(float64(h.resent[remote]))
	}
}

// resend counts the records of a request that failed and may have landed.
func (h *remoteHealth) resend(remote string, records int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.resent[remote] += records
	if _, ok := h.remotes[remote]; ok {
		h.series.Remote.Resent.WithLabelValues(remote).Add(float64(records))
	}
}

// answered notes a status in digits, or "error".
func (h *remoteHealth) answered(remote, code string) {
	if strings.HasPrefix(code, "2") {
		h.change(remote, func(f *remoteFare) { *f = remoteFare{lastOK: h.now()} })
	}
}

func (h *remoteHealth) failed(remote, class string) {
	h.change(remote, func(f *remoteFare) { f.trouble = class })
}

// show sets series of a remote, unless it is gone.
func (h *remoteHealth) show(remote string, set func(*metrics.Remote)) {
	h.change(remote, func(*remoteFare) { set(&h.series.Remote) })
}

func (h *remoteHealth) change(remote string, do func(f *remoteFare)) {
	h.mu.Lock()
	defer h.mu.Unlock()
	f, ok := h.remotes[remote]
	if !ok {
		return
	}
	do(&f)
	h.remotes[remote] = f
}

// forget takes a remote that is gone out, and its series with it.
func (h *remoteHealth) forget(remote string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.remotes, remote)
	h.series.ForgetRemote(remote)
}
