package move

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"path/filepath"
	"time"

	"narad.example/narad/meta"
	"narad.example/narad/partition"
	"narad.example/narad/sleep"
	"narad.example/narad/vfs"
	"narad.example/narad/wire"
)

var (
	errOver    = errors.New("the move has ended")                  // flipped, aborted, or another one
	errLost    = errors.New("another attempt of the move began")   // begin again with a new claim
	errScratch = errors.New("the copy does not fit the source")    // begin again, with nothing
	errLonger  = errors.New("the source has more than was copied") // copy on
)

// incoming is the work of a target at one move, in one process.
type incoming struct {
	m    *Moves
	at   place
	id   string // of the move
	from string // the source

	attempt string
	clean   bool                 // what lies here was copied by this process, in this move
	part    *partition.Partition // nil until clean
	token   string               // of the freeze
	found   int64                // the source's high watermark when the copy began
	files   []file               // the newest that the source has sent
	best    int64                // the highest offset that the copy has reached, also before it was begun anew
	stuck   time.Time            // since when it got no higher, without the leader being why; zero when that is not so
}

// receive works on a move until it is over or ctx ends.
func (m *Moves) receive(ctx context.Context, at place, id string) {
	log := m.o.Logger.With(slog.String("topic_id", at.topicID), slog.Int("partition", at.partition))
	defer m.release(at)
	in := &incoming{m: m, at: at, id: id}
	t, _ := m.o.State.TopicByID(at.topicID)
	in.show(func(w *wire.MoveWorker) {
		w.Topic, w.Partition, w.Source, w.Target = t.Name, at.partition, t.NodeOf(at.partition), m.o.NodeID
		w.StartedAt, w.Phase = time.Now().UTC().Format(time.RFC3339), phaseStarting
	})
	began, outcome := time.Now(), Aborted
	m.o.Observer.Began()
	defer func() { m.o.Observer.Ended(outcome, time.Since(began)) }()
	for failed, wait := false, retryAfter; ctx.Err() == nil; wait = min(2*wait, maxRetry) {
		in.show(func(w *wire.MoveWorker) { w.Attempts++ })
		err := m.hold(ctx, at)
		if err == nil {
			err = in.attemptOnce(ctx)
		}
		mine := err == nil || in.mine() // the change may be here before the answer to it, which ends this worker
		if mine || errors.Is(err, errOver) {
			if mine {
				outcome = Completed
				log.Info("a partition has moved here", slog.String("from", in.from))
			}
			return
		}
		if !failed && ctx.Err() == nil {
			log.Warn("a move of a partition to this node begins again", slog.Any("error", err))
		}
		failed = true
		in.show(func(w *wire.MoveWorker) { w.LastError, w.Blocked = err.Error(), blockedRetrying })
		end := meta.EndMove{TopicID: at.topicID, Partition: at.partition, MoveID: id}
		if ctx.Err() == nil && in.hopeless() && (in.propose(ctx, end) == nil || ctx.Err() != nil) { // this change too may be here before its answer
			outcome = Failed
			log.Error("a move of a partition to this node is given up: it made no progress", slog.String("from", in.from), slog.Any("error", err))
			return
		}
		sleep.For(ctx, wait)
	}
	if in.mine() { // the change came during the pause
		outcome = Completed
	}
}

// hopeless tells whether nothing came of the move for GiveUpAfter, though the leader was there each time.
func (in *incoming) hopeless() bool { return !in.stuck.IsZero() && time.Since(in.stuck) >= GiveUpAfter }

// attemptOnce claims the move and takes it to its end, nil when the partition is this node's.
func (in *incoming) attemptOnce(ctx context.Context) error {
	if err := in.claim(ctx); err != nil {
		in.stuck = time.Time{}
		return err
	}
	if in.stuck.IsZero() {
		in.stuck = time.Now()
	}
	in.reach(ctx, Claimed)
	err := in.fill(ctx)
	if err != nil && in.token != "" {
		// The source need not stay sealed until the next attempt. If this fails, it withdraws the attempt itself.
		_ = in.propose(ctx, meta.ClaimMove{TopicID: in.at.topicID, Partition: in.at.partition, MoveID: in.id, Was: in.attempt})
	}
	if errors.Is(err, errScratch) {
		in.clean = false // deleted behind the next claim, which no flip of this attempt can pass
	}
	return err
}

// claim makes a fresh attempt the only one that may flip.
func (in *incoming) claim(ctx context.Context) error {
	mv, err := in.look(ctx)
	if err != nil {
		return err
	}
	fresh := meta.NewID()
	err = in.propose(ctx, meta.ClaimMove{TopicID: in.at.topicID, Partition: in.at.partition, MoveID: in.id, Was: mv.Attempt, Attempt: fresh})
	if err != nil {
		if mv, now := in.look(ctx); now != nil || mv.Attempt != fresh { // an unknown outcome counts when it is seen
			return errors.Join(now, err)
		}
	}
	in.attempt, in.token = fresh, ""
	return nil
}

func (in *incoming) propose(ctx context.Context, e meta.Entry) error {
	ctx, cancel := context.WithTimeout(ctx, proposeWait)
	defer cancel()
	_, err := in.m.o.Leader.Propose(ctx, e)
	return err
}

// look asks the leader, and returns the move. errOver says that there is none; nil as owner is told apart by mine.
func (in *incoming) look(ctx context.Context) (meta.Move, error) {
	if err := in.m.o.Leader.Current(ctx); err != nil {
		return meta.Move{}, err
	}
	t, ok := in.m.o.State.TopicByID(in.at.topicID)
	mv, moves := t.Move(in.at.partition)
	if !ok || !moves || mv.ID != in.id || mv.To != in.m.o.NodeID {
		return meta.Move{}, errOver
	}
	in.from = t.NodeOf(in.at.partition)
	return mv, nil
}

// fill does the steps from the copy to the flip.
func (in *incoming) fill(ctx context.Context) error {
	if !in.clean {
		if err := in.begin(ctx); err != nil {
			return err
		}
	}
	in.reach(ctx, Cleaned)
	for {
		err := in.finish(ctx)
		void := problemClass(err) == classVoid
		if !void && !errors.Is(err, errLonger) {
			return err
		}
		in.token = ""
		if !sleep.For(ctx, retryAfter) { // the source thawed and took records: the copy goes on
			return ctx.Err()
		}
	}
}

// begin deletes what lies here and opens an empty draft at the source's oldest offset.
func (in *incoming) begin(ctx context.Context) error {
	b, _, err := in.read(ctx, -1, 0, nil)
	if err == nil && in.part != nil && in.part.HighWatermark() > b.High {
		err = in.setAside()
	}
	if err != nil {
		return err
	}
	if err = in.m.o.Store.Remove(in.at.topicID, in.at.partition); err != nil {
		return err
	}
	in.part, err = in.m.o.Store.OpenDraft(in.at.topicID, in.at.partition, b.Oldest)
	in.clean, in.found = err == nil, b.High
	return err
}

// finish makes the copy complete and has the source hand the partition over, or takes it from one that has died.
func (in *incoming) finish(ctx context.Context) error {
	seal, err := in.complete(ctx)
	if err != nil {
		return err
	}
	in.files = seal.Files
	in.reach(ctx, Copied)
	if err = in.handOver(ctx); err != nil && seal.Sealed {
		err = in.takeOver(ctx, err)
	}
	if err != nil {
		return err
	}
	return in.flip(ctx)
}

// complete copies, seals the source, and has every record of it on the disk here. The bulk of a partition that takes records is settled before the
// seal, so that its commits wait for the sync of the rest alone; a quiet one is sealed as early as can be.
func (in *incoming) complete(ctx context.Context) (seal freezeAnswer, err error) {
	if err = in.copy(ctx); err != nil {
		return seal, err
	}
	if in.part.HighWatermark() > in.found {
		if err = in.part.Settle(ctx); err != nil {
			return seal, in.spoilt(err)
		}
	}
	in.token = meta.NewID()
	q := in.ask()
	q.Seal = true
	if err = in.call(ctx, OpFreeze, q, freezeWait, &seal); err != nil {
		return seal, err
	}
	if err = in.drain(ctx, seal.High); err != nil {
		return seal, err
	}
	if err = in.part.Settle(ctx); err != nil {
		return seal, in.spoilt(err)
	}
	return seal, nil
}

// drain copies what is left below the high watermark of a source that takes no commits.
func (in *incoming) drain(ctx context.Context, high int64) (err error) {
	if in.part.HighWatermark() != high {
		err = in.copy(ctx)
	}
	if err == nil && in.part.HighWatermark() < high {
		return errLonger
	}
	return err
}

// handOver freezes the source, takes its files over and fences it.
func (in *incoming) handOver(ctx context.Context) error {
	var b freezeAnswer
	if err := in.call(ctx, OpFreeze, in.ask(), freezeWait, &b); err != nil {
		return err
	}
	in.files = b.Files
	in.reach(ctx, Frozen)
	if err := in.drain(ctx, b.High); err != nil { // an older source, which does not seal, may have thawed in between
		return err
	}
	in.reach(ctx, Drained)
	var a filesAnswer
	if err := in.call(ctx, OpFiles, in.ask(), callWait, &a); err != nil {
		return err
	}
	in.files = a.Files
	if err := in.install(); err != nil {
		return err
	}
	in.reach(ctx, Filed)
	if err := in.call(ctx, OpFence, in.ask(), callWait, &b); err != nil {
		return err
	}
	if b.High != in.part.HighWatermark() {
		return errLonger
	}
	in.reach(ctx, Fenced)
	return nil
}

// spoilt marks the error of a copy that no later step can use.
func (in *incoming) spoilt(err error) error {
	if in.part.Failed() != nil || errors.Is(err, partition.ErrClosed) || errors.Is(err, partition.ErrGap) {
		return errors.Join(errScratch, err)
	}
	return err
}

// install puts the source's consumer state and cursor files beside the copy, and nothing else of their kind.
func (in *incoming) install() error {
	dir, disk := in.part.Dir(), in.m.o.FS
	old, err := disk.ReadDir(dir)
	if err != nil {
		return fmt.Errorf("list the copy: %w", err)
	}
	for _, e := range old {
		if !travels(e.Name()) {
			continue
		}
		if err = disk.Remove(filepath.Join(dir, e.Name())); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("take an old file away: %w", err)
		}
	}
	for _, f := range in.files {
		if !travels(f.Name) {
			continue
		}
		if err = vfs.WriteFile(disk, filepath.Join(dir, f.Name), f.Data, 0o600); err != nil {
			return fmt.Errorf("install a file: %w", err)
		}
	}
	return disk.SyncDir(dir)
}

// flip makes this node the owner. An unknown outcome is resolved with the leader (DESIGN.md, Steps of the target).
func (in *incoming) flip(ctx context.Context) error {
	for ctx.Err() == nil {
		err := in.propose(ctx, meta.FlipMove{
			TopicID: in.at.topicID, Partition: in.at.partition, MoveID: in.id, Attempt: in.attempt, From: in.from,
		})
		in.reach(ctx, Proposed)
		if err == nil {
			return nil
		}
		mv, now := in.look(ctx)
		switch {
		case errors.Is(now, errOver) && in.mine():
			return nil
		case errors.Is(now, errOver):
			return now
		case now == nil && mv.Attempt != in.attempt:
			return errLost
		}
		sleep.For(ctx, retryAfter)
	}
	return ctx.Err()
}

// mine tells whether this node owns the partition by its replica.
func (in *incoming) mine() bool {
	t, ok := in.m.o.State.TopicByID(in.at.topicID)
	return ok && t.NodeOf(in.at.partition) == in.m.o.NodeID
}

// ask is a question to the source.
func (in *incoming) ask() ask {
	return ask{TopicID: in.at.topicID, Partition: in.at.partition, Attempt: in.attempt, Applied: in.m.o.State.Applied(), Token: in.token}
}

// read is one call of MoveRead. The records lie in room where that is large enough.
func (in *incoming) read(ctx context.Context, from int64, records int, room []byte) (bounds, partition.Stored, error) {
	q := in.ask()
	q.From, q.Records = from, records
	body, err := json.Marshal(q)
	if err != nil {
		return bounds{}, partition.Stored{}, err
	}
	raw, err := in.m.o.Caller.Call(ctx, in.from, OpRead, body, room, callWait)
	if err != nil {
		return bounds{}, partition.Stored{}, err
	}
	return decodeRead(raw, from)
}

func (in *incoming) call(ctx context.Context, op string, q ask, limit time.Duration, answer any) error {
	body, err := json.Marshal(q)
	if err != nil {
		return err
	}
	raw, err := in.m.o.Caller.Call(ctx, in.from, op, body, nil, limit)
	if err != nil {
		return err
	}
	if err = json.Unmarshal(raw, answer); err != nil {
		return fmt.Errorf("the source's answer to %s does not decode: %w", op, err)
	}
	return nil
}

// problemClass is the class of a refusal, empty for none.
func problemClass(err error) string {
	var p *wire.Problem
	if !errors.As(err, &p) {
		return ""
	}
	class, _ := p.Fields["class"].(string)
	return class
}
