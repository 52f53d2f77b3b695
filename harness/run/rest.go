package run

import (
	"context"
	"slices"
	"time"

	"narad.example/harness/cluster"
	"narad.example/harness/invariant"
	"narad.example/harness/ledger"
)

// restLimit is how long nodes may take to come to rest once everything has arrived. The slowest is a gate that waits for its next probe.
const restLimit = time.Minute

// rest writes down what the nodes show once they have nothing left to do, or after restLimit. A run that has not drained has no rest.
func (p *play) rest(ctx context.Context) {
	var facts ledger.Facts
	p.change(func(f *ledger.Facts) { facts = *f })
	if facts.Phases.Drained == 0 || len(facts.Waiting) > 0 || slices.ContainsFunc(facts.Relax, func(r ledger.Relax) bool { return r.Judge == invariant.NameRest }) {
		return
	}
	began := time.Now()
	var err error
	until(ctx, p.o.sampleEvery(), func() bool {
		facts.Rest, err = p.restOf(ctx, p.nodes())
		return err == nil && len(invariant.Restless(&facts)) == 0 || time.Since(began) >= restLimit
	})
	if err != nil {
		p.trouble("looking at the nodes at rest: %s", firstWords(err.Error()))
	}
	p.change(func(f *ledger.Facts) { f.Rest = facts.Rest })
}

func (p *play) restOf(ctx context.Context, nodes []cluster.Node) ([]ledger.Rest, error) {
	var all []ledger.Rest
	ctx, cancel := context.WithTimeout(ctx, callLimit)
	defer cancel()
	for _, n := range nodes {
		page, err := n.Metrics(ctx)
		if err != nil {
			return nil, err
		}
		listing, err := n.Client().Topics(ctx, 1000, "")
		if err != nil {
			return nil, err
		}
		r := ledger.Rest{Node: n.Name(), At: p.now(), Metrics: readMetrics(page, invariant.ReadAtRest()...), Topics: map[string]int{}}
		p.sampler.noteMoves(n, r.Metrics)
		for _, t := range listing.Topics {
			if r.Topics[t.Name] = t.Partitions; t.Remote != nil {
				r.Topics[t.Name] = 0
			}
		}
		all = append(all, r)
	}
	return all, nil
}
