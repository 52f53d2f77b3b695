package api

import (
	"net/http"

	"narad.example/narad/wire"
)

// ofRemote is a handler of a remote's route, for admins alone.
func ofRemote(h handler) handler {
	return func(c *call) (answer, error) {
		if err := c.remotesAdmin(); err != nil {
			return answer{}, err
		}
		return h(c)
	}
}

// nameRemote names the audit line's target. What is no remote's name is left out: somebody may have put a secret in its place.
func (c *call) nameRemote(name string) {
	if c.target = ""; wire.RemoteName(name) {
		c.target = name
	}
}

func createRemote(c *call, req wire.CreateRemote) (answer, error) {
	c.nameRemote(req.Name)
	return written(http.StatusCreated)(c.s.o.Remotes.CreateRemote(c.ctx(), c.caller(), req))
}

// written answers a write: with neither links nor nodes.
func written(status int) func(r wire.Remote, err error) (answer, error) {
	return func(r wire.Remote, err error) (answer, error) {
		r.Links, r.Nodes = nil, nil
		return answer{status: status, body: r}, err
	}
}

func listRemotes(c *call) (answer, error) {
	nodes, err := c.flag("nodes", true)
	if err != nil {
		return answer{}, err
	}
	l, err := c.s.o.Remotes.Remotes(c.ctx(), nodes)
	l.Remotes = array(l.Remotes)
	l.Lingering, l.NotAnswering = array(l.Lingering), array(l.NotAnswering)
	if !nodes {
		l.Lingering, l.NotAnswering = nil, nil
		for i := range l.Remotes {
			l.Remotes[i].Nodes = nil
		}
	}
	return okWith(l, err)
}

func getRemote(c *call) (answer, error) {
	nodes, err := c.flag("nodes", true)
	if err != nil {
		return answer{}, err
	}
	r, err := c.s.o.Remotes.Remote(c.ctx(), c.r.PathValue("remote"), nodes)
	if !nodes {
		r.Nodes = nil
	}
	return okWith(r, err)
}

func patchRemote(c *call, req wire.PatchRemote) (answer, error) {
	if req.Limits != nil && *req.Limits == (wire.PatchLimits{}) {
		req.Limits = nil
	}
	if req == (wire.PatchRemote{}) {
		return answer{}, wire.Refuse(wire.Invalid, "nothing to change")
	}
	return written(http.StatusOK)(c.s.o.Remotes.PatchRemote(c.ctx(), c.caller(), c.r.PathValue("remote"), req))
}

func deleteRemote(c *call) (answer, error) {
	force, err := readForce(c)
	if err != nil {
		return answer{}, err
	}
	return noContent(c.s.o.Remotes.DeleteRemote(c.ctx(), c.caller(), c.r.PathValue("remote"), force))
}

func testRemote(c *call, req wire.TestRemote) (answer, error) {
	c.patient()
	t, err := c.s.o.Remotes.Test(c.ctx(), c.caller(), c.r.PathValue("remote"), req)
	t.Checks = array(t.Checks)
	return okWith(t, err)
}

// reencryptRemotes takes no body or an empty object.
func reencryptRemotes(c *call) (answer, error) {
	body, err := c.read(maxRemotesBody, wire.TooLarge)
	if err == nil && len(body) > 0 {
		err = decodeJSON(body, &struct{}{})
	}
	if err != nil {
		return answer{}, err
	}
	c.patient()
	return okWith(c.s.o.Remotes.Reencrypt(c.ctx(), c.caller()))
}
