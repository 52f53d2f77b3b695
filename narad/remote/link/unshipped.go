package link

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"

	"narad.example/narad/meta"
	"narad.example/narad/wire"
)

// unshippedReport is one check of a parent: what the members answered first, then what the owners answered for each link by its
// attach epoch.
type unshippedReport struct {
	backlog BacklogReport
	lags    map[string]LagReport
}

// readUnshipped reads every member's backlog first and every owner's lag after it. A record leaves a backlog only once it is
// committed to the parent, and then the lag counts it; in the other order it could fall between the two. It goes on without
// the caller that set it off, because others may wait for it.
func (s *seat) readUnshipped(ctx context.Context, parent meta.Topic) unshippedReport {
	ctx = context.WithoutCancel(ctx)
	r := unshippedReport{lags: map[string]LagReport{}}
	first, cancel := context.WithTimeout(ctx, backlogTime)
	r.backlog = s.o.Backlog.Backlog(first, parent)
	cancel()
	then, cancel := context.WithTimeout(ctx, lagTime)
	defer cancel()
	links := s.links(parent.Name)
	lags := make([]LagReport, len(links))
	var asking sync.WaitGroup
	for i := range links { // all at once: in turn, a silent owner would use up the time of the later ones
		asking.Go(func() { lags[i] = s.o.Lag.Lag(then, links[i]) })
	}
	asking.Wait()
	for i := range links {
		r.lags[links[i].AttachEpoch] = lags[i]
	}
	return r
}

// of folds the report for some links of the parent. clean says that nothing at all is unshipped, and that everyone said so.
func (r unshippedReport) of(links []meta.Topic) (u wire.Unshipped, clean bool) {
	u = wire.Unshipped{LagComplete: true, DispatchBacklog: map[string]int64{}}
	silent := slices.Clone(r.backlog.NotAnswering)
	for _, l := range links {
		lag, known := r.lags[l.AttachEpoch] // an attach after the check began is not in it
		u.LagMessages += lag.Messages
		u.LagComplete = u.LagComplete && known && lag.Complete
		silent = append(silent, lag.NotAnswering...)
	}
	for node, n := range r.backlog.Nodes {
		if n > 0 {
			u.DispatchBacklog[node] = n
		}
	}
	slices.Sort(silent)
	u.NotAnswering = slices.Compact(silent)
	u.BacklogOverScanLimit = slices.Sorted(slices.Values(r.backlog.OverLimit))
	clean = u.LagMessages == 0 && u.LagComplete && len(u.DispatchBacklog) == 0 && len(u.NotAnswering) == 0 && len(u.BacklogOverScanLimit) == 0
	return u, clean
}

// mayAbandon refuses while something of the links is unshipped. With force it goes on, and notes in the write how much is abandoned.
func (s *seat) mayAbandon(ctx context.Context, w *write, parent meta.Topic, links []meta.Topic) error {
	report, err := s.gate.check(ctx, parent.ID, w.Force, func() unshippedReport { return s.readUnshipped(ctx, parent) })
	if err != nil {
		return err
	}
	u, clean := report.of(links)
	if w.Force {
		backlog := int64(0)
		for _, n := range u.DispatchBacklog {
			backlog += n
		}
		w.abandoned = &meta.Abandoned{LagMessages: u.LagMessages, DispatchBacklog: backlog}
		w.abandoned.Incomplete = !u.LagComplete || len(u.NotAnswering) > 0 || len(u.BacklogOverScanLimit) > 0
		w.extra = told(w.abandoned)
		if !s.counts() {
			w.abandoned.Incomplete = false // this leader's line has the mark, the entry cannot carry it
		}
		return nil
	}
	if clean {
		return nil
	}
	behind := slices.MaxFunc(links, func(a, b meta.Topic) int {
		return cmp.Compare(report.lags[a.AttachEpoch].Messages, report.lags[b.AttachEpoch].Messages)
	})
	p := wire.Refuse(wire.Conflict, "remote child %q has unshipped records%s", behind.Name, whyUnclean(u)).
		With("lag_messages", u.LagMessages).With("lag_complete", u.LagComplete).With("dispatch_backlog", u.DispatchBacklog)
	if len(u.NotAnswering) > 0 {
		p = p.With("not_answering", u.NotAnswering)
	}
	if len(u.BacklogOverScanLimit) > 0 {
		p = p.With("backlog_over_scan_limit", u.BacklogOverScanLimit)
	}
	return p
}

// whyUnclean ends the refusal, whose first words clients match, with what to do: records are waited for, members that say nothing are not.
func whyUnclean(u wire.Unshipped) string {
	if u.LagMessages > 0 || len(u.DispatchBacklog) > 0 {
		return "; wait, or use force to abandon them"
	}
	silent := slices.Concat(u.NotAnswering, u.BacklogOverScanLimit)
	if len(silent) == 0 {
		return ", or may have: the link changed while it was checked; try again"
	}
	return ", or may have: members " + strings.Join(silent, ", ") +
		" cannot say whether everything is shipped; try again once they do, or use force to abandon what they may hold"
}
