package compare

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"narad.example/narad/client"
	"narad.example/narad/sleep"
	"narad.example/narad/wire"
)

const (
	rangeRecords = 64               // that one reader takes at a time
	patience     = time.Minute      // with a side that fails, as it does while a node restarts or a partition moves
	requestLimit = 20 * time.Second // of one request
)

// side is the parent or the child.
type side struct {
	cluster     Cluster
	name, topic string // name is for messages
	id          string

	next, end map[int]int64 // by partition: what is left to read
	owed      map[int]int64 // by partition: where the parent ended at the start; nil for the child

	read, total, expired atomic.Int64

	mu      sync.Mutex // guards what follows while the side is read
	scratch scratch
	rows    *sorter
	records int64 // in rows, the newer ones aside
}

// newSide starts at the given offsets, and at 0 in further partitions.
func newSide(c Cluster, role string, t *wire.Topic, start []int64) *side {
	s := &side{cluster: c, name: role + " " + t.Name, topic: t.Name, id: t.ID, next: map[int]int64{}, end: map[int]int64{}}
	for p, offset := range start {
		s.next[p], s.end[p] = offset, offset
	}
	s.rows = s.scratch.newSorter()
	return s
}

// describe fails unless the topic is still the same and all its partitions answer.
func (s *side) describe(ctx context.Context) (d wire.TopicDetail, err error) {
	err = retry(ctx, func(ctx context.Context) (err error) {
		if d, err = s.cluster.Topic(ctx, s.topic, nil); err == nil && d.Partial {
			return errors.New("the owner of a partition does not answer")
		}
		return err
	})
	switch {
	case err != nil:
		return d, fmt.Errorf("describe the %s: %w", s.name, err)
	case d.ID != s.id:
		return d, fmt.Errorf("the %s was deleted and created again during the comparison", s.name)
	}
	return d, nil
}

// extend moves the end of what is to be read to the high watermarks.
func (s *side) extend(ctx context.Context) error {
	d, err := s.describe(ctx)
	if err != nil {
		return err
	}
	for _, stats := range d.PartitionStats {
		p := stats.Index
		next := max(s.next[p], stats.OldestOffset)
		end := max(next, s.end[p], stats.HighWatermark)
		s.expired.Add(next - s.next[p])
		s.total.Add(end - next - (s.end[p] - s.next[p]))
		s.next[p], s.end[p] = next, end
	}
	return nil
}

// readAll reads what is left, the partitions in turn: that spreads the load over their owners, and takes first what expires first.
func (s *side) readAll(ctx context.Context, readers int) error {
	g, reading := errgroup.WithContext(ctx)
	g.SetLimit(readers)
	for more := true; more && reading.Err() == nil; {
		more = false
		for p, end := range s.end {
			if from, to := s.next[p], min(s.next[p]+rangeRecords, end); from < to {
				s.next[p], more = to, true
				g.Go(func() error { return s.readRange(reading, p, from, to) })
			}
		}
	}
	if err := g.Wait(); err != nil {
		return err
	}
	_, err := s.describe(ctx) // a replay does not say of which incarnation it is
	return cmp.Or(err, ctx.Err())
}

func (s *side) readRange(ctx context.Context, partition int, from, to int64) error {
	rows := make([]row, 0, to-from)
	for offset := from; offset < to; offset++ {
		r, err := s.record(ctx, partition, offset)
		switch s.read.Add(1); {
		case statusOf(err) == http.StatusGone:
			s.expired.Add(1)
		case err != nil:
			return fmt.Errorf("read the %s, partition %d, offset %d: %w", s.name, partition, offset, err)
		default:
			rows = append(rows, r)
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, r := range rows {
		if s.owed != nil && r.at.offset() >= s.owed[partition] {
			r.at |= newer
		} else {
			s.records++
		}
		s.rows.add(r)
	}
	return s.scratch.err
}

// record reads one record. Text is decoded first, since releases may escape it differently.
func (s *side) record(ctx context.Context, partition int, offset int64) (row, error) {
	var m *wire.Message
	err := retry(ctx, func(ctx context.Context) (err error) {
		if m, err = s.cluster.Replay(ctx, s.topic, partition, offset); err == nil && (m == nil || m.Offset != offset || len(m.Payload) == 0) {
			return errors.New("the record is below the high watermark, but the answer does not have it")
		}
		return err
	})
	if err != nil {
		return row{}, err
	}
	key, keyErr := client.Key(m)
	payload, err := client.Payload(m, false)
	ofKey, ofPayload := sha256.Sum256(key), sha256.Sum256(payload)
	sum := sha256.Sum256(slices.Concat(ofKey[:], ofPayload[:], m.Payload[:1])) // the first byte tells "1" from 1
	r := row{sum: [2]uint64{binary.BigEndian.Uint64(sum[:]), binary.BigEndian.Uint64(sum[8:])}, at: positionOf(partition, offset)}
	if len(key) > 0 {
		r.group = max(1, binary.BigEndian.Uint64(ofKey[:]))
	}
	return r, errors.Join(keyErr, err)
}

// retry repeats a request that may go better the next time.
func retry(ctx context.Context, do func(context.Context) error) error {
	began := time.Now()
	for pause := 50 * time.Millisecond; ; pause = min(2*pause, 2*time.Second) {
		one, cancel := context.WithTimeout(ctx, requestLimit)
		err := do(one)
		cancel()
		status := statusOf(err)
		passing := status == 0 || status == http.StatusTooManyRequests || status == http.StatusMisdirectedRequest || status >= http.StatusInternalServerError
		if err == nil || !passing || time.Since(began) > patience {
			return err
		}
		if !sleep.For(ctx, pause) {
			return ctx.Err()
		}
	}
}

// statusOf is 0 unless the error is an answer.
func statusOf(err error) int {
	if refusal, ok := errors.AsType[*client.Error](err); ok {
		return refusal.Status
	}
	return 0
}
