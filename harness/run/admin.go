package run

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"syscall"
	"time"

	"narad.example/harness/cluster"
	"narad.example/harness/ledger"
	"narad.example/harness/workload"
	"narad.example/narad/client"
	"narad.example/narad/sleep"
)

// ofChild is how an audit line names a child.
func ofChild(parent, child string) string { return parent + "/" + child }

// reply is what came back of one request.
type reply struct {
	Status     int // 0 when no answer came
	Text       string
	RetryAfter time.Duration
	RequestID  string
	Problem    string // the class of a transport failure; its text may name addresses
}

// String is the answer in words.
func (a reply) String() string {
	if a.Status == 0 {
		return fmt.Sprintf("no answer (%s)", a.Problem)
	}
	return fmt.Sprintf("%d (%s)", a.Status, firstWords(a.Text))
}

// request is one admin request with what the ledger remembers of it.
type request struct {
	do      func(ctx context.Context, c *client.Client) error
	as      *account                // who asks; nil is the root admin
	action  string                  // the audit event, "" when the request has none
	target  string                  // what it is about, as its audit line names it
	expect  int                     // of a scenario's step
	says    string                  // of a scenario's step
	answer  any                     // where do puts the body of a success that the ledger keeps, nil for none
	changed func() (names []string) // of an answer that names several things that it changed, else nil
}

// by is the same request of another user.
func (r request) by(user *account) request {
	r.as = user
	return r
}

func (r *request) client(n cluster.Node) *client.Client {
	if r.as != nil {
		return n.ClientAs(r.as.name, r.as.password)
	}
	return n.Client()
}

// ok is the status of a success, of which the client says no more than that it was one.
func (r *request) ok() int {
	switch _, what, _ := strings.Cut(r.action, "."); what {
	case "create":
		return http.StatusCreated
	case "delete", "detach", "password", "decommission":
		return http.StatusNoContent
	case "": // a move
		return http.StatusAccepted
	}
	return http.StatusOK
}

// errOf is the error alone of a method that returns an answer too.
func errOf[T any](_ T, err error) error { return err }

// answerOf reads what a client's method returned; ok is the status that stands for no error.
func answerOf(err error, ok int) reply {
	var refused *client.Error
	var timeout net.Error
	switch {
	case err == nil:
		return reply{Status: ok}
	case errors.As(err, &refused):
		return reply{Status: refused.Status, Text: refused.Text, RetryAfter: refused.RetryAfter, RequestID: refused.RequestID}
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled), errors.As(err, &timeout) && timeout.Timeout():
		return reply{Problem: "timeout"}
	case errors.Is(err, syscall.ECONNREFUSED):
		return reply{Problem: "refused"}
	case errors.Is(err, syscall.ECONNRESET), errors.Is(err, syscall.EPIPE):
		return reply{Problem: "reset"}
	}
	return reply{Problem: "unreachable"}
}

// admin is the root admin of both clusters: what the setup and the steps of a scenario ask for. It is used by one goroutine at a time.
type admin struct {
	scene
	sampler  *sampler
	reader   *reader
	errand   string              // what it asks for beside the plot of the scenario; "" for setup and steps
	requests int                 // so far, for their IDs
	field    string              // of the step in work, as in steps[2]
	users    map[string]*account // by remote
	ties     map[string]tie      // by target topic
	secrets  []string            // that the judge of secrets looks for
}

// aside is an admin with request IDs and secrets of its own.
func (p *admin) aside(errand string) *admin { return &admin{scene: p.scene, errand: errand} }

// account is a user, such as that of a remote on the target.
type account struct{ name, password string }

// newSecret is a password that is random and not of the seed: nothing of the run depends on it.
func (p *admin) newSecret() string {
	var b [18]byte
	_, _ = rand.Read(b[:]) // never fails
	secret := hex.EncodeToString(b[:])
	p.secrets = append(p.secrets, secret)
	return secret
}

// ask asks a node and writes the operation down, whatever came back.
func (p *admin) ask(ctx context.Context, n cluster.Node, r request) reply {
	p.requests++
	id := fmt.Sprintf("%016x", workload.Seed(p.seed, fmt.Sprintf("%srequest %d", p.errand, p.requests)))
	actor, _ := p.Admin()
	op := ledger.Operation{At: p.now(), Kind: ledger.KindAdmin, Node: n.Name(), Actor: actor, Action: r.action, Target: r.target, RequestID: id, Expect: r.expect, Says: r.says}
	if p.errand != "" {
		op.Kind = ledger.KindAside
	}
	if r.as != nil {
		op.Actor = r.as.name
	}
	out := answerOf(r.do(client.WithRequestID(ctx, id), r.client(n)), r.ok())
	if out.Status == r.ok() && r.answer != nil {
		out.Text = answerText(r.answer)
	}
	if out.Status == r.ok() && r.changed != nil {
		op.Changed = r.changed()
	}
	op.Done, op.Status, op.Problem, op.Text = p.now(), out.Status, out.Problem, out.Text
	switch {
	case out.Status == 0:
		op.Outcome = ledger.Unknown
	case out.Status < 300:
		op.Outcome = ledger.Acknowledged
	default:
		op.Outcome = ledger.Refused
	}
	if r.expect != 0 && p.field != "" {
		p.change(func(f *ledger.Facts) { f.Asked[id] = p.field })
	}
	p.check(p.operations.Append(op))
	return out
}

// answerText is a good answer as the ledger keeps it: the judge of secrets looks in it, and the judge of audit lines.
func answerText(answer any) string {
	text, err := json.Marshal(answer)
	if err != nil {
		return err.Error()
	}
	return string(text)
}

// insist repeats a request of the setup until it is done, while the answer says that it may be so later: no answer, 412 (a member is not
// up to date yet), 429, 503. A conflict after an answer that left open whether it was done counts as done.
func (p *admin) insist(ctx context.Context, n cluster.Node, r request) error {
	open := false
	for {
		limited, cancel := context.WithTimeout(ctx, callLimit)
		a := p.ask(limited, n, r)
		cancel()
		again := false
		switch a.Status {
		case r.ok():
			return nil
		case http.StatusConflict:
			if open {
				return nil
			}
		case 0, http.StatusServiceUnavailable:
			open, again = true, true
		case http.StatusPreconditionFailed, http.StatusTooManyRequests:
			again = true
		}
		if !again || !sleep.For(ctx, max(a.RetryAfter, 500*time.Millisecond)) {
			return fmt.Errorf("%s of %s: %s, wanted %d", r.action, r.target, a, r.ok())
		}
	}
}
