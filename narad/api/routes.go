package api

import (
	"errors"
	"fmt"
	"net/http"
	"runtime"
	"strings"

	"narad.example/narad/access"
	"narad.example/narad/audit"
	"narad.example/narad/wire"
)

// answer is what a handler answers with when it refuses nothing.
type answer struct {
	status int
	body   any    // JSON
	raw    []byte // written as it is instead of body; JSON unless the handler has set a content type
}

type handler func(c *call) (answer, error)

// okWith answers 200 with what a port returned, or refuses with its error.
func okWith[T any](v T, err error) (answer, error) {
	return answer{status: http.StatusOK, body: v}, err
}

// noContent answers 204, or refuses with a port's error.
func noContent(err error) (answer, error) { return answer{status: http.StatusNoContent}, err }

// array shows an empty list as [] and not as null.
func array[T any](list []T) []T {
	if list == nil {
		return []T{}
	}
	return list
}

// admins is a handler for admins alone.
func admins(h handler) handler {
	return func(c *call) (answer, error) {
		if !c.id.Admin {
			return answer{}, errNotAdmin
		}
		return h(c)
	}
}

// withBody is a handler that reads the JSON of the body first. One that is over the limit is refused with kind over.
func withBody[T any](limit int64, over wire.Kind, h func(c *call, req T) (answer, error)) handler {
	return func(c *call) (answer, error) {
		var req T
		if err := c.decode(limit, over, &req); err != nil {
			return answer{}, err
		}
		return h(c, req)
	}
}

// onTopic is a handler for those who may do so with the topic of the path.
func onTopic(may func(*access.Identity, *access.Topic) bool, h func(c *call, t *access.Topic) (answer, error)) handler {
	return func(c *call) (answer, error) {
		t, err := c.topic(c.r.PathValue("topic"), func(t *access.Topic) bool { return may(&c.id, t) })
		if err != nil {
			return answer{}, err
		}
		return h(c, &t)
	}
}

// route is one route. A route with an event is audited; its target is the path's members named in target until the handler
// knows better.
type route struct {
	pattern string
	handle  handler
	event   string
	target  []string
}

func routes() []route {
	topic, child, user, remote := []string{"topic"}, []string{"topic", "child"}, []string{"user"}, []string{"remote"}
	moved, member := []string{"topic", "partition"}, []string{"member"}
	reads, owns := (*access.Identity).Reads, (*access.Identity).Owns
	return []route{
		{pattern: "GET /healthz", handle: healthz},
		{pattern: "GET /readyz", handle: readyz},
		{pattern: "GET /openapi.yaml", handle: openAPI},

		{pattern: "POST /v1/topics", handle: withBody(maxBody, wire.TooLarge, createTopic), event: "topic.create"},
		{pattern: "GET /v1/topics", handle: listTopics},
		{pattern: "GET /v1/topics/{topic}", handle: onTopic(reads, getTopic)},
		{pattern: "PATCH /v1/topics/{topic}", handle: onTopic(owns, alterTopic), event: "topic.alter", target: topic},
		{pattern: "DELETE /v1/topics/{topic}", handle: onTopic(owns, deleteTopic), event: "topic.delete", target: topic},

		{pattern: "GET /v1/topics/{topic}/schema", handle: onTopic(reads, listSchemas)},

		{pattern: "POST /v1/topics/{topic}/children", handle: attach, event: "topic.attach", target: topic},
		{pattern: "GET /v1/topics/{topic}/children", handle: onTopic(reads, listChildren)},
		{pattern: "DELETE /v1/topics/{topic}/children/{child}", handle: detach, event: "topic.detach", target: child},
		{pattern: "POST /v1/topics/{topic}/children/{child}/pause", handle: pauseChild, event: "remote_child.pause", target: child},
		{pattern: "POST /v1/topics/{topic}/children/{child}/resume", handle: resumeChild, event: "remote_child.resume", target: child},
		{pattern: "POST /v1/topics/{topic}/children/{child}/skip", handle: skipRecord, event: "remote_child.skip", target: child},

		{pattern: "POST /v1/topics/{topic}/produce", handle: produce},
		{pattern: "POST /v1/topics/{topic}/produce/batch", handle: produceBatch},
		{pattern: "GET /v1/topics/{topic}/consume", handle: consume},
		{pattern: "POST /v1/topics/{topic}/ack", handle: ack},
		// Without this a HEAD would be a consume whose record nobody gets.
		{pattern: "HEAD /v1/topics/{topic}/consume", handle: func(c *call) (answer, error) {
			c.Header().Set("Allow", http.MethodGet)
			return answer{status: http.StatusMethodNotAllowed}, nil
		}},

		{pattern: "POST /v1/users", handle: createUser, event: "user.create"},
		{pattern: "GET /v1/users", handle: listUsers},
		{pattern: "GET /v1/users/{user}", handle: getUser},
		{pattern: "DELETE /v1/users/{user}", handle: deleteUser, event: "user.delete", target: user},
		{pattern: "PUT /v1/users/{user}/grants", handle: replaceGrants, event: "user.grants", target: user},
		{pattern: "PUT /v1/users/{user}/password", handle: changePassword, event: "user.password", target: user},

		{pattern: "GET /v1/cluster/members", handle: admins(listMembers)},
		{pattern: "POST /v1/cluster/members/{member}/decommission", handle: admins(decommission), event: "cluster.decommission", target: member},
		{pattern: "DELETE /v1/cluster/members/{member}/decommission", handle: admins(cancelDecommission), event: "cluster.decommission.cancel", target: member},
		{pattern: "POST /v1/cluster/members/{member}/forget", handle: admins(forgetMember), event: "cluster.forget", target: member},
		{pattern: "GET /v1/cluster/moves", handle: admins(listMoves)},
		{pattern: "POST /v1/cluster/moves/{topic}/{partition}", handle: admins(withBody(maxBody, wire.Invalid, startMove)), event: "cluster.move", target: moved},
		{pattern: "POST /v1/cluster/moves/{topic}/{partition}/abort", handle: admins(abortMove), event: "cluster.move.abort", target: moved},

		{pattern: "POST /v1/remotes", handle: ofRemote(withBody(maxRemotesBody, wire.TooLarge, createRemote)), event: "remote.create"},
		{pattern: "GET /v1/remotes", handle: ofRemote(listRemotes), event: "remote.list"},
		{pattern: "GET /v1/remotes/{remote}", handle: ofRemote(getRemote), event: "remote.get", target: remote},
		{pattern: "PATCH /v1/remotes/{remote}", handle: ofRemote(withBody(maxRemotesBody, wire.TooLarge, patchRemote)), event: "remote.update", target: remote},
		{pattern: "DELETE /v1/remotes/{remote}", handle: ofRemote(deleteRemote), event: "remote.delete", target: remote},
		{pattern: "POST /v1/remotes/{remote}/test", handle: ofRemote(withBody(maxRemotesBody, wire.TooLarge, testRemote)), event: "remote.test", target: remote},
		{pattern: "POST /v1/cluster/reencrypt-remotes", handle: ofRemote(reencryptRemotes), event: "remote.reencrypt"},
	}
}

// serve is the way of every request to a known route: guard, handler, audit line, answer.
func (s *Server) serve(rt route) http.Handler {
	_, label, _ := strings.Cut(rt.pattern, " ")
	handle, spreads := s.current(rt), s.o.Replica != nil && rt.changes()
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c := w.(*call)
		c.r, c.route, c.event = r, label, rt.event
		c.remoteEvent = rt.ofRemotes()
		if rt.event != "" {
			var names []string
			for _, member := range rt.target {
				names = append(names, r.PathValue(member))
			}
			c.target = strings.Join(names, "/")
			if name := r.PathValue("remote"); name != "" {
				c.nameRemote(name) // here, since a request may be refused before its handler
			}
		}
		a, err := c.run(handle)
		if c.event != "" {
			status := a.status
			if err != nil {
				status = statusOf(c, err)
			}
			s.o.Audit.Keep(r.Context(), audit.Line{
				Event: c.event, Actor: c.actor(), Target: cut(c.target, 400), Outcome: c.outcome(status, err), Status: status,
				RequestID: c.requestID, Extra: c.extra,
			})
		}
		if err != nil {
			c.refuse(err)
			return
		}
		if spreads {
			s.o.Replica.Spread(r.Context())
		}
		c.answer(a)
	})
}

// run runs the guard and the handler. A panic becomes an error here, so that also the request that caused it is audited.
func (c *call) run(h handler) (a answer, err error) {
	defer func() {
		if v := recover(); v != nil {
			c.s.logPanic(c, v)
			a, err = answer{}, errPanic
		}
	}()
	if p := c.guard(); p != nil {
		return answer{}, p
	}
	return h(c)
}

// errPanic is answered as an internal error; its cause is in the log already.
var errPanic = errors.New("api: panic")

// panicText describes a panic without quoting what is not the runtime's own.
func panicText(v any) string {
	if e, ok := v.(runtime.Error); ok {
		return e.Error()
	}
	return fmt.Sprintf("%T", v)
}

func cut(s string, n int) string {
	if len(s) > n {
		return s[:n]
	}
	return s
}
