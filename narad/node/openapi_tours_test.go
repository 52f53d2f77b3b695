package node_test

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"narad.example/narad/vfs"
	"narad.example/narad/wire"
)

func tourOfTopics(v *tour) {
	v.at = v.single("orders")
	v.ask(`
		201 POST topics {"name":"a","partitions":4,"retention_ms":0,"owner":"x","schema":{"type":"object"}} => "owner":"admin"
		201 POST topics {"name":"b","visibility_timeout_ms":0,"max_in_flight_per_partition":0,"max_acked_ahead_per_partition":9} => :30000,
		201 POST topics {"name":"late","parent":"a","fanout_delay_ms":3600000} => "partitions":4
		409 POST topics {"name":"Orders"} => differs only in letter case
		404 POST topics {"name":"c","parent":"missing"}
		400 POST topics {"name":".."}
		400 POST topics {"name":"c","schema":false}
		409 POST topics/late/produce {} => delayed child topic is not allowed
		409 POST topics/late/produce/batch {}
		400 POST topics/a/produce/batch {"messages":[{"payload":1},{"payload":{},"partition":-1}]} => message 1:
		400 POST topics/a/produce/batch {"messages":[{"payload":1},{"payload":{},"partition":9}]} => message 0:
		200 GET topics/orders?partition=1 => "schema_version":0
		200 PATCH topics/b {"retention_ms":3600000,"max_in_flight_per_partition":5,"max_acked_ahead_per_partition":5,"partitions":4}
		400 PATCH topics/b {"partitions":4}
		409 PATCH topics/a {"retention_ms":3600000}
		409 PATCH topics/a {"schema":true,"schema_base_version":7}
		200 PATCH topics/a {"schema":{"type":["object","array"]},"schema_base_version":1} => "schema_version":2
		200 PATCH topics/a {"schema":true} => "schema_version":3
		200 PATCH topics/a {"schema":true} => "schema_version":3
		200 PATCH topics/a?force=true {"schema":{"type":"object"}} => "schema_version":4
		409 PATCH topics/late {"schema":true}
		200 GET topics/a/schema
		200 POST topics/orders/children {"child":"b","delay_ms":5} => "children":["b"]
		409 POST topics/a/children {"child":"b"}
		409 POST topics/orders/children/b/pause {}
		409 POST topics/orders/children/b/resume
		200 GET topics/orders/children
		204 DELETE topics/orders/children/b
		204 DELETE topics/b?force=false`)
	token := textOf(v.ask("200 GET topics?limit=1"), "next_page_token")
	v.ask("200 GET topics?page_token=" + token + ` => "next_page_token":""`)
}

func tourOfMessages(v *tour) {
	v.at = v.single("other")
	topicID := textOf(v.ask(`201 POST topics {"name":"t","retention_ms":3600000}`), "id")
	v.with(wire.HeaderIfTopicID, topicID).ask(`
		202 POST topics/t/produce?key=k&partition=0 text
		202 POST topics/t/produce/batch {"messages":[{"payload":"/w==","payload_encoding":"base64","key":"/w==","key_encoding":"base64","partition":1}]}
		412 POST topics/other/produce x
		412 POST topics/other/produce/batch {}`)
	v.with("Content-Encoding", "identity").ask(`202 POST topics/t/produce/batch {"messages":[{"payload":{"a":1},"partition":1}]} => {"accepted":1}`)
	v.with("Content-Encoding", "br").ask(`415 POST topics/t/produce/batch {}`)
	handle := textOf(v.ask(`200 GET topics/t/consume?partition=0&wait=1m => "payload":"text"`), "receipt_handle")
	v.ask(strings.ReplaceAll(`
		204 POST topics/t/ack?receipt_handle=HANDLE&extend=true
		410 POST topics/other/ack?receipt_handle=HANDLE
		410 POST topics/t/ack?receipt_handle=9HANDLE
		400 POST topics/t/ack?receipt_handle=x
		200 POST topics/t/ack {"receipt_handles":["HANDLE","HANDLE"]} => [{"status":204},{"status":410,
		200 GET topics/t/consume?max=10 => "payload_encoding":"base64"
		204 GET topics/t/consume?wait=1m
		200 GET topics/t/consume?partition=0&offset=0
		204 GET topics/t/consume?partition=0&offset=1`, "HANDLE", handle))
	time.Sleep(2 * time.Hour)
	v.ask("410 GET topics/t/consume?partition=0&offset=0 => aged out of retention (oldest retained: 1)")
	v.at.disk.Break(&vfs.Break{Op: vfs.OpSync, Match: "/ingress/", Err: errors.New("input/output error")})
	v.ask("500 POST topics/t/produce x")
	v.at.kill(false)
}

func tourOfUsers(v *tour) {
	v.at = v.single("orders")
	v.addUser("app", `{"action":"produce","patterns":["orders*"]}`)
	v.addUser("boss", `{"action":"admin"}`)
	v.as("boss").ask(`
		409 POST users {"username":"app","password":"p"}
		200 GET users
		200 GET users/app
		200 PUT users/app/grants {"grants":[]}
		403 PUT users/admin/grants {"grants":[]}
		404 GET users/missing
		404 DELETE users/missing
		404 PUT users/missing/grants {"grants":[]}
		404 PUT users/missing/password {"new_password":"p"}`)
	v.as("app").ask(`204 PUT users/app/password {"new_password":"p","current_password":"` + adminPassword + `"}`)
	for try, status := range []string{"401", "401", "401", "401", "401", "429"} {
		guess := http.Request{Header: http.Header{}}
		guess.SetBasicAuth("app", strconv.Itoa(try))
		v.with("Authorization", guess.Header.Get("Authorization")).ask(status + " GET topics")
	}
	v.ask("204 DELETE users/app")
}

func addRemote(name, ca string) string {
	return fmt.Sprintf(`POST remotes {"name":%q,"url":"https://target:7942","username":%q,"password":%q,"ca_pem":%q}`, name, linkUser, remotePassword, ca)
}

func tourOfLinks(v *tour) {
	target := v.machine("target")
	ca := target.serveTLS(time.Now().AddDate(0, 0, -360)) // it expires soon, of which checks warn
	v.at = v.machine("source")
	v.at.config.Remotes.AllowedHosts = []string{"target"}
	target.start()
	target.takesLinks()
	v.at.start()
	v.at.create("orders")
	v.addUser("reader", `{"action":"consume","patterns":["*"]}`)
	v.ask("201 " + addRemote("dr", ca))
	v.ask("409 " + addRemote("dr", ca))
	v.slowly(`
		200 GET remotes?nodes=true => "last_error":"none"}]}],"lingering":[],"not_answering":[]}
		200 PATCH remotes/dr {"limits":{"max_in_flight":4}}
		200 POST remotes/dr/test {"topic":"orders","source":"orders"} => "result":"pass"
		200 POST topics/orders/children {"child":"far","remote":"dr","dry_run":true}
		409 POST topics/orders/children {"child":"far","remote":"dr","remote_topic":"missing"} => "class":"target_missing"
		201 POST topics/orders/children {"child":"far","remote":"dr","remote_topic":"orders","from":"earliest","lanes":2}
		202 POST topics/orders/produce?partition=0 {}
		200 GET remotes/dr?nodes=true => last_ok_at`)
	_, err := target.schema("orders", `{"type":"object"}`, 0)
	require.NoError(v.t, err)
	v.ask("202 POST topics/orders/produce?partition=0 1")
	v.until("GET topics/orders/children?partitions=true", `"state":"rejected_record"}`)
	v.slowly(`
		409 DELETE topics/orders/children/far => remote child \"far\" has unshipped records
		409 DELETE topics/orders => "dispatch_backlog":{}`)
	v.ask(`
		409 DELETE remotes/dr => "links":["orders/far"]
		409 POST topics/orders/children/far/skip {"partition":0,"offset":0} => "blocked_at":{"partition":0,"offset":1,
		200 POST topics/orders/children/far/skip {"partition":0,"offset":1} => "skip":{"0":[1]}
		200 POST topics/orders/children/far/pause {"reason":"upgrade"}
		200 GET topics/orders/children => "paused_by":"admin"
		409 PATCH topics/far {}
		409 POST topics {"name":"c","parent":"far"}
		409 POST topics/far/produce => lives on remote dr; consume it there
		409 GET topics/far/consume => lives on remote dr; consume it there
		409 POST topics/far/ack => lives on remote dr; consume it there
		404 GET remotes/missing
		404 PATCH remotes/missing {"ca_pem":""}
		404 DELETE remotes/missing
		404 POST remotes/missing/test {"topic":"orders"}
		400 POST cluster/reencrypt-remotes {"unknown":1}
		200 PATCH topics/orders {"schema":{"type":"object"},"schema_base_version":0}
		200 POST topics/orders/children/far/resume {"accept_target":true}`)
	assert.NotContains(v.t, v.as("reader").ask(`200 GET topics/orders/children => "remote":{"name":"dr"`), "admin")

	// Something in front of the target lets records through, and answers all else with a page of its own.
	target.stop()
	l, err := target.host.Listen("tcp", ":"+apiPort)
	require.NoError(v.t, err)
	front := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodPost {
			http.Error(w, "no such page", http.StatusNotFound)
			return
		}
		sent, _ := io.ReadAll(r.Body)
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(http.StatusAccepted)
		_, _ = fmt.Fprintf(w, `{"accepted":%d}`, strings.Count(string(sent), `"payload"`))
	})}
	go func() { _ = front.ServeTLS(l, target.config.HTTP.TLSCertFile, target.config.HTTP.TLSKeyFile) }() // until it is closed
	defer func() { _ = front.Close() }()
	time.Sleep(10 * time.Minute)
	v.eventually("the link runs unverified", func() bool { // between its failing checks
		time.Sleep(time.Second)
		v.ask("202 POST topics/orders/produce {}")
		return strings.Contains(v.ask("200 GET topics/orders/children"), `"unverified":true`)
	})
	v.slowly(`
		502 POST topics/orders/children/far/resume => "class":"edge"
		204 DELETE topics/orders/children/far?force=true
		502 POST topics/orders/children {"child":"far","remote":"dr"}`)

	v.at.stop()
	v.at.secrets.ClusterSecret = "8c1d5b0f6a7e4932c0ffee00aa55bb66dd77ee8899aabbccddeeff0011223344"
	v.at.start()
	v.ask(`
		200 POST cluster/reencrypt-remotes => key_unknown
		204 DELETE remotes/dr?force=true`)
}

// partitionOn is the partition of the topic orders that a machine owns.
func (v tour) partitionOn(m *machine, all []*machine) int {
	return slices.IndexFunc(v.everywhere(all, "orders").PartitionStats, func(s wire.PartitionStats) bool { return s.OwnerNode == m.name })
}

// tourOfTroubles has a follower that falls behind, then is silent, then dead.
func tourOfTroubles(v *tour) {
	all, _ := farLink(v.t, v.bubble)
	v.at = v.leads(all)
	ill := other(all, v.at)
	v.addUser("app", "")
	v.ask("201 " + addRemote("spare", ""))
	time.Sleep(time.Second)
	for _, change := range []string{
		`PUT users/app/grants {"grants":[]}`, `PUT users/app/password {"new_password":"p"}`, `PATCH remotes/dr {"limits":{"max_in_flight":4}}`,
	} {
		v.via(ill).race(v.at, change)
	}
	p := v.partitionOn(ill, all)

	ill.full.Store(true)
	v.via(ill).ask(`
		503 DELETE remotes/spare => "settled":false
		200 GET /readyz => degraded`)
	v.ask(`200 GET remotes => "lingering":[{"name":"spare"`)
	ill.full.Store(false)
	v.until("GET remotes", `"lingering":[]`)

	v.ask(fmt.Sprintf("202 POST topics/orders/produce?partition=%d x", p))
	consume := fmt.Sprint("GET topics/orders/consume?wait=1s&partition=", p)
	for _, request := range []string{"POST topics/orders/ack?receipt_handle=" + textOf(v.ask("200 "+consume), "receipt_handle"), consume} {
		ill.host.Freeze(true)
		v.ask("502 " + request)
		ill.host.Freeze(false)
		time.Sleep(10 * time.Second)
	}

	ill.kill(false)
	time.Sleep(time.Minute)
	v.ask("412 " + addRemote("spare", ""))
	v.ask("503 " + consume)
	v.ask(`
		200 GET topics/orders => "partial":true
		200 GET topics/orders/children?partitions=true => "next_offset":null
		200 GET remotes => "state":"unknown","last_error":"none"}
		200 GET cluster/members?detail=true => status_error
		409 DELETE topics/orders-dr => not_answering
		412 PATCH remotes/dr {"limits":{"max_in_flight":5}} => members
		412 POST cluster/reencrypt-remotes
		412 POST topics/orders/children {"child":"c","remote":"dr","remote_topic":"c"}
		412 POST topics/orders/children/orders-dr/resume`)
	require.NoError(v.t, v.leads(all).node.Admit(v.t.Context(), "ghost", "ghost:7943"))
	v.ask(`
		412 POST topics/orders/children/orders-dr/pause {} => old_release
		200 POST cluster/members/ghost/forget`)

	other(all, v.at, ill).kill(false)
	time.Sleep(time.Minute)
	v.ask(`
		503 GET /readyz
		503 POST topics {"name":"c"}
		200 GET cluster/members`)
}

func tourOfMembers(v *tour) {
	all := v.three()
	v.at = v.leads(all)
	v.ask("400 POST cluster/members/" + v.at.name + "/forget")
	v.ask("409 POST cluster/members/" + other(all, v.at).name + "/forget")
	v.ask(`
		404 POST cluster/members/missing/forget
		404 POST cluster/members/missing/decommission
		404 DELETE cluster/members/missing/decommission
		200 POST cluster/members/n1/decommission?dry_run=true => "code":"below_min_voters"
		409 POST cluster/members/n1/decommission => "code":"below_min_voters"
		201 POST topics {"name":"orders"}
		400 POST cluster/moves/orders/0 {}
		404 POST cluster/moves/orders/0 {"to":"missing"}
		400 POST cluster/moves/orders/x/abort
		404 POST cluster/moves/orders/9/abort
		409 POST cluster/moves/orders/0/abort`)
	source, fourth := other(all, v.at), v.joiner("n4")
	p := v.partitionOn(source, all)
	v.ask(fmt.Sprintf("202 POST topics/orders/produce?partition=%d x", p))
	v.votes(v.at, fourth)
	fourth.disk.Break(&vfs.Break{Op: vfs.OpWrite, Match: "/topics/", Err: errFull})
	move := fmt.Sprintf(`POST cluster/moves/orders/%d {"to":"n4"}`, p)
	require.NoError(v.t, v.at.node.Admit(v.t.Context(), "ghost", "ghost:7943"))
	v.ask("412 " + move)
	v.ask("200 POST cluster/members/ghost/forget")
	v.ask("202 " + move)
	v.ask("409 " + move)
	v.until("GET cluster/moves?detail=true", `"last_error":`)
	aside := fmt.Sprintf("/%s/topics/%s/0.quarantine-1", v.at.name, v.everywhere(all, "orders").ID)
	require.NoError(v.t, v.at.disk.MkdirAll(aside, 0o700))
	v.ask("200 GET cluster/members?detail=true => " + aside)
	fourth.host.Freeze(true)
	v.ask("200 GET cluster/moves?detail=true => worker_error")
	fourth.host.Freeze(false)
	source.kill(false)
	v.until("GET cluster/moves", `"blocked":"source_dead"`)
	v.ask(fmt.Sprintf("202 POST cluster/moves/orders/%d/abort", p))
	v.start(source)
	time.Sleep(10 * time.Second)

	fourth.kill(false)
	v.ask("204 POST cluster/members/n4/decommission")
	v.until("GET cluster/members", "decommission_blocked")
	v.ask("204 DELETE cluster/members/n4/decommission")
	v.start(fourth)
	time.Sleep(10 * time.Second)
	fourth.host.Freeze(true) // the leader waits for it before it removes it
	v.ask("204 POST cluster/members/n4/decommission")
	require.NoError(v.t, v.at.node.LetLeave(v.t.Context(), "n4"))
	v.ask("409 DELETE cluster/members/n4/decommission")
	fourth.host.Freeze(false)
	fourth.kill(false)
}
