package metrics

// addUnfollowed makes the series of a Set that follows no catalog.
func (b *Broker) addUnfollowed(f *factory) {
	b.BytesProduced = f.one("bytes_produced_total", "")
	b.Consumed = f.one("messages_consumed_total", "")
	b.BytesConsumed = f.one("bytes_consumed_total", "")
	b.Extended = f.one("ack_extended_total", "")
	b.Nacked = f.one("nack_total", "")
	b.ConsumeEmpty = f.one("consume_empty_total", "")
	b.ConsumerDropped = f.one("consumer_dropped_messages", "")
	b.Produced = f.counter("messages_produced_total", "", "topic", "partition")
	b.ProduceRejections = f.counter("produce_rejections_total", "", "topic", "reason")
	b.HTTPRequests = f.counter("http_requests_total", "", "route", "method", "status")
	b.ConsumeWait = f.histograms("consume_wait_seconds", "", "topic", "outcome")
	b.HTTPSeconds = f.histograms("http_request_duration_seconds", "", "route", "method")
	b.FsyncSeconds = f.histograms("storage_fsync_duration_seconds", "", "topic", "partition")
	b.InFlight = f.read("inflight_size", "")
	b.AckedAhead = f.read("acked_ahead_size", "")
	b.OldestUnconsumed = f.read("oldest_unconsumed_message_age_seconds", "")
}
