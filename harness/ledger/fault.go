package ledger

// Fault is one thing that the harness broke, with the proof that it was broken (faults.jsonl).
type Fault struct {
	Name     string         `json:"name"` // unique in the scenario, with its parameters
	Kind     string         `json:"kind"` // a toxic's type, or kill, stop, start, pause, cut, clock, a disk's fault
	On       string         `json:"on"`   // a node, or "source>target"
	Start    int64          `json:"start_ms"`
	End      int64          `json:"end_ms"`
	Landed   bool           `json:"landed"`
	Evidence map[string]any `json:"evidence,omitempty"`
}

// Members of the evidence of a kill between the commit of a remote write and its audit line: the request and its Raft index.
const (
	CommittedRequest = "committed_request"
	CommittedIndex   = "committed_index"
)

// Members of the evidence of a fault that waits for a move: which move it met, in words, when nodes showed that it was under way, and when they showed after
// the fault was in force that it was not over. The last is absent when it was over.
const (
	MetMove    = "met_move"
	MoveBefore = "move_under_way_ms"
	MoveAfter  = "move_not_over_ms"
)

// MoveHeldAt is the member of the evidence of a fault with a phase that names the step at which the move stood when it was hit.
const MoveHeldAt = "move_held_at"

// CatchUp is what a member answered last to one question, after a cut in which the right answer changed.
type CatchUp struct {
	At    int64  `json:"at_ms"`
	Fault string `json:"fault"` // the cut, by its name
	Node  string `json:"node"`
	What  string `json:"what"`
	Want  string `json:"want"`
	Got   string `json:"got,omitempty"` // "" is no answer
}

// Sample is one look at a link or at a node (links.jsonl). One with a Child is an entry of the children listing, asked of
// Node; one without is what Node itself reported: its backlog and its metrics.
type Sample struct {
	At          int64              `json:"at_ms"`
	Node        string             `json:"node"`
	Parent      string             `json:"parent,omitempty"`
	Child       string             `json:"child,omitempty"`
	Silent      bool               `json:"silent,omitempty"` // the node did not answer; the rest says nothing
	State       string             `json:"state,omitempty"`
	Blocked     string             `json:"blocked,omitempty"` // where and why, in words
	Lag         int64              `json:"lag"`
	LagComplete bool               `json:"lag_complete"`
	LagMS       int64              `json:"lag_ms,omitempty"`     // age of the oldest record that is not sent
	LagGauge    int64              `json:"lag_gauge,omitempty"`  // the lag by the metrics that the nodes showed just before
	Asked       int64              `json:"asked_ms,omitempty"`   // when the listing was asked for; At is when it came
	LocalLags   map[string]int64   `json:"local_lags,omitempty"` // the complete lags of the local children in the same listing
	Backlog     int64              `json:"backlog"`
	Metrics     map[string]float64 `json:"metrics,omitempty"` // by series, as in `narad_remote_resent_records_total{remote="b"}`
	Produced    int64              `json:"produced"`          // acknowledged so far
	OnWire      int64              `json:"on_wire"`           // records in accepted requests so far
	OnTarget    int64              `json:"on_target"`         // records read in the target's logs so far
}

// AuditLine is one audit line of a node's log (audit.jsonl), in the order of that log.
type AuditLine struct {
	Node      string `json:"node"`
	At        int64  `json:"at_ms"`
	Event     string `json:"event"`
	Actor     string `json:"actor"`
	Target    string `json:"target"`
	Outcome   string `json:"outcome"`
	Status    int    `json:"status,omitempty"`
	RequestID string `json:"request_id"`
	Stage     string `json:"stage"`           // ingress or leader
	Index     uint64 `json:"index,omitempty"` // the Raft index of a committed leader line
	Replayed  bool   `json:"replayed,omitempty"`
}
