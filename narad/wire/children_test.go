package wire

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAChildIsReadInEachFormOfItsLink(t *testing.T) {
	const more = `"delay_ms":5,"lag_messages":2,"lag_complete":true,"paused":true,"state":"running","blocked_at":null`
	for remote, name := range map[string]string{
		`"c"`: "c",
		`{"name":"c","topic":"orders","from":"attach","lanes":1,"paused":true}`: "c",
		`{"topic":"orders"}`:    "",
		`{"name":["c"]}`:        "",
		`["of a form to come"]`: "",
	} {
		var l Children
		require.NoError(t, json.Unmarshal([]byte(`{"parent":"orders","parent_id":"aa","children":[{"name":"x","remote":`+remote+`,`+more+`}]}`), &l), remote)
		l.Children[0].Link = nil
		require.Equal(t, ChildEntry{
			Name: "x", DelayMS: 5, LagMessages: 2, LagComplete: true, RemoteEntry: &RemoteEntry{Remote: name, Paused: true, State: Running},
		}, l.Children[0], remote)
	}
	for _, local := range []string{`{"name":"x"}`, `{"name":"x","remote":null}`, `{"name":"x","remote":""}`} {
		var e ChildEntry
		require.NoError(t, json.Unmarshal([]byte(local), &e))
		require.Equal(t, ChildEntry{Name: "x"}, e)
	}
}

func TestAChildIsReadAsItWasWritten(t *testing.T) {
	headroom := 1.5
	for _, e := range []ChildEntry{
		{Name: "x", DelayMS: 3},
		{Name: "z", RemoteEntry: &RemoteEntry{Remote: "c", Link: &Link{Name: "c", Topic: "orders", Lanes: 2}}},
		{Name: "y", RemoteEntry: &RemoteEntry{
			Remote: "c", State: TargetMissing, RetentionHeadroomSeconds: &headroom, BlockedAt: &BlockedAt{Partition: 1, Offset: 2, State: RejectedRecord},
			Partitions: []ChildPartition{{Partition: 1, Node: "n"}},
		}},
	} {
		b, err := json.Marshal(Children{Children: []ChildEntry{e}})
		require.NoError(t, err)
		var back Children
		require.NoError(t, json.Unmarshal(b, &back))
		require.Equal(t, []ChildEntry{e}, back.Children)
	}
}
