package node_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"narad.example/narad/vfs"
)

// former is three nodes over new folders, and the second one's folder of a cluster of the same names whose log is longer and whose term is
// higher: what Raft alone would take for its own.
func (b *bubble) former() (all []*machine, disk *vfs.Mem, raft string) {
	b.t.Helper()
	all = b.three()
	for i := range 20 {
		all[0].create(fmt.Sprint("old", i))
	}
	for range 3 {
		b.eventually("the lead goes on", func() bool { l := leader(all); return l != nil && l.node.StepDown(b.t.Context()) == nil })
		time.Sleep(2 * time.Second)
	}
	b.stop(all...)
	disk, raft = all[1].disk, all[1].raft
	for _, m := range all {
		m.disk, m.raft = vfs.NewMem(), b.t.TempDir()
		m.start()
	}
	for _, m := range all {
		b.ready(m)
	}
	b.topic(all, "orders")
	all[0].pinned("orders", 0, "first")
	b.eventually("committed", func() bool { return all[0].count("orders") == 1 })
	return all, disk, raft
}

// A node that starts over the folder of another cluster is told so and does not start; where nobody answered its question it starts and is no
// member: nothing of one cluster reaches the other, no term moves and no leader falls. With its own folder back it goes on.
//
// covers: cluster-heals
func TestAFolderOfAnotherCluster(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		all, disk, raft := b.former()
		n2 := all[1]
		ownDisk, ownRaft, ownConfig := n2.disk, n2.raft, n2.config
		n2.stop()
		rest := []*machine{all[0], all[2]}
		b.eventually("somebody leads", func() bool { return leader(rest) != nil })
		time.Sleep(10 * time.Second)
		lead, term := leader(rest), rest[0].node.Term()
		calm := func() {
			t.Helper()
			require.Same(t, lead, leader(rest))
			require.Equal(t, term, rest[0].node.Term())
			topics, err := rest[0].client().Topics(t.Context(), 0, "")
			require.NoError(t, err)
			require.Len(t, topics.Topics, 1)
		}
		n2.disk, n2.raft = disk, raft
		before, err := os.ReadFile(filepath.Join(raft, "raft.db"))
		require.NoError(t, err)
		err = n2.tryStart()
		require.ErrorContains(t, err, "setting storage.data_dir: "+raft+" holds the metadata of another cluster than node n1 of cluster.peers")
		after, err := os.ReadFile(filepath.Join(raft, "raft.db"))
		require.NoError(t, err)
		require.Equal(t, before, after, "nothing is written")
		calm()

		n2.config.Cluster.Peers = []string{"x@x:7943", "n2@n2:7943", "y@y:7943"} // nobody answers the question
		n2.start()
		time.Sleep(time.Minute)
		calm()
		_, err = n2.node.Ready(t.Context())
		require.ErrorContains(t, err, "the other node is of another cluster")
		require.ErrorContains(t, err, "storage.data_dir")
		require.NotEmpty(t, lead.log.with("a Raft connection was refused: the node at its other end does not belong to this one"))
		n2.stop()
		calm()

		n2.disk, n2.raft, n2.config = ownDisk, ownRaft, ownConfig
		b.start(n2)
		require.Equal(t, 1, n2.count("orders"))
	})
}

// A second node with the ID of another, and a copy of one that runs, do not start and leave an empty folder empty. A new node that takes itself
// for one of the first members is let in.
//
// covers: cluster-heals
func TestANodeThatWouldMakeAClusterBesideAnother(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		all := b.three()
		empty := func(m *machine) {
			t.Helper()
			left, err := os.ReadDir(m.raft)
			require.NoError(t, err)
			require.Empty(t, left)
		}
		fourth := b.joiner("n4")
		fourth.config.Cluster.InitialMembers = nil

		twin := b.machine("twin")
		twin.config.Cluster, twin.config.Security = all[0].config.Cluster, all[0].config.Security
		twin.config.Cluster.Peers = []string{"n1@twin:7943", "n2@n2:7943", "n3@n3:7943"}
		require.ErrorContains(t, twin.tryStart(), "setting cluster.node_id: node n1 of the cluster is at n1:7943 and this one would be at twin:7943")
		empty(twin)
		twin.config.Cluster.Peers = all[0].config.Cluster.Peers
		require.ErrorContains(t, twin.tryStart(), "setting cluster.node_id: a node n1 runs already and answers at n1:7944")
		empty(twin)

		b.votes(all[0], fourth)
	})
}

// A second node with the ID of one that runs is found by the address that cluster.peers has for it too, also in a cluster that has no ID yet,
// since one of its first members was never there.
//
// covers: cluster-heals
func TestATwinOfANodeOfAYoungCluster(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		var two []*machine
		for _, name := range []string{"n1", "n2"} {
			m := b.machine(name).among("n1", "n2", "n3")
			m.start()
			two = append(two, m)
		}
		b.ready(two[0])
		twin := b.machine("twin")
		twin.config.Cluster, twin.config.Security = two[1].config.Cluster, two[1].config.Security
		twin.config.Cluster.AdvertiseAddr = "twin:7943"
		require.ErrorContains(t, twin.tryStart(), "setting cluster.node_id: a node n2 runs already and answers at n2:7944")
		left, err := os.ReadDir(twin.raft)
		require.NoError(t, err)
		require.Empty(t, left)
	})
}

// A node whose peers' names do not resolve says so, and which setting has them; it starts, since a name may come back.
//
// covers: cluster-heals
func TestPeersThatDoNotResolve(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		m := b.machine("n1").among("n1", "nowhere", "neither")
		m.start()
		time.Sleep(20 * time.Second)
		_, err := m.node.Ready(t.Context())
		require.ErrorContains(t, err, "setting cluster.peers: the host of ")
		require.ErrorContains(t, err, "does not resolve")
	})
}

// A node that began to make a cluster of its own while the others were down is let into theirs when they are back.
//
// covers: cluster-heals
func TestANodeThatMadeAClusterOfItsOwn(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		all := b.three()
		b.stop(all...)
		fourth := b.joiner("n4")
		fourth.config.Cluster.InitialMembers = nil
		fourth.start()
		b.start(all...)
		time.Sleep(time.Minute)
		_, err := fourth.node.Ready(t.Context())
		require.NoError(t, err)
		require.Len(t, all[0].everybody(), 4)
	})
}

// A member that is started without its peers, or at another address than the cluster knows, is told which setting to mend.
//
// covers: cluster-heals
func TestAMemberThatDoesNotFindItsCluster(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		all := b.three()
		m := all[2]
		m.stop()
		whole, host := m.config, m.host
		m.config.Cluster.Peers = nil
		require.ErrorContains(t, m.tryStart(), "setting cluster.peers: "+m.raft+" holds the metadata of a cluster of node n3 and n1, n2")

		m.host, m.config.Cluster.Peers = b.net.Host("moved"), []string{"n1@n1:7943", "n2@n2:7943", "n3@moved:7943"}
		m.start()
		time.Sleep(30 * time.Second)
		_, err := m.node.Ready(t.Context())
		require.ErrorContains(t, err, "setting cluster.advertise_addr: n1, n2 of its cluster look for node n3 at n3:7943, and it says that it is at moved:7943")
		m.stop()

		m.host, m.config = host, whole
		b.start(m)
	})
}
