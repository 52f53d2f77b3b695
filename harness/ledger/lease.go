package ledger

// What a Lease says.
const (
	Lent     = "lent"
	Acked    = "acked"
	Extended = "extended"
	Returned = "returned"
	Nothing  = "nothing" // a consume brought no record
)

// Lease is one thing between a consumer of the run and the source's queue (leases.jsonl): a record was lent, or its consumer asked to settle it.
type Lease struct {
	Began     int64  `json:"began"` // its place among all beginnings and ends of such requests, which tells the order within a millisecond
	Ended     int64  `json:"ended"`
	At        int64  `json:"at_ms"`
	Done      int64  `json:"done_ms"`
	What      string `json:"what"`
	Node      string `json:"node"` // that was asked
	Topic     string `json:"topic"`
	Partition int    `json:"partition"`
	Offset    int64  `json:"offset"`
	ID        string `json:"id,omitempty"`      // of the record
	Payload   string `json:"payload,omitempty"` // SHA-256 of what was lent, as Stored has it
	Status    int    `json:"status,omitempty"`  // of the answer to a settlement; 0 when none came
	Lent      int64  `json:"lent,omitempty"`    // of a settlement: Ended of the lease that it was for
}

// Consumed is a topic that the run's consumers take records of.
type Consumed struct {
	Topic string `json:"topic"`
	Lease int64  `json:"lease_ms"`        // how long the topic lends a record
	Moves bool   `json:"moves,omitempty"` // its partitions may move, with which leases end
	Over  bool   `json:"over"`            // after the load they found nothing more for longer than a lease
}
