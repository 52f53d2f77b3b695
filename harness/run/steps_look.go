package run

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"narad.example/harness/cluster"
	"narad.example/harness/invariant"
	"narad.example/harness/ledger"
	"narad.example/narad/client"
	"narad.example/narad/wire"
	"narad.example/scenarios"
)

// test asks the source to check the target as an attach would.
func (s *step) test(ctx context.Context) {
	var t wire.RemoteTest
	a := s.send(ctx, s.source, request{
		action: "remote.test", target: s.link.Remote, answer: &t,
		do: func(ctx context.Context, c *client.Client) (err error) {
			t, err = c.Remotes().Test(ctx, s.link.Remote, wire.TestRemote{Topic: cmp.Or(s.Topic, s.link.Topic), Source: s.link.Parent})
			return err
		},
	})
	if a.Status == http.StatusOK {
		s.showed(s.answered(s.link.Child, map[string]string{"result": t.Result, "class": cmp.Or(t.Class, "none")}))
	}
}

// reencrypt moves every password to the current key, and looks at what became of one.
func (s *step) reencrypt(ctx context.Context) {
	var done wire.Reencrypted
	a := s.send(ctx, s.source, request{
		action: "remote.reencrypt", answer: &done, changed: func() []string { return done.Reencrypted },
		do: func(ctx context.Context, c *client.Client) (err error) {
			done, err = c.Remotes().Reencrypt(ctx)
			return err
		},
	})
	if a.Status != http.StatusOK {
		return
	}
	if len(done.Failed) == 0 { // as the manual says, later starts do without the previous secret
		for _, n := range able[cluster.Keyed](&s.scene) {
			n.SetClusterSecret(n.ClusterSecret(), "")
		}
	}
	password := ""
	switch i := slices.IndexFunc(done.Failed, func(f wire.ReencryptError) bool { return f.Name == s.Remote }); {
	case i >= 0:
		password = done.Failed[i].Reason
	case slices.Contains(done.Reencrypted, s.Remote):
		password = scenarios.Resealed
	case slices.Contains(done.AlreadyCurrent, s.Remote):
		password = scenarios.AlreadyCurrent
	}
	s.showed(s.answered(s.Remote, map[string]string{"password": password}))
}

// answered is what the step wants to see, with what it got of it.
func (s *step) answered(of string, got map[string]string) (out []ledger.Look) {
	for _, member := range slices.Sorted(maps.Keys(s.Shows)) {
		out = append(out, ledger.Look{
			At: s.now(), Step: fmt.Sprintf("%s at %s", s.Action, s.At), Child: of, Member: member, Want: s.Shows[member], Got: got[member],
			Field: s.field + ".shows." + member,
		})
	}
	return out
}

// showed writes that down; a judge compares.
func (s *step) showed(looks []ledger.Look) {
	s.change(func(f *ledger.Facts) { f.Looks = append(f.Looks, looks...) })
}

// lookAgain is how long a look on real clusters waits for what it is to show: on a busy machine that comes later. In virtual time the scenario's times
// are exact.
const lookAgain = 10 * time.Second

// look writes down what a link's listing and the source's metrics show now, member by member.
func (s *step) look(ctx context.Context) {
	began := time.Now()
	var shown []ledger.Look
	until(ctx, s.o.sampleEvery(), func() bool {
		shown = s.shownNow(ctx)
		missing := slices.ContainsFunc(shown, func(one ledger.Look) bool { return !invariant.Shows(one.Got, one.Want) })
		return !missing || s.o.Virtual || time.Since(began) >= lookAgain
	})
	s.showed(shown)
}

func (s *step) shownNow(ctx context.Context) []ledger.Look {
	got := map[string]string{}
	if entry, _ := s.entry(ctx, s.link.Parent, s.link.Child); entry != nil {
		got = entryWords(entry, time.Now())
	}
	s.placement(ctx, got)
	s.certificate(ctx, got)
	var samples []ledger.Sample
	for _, one := range s.sampler.lookAtNodes(ctx) {
		if strings.HasPrefix(one.Node, "source-") && !one.Silent {
			samples = append(samples, one)
		}
	}
	for member := range s.Shows {
		if _, ours := scenarios.Shown[member]; !ours && len(samples) > 0 {
			got[member] = sumOf(samples, member)
		}
	}
	return s.answered(s.link.Child, got)
}

// certificate adds to a look how many days the target's certificate has left, by the node that shows the fewest.
func (s *step) certificate(ctx context.Context, got map[string]string) {
	if s.Shows["certificate_days"] == "" {
		return
	}
	remote, err := s.source.Client().Remotes().Get(ctx, s.link.Remote, true)
	if err != nil {
		return
	}
	var days []float64
	for _, n := range remote.Nodes {
		if n.ServerCertNotAfter == nil {
			continue
		}
		if end, err := time.Parse(time.RFC3339, *n.ServerCertNotAfter); err == nil {
			days = append(days, math.Round(time.Until(end).Hours()/24))
		}
	}
	if len(days) > 0 {
		got["certificate_days"] = number(slices.Min(days))
	}
}

// sumOf sums a metric over nodes and series. A metric without a series is 0.
func sumOf(samples []ledger.Sample, name string) string {
	var sum float64
	for _, s := range samples {
		for series, v := range s.Metrics {
			if of, _, _ := strings.Cut(series, "{"); of == name {
				sum += v
			}
		}
	}
	return number(sum)
}

func number(v float64) string { return strconv.FormatFloat(v, 'f', -1, 64) }

// entryWords are the members of scenarios.Shown that an entry has. One that it has not is absent, and no comparison holds for it.
func entryWords(c *wire.ChildEntry, now time.Time) map[string]string {
	out := map[string]string{
		"state": string(c.State), "blocked": "none", "paused": strconv.FormatBool(c.Paused), "unverified": strconv.FormatBool(c.Unverified),
		"lag_complete": strconv.FormatBool(c.LagComplete), "lag_messages": number(float64(c.LagMessages)), "lag_seconds": number(c.LagSeconds),
		"partitions": number(float64(len(c.Partitions))),
	}
	if b := c.BlockedAt; b != nil {
		out["blocked"] = string(b.State)
	}
	if h := c.RetentionHeadroomSeconds; h != nil {
		out["retention_headroom_seconds"] = number(*h)
	}
	for member, at := range map[string]*string{"verified_seconds_ago": c.TargetVerifiedAt, "success_seconds_ago": c.LastSuccessAt} {
		if at == nil {
			continue
		}
		if t, err := time.Parse(time.RFC3339, *at); err == nil {
			out[member] = number(now.Sub(t).Seconds())
		}
	}
	var next int64
	for _, part := range c.Partitions {
		if part.NextOffset == nil {
			return out
		}
		next += *part.NextOffset
	}
	out["next_offset"] = number(float64(next))
	return out
}
