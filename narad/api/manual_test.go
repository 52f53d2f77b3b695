package api

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
	"github.com/stretchr/testify/require"

	"narad.example/narad/wire"
)

// docs/api.md has every route, and none that is not there.
func TestTheManualHasEveryRoute(t *testing.T) {
	page, err := os.ReadFile("../../docs/api.md")
	require.NoError(t, err)
	told := map[string]bool{}
	for _, m := range regexp.MustCompile("`([A-Z]+ /[a-z0-9/{}.-]+)").FindAllStringSubmatch(string(page), -1) {
		told[m[1]] = true
	}
	have := map[string]bool{"GET /metrics": true} // New serves it beside the routes
	for _, r := range routes() {
		have[r.pattern] = true
	}
	require.Equal(t, have, told)
}

func TestOpenAPIHasEveryRouteAndLinkState(t *testing.T) {
	var doc struct {
		Paths      map[string]map[string]any
		Components struct {
			Schemas map[string]struct{ Enum []wire.LinkState }
		}
	}
	require.NoError(t, yaml.Unmarshal(description, &doc))
	require.Equal(t, wire.LinkStates, doc.Components.Schemas["LinkState"].Enum)
	for _, r := range routes() {
		if method, path, _ := strings.Cut(r.pattern, " "); method != "HEAD" { // which is there to refuse
			require.Contains(t, doc.Paths[path], strings.ToLower(method), r.pattern)
		}
	}
}
