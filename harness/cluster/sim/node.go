package sim

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"narad.example/harness/cluster"
	"narad.example/narad/config"
	"narad.example/narad/node"
	"narad.example/narad/sleep"
	"narad.example/narad/vfs"
)

// apiPort is where every node of the simulation listens.
var apiPort = strconv.Itoa(cluster.APIPort)

// machine runs one node in this process (cluster.Machine). Its file system outlives its runs, as a disk does.
type machine struct {
	name     string
	host     *Host
	file     string // its configuration
	fs       *vfs.Mem
	raftDir  string
	seed     uint64
	log      *log
	web      *http.Client
	clock    wallClock
	lastWord lastWord

	breakpoints
	keyring

	older   atomic.Bool // the next start poses as a release before remotes
	starts  uint64      // so that no life makes the request IDs of another; of the one who starts the node
	mu      sync.Mutex  // guards running and config; never held while a node starts or ends
	running *node.Node
	config  config.Config // of the next start
}

// errState is the cause when a node is asked for what its state does not allow.
func (n *machine) errState(what string) error {
	return fmt.Errorf("%w: %s %s", cluster.ErrTrouble, n.name, what)
}

// readyPatience is how long a start waits for readiness that depends on other nodes.
const readyPatience = 10 * time.Second

// awaitReady returns once the node says that it is ready.
func (n *machine) awaitReady(ctx context.Context) error {
	at := func(ctx context.Context) (string, error) { return n.At(ctx, cluster.APIPort) }
	return cluster.AwaitReady(ctx, n.web, n.name, "/readyz", at, nil)
}

// patient waits for a node of a cluster: it needs a leader, and with it other nodes that may be started after it.
func (n *machine) patient(ctx context.Context) {
	if len(n.settings().Cluster.Peers) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, readyPatience)
	defer cancel()
	_ = n.awaitReady(ctx) // alone it may have nobody to be ready with
}

// At is where a port of the node is.
func (n *machine) At(_ context.Context, port int) (string, error) {
	return net.JoinHostPort(n.name, strconv.Itoa(port)), nil
}

// Start builds the node over the disk that its last run left.
func (n *machine) Start(ctx context.Context) error {
	if n.Running() {
		return n.errState("runs already")
	}
	n.fs.Thaw()
	n.starts++
	started, err := node.Start(ctx, node.Options{
		Config: n.settings(), Secrets: n.nextSecrets(), Network: n.host, FS: n.fs, RaftDir: n.raftDir, Fast: true, Seed: n.seed + n.starts<<32, Now: n.clock.now,
		Unaudited: n.lastWord.at, AtMoveStep: n.atMoveStep, Older: n.older.Load(),
		Logger: slog.New(slog.NewJSONHandler(n.log, &slog.HandlerOptions{Level: slog.LevelDebug})),
	})
	if err != nil {
		return fmt.Errorf("%w: starting %s: %w", cluster.ErrTrouble, n.name, err)
	}
	n.set(started)
	n.patient(ctx)
	return nil
}

// Renew has later starts be of the present release.
func (n *machine) Renew(context.Context) error {
	n.older.Store(false)
	return nil
}

// StartSlowly starts the node while no byte comes to it or from it (cluster.Slow).
func (n *machine) StartSlowly(ctx context.Context, still time.Duration) error {
	n.host.Freeze(true)
	awake := make(chan struct{})
	go func() {
		defer close(awake)
		sleep.For(ctx, still)
		n.host.Freeze(false)
	}()
	err := n.Start(ctx)
	<-awake
	if err == nil {
		n.patient(ctx) // as Start, whose patience was over perhaps
	}
	return err
}

// Configure has the next start take a configuration, which is read as a node reads its file.
func (n *machine) Configure(_ context.Context, file []byte) error {
	if err := os.WriteFile(n.file, file, 0o600); err != nil {
		return err
	}
	c, err := config.Load(config.Sources{File: n.file})
	if err != nil {
		return err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.config = c
	return nil
}

func (n *machine) settings() config.Config {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.config
}

func (n *machine) set(to *node.Node) (was *node.Node) {
	n.mu.Lock()
	defer n.mu.Unlock()
	was, n.running = n.running, to
	return was
}

// Stop ends the node gracefully.
func (n *machine) Stop(ctx context.Context) error {
	if was := n.set(nil); was != nil {
		return was.Stop(ctx)
	}
	return n.errState("does not run")
}

// Kill is SIGKILL: nothing more reaches the disk, every connection is reset, then the goroutines end.
func (n *machine) Kill(context.Context) error {
	was := n.set(nil)
	if was == nil {
		return n.errState("does not run")
	}
	n.fs.Freeze()
	n.log.mute(true)
	n.host.Freeze(false)
	n.host.Cut()
	n.lastWord.letGo() // what was held can reach nobody any more
	was.Kill()
	n.log.mute(false)
	return nil
}

// Pause holds every byte from and to the node.
func (n *machine) Pause(context.Context) error {
	if !n.Running() {
		return n.errState("does not run")
	}
	n.host.Freeze(true)
	return nil
}

// Resume lets the bytes go.
func (n *machine) Resume(context.Context) error {
	n.host.Freeze(false)
	return nil
}

// Running tells whether the node is there.
func (n *machine) Running() bool {
	return n.present() != nil
}

// Move begins to move a partition (cluster.Mover).
func (n *machine) Move(ctx context.Context, topic string, partition int, to string) error {
	running := n.present()
	if running == nil {
		return n.errState("does not run")
	}
	return running.Move(ctx, topic, partition, to)
}

// StepDown hands the lead over (cluster.Stepper).
func (n *machine) StepDown(ctx context.Context) error {
	running := n.present()
	if running == nil {
		return n.errState("does not run")
	}
	return running.StepDown(ctx)
}

// Term is Raft's (cluster.Stepper).
func (n *machine) Term() uint64 {
	if running := n.present(); running != nil {
		return running.Term()
	}
	return 0
}

// present is the node while it runs, nil else.
func (n *machine) present() *node.Node {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.running
}

// Log is what the node has logged so far.
func (n *machine) Log() ([]byte, error) { return os.ReadFile(n.log.file.Name()) }

// failure is why the node ended by itself, nil while it runs or after it was ended on purpose.
func (n *machine) failure() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.running == nil {
		return nil
	}
	return n.running.Failure()
}

// keyring holds the secrets of a node's next start.
type keyring struct {
	mu      sync.Mutex // guards secrets
	secrets config.Secrets
}

// nextSecrets reads them from an environment, as a real node does.
func (k *keyring) nextSecrets() config.Secrets {
	k.mu.Lock()
	defer k.mu.Unlock()
	return config.SecretsFrom(cluster.Environ(k.secrets.AdminPassword, k.secrets.ClusterSecret, k.secrets.PreviousSecret))
}

// ClusterSecret is that of the next start (cluster.Keyed).
func (k *keyring) ClusterSecret() string { return k.nextSecrets().ClusterSecret }

// SetClusterSecret gives later starts other secrets (cluster.Keyed).
func (k *keyring) SetClusterSecret(secret, previous string) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.secrets.ClusterSecret, k.secrets.PreviousSecret = secret, previous
}

// log is a node's output over all its starts, in its file of the run folder.
type log struct {
	mu    sync.Mutex // guards everything below
	file  *os.File
	muted bool
}

// Write takes one line. While muted it takes nothing: a killed process logs nothing.
func (l *log) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.muted {
		return len(p), nil
	}
	return l.file.Write(p)
}

func (l *log) mute(on bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.muted = on
}
