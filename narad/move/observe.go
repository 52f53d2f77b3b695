package move

import "time"

// How a move ends on its target.
const (
	Completed = "completed"
	Aborted   = "aborted" // by an admin or the leader, or with its topic
	Failed    = "failed"  // given up by the target
)

// Observer hears of the moves that come to this node. Its methods must be quick.
type Observer interface {
	Began()
	Copied(bytes int)
	Ended(outcome string, took time.Duration)
}

type silent struct{}

func (silent) Began()                      {}
func (silent) Copied(int)                  {}
func (silent) Ended(string, time.Duration) {}
