package invariant

import (
	"fmt"
	"slices"
	"strings"

	"narad.example/harness/ledger"
)

// judge holds a run to one promise. Its file says all of it, and it stands in judges.
type judge struct {
	name    string   // as verdicts, reports and a scenario's relax use it
	promise string   // in words, as verdicts say it
	fails   string   // when it fails, for the table of docs/reports.md
	needs   []string // files of the run folder without which nothing can be said
	judge   func(*ledger.Scenario, *finding)
}

// judges are all judges, in the order of their verdicts.
var judges = []judge{
	proof, // of the run itself
	noGap,
	losses,
	order,
	bytesEqual,
	duplicates,
	resent,
	drained,
	progress,
	lagTrue,
	counters,
	atRest,
	placed,
	pinned,
	lentOnce,
	leasesHold,
	ackedOnce,
	emptied,
	flowing,
	childrenComplete,
	churned,
	alike,
	states,
	metrics,
	looks,
	logLines,
	asked,
	produces,
	steps,
	audit,
	paused,
	catchUp,
	astray,
	requests,
	gates,
	left,
	dispatched,
	noSecret,
}

// missedExpectation is when those judges fail that compare with the scenario's file.
const missedExpectation = "an expectation in the scenario file was not met"

// Check is a judge as the manual shows it: its name, and when it fails.
type Check struct{ Name, Fails string }

// Checks are all judges, in the order of their verdicts.
func Checks() (all []Check) {
	for _, j := range judges {
		all = append(all, Check{j.name, j.fails})
	}
	return all
}

// Judgement is what all judges say of a scenario, with its totals.
type Judgement struct {
	Verdicts []ledger.Verdict
	Counts   ledger.Counts
}

// Judge asks every judge, the one of the run itself first. Secrets are the rig's; they are searched for and never shown. A
// relaxed judge says not run, with the scenario's reason; only the judge of the run itself cannot be relaxed.
func Judge(s *ledger.Scenario, secrets []string) Judgement {
	j := Judgement{Counts: count(s)}
	for _, one := range judges {
		relaxed := slices.IndexFunc(s.Facts.Relax, func(r ledger.Relax) bool { return r.Judge == one.name })
		if relaxed >= 0 && one.name != NameProof {
			j.Verdicts = append(j.Verdicts, ledger.Verdict{Name: one.name, Verdict: ledger.NotRun, Says: "relaxed: " + s.Facts.Relax[relaxed].Reason})
			continue
		}
		v, broken := one.safely(s, secrets)
		if s.Facts.Aborted && v.Verdict == ledger.Fail && one.name != NameSecret && one.name != NameLeft {
			v.Verdict, broken = ledger.Inconclusive, 0
			v.Says = "the run was ended early, so what is missing proves nothing: " + v.Says
		}
		j.Verdicts = append(j.Verdicts, v)
		switch one.name {
		case NameGap:
			j.Counts.Missing = broken
		case NameOrder:
			j.Counts.Reordered = broken
		case NameBytes:
			j.Counts.Changed = broken
		}
	}
	if words := s.Facts.Expect.Inconclusive; words != "" {
		j.expectNothing(words)
	}
	return j
}

// look is what the judge finds in a run folder.
func (j judge) look(s *ledger.Scenario, secrets []string) *finding {
	f := &finding{promise: j.promise, secrets: secrets}
	if missing := s.Lacks(j.needs...); missing != "" {
		f.lack("%s", missing)
		return f
	}
	j.judge(s, f)
	return f
}

// safely turns a judge that panics into one that is inconclusive.
func (j judge) safely(s *ledger.Scenario, secrets []string) (v ledger.Verdict, broken int64) {
	defer func() {
		if p := recover(); p != nil {
			v = ledger.Verdict{Name: j.name, Verdict: ledger.Inconclusive, Says: fmt.Sprintf("the judge itself broke: %v", p)}
			broken = 0
		}
	}()
	f := j.look(s, secrets)
	return f.verdict(j.name), f.broken
}

// expectNothing turns the judgement of a run that is meant to prove nothing round: the judge of the run itself must be
// inconclusive for the reason that the scenario names. A judge that says fail still does, and one that lacks data is not asked.
func (j *Judgement) expectNothing(words string) {
	for i := range j.Verdicts {
		v := &j.Verdicts[i]
		switch {
		case v.Name != NameProof:
			if v.Verdict == ledger.Inconclusive {
				v.Verdict, v.Says = ledger.NotRun, "the run is meant to prove nothing: "+v.Says
			}
		case v.Verdict == ledger.Inconclusive && strings.Contains(v.Says, words):
			v.Verdict, v.Says = ledger.Pass, "inconclusive, as the scenario expects: "+v.Says
		default:
			v.Says = fmt.Sprintf("the run is meant to be inconclusive with %q and is %s: %s", words, v.Verdict, v.Says)
			v.Verdict = ledger.Fail
		}
	}
}

// Verdict folds the judgement into one word. A relaxed judge does not colour it.
func (j Judgement) Verdict() string {
	var all []string
	for _, v := range j.Verdicts {
		if v.Verdict != ledger.NotRun {
			all = append(all, v.Verdict)
		}
	}
	return ledger.Worst(all...)
}

// count takes the totals that need no judgement.
func count(s *ledger.Scenario) ledger.Counts {
	var c ledger.Counts
	for _, l := range s.Facts.Loads {
		c.Planned += l.Planned
	}
	for o := range produced(s) {
		c.Sent++
		switch o.Outcome {
		case ledger.Acknowledged:
			c.Acknowledged++
		case ledger.Refused:
			c.Refused++
		default:
			c.Unknown++
		}
	}
	records, arrived := numbersOf(s), tables[bool]{}
	for _, r := range accepted(s) {
		seen := arrived.of(r.Topic)
		for i := range r.Records {
			c.OnWire++
			if before := seen.at(records.of(r.Records[i].ID)); *before {
				c.Duplicates++
			} else {
				*before = true
			}
		}
	}
	c.OnTarget = int64(len(s.Target))
	c.Resent, _ = countedResent(s, "")
	for _, l := range s.Facts.Links {
		for _, offsets := range l.Skip {
			c.Skipped += int64(len(offsets))
		}
	}
	for _, d := range s.Facts.Drops {
		c.Dropped += d.To - d.From + 1
	}
	return c
}
