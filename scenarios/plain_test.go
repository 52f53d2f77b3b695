package scenarios

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestWhatAScenarioGetsUnasked(t *testing.T) {
	const plain = "name: plain\ntopics: {orders: }\nlinks: [{parent: orders, child: copy}]\nload: [{topic: orders, rate: 10/s, for: 9s, keys: 50}]\n"
	for more, want := range map[string]struct{ churn, varied bool }{
		"":                   {true, true},
		"churn: {rounds: 0}": {false, true},
		`expect: {metrics: {narad_topics_total: "== 3"}}`: {false, false},
		"consumers: []": {false, false},
		"steps: [{at: 1s, action: test, link: copy}]": {true, false},
	} {
		s, err := Parse("x.yaml", []byte(plain+more))
		require.NoError(t, err)
		require.Equal(t, want.churn, s.Churn != nil && s.Churn.Rounds > 0, more)
		require.Equal(t, want.varied, s.Load[0].Pinned > 0 && s.Load[0].Keyless > 0, more)
		require.Equal(t, want.varied, s.Topics["local-delayed"].Delay > 0, more)
	}
	_, err := Parse("x.yaml", []byte(plain+"churn: {rounds: 101}"))
	require.ErrorContains(t, err, "allowed: 0 to 100")
}
