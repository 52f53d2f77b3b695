package deploy

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// The image runs without a network, as nobody, and its own health check finds it well.
func TestTheImageRuns(t *testing.T) {
	if exec.CommandContext(t.Context(), "docker", "version").Run() != nil {
		t.Skip("no docker engine answers")
	}
	name := fmt.Sprintf("narad-image-test-%d", os.Getpid())
	run(t, "../..", nil, "make", "image", "IMAGE="+name)
	defer run(t, "", nil, "docker", "image", "rm", "-f", name)
	run(t, "", nil, "docker", "run", "-d", "--name", name, "--network", "none", "-e", "NARAD_ADMIN_PASSWORD=a password of tests", name)
	defer run(t, "", nil, "docker", "rm", "-f", "-v", name)
	state := func(field string) string {
		return strings.TrimSpace(run(t, "", nil, "docker", "inspect", "-f", "{{"+field+"}}", name))
	}
	require.True(t, waitFor(func() bool { return state(".State.Health.Status") == "healthy" }), "it is not healthy")
	require.Equal(t, "10001:10001", state(".Config.User"))
	require.Equal(t, "/var/lib/narad", state("(index .Mounts 0).Destination"))

	narad := func(args ...string) string {
		asAdmin := []string{"exec", "-e", "NARAD_USER=admin", "-e", "NARAD_PASS=a password of tests", name, "/narad"}
		return run(t, "", nil, "docker", append(asAdmin, args...)...)
	}
	narad("topic", "add", "orders")
	narad("pub", "orders", "the first record")
	require.Contains(t, narad("sub", "orders", "--count", "1"), "the first record")
}
