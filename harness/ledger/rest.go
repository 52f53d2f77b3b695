package ledger

// Rest is what one node showed when the faults were healed, everything had arrived and the consumers were done.
type Rest struct {
	Node    string             `json:"node"`
	At      int64              `json:"at_ms"`
	Metrics map[string]float64 `json:"metrics"` // by series
	Topics  map[string]int     `json:"topics"`  // the partitions of each topic in its listing; a link has none
}

// Trial is one request about a topic or a user that comes, changes and goes, with the answer that follows from the requests before it.
type Trial struct {
	Round int64  `json:"round_ms"` // when the life of the topic began
	At    int64  `json:"at_ms"`
	Node  string `json:"node"`
	Topic string `json:"topic"`
	Step  string `json:"step"`
	Want  string `json:"want"`
	Got   string `json:"got"`
	Roams bool   `json:"roams,omitempty"` // the request before it went to another node
	Open  bool   `json:"open,omitempty"`  // a fault explains Got as well: no answer, "try again", records that are late
}
