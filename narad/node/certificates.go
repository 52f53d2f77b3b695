package node

import (
	"context"
	"crypto/tls"
	"fmt"
	"log/slog"
	"os"
	"sync/atomic"
	"time"
)

const (
	recheck   = 10 * time.Second // between two looks at the files
	warnAgain = 24 * time.Hour   // of files that stay unusable
)

// certificates serves the API's certificate from two files and reads them again when they change.
type certificates struct {
	certFile, keyFile string
	log               *slog.Logger
	cert              atomic.Pointer[tls.Certificate]
	stamp             [2]time.Time // of the files that cert came from; follow owns it
}

func newCertificates(certFile, keyFile string, log *slog.Logger) (*certificates, error) {
	c := &certificates{certFile: certFile, keyFile: keyFile, log: log}
	_, err := c.load()
	return c, err
}

// load reads the files if they have changed, and returns when they did.
func (c *certificates) load() (stamp [2]time.Time, err error) {
	for i, name := range []string{c.certFile, c.keyFile} {
		if info, missing := os.Stat(name); missing == nil {
			stamp[i] = info.ModTime()
		}
	}
	if c.cert.Load() != nil && stamp == c.stamp {
		return stamp, nil
	}
	cert, err := tls.LoadX509KeyPair(c.certFile, c.keyFile)
	if err != nil {
		return stamp, fmt.Errorf("setting http.tls_cert_file: %w", err)
	}
	c.cert.Store(&cert)
	c.stamp = stamp
	return stamp, nil
}

// follow loads renewed files, and warns of each renewal that cannot be used. It does not wait for a handshake: clients keep their connections.
func (c *certificates) follow(ctx context.Context) error {
	tick := time.NewTicker(recheck)
	defer tick.Stop()
	var warned time.Time
	var warnedOf [2]time.Time
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		switch stamp, err := c.load(); {
		case err == nil:
			warned = time.Time{}
		case stamp != warnedOf || time.Since(warned) >= warnAgain:
			warned, warnedOf = time.Now(), stamp
			c.log.Warn("the new certificate of the API cannot be used; the old one is still served",
				slog.String("file", c.certFile), slog.Time("not_after", c.cert.Load().Leaf.NotAfter), slog.Any("error", err))
		}
	}
}

// config is the API's TLS configuration: HTTP/1.1, TLS 1.2 or later. It is nil without certificates.
func (c *certificates) config() *tls.Config {
	if c == nil {
		return nil
	}
	return &tls.Config{
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return c.cert.Load(), nil },
		MinVersion:     tls.VersionTLS12, NextProtos: []string{"http/1.1"},
	}
}
