package compare

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"golang.org/x/sync/errgroup"

	"narad.example/narad/sleep"
	"narad.example/narad/wire"
)

// Cluster is what a comparison asks of the API; *client.Client is one. A target is not asked for Children.
type Cluster interface {
	Topic(ctx context.Context, name string, partition *int) (wire.TopicDetail, error)
	Children(ctx context.Context, parent string, partitions bool) (wire.Children, error)
	Replay(ctx context.Context, topic string, partition int, offset int64) (*wire.Message, error)
}

// What the zero values of Options stand for.
const (
	DefaultReaders = 16
	DefaultLimit   = 20
)

// Options of a comparison; Source, Parent and Child are needed.
type Options struct {
	Source        Cluster
	Parent, Child string
	Target        func(remote string) (Cluster, error) // needed for a remote child

	Readers  int                     // requests at a time to each side
	Wait     time.Duration           // for records that the child lacks once both sides are read
	Limit    int                     // findings of each kind that are listed
	Strict   bool                    // doubled and extra records make the sides different
	Progress func(read, total int64) // called once a second while records are read
}

// comparison is one Run.
type comparison struct {
	Options
	parent, child *side
	passed        map[int]int64      // by partition: the cursor stood at least here at the start
	skips         map[string][]int64 // of the link
}

// Run compares a child with its parent, from where the child was attached. An error says that there is no verdict.
func Run(ctx context.Context, o Options) (Result, error) {
	c := &comparison{Options: o, passed: map[int]int64{}}
	if err := c.open(ctx); err != nil {
		return Result{}, err
	}
	defer c.parent.scratch.close()
	defer c.child.scratch.close()
	ranges, err := c.begin(ctx)
	if err != nil {
		return Result{}, err
	}
	r, err := c.round(ctx)
	// What a target has accepted takes a moment until it can be read, so missing records are waited for as well.
	deadline := time.Now().Add(o.Wait)
	for pause := 250 * time.Millisecond; err == nil && r.verdict(false) != Equal && time.Now().Before(deadline); pause = min(2*pause, time.Minute) {
		before := c.child.total.Load()
		if !sleep.For(ctx, min(pause, time.Until(deadline))) {
			return Result{}, ctx.Err()
		}
		err = c.child.extend(ctx)
		if err == nil && c.child.total.Load() > before {
			r, err = c.round(ctx)
		}
	}
	if err != nil {
		return Result{}, err
	}
	r.Ranges, r.Verdict = ranges, r.verdict(o.Strict)
	return r, nil
}

// open finds both sides. It tries nothing twice: what fails here is usually a wrong name or address.
func (c *comparison) open(ctx context.Context) error {
	describe := func(at Cluster, role, name string) (*wire.Topic, error) {
		one, cancel := context.WithTimeout(ctx, requestLimit)
		defer cancel()
		d, err := at.Topic(one, name, nil)
		if err != nil {
			return nil, fmt.Errorf("describe the %s %s: %w", role, name, err)
		}
		return &d.Topic, nil
	}
	parent, err := describe(c.Source, "parent", c.Parent)
	if err != nil {
		return err
	}
	at, role := c.Source, "child"
	child, err := describe(at, role, c.Child)
	if err != nil {
		return err
	}
	if child.Parent != parent.Name {
		return fmt.Errorf("%s is no child of %s", c.Child, c.Parent)
	}
	start := child.AttachOffsets
	if link := child.Remote; link != nil {
		role, c.skips = "target topic", link.Skip
		if at, err = c.Target(link.Name); err != nil {
			return err
		}
		if child, err = describe(at, role, link.Topic); err != nil {
			return err
		}
		if link.TargetID != "" && child.ID != link.TargetID || child.ID == parent.ID {
			return fmt.Errorf("the topic %s there is not the one that the link copies to: this is another cluster, or the topic was created again", link.Topic)
		}
	}
	c.parent, c.child = newSide(c.Source, "parent", parent, start), newSide(at, role, child, nil)
	return nil
}

// begin fixes and returns what the child owes, and notes how much of it the cursors have passed.
func (c *comparison) begin(ctx context.Context) ([]Range, error) {
	if err := c.parent.extend(ctx); err != nil {
		return nil, err
	}
	c.parent.owed = maps.Clone(c.parent.end)
	var listing wire.Children
	err := retry(ctx, func(ctx context.Context) (err error) {
		listing, err = c.Source.Children(ctx, c.Parent, true)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("list the children of %s: %w", c.Parent, err)
	}
	for _, e := range listing.Children {
		switch {
		case e.Name != c.Child:
		case e.RemoteEntry != nil:
			for _, p := range e.Partitions {
				if p.NextOffset != nil {
					c.passed[p.Partition] = *p.NextOffset
				}
			}
		case e.LagComplete: // a local child has one lag, all of which may be in any partition
			for p, end := range c.parent.owed {
				c.passed[p] = end - e.LagMessages
			}
		}
	}
	ranges := []Range{}
	for _, p := range slices.Sorted(maps.Keys(c.parent.owed)) {
		if from, end := c.parent.next[p], c.parent.owed[p]; from < end {
			ranges = append(ranges, Range{p, from, end - 1})
		}
	}
	return ranges, c.child.extend(ctx)
}

// round reads the child as far as it was extended and the parent to its present end, and matches all that was read so far.
func (c *comparison) round(ctx context.Context) (Result, error) {
	if err := c.parent.extend(ctx); err != nil {
		return Result{}, err
	}
	if err := c.read(ctx); err != nil {
		return Result{}, err
	}
	var in scratch
	defer in.close()
	r := Result{Records: c.parent.records, ParentExpired: c.parent.expired.Load(), ChildExpired: c.child.expired.Load()}
	r.list(match(&in, c.parent.rows.sorted(&in), c.child.rows.sorted(&in), c.absent), cmp.Or(c.Limit, DefaultLimit))
	return r, cmp.Or(c.parent.scratch.err, c.child.scratch.err, in.err)
}

// read reads both sides at once.
func (c *comparison) read(ctx context.Context) error {
	g, ctx := errgroup.WithContext(ctx)
	for _, s := range []*side{c.parent, c.child} {
		g.Go(func() error { return s.readAll(ctx, cmp.Or(c.Readers, DefaultReaders)) })
	}
	done := make(chan error)
	go func() { done <- g.Wait() }()
	for {
		select {
		case err := <-done:
			return err
		case <-time.After(time.Second):
			if c.Progress != nil {
				c.Progress(c.parent.read.Load()+c.child.read.Load(), c.parent.total.Load()+c.child.total.Load())
			}
		}
	}
}

// absent says why the child lacks a record of the parent.
func (c *comparison) absent(at position) Kind {
	switch {
	case slices.Contains(c.skips[strconv.Itoa(at.partition())], at.offset()):
		return Skipped
	case at.offset() >= c.passed[at.partition()]:
		return Pending
	}
	return Missing
}
