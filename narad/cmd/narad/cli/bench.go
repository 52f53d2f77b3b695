package cli

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"

	"narad.example/narad/client"
	"narad.example/narad/wire"
)

const (
	patience    = 30 * time.Second       // for one request of a bench; longer is an error
	errorPause  = 100 * time.Millisecond // of a client whose request failed
	consumeWait = time.Second            // for records of a bench
	maxLeases   = 100                    // records in a batch consume
	maxPayloads = 11 << 20               // of a request; base64 makes it 15 of the 16 MiB that a batch may have
)

// load is one `narad bench`: clients that send their next request when the last one was answered.
type load struct {
	topic                string
	size, clients, batch int
	count                int64
	span                 time.Duration
	consume, create      bool

	client             *client.Client
	tried              atomic.Int64 // records
	produced, consumed tally
}

func benchCommand(g *Global) *cobra.Command {
	var l load
	cmd := &cobra.Command{
		Use: "bench TOPIC", Short: "Measure how fast a topic takes records, and with --consume gives them back", Args: cobra.ExactArgs(1),
		Long: "Store random records in a topic and print records a second, MB of payload a second, errors, and how long a request took: half, 95 and 99 of\n" +
			"100, the slowest. The records stay in the topic for its consumers. With --consume they are consumed and acked at the same time, and so is\n" +
			"all else that the topic has; a consume's time has the wait for records and the ack in it. Ctrl-C ends it with what was measured.",
	}
	f := cmd.Flags()
	f.IntVar(&l.size, "size", 1024, "bytes of a record")
	f.IntVar(&l.clients, "workers", 8, "requests at once")
	alias(f, "workers", "clients")
	f.IntVar(&l.batch, "batch", 100, "records in a request, at most 1000; a consume takes at most 100")
	f.DurationVar(&l.span, "for", 10*time.Second, "how long to produce")
	f.Int64Var(&l.count, "count", 0, "produce so many records, for as long as it takes unless --for is there too")
	f.BoolVar(&l.consume, "consume", false, "consume and ack too: records that others wait for are lost to them")
	f.BoolVar(&l.create, "create", false, "make the topic, which must not exist, and delete it at the end")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if l.size < 1 || l.size > wire.MaxPayload || l.clients < 1 || l.batch < 1 || l.batch > wire.MaxMessages || l.count < 0 || l.span <= 0 {
			return errors.New("--size is 1 to 1048576, --batch 1 to 1000, --workers and --for are above 0")
		}
		if l.batch*l.size > maxPayloads {
			return errors.New("a request takes at most 11 MiB of payload: lower --batch")
		}
		if l.count > 0 && !f.Changed("for") {
			l.span = 1<<63 - 1
		}
		if g.HTTP == nil {
			t := client.NewTransport()
			t.MaxIdleConns, t.MaxIdleConnsPerHost = 0, 2*l.clients // Go's default keeps two, and each other request would dial
			g.HTTP = &http.Client{Transport: t}
		}
		c, err := g.connect(cmd)
		if err != nil {
			return err
		}
		l.topic, l.client = args[0], c
		return l.run(cmd)
	}
	return cmd
}

func (l *load) run(cmd *cobra.Command) (err error) {
	ctx := cmd.Context()
	if !l.create {
		if _, err = l.client.Topic(ctx, l.topic, nil); err != nil {
			return err
		}
	} else {
		if _, err = l.client.CreateTopic(ctx, wire.CreateTopic{Name: l.topic}); err != nil {
			return err
		}
		defer func() {
			last, cancel := context.WithTimeout(context.WithoutCancel(ctx), patience)
			defer cancel()
			if gone := l.client.DeleteTopic(last, l.topic, false); gone != nil {
				err = errors.Join(err, fmt.Errorf("the topic %s is still there: %w", l.topic, gone))
			}
		}()
	}
	began := time.Now()
	watch, stop := context.WithCancel(ctx)
	var shown sync.WaitGroup
	shown.Go(func() { l.progress(watch, cmd) })
	err = l.work(ctx)
	stop()
	shown.Wait()
	if err == nil && l.produced.records == 0 {
		err = l.produced.last
	}
	return errors.Join(l.print(cmd, began), err)
}

// progress says every second what the last one brought.
func (l *load) progress(ctx context.Context, cmd *cobra.Command) {
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	var in, out int64
	for n := 1; ; n++ {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
		produced, failed := l.produced.count()
		line := fmt.Sprintf("%ds: %d records produced", n, produced-in)
		in = produced
		if l.consume {
			consumed, more := l.consumed.count()
			line, failed = line+fmt.Sprintf(", %d consumed", consumed-out), failed+more
			out = consumed
		}
		cmd.PrintErrf("%s, %d errors so far\n", line, failed)
	}
}

func (l *load) print(cmd *cobra.Command, began time.Time) error {
	return table(cmd, "\tRECORDS\tRECORDS/S\tMB/S\tP50\tP95\tP99\tMAX\tERRORS\tLAST ERROR", func(add func(...any)) {
		add(l.produced.row("produce", began)...)
		if l.consume {
			add(l.consumed.row("consume", began)...)
		}
	})
}

// work returns when all is produced and, with --consume, consumed, or with the first refusal that another try would not change.
func (l *load) work(ctx context.Context) error {
	all, ctx := errgroup.WithContext(ctx)
	more, stop := context.WithTimeout(ctx, l.span) // a request that is on the wire when the time is over is waited for, else slow ones would not count
	defer stop()
	var producers sync.WaitGroup
	producers.Add(l.clients)
	for i := range l.clients {
		all.Go(func() error {
			defer producers.Done()
			return l.produce(ctx, more, byte(i))
		})
	}
	drained := make(chan struct{})
	all.Go(func() error {
		producers.Wait()
		l.produced.end()
		l.consumed.end()
		close(drained)
		return nil
	})
	for range l.clients {
		if l.consume {
			all.Go(func() error { return l.take(ctx, drained) })
		}
	}
	return all.Wait()
}

func (l *load) produce(ctx, more context.Context, seed byte) error {
	random := rand.NewChaCha8([32]byte{seed})
	payloads := make([]byte, l.batch*l.size)
	for more.Err() == nil {
		n := l.batch
		if after := l.tried.Add(int64(n)); l.count > 0 && after > l.count {
			n -= int(min(after-l.count, int64(n)))
		}
		if n == 0 {
			return nil
		}
		_, _ = random.Read(payloads) // never fails
		recs := make([]wire.NewRecord, n)
		for i := range recs {
			recs[i] = wire.NewRecord{Payload: payloads[i*l.size : (i+1)*l.size], Partition: -1}
		}
		_, err := l.produced.request(ctx, func(ctx context.Context) (int, int, error) {
			if l.batch == 1 {
				return 1, l.size, l.client.Produce(ctx, l.topic, recs[0].Payload, client.ProduceOptions{})
			}
			return n, n * l.size, l.client.ProduceBatch(ctx, l.topic, "", recs)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// take consumes and acks until, once nothing more is produced, there are no records or as many came as were produced.
func (l *load) take(ctx context.Context, drained <-chan struct{}) error {
	for ctx.Err() == nil {
		last := false
		select {
		case <-drained:
			last = true
		default:
		}
		produced, _ := l.produced.count()
		if consumed, _ := l.consumed.count(); last && consumed >= produced {
			return nil
		}
		n, err := l.consumed.request(ctx, func(ctx context.Context) (n, size int, err error) {
			const perUser = 1024 // records that a node lets one user wait for by default
			most := min(l.batch, maxLeases, max(1, perUser/l.clients))
			ms, err := l.client.ConsumeBatch(ctx, l.topic, most, client.ConsumeOptions{Wait: consumeWait})
			if err != nil || len(ms) == 0 {
				return 0, 0, err
			}
			handles := make([]string, len(ms))
			for i := range ms {
				p, perr := client.Payload(&ms[i], false)
				if perr != nil {
					return 0, 0, perr
				}
				handles[i], size = ms[i].ReceiptHandle, size+len(p)
			}
			results, err := l.client.SettleBatch(ctx, l.topic, handles, client.Ack)
			for _, r := range results {
				if r.Error != "" {
					err = errors.New("ack: " + r.Error)
				}
			}
			return len(ms), size, err
		})
		if err != nil || last && n == 0 {
			return err
		}
	}
	return nil
}
