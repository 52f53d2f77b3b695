package node

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"strconv"
	"time"

	"github.com/hashicorp/raft"

	"narad.example/narad/config"
	"narad.example/narad/meta"
)

// rpcOf is the address of the node RPC: the setting, or the port above Raft's.
func rpcOf(raftAddr, setting string) (string, error) {
	if setting != "" {
		return setting, nil
	}
	host, port, err := net.SplitHostPort(raftAddr)
	if err != nil {
		return "", fmt.Errorf("setting cluster.addr: %w", err)
	}
	p, err := strconv.Atoi(port)
	if err != nil {
		return "", fmt.Errorf("setting cluster.addr: %w", err)
	}
	return net.JoinHostPort(host, strconv.Itoa(p+1)), nil
}

// advertisedRPC is where the others reach the node RPC of a node whose Raft they reach at raftAddr. Where ports are mapped, the port that the
// node listens on tells nothing, and it is the one above Raft's.
func advertisedRPC(c *config.Cluster, raftAddr string) (string, error) {
	host, port, _ := net.SplitHostPort(raftAddr) // all three are validated
	raftHost, raftPort, _ := net.SplitHostPort(c.Addr)
	rpcHost, rpcPort, _ := net.SplitHostPort(c.RPCAddr)
	switch {
	case c.RPCAddr == "" || port != raftPort:
		return rpcOf(raftAddr, "")
	case rpcHost == "" || rpcHost == raftHost || net.ParseIP(rpcHost).IsUnspecified():
		return net.JoinHostPort(host, rpcPort), nil
	}
	return c.RPCAddr, nil
}

// findWait is how long a peer may take to say where its node RPC is.
const findWait = time.Second

// rpcFinder calls the nodes of cluster.peers for a node that has no member records to read their addresses from.
type rpcFinder struct {
	member    *member
	transport *stream
	raftOf    map[string]string // by the port above it
}

// call goes to where the peer says that its node RPC is, or to addr if it does not say.
func (f *rpcFinder) call(ctx context.Context, addr, op string, body []byte) ([]byte, error) {
	if raftAddr, isPeer := f.raftOf[addr]; isPeer && ctx.Err() == nil {
		addr = cmp.Or(f.find(raftAddr), addr)
	}
	return f.member.client.Call(ctx, addr, op, body)
}

func (f *rpcFinder) find(raftAddr string) (addr string) {
	deadline := time.Now().Add(findWait)
	c, err := f.transport.Dial(raft.ServerAddress(raftAddr), findWait)
	if err != nil {
		return ""
	}
	if c.SetDeadline(deadline) == nil {
		addr, _ = meta.AskRPC(c, f.member.id, f.member.meeting.Folder) // the call that follows reports a peer that is down
	}
	_ = c.Close()
	return addr
}
