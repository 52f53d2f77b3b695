package cluster

import (
	"crypto/rand"
	"encoding/base64"
)

// adminUser is the root admin of every cluster, and fakeUser the one user of a fake target.
const (
	adminUser = "admin"
	fakeUser  = "link"
)

// Where a node finds the admin's password, its cluster secret, and the one before a rotation.
const (
	adminEnv    = "NARAD_ADMIN_PASSWORD"
	secretEnv   = "NARAD_CLUSTER_SECRET"
	previousEnv = "NARAD_CLUSTER_SECRET_PREVIOUS"
)

// Secrets are what a rig's nodes and its fake are given, new for each rig.
type Secrets struct {
	Admin   string            // the admin's password, the same on both sides
	Cluster map[string]string // by side: base64 of 32 bytes
	Fake    string            // the password of the fake's one user
}

func newSecrets(random func(name string) []byte) Secrets {
	return Secrets{
		Admin: base64.RawURLEncoding.EncodeToString(random("admin")), Fake: base64.RawURLEncoding.EncodeToString(random("fake user")),
		Cluster: map[string]string{
			Source: base64.StdEncoding.EncodeToString(random("cluster " + Source)), Target: base64.StdEncoding.EncodeToString(random("cluster " + Target)),
		},
	}
}

// env is the secret part of a node's environment.
func (s *Secrets) env(side string) map[string]string {
	return map[string]string{adminEnv: s.Admin, secretEnv: s.Cluster[side]}
}

// Environ is the environment that gives a node these secrets.
func Environ(admin, secret, previous string) []string {
	return []string{adminEnv + "=" + admin, secretEnv + "=" + secret, previousEnv + "=" + previous}
}

// random returns n bytes of the system's random source.
func random(n int) []byte {
	b := make([]byte, n)
	_, _ = rand.Read(b) // never fails
	return b
}

// anew is a secret that no other rig has, whatever its name.
func anew(string) []byte { return random(32) }
