package fakes

import (
	"cmp"
	"context"
	"errors"
	"io"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"narad.example/harness/ledger"
	"narad.example/narad/sleep"
	"narad.example/narad/wire"
)

// TargetConfig is what a scripted target needs; it travels as JSON into a container.
type TargetConfig struct {
	Name    string            `json:"name"`
	Listen  string            `json:"listen"`  // host:port of the TLS edge
	Control string            `json:"control"` // host:port of the control endpoint, "" for none
	Cert    Cert              `json:"cert"`
	Faces   map[string]Cert   `json:"faces,omitempty"` // certificates of other faces (CA.Faces)
	Users   map[string]string `json:"users"`           // name to password
	Script  Script            `json:"script"`
	// Elsewhere is where another host of the rig listens, to which a script may redirect, and ElsewhereURL how the caller would find it;
	// "" for none.
	Elsewhere    string `json:"elsewhere,omitempty"`
	ElsewhereURL string `json:"elsewhere_url,omitempty"`

	Epoch time.Time `json:"epoch"` // the run's start, from which the recorded times count
	Net   Net       `json:"-"`
}

// Target is a scripted HTTPS target. It keeps all that it saw.
type Target struct {
	*edge
	store *store
	users map[string]string

	other        *server // the host of a redirect, nil for none
	elsewhereURL string
}

// RunTarget serves until ctx ends.
func RunTarget(ctx context.Context, c TargetConfig) error {
	f, err := StartTarget(c)
	return until(ctx, f, err)
}

// StartTarget checks the script, listens and serves; Close ends it.
func StartTarget(c TargetConfig) (*Target, error) {
	if err := c.Script.Check(); err != nil {
		return nil, err
	}
	f := &Target{edge: newEdge(newRecorder(c.Name, c.Epoch), newPlay(c.Script)), store: newStore(c.Script.Topics), users: maps.Clone(c.Users)}
	err := f.startElsewhere(c)
	if err == nil {
		err = f.open(c.Net, c.Listen, c.Control, c.Cert, c.Faces, f.answer)
	}
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// Close cuts what is on the wire and waits for every handler.
func (f *Target) Close() error {
	err := f.edge.Close()
	if f.other != nil {
		err = errors.Join(err, f.other.close())
	}
	return err
}

// visit is one request at the fake.
type visit struct {
	f       *Target
	r       *http.Request
	line    ledger.WireRequest
	records []record // of a batch; with unread those before what is wrong with it
	unread  error
}

func (f *Target) answer(w http.ResponseWriter, r *http.Request) {
	v := &visit{f: f, r: r, line: requestLine(r)}
	v.line.At = f.rec.now()
	if st := f.play.early(r); st != nil {
		n, _ := io.CopyN(io.Discard, r.Body, int64(max(st.Answer.Bytes, 1))) // a shorter body is cut all the same
		v.line.Bytes, v.line.Step = int(n), st.Name
		v.send(w, st.build(v, -1), ledger.WireCut)
		return
	}
	body, err := io.ReadAll(io.LimitReader(r.Body, maxKept+1))
	v.line.Bytes = len(body)
	if err != nil {
		v.send(w, answer{how: closeFirst}, ledger.WireCut) // the caller went away in its upload
		return
	}
	if batchTopic(r) != "" {
		v.records, v.unread = decodeBatch(body, r.Header.Get("Content-Encoding"))
		v.line.Records = wireRecords(v.records)
		v.line.Pinned = v.line.Pinned || pinned(v.records)
	}
	st, place := f.play.pick(r, body, v.records)
	if st == nil {
		v.fromStore(w)
		return
	}
	v.line.Step = st.Name
	if st.entry.build == nil {
		sleep.For(v.r.Context(), time.Duration(st.Answer.DelayMS)*time.Millisecond)
		v.fromStore(w)
		return
	}
	v.script(w, st, place)
}

func (v *visit) fromStore(w http.ResponseWriter) {
	a := v.serve()
	outcome := ledger.WireAnswered
	switch {
	case a.status >= 300:
		outcome = ledger.WireRefused
	case len(v.records) > 0:
		outcome = ledger.WireAccepted
	}
	v.send(w, a, outcome)
}

// script sends the answer of a step. A request that the store took first is accepted, whatever the caller gets to see.
func (v *visit) script(w http.ResponseWriter, st *running, place int) {
	delay := time.Duration(st.Answer.DelayMS) * time.Millisecond
	a := st.build(v, place)
	outcome := ledger.WireRefused
	switch {
	case a.how == silence:
		outcome = ledger.WireHung
	case a.how != whole && a.how != verbatim:
		outcome = ledger.WireCut
	case a.status < 300:
		outcome = ledger.WireAnswered
	}
	if a.how != silence {
		sleep.For(v.r.Context(), delay)
	}
	if st.entry.stores && v.serve().status == http.StatusAccepted {
		outcome = ledger.WireAccepted
		v.line.Doubt = !slices.Contains(st.entry.Rows, "answer-202")
	}
	if a.how == silence {
		v.hang(delay, outcome)
		return
	}
	v.send(w, a, outcome)
}

// hang stays silent until the caller or the fake ends, or for d.
func (v *visit) hang(d time.Duration, outcome string) {
	seq := v.take(0, outcome)
	ctx, cancel := context.WithCancel(v.r.Context())
	stop := context.AfterFunc(v.f.ctx, cancel)
	if d == 0 {
		<-ctx.Done()
	}
	sleep.For(ctx, d)
	stop()
	cancel()
	v.f.rec.sent(seq, false)
	reset(v.r)
}

func (st *running) build(v *visit, place int) answer {
	q := asked{
		Reply: st.Answer, records: len(v.records), place: place, path: v.r.URL.EscapedPath(), topicID: v.line.TopicID, requestID: v.line.RequestID,
		topic: v.line.Topic, authorization: v.r.Header.Get("Authorization"), elsewhere: v.f.elsewhereURL,
	}
	q.user, q.pass, _ = v.r.BasicAuth()
	q.id, q.parts = v.f.store.about(q.topic)
	a := st.entry.build(q)
	a.status = cmp.Or(q.Status, a.status)
	if a.header == nil {
		a.header = http.Header{}
	}
	if q.RetryAfter != "" && a.header.Get("Retry-After") == "" {
		a.header.Set("Retry-After", retryAfter(q.RetryAfter))
	}
	for name, value := range q.Headers {
		a.header.Set(name, value)
	}
	return a
}

// take writes the request down at the place of its answer.
func (v *visit) take(status int, outcome string) int64 {
	v.line.Status, v.line.Outcome, v.line.Done = status, outcome, v.f.rec.now()
	return v.f.rec.add(v.line)
}

// send writes the request down and answers it. It may end in a panic that closes the connection (net/http's way).
func (v *visit) send(w http.ResponseWriter, a answer, outcome string) {
	v.line.RetryAfter = strings.Join(a.header.Values("Retry-After"), ", ")
	seq := v.take(a.status, outcome)
	a = a.marked()
	sent := false
	defer func() { v.f.rec.sent(seq, sent) }()
	switch a.how {
	case closeFirst:
		panic(http.ErrAbortHandler)
	case resetFirst:
		reset(v.r)
	case verbatim:
		sent = v.verbatim(w, a)
		return
	}
	h := w.Header()
	if id := v.requestID(a); id != "" {
		h.Set(wire.HeaderRequestID, id)
	}
	if a.header.Get("Content-Type") == "" {
		h["Content-Type"] = nil // else the server guesses one
	}
	maps.Copy(h, a.header)
	if a.how == tear {
		h.Set("Content-Length", strconv.Itoa(len(a.body)))
		a.body = a.body[:a.part]
	}
	w.WriteHeader(a.status)
	if len(a.body) > 0 {
		if _, err := w.Write(a.body); err != nil {
			return
		}
	}
	flushed := http.NewResponseController(w).Flush() == nil
	switch {
	case a.resets:
		reset(v.r)
	case a.how == tear:
		panic(http.ErrAbortHandler)
	}
	sent = flushed && v.r.Context().Err() == nil
}

// requestID is echoed by whatever answers in Narad's shape; something in front of it would not know of it.
func (v *visit) requestID(a answer) string {
	if a.header.Get("Content-Type") != "application/json" && a.status != http.StatusNoContent {
		return ""
	}
	if v.line.RequestID != "" {
		return v.line.RequestID
	}
	return newID()
}
