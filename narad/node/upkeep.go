package node

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"path/filepath"
	"strconv"
	"time"

	"narad.example/narad/ask"
	"narad.example/narad/meta"
	"narad.example/narad/schema"
	"narad.example/narad/sleep"
)

// upkeep clears away what partitions and deleted topics leave.
type upkeep struct {
	*site
	owned   *owned
	here    *ask.Here
	schemas *schema.Validators
	gone    func(ctx context.Context, topicID string) (bool, error) // Node.Gone
}

// retain deletes segments that are older than their topic's retention, once a minute: time alone makes them old, so no watch
// could tell. After a minute in which the wall clock was set forward it waits a little: a clock that is wrong for a moment must not cost records.
// Partitions at rest have their turn every storage.cold_retention_walk_ms.
func (u *upkeep) retain(ctx context.Context) error {
	tick := time.NewTicker(retentionEvery)
	defer tick.Stop()
	coldEvery := (u.cfg.Storage.ColdRetentionWalkMS + retentionEvery.Milliseconds() - 1) / retentionEvery.Milliseconds() // rounds
	for round := int64(1); ; round++ {
		wall, began := u.wall().Round(0), time.Now()
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		if u.wall().Round(0).Sub(wall)-time.Since(began) > retentionEvery {
			if !sleep.For(ctx, clockDoubt) {
				return nil
			}
		}
		for t, p := range u.owned.all() {
			if t.RetentionMS > 0 {
				u.retainOne(t, p, coldEvery > 0 && round%coldEvery == 0)
			}
		}
	}
}

func (u *upkeep) retainOne(t *meta.Topic, p int, coldToo bool) {
	part, err := u.owned.open(t, p)
	if cold := err == nil && part.Resting(); err == nil && (coldToo || !cold) {
		var dropped int64
		dropped, err = part.Retain(time.Duration(t.RetentionMS) * time.Millisecond)
		if cold && dropped > 0 {
			u.metrics.Storage.ColdSwept.Inc()
		}
	}
	if err != nil {
		u.metrics.Broker.Errors.WithLabelValues("retention", "segment").Inc()
		u.log.Error("retention failed; tried again in a minute", slog.String("topic", t.Name), slog.Int("partition", p), slog.Any("error", err))
	}
}

// rest closes the files of partitions that were idle for so long. Only time makes a partition idle, so no watch could tell.
func (u *upkeep) rest(ctx context.Context, idle time.Duration) error {
	tick := time.NewTicker(min(idle/2, restEvery))
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		if _, err := u.owned.store.Rest(ctx, idle); err != nil && ctx.Err() == nil {
			u.metrics.Broker.Errors.WithLabelValues("storage", "idle").Inc()
			u.log.Warn("the files of an idle partition could not be closed", slog.Any("error", err))
		}
	}
}

// sweep deletes the data of topic incarnations that are gone, and forgets their schemas. Nothing goes before the replica is current and a barrier has
// passed, so that a stale replica destroys nothing.
func (u *upkeep) sweep(ctx context.Context) error {
	again := time.NewTimer(0)
	<-again.C
	defer again.Stop()
	for {
		changed := u.meta.Changed()
		u.schemas.Keep(func(topicID string) bool {
			t, ok := u.meta.TopicByID(topicID)
			return ok && len(t.Schemas) > 0
		})
		var due <-chan time.Time
		for _, id := range u.unknown() {
			gone, err := u.gone(ctx, id)
			if gone {
				err = u.drop(ctx, id)
			}
			if err == nil || ctx.Err() != nil {
				continue
			}
			if gone { // else nobody could tell: a node that has just started does not know its own topics yet
				u.log.Warn("data of a deleted topic stays for now; tried again in a minute",
					slog.String("topic_id", id), slog.Any("error", err))
			}
			again.Reset(sweepAgain)
			due = again.C
		}
		select {
		case <-ctx.Done():
			return nil
		case <-changed:
		case <-due:
		}
	}
}

// isTopicDir tells a topic's folder from what others put beside it, such as a copy or lost+found.
func isTopicDir(d fs.DirEntry) bool { return d.IsDir() && meta.IsID(d.Name()) }

// unknown lists the topic incarnations that have data here and no record.
func (u *upkeep) unknown() []string {
	dirs, err := u.o.FS.ReadDir(u.topicsDir())
	if err != nil {
		if !errors.Is(err, fs.ErrNotExist) {
			u.log.Error("the data folder cannot be listed", slog.Any("error", err))
		}
		return nil
	}
	var out []string
	for _, d := range dirs {
		if _, known := u.meta.TopicByID(d.Name()); isTopicDir(d) && !known {
			out = append(out, d.Name())
		}
	}
	return out
}

// drop deletes the data of a topic incarnation that is surely gone.
func (u *upkeep) drop(ctx context.Context, id string) error {
	// A cursor that still writes its position into a folder that goes would make it anew.
	for _, p := range u.partitionsIn(id) {
		err := u.here.Runner.Hold(ctx, id, p)
		defer u.here.Runner.Release(id, p)
		if err != nil {
			return err
		}
	}
	if err := u.here.Queues.Forget(id); err != nil {
		return err
	}
	return u.owned.store.Drop(id)
}

// partitionsIn lists the partitions of a topic incarnation that have files here.
func (u *upkeep) partitionsIn(id string) []int {
	dirs, err := u.o.FS.ReadDir(filepath.Join(u.topicsDir(), id))
	if err != nil {
		return nil // Drop meets the same error and returns it
	}
	var out []int
	for _, d := range dirs {
		if p, err := strconv.Atoi(d.Name()); err == nil {
			out = append(out, p)
		}
	}
	return out
}
