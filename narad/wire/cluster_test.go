package wire

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestReasonsAreReadAsCodesAndAsObjects(t *testing.T) {
	for _, reason := range []string{`"owner_dead"`, `{"code":"owner_dead","message":"m"}`} {
		var d Decommission
		require.NoError(t, json.Unmarshal([]byte(`{"member":"n2","reasons":[`+reason+`]}`), &d))
		require.Equal(t, Decommission{Member: "n2", Reasons: []string{OwnerDead}}, d)
	}
}
