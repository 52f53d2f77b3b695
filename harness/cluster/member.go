package cluster

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"narad.example/narad/client"
	"narad.example/narad/sleep"
)

// Machine runs one node: a process, a container, or a part of this process in virtual time.
type Machine interface {
	Life
	Log() ([]byte, error)
	// At is where a port of the node, APIPort or RPCPort, answers the harness now: host:port.
	At(ctx context.Context, port int) (string, error)
	// Configure has the next start read this file.
	Configure(ctx context.Context, file []byte) error
	// Renew has later starts be of the present release.
	Renew(ctx context.Context) error
}

// Member is a node of a cluster, whatever machine runs it. Its other abilities are its backend's.
type Member struct {
	Machine
	rig   *Core
	seat  Seat
	spare atomic.Bool // it has not joined yet
	older atomic.Bool // the next start poses as an older release
}

// Member is the node of a seat.
func (c *Core) Member(s Seat, m Machine) *Member {
	n := &Member{Machine: m, rig: c, seat: s}
	n.spare.Store(s.Spare)
	n.older.Store(s.Older)
	return n
}

// Name is the node's name, such as source-1.
func (n *Member) Name() string { return n.seat.Name }

// Side is source or target.
func (n *Member) Side() string { return n.seat.Side }

// Client talks to the node as admin.
func (n *Member) Client() *client.Client { return n.ClientAs(n.rig.Admin()) }

// ClientAs talks to the node as a user.
func (n *Member) ClientAs(user, password string) *client.Client {
	return n.rig.client(func(ctx context.Context) (string, error) { return n.At(ctx, APIPort) }, "http://", user, password)
}

// nowhere is an address at which nothing answers: what a client gets for a node that has no address now, as a container that is down.
const nowhere = "127.0.0.1:1"

// askLimit bounds a question to the engine for which the caller gave no context.
const askLimit = 10 * time.Second

func (c *Core) client(at func(context.Context) (string, error), scheme, user, password string) *client.Client {
	ctx, cancel := context.WithTimeout(context.Background(), askLimit)
	defer cancel()
	address, err := at(ctx)
	if err != nil {
		address = nowhere
	}
	return client.New(client.Options{BaseURL: scheme + address, User: user, Password: password, HTTP: c.HTTP})
}

// Metrics is the node's metrics page.
func (n *Member) Metrics(ctx context.Context) (string, error) {
	page, err := n.Client().Metrics(ctx)
	return string(page), err
}

func (n *Member) waits() bool { return n.spare.Load() }

// Join starts a spare (Joiner).
func (n *Member) Join(ctx context.Context) error {
	if !n.spare.Swap(false) {
		return fmt.Errorf("%w: %s is no spare, or not any more", ErrTrouble, n.Name())
	}
	return n.Start(ctx)
}

// Older tells whether the next start poses as a release before remotes (Upgradable).
func (n *Member) Older() bool { return n.older.Load() }

// Upgrade has later starts be of the present release (Upgradable).
func (n *Member) Upgrade(ctx context.Context) error {
	if n.Running() {
		return fmt.Errorf("%w: %s runs: a release is changed between two runs", ErrTrouble, n.Name())
	}
	if err := n.Renew(ctx); err != nil {
		return fmt.Errorf("%w: the present release for %s: %w", ErrTrouble, n.Name(), err)
	}
	n.older.Store(false)
	return nil
}

// Reconfigure gives the next start another configuration (Reconfigurable).
func (n *Member) Reconfigure(ctx context.Context, over map[string]any) error {
	if n.Running() {
		return fmt.Errorf("%w: %s runs: a configuration is read at a start", ErrTrouble, n.Name())
	}
	file, err := n.seat.Config(over)
	if err == nil {
		err = n.Configure(ctx, file)
	}
	if err != nil {
		return fmt.Errorf("%w: config of %s: %w", ErrTrouble, n.Name(), err)
	}
	return nil
}

// leadsLine stands in the metrics of the node whose Raft leads.
const leadsLine = "\nnarad_raft_state{state=\"leader\"} 1\n"

// Leads tells whether a node says that it leads its cluster.
func Leads(ctx context.Context, n Node) bool {
	page, err := n.Metrics(ctx)
	return err == nil && strings.Contains(page, leadsLine)
}

// IsOlder asks a node for its remotes: a release before them answers in Go's words that there is no such route. A node that says
// nothing yet, or that it is starting, is asked again until ctx ends.
func IsOlder(ctx context.Context, n Node) (bool, error) {
	for {
		_, err := n.Client().Remotes().List(ctx, false)
		var refused *client.Error
		switch {
		case err == nil:
			return false, nil
		case errors.As(err, &refused) && refused.Status == http.StatusNotFound:
			return true, nil
		case ctx.Err() != nil:
			return false, fmt.Errorf("%s does not say of which release it is: %w", n.Name(), err)
		}
		sleep.For(ctx, 50*time.Millisecond)
	}
}
