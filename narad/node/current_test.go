package node_test

import (
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// answers is the status of a request that is written as "[user:password] METHOD path [body]", without the /v1/ of the path.
func (m *machine) answers(line string) int {
	words, user, password := strings.Fields(line), "admin", adminPassword
	if u, p, ok := strings.Cut(words[0], ":"); ok {
		words, user, password = words[1:], u, p
	}
	req, err := http.NewRequestWithContext(m.b.t.Context(), words[0], "http://"+m.name+":"+apiPort+"/v1/"+words[1], strings.NewReader(strings.Join(words[2:], " ")))
	require.NoError(m.b.t, err)
	req.SetBasicAuth(user, password)
	req.Header.Set("Content-Type", "application/json")
	res, err := m.b.http.Do(req)
	require.NoError(m.b.t, err)
	_, _ = io.Copy(io.Discard, res.Body)
	require.NoError(m.b.t, res.Body.Close())
	return res.StatusCode
}

// sequel is a change, and a request right after it with the answer of a single node.
type sequel struct {
	change, then string
	status       int
}

// playSequels makes each change on the leader while the replica of a follower stands still for a time. asked chooses who gets the request after it.
func playSequels(t *testing.T, still time.Duration, asked func(lead, late *machine) *machine, sequels []sequel) {
	t.Helper()
	inBubble(t, func(t *testing.T, b *bubble) {
		all := b.three()
		lead := b.leads(all)
		late := others(all, lead)[0]
		for _, s := range sequels {
			late.full.Store(true)
			time.AfterFunc(still, func() { late.full.Store(false) })
			require.Less(t, lead.answers(s.change), 300, s.change)
			assert.Equal(t, s.status, asked(lead, late).answers(s.then), "%s after %s", s.then, s.change)
			time.Sleep(6 * time.Second) // until changes wait for it again
		}
	})
}

func theLate(_, late *machine) *machine { return late }

// pastTheWait is longer than a change waits for a member.
const pastTheWait = 1050 * time.Millisecond

// covers: metadata-agrees
func TestAChangeIsAnsweredWhenAllNodesHaveIt(t *testing.T) {
	playSequels(t, 100*time.Millisecond, theLate, []sequel{
		{`POST topics {"name":"a"}`, `POST topics/a/produce 1`, 202},
		{`POST users {"username":"u","password":"p","grants":[{"action":"produce","patterns":["a"]}]}`, `u:p POST topics/a/produce 1`, 202},
		{`PUT users/u/grants {"grants":[]}`, `u:p POST topics/a/produce 1`, 403},
		{`PUT users/u/password {"new_password":"q"}`, `u:p GET topics`, 401},
		{`DELETE users/u`, `u:q GET topics`, 401},
		{`PATCH topics/a {"schema":{"type":"string"}}`, `POST topics/a/produce 1`, 400},
		{`POST topics {"name":"b","parent":"a"}`, `GET topics/b/consume`, 204},
		{`DELETE topics/b`, `GET topics/b/consume`, 404},
		{`DELETE topics/a`, `POST topics/a/produce "1"`, 404},
		{`POST remotes {"name":"r","url":"https://target:7942","username":"u","password":"` + remotePassword + `"}`, `GET remotes/r`, 200},
		{`DELETE remotes/r`, `GET remotes/r?nodes=false`, 404},
	})
}

// covers: metadata-agrees
func TestALateNodeCatchesUpBeforeItRefuses(t *testing.T) {
	playSequels(t, pastTheWait, theLate, []sequel{
		{`POST topics {"name":"a"}`, `DELETE topics/a`, 204},
		{`POST topics {"name":"a"}`, `PATCH topics/a {"schema":{"enum":[1]}}`, 200},
		{`PATCH topics/a {"schema":{"enum":[1,2]}}`, `POST topics/a/produce 2`, 202},
		{`POST topics {"name":"b"}`, `POST topics {"name":"c","parent":"b"}`, 201},
		{`DELETE topics/c`, `POST topics {"name":"c","parent":"b"}`, 201},
		{`POST topics {"name":"d","parent":"b"}`, `DELETE topics/b/children/d`, 204},
		{`PATCH topics/d {"partitions":4}`, `GET topics/d/consume?partition=3`, 204},
		{`POST topics {"name":"e"}`, `POST topics/e/produce/batch {"messages":[{"payload":1}]}`, 202},
		{`POST topics {"name":"f"}`, `GET topics/f/consume`, 204},
		{`POST topics {"name":"g"}`, `GET topics/g?%zz`, 400},
		{`POST users {"username":"u","password":"p"}`, `u:p GET topics`, 200},
		{`PUT users/u/password {"new_password":"q"}`, `u:q GET topics`, 200},
		{`PUT users/u/grants {"grants":[{"action":"produce","patterns":["e"]},{"action":"create","patterns":["*"]}]}`, `u:q POST topics/e/produce 1`, 202},
		{`PUT users/u/grants {"grants":[]}`, `u:q POST topics {"name":"h"}`, 403},
		{`POST remotes {"name":"r","url":"https://target:7942","username":"u","password":"` + remotePassword + `"}`, `GET remotes/r?nodes=false`, 200},
	})
}

// covers: metadata-agrees
func TestALateOwnerCatchesUpWithTheNodeThatAsks(t *testing.T) {
	playSequels(t, pastTheWait, func(lead, _ *machine) *machine { return lead }, []sequel{
		{`POST topics {"name":"a"}`, `POST topics {"name":"b","parent":"a"}`, 201},
		{`PATCH topics/a {"partitions":6}`, `POST topics {"name":"c","parent":"a"}`, 201},
	})
}

// covers: metadata-agrees
func TestANodeWithoutALeaderCallsNothingMissing(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		all := b.three()
		all[0].create("a")
		all[1].kill(false)
		all[2].kill(false)
		time.Sleep(5 * time.Second)
		began := time.Now()
		for line, status := range map[string]int{
			`POST topics/a/produce 1`: 202, `GET topics`: 200, `POST topics/a/produce?partition=9 1`: 400, `admin:wrong GET topics`: 401,
			`DELETE topics/b`: 503, `GET topics/b`: 503, `POST topics/b/produce 1`: 503, `DELETE users/u`: 503, `POST topics {"name":"a","parent":"a"}`: 503,
		} {
			assert.Equal(t, status, all[0].answers(line), line)
		}
		require.Less(t, time.Since(began), time.Second)
	})
}

// Messages that succeed ask the leader nothing. Refusals share their questions, which write nothing to the Raft log.
//
// covers: metadata-agrees
func TestWhatRequestsCostTheLeader(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		all := b.three()
		lead := b.leads(all)
		m := others(all, lead)[0]
		m.create("a")
		time.Sleep(time.Second)
		const asked = `narad_cluster_rpc_requests_total{op="Barrier",outcome="ok"}`
		before := m.value(asked)
		require.Equal(t, 202, m.answers(`POST topics/a/produce 1`))
		require.Equal(t, 200, m.answers(`GET topics/a/consume?wait=1s`))
		require.Zero(t, m.value(asked)-before)

		lead.full.Store(true)
		began := time.Now()
		var clients sync.WaitGroup
		for range 20 {
			clients.Go(func() {
				for range 5 {
					assert.Equal(t, 404, m.answers(`POST topics/b/produce 1`))
					assert.Equal(t, 404, m.answers(`DELETE topics/b`))
					assert.Equal(t, 401, m.answers(`nobody:p GET topics`))
				}
			})
		}
		clients.Wait()
		lead.full.Store(false)
		require.InDelta(t, 100*time.Since(began).Seconds(), m.value(asked)-before, 1, "100 a second")
		require.Less(t, time.Since(began), 400*time.Millisecond)
	})
}

// covers: metadata-agrees
func TestAFrozenMemberHoldsUpOneChangeOfMany(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		all := b.three()
		lead := b.leads(all)
		frozen := others(all, lead)[0].host
		frozen.Freeze(true)
		defer frozen.Freeze(false)
		began := time.Now()
		for i := range 10 {
			lead.create(id("t", i))
		}
		require.Less(t, time.Since(began), 2*time.Second)
	})
}
