package api

import (
	"log/slog"
	"net/http"

	"narad.example/narad/access"
	"narad.example/narad/wire"
)

// attach reads the body first, since it says what to audit. What is wrong with it is told only to whom the parent belongs.
func attach(c *call) (answer, error) {
	var req wire.AttachChild
	parent := c.r.PathValue("topic")
	bad := c.decode(maxBody, wire.Invalid, &req)
	if bad == nil {
		c.target, bad = parent+"/"+req.Child, c.knows(req)
	}
	if bad == nil && req.Remote != "" {
		c.event, c.remoteEvent = "remote_child.create", true
		return attachRemote(c, parent, req)
	}
	switch _, err := c.topic(parent, c.id.Owns); {
	case err != nil:
		return answer{}, err
	case bad != nil:
		return answer{}, bad
	case req.RemoteTopic != "" || req.From != "" || req.Lanes != 0 || req.DryRun:
		return answer{}, wire.Refuse(wire.Invalid, "remote_topic, from, lanes and dry_run need remote")
	case req.Child == "":
		return answer{}, wire.Refuse(wire.Invalid, "child required")
	}
	if _, err := c.topic(req.Child, c.id.Owns); err != nil { // a local attach needs both topics
		return answer{}, err
	}
	t, err := c.s.o.Topics.AttachLocal(c.ctx(), parent, req)
	return okWith(shown(c, t), err)
}

func attachRemote(c *call, parent string, req wire.AttachChild) (answer, error) {
	if req.DryRun {
		c.extra = append(c.extra, slog.Bool("dry_run", true))
	}
	if err := c.remotesAdmin(); err != nil {
		return answer{}, err
	}
	if _, err := c.topic(parent, c.id.Owns); err != nil {
		return answer{}, err
	}
	c.patient()
	a, err := c.s.o.Links.Attach(c.ctx(), c.caller(), parent, req)
	if err != nil {
		return answer{}, err
	}
	a.Warnings = array(a.Warnings)
	if !req.DryRun {
		return answer{status: http.StatusCreated, body: a}, nil
	}
	return okWith(wire.DryRun{
		AttachOffsets: array(a.AttachOffsets), Capabilities: a.Capabilities, Checks: array(a.Checks), DryRun: true, Warnings: a.Warnings,
	}, nil)
}

// senderAgent is the User-Agent of a link's checks. A sender asks only whether there is a remote child, and one of an older release cannot
// read a listing with link objects: it would go on sending into a loop. So senders get the remote's name.
const senderAgent = "narad-remote"

func listChildren(c *call, t *access.Topic) (answer, error) {
	partitions, err := c.flag("partitions", false)
	if err != nil {
		return answer{}, err
	}
	l, err := c.s.o.Listing.Listing(c.ctx(), t.Name, partitions)
	l.Children = array(l.Children)
	for _, e := range l.Children {
		switch {
		case e.RemoteEntry == nil:
		case c.r.UserAgent() == senderAgent:
			e.Link = nil
		default:
			e.Link = shownLink(c, e.Link)
		}
	}
	return okWith(c.listed(l), err)
}

func detach(c *call) (answer, error) {
	parent, name := c.r.PathValue("topic"), c.r.PathValue("child")
	child, found := c.s.o.Control.Find(name)
	found = found && child.Parent == parent
	if found && child.Remote != "" {
		c.event, c.remoteEvent = "remote_child.delete", true
	}
	// A local detach needs either topic; a stub's owner is its parent's.
	_, err := c.topic(parent, func(t *access.Topic) bool { return c.id.Owns(t) || found && c.id.Owns(&child) })
	if err != nil {
		return answer{}, err
	}
	if !found {
		return answer{}, wire.Refuse(wire.NotFound, "no such child")
	}
	force, err := readForce(c)
	if err != nil {
		return answer{}, err
	}
	if child.Remote != "" {
		c.patient()
		return noContent(c.s.o.Links.Detach(c.ctx(), c.caller(), parent, name, force))
	}
	return noContent(c.s.o.Topics.DetachLocal(c.ctx(), parent, name))
}
