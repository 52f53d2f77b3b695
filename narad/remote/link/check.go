package link

import (
	"context"
	"errors"
	"math"
	"time"

	"narad.example/narad/meta"
	"narad.example/narad/remote/outbound"
	"narad.example/narad/remote/target"
	"narad.example/narad/remote/vault"
	"narad.example/narad/schema"
	"narad.example/narad/wire"
)

// Check classes that are no link state.
const (
	classStale      = "stale"
	classIsSource   = "target_is_source"
	classDelayChild = "target_is_delay_child"
	classIsStub     = "target_is_stub"
	classSchema     = "schema_mismatch"
	classOpen       = "target_security_off"
	classAdmin      = "admin_credential"
	classDisagree   = "target_disagreement"
	classSilent     = "unreachable"
	classOldRelease = "old_release"
)

// soonExpires is how long before its end a target's certificate is warned of.
const soonExpires = 14 * 24 * time.Hour

// classKind gives the kind of refusal of a class; every class that is not named is a Conflict.
func classKind(class string) wire.Kind {
	switch class {
	case classOldRelease, classSilent, classStale, classDisagree, string(wire.RemoteMissing), string(wire.CredentialUnreadable), string(wire.NodeInsecure):
		return wire.Precondition
	case target.EdgeClass, string(wire.RedirectRefused):
		return wire.BadGateway
	case string(wire.TargetUnavailable):
		return wire.Unavailable
	case string(wire.TargetThrottled):
		return wire.Throttled
	}
	return wire.Conflict
}

// found is what one member's check of a target ended with. Class is empty on a pass.
type found struct {
	class      string
	version    uint64 // of the credential that this node holds
	targetID   string
	peer       outbound.Peer // zero when the check failed
	warnings   []string
	takes      *wire.Capabilities // asked for a dry run
	retryAfter time.Duration
}

// begin finds the credential of a check: this node's posture allows remotes and it holds the remote's current credential. One
// that is found wanting has a class, and nothing is asked of the target.
func (s *site) begin(p plan) (found, vault.Entry) {
	entry := s.o.Vault.Entry(p.remote.Name)
	f := found{version: entry.CredentialVersion}
	switch {
	case !s.OwnPosture().Allows():
		f.class = string(wire.NodeInsecure)
	case entry.State != "":
		f.class = string(entry.State)
	case entry.ID != p.remote.ID || entry.CredentialVersion != p.remote.CredentialVersion:
		f.class = classStale
	}
	return f, entry
}

// inspect is this node's check, within 15 s. A dry run with an allowlist asks what the target takes as well. The gate hears
// of a check that failed. A remote that is changed meanwhile has its connections closed: the check is made anew over the present
// ones, unless they are another credential's.
func (s *site) inspect(ctx context.Context, p plan, f found, entry vault.Entry) found {
	ctx, cancel := context.WithTimeout(ctx, checkTime)
	defer cancel()
	for {
		got, err := s.ask(ctx, p, entry)
		var e *target.Error
		switch {
		case err == nil:
			got.version = f.version
			s.addPeer(&got, entry.Client.Peer())
			return got
		case !errors.As(err, &e):
			f.class = string(wire.TargetUnavailable)
		case e.Row == target.RowCut && ctx.Err() == nil:
			if f, entry = s.begin(p); f.class == "" {
				continue
			}
		case e.Row == target.RowCut: // nobody waits for the answer any more
			f.class = string(wire.TargetUnavailable)
		default:
			f.class, f.retryAfter = e.Class, e.RetryAfter
		}
		if s.o.Refused != nil {
			s.o.Refused(p.remote.Name, entry.CredentialVersion, err)
		}
		return f
	}
}

// ask asks the target everything.
func (s *site) ask(ctx context.Context, p plan, entry vault.Entry) (found, error) {
	got, err := ask(ctx, entry.Client, p)
	if err == nil && got.class == "" && p.req.DryRun && s.o.Guard.HasAllowlist() {
		var c wire.Capabilities
		c, err = target.Takes(ctx, entry.Client, p.req.RemoteTopic)
		got.takes = &c
	}
	return got, err
}

// addPeer adds what the connection told of the target to a check that passed.
func (s *site) addPeer(f *found, peer outbound.Peer) {
	if f.class != "" {
		f.warnings = nil
		return
	}
	f.peer = peer
	if at := peer.CertNotAfter; !at.IsZero() && at.Sub(s.o.Now()) < soonExpires {
		f.warnings = append(f.warnings, "the target's certificate expires within 14 days: at "+at.UTC().Format(time.RFC3339))
	}
}

// olderRelease warns of a target whose listing knows no remote children.
const olderRelease = "the target is on a release before remote children: loops are detected once it is upgraded"

// ask makes the requests of a check in their order: whether the target asks who one is, its topic, the topic's children, whether the
// credential may produce, and that it is no admin's. Its error is a *target.Error.
func ask(ctx context.Context, c target.Doer, p plan) (found, error) {
	topic := p.req.RemoteTopic
	closed, err := target.AsksWho(ctx, c, topic)
	switch {
	case err != nil:
		return found{}, err
	case !closed:
		return found{class: classOpen}, nil
	}
	info, err := target.Topic(ctx, c, topic)
	if err != nil {
		return found{}, err
	}
	f := found{class: unfit(info, p), targetID: info.ID}
	if f.class != "" {
		return f, nil
	}
	l, err := target.Listing(ctx, c, topic)
	switch {
	case err != nil:
		return found{}, err
	case target.Loops(l):
		return found{class: string(wire.TargetHasRemoteChildren)}, nil
	case l.ParentID == "":
		f.warnings = []string{olderRelease}
	case l.ParentID != info.ID: // made anew between the two requests
		return found{class: string(wire.TargetReplaced)}, nil
	}
	if err = target.MayProduce(ctx, c, topic); err != nil {
		return found{}, err
	}
	all, err := target.ListsUsers(ctx, c)
	if all {
		f.class = classAdmin
	}
	return f, err
}

// unfit is the class of a topic that no link may send to.
func unfit(info target.Info, p plan) string {
	switch {
	case !info.Exists:
		return string(wire.TargetMissing)
	case info.Stub:
		return classIsStub
	case info.DelayChild:
		return classDelayChild
	case info.ID != "" && info.ID == p.parent.ID:
		return classIsSource
	case p.parent.ID != "" && !sameSchema(&p.parent, info):
		return classSchema
	}
	return ""
}

// sameSchema tells whether the target has the parent's current schema, or neither has one. Annotations do not count: a change of them
// alone stores no version, so they could not be brought in line.
func sameSchema(parent *meta.Topic, info target.Info) bool {
	own, version := parent.Schema()
	if version == 0 || info.SchemaVersion == 0 {
		return version == info.SchemaVersion
	}
	return schema.Same(own.Body, info.Schema)
}

// report is this member's line of a check.
func (s *site) report(f found) wire.Check {
	own := s.OwnPosture()
	r := wire.Check{Node: s.o.NodeID, Result: wire.CheckPass, Class: f.class, CredentialVersion: f.version, Posture: &own}
	if f.class != "" {
		r.Result = wire.CheckFail
		return r
	}
	if s.o.Guard.HasAllowlist() { // else no report carries what the target said of itself
		r.TargetID, r.TargetServesIDs, r.Warnings = f.targetID, f.targetID != "", f.warnings
		if !f.peer.CertNotAfter.IsZero() {
			r.ServerCertNotAfter = f.peer.CertNotAfter.UTC().Format(time.RFC3339)
			rtt := math.Ceil(milliseconds(f.peer.Connect))
			lane := laneCapacity / (rtt + laneCost)
			r.RTTMS, r.LaneCapacityPerS = &rtt, &lane
		}
	}
	return rounded(r)
}

// rounded is a report with whole numbers, which clients decode as integers. Members of an older release report fractions.
func rounded(r wire.Check) wire.Check {
	r.RTTMS, r.LaneCapacityPerS = whole(r.RTTMS), whole(r.LaneCapacityPerS)
	return r
}

// whole rounds up, so that what was measured never reads as 0.
func whole(v *float64) *float64 {
	if v == nil {
		return nil
	}
	return new(math.Ceil(*v))
}

// A lane sends one request at a time: so many records a second, for a round trip in ms.
const (
	laneCapacity = 100_000
	laneCost     = 5
)

func milliseconds(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }
