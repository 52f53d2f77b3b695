package ask

import (
	"context"
	"errors"
	"log/slog"
	"math"
	"sync"
	"time"

	"narad.example/narad/meta"
	"narad.example/narad/peer"
	"narad.example/narad/wire"
)

// membershipWait is for a leader that looks at the members or proposes a step of a decommission.
const membershipWait = 5 * time.Second

// The questions of Membership. The words travel between releases.
const (
	askMembers      = "members"
	askPlan         = "plan"
	askDecommission = "decommission"
	askCancel       = "cancel"
	askForget       = "forget"
)

// membershipAsk asks the leader about members; ID is empty for all.
type membershipAsk struct {
	What   string `json:"what"`
	ID     string `json:"id,omitempty"`
	Detail bool   `json:"detail,omitempty"`
}

// plan travels with its reasons as bare codes, which every release reads.
type plan wire.Decommission

type membershipAnswer struct {
	Members   wire.Members   `json:"members,omitzero"`
	Plan      plan           `json:"plan,omitzero"`
	Forgotten wire.Forgotten `json:"forgotten,omitzero"`
	NotLeader bool           `json:"not_leader,omitempty"` // the node that was asked does not lead; nothing was done
}

// membership answers on the leader.
func (h *Here) membership(ctx context.Context, q membershipAsk) (a membershipAnswer, err error) {
	if !h.Meta.IsLeader() {
		return membershipAnswer{NotLeader: true}, nil
	}
	switch q.What {
	case askMembers:
		a.Members = h.Members.Members(q.Detail)
	case askPlan:
		var d wire.Decommission
		d, err = h.Members.Plan(q.ID)
		a.Plan = plan(d)
	case askDecommission:
		err = h.Members.Decommission(ctx, q.ID)
	case askCancel:
		err = h.Members.Cancel(ctx, q.ID)
	case askForget:
		a.Forgotten, err = h.Members.Forget(ctx, q.ID)
	default:
		err = errOtherRelease
	}
	if errors.Is(err, meta.ErrNotLeader) {
		return membershipAnswer{NotLeader: true}, nil
	}
	return a, err
}

// Members administers the members on the leader, whichever node is asked (api.Members).
type Members struct {
	Nodes *Nodes
	Log   *slog.Logger
}

func (q *membershipAsk) reads() bool { return q.What == askMembers || q.What == askPlan }

// ask asks the leader. A change waits for one while none leads, as every write of the metadata does.
func (m Members) ask(ctx context.Context, q membershipAsk) (a membershipAnswer, err error) {
	if q.reads() {
		if a, err = m.askOnce(ctx, q); errors.Is(err, meta.ErrNotLeader) {
			err = errNoLeader
		}
		return a, err
	}
	err = m.Nodes.Meta.WithLeader(ctx, func() (err error) {
		a, err = m.askOnce(ctx, q)
		return err
	})
	return a, err
}

// askOnce asks the leader of this moment. Its error is meta.ErrNotLeader where nobody led, or the leader of a change was not reached.
func (m Members) askOnce(ctx context.Context, q membershipAsk) (a membershipAnswer, err error) {
	leader, _, ok := m.Nodes.Meta.Leader()
	if !ok {
		return a, meta.ErrNotLeader
	}
	a, err = opMembership.ask(ctx, m.Nodes, leader, q, membershipWait)
	if err != nil && leader != m.Nodes.ID {
		return a, leaderAway(err, q.reads())
	}
	if a.NotLeader {
		err = meta.ErrNotLeader
	}
	return a, err
}

// leaderAway is what may be known of a call to the leader that failed: meta.ErrNotLeader for a change that it never heard of.
func leaderAway(err error, reads bool) error {
	var p *wire.Problem
	switch {
	case errors.As(err, &p):
		return p
	case reads, errors.Is(err, peer.ErrUnknownOp):
		return wire.Refuse(wire.Unavailable, "the leader cannot be reached; try again").After(time.Second)
	case errors.Is(err, peer.ErrUnreachable):
		return meta.ErrNotLeader
	}
	return wire.Refuse(wire.Unavailable, "the outcome is unknown: the change may still be applied")
}

// listingWait leaves a listing of the members the time to be out within two seconds.
const listingWait = 1800 * time.Millisecond

// Members asks the leader; without one it shows what this node knows, and no ages. For detail it asks every member meanwhile.
func (m Members) Members(ctx context.Context, detail bool) (wire.Members, error) {
	ctx, cancel := context.WithTimeout(ctx, listingWait)
	defer cancel()
	var statuses map[string]*wire.NodeStatus
	var failed map[string]error
	var asked sync.WaitGroup
	if detail {
		asked.Go(func() {
			statuses, failed = opNodeStatus.askEach(ctx, m.Nodes, same(m.Nodes.everybody(), struct{}{}), listingWait)
		})
	}
	a, err := m.ask(ctx, membershipAsk{What: askMembers, Detail: detail})
	if err != nil {
		m.Log.Debug("the leader was not asked for the members; this node shows what it knows", slog.Any("cause", err))
		a.Members = m.Nodes.Members.Members(detail)
	}
	asked.Wait()
	for i := range a.Members.Members {
		v := &a.Members.Members[i]
		if age := v.HeartbeatAgeSeconds; age != nil {
			*age = math.Floor(*age)
		}
		if v.NodeStatus = statuses[v.ID]; detail && v.NodeStatus == nil {
			v.StatusError = noStatus(v.ID, failed[v.ID])
		}
	}
	return a.Members, nil
}

// noStatus says why a node gave no status.
func noStatus(node string, err error) string {
	var said *wire.Problem
	switch {
	case errors.As(err, &said):
		return "node " + node + ": " + said.Text
	case errors.Is(err, peer.ErrUnknownOp):
		return "node " + node + " runs a release that reports no status"
	}
	return "node " + node + " does not answer"
}

func (h *Here) nodeStatus(context.Context, struct{}) (*wire.NodeStatus, error) {
	record, _ := h.Meta.Member(h.ID)
	return &wire.NodeStatus{
		Node: h.ID, Draining: record.Draining(), ProduceInFlight: h.Ingress.InFlight(), DispatchBacklog: h.Ingress.BacklogTotal(),
		Quarantine: h.Moves.Quarantine(), Moves: h.Moves.Workers(),
	}, nil
}

// Plan tells what a decommission would find.
func (m Members) Plan(ctx context.Context, id string) (wire.Decommission, error) {
	a, err := m.ask(ctx, membershipAsk{What: askPlan, ID: id})
	return wire.Decommission(a.Plan), err
}

// Decommission begins one.
func (m Members) Decommission(ctx context.Context, id string) error {
	_, err := m.ask(ctx, membershipAsk{What: askDecommission, ID: id})
	return err
}

// Cancel lets a member stay.
func (m Members) Cancel(ctx context.Context, id string) error {
	_, err := m.ask(ctx, membershipAsk{What: askCancel, ID: id})
	return err
}

// Forget takes a server that never became a member out of Raft.
func (m Members) Forget(ctx context.Context, id string) (wire.Forgotten, error) {
	a, err := m.ask(ctx, membershipAsk{What: askForget, ID: id})
	return a.Forgotten, err
}

// drainingAsk asks a member that is being decommissioned what its ingress still holds, once it has applied what the leader has.
type drainingAsk struct {
	Applied uint64 `json:"applied"`
	Drain   string `json:"drain"` // ID of the decommission
}

// leftHere closes the ingress before it counts, so that nothing is taken in behind the count.
func (h *Here) leftHere(ctx context.Context, q drainingAsk) (backlogAnswer, error) {
	if err := h.reach(ctx, q.Applied); err != nil {
		return backlogAnswer{}, err
	}
	if m := h.CloseIngress(); m.Drain != q.Drain || q.Drain == "" {
		return backlogAnswer{}, wire.Refuse(wire.Conflict, "node %s is not being decommissioned, or not since then", h.ID)
	}
	return backlogAnswer{h.Ingress.BacklogTotal()}, nil
}

// CloseIngress closes the ingress while this node is being decommissioned, and opens it when it is not. It returns the node's member record.
func (h *Here) CloseIngress() meta.Member {
	h.draining.Lock()
	defer h.draining.Unlock()
	m, known := h.Meta.Member(h.ID)
	if known { // else it has left, and may still have heard that its record is gone
		h.Ingress.Decommission(m.Draining())
	}
	return m
}

// LeftOn is how many records wait in the ingress of a member that is being decommissioned (cluster.Controller).
func (n *Nodes) LeftOn(ctx context.Context, member, drain string) (int64, error) {
	a, err := opDraining.ask(ctx, n, member, drainingAsk{n.Meta.Applied(), drain}, 2*askWait)
	return a.Records, err
}
