package metrics

import "github.com/prometheus/client_golang/prometheus"

// Fanout counts the cursors (labels parent, child, and partition where the series is one cursor's). The gauges go on a Page; the
// counters are reached through Topics.Child.
type Fanout struct {
	LagMessages       *prometheus.GaugeVec
	DueLagSeconds     *prometheus.GaugeVec
	Committed         *prometheus.CounterVec
	Dropped           *prometheus.CounterVec
	BatchRecords      prometheus.Histogram
	BatchBytes        prometheus.Histogram
	State             *prometheus.GaugeVec
	RemoteLagSeconds  *prometheus.GaugeVec
	RetentionHeadroom *prometheus.GaugeVec
	LastSuccess       *prometheus.GaugeVec
	Rereads           *prometheus.CounterVec
	CheckFailures     *prometheus.CounterVec
	Skipped           *prometheus.CounterVec
}

// Remote counts what goes to each remote and what is kept of its credential (label remote).
type Remote struct {
	Requests           *prometheus.CounterVec
	RequestSeconds     *prometheus.HistogramVec
	Errors             *prometheus.CounterVec
	Resent             *prometheus.CounterVec
	GateBackoff        *prometheus.GaugeVec
	InflightWait       *prometheus.HistogramVec
	HeldBytes          prometheus.Gauge
	ChunkLimit         *prometheus.GaugeVec
	WireBytes          *prometheus.CounterVec
	BodyBytes          *prometheus.CounterVec
	CredentialState    *prometheus.GaugeVec
	CredentialDecrypts *prometheus.CounterVec
	DestinationRefused *prometheus.CounterVec
	RTT                *prometheus.GaugeVec
	CredentialAge      *prometheus.GaugeVec // on a Page, like the six below
	KeyCurrent         *prometheus.GaugeVec
	KeySeals           *prometheus.GaugeVec
	KeyAge             *prometheus.GaugeVec
	MaxHeld            *prometheus.GaugeVec
	Seals              *prometheus.CounterVec
	ResealOpens        *prometheus.CounterVec
	Allowlist          prometheus.Gauge
	PlaintextRaft      prometheus.Gauge
}

func newFanout(f *factory) Fanout {
	cursor := []string{"parent", "child", "partition"}
	link := []string{"parent", "child"}
	return Fanout{
		LagMessages:       f.read("fanout_lag_messages", "Records of the parent that the cursor has not passed.", cursor...),
		DueLagSeconds:     f.read("fanout_due_lag_seconds", "Age of the oldest due record that the cursor has not passed.", cursor...),
		Committed:         f.counter("fanout_committed_total", "Records that cursors passed.", link...),
		Dropped:           f.counter("fanout_child_dropped_messages", "Records that retention took before the cursor reached them.", link...),
		BatchRecords:      f.histogram("fanout_batch_records", "Records in a slab.", prometheus.ExponentialBuckets(1, 4, 8)),
		BatchBytes:        f.histogram("fanout_batch_bytes", "Bytes in a slab.", prometheus.ExponentialBuckets(256, 4, 9)),
		State:             f.read("fanout_remote_state", "1 for the state that the cursor is in.", append(cursor, "state")...),
		RemoteLagSeconds:  f.read("fanout_remote_lag_seconds", "Age of the oldest unsent record.", cursor...),
		RetentionHeadroom: f.read("fanout_remote_retention_headroom_seconds", "Time until retention reaches the oldest unsent record.", cursor...),
		LastSuccess:       f.read("fanout_remote_last_success_timestamp_seconds", "Unix time of the last accepted request.", link...),
		Rereads:           f.counter("fanout_remote_rereads_total", "Slabs read again because they could not be held.", link...),
		CheckFailures:     f.counter("fanout_remote_check_failures_total", "Checks of the target that errored.", link...),
		Skipped:           f.counter("fanout_remote_skipped_records_total", "Records passed unsent because an admin skipped them.", link...),
	}
}

func newRemote(f *factory) Remote {
	const r = "remote"
	return Remote{
		Requests:           f.counter("remote_requests_total", "Requests to the remote by status, or error.", r, "code"),
		RequestSeconds:     f.histograms("remote_request_seconds", "Time of a request to the remote.", r),
		Errors:             f.counter("remote_errors_total", "Failed requests, checks included, by class.", r, "class"),
		Resent:             f.counter("remote_resent_records_total", "Records of failed requests that may have landed.", r),
		GateBackoff:        f.gauge("remote_gate_backoff_seconds", "Present wait of the closed gate, 0 when open.", r),
		HeldBytes:          f.oneGauge("remote_held_bytes", "Bytes of records that waiting lanes hold."),
		InflightWait:       f.histograms("remote_inflight_wait_seconds", "Time spent waiting for a request slot.", r),
		ChunkLimit:         f.gauge("remote_chunk_bytes_limit", "The lowest byte cap of the node's lanes.", r),
		WireBytes:          f.counter("remote_wire_bytes_total", "Body bytes as sent.", r),
		BodyBytes:          f.counter("remote_body_bytes_total", "Body bytes before compression.", r),
		CredentialState:    f.gauge("remote_credential_state", "1 for the state of the credential on this node.", r, "state"),
		CredentialDecrypts: f.counter("remote_credential_decrypts_total", "Decrypts, one per credential version.", r),
		DestinationRefused: f.counter("remote_destination_refused_total", "Dials that the address guard refused.", r, "reason"),
		RTT:                f.gauge("remote_rtt_seconds", "Time of TCP and TLS of the last connection.", r),
		CredentialAge:      f.read("remote_credential_age_seconds", "Time since the password was set.", r),
		KeyCurrent:         f.read("remote_credential_key_current", "1 when the password is sealed under the current key.", r),
		KeySeals:           f.read("remote_key_seals", "Passwords that the cluster has sealed under a key.", "key"),
		KeyAge:             f.read("remote_key_age_seconds", "Time since a key sealed its first password.", "key"),
		MaxHeld:            f.read("remotes_max_held_bytes", "The setting remotes.max_held_bytes."),
		Seals:              f.readCounter("remote_seals_total", "Passwords sealed on this node under its current key."),
		ResealOpens:        f.readCounter("remote_reseal_opens_total", "Passwords opened on this node to be sealed under its current key."),
		Allowlist:          f.oneGauge("remotes_allowlist_configured", "1 when remotes.allowed_hosts is set."),
		PlaintextRaft:      f.oneGauge("remotes_plaintext_raft", "1 when remotes are held over plaintext Raft."),
	}
}

// Broker counts the node around the sender.
type Broker struct {
	Errors              *prometheus.CounterVec
	BudgetRefused       prometheus.Counter
	HTTPInFlight        prometheus.Gauge
	BootSeconds         prometheus.Gauge
	VerifyQueued        *prometheus.GaugeVec
	Topics              *prometheus.GaugeVec
	Partitions          *prometheus.GaugeVec
	RaftState           *prometheus.GaugeVec
	RaftHasLeader       *prometheus.GaugeVec
	ConsumerLag         *prometheus.GaugeVec
	MovesBlocked        *prometheus.GaugeVec
	DecommissionBlocked *prometheus.GaugeVec

	// The rest is for programs that use a Set without a catalog. Set.Follow takes it off the page: a node counts in Topics, Calls and Queue.
	BytesProduced, Consumed, BytesConsumed, Extended, Nacked, ConsumeEmpty, ConsumerDropped prometheus.Counter

	Produced, ProduceRejections, HTTPRequests *prometheus.CounterVec
	ConsumeWait, HTTPSeconds, FsyncSeconds    *prometheus.HistogramVec
	InFlight, AckedAhead, OldestUnconsumed    *prometheus.GaugeVec
}

func newBroker(f *factory) Broker {
	return Broker{
		Errors:              f.counter("errors_total", "Errors that an operator should look into.", "component", "kind"),
		BudgetRefused:       f.one("http_batch_body_budget_rejections_total", "Batch produces refused because too many large bodies were being read."),
		HTTPInFlight:        f.oneGauge("http_requests_in_flight", "Requests to the API that are being answered."),
		BootSeconds:         f.oneGauge("boot_duration_seconds", "Time from the start until the API listened."),
		VerifyQueued:        f.read("auth_verify_queued", "Passwords that wait to be verified or hashed."),
		Topics:              f.read("topics_total", "Topics and stubs."),
		Partitions:          f.read("partitions_total", "Partitions of this node."),
		RaftState:           f.read("raft_state", "1 for the state of this node's Raft, 0 for the others.", "state"),
		RaftHasLeader:       f.read("raft_has_leader", "1 while a leader is known."),
		ConsumerLag:         f.read("consumer_lag_messages", "Records of the partition above its consumers' frontier.", "topic", "partition"),
		MovesBlocked:        f.read("moves_blocked", "Moves of the cluster that cannot go on, by what they wait for.", "reason"),
		DecommissionBlocked: f.read("decommission_blocked", "1 for what keeps a member's decommission from its end, on the leader.", "node", "reason"),
	}
}

// Queue is what the consumers of each partition have left.
type Queue struct {
	InFlight         *prometheus.GaugeVec
	AckedAhead       *prometheus.GaugeVec
	OldestUnconsumed *prometheus.GaugeVec
}

func newQueue(f *factory) Queue {
	return Queue{
		InFlight:         f.read("inflight_size", "Records leased to consumers.", "topic", "partition"),
		AckedAhead:       f.read("acked_ahead_size", "Acks above the frontier.", "topic", "partition"),
		OldestUnconsumed: f.read("oldest_unconsumed_message_age_seconds", "Age of the record at the frontier, 0 when there is none.", "topic", "partition"),
	}
}

// Schema counts the validation of payloads.
type Schema struct {
	Seconds    prometheus.Histogram
	InFlight   prometheus.Gauge
	Rejections *prometheus.CounterVec
}

func newSchema(f *factory) Schema {
	return Schema{
		Seconds:  f.histogram("schema_validation_seconds", "Time to validate a payload.", prometheus.ExponentialBuckets(0.00001, 4, 10)),
		InFlight: f.oneGauge("schema_validations_in_flight", "Payloads that are being validated or wait for it."),
		Rejections: f.counterOf("schema_rejections_total", "Payloads and schemas that were refused.", "reason",
			"depth", "malformed", "invalid", "busy", "canceled", "definition_paths", "definition_pattern"),
	}
}

// Storage is the node's files.
type Storage struct {
	PartitionBytes    *prometheus.GaugeVec
	Segments          *prometheus.GaugeVec
	TopicBytes        *prometheus.GaugeVec
	DirBytes          *prometheus.GaugeVec
	Available         *prometheus.GaugeVec
	Capacity          *prometheus.GaugeVec
	OpenLogs          *prometheus.GaugeVec
	Evicted           prometheus.Counter
	ColdSwept         prometheus.Counter
	Backlog           *prometheus.GaugeVec
	WALFailed         *prometheus.GaugeVec
	QuarantinedCopies *prometheus.GaugeVec
	QuarantinedBytes  *prometheus.GaugeVec
}

func newStorage(f *factory) Storage {
	return Storage{
		PartitionBytes:    f.read("partition_size_bytes", "Bytes of the partition's segments.", "topic", "partition"),
		Segments:          f.read("segments", "Segments of the partition.", "topic", "partition"),
		TopicBytes:        f.read("topic_bytes", "Bytes of the topic's segments on this node.", "topic"),
		DirBytes:          f.read("data_dir_size_bytes", "Bytes of the files in the data folder."),
		Available:         f.read("data_dir_available_bytes", "Bytes that may still be written to the disk of the data folder."),
		Capacity:          f.read("data_dir_capacity_bytes", "Size of the disk of the data folder."),
		OpenLogs:          f.read("open_partition_logs", "Partitions whose files are open."),
		Evicted:           f.one("idle_logs_evicted_total", "Times that the files of an idle partition were closed."),
		ColdSwept:         f.one("cold_retention_swept_total", "Times that retention deleted records of a partition with closed files."),
		Backlog:           f.read("ingress_dispatch_backlog_records", "Accepted records that are not yet in their partition."),
		WALFailed:         f.read("ingress_wal_failed", "1 while the ingress WAL takes no records until the next start."),
		QuarantinedCopies: f.read("quarantined_copies", "Copies that were set aside instead of deleted."),
		QuarantinedBytes:  f.read("quarantined_bytes", "Bytes of the copies that were set aside."),
	}
}

// Raft is this node's replica of the metadata.
type Raft struct {
	Term             *prometheus.GaugeVec
	LastIndex        *prometheus.GaugeVec
	CommitIndex      *prometheus.GaugeVec
	AppliedIndex     *prometheus.GaugeVec
	Pending          *prometheus.GaugeVec
	LastContact      *prometheus.GaugeVec
	Voters           *prometheus.GaugeVec
	Nonvoters        *prometheus.GaugeVec
	CertNotAfter     *prometheus.GaugeVec
	Bytes            *prometheus.GaugeVec
	StateIndex       *prometheus.GaugeVec
	ApplyErrors      *prometheus.CounterVec
	SnapshotBytes    *prometheus.GaugeVec
	SnapshotSeconds  *prometheus.GaugeVec
	SnapshotFailures *prometheus.CounterVec
}

func newRaft(f *factory) Raft {
	return Raft{
		Term:             f.read("raft_term", "The term as this node knows it."),
		LastIndex:        f.read("raft_last_log_index", "The last entry of this node's log."),
		CommitIndex:      f.read("raft_commit_index", "The last entry known to be committed."),
		AppliedIndex:     f.read("raft_applied_index", "The last entry handed to the state machine."),
		Pending:          f.read("raft_fsm_pending", "Batches of entries that wait for the state machine."),
		LastContact:      f.read("raft_last_contact_seconds", "Time since a leader was heard, or since the start; 0 on the leader."),
		Voters:           f.read("raft_voters", "Members with a vote."),
		Nonvoters:        f.read("raft_nonvoters", "Members without a vote."),
		CertNotAfter:     f.gauge("raft_tls_cert_not_after_seconds", "Unix time at which a certificate of Raft ends.", "kind"),
		Bytes:            f.read("metastore_fsm_bytes", "Bytes of the metadata on the disk: log and snapshots."),
		StateIndex:       f.read("metastore_applied_index", "The last entry applied to the metadata."),
		ApplyErrors:      f.readCounter("metastore_apply_errors_total", "Entries that were refused, or that stopped the replica.", "kind"),
		SnapshotBytes:    f.read("metastore_snapshot_bytes", "Size of the last snapshot written since the start."),
		SnapshotSeconds:  f.read("metastore_snapshot_duration_seconds", "Time to write the last snapshot."),
		SnapshotFailures: f.readCounter("metastore_snapshot_failures_total", "Snapshots that could not be written."),
	}
}

// Cluster is this node among the others. Moves are counted by the node that the partition goes to.
type Cluster struct {
	MovesInFlight     prometheus.Gauge
	Moves             *prometheus.CounterVec
	MoveSeconds       prometheus.Histogram
	MoveBytes         prometheus.Counter
	HeartbeatFailures *prometheus.GaugeVec
	LastHeartbeat     *prometheus.GaugeVec
}

func newCluster(f *factory) Cluster {
	return Cluster{
		MovesInFlight:     f.oneGauge("moves_inflight", "Partitions on their way to this node."),
		Moves:             f.counterOf("moves_total", "Moves to this node that ended.", "outcome", "completed", "aborted", "failed"),
		MoveSeconds:       f.histogram("moves_duration_seconds", "Time of a completed move to this node.", prometheus.ExponentialBuckets(0.25, 4, 8)),
		MoveBytes:         f.one("moves_bytes_total", "Bytes of records that moves copied to this node."),
		HeartbeatFailures: f.read("member_heartbeat_failures", "Heartbeats in a row that no leader took."),
		LastHeartbeat:     f.read("member_heartbeat_last_success_timestamp_seconds", "Unix time at which a leader last took a heartbeat."),
	}
}
