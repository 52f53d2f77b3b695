package run

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"sync"

	"narad.example/harness/cluster"
	"narad.example/scenarios"
)

// rotate gives the source another cluster secret, with the old one as the previous, and restarts its nodes. Each must seal with another key
// afterwards, or they were only restarted.
func (p *injector) rotate(ctx context.Context, f scenarios.Fault) {
	nodes := p.sources()
	before := p.keyVersion(ctx, p.asked(nodes))
	var fresh [32]byte
	_, _ = rand.Read(fresh[:]) // never fails
	secret := base64.StdEncoding.EncodeToString(fresh[:])
	p.mu.Lock()
	p.secrets = append(p.secrets, secret)
	p.mu.Unlock()
	for name, n := range able[cluster.Keyed](&p.scene) {
		previous := n.ClusterSecret()
		if name == f.Forgets {
			previous = ""
		}
		n.SetClusterSecret(secret, previous)
	}
	var restarts sync.WaitGroup
	for _, n := range nodes {
		restarts.Go(func() { p.guard(f.Name(), func() { p.restart(ctx, f, n) }) })
		if f.RotateSecret == scenarios.InTurn {
			restarts.Wait()
		}
	}
	restarts.Wait()
	for _, n := range nodes {
		if after := p.keyVersion(ctx, n); before == "" || after == "" || after == before {
			p.trouble("%s: nothing shows that %s seals with another key", f.Name(), n.Name())
		}
	}
}

// able are the nodes of the source that have an ability, spares too, by name.
func able[T any](p *scene) map[string]T {
	all := map[string]T{}
	for i := range p.s.Source.Nodes + p.s.Source.Spares {
		n, err := p.Node(fmt.Sprintf("%s-%d", cluster.Source, i+1))
		if can, ok := n.(T); err == nil && ok {
			all[n.Name()] = can
		}
	}
	return all
}

// keyVersion names the key with which a node seals passwords, "" when it does not say.
func (p *injector) keyVersion(ctx context.Context, n cluster.Node) (version string) {
	ctx, cancel := context.WithTimeout(ctx, healLimit)
	defer cancel()
	until(ctx, p.o.sampleEvery(), func() bool {
		all, err := n.Client().Remotes().List(ctx, false)
		version = all.Key.KeyVersion
		return err == nil
	})
	return version
}
