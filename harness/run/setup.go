package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"narad.example/harness/cluster"
	"narad.example/harness/ledger"
	"narad.example/narad/client"
	"narad.example/narad/wire"
	"narad.example/scenarios"
)

// setup brings an empty rig to where the load can begin: topics on both sides, users on the target, remotes, links.
func (p *admin) setup(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, setupLimit)
	defer cancel()
	if err := p.releases(ctx); err != nil {
		return err
	}
	source := p.sources()[0]
	names := slices.Sorted(maps.Keys(p.s.Topics))
	slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(p.s.Topics[a].Parent, p.s.Topics[b].Parent) }) // parents first
	for _, name := range names {
		if err := p.topic(ctx, source, name, p.s.Topics[name]); err != nil {
			return err
		}
	}
	if p.s.Target.Fake == nil {
		for _, t := range targetTopics(p.s) {
			if err := p.topic(ctx, p.Nodes(cluster.Target)[0], t.name, t.Topic); err != nil {
				return err
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(p.s.Remotes)) {
		if err := p.remote(ctx, source, name); err != nil {
			return err
		}
	}
	return p.attachAll(ctx, "before")
}

// releases wants the nodes that pose as an older release to be known for one: without that the scenario would prove nothing.
func (p *admin) releases(ctx context.Context) error {
	for side, numbers := range map[string][]int{cluster.Source: p.s.Source.Older, cluster.Target: p.s.Target.Older} {
		for _, i := range numbers {
			n := p.Nodes(side)[i-1]
			if older, err := cluster.IsOlder(ctx, n); err != nil || !older {
				return fmt.Errorf("%s does not answer as an older release: %w", n.Name(), errors.Join(err, cluster.ErrTrouble))
			}
		}
	}
	return nil
}

func (p *admin) topic(ctx context.Context, n cluster.Node, name string, t scenarios.Topic) error {
	err := p.insist(ctx, n, request{
		action: "topic.create", target: name,
		do: func(ctx context.Context, c *client.Client) error {
			return errOf(c.CreateTopic(ctx, topicBody(name, t)))
		},
	})
	if err != nil {
		return err
	}
	return p.everywhere(ctx, n.Side(), "topic "+name, func(ctx context.Context, c *client.Client) error { return errOf(c.Topic(ctx, name, nil)) })
}

// everywhere waits until every node of a side has what one of them took: a write is visible on the node that answered it, on the
// others a moment later.
func (c *clusters) everywhere(ctx context.Context, side, what string, look func(ctx context.Context, c *client.Client) error) error {
	nodes := c.Nodes(side)
	if len(nodes) < 2 {
		return nil
	}
	for _, n := range nodes {
		var err error
		known := until(ctx, 50*time.Millisecond, func() bool {
			limited, cancel := context.WithTimeout(ctx, callLimit)
			defer cancel()
			err = look(limited, n.Client())
			return err == nil
		})
		if !known {
			return fmt.Errorf("%s is not known on %s: %w", what, n.Name(), err)
		}
	}
	return nil
}

// remote makes the remote's user on the target, with a produce grant on the topics that it sends to, and the remote itself.
func (p *admin) remote(ctx context.Context, source cluster.Node, name string) error {
	far := p.Remote()
	user := &account{name: far.User, password: far.Password}
	if p.s.Target.Fake == nil {
		user = &account{name: "link-" + name, password: p.newSecret()}
		topics := p.topicsOf(name)
		if len(topics) == 0 {
			return nil // a remote that no link uses needs nothing
		}
		if err := p.linkUser(ctx, user, topics); err != nil {
			return err
		}
	}
	p.users[name] = user
	if len(p.s.Source.Older) > 0 {
		return nil // a step makes it, once every node of the source knows remotes
	}
	return p.insist(ctx, source, p.remoteRequest(name))
}

// topicsOf are the topics on the target that a remote's links send to.
func (p *admin) topicsOf(remote string) (topics []string) {
	for _, l := range p.s.Links {
		if l.Remote == remote {
			topics = append(topics, l.Topic)
		}
	}
	return topics
}

// remoteRequest makes the remote itself.
func (p *admin) remoteRequest(name string) request {
	far, user := p.Remote(), p.users[name]
	l := p.s.Remotes[name].Limits
	limits := wire.Limits{
		MaxInFlight: l.MaxInFlight, RequestTimeoutMS: int64(l.RequestTimeoutMS), IdleConnTimeoutMS: int64(l.IdleConnTimeoutMS),
		ConnMaxAgeMS: int64(l.ConnMaxAgeMS), CheckIntervalMS: int64(l.CheckIntervalMS), Compression: l.Compression,
	}
	body := wire.CreateRemote{Name: name, URL: far.URL, Username: user.name, Password: user.password, CAPEM: far.CAPEM}
	if limits != (wire.Limits{}) {
		body.Limits = &limits
	}
	return request{
		action: "remote.create", target: name,
		do: func(ctx context.Context, c *client.Client) error { return errOf(c.Remotes().Create(ctx, body)) },
	}
}

func (p *admin) linkUser(ctx context.Context, user *account, topics []string) error {
	body := wire.CreateUser{Username: user.name, Password: user.password, Grants: []wire.Grant{{Action: wire.ActionProduce, Patterns: topics}}}
	err := p.insist(ctx, p.Nodes(cluster.Target)[0], request{
		action: "user.create", target: user.name,
		do: func(ctx context.Context, c *client.Client) error { return errOf(c.Users().Create(ctx, body)) },
	})
	if err != nil {
		return err
	}
	return p.everywhere(ctx, cluster.Target, "user "+user.name, func(ctx context.Context, c *client.Client) error { return errOf(c.Users().Get(ctx, user.name)) })
}

// attachAll attaches the links that want it now: "before" or "after" the load.
func (p *admin) attachAll(ctx context.Context, when string) error {
	for _, l := range p.s.Links {
		if l.Attach != when {
			continue
		}
		limited, cancel := context.WithTimeout(ctx, attachLimit)
		var stub wire.Attached
		began := p.now()
		err := p.insist(limited, anyRunning(p.sources()), attachRequest(l, &stub))
		if err == nil {
			err = p.attached(limited, l, stub.Topic, began)
		}
		cancel()
		if err != nil {
			return err
		}
	}
	return nil
}

func attachRequest(l scenarios.Link, stub *wire.Attached) request {
	body := wire.AttachChild{
		Child: l.Child, DelayMS: l.Delay.D().Milliseconds(), Remote: l.Remote, RemoteTopic: l.Topic, From: l.From, Lanes: l.Lanes,
	}
	return request{
		action: "remote_child.create", target: ofChild(l.Parent, l.Child),
		do: func(ctx context.Context, c *client.Client) (err error) {
			*stub, err = c.AttachRemote(ctx, l.Parent, body)
			return err
		},
	}
}

// attached writes an epoch down that began at the time given: when the attach was asked for, since a link may send before its attach is
// answered. It reads the answer to the attach or, where that was lost, the stub itself.
func (p *admin) attached(ctx context.Context, l scenarios.Link, stub wire.Topic, began int64) error {
	if stub.Remote == nil || stub.AttachEpoch == "" {
		detail, err := anyRunning(p.sources()).Client().Topic(ctx, l.Child, nil)
		if err != nil {
			return fmt.Errorf("the stub of %s: %w", l.Child, err)
		}
		stub = detail.Topic
	}
	if stub.Remote == nil || stub.AttachEpoch == "" {
		return fmt.Errorf("the stub of %s has no remote or no epoch", l.Child)
	}
	p.change(func(f *ledger.Facts) {
		for _, e := range f.Links {
			if e.TargetTopic == l.Topic && e.Remote == l.Remote {
				began = max(began, e.DetachedAt+1)
			}
		}
		f.Links = append(f.Links, ledger.Link{
			Parent: l.Parent, Child: l.Child, Remote: l.Remote, TargetTopic: l.Topic, TargetID: stub.Remote.TargetID, Epoch: stub.AttachEpoch,
			Lanes: stub.Remote.Lanes, DelayMS: stub.FanoutDelayMS, StartOffsets: stub.AttachOffsets, AttachedAt: began, AnsweredAt: p.now(), From: l.From,
		})
	})
	return nil
}
