package node

import (
	"context"
	"net"
	"syscall"
	"time"
)

// Network is how a node meets the world. The real one is OSNetwork; a simulation hands in one in memory.
type Network interface {
	// Listen opens a TCP listener.
	Listen(network, address string) (net.Listener, error)
	// Dial connects. Control, when not nil, is asked for each address after resolution and before the connect; an error of it
	// refuses that address.
	Dial(ctx context.Context, network, address string, control func(network, address string) error) (net.Conn, error)
}

// OSNetwork is the machine's own network.
type OSNetwork struct{}

// Listen opens a TCP listener.
func (OSNetwork) Listen(network, address string) (net.Listener, error) {
	return new(net.ListenConfig).Listen(context.Background(), network, address)
}

// Dial connects through a dialer whose control hook asks control.
func (OSNetwork) Dial(ctx context.Context, network, address string, control func(network, address string) error) (net.Conn, error) {
	d := net.Dialer{KeepAlive: 15 * time.Second}
	if control != nil {
		d.ControlContext = func(_ context.Context, network, address string, _ syscall.RawConn) error {
			return control(network, address)
		}
	}
	return d.DialContext(ctx, network, address)
}
