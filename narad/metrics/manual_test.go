package metrics

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// docs/metrics.md has a row for each metric that a node may show, with its type and labels, and for no other.
func TestTheManualHasEveryMetric(t *testing.T) {
	page, err := os.ReadFile("../../docs/metrics.md")
	require.NoError(t, err)
	var told, declared []string
	for _, row := range regexp.MustCompile("(?m)^\\| `(narad_[a-z_]+)` \\| ([a-z]+) \\|([^|]*)\\|").FindAllStringSubmatch(string(page), -1) {
		told = append(told, row[1]+" "+row[2]+" "+strings.NewReplacer("`", "", " ", "").Replace(row[3]))
	}
	for _, f := range Families() {
		declared = append(declared, f.Name+" "+f.Type+" "+strings.Join(f.Labels, ","))
	}
	require.ElementsMatch(t, declared, told)
}
