package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"narad.example/narad/meta"
	"narad.example/narad/peer"
	"narad.example/narad/wire"
)

// OpMeet asks a node what it knows of the one that asks, which is about to start.
const OpMeet = "Meet"

type meeting struct {
	Node string `json:"node"`
}

// met is the answer. Addr is where the configuration has the Raft of the node that asks, empty when it does not have it.
type met struct {
	Node    string `json:"node"`
	Cluster string `json:"cluster,omitempty"`
	Addr    string `json:"addr,omitempty"`
}

// MeetMeta is what the answer needs of the metadata; *meta.Store is one.
type MeetMeta interface {
	Cluster() string
	Servers() []meta.Server
}

// HandleMeet answers OpMeet.
func HandleMeet(node string, m MeetMeta) peer.Handler {
	return func(_ context.Context, body []byte) ([]byte, error) {
		var q meeting
		if err := json.Unmarshal(body, &q); err != nil {
			return nil, wire.Refuse(wire.Invalid, "a meeting that does not decode")
		}
		a := met{Node: node, Cluster: m.Cluster()}
		for _, s := range m.Servers() {
			if s.ID == q.Node {
				a.Addr = s.Addr
			}
		}
		return json.Marshal(a)
	}
}

// Meeting is a node that asks around: before it opens or writes anything, and while it hears no leader.
type Meeting struct {
	Call   func(ctx context.Context, addr, op string, body []byte) ([]byte, error)
	ID     string
	Raft   string            // where the others will reach its Raft
	Own    []string          // where they will reach its node RPC, and where cluster.peers has it
	Peers  map[string]string // RPC addresses of the other nodes of cluster.peers, by ID
	Folder meta.Folder
	Dir    string // of the folder, for errors
	First  bool   // it is one of cluster.initial_members

	Outside bool // Ask has found a cluster that runs without this node: it is to make none, and asks to be let in
}

const meetWait = 2 * time.Second

// Ask returns why the node must not start; the error names the setting. Whoever does not answer within two seconds, or is of a release that
// does not know the question, says nothing: a cluster that starts as a whole has nobody to ask.
func (m *Meeting) Ask(ctx context.Context) error {
	list := m.others()
	for _, addr := range m.Own {
		list = append(list, asked{m.ID, addr})
	}
	for i, a := range m.answers(ctx, list) {
		if err := m.against(list[i], a); err != nil {
			return err
		}
		m.Outside = m.Outside || a.Cluster != "" && a.Addr == ""
	}
	return nil
}

// ErrRemoved says that the cluster goes on without this node, whose folder remembers it as a member.
var ErrRemoved = errors.New("cluster: this node is no member any more")

// Unheard returns why no leader speaks to this node, as far as other nodes of its cluster know. ErrRemoved when more of them do not have it than have
// it: one of them may be behind, or may have been removed itself. Whoever does not answer says nothing.
func (m *Meeting) Unheard(ctx context.Context, cluster string) error {
	list := m.others()
	var without, with []string
	at := ""
	for i, a := range m.answers(ctx, list) {
		switch {
		case cluster == "" || a.Cluster != cluster:
		case a.Addr == "":
			without = append(without, list[i].id)
		default:
			with, at = append(with, list[i].id), a.Addr
		}
	}
	switch {
	case len(without) > len(with):
		return fmt.Errorf("%w: %s of its cluster go on without node %s, which was decommissioned or forgotten: stop it; "+
			"to let it in again, as a new one, name an empty storage.data_dir and the present members in cluster.peers", ErrRemoved, strings.Join(without, ", "), m.ID)
	case len(with) > 0 && at != m.Raft:
		return fmt.Errorf("setting cluster.advertise_addr: %s of its cluster look for node %s at %s, and it says that it is at %s: a member keeps its address, "+
			"so have that one, or the name in it, lead here", strings.Join(with, ", "), m.ID, at, m.Raft)
	}
	return nil
}

// asked is whom a question goes to.
type asked struct{ id, addr string }

// others lists the peers by ID, so that the same trouble is the same error.
func (m *Meeting) others() (list []asked) {
	for _, id := range slices.Sorted(maps.Keys(m.Peers)) {
		list = append(list, asked{id, m.Peers[id]})
	}
	return list
}

// answered is what came back, empty with an error.
type answered struct {
	met
	err error
}

// answers puts the question to all at once.
func (m *Meeting) answers(ctx context.Context, list []asked) []answered {
	ctx, cancel := context.WithTimeout(ctx, meetWait)
	defer cancel()
	all := make([]answered, len(list))
	body, err := json.Marshal(meeting{m.ID})
	if err != nil {
		return all
	}
	var waits sync.WaitGroup
	for i, a := range list {
		waits.Go(func() {
			raw, err := m.Call(ctx, a.addr, OpMeet, body)
			var answer met
			if err == nil {
				err = json.Unmarshal(raw, &answer)
			}
			if err != nil {
				answer = met{}
			}
			all[i] = answered{answer, err}
		})
	}
	waits.Wait()
	return all
}

// against says what speaks against a start.
func (m *Meeting) against(of asked, a answered) error {
	switch {
	case errors.Is(a.err, peer.ErrCluster):
		return fmt.Errorf("setting storage.data_dir: %s holds the metadata of another cluster than node %s of cluster.peers: "+
			"bring this node's own folder back, or name an empty one: %w", m.Dir, of.id, a.err)
	case a.Node == m.ID:
		return fmt.Errorf("setting cluster.node_id: a node %s runs already and answers at %s: choose another ID, or stop that one", m.ID, of.addr)
	case !m.Folder.Fresh || !m.First || a.Cluster == "" || a.Addr == "":
		return nil // it makes no cluster, or nobody answered
	case a.Addr != m.Raft:
		return fmt.Errorf("setting cluster.node_id: node %s of the cluster is at %s and this one would be at %s: "+
			"choose another ID, or see cluster.peers and cluster.advertise_addr", m.ID, a.Addr, m.Raft)
	}
	return nil
}
