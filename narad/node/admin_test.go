package node_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"narad.example/narad/config"
	"narad.example/narad/vfs"
)

// covers: delete-looks-for-unsent
func TestLeftOverLinksAreDeletedWithSecurityOff(t *testing.T) {
	for _, topic := range []string{"orders-dr", "orders"} {
		inBubble(t, func(t *testing.T, b *bubble) {
			m := link(t, b).source
			require.NoError(t, m.client().Remotes().Delete(t.Context(), "dr", true))
			m.stop()
			m.config.Security.Enabled, m.config.Remotes = false, config.Default().Remotes
			m.start()
			require.NoError(t, m.client().DeleteTopic(t.Context(), topic, true))
		})
	}
}

// covers: reencrypt-keeps-changes
func TestAKeyKeepsItsOwnDateAndCount(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		p := link(t, b)
		m := p.source
		m.stop()
		time.Sleep(10 * time.Minute)
		m.secrets.PreviousSecret, m.secrets.ClusterSecret = m.secrets.ClusterSecret, strings.Repeat("b2", 32)
		m.start()
		_, err := m.client().Remotes().Reencrypt(t.Context())
		require.NoError(t, err)
		first := time.Now().UTC().Format(time.RFC3339)
		time.Sleep(40 * time.Second)
		require.NoError(t, m.remote(t.Context(), "second", p.target.name, p.target.ca))
		require.NoError(t, m.client().Remotes().Delete(t.Context(), "dr", true))
		for _, from := range []string{"the log", "a snapshot"} {
			m.stop()
			m.start()
			list, err := m.client().Remotes().List(t.Context(), false)
			require.NoError(t, err)
			require.Equal(t, first, list.Key.FirstSealedAt, from)
			_, page := m.get("/metrics", true)
			require.Contains(t, page, `narad_remote_key_seals{key="current"} 2`, from)
			require.Regexp(t, `narad_remote_key_age_seconds{key="current"} 4\d\b`, page, from)
			require.NoError(t, m.node.Snapshot())
		}
	})
}

// covers: audit-trail
func TestAnAuditLineWaitsForTheLog(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		m := b.single("orders")
		for i, then := range []func(){func() { time.Sleep(25 * time.Second) }, m.stop} {
			m.log.full.Store(true)
			m.create(fmt.Sprint("t", i))
			time.Sleep(25 * time.Second)
			m.log.full.Store(false)
			then()
			require.Len(t, m.log.with("audit"), 2+i)
		}
	})
}

// covers: accepted-survives
func TestFoldersOfOthersAreLeftAlone(t *testing.T) {
	for _, name := range []string{"00112233aabbccdd.before-the-upgrade", "lost+found", "2024"} {
		inBubble(t, func(t *testing.T, b *bubble) {
			m := b.machine("n1")
			dir := "/n1/topics/" + name + "/0"
			require.NoError(t, m.disk.MkdirAll(dir, 0o700))
			m.start() // no obstacle to a first start
			require.NoError(t, vfs.WriteFile(m.disk, dir+"/notes", []byte("mine"), 0o600))
			m.create("orders")
			m.stop()
			m.start()
			time.Sleep(2 * time.Minute)
			require.Equal(t, "mine", m.read(dir+"/notes"))
		})
	}
}

// covers: cluster-heals
func TestANodeThatGrewKeepsTheLeadOverShortPauses(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		first := b.machine("n1")
		first.start()
		first.stop()
		all := []*machine{first, b.machine("n2"), b.machine("n3")}
		for _, m := range all {
			m.among("n1", "n2", "n3")
			if m != first {
				m.config.Cluster.InitialMembers = []string{"n1"}
			}
			m.start()
			b.ready(m)
			b.eventually("it votes", func() bool { v := first.member(m.name); return v != nil && v.Voter })
		}
		term := first.node.Term()
		for range 5 {
			for _, frozen := range []bool{true, false} {
				all[1].host.Freeze(frozen)
				all[2].host.Freeze(frozen)
				time.Sleep(200 * time.Millisecond)
			}
			time.Sleep(3 * time.Second)
		}
		require.Equal(t, term, first.node.Term())
	})
}

func TestACertificateThatDoesNotFitItsKeyIsWarnedOf(t *testing.T) {
	inBubble(t, func(t *testing.T, b *bubble) {
		m, renewed := b.machine("n1"), b.machine("n2")
		renewed.name = m.name
		renewed.serveTLS(time.Now())
		m.serveTLS(time.Now())
		m.start()
		install := func(from, to string) (warnings int) {
			require.NoError(t, os.Rename(from, to))
			require.NoError(t, os.Chtimes(to, time.Now(), time.Now()))
			time.Sleep(11 * time.Second)
			return strings.Count(m.log.String(), "private key does not match")
		}
		require.Equal(t, 1, install(renewed.config.HTTP.TLSCertFile, m.config.HTTP.TLSCertFile))
		m.create("old")
		require.Equal(t, 1, install(renewed.config.HTTP.TLSKeyFile, m.config.HTTP.TLSKeyFile))
		b.http.CloseIdleConnections()
		b.trust(renewed.ca)
		m.create("new")
	})
}
