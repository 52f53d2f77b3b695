package cluster

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"narad.example/narad/meta"
	"narad.example/narad/wire"
)

// BalanceAfter is how long a member must have had less than its share before partitions move to it, so that topics which are still being made,
// or a node that is away for a moment, move nothing. A new member does not wait.
const BalanceAfter = time.Minute

// ControllerMeta is what the controller needs of the metadata; *meta.Store is one.
type ControllerMeta interface {
	IsLeader() bool
	Term() uint64
	Barrier(ctx context.Context) error
	Topics() []meta.Topic
	Members() []meta.Member
	Changed() <-chan struct{}
	Propose(ctx context.Context, e meta.Entry) (uint64, error)
	Servers() []meta.Server
	Promote(ctx context.Context, id string) error
	RemoveServer(ctx context.Context, id string) error
	StepDown(ctx context.Context) error
}

// Controller begins and ends the moves of partitions, gives new members their vote and brings decommissions to their end, on whichever node
// leads. It looks each HeartbeatInterval, since that is when somebody may count as dead, which nothing announces, and whenever the
// metadata change while a member is new or drains, or a partition moves.
type Controller struct {
	Meta    ControllerMeta
	Node    string // this one
	Dead    func(member string) bool
	Backlog func(ctx context.Context, member, drain string) (records int64, err error) // in its ingress, which takes no more
	Logger  *slog.Logger

	passed uint64    // the term of this node's lead in which its replica held all that was committed before
	uneven time.Time // since when members differ by more than they should; zero when they do not
	tried  attempts
	known  []string // the members at the last look
	grown  bool     // a member has come, and the shares have not been even since; followers keep track too, for when they lead

	mu      sync.Mutex // guards the rest
	blocked map[string][]wire.Reason
}

// Blocked is what kept the decommission of a member from its end at the last look; nil on a node that does not lead.
func (c *Controller) Blocked(member string) []wire.Reason {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.blocked[member]
}

// Run controls until ctx ends. It returns nil.
func (c *Controller) Run(ctx context.Context) error {
	for ctx.Err() == nil {
		changed := c.Meta.Changed()
		switch {
		case !c.Meta.IsLeader():
			c.uneven, c.tried = time.Time{}, attempts{}
			c.show(nil)
			c.follow()
		case c.current(ctx):
			c.look(ctx, time.Now())
		}
		c.rest(ctx, changed)
	}
	return nil
}

// current tells whether the replica has held all that was committed before this node began to lead. Until it has, as after a restart, it passes
// through old states, in which members drain that have long come back.
func (c *Controller) current(ctx context.Context) bool {
	term := c.Meta.Term()
	if c.passed == term {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, HeartbeatInterval)
	defer cancel()
	if c.Meta.Barrier(ctx) != nil || c.Meta.Term() != term {
		return false
	}
	c.passed = term
	return true
}

// rest waits for the next look.
func (c *Controller) rest(ctx context.Context, changed <-chan struct{}) {
	tick := time.After(HeartbeatInterval)
	for {
		select {
		case <-changed:
			changed = c.Meta.Changed()
			members := c.Meta.Members()
			if c.Meta.IsLeader() && (len(members) != len(c.known) || len(c.tried.underway) > 0 || len(c.live(members, true)) > 0) {
				return
			}
		case <-tick:
			return
		case <-ctx.Done():
			return
		}
	}
}

func (c *Controller) show(blocked map[string][]wire.Reason) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.blocked = blocked
}

// look proposes what is to be done now. What is not proposed, or refused since the state moved, the next look finds again.
func (c *Controller) look(ctx context.Context, now time.Time) {
	topics, members := c.Meta.Topics(), c.Meta.Members()
	c.welcome(members)
	c.tried.watch(topics, now, c.Dead)
	for _, e := range hopeless(topics, c.refuses(members)) {
		c.Logger.Warn("a move is ended, one of its nodes is dead or leaves", slog.String("topic_id", e.TopicID), slog.Int("partition", e.Partition))
		c.tried.excuse(e)
		c.propose(ctx, e)
	}
	c.retire(ctx, topics, members)
	c.promote(ctx, members)
	s := newSpread(topics, c.live(members, false), c.Dead, c.tried.waits)
	c.start(ctx, "a partition moves away from a member that is being decommissioned", s.evacuate(c.live(members, true)))
	c.balance(ctx, now, s)
}

// welcome notices new members.
func (c *Controller) welcome(members []meta.Member) {
	known := make([]string, len(members))
	for i, m := range members {
		known[i] = m.ID
		c.grown = c.grown || len(c.known) > 0 && !slices.Contains(c.known, m.ID)
	}
	c.known = known
}

// follow keeps track, on a node that does not lead, of whether a new member still waits for its share.
func (c *Controller) follow() {
	members := c.Meta.Members()
	if c.welcome(members); c.grown {
		s := newSpread(c.Meta.Topics(), c.live(members, false), c.Dead, c.tried.waits)
		c.grown = s.room < MostMoves || len(s.even()) > 0
	}
}

// balance starts moves that make the shares even, and then those that separate children from their parents: at once after a member has come, else
// when they have been wanted for BalanceAfter.
func (c *Controller) balance(ctx context.Context, now time.Time, s *spread) {
	even := s.even()
	var apart []meta.StartMove
	if s.room == MostMoves {
		apart = s.separate()
	}
	switch {
	case s.room == MostMoves:
		c.uneven, c.grown = time.Time{}, false
	case c.uneven.IsZero() && len(even)+len(apart) > 0:
		c.uneven = now
	}
	if c.grown || now.Sub(c.uneven) >= BalanceAfter {
		c.start(ctx, "a partition moves to a member that has less", even)
		c.start(ctx, "a partition moves so that a child lies apart from its parent", apart)
	}
}

// start begins moves. While a member does not know AddMove that entry is held back, and each node gives one partition at a time.
func (c *Controller) start(ctx context.Context, why string, starts []meta.StartMove) {
	for _, e := range starts {
		var entry meta.Entry = e
		if c.tried.gives(e.From) {
			entry = meta.AddMove(e)
		}
		if c.propose(ctx, entry) {
			c.Logger.Info(why, slog.String("topic_id", e.TopicID), slog.Int("partition", e.Partition), slog.String("from", e.From), slog.String("to", e.To))
			c.tried.begun(e)
		}
	}
}

// propose tells whether the entry was applied, as far as is known.
func (c *Controller) propose(ctx context.Context, e meta.Entry) bool {
	ctx, cancel := context.WithTimeout(ctx, HeartbeatInterval)
	defer cancel()
	_, err := c.Meta.Propose(ctx, e)
	if err != nil {
		c.Logger.Debug("the controller's entry was not applied", slog.Any("cause", err))
	}
	return err == nil
}

// live lists the live members in ID order: those that drain, whose partitions are to go, or those that may take partitions.
func (c *Controller) live(members []meta.Member, drain bool) []string {
	var ids []string
	for _, m := range members {
		if m.Draining() == drain && !c.Dead(m.ID) {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

// refuses tells of a node whether it takes no partition: it is dead, or drains.
func (c *Controller) refuses(members []meta.Member) func(node string) bool {
	drains := map[string]bool{}
	for _, m := range members {
		drains[m.ID] = m.Draining()
	}
	return func(node string) bool { return drains[node] || c.Dead(node) }
}

// hopeless lists the moves whose target is dead or drains. A move whose source is dead is the target's to end: it alone knows whether its copy is
// complete.
func hopeless(topics []meta.Topic, refuses func(string) bool) (ends []meta.EndMove) {
	for i := range topics {
		t := &topics[i]
		for _, mv := range t.Moves {
			if refuses(mv.To) {
				ends = append(ends, meta.EndMove{TopicID: t.ID, Partition: mv.Partition, MoveID: mv.ID})
			}
		}
	}
	return ends
}
