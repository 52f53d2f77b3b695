package ask

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"narad.example/narad/peer"
	"narad.example/narad/wire"
)

// How long another node is waited for.
const (
	askWait     = 2 * time.Second // an owner's report
	commitWait  = 5 * time.Second // a commit of up to 8 MiB
	settleWait  = 5 * time.Second // an ack, a replay, and what a consume may take beyond its own wait
	barrierWait = 5 * time.Second
)

var (
	errNobody   = errors.New("the node cannot be asked: it has no address here") // or this node has no peers
	errNoLeader = wire.Refuse(wire.Unavailable, "no leader; try again").After(time.Second)
)

// Nodes asks whichever node owns or knows a thing, this one included: the owners of partitions (cluster.Partitions, link.Fan, link.Lag, link.Cursors,
// api.Listing), all members (link.Backlog, link.Members), the leader (link.Leader).
type Nodes struct {
	*Here
	Client *peer.Client             // nil on a node without peers
	Dead   func(member string) bool // tells whether a member counts as dead
	Now    func() time.Time         // the wall clock

	catchUps rounds
	late     slowNodes // to apply a change
}

// Call calls an op of another member; the answer lies in room when that is large enough. Errors are those of peer.Client.Call; one that was not
// sent wraps peer.ErrUnreachable.
func (n *Nodes) Call(ctx context.Context, node, op string, body, room []byte, limit time.Duration) ([]byte, error) {
	m, ok := n.Meta.Member(node)
	if !ok || m.RPCAddr == "" || n.Client == nil {
		return nil, fmt.Errorf("%w: node %s: %w", peer.ErrUnreachable, node, errNobody)
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	return n.Client.CallInto(ctx, m.RPCAddr, op, body, room)
}

// op is a question in JSON that nodes ask each other, with what answers it.
type op[Q, A any] struct {
	name   string // travels between releases
	answer func(h *Here, ctx context.Context, question Q) (A, error)
}

// ask asks one node. The limit is for another one.
func (o op[Q, A]) ask(ctx context.Context, n *Nodes, node string, question Q, limit time.Duration) (answer A, err error) {
	if node == n.ID {
		return o.answer(n.Here, ctx, question)
	}
	body, err := json.Marshal(question)
	if err != nil {
		return answer, fmt.Errorf("encode a call of %s: %w", o.name, err)
	}
	raw, err := n.Call(ctx, node, o.name, body, nil, limit)
	if err != nil {
		return answer, err
	}
	if err = json.Unmarshal(raw, &answer); err != nil {
		err = fmt.Errorf("the answer of node %s to %s does not decode: %w", node, o.name, err)
	}
	return answer, err
}

// askEach asks several nodes at once, each its own question, and returns why those failed who gave no answer.
func (o op[Q, A]) askEach(ctx context.Context, n *Nodes, questions map[string]Q, limit time.Duration) (answers map[string]A, failed map[string]error) {
	answers, failed = map[string]A{}, map[string]error{}
	var mu sync.Mutex // guards answers and failed
	var all sync.WaitGroup
	for node, question := range questions {
		all.Go(func() {
			answer, err := o.ask(ctx, n, node, question, limit)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				failed[node] = err
				return
			}
			answers[node] = answer
		})
	}
	all.Wait()
	return answers, failed
}

// same is one question for several nodes.
func same[Q any](nodes []string, question Q) map[string]Q {
	out := make(map[string]Q, len(nodes))
	for _, node := range nodes {
		out[node] = question
	}
	return out
}

// everybody is every member and every Raft server without a member record, this node included.
func (n *Nodes) everybody() []string {
	var ids []string
	for _, s := range n.Meta.Servers() {
		ids = append(ids, s.ID)
	}
	for _, m := range n.Meta.Members() {
		ids = append(ids, m.ID)
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// others is everybody but this node.
func (n *Nodes) others() []string {
	return slices.DeleteFunc(n.everybody(), func(id string) bool { return id == n.ID })
}

// away turns what kept an owner from answering into what a client may know: a refusal as it is, 503 when nothing was done, 502 when
// something may have been. reads is for calls that change nothing.
func away(err error, node string, reads bool) error {
	var p *wire.Problem
	switch {
	case err == nil:
		return nil
	case errors.As(err, &p):
		return p
	case reads || errors.Is(err, peer.ErrUnreachable) || errors.Is(err, peer.ErrUnknownOp):
		return wire.Refuse(wire.Unavailable, "node %s, which owns the partition, cannot be reached", node).After(time.Second)
	}
	return wire.Refuse(wire.BadGateway, "node %s, which owns the partition, did not answer", node)
}

// classOf is the class of another node's refusal, empty for any other error.
func classOf(err error) string {
	var said *wire.Problem
	if !errors.As(err, &said) {
		return ""
	}
	class, _ := said.Fields["class"].(string)
	return class
}
