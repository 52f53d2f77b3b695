package node_test

import (
	"fmt"
	"io"
	"net"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"narad.example/narad/config"
	"narad.example/narad/vfs"
)

// No member listens on the port above Raft's, and the fourth node has no member records to read the addresses from.
func TestNodesDialWhatAMemberSays(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		all := b.three(func(m *machine) { m.config.Cluster.RPCAddr = ":900" + m.name[1:] })
		b.votes(all[0], b.joiner("n4"))
		require.Equal(t, "n2:9002", all[0].member("n2").Addr)
	})
}

func TestSecretsThatWereMadeFromFiles(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		all := b.three(func(m *machine) {
			end := map[string]string{"n1": "\n", "n2": "\r\n"}[m.name]
			m.secrets = config.SecretsFrom([]string{
				"NARAD_ADMIN_PASSWORD=" + adminPassword + "\n", "NARAD_CLUSTER_SECRET=" + clusterSecret + end, "NARAD_CLUSTER_SECRET_PREVIOUS=" + clusterSecret + end,
			})
			require.Equal(t, clusterSecret+end, m.secrets.PeerSecret(), "what a member of an earlier release expects")
		})
		for i, m := range all {
			require.NoError(t, m.remote(t.Context(), fmt.Sprint("dr", i), "target", ""))
		}
	})
}

func TestAChangedAdminPasswordIsTold(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		m := b.single("orders")
		for _, password := range []string{adminPassword, "", "hunter2"} {
			m.stop()
			m.secrets.AdminPassword = password
			m.start()
			time.Sleep(time.Second)
			require.Equal(t, password == "hunter2", m.said("narad user passwd"))
			m.produce("orders", "k", "with the first password")
		}
		require.False(t, m.said("hunter2"))
	})
}

func TestLimitsOfZeroAreNone(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		m := b.machine("node-1")
		m.config.HTTP.MaxConnections, m.config.HTTP.MaxConsumeInFlightPerUser = 0, 0
		m.start()
		m.create("orders")
		m.produce("orders", "k", "first")
		require.Equal(t, []string{"first"}, m.consume("orders", 1))
	})
}

func TestAFolderOfAnotherRelease(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		for _, m := range []*machine{b.machine("alone"), b.machine("n1").among("n1", "n2", "n3"), b.joiner("n4")} {
			dir := m.config.Storage.DataDir
			require.NoError(t, m.disk.MkdirAll(dir+"/metastore", 0o700))
			require.NoError(t, vfs.WriteFile(m.disk, dir+"/metastore/raft.db", []byte("theirs"), 0o600))
			require.ErrorContains(t, m.tryStart(), "metastore/raft.db is of another release")
			left, err := m.disk.ReadDir(dir)
			require.NoError(t, err)
			require.Len(t, left, 1)
			require.NoFileExists(t, m.raft+"/raft.db")
		}
	})
}

// bareStream carries Raft without a hello.
type bareStream struct {
	net.Listener
	of *machine
}

func (s bareStream) Dial(addr raft.ServerAddress, _ time.Duration) (net.Conn, error) {
	return s.of.host.Dial(s.of.b.t.Context(), "tcp", string(addr), nil)
}

// A peer that speaks plain Raft stands in for Narad 2.x. It is neither asked for its vote nor followed, although the new node knows no cluster yet.
func TestANodeOfAnotherReleaseIsNeverJoined(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		other, m := b.machine("n2"), b.machine("n1").among("n1", "n2", "n3")
		l, err := other.host.Listen("tcp", ":7943")
		require.NoError(t, err)
		theirs := raft.NewNetworkTransport(bareStream{l, other}, 0, time.Second, io.Discard)
		defer func() { require.NoError(t, theirs.Close()) }()
		m.start()
		select {
		case <-theirs.Consumer():
			t.Error("the other release was asked for its vote")
		case <-time.After(20 * time.Second):
		}
		lead := &raft.AppendEntriesRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: 3, ID: []byte("n2"), Addr: []byte("n2:7943")}, Term: 1000}
		require.Error(t, theirs.AppendEntries("n1", "n1:7943", lead, new(raft.AppendEntriesResponse)))
		require.Less(t, m.node.Term(), lead.Term)
		_, err = m.node.Ready(t.Context())
		require.ErrorContains(t, err, "2.x")
	})
}
