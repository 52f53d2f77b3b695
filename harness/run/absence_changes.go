package run

import (
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strconv"

	"narad.example/narad/client"
	"narad.example/narad/wire"
)

// planTopics has a topic deleted, one created, and one replaced by another of its name that takes objects alone. A child keeps the schema
// of its parent all the while.
func (a *absence) planTopics() {
	deleted, created, replaced := a.prefix+"deleted", a.prefix+"created", a.prefix+"replaced"
	a.prepares = append(a.prepares, createTopic(deleted, nil), createTopic(replaced, json.RawMessage(`{"type": "number"}`)))
	a.changes = append(a.changes, deleteTopic(deleted), createTopic(created, nil), deleteTopic(replaced), createTopic(replaced, json.RawMessage(`{"type": "object"}`)))
	user, password := a.Admin()
	root := account{user, password}
	a.produces("a record for a deleted topic", root, deleted, http.StatusNotFound)
	a.produces("a record for a new topic", root, created, http.StatusAccepted)
	a.produces("a record by the schema of a replaced topic", root, replaced, http.StatusBadRequest)

	child := wire.CreateTopic{Name: a.prefix + "child", Partitions: 3, Parent: a.prefix + "parent"}
	a.prepares = append(a.prepares, createTopic(child.Parent, json.RawMessage(`{"type": "object"}`)), request{
		action: "topic.create", target: child.Name,
		do: func(ctx context.Context, c *client.Client) error { return errOf(c.CreateTopic(ctx, child)) },
	})
	a.produces("a record against the schema that a child inherits", root, child.Name, http.StatusBadRequest)
	a.probes[len(a.probes)-1].stays = true
}

// planUsers has a user deleted, one lose its grant, and one get another password.
func (a *absence) planUsers() {
	topic := a.prefix + "granted"
	a.prepares = append(a.prepares, createTopic(topic, nil))
	user := func(name string) account {
		body := wire.CreateUser{Username: a.prefix + name, Password: a.newSecret(), Grants: []wire.Grant{{Action: wire.ActionProduce, Patterns: []string{topic}}}}
		a.prepares = append(a.prepares, request{
			action: "user.create", target: body.Username,
			do: func(ctx context.Context, c *client.Client) error { return errOf(c.Users().Create(ctx, body)) },
		})
		return account{body.Username, body.Password}
	}
	deleted, revoked, changed := user("deleted"), user("revoked"), user("changed")
	fresh := account{changed.name, a.newSecret()}
	a.changes = append(a.changes, changed.change(fresh.password), request{
		action: "user.delete", target: deleted.name,
		do: func(ctx context.Context, c *client.Client) error { return c.Users().Delete(ctx, deleted.name) },
	}, request{
		action: "user.grants", target: revoked.name,
		do: func(ctx context.Context, c *client.Client) error {
			return errOf(c.Users().ReplaceGrants(ctx, revoked.name, []wire.Grant{}))
		},
	})
	a.produces("a record of a deleted user", deleted, topic, http.StatusUnauthorized)
	a.produces("a record of a user whose grant was taken", revoked, topic, http.StatusForbidden)
	a.produces("a record with a user's old password", changed, topic, http.StatusUnauthorized)
	a.produces("a record with a user's new password", fresh, topic, http.StatusAccepted)
}

// planRemotes has a remote deleted, whose password the member must not keep.
func (a *absence) planRemotes() {
	name := a.prefix + "deleted"
	body := wire.CreateRemote{Name: name, URL: a.Remote().URL, Username: "nobody", Password: a.newSecret()}
	a.prepares = append(a.prepares, request{
		action: "remote.create", target: name,
		do: func(ctx context.Context, c *client.Client) error { return errOf(c.Remotes().Create(ctx, body)) },
	})
	a.changes = append(a.changes, request{
		action: "remote.delete", target: name,
		do: func(ctx context.Context, c *client.Client) error { return c.Remotes().Delete(ctx, name, false) },
	})
	a.probes = append(a.probes, probe{what: "a deleted remote", want: "gone", ask: func(ctx context.Context) string {
		switch all, err := a.member.Client().Remotes().List(ctx, true); {
		case err != nil:
			return statusOf(err, http.StatusOK)
		case slices.ContainsFunc(all.Remotes, func(r wire.Remote) bool { return r.Name == name }):
			return "listed"
		case slices.ContainsFunc(all.Lingering, func(l wire.Lingering) bool { return l.Name == name && slices.Contains(l.Holding, a.member.Name()) }):
			return "lingering"
		}
		return "gone"
	}})
}

// planPasswords gives each remote another password, on the target too: the member's links only drain when it sends the new one.
func (a *absence) planPasswords() {
	for _, name := range slices.Sorted(maps.Keys(a.users)) {
		password := a.newSecret()
		a.rotated[name] = password
		var changed wire.Remote
		a.changes = append(a.changes, request{
			action: "remote.update", target: name,
			do: func(ctx context.Context, c *client.Client) (err error) {
				changed, err = c.Remotes().Patch(ctx, name, wire.PatchRemote{Password: &password})
				return err
			},
		})
		a.probes = append(a.probes, probe{what: "the new password of remote " + name, want: wire.CredentialReady, ask: func(ctx context.Context) string {
			r, err := a.member.Client().Remotes().Get(ctx, name, true)
			own := slices.IndexFunc(r.Nodes, func(n wire.RemoteNode) bool { return n.Node == a.member.Name() })
			switch {
			case own < 0:
				return statusOf(err, http.StatusOK)
			case changed.ID == "" || r.Nodes[own].CredentialVersion < changed.CredentialVersion:
				return wire.CredentialStale
			}
			return r.Nodes[own].State
		}})
	}
}

// produces adds the probe that a user sends a number to a topic.
func (a *absence) produces(what string, user account, topic string, want int) {
	a.probes = append(a.probes, probe{what: what, want: strconv.Itoa(want), ask: func(ctx context.Context) string {
		return statusOf(a.member.ClientAs(user.name, user.password).Produce(ctx, topic, []byte("1"), client.ProduceOptions{}), http.StatusAccepted)
	}})
}

// statusOf is the status of an answer, "" when none came.
func statusOf(err error, ok int) string {
	if status := answerOf(err, ok).Status; status != 0 {
		return strconv.Itoa(status)
	}
	return ""
}

func createTopic(name string, schema json.RawMessage) request {
	return request{action: "topic.create", target: name, do: func(ctx context.Context, c *client.Client) error {
		return errOf(c.CreateTopic(ctx, wire.CreateTopic{Name: name, Partitions: 3, Schema: schema}))
	}}
}

func deleteTopic(name string) request {
	return request{action: "topic.delete", target: name, do: func(ctx context.Context, c *client.Client) error { return c.DeleteTopic(ctx, name, false) }}
}
