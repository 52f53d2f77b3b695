package node

import (
	"context"
	"math/rand/v2"
	"slices"

	"narad.example/narad/audit"
	"narad.example/narad/cluster"
	"narad.example/narad/meta"
	"narad.example/narad/remote/link"
	"narad.example/narad/remote/outbound"
	"narad.example/narad/remote/sender"
	"narad.example/narad/remote/vault"
	"narad.example/narad/wire"
)

// remotePlane is everything that sends to other clusters.
type remotePlane struct {
	*site
	keys    *vault.Keys
	guard   *outbound.Guard
	vault   *vault.Vault
	senders *sender.Senders
	health  *remoteHealth
}

// mayHold refuses a node that must not run while its metadata holds a remote.
func (r *remotePlane) mayHold() error {
	if len(r.meta.Remotes()) > 0 && (!r.cfg.Security.Enabled || r.keys.Usable() != nil) {
		return errRemotes
	}
	return nil
}

// open builds the credential cache and the senders.
func (r *remotePlane) open(context.Context) error {
	if err := r.mayHold(); err != nil {
		return err
	}
	r.health = newRemoteHealth(r.wall, r.metrics)
	security := r.cfg.Security
	r.vault = vault.New(vault.Options{
		State: r.meta.State, Keys: r.keys, Guard: r.guard, Dial: r.o.Network.Dial, Now: r.o.Now, Logger: r.log,
		Secure: func() bool { return security.Enabled && !security.AllowLegacyClusterAuth }, Observer: vaultObserver{r.health},
	})
	if !r.single() && r.cfg.Cluster.TLSCertFile == "" {
		r.loops.run("plaintext watch", r.watchPlaintext)
	}
	if len(r.cfg.Remotes.AllowedHosts) > 0 {
		r.metrics.Remote.Allowlist.Set(1)
	}
	var source *rand.Rand
	if r.o.Seed != 0 {
		source = rand.New(rand.NewPCG(r.o.Seed, 0x5e4de4))
	}
	r.senders = sender.New(sender.Options{
		Remotes: remotes{r.vault}, Logger: r.log, Observer: senderObserver{r.health, r.metrics.Topics, r.metrics.Remote.HeldBytes}, Rand: source,
		MaxHeld: r.cfg.Remotes.MaxHeldBytes, Now: r.o.Now,
	})
	return nil
}

// watchPlaintext warns when this node holds remotes over plaintext Raft, and keeps the gauge.
func (r *remotePlane) watchPlaintext(ctx context.Context) error {
	warned := false
	return r.follow(ctx, func() {
		if len(r.meta.Remotes()) == 0 {
			r.metrics.Remote.PlaintextRaft.Set(0)
			return
		}
		r.metrics.Remote.PlaintextRaft.Set(1)
		if !warned {
			r.log.Warn("this node holds remotes over plaintext Raft: set cluster.tls_cert_file, cluster.tls_key_file and cluster.tls_ca_file")
			warned = true
		}
	})
}

// openRemotes builds the remote plane.
func (n *Node) openRemotes(ctx context.Context) error {
	if err := n.remote.open(ctx); err != nil {
		return err
	}
	n.base.run("credentials", func(ctx context.Context) error {
		select { // before it is current this replica may hold what was sealed under a secret of long ago
		case <-n.status.whenCurrent:
		case <-ctx.Done():
		}
		return n.remote.vault.Run(ctx)
	})
	return nil
}

// openLinks builds the writes of remotes and remote children.
func (n *Node) openLinks(context.Context) error {
	n.here.Links = link.New(link.Options{
		NodeID: n.id, State: n.meta.State, Raft: n.meta, Ledger: n.meta, Leader: n.nodes, Vault: n.remote.vault, Keys: n.remote.keys,
		Guard: n.remote.guard, Fan: n.nodes, Backlog: n.nodes, Lag: n.nodes, Cursors: n.nodes, Members: n.nodes, Audit: audit.New(n.log),
		Admin: n.remote.isAdmin, Refused: n.remote.senders.Refused, Health: n.remote.health, Now: n.o.Now,
		Unaudited: n.o.Unaudited,
		View:      func(stub meta.Topic) wire.Topic { return cluster.View(stub, nil) },
		Settings: link.Settings{
			Security: n.cfg.Security.Enabled, APIHopEncrypted: n.cfg.Remotes.APIHopEncrypted,
			LegacyClusterAuth: n.cfg.Security.AllowLegacyClusterAuth, RaftTLS: n.cfg.Cluster.TLSCertFile != "",
		},
	})
	n.loops.run("audit trail", n.here.Links.FollowTrail)
	return nil
}

// isAdmin tells whether a user of the metadata is an admin, which the leader asks again.
func (r *remotePlane) isAdmin(user string) bool {
	u, ok := r.meta.User(user)
	return ok && (u.Root || slices.ContainsFunc(u.Grants, func(g wire.Grant) bool { return g.Action == wire.ActionAdmin }))
}
