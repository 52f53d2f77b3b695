package api

import (
	"net/http"

	"narad.example/narad/wire"
)

// A body over the limit is a 400 on the routes of users. Who may not ask is told so before anything is said of the body.

func createUser(c *call) (answer, error) {
	var req wire.CreateUser
	bad := c.decode(maxBody, wire.Invalid, &req)
	c.target = req.Username
	switch {
	case !c.id.Admin:
		return answer{}, errNotAdmin
	case bad != nil:
		return answer{}, bad
	}
	u, err := c.s.o.Users.Create(c.ctx(), &c.id, req)
	return answer{status: http.StatusCreated, body: u}, err
}

func listUsers(c *call) (answer, error) {
	return okWith(c.s.o.Users.List(&c.id))
}

func getUser(c *call) (answer, error) {
	return okWith(c.s.o.Users.Get(&c.id, c.r.PathValue("user")))
}

func deleteUser(c *call) (answer, error) {
	return noContent(c.s.o.Users.Delete(c.ctx(), &c.id, c.r.PathValue("user")))
}

func replaceGrants(c *call) (answer, error) {
	if err := c.id.MayReplaceGrants(c.r.PathValue("user")); err != nil {
		return answer{}, err
	}
	var req wire.ReplaceGrants
	if err := c.decode(maxBody, wire.Invalid, &req); err != nil {
		return answer{}, err
	}
	if req.Grants == nil { // absent: nobody loses all grants by a body that forgot them
		return answer{}, wire.Refuse(wire.Invalid, "grants required")
	}
	return okWith(c.s.o.Users.ReplaceGrants(c.ctx(), &c.id, c.r.PathValue("user"), req.Grants))
}

func changePassword(c *call) (answer, error) {
	if err := c.id.MayChangePassword(c.r.PathValue("user")); err != nil {
		return answer{}, err
	}
	var req wire.ChangePassword
	if err := c.decode(maxBody, wire.Invalid, &req); err != nil {
		return answer{}, err
	}
	return noContent(c.s.o.Users.ChangePassword(c.ctx(), &c.id, c.r.PathValue("user"), req))
}
