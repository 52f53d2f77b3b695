package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"narad.example/narad/config"
	"narad.example/narad/metrics"
	"narad.example/narad/wire"
)

// page is a page of the manual.
func page(t *testing.T, name string) string {
	t.Helper()
	body, err := os.ReadFile(filepath.Join("..", "..", "..", "docs", name))
	require.NoError(t, err)
	return string(body)
}

// section is what stands below a heading of a page, up to the next one of its rank.
func section(t *testing.T, name, heading string) string {
	t.Helper()
	_, text, found := strings.Cut(page(t, name), "\n## "+heading+"\n")
	require.True(t, found, "%s has no section %s", name, heading)
	text, _, _ = strings.Cut(text, "\n## ")
	return text
}

// guide is what an operator reads; `make guide` runs the commands of its shell blocks.
func guide(t *testing.T) string {
	t.Helper()
	return page(t, "operate.md") + page(t, "cli.md") + page(t, "links.md") + page(t, "settings.md") + page(t, "metrics.md") + page(t, "api.md")
}

// Every state of a link has its row, the worst first.
//
// covers: worst-state-shows
func TestTheGuideHasEveryLinkState(t *testing.T) {
	var rows []wire.LinkState
	for _, m := range regexp.MustCompile("(?m)^\\| `([a-z_]+)` \\|").FindAllStringSubmatch(section(t, "links.md", "States"), -1) {
		rows = append(rows, wire.LinkState(m[1]))
	}
	require.Equal(t, wire.LinkStates, rows)
}

func TestTheGuideNamesSettingsThatExist(t *testing.T) {
	named := regexp.MustCompile("`([a-z]+)\\.([a-z_]+)").FindAllStringSubmatch(guide(t), -1)
	require.NotEmpty(t, named)
	for _, m := range named {
		name := m[1] + "." + m[2]
		exists := slices.ContainsFunc(config.Names(), func(setting string) bool {
			return setting == name || strings.HasSuffix(name, "_") && strings.HasPrefix(setting, name) // cluster.tls_*
		})
		require.True(t, exists, m[0])
	}
	require.Empty(t, config.Unread(regexp.MustCompile(`NARAD_[A-Z_]*[A-Z]`).FindAllString(guide(t), -1)))
}

func TestTheGuideNamesMetricsThatExist(t *testing.T) {
	named := regexp.MustCompile(`narad_[a-z_]+`).FindAllString(guide(t), -1)
	require.NotEmpty(t, named)
	for _, name := range named {
		require.True(t, name == "narad_" || slices.Contains(metrics.Names(), name) || slices.Contains(metrics.Names(), name+"_bucket"), name)
	}
}

// A command is `narad` and what follows it up to the shell's next word, or a span of the text that begins with one of narad's commands.
func TestTheGuideNamesCommandsThatExist(t *testing.T) {
	root := rootCommand()
	var tops []string
	for _, c := range root.Commands() {
		tops = append(tops, c.Name())
	}
	named := regexp.MustCompile("(?:narad|--ctx west|`) ?((?:"+strings.Join(tops, "|")+") [^`<>|;&\\n#]*)").FindAllStringSubmatch(guide(t), -1)
	require.Greater(t, len(named), 30)
	for _, m := range named {
		words := strings.Fields(m[1])
		c, rest, err := root.Find(words)
		require.NoError(t, err, m[1])
		require.True(t, c.Runnable(), m[1])
		for _, w := range slices.DeleteFunc(rest, func(w string) bool { return !strings.HasPrefix(w, "--") }) {
			require.NotNil(t, c.Flag(strings.TrimPrefix(strings.TrimRight(w, ")"), "--")), "%s: %s", m[1], w)
		}
	}
}
