package run

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"narad.example/harness/cluster"
	"narad.example/harness/ledger"
	"narad.example/narad/sleep"
	"narad.example/scenarios"
)

// trialLimit is how long the churn waits for an answer, or for its records.
const trialLimit = 5 * time.Second

// churn has a topic and its user come, change and go beside the load, round after round under the same name and each round through the next node.
type churn struct {
	*admin // its own, since the steps ask at the same time
	scenarios.Churn
	hurry context.Context // ends when the faults are healed: what is left of a round follows without pauses
}

// beginChurn starts the scenario's churn. The function that it returns waits for its end.
func (p *play) beginChurn(ctx, hurry context.Context) (await func()) {
	c := &churn{admin: p.admin.aside("churn"), hurry: hurry}
	if p.s.Churn != nil {
		c.Churn = *p.s.Churn
	}
	over := make(chan struct{})
	go func() {
		defer close(over)
		p.guard("the churn", func() { c.run(ctx) })
	}()
	return func() {
		<-over
		p.admin.secrets, c.secrets = append(p.admin.secrets, c.secrets...), nil
	}
}

func (c *churn) run(ctx context.Context) {
	var abandoned []*life
	for round := 0; round < c.Rounds && c.hurry.Err() == nil; round++ {
		nodes := c.sources()
		// What got no clear answer may still be applied, so that nothing can be expected of that name any more.
		name := fmt.Sprintf("%s%d", scenarios.ChurnPrefix, len(abandoned)+1)
		l := &life{name: name, round: round, node: nodes[round%len(nodes)], passwords: [2]string{c.newSecret(), c.newSecret()}}
		l.earlier = c.s.Source.Release != ""
		if !c.live(ctx, l) {
			abandoned = append(abandoned, l)
		}
	}
	<-c.hurry.Done()
	for _, l := range abandoned {
		c.sweep(ctx, deleteTopic(l.child()), deleteTopic(l.name), l.dismissal())
	}
}

// live spreads the trials of a life over its share of the load, and tells whether all were answered as they should.
func (c *churn) live(ctx context.Context, l *life) bool {
	trials, began := l.trials(), c.now()
	var pause time.Duration
	for _, load := range loads(c.s) {
		pause = max(pause, load.Ends()/time.Duration(c.Rounds*len(trials)))
	}
	if c.Roam { // a pause would let every node catch up, so all of them come at the end
		end := time.Now().Add(pause * time.Duration(len(trials)))
		defer func() { sleep.For(c.hurry, time.Until(end)) }()
		pause = 0
	}
	for i, p := range trials {
		sleep.For(c.hurry, pause)
		if nodes := c.sources(); c.Roam {
			l.node = nodes[(l.round+i)%len(nodes)]
		}
		line := ledger.Trial{Round: began, Node: l.node.Name(), Topic: l.name, Step: p.step, Want: strconv.Itoa(p.status) + p.shows, Roams: c.Roam}
		l.shown, l.late = "", false
		a := c.try(ctx, l.node, p.request, p.status)
		line.At, line.Got = c.now(), strconv.Itoa(a.Status)+l.shown
		if line.Got != line.Want {
			line.Open = l.late || a.Status == 0 || a.Status >= http.StatusInternalServerError
			if a.Status == 0 || a.Text != "" {
				line.Got = a.String()
			}
		}
		c.change(func(f *ledger.Facts) { f.Churn = append(f.Churn, line) })
		if line.Got != line.Want {
			sleep.For(c.hurry, pause*time.Duration(len(trials)-i-1))
			return false
		}
	}
	return true
}

// try asks once. What has an audit line goes into the ledger of operations.
func (c *churn) try(ctx context.Context, n cluster.Node, r request, want int) reply {
	ctx, cancel := context.WithTimeout(ctx, trialLimit)
	defer cancel()
	if r.action != "" {
		return c.ask(ctx, n, r)
	}
	if want >= http.StatusBadRequest {
		want = http.StatusOK
	}
	return answerOf(r.do(ctx, r.client(n)), want)
}

// sweep deletes what a round left that was cut short.
func (c *churn) sweep(ctx context.Context, deletions ...request) {
	ctx, cancel := context.WithTimeout(ctx, healLimit)
	defer cancel()
	for _, r := range deletions {
		until(ctx, c.o.sampleEvery(), func() bool {
			status := c.try(ctx, anyRunning(c.sources()), r, r.ok()).Status
			return status != 0 && status < http.StatusInternalServerError
		})
	}
}
