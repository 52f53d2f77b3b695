package node_test

import (
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"narad.example/narad/client"
	"narad.example/narad/config"
	"narad.example/narad/wire"
)

// series is the value of a series of a machine, "" when it is not there.
func (m *machine) series(name string) string {
	m.b.t.Helper()
	for line := range strings.Lines(m.page()) {
		if value, ok := strings.CutPrefix(line, name+" "); ok {
			return strings.TrimSpace(value)
		}
	}
	return ""
}

// value is the sum of the series that begin so, such as `name` or `name{first="label"`; 0 without one.
func (m *machine) value(series string) (sum float64) {
	m.b.t.Helper()
	for line := range strings.Lines(m.page()) {
		if rest, ok := strings.CutPrefix(line, series); ok && strings.ContainsAny(rest[:1], " {,}") {
			v, err := strconv.ParseFloat(strings.TrimSpace(rest[strings.LastIndexByte(rest, ' '):]), 64)
			require.NoError(m.b.t, err)
			sum += v
		}
	}
	return sum
}

func (m *machine) page() string {
	m.b.t.Helper()
	status, page := m.get("/metrics", true)
	require.Equal(m.b.t, http.StatusOK, status)
	return page
}

// A link that runs has its figures on the page, and takes them along when it goes.
//
// covers: health-and-metrics
func TestTheMetricsPage(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		p := link(t, b)
		p.produce(0, 12)
		p.shipped(12)
		p.source.consume("orders", 4)
		_, err := p.source.client().Consume(t.Context(), "orders", client.ConsumeOptions{})
		require.NoError(t, err)
		status, _ := p.source.get("/no/such/route", true)
		require.Equal(t, http.StatusNotFound, status)
		err = p.source.client().Produce(t.Context(), "orders-dr", []byte("x"), client.ProduceOptions{})
		require.ErrorContains(t, err, "409")
		status, page := p.source.get("/metrics", false)
		require.Equal(t, http.StatusUnauthorized, status, page)
		_, page = p.source.get("/metrics", true)
		for _, line := range []string{
			`narad_raft_state{state="leader"} 1`, "narad_raft_has_leader 1", "narad_ingress_wal_failed 0",
			"narad_topics_total 2", "narad_partitions_total 3", "narad_remote_seals_total 1",
			`narad_produce_rejections_total{reason="remote_child",topic="orders-dr"} 1`,
			`narad_consume_empty_total{topic="orders"} 0`, `narad_remote_credential_key_current{remote="dr"} 1`, `narad_remote_key_seals{key="current"} 1`,
			`narad_remote_credential_decrypts_total{remote="dr"} 1`, `narad_remote_credential_state{remote="dr",state="ready"} 1`,
			`narad_fanout_committed_total{child="orders-dr",parent="orders"} 12`,
			`narad_fanout_remote_state{child="orders-dr",parent="orders",partition="0",state="running"} 1`,
			`narad_http_requests_total{method="GET",route="unmatched",status="404"} 1`,
		} {
			require.Contains(t, page, line+"\n")
		}
		p.source.shows(map[string]float64{"consumer_lag_messages": 8, "inflight_size": 1, "bytes_produced_total": 108, "messages_consumed_total": 5})
		require.NoError(t, p.source.client().Detach(t.Context(), "orders", "orders-dr", true))
		b.eventually("a link that is gone has no series", func() bool { return !strings.Contains(p.source.page(), `"orders-dr"`) })
		require.NoError(t, p.source.client().DeleteTopic(t.Context(), "orders", false))
		require.NotContains(t, p.source.page(), `"orders"`)
	})
}

// Probes need no credentials; the metrics listener has the page and the probes and nothing else.
//
// covers: health-and-metrics
func TestProbesAndTheMetricsListener(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		m := b.machine("node-1")
		m.config.HTTP.MetricsAddr = ":9100"
		m.start()
		status, body := m.get("/healthz", false)
		require.Equal(t, http.StatusOK, status)
		require.JSONEq(t, `{"status":"ok"}`, body)
		status, body = m.get("/readyz", false)
		require.Equal(t, http.StatusOK, status)
		require.JSONEq(t, `{"status":"ready"}`, body)
		status, _ = m.get("/metrics", true)
		require.Equal(t, http.StatusNotFound, status, "it is elsewhere")
		get := func(path string) int {
			res, err := b.http.Get("http://node-1:9100" + path)
			require.NoError(t, err)
			require.NoError(t, res.Body.Close())
			return res.StatusCode
		}
		require.Equal(t, http.StatusOK, get("/metrics"))
		require.Equal(t, http.StatusOK, get("/readyz"))
		require.Equal(t, http.StatusNotFound, get("/v1/topics"))
	})
}

// Without a password from the environment the root admin gets one of its own, in a file that the log names and does not quote; a
// restart keeps it.
//
// covers: access-is-kept
func TestTheRootAdminOfANewNode(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		m := b.machine("node-1")
		m.secrets = config.Secrets{}
		m.start()
		raw := m.read("/node-1/admin-password")
		password := strings.TrimSpace(raw)
		require.Len(t, password, 32)
		require.Len(t, m.log.with("the root admin has a random password; read it and remove the file"), 1)
		m.kill(true)
		m.start()
		require.Equal(t, raw, m.read("/node-1/admin-password"))
		c := client.New(client.Options{BaseURL: "http://node-1:" + apiPort, User: "admin", Password: password, HTTP: b.http})
		_, err := c.Topics(t.Context(), 10, "")
		require.NoError(t, err)
		m.stop()
		require.NotContains(t, m.log.String(), password)
	})
}

// The age of the oldest record that nobody has consumed grows with time and ends with its ack; moves that cannot go on are counted by reason,
// none on a node alone. Asking for it keeps no partition from its rest.
//
// covers: health-and-metrics
func TestTheOldestUnconsumedRecord(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		m := b.machine("node-1")
		m.config.Storage.IdleLogEvictionMS = 70_000
		m.start()
		topic := m.create("logs")
		age := func() float64 {
			require.Equal(t, "0", m.series(`narad_moves_blocked{reason="source_dead"}`))
			require.Equal(t, "0", m.series(`narad_moves_blocked{reason="target_dead"}`))
			return m.value("narad_oldest_unconsumed_message_age_seconds")
		}
		require.Zero(t, age())
		m.produce("logs", "a", "first")
		b.eventually("committed", func() bool { return m.count("logs") == 1 })
		time.Sleep(10 * time.Second)
		m.produce("logs", "a", "second")
		b.eventually("committed", func() bool { return m.count("logs") == 2 })
		require.InDelta(t, 10, age(), 0.5)
		for range 13 {
			time.Sleep(10 * time.Second)
			age()
		}
		require.InDelta(t, 140, age(), 0.5)
		require.Zero(t, m.handles(topic), "no scrape reads a file again")

		msg, err := m.client().Consume(t.Context(), "logs", client.ConsumeOptions{})
		require.NoError(t, err)
		require.NoError(t, m.client().Settle(t.Context(), "logs", msg.ReceiptHandle, client.Ack))
		require.InDelta(t, 130, age(), 0.5)
	})
}

// A remote that was deleted while its link ran leaves no series, whatever ends afterwards: neither a request on the wire nor the detach of the link
// brings one back. A new remote of its name has them all, and none of the old one's troubles.
//
// covers: health-and-metrics, remote-in-use-stays, deleted-remote-is-forgotten
func TestADeletedRemoteLeavesNoSeries(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		p := link(t, b)
		c := p.source.client()
		p.produce(0, 12)
		p.shipped(12)
		gauges := regexp.MustCompile(
			`narad_remote_(rtt_seconds|credential_(state|age_seconds|key_current)|gate_backoff_seconds|chunk_bytes_limit)\{`)
		left := func() []string {
			_, page := p.source.get("/metrics", true)
			return gauges.FindAllString(page, -1)
		}
		require.Len(t, left(), 6)

		p.target.host.Freeze(true)
		p.produce(12, 24) // on the wire when the remote goes
		time.Sleep(time.Second)
		require.NoError(t, c.Remotes().Delete(t.Context(), "dr", true))
		b.eventually("the link shows it", func() bool { _, e := p.lag(); return e.State == wire.RemoteMissing })
		time.Sleep(time.Minute) // the requests have timed out
		require.NotContains(t, p.source.page(), `remote="dr"`)
		require.Empty(t, left())
		p.target.host.Freeze(false)
		require.NoError(t, p.source.remote(t.Context(), "dr", "target", p.target.ca))
		made, err := c.Remotes().Get(t.Context(), "dr", true)
		require.NoError(t, err)
		require.Equal(t, "none", made.Nodes[0].LastError)
		p.shipped(24)
		require.Positive(t, p.source.value("narad_remote_resent_records_total"), "what was on the wire went again")
		require.Len(t, left(), 6)

		require.NoError(t, c.Remotes().Delete(t.Context(), "dr", true))
		require.NoError(t, c.Detach(client.WithRequestID(t.Context(), "00000000000000f1"), "orders", "orders-dr", true))
		time.Sleep(10 * time.Second) // its cursors have ended
		require.NotContains(t, p.source.page(), `remote="dr"`)
		require.Empty(t, left())
	})
}
