package wire

import (
	"bytes"
	"encoding/json"
)

// Start modes of a remote child.
const (
	FromAttach     = "attach"     // the parent's committed high watermark
	FromUnconsumed = "unconsumed" // the consumer frontier
	FromEarliest   = "earliest"   // the oldest retained offset
)

// AttachChild is the body of POST /v1/topics/{p}/children. With Remote it makes a remote child, else it attaches a topic.
type AttachChild struct {
	Child       string `json:"child"`
	DelayMS     int64  `json:"delay_ms,omitempty"`
	Remote      string `json:"remote,omitempty"`
	RemoteTopic string `json:"remote_topic,omitempty"` // default: the parent's name
	From        string `json:"from,omitempty"`
	Lanes       int    `json:"lanes,omitempty"`
	DryRun      bool   `json:"dry_run,omitempty"`
}

// Attached is the 201 of a remote attach: the stub and its warnings.
type Attached struct {
	Topic
	Warnings []string `json:"warnings"`

	Checks       []Check       `json:"-"` // of a dry run
	Capabilities *Capabilities `json:"-"` // of a dry run
}

// DryRun is the 200 of an attach that only asked. Capabilities are absent while the node has no allowlist.
type DryRun struct {
	AttachOffsets []int64       `json:"attach_offsets"`
	Capabilities  *Capabilities `json:"capabilities,omitempty"`
	Checks        []Check       `json:"checks"`
	DryRun        bool          `json:"dry_run"`
	Warnings      []string      `json:"warnings"`
}

// Link is the remote object of a stub.
type Link struct {
	Name        string             `json:"name"` // of the remote
	Topic       string             `json:"topic"`
	TargetID    string             `json:"target_id,omitempty"`
	From        string             `json:"from"`
	Lanes       int                `json:"lanes"`
	Paused      bool               `json:"paused"`
	PauseReason string             `json:"pause_reason,omitempty"`
	PausedBy    string             `json:"paused_by,omitempty"`
	PausedAtMS  int64              `json:"paused_at_ms,omitempty"`
	Skip        map[string][]int64 `json:"skip,omitempty"` // by parent partition
	CreatedBy   string             `json:"created_by,omitempty"`
}

// Children is the answer to GET /v1/topics/{p}/children.
type Children struct {
	Parent   string       `json:"parent"`
	ParentID string       `json:"parent_id"`
	Children []ChildEntry `json:"children"`
}

// MarshalJSON writes the whole link as `remote` of each child that has one. It is no method of ChildEntry, where it would hide the other
// fields of every struct that embeds an entry.
func (c Children) MarshalJSON() ([]byte, error) {
	type plain Children // without this method
	type linked struct {
		ChildEntry
		Remote *Link `json:"remote"`
	}
	entries := make([]any, len(c.Children))
	for i, e := range c.Children {
		entries[i] = e
		if e.RemoteEntry != nil && e.Link != nil {
			entries[i] = linked{e, e.Link}
		}
	}
	return json.Marshal(struct {
		plain
		Children []any `json:"children"`
	}{plain(c), entries})
}

// ChildEntry is one child; the members from Remote on stand in a remote child's entry only.
type ChildEntry struct {
	Name        string `json:"name"`
	DelayMS     int64  `json:"delay_ms"`
	LagMessages int64  `json:"lag_messages"`
	LagComplete bool   `json:"lag_complete"`
	*RemoteEntry
}

// UnmarshalJSON takes the link in each form that releases write, see LinkRef.
func (e *ChildEntry) UnmarshalJSON(b []byte) error {
	type plain ChildEntry // without this method
	v := struct {
		*plain
		Remote LinkRef `json:"remote"`
	}{plain: (*plain)(e)}
	if err := json.Unmarshal(b, &v); err != nil || !v.Remote.Set {
		return err
	}
	if e.RemoteEntry == nil {
		e.RemoteEntry = &RemoteEntry{}
	}
	e.Remote, e.Link = v.Remote.Name, v.Remote.link
	return nil
}

// LinkRef is the member `remote` of a child in a listing. Some releases write the remote's name there, others the whole link object. Either
// says that the child is a remote one; no other child has it, or has it empty.
type LinkRef struct {
	Name string // of the remote; empty when the object does not tell
	Set  bool

	link *Link // nil unless it is an object that this release can read
}

// UnmarshalJSON never fails: whoever only asks whether there is a link must be told by a release that writes it in yet another way.
func (r *LinkRef) UnmarshalJSON(b []byte) error {
	*r = LinkRef{Set: !bytes.Equal(b, []byte("null")) && !bytes.Equal(b, []byte(`""`))}
	if json.Unmarshal(b, &r.Name) == nil {
		return nil
	}
	var link Link
	if json.Unmarshal(b, &link) == nil {
		r.link = &link
	}
	r.Name = link.Name // also when another member is of an unknown form
	return nil
}

// RemoteEntry is what the listing says of a link. Times are RFC 3339, seconds are whole.
type RemoteEntry struct {
	Remote                   string           `json:"remote"` // its name
	Link                     *Link            `json:"-"`      // takes the place of the name in a listing; nil from a release that lists names
	Paused                   bool             `json:"paused"`
	State                    LinkState        `json:"state"`
	LagSeconds               float64          `json:"lag_seconds"`
	RetentionHeadroomSeconds *float64         `json:"retention_headroom_seconds,omitempty"`
	SourceDrained            bool             `json:"source_drained"`
	BlockedAt                *BlockedAt       `json:"blocked_at"`
	TargetVerifiedAt         *string          `json:"target_verified_at"`
	Unverified               bool             `json:"unverified,omitempty"`
	LastSuccessAt            *string          `json:"last_success_at"`
	Partitions               []ChildPartition `json:"partitions,omitempty"`
}

// BlockedAt is the record that a lane is stuck on.
type BlockedAt struct {
	Partition int       `json:"partition"`
	Offset    int64     `json:"offset"`
	State     LinkState `json:"state"`
}

// ChildPartition is one parent partition of a link, with partitions=true. Offsets are null when the owner did not report.
type ChildPartition struct {
	Partition     int        `json:"partition"`
	Node          string     `json:"node"`
	StartOffset   int64      `json:"start_offset"`
	NextOffset    *int64     `json:"next_offset"`
	HighWatermark *int64     `json:"high_watermark"`
	AckFrontier   *int64     `json:"ack_frontier"`
	State         LinkState  `json:"state"`
	LastSuccessAt *string    `json:"last_success_at"`
	BlockedAt     *BlockedAt `json:"blocked_at"`
}
