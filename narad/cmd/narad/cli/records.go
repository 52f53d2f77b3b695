package cli

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"narad.example/narad/client"
	"narad.example/narad/sleep"
	"narad.example/narad/wire"
)

// peekEvery is between two looks at a topic that has nothing new.
const peekEvery = 250 * time.Millisecond

var errNoRecord = errors.New("no record came in time")

// reading is one `narad sub` or `narad replay`.
type reading struct {
	partition, count int
	from, to         int64
	wait             time.Duration
	raw, quoted      bool

	cmd    *cobra.Command
	client *client.Client
	topic  string
	shown  int
}

// command adds the flags that both commands have.
func (r *reading) command(g *Global, cmd *cobra.Command, read func(ctx context.Context, args []string) error) {
	f := cmd.Flags()
	f.IntVar(&r.partition, "partition", -1, "only this partition")
	f.IntVarP(&r.count, "count", "n", 0, "stop after so many records; 0 goes on")
	f.BoolVar(&r.raw, "raw", false, "print the payloads alone, one to a line, which is the default unless the output is a terminal")
	f.BoolVar(&r.quoted, "quoted", false, "print text as JSON strings")
	cmd.RunE = g.run(func(cmd *cobra.Command, c *client.Client, args []string) error {
		if r.from < 0 || r.to < 0 || r.count < 0 {
			return errors.New("offsets and --count are at least 0")
		}
		if !f.Changed("raw") {
			r.raw = !g.terminal(cmd.OutOrStdout())
		}
		r.cmd, r.client, r.topic = cmd, c, args[0]
		return read(cmd.Context(), args[1:])
	})
}

func (r *reading) wantsMore() bool { return r.count == 0 || r.shown < r.count }

func subCommand(g *Global) *cobra.Command {
	var r reading
	cmd := &cobra.Command{Use: "sub TOPIC", Short: "Consume records and ack each once it is printed, or watch them with --peek", Args: cobra.ExactArgs(1)}
	f := cmd.Flags()
	f.DurationVar(&r.wait, "wait", 5*time.Second, "how long to wait for a record; with --count 0 it waits again and again")
	noAck := f.Bool("no-ack", false, "leave the leases to run out")
	peek := f.Bool("peek", false, "read from the present end without leases, so that consumers miss nothing")
	f.Int64Var(&r.from, "from", 0, "with --peek, begin at this offset")
	r.command(g, cmd, func(ctx context.Context, _ []string) (err error) {
		switch {
		case *peek:
			err = r.peek(ctx)
		case f.Changed("from"):
			return errors.New("--from needs --peek: a consumer cannot choose its offset")
		default:
			err = r.consume(ctx, !*noAck)
		}
		cmd.PrintErrf("%d message(s)\n", r.shown)
		if r.count == 0 && (errors.Is(err, errNoRecord) || errors.Is(err, ctx.Err()) || errors.Is(err, context.Cause(ctx))) {
			return nil // it ends with Ctrl-C, or without a wait when the topic is empty
		}
		return err
	})
	return cmd
}

// endless tells whether a wait that brought nothing is followed by another.
func (r *reading) endless() bool { return r.count == 0 && r.wait > 0 }

func (r *reading) consume(ctx context.Context, ack bool) error {
	for r.wantsMore() {
		m, err := r.client.Consume(ctx, r.topic, client.ConsumeOptions{Wait: r.wait, Partition: optional(r.partition)})
		switch {
		case err != nil:
			return err
		case m == nil && r.endless():
			continue
		case m == nil:
			return errNoRecord
		}
		if err = r.show(m); err == nil && ack {
			last, cancel := context.WithTimeout(context.WithoutCancel(ctx), patience) // what was printed is acked, also after Ctrl-C
			err = r.client.Settle(last, r.topic, m.ReceiptHandle, client.Ack)
			cancel()
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// peek follows the ends of the partitions. A partition that is added meanwhile is read from its start.
func (r *reading) peek(ctx context.Context) error {
	all, err := r.partitions(ctx)
	next := map[int]int64{}
	for _, p := range all {
		if next[p.Index] = p.HighWatermark; r.cmd.Flags().Changed("from") {
			next[p.Index] = r.from
		}
	}
	for last := time.Now(); err == nil; all, err = r.partitions(ctx) {
		before := r.shown
		for _, p := range all {
			if next[p.Index], err = r.showRange(ctx, p.Index, r.retained(p, next[p.Index]), p.HighWatermark); err != nil {
				return err
			}
		}
		switch {
		case !r.wantsMore():
			return nil
		case r.shown > before:
			last = time.Now()
		case !r.endless() && time.Since(last) >= r.wait:
			return errNoRecord
		case !sleep.For(ctx, peekEvery):
			return ctx.Err()
		}
	}
	return err
}

func replayCommand(g *Global) *cobra.Command {
	var r reading
	cmd := &cobra.Command{
		Use: "replay TOPIC [PARTITION OFFSET]", Short: "Print records again, without leases", Args: cobra.MinimumNArgs(1),
		Long: "Print records again, without leases: all that the topic has, unless flags narrow it. With PARTITION and OFFSET it is one record,\n" +
			"unless --count or --to says otherwise.",
	}
	f := cmd.Flags()
	f.Int64Var(&r.from, "from", 0, "first offset; absent is the oldest")
	f.Int64Var(&r.to, "to", 0, "offset behind the last; absent is the present end")
	r.command(g, cmd, func(ctx context.Context, args []string) error {
		if !f.Changed("to") {
			r.to = math.MaxInt64
		}
		switch {
		case !positional(f, args, "partition", "from"):
			return errors.New("PARTITION and OFFSET are two numbers, in the place of --partition and --from")
		case r.to < r.from:
			return errors.New("--to is below --from")
		case len(args) == 0:
			return r.replayAll(ctx)
		case !f.Changed("count") && !f.Changed("to"):
			r.count = 1
		}
		return r.replay(ctx, r.partition, r.from, r.to)
	})
	return cmd
}

func (r *reading) replayAll(ctx context.Context) error {
	all, err := r.partitions(ctx)
	for _, p := range all {
		if err == nil && r.wantsMore() {
			err = r.replay(ctx, p.Index, r.retained(p, r.from), min(r.to, p.HighWatermark))
		}
	}
	return err
}

func (r *reading) replay(ctx context.Context, partition int, from, to int64) error {
	before := r.shown
	end, err := r.showRange(ctx, partition, from, to)
	r.cmd.PrintErrf("%d message(s) replayed from p%d [%d, %d)\n", r.shown-before, partition, from, end)
	return err
}

// partitions describes those that are to be read. One that cannot be read is an error, since it would look like an empty one.
func (r *reading) partitions(ctx context.Context) ([]wire.PartitionStats, error) {
	d, err := r.client.Topic(ctx, r.topic, optional(r.partition))
	if d.Remote != nil {
		return nil, fmt.Errorf("remote child %q lives on remote %s; read it there", r.topic, d.Remote.Name)
	}
	for _, p := range d.PartitionStats {
		if p.Status != "ok" {
			return nil, fmt.Errorf("partition %d is unavailable: its owner %s is %s; --partition reads another", p.Index, p.OwnerNode, p.OwnerLiveness)
		}
	}
	return d.PartitionStats, err
}

// retained is the first offset from this one on that a partition still has.
func (r *reading) retained(p wire.PartitionStats, offset int64) int64 {
	if offset < p.OldestOffset {
		r.cmd.PrintErrf("note: p%d [%d, %d) has aged out of retention\n", p.Index, offset, p.OldestOffset)
	}
	return max(offset, p.OldestOffset)
}

// showRange prints the records of [from, to), and returns the offset to go on at.
func (r *reading) showRange(ctx context.Context, partition int, from, to int64) (int64, error) {
	for from < to && r.wantsMore() {
		m, err := r.client.Replay(ctx, r.topic, partition, from)
		if err != nil || m == nil || m.Offset >= to {
			return from, err
		}
		if err = r.show(m); err != nil {
			return from, err
		}
		from = m.Offset + 1
	}
	return from, nil
}

func (r *reading) show(m *wire.Message) error {
	line, err := client.Payload(m, r.quoted)
	key, badKey := client.Key(m)
	if err = errors.Join(err, badKey); err != nil {
		return err
	}
	if !r.raw {
		line = fmt.Appendf(nil, "[p%d @%d] %s%s %s", m.Partition, m.Offset, keyLabel(string(key)), time.Unix(m.Timestamp, 0).Format(time.RFC3339), legible(string(line)))
	}
	if _, err = r.cmd.OutOrStdout().Write(append(line, '\n')); err == nil {
		r.shown++
	}
	return err
}

func keyLabel(key string) string {
	switch quoted := strconv.Quote(key); {
	case key == "":
		return ""
	case quoted != `"`+key+`"` || strings.Contains(key, " "):
		key = quoted
	}
	return "key=" + key + " "
}

// legible is a payload for a terminal, which must not take any of it for a command.
func legible(payload string) string {
	text := strings.TrimRight(strings.ReplaceAll(payload, "\r\n", "\n"), "\n")
	if !utf8.ValidString(text) || strings.ContainsFunc(text, func(c rune) bool { return unicode.IsControl(c) && c != '\n' && c != '\t' }) {
		return fmt.Sprintf("%x (binary, %d bytes)", payload, len(payload))
	}
	return text
}
