package invariant

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"narad.example/harness/ledger"
)

// NameAudit looks at the audit trail: each answered admin request has exactly one ingress line; each committed change of the remote plane one leader
// line with the same request ID, which replayed lines may stand in for or repeat; a request without an answer has one if it took effect; each line has its request;
// leader lines follow the Raft index in one node's log, and what was asked later has the higher index. A change that is
// known to be committed, because its leader was killed right then, has its line although nobody was told.
const NameAudit = "audit trail"

var audit = judge{
	name:    NameAudit,
	promise: "every admin request is in the audit trail",
	fails:   "a change has no audit line or a wrong one, or a line has no request",
	needs:   []string{ledger.FactsName, ledger.OperationsName, ledger.AuditName, ledger.FaultsName},
	judge: func(s *ledger.Scenario, f *finding) {
		if !s.Facts.LogsRead {
			f.lack("the log of some node was not read")
		}
		ingress, leader := map[string][]ledger.AuditLine{}, map[string][]ledger.AuditLine{}
		for _, line := range s.Audit {
			if line.Stage == "leader" {
				leader[line.RequestID] = append(leader[line.RequestID], line)
			} else {
				ingress[line.RequestID] = append(ingress[line.RequestID], line)
			}
		}
		judged := 0
		known := map[string]*ledger.Operation{}
		for o := range where(s.Operations, func(o *ledger.Operation) bool { return o.Kind != ledger.KindProduce }) {
			known[o.RequestID] = o
			switch {
			case o.Action == "" || o.Status == http.StatusUnauthorized || o.Text == "this node is starting": // the node does not know who asked
			case o.Outcome == ledger.Unknown:
				unanswered(s, f, o, ingress[o.RequestID], leader[o.RequestID])
			default:
				judged++
				auditOf(f, o, ingress[o.RequestID], leader[o.RequestID])
			}
		}
		for _, line := range s.Audit {
			if known[line.RequestID] == nil && line.Event != "remote.list" && line.Event != "remote.get" { // faults read remotes for their evidence
				f.breaks(line.RequestID, "the %s line of %s names request %s, which nobody made", line.Stage, line.Event, line.RequestID)
			}
		}
		left := auditLeft(s, f, known, leader)
		auditOrder(s, f, leader)
		if judged == 0 {
			f.lack("no admin request was answered")
		}
		f.looked = fmt.Sprintf("%d answered requests, %d lines", judged, len(s.Audit))
		if left > 0 {
			f.looked += fmt.Sprintf(", %s whose leader died before the line", many(left, "change"))
		}
	},
}

// auditLeft asks for the line of each change whose leader was killed between commit and line, and returns how many there were.
func auditLeft(s *ledger.Scenario, f *finding, known map[string]*ledger.Operation, leader map[string][]ledger.AuditLine) (left int) {
	for i := range s.Faults {
		killed := &s.Faults[i]
		id, _ := killed.Evidence[ledger.CommittedRequest].(string)
		index, _ := killed.Evidence[ledger.CommittedIndex].(float64)
		if id == "" {
			continue
		}
		left++
		found := slices.ContainsFunc(leader[id], func(l ledger.AuditLine) bool {
			return l.Outcome == "committed" && l.Index == uint64(index) && (known[id] == nil || l.Event == known[id].Action)
		})
		if !found {
			what := "a change"
			if o := known[id]; o != nil {
				what = action(o)
			}
			f.breaks(id, "%s (request %s) was committed at index %.0f when its leader %s was killed, and no node has its leader line", what, id, index, killed.On)
		}
	}
	return left
}

// unanswered holds the lines of a request that got no answer against it. It may never have arrived; but if it took effect it has its ingress line,
// unless the node that it went to has ended since.
func unanswered(s *ledger.Scenario, f *finding, o *ledger.Operation, ingress, leader []ledger.AuditLine) {
	what := fmt.Sprintf("%s (request %s, no answer)", action(o), o.RequestID)
	for _, line := range slices.Concat(ingress, leader) {
		if line.Outcome != "ok" && line.Outcome != "committed" {
			continue // a request that was cut off need not say what it was about
		}
		asked := *o
		asked.Status = line.Status
		saysOf(f, &asked, what, &line)
	}
	first, replayed := committed(o, "", leader)
	if len(ingress) > 1 || first > 1 && o.Action != "remote.reencrypt" {
		f.breaks(o.RequestID, "%s has %d ingress lines and %d committed leader lines", what, len(ingress), first)
	}
	lived := !slices.ContainsFunc(s.Faults, func(x ledger.Fault) bool { return x.On == o.Node && x.Kind != "pause" && endOf(&x) >= o.At })
	if len(ingress) == 0 && lived && s.Facts.LogsRead && (first+replayed > 0 || created(s, o)) {
		f.breaks(o.RequestID, "%s took effect and has no ingress line", what)
	}
}

// created tells whether a request must have made what it names: it is the only one that can have, and that was deleted later.
func created(s *ledger.Scenario, o *ledger.Operation) bool {
	kind, creates := strings.CutSuffix(o.Action, ".create")
	unexplained := 0
	for other := range where(s.Operations, func(x *ledger.Operation) bool { return creates && x != o && x.Target == o.Target }) {
		switch {
		case other.Action == o.Action && !rejected(other):
			unexplained--
		case other.Action == kind+".delete" && other.Outcome == ledger.Acknowledged:
			unexplained++
		}
	}
	return unexplained > 0
}

func auditOf(f *finding, o *ledger.Operation, ingress, leader []ledger.AuditLine) {
	what := fmt.Sprintf("%s (request %s, status %d)", action(o), o.RequestID, o.Status)
	own := 0
	for _, line := range ingress {
		if line.Event == o.Action {
			own++
			saysOf(f, o, what, &line)
		}
	}
	if own != 1 {
		f.breaks(o.RequestID, "%s has %d ingress lines", what, own)
	}
	if first, replayed := committed(o, "", leader); rejected(o) && first+replayed > 0 && o.Action != "remote.reencrypt" {
		f.breaks(o.RequestID, "%s was refused and has a committed leader line", what)
	}
	if o.Status < 200 || o.Status > 299 || !reachesLeader(o.Action) {
		return
	}
	for i := range leader {
		if leader[i].Event == o.Action {
			saysOf(f, o, what, &leader[i])
		}
	}
	if o.Action == "remote.reencrypt" {
		reencrypted(f, o, what, leader)
		return
	}
	if first, replayed := committed(o, "", leader); first > 1 || first+replayed == 0 {
		f.breaks(o.RequestID, "%s has %d committed leader lines and %d replayed ones", what, first, replayed)
	}
}

// saysOf wants a line to say who asked, what it was about and, where the request came in, what was answered. A write that was committed and could
// not be confirmed is ok with a 503. A re-encrypt is about every remote.
func saysOf(f *finding, o *ledger.Operation, what string, line *ledger.AuditLine) {
	if o.Actor != "" && line.Actor != o.Actor {
		f.breaks(o.RequestID, "%s: the %s line names %q as who asked, not %q", what, line.Stage, line.Actor, o.Actor)
	}
	if o.Action != "remote.reencrypt" && o.Target != "" && !sameTarget(line.Target, o.Target) {
		f.breaks(o.RequestID, "%s: the %s line is about %q", what, line.Stage, line.Target)
	}
	if line.Stage == "leader" {
		return
	}
	if o.Node != "" && line.Node != o.Node {
		f.breaks(o.RequestID, "%s went to %s, and %s has the ingress line", what, o.Node, line.Node)
	}
	if line.Status != o.Status {
		f.breaks(o.RequestID, "%s: the ingress line says status %d", what, line.Status)
	}
	if !fits(o, line.Outcome) {
		f.breaks(o.RequestID, "%s: the ingress line says the outcome was %q", what, line.Outcome)
	}
}

// fits tells whether an outcome is that of an answer. Refusals that have to do with remotes have words of their own.
func fits(o *ledger.Operation, outcome string) bool {
	switch {
	case o.Status == http.StatusServiceUnavailable:
		return outcome != "failed" || !strings.Contains(o.Text, "may still be applied")
	case !rejected(o) || strings.HasPrefix(o.Action, "remote") || o.Action == "topic.delete" && o.Kind == ledger.KindAdmin:
		return o.Status < http.StatusMultipleChoices == (outcome == "ok")
	case o.Status == http.StatusForbidden:
		return outcome == "denied"
	}
	return outcome == "rejected"
}

// sameTarget tells whether an audit line is about what the ledger names. A ledger may name a child without its parent.
func sameTarget(line, asked string) bool {
	return line == asked || !strings.Contains(asked, "/") && lastPart(line) == asked
}

// lastPart is the name at the end of "parent/child".
func lastPart(target string) string { return target[strings.LastIndexByte(target, '/')+1:] }

// reencrypted wants a leader line for each remote that the answer names, and none for another.
func reencrypted(f *finding, o *ledger.Operation, what string, leader []ledger.AuditLine) {
	for _, name := range o.Changed {
		if first, replayed := committed(o, name, leader); first > 1 || first+replayed == 0 {
			f.breaks(o.RequestID, "%s has %d committed leader lines of %s and %d replayed ones", what, first, name, replayed)
		}
	}
	for _, line := range leader {
		if line.Outcome == "committed" && !slices.Contains(o.Changed, line.Target) {
			f.breaks(o.RequestID, "%s left %s as it was, and has a committed leader line of it", what, line.Target)
		}
	}
}

// committed counts the committed leader lines of a request, about target where one is named.
func committed(o *ledger.Operation, target string, leader []ledger.AuditLine) (first, replayed int) {
	for _, line := range leader {
		switch {
		case line.Event != o.Action || line.Outcome != "committed" || target != "" && line.Target != target:
		case line.Replayed:
			replayed++
		default:
			first++
		}
	}
	return first, replayed
}

// reachesLeader tells whether a committed change of this event has a leader line; a test, list or get has none.
func reachesLeader(event string) bool {
	if event == "remote.test" || event == "remote.list" || event == "remote.get" {
		return false
	}
	return strings.HasPrefix(event, "remote.") || strings.HasPrefix(event, "remote_child.")
}

func auditOrder(s *ledger.Scenario, f *finding, leader map[string][]ledger.AuditLine) {
	last := map[string]ledger.AuditLine{}
	for _, line := range s.Audit {
		if line.Stage != "leader" || line.Replayed || line.Index == 0 {
			continue
		}
		if before, ok := last[line.Node]; ok && line.Index < before.Index {
			f.breaks(line.RequestID, "%s logs index %d after %d", line.Node, line.Index, before.Index)
		}
		last[line.Node] = line
	}
	var doneAt int64
	var index uint64
	for o := range administered(s) { // in the order in which they were answered
		lines := leader[o.RequestID]
		if len(lines) == 0 || lines[0].Index == 0 {
			continue
		}
		if index > 0 && o.At > doneAt && lines[0].Index < index {
			f.breaks(o.RequestID, "%s was asked after the change at index %d was answered and has index %d", o.Action, index, lines[0].Index)
		}
		if lines[0].Index > index {
			index, doneAt = lines[0].Index, o.Done
		}
	}
}
