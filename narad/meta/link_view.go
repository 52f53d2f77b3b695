package meta

import (
	"strconv"

	"narad.example/narad/wire"
)

// View is the link as answers show it, nil for none.
func (l *RemoteLink) View() *wire.Link {
	if l == nil {
		return nil
	}
	v := &wire.Link{
		Name: l.Remote, Topic: l.Topic, TargetID: l.TargetID, From: l.From, Lanes: l.Lanes, Paused: l.Paused,
		PauseReason: l.PauseReason, PausedBy: l.PausedBy, PausedAtMS: l.PausedAtMS, CreatedBy: l.CreatedBy,
	}
	for p, offsets := range l.Skip {
		if v.Skip == nil {
			v.Skip = make(map[string][]int64, len(l.Skip))
		}
		v.Skip[strconv.Itoa(p)] = offsets
	}
	return v
}
