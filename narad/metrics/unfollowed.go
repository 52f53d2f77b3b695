package metrics

import "github.com/prometheus/client_golang/prometheus"

// unfollowed are the fields of Broker for programs that use a Set without a catalog. Set.Follow takes them off the page: a node counts in Topics,
// Calls and Queue.
type unfollowed struct {
	BytesProduced, Consumed, BytesConsumed, Extended, Nacked, ConsumeEmpty, ConsumerDropped prometheus.Counter

	Produced, ProduceRejections, HTTPRequests *prometheus.CounterVec
	ConsumeWait, HTTPSeconds, FsyncSeconds    *prometheus.HistogramVec
	InFlight, AckedAhead, OldestUnconsumed    *prometheus.GaugeVec
}

func newUnfollowed(f *factory) unfollowed {
	return unfollowed{
		BytesProduced: f.one("bytes_produced_total", ""), Consumed: f.one("messages_consumed_total", ""), BytesConsumed: f.one("bytes_consumed_total", ""),
		Extended: f.one("ack_extended_total", ""), Nacked: f.one("nack_total", ""), ConsumeEmpty: f.one("consume_empty_total", ""),
		ConsumerDropped:   f.one("consumer_dropped_messages", ""),
		Produced:          f.counter("messages_produced_total", "", "topic", "partition"),
		ProduceRejections: f.counter("produce_rejections_total", "", "topic", "reason"),
		HTTPRequests:      f.counter("http_requests_total", "", "route", "method", "status"),
		ConsumeWait:       f.histograms("consume_wait_seconds", "", "topic", "outcome"),
		HTTPSeconds:       f.histograms("http_request_duration_seconds", "", "route", "method"),
		FsyncSeconds:      f.histograms("storage_fsync_duration_seconds", "", "topic", "partition"),
		InFlight:          f.read("inflight_size", ""), AckedAhead: f.read("acked_ahead_size", ""),
		OldestUnconsumed: f.read("oldest_unconsumed_message_age_seconds", ""),
	}
}
