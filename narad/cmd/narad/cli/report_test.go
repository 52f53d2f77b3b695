package cli

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// pages answers by path; a page that is not there is never answered.
type pages map[string]string

func (p pages) RoundTrip(r *http.Request) (*http.Response, error) {
	body, found := p[r.URL.Path]
	if !found {
		<-r.Context().Done()
		return nil, r.Context().Err()
	}
	rec := httptest.NewRecorder()
	if body == "403" {
		rec.WriteHeader(http.StatusForbidden)
		body = `{"error":"admin only"}`
	}
	_, err := rec.WriteString(body)
	return rec.Result(), err
}

// whole is a cluster whose answers say HIDDEN wherever a report must not look.
func whole() pages {
	return pages{
		"/readyz":             `{"status":"ready","degraded":"disk slow"}`,
		"/v1/cluster/members": `{"members":[{"id":"n1","status":"alive","leader":true}]}`,
		"/v1/cluster/moves":   `{"moves":[{"topic":"orders","partition":2,"from":"n1","to":"n2"}]}`,
		"/v1/topics": `{"topics":[{"name":"orders","role":"parent","owner":"HIDDEN"},{"name":"copy","role":"child","parent":"orders",
			"remote":{"name":"dr","pause_reason":"HIDDEN","created_by":"HIDDEN"}}]}`,
		"/v1/topics/orders": `{"schema":{"const":"HIDDEN"},"partition_stats":[{"index":0,"size_bytes":7,"oldest_offset":1,"high_watermark":4,"owner_node":"n1","status":"ok"},
			{"index":1,"status":"owner_unavailable","owner_node":"n2","owner_liveness":"dead"}]}`,
		"/v1/topics/copy":            `{}`,
		"/v1/topics/orders/children": `{"children":[{"name":"copy","remote":"dr","state":"rejected_record","lag_messages":5,"blocked_at":{"partition":1,"offset":9,"state":"rejected_record"}}]}`,
		"/v1/remotes": `{"remotes":[{"name":"dr","url":"https://HIDDEN","username":"HIDDEN","password":{"fingerprint":"HIDDEN"},"created_by":"HIDDEN",
			"nodes":[{"node":"n1","state":"ready","fingerprint":"HIDDEN","key_version":"HIDDEN","last_error":"none"}]}]}`,
		"/metrics": "narad_inflight_size{partition=\"0\",topic=\"a\"} 2\nnarad_inflight_size{partition=\"1\",topic=\"b\"} 3\n" +
			"narad_age_seconds{topic=\"a\"} 7\nnarad_age_seconds{topic=\"b\"} 4\n" +
			"# HELP narad_x x\nnarad_raft_has_leader 1\nnarad_nack_total 0\nnarad_lag{partition=\"1\"} 4\nnarad_s_bucket{le=\"1\"} 2\nnarad_s_sum 2\ngo_threads 4\n",
	}
}

// covers: clients-go-on
func TestReport(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		text, err := runWith(t.Context(), whole(), nil, "", "report")
		require.NoError(t, err)
		require.NotContains(t, text, "HIDDEN")
		require.NotContains(t, text, "not read")
		for name, want := range map[string]string{
			"ready":  "ready disk slow",
			"n1":     "n1  alive   leader",
			"orders": "orders  2          n1    n2  -",
			"dr":     "dr      n1    ready  none",
		} {
			require.Contains(t, text, want, name)
		}
		require.Regexp(t, `^Report .*\n\n== topics\n.*\norders +2 +3 +7 +n1,n2 +parent +- +\[1 of 2 partitions unavailable\] 1 \(n2 dead\)\ncopy .* child +orders`, text)
		require.Contains(t, text, "1:9 rejected_record")
		require.Contains(t, text, "== metrics\nnarad_raft_has_leader 1\n")

		out, err := runWith(t.Context(), whole(), nil, "", "report", "--json")
		require.NoError(t, err)
		require.NotContains(t, out, "HIDDEN")
		var r report
		require.NoError(t, json.Unmarshal([]byte(out), &r))
		require.Empty(t, r.NotRead)
		require.Equal(t, "v0", r.Version)
		require.Len(t, r.Topics[0].Partitions, 2)
		require.Equal(t, []string{"narad_raft_has_leader 1", "narad_age_seconds 7", "narad_inflight_size 5"}, r.Metrics)
	})
}

// What is refused or not answered is said in its place, and the rest is there.
func TestAReportWithoutSomeParts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := whole()
		p["/v1/cluster/members"], p["/v1/topics/orders/children"] = "403", "403"
		delete(p, "/v1/cluster/moves")
		delete(p, "/v1/topics/copy")
		began := time.Now()
		text, err := runWith(t.Context(), p, nil, "", "report")
		require.NoError(t, err)
		require.Equal(t, readTime, time.Since(began))
		require.Contains(t, text, "== members\nnot read: narad answered 403: admin only\n")
		require.Contains(t, text, "links of orders not read: narad answered 403: admin only\n")
		require.Regexp(t, `== moves\nnot read: .*deadline exceeded\n`, text)
		require.Regexp(t, `copy .* child .*not read: .*deadline exceeded\n`, text)
		require.Contains(t, text, "1 (n2 dead)")
		text, err = runWith(t.Context(), pages{}, nil, "", "report")
		require.NoError(t, err)
		require.Contains(t, text, "== links\nnot read: ")
	})
}
