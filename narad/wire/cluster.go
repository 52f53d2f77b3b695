package wire

import (
	"cmp"
	"encoding/json"
)

// Moves is the answer to GET /v1/cluster/moves.
type Moves struct {
	Moves []Move `json:"moves"`
}

// Statuses of a member.
const (
	MemberAlive = "alive"
	MemberDead  = "dead"
)

// Move is a partition on its way to another member. Blocked names what keeps it from its end, absent when nothing is known to.
type Move struct {
	Topic      string `json:"topic"`
	Partition  int    `json:"partition"`
	From       string `json:"from"`
	To         string `json:"to"`
	FromStatus string `json:"from_status"`
	ToStatus   string `json:"to_status"`
	Blocked    string `json:"blocked,omitempty"`

	// With detail=true, one of these.
	Worker      *MoveWorker `json:"worker,omitempty"`
	WorkerError string      `json:"worker_error,omitempty"`
}

// MoveWorker is the work on a move, as its target reports it. It counts from the target's last start.
type MoveWorker struct {
	Topic       string `json:"topic"`
	Partition   int    `json:"partition"`
	Source      string `json:"source"`
	Target      string `json:"target"`
	StartedAt   string `json:"started_at"` // RFC 3339
	Phase       string `json:"phase"`      // the last step that it has done
	Attempts    int    `json:"attempts"`
	LastError   string `json:"last_error,omitempty"`
	CopiedBytes int64  `json:"copied_bytes"`
	Blocked     string `json:"blocked,omitempty"`
}

// StartMove is the body of POST /v1/cluster/moves/{topic}/{partition}, which answers with the Move.
type StartMove struct {
	To string `json:"to"`
}

// AbortedMove is the answer to POST /v1/cluster/moves/{topic}/{partition}/abort.
type AbortedMove struct {
	Move Move   `json:"move"`
	Note string `json:"note"`
}

// Members is the answer to GET /v1/cluster/members.
type Members struct {
	Members []Member `json:"members"`
}

// Member is one node of the cluster. HeartbeatAgeSeconds is a whole number, or absent when nobody who leads could be asked. detail=true adds
// Partitions, and NodeStatus or StatusError.
type Member struct {
	ID                  string        `json:"id"`
	Addr                string        `json:"addr"` // of the node RPC
	Status              string        `json:"status"`
	Draining            bool          `json:"draining"`
	OwnedPartitions     int           `json:"owned_partitions"`
	OutboundMoves       int           `json:"outbound_moves"`
	Voter               bool          `json:"voter"`
	Leader              bool          `json:"leader"`
	HeartbeatAgeSeconds *float64      `json:"heartbeat_age_seconds,omitempty"`
	DecommissionBlocked []Reason      `json:"decommission_blocked,omitempty"`
	Partitions          []MemberTopic `json:"partitions,omitempty"`
	NodeStatus          *NodeStatus   `json:"node_status,omitempty"`
	StatusError         string        `json:"status_error,omitempty"`
}

// NodeStatus is what a member says of itself.
type NodeStatus struct {
	Node            string       `json:"node"`
	Draining        bool         `json:"draining"`
	ProduceInFlight int64        `json:"produce_in_flight"` // requests
	DispatchBacklog int64        `json:"dispatch_backlog"`  // records
	Quarantine      Quarantine   `json:"quarantine"`
	Moves           []MoveWorker `json:"moves"` // those that come to it
}

// Quarantine is what a node has set aside instead of deleting it. List has the first 100.
type Quarantine struct {
	Copies int               `json:"copies"`
	Bytes  int64             `json:"bytes"`
	List   []QuarantinedCopy `json:"list"`
}

// QuarantinedCopy is a file or a folder that was set aside.
type QuarantinedCopy struct {
	Path  string `json:"path"`
	Bytes int64  `json:"bytes"`
}

// MemberTopic is what a member owns of a topic, in ascending order.
type MemberTopic struct {
	Topic      string `json:"topic"`
	Partitions []int  `json:"partitions"`
}

// Reason is why something does not go on.
type Reason struct {
	Code    string `json:"code"`
	Message string `json:"message"`
}

// Reasons that refuse a decommission, or keep one from its end.
const (
	BelowMinVoters    = "below_min_voters"
	NoHealthyMajority = "no_healthy_majority"
	NoReceivers       = "no_receivers"
	OwnerDead         = "owner_dead"
	BacklogWaits      = "backlog"         // only of one that goes on
	BacklogUnknown    = "backlog_unknown" // as BacklogWaits
	MovesFailed       = "moves_failed"    // as BacklogWaits
)

var refusalTexts = map[string]string{
	BelowMinVoters:    "fewer than three members would stay: add a node first",
	NoHealthyMajority: "too few of the other voters are alive",
	NoReceivers:       "no other live member can take its partitions",
	OwnerDead:         "it is dead and has the only copy of its partitions: bring it back",
}

// Reasons gives the codes that refuse a decommission their messages.
func Reasons(codes []string) []Reason {
	out := make([]Reason, len(codes))
	for i, code := range codes {
		out[i] = Reason{Code: code, Message: cmp.Or(refusalTexts[code], code)}
	}
	return out
}

// UnmarshalJSON also reads a bare code, which older nodes send.
func (r *Reason) UnmarshalJSON(data []byte) error {
	if json.Unmarshal(data, &r.Code) == nil {
		return nil
	}
	type plain Reason
	return json.Unmarshal(data, (*plain)(r))
}

// Decommission is the answer to a dry run of a decommission. Reasons are codes; in JSON each is a Reason.
type Decommission struct {
	Member            string   `json:"member"`
	WouldDecommission bool     `json:"would_decommission"`
	Reasons           []string `json:"reasons"`
	Voter             bool     `json:"voter"`
	OwnedPartitions   int      `json:"owned_partitions"`
	InboundMoves      int      `json:"inbound_moves"`
}

type plainDecommission Decommission

type decommissionJSON struct {
	*plainDecommission
	Reasons []Reason `json:"reasons"`
}

// MarshalJSON writes the reasons with their messages.
func (d Decommission) MarshalJSON() ([]byte, error) {
	return json.Marshal(decommissionJSON{(*plainDecommission)(&d), Reasons(d.Reasons)})
}

// UnmarshalJSON keeps the codes of the reasons.
func (d *Decommission) UnmarshalJSON(data []byte) error {
	read := decommissionJSON{plainDecommission: (*plainDecommission)(d)}
	err := json.Unmarshal(data, &read)
	d.Reasons = make([]string, len(read.Reasons))
	for i, r := range read.Reasons {
		d.Reasons[i] = r.Code
	}
	return err
}

// Forgotten is the answer to POST /v1/cluster/members/{id}/forget.
type Forgotten struct {
	ID    string `json:"id"`
	Voter bool   `json:"voter"`
}
