package config

import (
	"fmt"
	"os"
	"slices"
	"strings"
)

// Secrets come from the environment only and print as nothing.
type Secrets struct {
	AdminPassword  string // NARAD_ADMIN_PASSWORD; empty lets the first start make one
	ClusterSecret  string // NARAD_CLUSTER_SECRET
	PreviousSecret string // NARAD_CLUSTER_SECRET_PREVIOUS: opens old ciphertexts, never authenticates

	lineEnd string // that was cut off ClusterSecret
}

// PeerSecret is the cluster secret as it was given. A member of an earlier release takes a line end for a part of it.
func (s Secrets) PeerSecret() string { return s.ClusterSecret + s.lineEnd }

// String hides the values.
func (Secrets) String() string { return "secrets (hidden)" }

// GoString hides the values.
func (Secrets) GoString() string { return "secrets (hidden)" }

// Format hides the values from every verb.
func (Secrets) Format(f fmt.State, _ rune) { _, _ = f.Write([]byte("secrets (hidden)")) }

const (
	adminPassword  = "NARAD_ADMIN_PASSWORD"
	clusterSecret  = "NARAD_CLUSTER_SECRET"
	previousSecret = "NARAD_CLUSTER_SECRET_PREVIOUS"
)

var secretNames = []string{adminPassword, clusterSecret, previousSecret}

// SecretsFrom reads them from an environment, without a line end, and takes them out of this process's own, so that no child inherits them.
func SecretsFrom(env []string) Secrets {
	var s Secrets
	for name, field := range map[string]*string{
		adminPassword: &s.AdminPassword, clusterSecret: &s.ClusterSecret, previousSecret: &s.PreviousSecret,
	} {
		i := slices.IndexFunc(env, func(kv string) bool { return strings.HasPrefix(kv, name+"=") })
		if i >= 0 {
			given := strings.TrimPrefix(env[i], name+"=")
			*field = trimLineEnd(given)
			if name == clusterSecret {
				s.lineEnd = given[len(*field):]
			}
		}
		_ = os.Unsetenv(name)
	}
	return s
}
