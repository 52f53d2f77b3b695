package node_test

import (
	"cmp"
	"io"
	"maps"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"narad.example/narad/wire"
)

// Nodes give no answer that openapi.yaml lacks, and the file has no parameter, status, header or field that the tours have not seen.
//
// covers: clients-go-on, limits-answer-clearly
func TestNodesAndOpenAPIAgree(t *testing.T) {
	file, err := os.ReadFile("../api/openapi.yaml")
	require.NoError(t, err)
	c := newContract(t, file)
	tours := map[string]func(*tour){
		"guards": tourOfGuards, "topics": tourOfTopics, "messages": tourOfMessages, "users": tourOfUsers, "links": tourOfLinks,
		"troubles": tourOfTroubles, "members": tourOfMembers,
	}
	left := len(tours)
	for name, take := range tours {
		t.Run(name, func(t *testing.T) {
			left--
			inBubble(t, func(_ *testing.T, b *bubble) {
				b.http.Timeout = 2 * time.Minute
				take(&tour{bubble: b, contract: c, user: "admin"})
			})
		})
	}
	if left == 0 { // -run may have chosen some
		require.Empty(t, slices.Sorted(maps.Keys(c.unseen)), "in the file, but never seen")
	}
}

// tour is a client whose exchanges are held against the contract. It writes a request as "METHOD PATH BODY"; a path without a leading
// slash is below /v1/. All its users have the admin's password.
type tour struct {
	*bubble
	contract *contract
	at       *machine
	user     string
	header   [2]string
	body     io.Reader // in place of the one that is written
}

func (v tour) via(m *machine) *tour          { v.at = m; return &v }
func (v tour) as(user string) *tour          { v.user = user; return &v }
func (v tour) with(name, value string) *tour { v.header = [2]string{name, value}; return &v }

// send may be called by several at once. It checks nothing.
func (v tour) send(request string) exchange {
	method, rest, _ := strings.Cut(request, " ")
	path, sent, _ := strings.Cut(rest, " ")
	if path[0] != '/' {
		path = "/v1/" + path
	}
	req, err := http.NewRequest(method, "http://"+v.at.name+":"+apiPort+path, cmp.Or[io.Reader](v.body, strings.NewReader(sent)))
	require.NoError(v.t, err)
	req.Header.Set(wire.HeaderClient, "tour")
	if v.user != "" {
		req.SetBasicAuth(v.user, adminPassword)
	}
	if v.header[0] != "" {
		req.Header.Set(v.header[0], v.header[1])
	}
	if len(sent) > 64<<10 { // a node that refuses it unread closes the connection
		req.Header.Set("Expect", "100-continue")
	}
	res, err := v.http.Do(req)
	require.NoError(v.t, err)
	defer func() { _ = res.Body.Close() }()
	answer, err := io.ReadAll(res.Body)
	require.NoError(v.t, err)
	return exchange{res, sent, string(answer)}
}

type exchange struct {
	res          *http.Response
	sent, answer string
}

func (v tour) check(e exchange) (status int, answer string) {
	assert.Len(v.t, e.res.Header.Get(wire.HeaderRequestID), 16)
	v.contract.hold(v.t, e.res, e.sent, e.answer)
	return e.res.StatusCode, e.answer
}

// ask plays lines of the form "STATUS REQUEST => TEXT IN THE ANSWER", and returns the last answer. The text is optional.
func (v tour) ask(lines string) (answer string) {
	v.t.Helper()
	for row := range strings.Lines(strings.TrimSpace(lines)) {
		line, text, _ := strings.Cut(strings.TrimSpace(row), " => ")
		want, request, _ := strings.Cut(line, " ")
		var status int
		status, answer = v.check(v.send(request))
		assert.Equal(v.t, want, strconv.Itoa(status), "%.200s: %.400s", line, answer)
		assert.Contains(v.t, answer, text, "%.200s", line)
		time.Sleep(37 * time.Millisecond) // so that no age is whole by chance
	}
	return answer
}

// slowly is ask within the rates that a node allows for checks and changes of remotes.
func (v tour) slowly(lines string) {
	v.t.Helper()
	for row := range strings.Lines(strings.TrimSpace(lines)) {
		time.Sleep(10 * time.Second)
		v.ask(row)
	}
}

// until repeats a request until its answer has a text.
func (v tour) until(request, text string) {
	v.t.Helper()
	var answer string
	for range 300 {
		if _, answer = v.check(v.send(request)); strings.Contains(answer, text) {
			return
		}
		time.Sleep(time.Second)
	}
	require.Contains(v.t, answer, text, request)
}

// race sends a change several times at once, of which some come too late: the leader sleeps until all are on their way to it.
func (v tour) race(leader *machine, request string) {
	v.t.Helper()
	var results [6]exchange
	var all sync.WaitGroup
	leader.host.Freeze(true)
	for i := range results {
		all.Go(func() { results[i] = v.send(request) })
	}
	time.Sleep(10 * time.Millisecond)
	leader.host.Freeze(false)
	all.Wait()
	var statuses []int
	for _, e := range results {
		status, _ := v.check(e)
		statuses = append(statuses, status)
	}
	assert.Contains(v.t, statuses, http.StatusConflict, request)
}

func textOf(answer, field string) string {
	return regexp.MustCompile(`"` + field + `":"([^"]*)"`).FindStringSubmatch(answer)[1]
}

func (v tour) addUser(name, grants string) {
	v.ask(`201 POST users {"username":"` + name + `","password":"` + adminPassword + `","grants":[` + grants + `]}`)
}

// tourOfGuards tries on every route what is refused before the route does anything.
func tourOfGuards(v *tour) {
	v.http.Transport.(*http.Transport).ExpectContinueTimeout = time.Second
	v.at = v.single("orders")
	v.addUser("nobody", "")
	known := strings.NewReplacer("{topic}", "orders", "{child}", "copy", "{user}", "admin", "{member}", "node-1", "{remote}", "dr", "{partition}", "0")
	large := strings.Repeat("x", 16<<20+1)
	for _, pattern := range v.contract.all {
		v.send(`POST topics {"name":"orders"}`) // again, if the route before was a delete
		v.send(`POST topics {"name":"copy"}`)
		v.send(`POST topics/orders/children {"child":"copy"}`)
		_, op := operationOf(pattern)
		has := func(part string) bool { return v.contract.parts[op+part] != nil }
		request := known.Replace(pattern)
		if has("/security") {
			v.as("").ask("200 " + request)
			continue
		}
		v.as("").with(wire.HeaderClient, "").ask("401 " + request)
		if has("/responses/403") {
			v.as("nobody").ask("403 " + request + " {}")
		} else {
			v.as("nobody").ask("200 " + request)
		}
		if strings.Contains(pattern, "/topics/{topic}") {
			v.ask("404 " + strings.Replace(request, "orders", "missing", 1))
		}
		if request[0] == 'P' {
			v.with(wire.HeaderClient, "").ask("415 " + request)
		}
		if has("/responses/413") {
			v.ask("413 " + request + " " + large)
		}
		if has("/requestBody/content/application~1json") {
			v.ask("400 " + strings.Replace(request, "admin", "nobody", 1) + ` {"unknown":1} => invalid json`)
		}
		// A node refuses a parameter that stands twice if, and only if, it reads it on this route.
		described := v.contract.queryNames(op)
		for _, name := range described {
			v.ask("400 " + request + "?" + name + "=1&" + name + "=1 => " + name + " stands more than once")
		}
		rest := url.Values{}
		for _, name := range v.contract.queryNames("#") {
			if !slices.Contains(described, name) && !strings.HasSuffix(request, "/batch") { // which reads key and partition to refuse them
				rest[name] = []string{"1", "1"}
			}
		}
		answer := v.send(request + "?" + rest.Encode()).answer
		assert.NotContains(v.t, answer, "more than once", "the file lacks a parameter of %s", pattern)
	}
	v.with("X-Large", large[:64<<10]).ask("431 GET topics")
	v.as("").ask("200 GET /openapi.yaml => openapi: 3.1")

	silent, end := io.Pipe()
	defer func() { _ = end.Close() }()
	v.body = silent
	v.ask("408 POST topics/orders/produce")
}
