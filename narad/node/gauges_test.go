package node_test

import "github.com/stretchr/testify/require"

// shows asserts values, each by the beginning of its series behind narad_.
func (m *machine) shows(want map[string]float64) {
	m.b.t.Helper()
	got := map[string]float64{}
	for series := range want {
		got[series] = m.value("narad_" + series)
	}
	require.Equal(m.b.t, want, got)
}
