package run

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"narad.example/harness/cluster"
	"narad.example/harness/ledger"
	"narad.example/narad/client"
	"narad.example/narad/wire"
	"narad.example/scenarios"
)

// step is one of the scenario's admin actions on its way. Its own names hide those of the rig.
type step struct {
	*admin
	scenarios.Step
	link   scenarios.Link // that it names, if it does
	source cluster.Node   // that it asks
}

// do does one of the scenario's admin actions, whose place in the file is field.
func (p *admin) do(ctx context.Context, field string, st scenarios.Step) {
	defer p.take(adminsTurn)()
	p.field = field
	defer func() { p.field = "" }()
	if !p.o.Virtual && p.s.Source.Nodes > 1 && st.Expect < http.StatusMultipleChoices {
		_, _ = p.whom(ctx, "source leader") // a loaded machine holds elections of its own, and 503 is a right answer in one
	}
	ctx, cancel := context.WithTimeout(ctx, stepLimit(st.Action))
	defer cancel()
	s := &step{admin: p, Step: st, source: p.asked(p.sources())}
	if i := slices.IndexFunc(p.s.Links, func(l scenarios.Link) bool { return l.Child == st.Link }); i >= 0 {
		s.link = p.s.Links[i]
	}
	if r := s.request(); r.do != nil {
		n := s.source
		if strings.HasPrefix(st.Action, "target_") {
			n = s.target()
		}
		s.send(ctx, n, r)
		return
	}
	map[string]func(context.Context){
		"attach":          s.attach,
		"decommission":    s.decommission,
		"detach":          s.detach,
		"join":            s.join,
		"look":            s.look,
		"move":            s.move,
		"parent_schema":   func(ctx context.Context) { s.setSchema(ctx, s.source, s.link.Parent) },
		"read_back":       func(ctx context.Context) { p.reader.keep(ctx, s.link.Parent) },
		"recreate_parent": s.recreateParent,
		"reencrypt":       s.reencrypt,
		"rotate_password": s.rotatePassword,
		"skip":            s.skip,
		"target_schema":   func(ctx context.Context) { s.setSchema(ctx, s.target(), s.link.Topic) },
		"target_topic":    s.targetTopic,
		"target_user":     s.targetUser,
		"test":            s.test,
	}[st.Action](ctx)
}

func stepLimit(action string) time.Duration {
	switch action {
	case "attach", "detach", "resume", "test":
		return attachLimit
	case "join", "decommission", "move":
		return memberLimit
	}
	return callLimit
}

// request is the one request that a step is, without a do for a step that is more than that.
func (s *step) request() request {
	r := request{target: ofChild(s.link.Parent, s.link.Child)}
	switch s.Action {
	case "pause":
		r.action = "remote_child.pause"
		r.do = func(ctx context.Context, c *client.Client) error {
			return errOf(c.Pause(ctx, s.link.Parent, s.link.Child, s.Reason))
		}
	case "resume":
		r.action = "remote_child.resume"
		if s.AcceptTarget {
			r.action = "remote_child.accept_target"
		}
		r.do = func(ctx context.Context, c *client.Client) error {
			return errOf(c.Resume(ctx, s.link.Parent, s.link.Child, s.AcceptTarget))
		}
	case "create_remote":
		return s.remoteRequest(s.Remote)
	case "delete_remote":
		r.action, r.target = "remote.delete", s.Remote
		r.do = func(ctx context.Context, c *client.Client) error { return c.Remotes().Delete(ctx, s.Remote, s.Force) }
	case "set_limits":
		limits := patchLimits(s.Limits)
		return s.patch(wire.PatchRemote{Limits: &limits})
	case "remote_ca": // the remote trusts its own authority, the rig's other one, or both with the other one second
		far := s.Rig.Remote()
		bundle := map[string]string{"recorded": far.CAPEM, "other": far.OtherCAPEM, "both": far.CAPEM + far.OtherCAPEM}[s.To]
		change := wire.PatchRemote{CAPEM: &bundle}
		if !s.NoPassword {
			change.Password = &s.users[s.Remote].password
		}
		return s.patch(change)
	case "target_password":
		user := s.users[s.Remote]
		if s.To == "other" {
			return user.change(s.newSecret())
		}
		return user.change(user.password)
	case "target_grant":
		user, grants := s.users[s.Remote].name, []wire.Grant{}
		if s.To == "restored" {
			grants = []wire.Grant{{Action: wire.ActionProduce, Patterns: s.topicsOf(s.Remote)}}
		}
		r.action, r.target = "user.grants", user
		r.do = func(ctx context.Context, c *client.Client) error {
			return errOf(c.Users().ReplaceGrants(ctx, user, grants))
		}
	}
	return r
}

// patch changes the remote that the step names.
func (s *step) patch(change wire.PatchRemote) request {
	return request{
		action: "remote.update", target: s.Remote,
		do: func(ctx context.Context, c *client.Client) error {
			return errOf(c.Remotes().Patch(ctx, s.Remote, change))
		},
	}
}

// send asks a node for what the step is about: its answer must be the one that the step expects.
func (s *step) send(ctx context.Context, n cluster.Node, r request) reply {
	r.expect, r.says = s.Expect, s.Says
	return s.ask(ctx, n, r)
}

// fail notes why a step proves nothing.
func (s *step) fail(format string, args ...any) {
	s.trouble("%s at %s: "+format, append([]any{s.Action, s.At}, args...)...)
}

func (s *step) attach(ctx context.Context) {
	var stub wire.Attached
	r := attachRequest(s.link, &stub)
	began := s.now()
	if a := s.send(ctx, s.source, r); a.Status == r.ok() {
		if err := s.attached(ctx, s.link, stub.Topic, began); err != nil {
			s.fail("%s: %v", r.target, err)
		}
	}
}

func (s *step) detach(ctx context.Context) {
	l := s.link
	a := s.send(ctx, s.source, request{
		action: "remote_child.delete", target: ofChild(l.Parent, l.Child),
		do: func(ctx context.Context, c *client.Client) error { return c.Detach(ctx, l.Parent, l.Child, s.Force) },
	})
	if a.Status == http.StatusNoContent {
		s.linked(l.Child, func(e *ledger.Link) { e.DetachedAt = s.now() })
	}
}

// skip skips the record that the step names, or the one that the link is blocked on once it is.
func (s *step) skip(ctx context.Context) {
	l := s.link
	var at *wire.BlockedAt
	if s.Partition != nil && s.Offset != nil {
		at = &wire.BlockedAt{Partition: *s.Partition, Offset: int64(*s.Offset)}
	}
	blocked := until(ctx, s.o.sampleEvery(), func() bool {
		if at == nil {
			if entry, _ := s.entry(ctx, l.Parent, l.Child); entry != nil {
				at = entry.BlockedAt
			}
		}
		return at != nil
	})
	if !blocked {
		s.fail("%s/%s was not blocked", l.Parent, l.Child)
		return
	}
	s.send(ctx, s.source, request{
		action: "remote_child.skip", target: ofChild(l.Parent, l.Child),
		changed: func() []string { return []string{fmt.Sprintf("%d/%d", at.Partition, at.Offset)} },
		do: func(ctx context.Context, c *client.Client) error {
			return errOf(c.Skip(ctx, l.Parent, l.Child, at.Partition, at.Offset))
		},
	})
}

// setSchema gives a topic the next version of its schema: by force, unless the step is there to see it refused.
func (s *step) setSchema(ctx context.Context, n cluster.Node, topic string) {
	now, err := n.Client().Schemas(ctx, topic)
	if err != nil {
		s.fail("the schema of %s: %v", topic, err)
		return
	}
	change := wire.AlterTopic{Schema: schemaBody(s.Schema), SchemaBaseVersion: &now.Version, Force: s.Expect != http.StatusBadRequest}
	s.send(ctx, n, request{
		action: "topic.schema", target: topic,
		do: func(ctx context.Context, c *client.Client) error { return errOf(c.AlterTopic(ctx, topic, change)) },
	})
}

// recreateParent deletes a parent without children and creates it anew under its name. What it held is kept, marked as gone: nobody owes it
// any more.
func (s *step) recreateParent(ctx context.Context) {
	parent := s.link.Parent
	s.reader.keep(ctx, parent)
	r := deleteTopic(parent)
	r.expect = r.ok()
	if s.ask(ctx, s.source, r).Status != r.expect {
		return
	}
	s.reader.markGone(parent)
	s.send(ctx, s.source, request{
		action: "topic.create", target: parent,
		do: func(ctx context.Context, c *client.Client) error {
			return errOf(c.CreateTopic(ctx, topicBody(parent, s.s.Topics[parent])))
		},
	})
}

// patchLimits names the limits that a step names.
func patchLimits(l *scenarios.Limits) wire.PatchLimits {
	return wire.PatchLimits{
		MaxInFlight: unlessZero(l.MaxInFlight), Compression: unlessZero(l.Compression),
		RequestTimeoutMS: unlessZero(int64(l.RequestTimeoutMS)), IdleConnTimeoutMS: unlessZero(int64(l.IdleConnTimeoutMS)),
		ConnMaxAgeMS: unlessZero(int64(l.ConnMaxAgeMS)), CheckIntervalMS: unlessZero(int64(l.CheckIntervalMS)),
	}
}

func unlessZero[T comparable](v T) *T {
	if v == *new(T) {
		return nil
	}
	return &v
}
