package run

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"narad.example/harness/cluster"
	"narad.example/harness/ledger"
	"narad.example/scenarios"
)

// How a member is asked after a cut. A leader waits ten seconds between its tries of a follower that was away for long, and as long for each answer.
const (
	catchUpLimit = 30 * time.Second
	catchUpEvery = 500 * time.Millisecond
)

// adminsTurn is held by whoever uses the admin: a step, or an absence.
const adminsTurn = "admin"

// absence is a cut with misses: the cluster changes while one member hears nothing, and that member is asked before and afterwards. Asking before fills
// its caches, and shows that the answer depends on the change.
type absence struct {
	*admin
	name   string // of the fault
	prefix string // of the topics, users and remotes that it makes
	member cluster.Node

	prepares []request // before the cut
	changes  []request // while it lasts
	probes   []probe
	rotated  map[string]string // the new passwords, by remote

	changing sync.WaitGroup
	failed   error // why not all changes were made in time; read after changing
}

// probe is a question to the member whose answer a change turns into another.
type probe struct {
	what string
	want string                           // after the change
	ask  func(ctx context.Context) string // "" is no answer

	stays bool // nothing changes the answer, and catching up must not either
}

// absent prepares what a member is to miss.
func (p *admin) absent(ctx context.Context, f *scenarios.Fault, member string) (*absence, error) {
	n, err := p.Node(member)
	if err != nil {
		return nil, err
	}
	defer p.take(adminsTurn)()
	ctx, cancel := context.WithTimeout(ctx, setupLimit)
	defer cancel()
	a := &absence{admin: p, name: f.Name(), prefix: fmt.Sprintf("missed-%s-%d-", member, f.At.D().Milliseconds()), member: n, rotated: map[string]string{}}
	for _, what := range f.Misses {
		map[string]func(){"remotes": a.planRemotes, "users": a.planUsers, "topics": a.planTopics}[what]()
	}
	if slices.Contains(f.Misses, "remotes") && f.Carries == cluster.CarriesRaft { // a remote is only changed while every member answers
		a.planPasswords()
	}
	for _, r := range a.prepares {
		if err = p.insist(ctx, n, r); err != nil {
			return nil, err
		}
	}
	for _, q := range a.probes {
		if got := q.ask(ctx); got == "" || got == q.want && !q.stays {
			return nil, fmt.Errorf("%s: %s answers %q before the change", q.what, member, got)
		}
	}
	return a, nil
}

// begin starts the changes, which have as long as the cut lasts.
func (a *absence) begin(ctx context.Context, lasts time.Duration) {
	a.changing.Go(func() {
		limited, cancel := context.WithTimeout(ctx, lasts)
		defer cancel()
		defer a.take(adminsTurn)()
		a.guard(a.name, func() { a.failed = a.makeChanges(limited) })
	})
}

// makeChanges asks whoever leads the others.
func (a *absence) makeChanges(ctx context.Context) error {
	others, leader := but(a.Nodes(a.member.Side()), a.member.Name()), -1
	if !until(ctx, catchUpEvery, func() bool {
		leader = slices.IndexFunc(others, func(n cluster.Node) bool { return cluster.Leads(ctx, n) })
		return leader >= 0
	}) {
		return fmt.Errorf("the leader of the others: %w", errNobody)
	}
	for _, r := range a.changes {
		if err := a.insist(ctx, others[leader], r); err != nil {
			return err
		}
	}
	for remote, password := range a.rotated {
		a.users[remote].password = password
		if err := a.insist(ctx, a.target(), a.users[remote].change(password)); err != nil {
			return err
		}
	}
	return nil
}

// end asks the member after the cut until it answers by the changes, and writes down what it said last.
func (a *absence) end(ctx context.Context, line *ledger.Fault) {
	a.changing.Wait()
	if a.failed != nil {
		line.Landed = false
		a.trouble("%s missed its moment: the changes were not made while it lasted: %v", a.name, a.failed)
	}
	if !line.Landed {
		return
	}
	patience, cancel := context.WithTimeout(ctx, catchUpLimit)
	defer cancel()
	for _, q := range a.probes {
		said := ledger.CatchUp{Fault: a.name, Node: a.member.Name(), What: q.what, Want: q.want}
		until(patience, catchUpEvery, func() bool {
			limited, done := context.WithTimeout(ctx, callLimit)
			defer done()
			said.Got = q.ask(limited)
			return said.Got == q.want
		})
		said.At = a.now()
		a.change(func(f *ledger.Facts) { f.CatchUps = append(f.CatchUps, said) })
	}
}
