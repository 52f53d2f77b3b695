package node_test

import (
	"encoding/json"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/goccy/go-yaml"
	"github.com/prometheus/common/expfmt"
	"github.com/stretchr/testify/require"

	"narad.example/fakes"
	"narad.example/narad/client"
	"narad.example/narad/metrics"
	"narad.example/narad/wire"
)

// query is an expression of an alert or a panel, with the text that shows its labels.
type query struct{ Expr, LegendFormat string }

func shippedQueries(t *testing.T) (all []query) {
	t.Helper()
	var alerts struct {
		Groups []struct {
			Name  string
			Rules []struct {
				Alert, Expr, For    string
				Labels, Annotations map[string]string
			}
		}
	}
	raw, err := os.ReadFile("../deploy/alerts.yaml")
	require.NoError(t, err)
	require.NoError(t, yaml.UnmarshalWithOptions(raw, &alerts, yaml.Strict()))
	for _, g := range alerts.Groups {
		for _, r := range g.Rules {
			require.Contains(t, []string{"page", "warning"}, r.Labels["severity"], r.Alert)
			require.NotEmpty(t, r.Annotations["description"], "%s says what to do", r.Alert)
			all = append(all, query{r.Expr, r.Annotations["summary"] + r.Annotations["description"]})
		}
	}
	var dashboard struct {
		Panels     []struct{ Targets []query }
		Templating struct{ List []struct{ Query string } }
	}
	raw, err = os.ReadFile("../deploy/dashboard.json")
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(raw, &dashboard))
	for _, p := range dashboard.Panels {
		all = append(all, p.Targets...)
	}
	for _, v := range dashboard.Templating.List[1:] { // the first one chooses the Prometheus
		all = append(all, query{Expr: v.Query})
	}
	return all
}

// scraped reads a page as Prometheus would, and adds the type and the sorted labels of each metric that has a series.
func scraped(t *testing.T, page string, into map[string][]string) {
	t.Helper()
	families, err := new(expfmt.TextParser).TextToMetricFamilies(strings.NewReader(page))
	require.NoError(t, err)
	for name, f := range families {
		into[name] = []string{strings.ToLower(f.GetType().String())}
		for _, l := range f.GetMetric()[0].GetLabel() {
			into[name] = append(into[name], l.GetName())
		}
	}
	series := regexp.MustCompile(`(?m)^narad_.* `).FindAllString(page, -1)
	require.Len(t, slices.Compact(slices.Sorted(slices.Values(series))), len(series), "no series is there twice")
}

// A running cluster shows every metric with the type and labels of the manual, and the alerts and the dashboard ask for nothing else.
//
// covers: health-and-metrics
func TestAlertsAndDashboardNameWhatAClusterShows(t *testing.T) {
	shown, pages := map[string][]string{}, ""
	inBubble(t, func(t *testing.T, b *bubble) {
		ca, err := fakes.NewCA(time.Now())
		require.NoError(t, err)
		all, target := farLink(t, b, func(m *machine) {
			m.certified(m.name, ca, ca)
			m.disk.SetCapacity(1 << 30)
		})
		all[0].produce("orders", "k", "payload")
		b.eventually("shipped", func() bool { return target.count("orders") == 1 })
		all[0].consume("orders", 1)
		require.Error(t, all[0].client().Produce(t.Context(), "orders-dr", []byte("x"), client.ProduceOptions{}))
		scrape := func() {
			time.Sleep(10 * time.Second)
			for _, m := range all {
				scraped(t, m.page(), shown)
				pages += m.page()
			}
		}
		scrape()
		b.stop(all...)
		for _, m := range all {
			m.config.Remotes.AllowedPorts = []int{443}
		}
		b.start(all...)
		all[0].produce("orders", "k", "refused")
		scrape()
		for _, kind := range []string{"leaf", "ca"} {
			require.Greater(t, all[0].value(`narad_raft_tls_cert_not_after_seconds{kind="`+kind+`"}`), float64(time.Now().Unix()))
		}
	})
	shown["narad_decommission_blocked"] = []string{"gauge", "node", "reason"} // TestADeadMemberDoesNotLeave sees it
	declared := map[string][]string{}
	for _, f := range metrics.Families() {
		declared[f.Name] = append([]string{f.Type}, slices.Sorted(slices.Values(f.Labels))...)
	}
	require.Equal(t, declared, shown)

	find := func(pattern, text string) [][]string {
		return regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1)
	}
	for _, q := range shippedQueries(t) {
		var used []string
		for _, l := range find(`(?:by|on) \(([\w, ]+)\)|\$labels\.(\w+)|\{\{(\w+)\}\}`, q.Expr+q.LegendFormat) {
			used = append(used, strings.Split(l[1]+l[2]+l[3], ", ")...)
		}
		selectors := find(`(narad_\w+)(\{[^}]*\})?`, q.Expr)
		require.NotEmpty(t, selectors, q.Expr)
		for _, s := range selectors {
			require.Contains(t, metrics.Names(), s[1])
			name, buckets := strings.CutSuffix(s[1], "_bucket")
			labels := append([]string{"job", "instance"}, shown[name][1:]...)
			if buckets {
				labels = append(labels, "le")
			}
			require.Subset(t, labels, used, q.Expr)
			for _, match := range find(`(\w+)[=!~]+"([^"]*)"`, s[2]) {
				require.Contains(t, labels, match[1], q.Expr)
				for value := range strings.SplitSeq(match[2], "|") {
					known := value[0] == '$' || slices.Contains(wire.LinkStates, wire.LinkState(value)) || hasSeries(pages, s[1], match[1]+`="`+value+`"`)
					require.True(t, known, "%s in %s", value, q.Expr)
				}
			}
		}
	}
}
