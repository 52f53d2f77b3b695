package api

import (
	"net/http"
	"time"

	"narad.example/narad/access"
	"narad.example/narad/wire"
)

const (
	maxRecords = 100     // of a batch consume
	maxAnswer  = 8 << 20 // of a batch consume; its first record always goes
)

// consumed finds the topic of a consume or an ack, which a remote child's stub is not.
func consumed(c *call) (access.Topic, error) {
	t, err := c.granted(wire.ActionConsume)
	if err == nil && t.Remote != "" {
		err = wire.Refuse(wire.Conflict, "remote child %q lives on remote %s; consume it there", t.Name, t.Remote)
	}
	return t, err
}

func consume(c *call) (answer, error) {
	t, err := consumed(c)
	if err != nil {
		return answer{}, err
	}
	limit, batch, err := readMax(c)
	if err != nil {
		return answer{}, err
	}
	partition, err := c.partition()
	if err != nil {
		return answer{}, err
	}
	offset, replay, err := c.number("offset", 64)
	switch {
	case err != nil:
		return answer{}, err
	case replay && batch:
		return answer{}, wire.Refuse(wire.Invalid, "max and offset exclude each other")
	case replay && partition == nil:
		return answer{}, wire.Refuse(wire.Invalid, "offset needs partition")
	}
	var wait time.Duration
	if !replay {
		if wait, err = readWait(c); err != nil {
			return answer{}, err
		}
	}
	slots := permit{of: &c.s.consumes, user: c.id.Name}
	defer slots.release()
	if err = slots.hold(limit); err != nil {
		return answer{}, err
	}
	if replay {
		return replayOne(c, &t, *partition, offset)
	}
	ds, err := c.s.o.Consumer.Consume(c.ctx(), t.Name, partition, limit, wait)
	switch {
	case err != nil:
		return answer{}, err
	case len(ds) == 0:
		return answer{status: http.StatusNoContent}, nil
	case batch:
		return answer{status: http.StatusOK, raw: messages(c, ds)}, nil
	}
	return answer{status: http.StatusOK, raw: append(appendMessage(nil, &ds[0]), '\n')}, nil
}

// readMax reads the parameter that makes a consume a batch.
func readMax(c *call) (limit int, batch bool, err error) {
	n, batch, err := c.number("max", 32)
	switch {
	case err != nil:
		return 0, batch, err
	case !batch:
		return 1, false, nil
	case c.r.Header.Get(wire.HeaderClient) == "":
		return 0, true, wire.Refuse(wire.Invalid, "a consume with max needs the header %s", wire.HeaderClient)
	case n < 1 || n > maxRecords:
		return 0, true, wire.Refuse(wire.Invalid, "max must be 1 to %d", maxRecords)
	}
	return int(n), true, nil
}

// readWait reads how long the client waits for a record, and cuts it to the node's limit.
func readWait(c *call) (time.Duration, error) {
	v, present, err := c.param("wait")
	if err != nil || !present {
		return 0, err
	}
	d, err := time.ParseDuration(v)
	if err != nil || d < 0 {
		return 0, wire.Refuse(wire.Invalid, "bad wait")
	}
	if longest := c.s.o.Limits.ConsumeWait; d > longest {
		c.Header().Set(wire.HeaderClamped, longest.String())
		return longest, nil
	}
	return d, nil
}

func replayOne(c *call, t *access.Topic, partition int, offset int64) (answer, error) {
	d, err := c.s.o.Consumer.Replay(c.ctx(), t.Name, partition, offset)
	switch {
	case err != nil:
		return answer{}, err
	case d == nil:
		return answer{status: http.StatusNoContent}, nil
	}
	return answer{status: http.StatusOK, raw: append(appendMessage(nil, d), '\n')}, nil
}

// messages is the answer of a batch consume. What does not fit goes back to the queue at once.
func messages(c *call, ds []wire.Delivery) []byte {
	size := 64
	for i := range ds {
		size += len(ds[i].Payload) + len(ds[i].Key) + 256
	}
	out := append(make([]byte, 0, min(size, maxAnswer)), `{"messages":[`...)
	for i := range ds {
		before := len(out)
		if i > 0 {
			out = append(out, ',')
		}
		out = appendMessage(out, &ds[i])
		if len(out) <= maxAnswer || i == 0 {
			continue
		}
		out = out[:before]
		for j := range ds[i:] {
			// A record that cannot be given back comes again when its lease ends.
			_ = c.s.o.Consumer.Nack(c.ctx(), ds[i+j].Topic, ds[i+j].Handle)
		}
		break
	}
	return append(out, "]}\n"...)
}
