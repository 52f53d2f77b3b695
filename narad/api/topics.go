package api

import (
	"log/slog"
	"net/http"

	"narad.example/narad/access"
	"narad.example/narad/wire"
)

const (
	defaultPage = 100
	maxPage     = 1000
)

func createTopic(c *call, req wire.CreateTopic) (answer, error) {
	c.target = req.Name
	req.Owner = "" // known and ignored
	if !c.id.Granted(wire.ActionCreate, req.Name) {
		return answer{}, errNoGrant
	}
	if req.Parent != "" {
		if _, err := c.topic(req.Parent, c.id.Owns); err != nil {
			return answer{}, err
		}
	}
	t, err := c.s.o.Topics.Create(c.ctx(), c.id.Name, req)
	return answer{status: http.StatusCreated, body: shown(c, t)}, err
}

// shown is a topic as the caller may see it.
func shown(c *call, t wire.Topic) wire.Topic {
	t.Remote = shownLink(c, t.Remote)
	return t
}

// shownLink hides from all but admins who made a link and who paused it.
func shownLink(c *call, l *wire.Link) *wire.Link {
	if l == nil || c.id.Admin {
		return l
	}
	link := *l
	link.CreatedBy, link.PausedBy = "", ""
	return &link
}

func listTopics(c *call) (answer, error) {
	limit := defaultPage
	n, present, err := c.number("limit", 64)
	if err != nil {
		return answer{}, err
	}
	if present {
		if n < 1 {
			return answer{}, wire.Refuse(wire.Invalid, "bad limit")
		}
		limit = int(min(n, maxPage))
	}
	token, _, err := c.param("page_token")
	if err != nil {
		return answer{}, err
	}
	page, err := c.s.o.Topics.List(c.ctx(), limit, token, c.visible)
	if err != nil {
		return answer{}, err
	}
	page.Topics = array(page.Topics)
	for i := range page.Topics {
		page.Topics[i] = shown(c, page.Topics[i])
	}
	return answer{status: http.StatusOK, body: page}, nil
}

// visible tells whether the caller may read a listed topic.
func (c *call) visible(t wire.Topic) bool {
	seen := access.Topic{Name: t.Name, Owner: t.Owner}
	if t.Remote != nil {
		seen.Owner = c.s.o.Control.OwnerOf(t.Parent)
	}
	return c.id.Reads(&seen)
}

func getTopic(c *call, t *access.Topic) (answer, error) {
	partition, err := c.partition()
	if err != nil {
		return answer{}, err
	}
	return detail(c)(c.s.o.Topics.Get(c.ctx(), t.Name, partition))
}

// detail answers a topic with its details.
func detail(c *call) func(d wire.TopicDetail, err error) (answer, error) {
	return func(d wire.TopicDetail, err error) (answer, error) {
		d.Topic = shown(c, d.Topic)
		d.PartitionStats = array(d.PartitionStats)
		return okWith(d, err)
	}
}

func alterTopic(c *call, t *access.Topic) (answer, error) {
	if t.Remote != "" {
		return answer{}, wire.Refuse(wire.Conflict, "a remote child has no settings of its own; change the topic on its remote")
	}
	force, err := readForce(c)
	if err != nil {
		return answer{}, err
	}
	req := wire.AlterTopic{Force: force}
	if err = c.decode(maxBody, wire.TooLarge, &req); err != nil {
		return answer{}, err
	}
	settings := req.RetentionMS != nil || req.MaxInFlightPerPartition != nil || req.MaxAckedAheadPerPartition != nil ||
		req.Partitions != nil
	switch {
	case string(req.Schema) == "null":
		return answer{}, wire.Refuse(wire.Invalid, "a schema cannot be removed")
	case req.Schema != nil && !settings:
		c.event = "topic.schema"
	case req.Schema == nil && !settings:
		return answer{}, wire.Refuse(wire.Invalid, "nothing to change")
	}
	return detail(c)(c.s.o.Topics.Alter(c.ctx(), t.Name, req))
}

func listSchemas(c *call, t *access.Topic) (answer, error) {
	return okWith(c.s.o.Topics.Schemas(c.ctx(), t.Name))
}

func deleteTopic(c *call, t *access.Topic) (answer, error) {
	force, err := readForce(c)
	if err != nil {
		return answer{}, err
	}
	if t.Remote != "" || c.s.o.Control.Linked(t.Name) { // as this replica shows it
		c.remoteEvent = true
		c.patient()
		return noContent(c.s.o.Links.DeleteTopic(c.ctx(), c.caller(), t.Name, force))
	}
	return noContent(c.s.o.Topics.Delete(c.ctx(), t.Name))
}

// readForce reads the parameter of a delete and puts it into the audit line.
func readForce(c *call) (bool, error) {
	force, err := c.flag("force", false)
	if force {
		c.extra = append(c.extra, slog.Bool("force", true))
	}
	return force, err
}
