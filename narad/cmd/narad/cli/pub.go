package cli

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"narad.example/narad/client"
	"narad.example/narad/sleep"
	"narad.example/narad/wire"
)

// batch is how many lines `pub --lines` sends at once.
const batch = 500

// publisher is one `narad pub`.
type publisher struct {
	topic, key, file string
	partition, count int
	rate             float64
	lines            bool
	fromLine         int

	client *client.Client
	began  time.Time
	stored int
}

func pubCommand(g *Global) *cobra.Command {
	var p publisher
	cmd := &cobra.Command{Use: "pub TOPIC [MESSAGE]", Short: "Store a record, from the argument, a file or standard input", Args: cobra.RangeArgs(1, 2)}
	f := cmd.Flags()
	f.StringVarP(&p.key, "key", "k", "", "key of the record")
	f.IntVar(&p.partition, "partition", -1, "partition of the record")
	f.StringVarP(&p.file, "file", "f", "-", "file to read, - for standard input")
	f.IntVar(&p.count, "count", 1, "store the record so many times")
	f.Float64Var(&p.rate, "rate", 0, "records a second; 0 is no limit")
	f.BoolVar(&p.lines, "lines", false, "each line that is not empty is a record")
	f.IntVar(&p.fromLine, "from-line", 1, "with --lines, begin at this line")
	cmd.MarkFlagsMutuallyExclusive("lines", "count")
	cmd.RunE = g.run(func(cmd *cobra.Command, c *client.Client, args []string) error {
		var in io.Reader = g.input(cmd)
		switch {
		case p.count < 1 || p.rate < 0:
			return errors.New("--count is at least 1, --rate at least 0")
		case f.Changed("from-line") && !p.lines:
			return errors.New("--from-line needs --lines")
		case len(args) == 2 && (p.lines || f.Changed("file")):
			return errors.New("a message as an argument excludes --lines and --file")
		case len(args) == 2:
			in = strings.NewReader(args[1])
		case p.file != "-":
			file, err := os.Open(p.file)
			if err != nil {
				return err
			}
			defer func() { _ = file.Close() }() // it was only read
			in = file
		}
		p.topic, p.client = args[0], c
		if p.lines {
			return p.sendLines(cmd, in)
		}
		return p.sendWhole(cmd, in)
	})
	return cmd
}

// pace waits until --rate allows the next record.
func (p *publisher) pace(ctx context.Context) {
	if p.stored == 0 {
		p.began = time.Now()
	} else if p.rate > 0 {
		due := p.began.Add(time.Duration(float64(p.stored) * float64(time.Second) / p.rate))
		sleep.For(ctx, time.Until(due)) // the request that follows fails with it
	}
}

func (p *publisher) sum(cmd *cobra.Command) {
	if p.stored == 0 {
		cmd.PrintErrln("accepted 0 message(s)")
		return
	}
	took := max(time.Since(p.began), time.Millisecond)
	cmd.PrintErrf("accepted %d message(s) in %s (%.0f msg/s)\n", p.stored, took.Round(time.Millisecond), float64(p.stored)/took.Seconds())
}

func (p *publisher) sendWhole(cmd *cobra.Command, in io.Reader) error {
	payload, err := io.ReadAll(in)
	o := client.ProduceOptions{Key: p.key, Partition: optional(p.partition)}
	for err == nil && p.stored < p.count {
		p.pace(cmd.Context())
		if err = p.client.Produce(cmd.Context(), p.topic, payload, o); err == nil {
			p.stored++
		}
	}
	if p.count > 1 {
		p.sum(cmd)
	} else if err == nil {
		cmd.PrintErrf("accepted (%d bytes)\n", len(payload))
	}
	return err
}

// sendLines sends each line that is not empty, in batches of at most 500 records or about 1 MiB. A byte order mark and the end of a line are
// the file's and no part of a record.
func (p *publisher) sendLines(cmd *cobra.Command, in io.Reader) error {
	lines := bufio.NewReader(transform.NewReader(in, unicode.BOMOverride(transform.Nop)))
	most := batch
	if p.rate > 0 {
		most = int(max(1, min(batch, p.rate/10)))
	}
	var recs []wire.NewRecord
	var numbers []int // of their lines
	for number, size, end := 1, 0, false; !end; number++ {
		line, err := lines.ReadBytes('\n')
		if end = errors.Is(err, io.EOF); err != nil && !end {
			return p.stopped(fmt.Errorf("line %d: %w", number, err))
		}
		line = bytes.TrimSuffix(bytes.TrimSuffix(line, []byte("\n")), []byte("\r"))
		if len(line) > 0 && number >= p.fromLine {
			recs = append(recs, wire.NewRecord{Key: []byte(p.key), Payload: line, Partition: p.partition})
			numbers, size = append(numbers, number), size+len(line)
		}
		if len(recs) > 0 && (end || len(recs) == most || size > wire.MaxPayload) {
			p.pace(cmd.Context())
			if err = p.client.ProduceBatch(cmd.Context(), p.topic, "", recs); err != nil {
				return p.stopped(blame(err, numbers))
			}
			p.stored, p.fromLine = p.stored+len(recs), number+1
			recs, numbers, size = recs[:0], numbers[:0], 0
		}
	}
	p.sum(cmd)
	return nil
}

func (p *publisher) stopped(err error) error {
	return fmt.Errorf("%w; %d record(s) are stored, go on with --from-line %d", err, p.stored, p.fromLine)
}

// blame puts the failure of a batch in terms of the lines that were in it.
func blame(err error, numbers []int) error {
	span := fmt.Sprintf("lines %d to %d", numbers[0], numbers[len(numbers)-1])
	var refusal *client.Error
	if !errors.As(err, &refusal) || refusal.Status >= http.StatusInternalServerError {
		return fmt.Errorf("%s may or may not be stored: %w", span, err)
	}
	var i uint
	if n, _ := fmt.Sscanf(refusal.Text, "message %d:", &i); n == 1 && i < uint(len(numbers)) {
		span = fmt.Sprint("line ", numbers[i])
		_, refusal.Text, _ = strings.Cut(refusal.Text, ": ")
	}
	return fmt.Errorf("%s: %w", span, err)
}

// optional is the value of --partition, nil when it names none.
func optional(partition int) *int {
	if partition < 0 {
		return nil
	}
	return &partition
}
