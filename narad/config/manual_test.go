package config

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// A row of docs/settings.md: a setting, its default and what it means.
var settingRow = regexp.MustCompile("(?m)^\\| `([a-z]+\\.[a-z0-9_]+)` \\| (?:[a-z, ]*`([^`|]*)`)? ?\\| [^|]+ \\|$")

// The defaults of the manual, laid over nothing, are the defaults of a node, so every setting stands there once and with its own.
func TestTheManualHasEverySettingWithItsDefault(t *testing.T) {
	page, err := os.ReadFile("../../docs/settings.md")
	require.NoError(t, err)
	var told Config
	fields := settings(&told)
	var names []string
	for _, row := range settingRow.FindAllStringSubmatch(string(page), -1) {
		name, value := row[1], row[2]
		names = append(names, name)
		field, known := fields[name]
		require.True(t, known, "%s is no setting", name)
		if value != "" {
			require.NoError(t, setText(field, value), name)
		}
	}
	require.ElementsMatch(t, Names(), names)
	usual := Default()
	for name, field := range settings(&usual) {
		require.Equal(t, field.Interface(), fields[name].Interface(), name)
	}
	require.Equal(t, len(names), strings.Count(string(page), "\n| `")-len(secretNames), "a row that is not read as a setting")
}
