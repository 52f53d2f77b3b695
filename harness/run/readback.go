package run

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"narad.example/harness/cluster"
	"narad.example/harness/ledger"
	"narad.example/narad/wire"
)

// readers bounds the replays that are on the way at once. In virtual time a request takes no time, and one reader that goes forward is
// cheapest for the nodes, which find the next record where the last one ended.
const (
	readers        = 12
	readersVirtual = 1
)

func (o *Options) readers() int {
	if o.Virtual {
		return readersVirtual
	}
	return readers
}

// span is a piece of a partition's log.
type span struct {
	partition int
	from, to  int64
}

const spanRecords = 500

// readTopic replays a whole topic, partition by partition, from its oldest record to the high watermark that it had when the reading began.
// The records come in the order of partition and offset. The nodes are asked in turn, one span each.
func readTopic(ctx context.Context, nodes []cluster.Node, topic string, readers int) ([]ledger.Stored, error) {
	var detail wire.TopicDetail
	err := pastMoves(ctx, func() (err error) {
		if detail, err = nodes[0].Client().Topic(ctx, topic, nil); err == nil && detail.Partial {
			return errPartial
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	if len(detail.PartitionStats) < detail.Partitions {
		return nil, fmt.Errorf("%s shows %d of %d partitions", topic, len(detail.PartitionStats), detail.Partitions)
	}
	var spans []span
	for _, st := range detail.PartitionStats {
		if st.Status != "" && st.Status != "ok" {
			return nil, fmt.Errorf("%s/%d: %s", topic, st.Index, st.Status)
		}
		for from := st.OldestOffset; from < st.HighWatermark; from += spanRecords {
			spans = append(spans, span{st.Index, from, min(from+spanRecords, st.HighWatermark)})
		}
	}
	found := make([][]ledger.Stored, len(spans))
	reading, ctx := errgroup.WithContext(ctx) // one that fails ends the others: the topic cannot be read whole any more
	reading.SetLimit(readers)
	for i, s := range spans {
		reading.Go(func() (err error) {
			found[i], err = readSpan(ctx, nodes[i%len(nodes)], topic, s)
			return err
		})
	}
	err = reading.Wait()
	return slices.Concat(found...), err
}

var errPartial = errors.New("the owner of a partition did not answer")

// pastMoves asks again for some seconds while a partition is unavailable: a cluster evens out its members unasked, also while it is read.
func pastMoves(ctx context.Context, ask func() error) (err error) {
	began := time.Now()
	until(ctx, 100*time.Millisecond, func() bool {
		err = ask()
		away := errors.Is(err, errPartial) || answerOf(err, 0).Status == http.StatusServiceUnavailable
		return !away || time.Since(began) >= lookLimit
	})
	return err
}

func readSpan(ctx context.Context, n cluster.Node, topic string, s span) ([]ledger.Stored, error) {
	var out []ledger.Stored
	c := n.Client()
	for offset := s.from; offset < s.to; {
		var m *wire.Message
		err := pastMoves(ctx, func() (err error) {
			m, err = c.Replay(ctx, topic, s.partition, offset)
			return err
		})
		if err != nil {
			return out, fmt.Errorf("replay %d/%d: %w", s.partition, offset, err)
		}
		if m == nil {
			return out, fmt.Errorf("replay %d/%d: past the end, below the high watermark %d", s.partition, offset, s.to)
		}
		r, err := stored(topic, m)
		if err != nil {
			return out, fmt.Errorf("replay %d/%d: %w", s.partition, offset, err)
		}
		if r.Partition != s.partition || r.Offset < offset {
			return out, fmt.Errorf("replay %d/%d: answered %d/%d", s.partition, offset, r.Partition, r.Offset)
		}
		if r.Offset < s.to {
			out = append(out, r)
		}
		offset = r.Offset + 1
	}
	return out, nil
}

// stored brings one message into the ledger's form. It decodes by itself and not by the client's helpers, so that one mistake cannot hide on
// both sides.
func stored(topic string, m *wire.Message) (ledger.Stored, error) {
	payload, err := ledger.FromAnswer(m.Payload, m.PayloadEncoding)
	if err != nil {
		return ledger.Stored{}, err
	}
	key := []byte(m.Key)
	if m.KeyEncoding != "" {
		if key, err = base64.StdEncoding.DecodeString(m.Key); err != nil {
			return ledger.Stored{}, fmt.Errorf("key: %w", err)
		}
	}
	return ledger.Stored{
		Topic: topic, Partition: m.Partition, Offset: m.Offset, ID: ledger.IDOf(key, payload), Key: ledger.KeyText(key),
		Payload: ledger.Hash(payload), TimestampS: m.Timestamp,
	}, nil
}

// reader reads back what the nodes hold at the end, or wrote.
type reader struct {
	scene
	kept []ledger.Stored // records of parents that were read back during the run; only the goroutine of the steps uses it, and the end
}

// readBack replays the parents, and the target's topics where the target is real, and writes both files.
func (p *reader) readBack(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, readLimit)
	defer cancel()
	all, read := p.read(ctx, p.sources(), slices.Sorted(maps.Keys(p.s.Topics)))
	oldest := map[string][]int64{}
	for _, topic := range read {
		if detail, err := p.sources()[0].Client().Topic(ctx, topic, nil); err == nil && !detail.Partial {
			for _, st := range detail.PartitionStats {
				oldest[topic] = append(oldest[topic], st.OldestOffset)
			}
		}
	}
	p.check(ledger.Write(p.path(ledger.ParentName), p.withKept(all)))
	p.change(func(f *ledger.Facts) { f.Parents, f.Oldest = read, oldest })
	if p.s.Target.Fake != nil {
		return
	}
	var targets []string
	for _, t := range targetTopics(p.s) {
		targets = append(targets, t.name)
	}
	all, read = p.read(ctx, p.Nodes(cluster.Target), targets)
	p.check(ledger.Write(p.path(ledger.TargetName), all))
	p.change(func(f *ledger.Facts) { f.Targets = read })
}

// read reads topics and tells which of them it read whole.
func (p *reader) read(ctx context.Context, nodes []cluster.Node, topics []string) (all []ledger.Stored, whole []string) {
	for _, t := range topics {
		records, err := readTopic(ctx, nodes, t, p.o.readers())
		if err != nil {
			p.trouble("reading %s back: %s", t, firstWords(err.Error()))
		} else {
			whole = append(whole, t)
		}
		all = append(all, records...)
	}
	return all, whole
}

// keep reads a parent back during the run, for records that retention will have taken when it ends.
func (p *reader) keep(ctx context.Context, parent string) {
	records, err := readTopic(ctx, p.sources(), parent, p.o.readers())
	if err != nil {
		p.trouble("reading %s back on the way: %s", parent, firstWords(err.Error()))
		return
	}
	p.kept = append(p.kept, records...)
}

// markGone says that a parent was deleted, and with it what was kept of it.
func (p *reader) markGone(parent string) {
	for i := range p.kept {
		if r := &p.kept[i]; r.Topic == parent && r.Gone == 0 {
			r.Gone = p.now()
		}
	}
}

// withKept adds what was read on the way and is not in the log any more, in the order of topic, partition and offset.
func (p *reader) withKept(all []ledger.Stored) []ledger.Stored {
	if len(p.kept) == 0 {
		return all
	}
	all = append(all, p.kept...)
	slices.SortStableFunc(all, func(a, b ledger.Stored) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition), cmp.Compare(a.Offset, b.Offset))
	})
	return slices.CompactFunc(all, func(a, b ledger.Stored) bool {
		return a.Topic == b.Topic && a.Partition == b.Partition && a.Offset == b.Offset && a.ID == b.ID
	})
}
