package node

import (
	"crypto/tls"
	"crypto/x509"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"narad.example/narad/bubble"
	"narad.example/narad/memlog"
)

func TestUnusableCertificateFilesAreWarnedOfDaily(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log memlog.Log
		c := &certificates{certFile: t.TempDir() + "/gone.pem", log: log.Logger(), stamp: [2]time.Time{time.Now()}}
		c.cert.Store(&tls.Certificate{Leaf: new(x509.Certificate)})
		bubble.Run(t, c.follow)
		bubble.Pass(25 * time.Hour)
		require.Equal(t, 2, strings.Count(log.String(), "level=WARN"))
	})
}
