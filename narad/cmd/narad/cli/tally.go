package cli

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"sync"
	"time"

	"narad.example/narad/client"
	"narad.example/narad/sleep"
)

// tally counts the requests of one kind, with their times in steps of 1 %.
type tally struct {
	mu               sync.Mutex
	records, bytes   int64
	requests, failed int64
	times            map[int]int64
	slowest          time.Duration
	ended            time.Time
	last             error
}

const step = 1.01

// request does one request and counts it, unless ctx ended it. After an error it pauses; one that another try would not change is returned.
func (t *tally) request(ctx context.Context, do func(context.Context) (records, bytes int, err error)) (records int, final error) {
	began := time.Now()
	limited, cancel := context.WithTimeout(ctx, patience)
	records, bytes, err := do(limited)
	cancel()
	if err != nil {
		if ctx.Err() != nil {
			return 0, nil // the bench was ended, the request did not fail
		}
		return 0, t.fail(ctx, err)
	}
	if records == 0 {
		return 0, nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	now := time.Now()
	took := now.Sub(began)
	if t.times == nil {
		t.times = map[int]int64{}
	}
	t.times[int(math.Ceil(math.Log(float64(max(took, 1)))/math.Log(step)))]++
	t.requests, t.records, t.bytes, t.slowest = t.requests+1, t.records+int64(records), t.bytes+int64(bytes), max(t.slowest, took)
	t.ended = now
	return records, nil
}

func (t *tally) fail(ctx context.Context, err error) error {
	t.mu.Lock()
	t.failed, t.last = t.failed+1, err
	t.mu.Unlock()
	pause := errorPause
	var refused *client.Error
	if errors.As(err, &refused) {
		pause = max(pause, refused.RetryAfter)
	}
	sleep.For(ctx, pause) // the caller sees the end too
	_, final := askAgain(err)
	return final
}

// end is when what is counted came to its end; a request after it moves it on.
func (t *tally) end() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.ended = time.Now()
}

func (t *tally) count() (records, failed int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.records, t.failed
}

// within is the time in which a share of the requests was answered, up to 1 % more than it was.
func (t *tally) within(share float64) time.Duration {
	left := int64(math.Ceil(share * float64(t.requests)))
	for _, k := range slices.Sorted(maps.Keys(t.times)) {
		if left -= t.times[k]; left <= 0 {
			return min(time.Duration(math.Pow(step, float64(k))), t.slowest)
		}
	}
	return 0
}

// row is what was counted since began.
func (t *tally) row(name string, began time.Time) []any {
	seconds, last := max(t.ended.Sub(began).Seconds(), 1e-9), "-"
	if t.last != nil {
		last = t.last.Error()
	}
	short := func(d time.Duration) time.Duration { return d.Round(10 * time.Microsecond) }
	return []any{
		name, t.records, fmt.Sprintf("%.0f", float64(t.records)/seconds), fmt.Sprintf("%.1f", float64(t.bytes)/1e6/seconds),
		short(t.within(0.5)), short(t.within(0.95)), short(t.within(0.99)), short(t.slowest), t.failed, last,
	}
}
