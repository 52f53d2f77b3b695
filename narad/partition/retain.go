package partition

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"narad.example/narad/seglog"
)

// Retain deletes the segments whose newest record was committed longer ago than retention, and returns how many
// records went. 0 keeps all. The segment that is appended to is sealed first when it is due.
func (p *Partition) Retain(retention time.Duration) (dropped int64, err error) {
	if retention <= 0 {
		return 0, nil
	}
	p.retain.Lock()
	defer p.retain.Unlock()
	now, infos := p.now(), p.log.Segments()
	keep := infos[0].First
	var full error // of a disk without room for the next segment, which the older ones make
	for i, info := range infos {
		if info.Next == info.First {
			break
		}
		var what verdict
		if what, err = p.judge(info, now, retention); err != nil {
			return 0, fmt.Errorf("retain: %w", err)
		}
		if what == ahead {
			continue
		}
		if what == young {
			break
		}
		if i == len(infos)-1 {
			if full = p.log.Seal(context.Background()); full != nil && !errors.Is(full, seglog.ErrFull) {
				return 0, fmt.Errorf("retain: %w", full)
			}
		}
		if full == nil {
			keep = info.Next
		}
	}
	// A commit that came between reading the times and sealing is in the last segment too: look again before it goes.
	if last := infos[len(infos)-1]; keep == last.Next && keep > last.First {
		if keep, err = p.settled(last, now, retention); err != nil {
			return 0, fmt.Errorf("retain: %w", err)
		}
	}
	before, bytes := p.Oldest(), bytesUpTo(p.log.Segments(), keep)
	err = errors.Join(full, p.log.DropBefore(keep))
	if err != nil {
		err = fmt.Errorf("retain: %w", err)
	}
	if dropped = p.Oldest() - before; dropped > 0 {
		p.observe.Expired(dropped, bytes)
	}
	return dropped, err
}

// bytesUpTo sums the segments that begin below an offset.
func bytesUpTo(infos []seglog.SegmentInfo, offset int64) (bytes int64) {
	for _, info := range infos {
		if info.First < offset {
			bytes += info.Bytes
		}
	}
	return bytes
}

// settled returns what to keep once the segment that began at last.First is sealed.
func (p *Partition) settled(last seglog.SegmentInfo, now time.Time, retention time.Duration) (keep int64, err error) {
	for _, info := range p.log.Segments() {
		if info.First != last.First {
			continue
		}
		what, err := p.judge(info, now, retention)
		if err != nil {
			return 0, err
		}
		if what != due {
			return info.First, nil
		}
		return info.Next, nil
	}
	return last.First, nil
}

// verdict is what retention says of a segment.
type verdict int

const (
	young verdict = iota
	due
	ahead // its latest time is yet to come, so a clock that was ahead wrote it: the segment goes with the one behind it
)

// judge goes by the latest time in the segment, so that a clock that was behind for a moment takes no younger record away, and by how long ago this
// process appended to it, so that one that was ahead keeps it no longer. It reads each sealed segment once at most: a partition at rest stays so.
func (p *Partition) judge(info seglog.SegmentInfo, now time.Time, retention time.Duration) (verdict, error) {
	latest, err := p.log.Latest(info.First)
	if err != nil {
		return young, err
	}
	age := now.Sub(time.UnixMilli(latest))
	switch {
	case max(age, time.Since(info.Newest)) > retention:
		return due, nil
	case age < 0:
		return ahead, nil
	}
	return young, nil
}

// Size is how many segments there are and the bytes of their files. It opens none.
func (p *Partition) Size() (segments int, bytes int64) {
	infos := p.log.Segments()
	return len(infos), bytesUpTo(infos, math.MaxInt64)
}

// Stats describes a partition.
type Stats struct {
	Segments        int
	Oldest          int64
	Next            int64 // the offset after the last durable record
	HighWatermark   int64
	Bytes           int64 // of the segment files
	OldestSegmentAt int64 // when the oldest record was committed, in Unix seconds; 0 when there is none
}

// Stats describes the partition. It reads the commit time of the oldest record from the file; one that does not read
// leaves OldestSegmentAt at 0.
func (p *Partition) Stats() Stats {
	s := Stats{Oldest: p.Oldest(), Next: p.log.Next(), HighWatermark: p.HighWatermark()}
	s.Segments, s.Bytes = p.Size()
	if s.HighWatermark > s.Oldest {
		ms, err := p.CommitTime(s.Oldest)
		if err == nil {
			s.OldestSegmentAt = ms / 1000
		}
	}
	return s
}

// CommitTime is when the visible record at offset was committed, in Unix milliseconds. Errors are those of Read; an offset at
// the high watermark or above is an error too.
func (p *Partition) CommitTime(offset int64) (int64, error) {
	if offset >= p.HighWatermark() {
		return 0, fmt.Errorf("offset %d lies above the high watermark", offset)
	}
	ms, err := p.commitTime(offset)
	if errors.Is(err, seglog.ErrTrimmed) {
		return 0, &Trimmed{Oldest: p.Oldest()}
	}
	return ms, err
}
