package node_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"narad.example/narad/client"
	"narad.example/narad/move"
	"narad.example/narad/vfs"
	"narad.example/narad/wire"
)

// shows asserts values, each by the beginning of its series behind narad_.
func (m *machine) shows(want map[string]float64) {
	m.b.t.Helper()
	got := map[string]float64{}
	for series := range want {
		got[series] = m.value("narad_" + series)
	}
	require.Equal(m.b.t, want, got)
}

// fill commits records of 7 bytes to partition 1 of a topic, one by one.
func (m *machine) fill(topic string, records int) {
	m.b.t.Helper()
	for range records {
		require.NoError(m.b.t, m.client().Produce(m.b.t.Context(), topic, []byte("payload"), client.ProduceOptions{Partition: new(1)}))
		time.Sleep(time.Second)
	}
}

const filled = `{partition="1",topic="logs"}`

// covers: health-and-metrics
func TestTheSeriesOfATopicFromItsStartToItsEnd(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		m := b.single("logs")
		c, ctx := m.client(), t.Context()
		consume := func(ctx context.Context, topic string, wait time.Duration) {
			_, _ = c.Consume(ctx, topic, client.ConsumeOptions{Wait: wait})
		}
		consume(ctx, "logs", 0)
		consume(ctx, "logs", 2*time.Second)
		consume(ctx, "never-made", 0)
		impatient, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		consume(impatient, "logs", 5*time.Second)
		m.fill("logs", 5)
		got, err := c.ConsumeBatch(ctx, "logs", 4, client.ConsumeOptions{})
		require.NoError(t, err)
		for i, how := range []client.Settling{client.Extend, client.Ack, client.Nack} {
			require.NoError(t, c.Settle(ctx, "logs", got[i].ReceiptHandle, how))
		}
		m.stored("logs") // replays do not count
		m.shows(map[string]float64{
			"messages_produced_total" + filled: 5, "bytes_produced_total" + filled: 35, "messages_consumed_total" + filled: 4, "bytes_consumed_total" + filled: 28,
			"consumer_lag_messages" + filled: 5, "inflight_size" + filled: 2, "acked_ahead_size" + filled: 1, "segments" + filled: 1,
			"storage_flush_duration_seconds_count" + filled: 5, "storage_fsync_duration_seconds_sum" + filled: 0.005,
			"ack_extended_total": 1, "nack_total": 1, "consume_empty_total": 2, "http_requests_in_flight": 1,
			`consume_wait_seconds_count{outcome="hit"`: 1, `consume_wait_seconds_count{outcome="no_wait"`: 1,
			`consume_wait_seconds_sum{outcome="timeout"`: 2, `consume_wait_seconds_count{outcome="cancelled"`: 1,
			`consume_wait_seconds_bucket{outcome="timeout",topic="logs",le="0.512"}`: 0, `consume_wait_seconds_bucket{outcome="timeout",topic="logs",le="2.048"}`: 1,
			`http_request_bytes_in_total{route="/v1/topics/{topic}/produce"}`: 35,
		})
		_, alive := m.get("/healthz", false)
		m.shows(map[string]float64{`http_response_bytes_out_total{route="/healthz"}`: float64(len(alive))})
		require.Contains(t, m.page(), `status="499"} 1`)
		require.NotContains(t, m.page(), "never-made")

		m.disk.Flip(func(name string) bool { return strings.Contains(name, "/1/") && strings.HasSuffix(name, ".log") })
		time.Sleep(45 * time.Second) // the leases end
		_, _ = c.ConsumeBatch(ctx, "logs", 5, client.ConsumeOptions{})
		m.shows(map[string]float64{`errors_total{component="queue",kind="damaged"}`: 1})

		go func() { _, _ = c.Consume(ctx, "logs", client.ConsumeOptions{Partition: new(0), Wait: 5 * time.Second}) }()
		time.Sleep(time.Second)
		require.NoError(t, c.DeleteTopic(ctx, "logs", false))
		time.Sleep(10 * time.Second)
		require.NotContains(t, m.page(), `"logs"`, "a consume that outlasts its topic brings nothing back")
		m.create("logs")
		m.fill("logs", 1)
		m.shows(map[string]float64{"messages_produced_total": 1, "nack_total": 0})
	})
}

// Retention takes the records of an idle partition at the next cold walk, and without one when the partition is used again.
//
// covers: health-and-metrics
func TestTheColdWalkAndTheSeriesOfStorage(t *testing.T) {
	for _, walk := range []time.Duration{0, 25 * time.Minute} {
		inBubble(t, func(t *testing.T, b *bubble) {
			m := b.machine("node-1")
			m.config.Storage.ColdRetentionWalkMS = walk.Milliseconds()
			m.disk.SetCapacity(1 << 30)
			m.start()
			topic, err := m.client().CreateTopic(t.Context(), wire.CreateTopic{Name: "logs", RetentionMS: new(time.Hour.Milliseconds())})
			require.NoError(t, err)
			m.fill("logs", 3)
			m.shows(map[string]float64{"open_partition_logs": 3, "idle_logs_evicted_total": 0})
			segment := func(p int) string { return fmt.Sprintf("/node-1/topics/%s/%d/%020d.log", topic.ID, p, 0) }
			empty, size := float64(len(m.read(segment(0)))), float64(len(m.read(segment(1))))
			require.NoError(t, vfs.WriteFile(m.disk, segment(0)+".torn-16", []byte("half"), 0o600))
			time.Sleep(70 * time.Minute)
			used := float64(m.disk.Used())
			m.shows(map[string]float64{
				"open_partition_logs": 0, "idle_logs_evicted_total": 3, "storage_retention_messages_deleted_total": 0,
				"partition_size_bytes" + filled: size, "topic_bytes": size + 2*empty, "storage_flush_bytes_total": size - empty,
				"data_dir_size_bytes": used, "data_dir_available_bytes": 1<<30 - used, "quarantined_copies": 1, "quarantined_bytes": 4,
			})
			swept := 1.0
			if walk == 0 {
				swept = 0
				m.stored("logs")
			}
			time.Sleep(6 * time.Minute)
			m.shows(map[string]float64{
				"cold_retention_swept_total": swept, "storage_retention_messages_deleted_total": 3, "storage_retention_bytes_deleted_total": size,
				"consumer_dropped_messages" + filled: 3, "topic_bytes": 3 * empty,
			})
		})
	}
}

// covers: health-and-metrics
func TestAScrapeOfManyPartitionsReadsNone(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		m := b.single("logs")
		m.disk.SetSyncDelay(0)
		for i := range 100 {
			m.create(fmt.Sprint("topic-", i))
		}
		m.fill("logs", 1)
		b.eventually("a refresh", func() bool {
			age := m.value("narad_oldest_unconsumed_message_age_seconds")
			time.Sleep(time.Second)
			return age == m.value("narad_oldest_unconsumed_message_age_seconds")
		})
		m.fill("logs", 1)
		m.shows(map[string]float64{"messages_produced_total": 2, "consumer_lag_messages": 1})
		require.NoError(t, m.client().DeleteTopic(t.Context(), "topic-7", false))
		time.Sleep(5 * time.Second)
		m.shows(map[string]float64{"consumer_lag_messages": 2, "partitions_total": 300})
		require.NotContains(t, m.page(), `"topic-7"`)
	})
}

// covers: health-and-metrics, no-series-of-others
func TestTheSeriesOfACluster(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		all := b.three()
		from := owner(all, b.topic(all, "logs"), 1)
		to := other(all, from)
		from.fill("logs", 3)
		written := from.value("narad_storage_flush_bytes_total")
		require.NoError(t, to.node.Move(t.Context(), "logs", 1, to.name))
		b.moved(all, "logs", 1, to)
		require.NotContains(t, from.page(), `partition="1"`)
		to.shows(map[string]float64{
			"consumer_lag_messages" + filled: 3, "moves_bytes_total": written, "moves_inflight": 0, "moves_duration_seconds_count": 1,
			`moves_total{outcome="completed"}`: 1,
		})

		m := other(all, leader(all))
		require.NoError(t, m.node.Snapshot())
		states, err := filepath.Glob(filepath.Join(m.raft, "snapshots", "*", "state.bin"))
		require.NoError(t, err)
		state, err := os.Stat(states[0])
		require.NoError(t, err)
		time.Sleep(10 * time.Second)
		last := leader(all).value("narad_raft_last_log_index")
		m.shows(map[string]float64{
			"raft_state": 1, `raft_state{state="follower"}`: 1, "raft_term": float64(m.node.Term()), "raft_voters": 3, "raft_nonvoters": 0,
			"raft_commit_index": last, "raft_applied_index": last, "metastore_snapshot_bytes": float64(state.Size()), "member_heartbeat_failures": 0,
		})
		for _, series := range []string{`cluster_rpc_requests_total{op="Heartbeat",outcome="ok"}`, "metastore_applied_index", "metastore_fsm_bytes", "boot_duration_seconds"} {
			require.Positive(t, m.value("narad_"+series), series)
		}
		require.NoError(t, os.RemoveAll(filepath.Join(m.raft, "snapshots")))
		require.NoError(t, os.WriteFile(filepath.Join(m.raft, "snapshots"), nil, 0o600))
		require.Error(t, m.node.Snapshot())
		m.shows(map[string]float64{"metastore_snapshot_failures_total": 1})

		from.disk.SetCapacity(1)
		require.NoError(t, from.node.Move(t.Context(), "logs", 1, from.name))
		time.Sleep(time.Second)
		from.shows(map[string]float64{"moves_inflight": 1, "moves_total": 0})
		time.Sleep(move.GiveUpAfter + 15*time.Second)
		from.shows(map[string]float64{`moves_total{outcome="failed"}`: 1})
		from.disk.SetCapacity(0)

		for _, gone := range others(all, m) {
			gone.kill(false)
		}
		alone := time.Now()
		time.Sleep(time.Minute)
		require.InDelta(t, 12, m.value("narad_member_heartbeat_failures"), 2)
		require.InDelta(t, alone.Unix(), m.value("narad_member_heartbeat_last_success_timestamp_seconds"), 6)
		require.InDelta(t, 60, m.value("narad_raft_last_contact_seconds"), 3)
	})
}
