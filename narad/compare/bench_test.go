package compare

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"narad.example/narad/client"
	"narad.example/narad/wire"
)

// served are topics whose records come over HTTP.
type served struct {
	*topics
	api *client.Client
}

func (s served) Replay(ctx context.Context, topic string, partition int, offset int64) (*wire.Message, error) {
	return s.api.Replay(ctx, topic, partition, offset)
}

// BenchmarkCompare compares b.N records of 200 bytes, and reports the ratio to the time in which as many readers merely read both sides.
// The server makes the records up, which is faster than any broker and so makes the ratio worse.
func BenchmarkCompare(b *testing.B) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = fmt.Fprintf(w, `{"offset":%s,"key":"%.3[1]s","payload":{"id":"%191[1]s"}}`, r.FormValue("offset"))
	}))
	defer server.Close()
	transport := &http.Transport{MaxIdleConnsPerHost: 2 * DefaultReaders}
	defer transport.CloseIdleConnections()
	log := [][]string{make([]string, b.N)}
	source := served{&topics{logs: map[string][][]string{"p": log, "c": log}}, client.New(client.Options{BaseURL: server.URL, HTTP: &http.Client{Transport: transport}})}

	began := time.Now()
	var readers errgroup.Group
	for reader := range 2 * DefaultReaders {
		readers.Go(func() (err error) {
			for offset := reader / 2; offset < b.N && err == nil; offset += DefaultReaders {
				_, err = source.Replay(b.Context(), []string{"p", "c"}[reader%2], 0, int64(offset))
			}
			return err
		})
	}
	require.NoError(b, readers.Wait())
	reading := time.Since(began)

	b.ResetTimer()
	r, err := Run(b.Context(), Options{Source: source, Parent: "p", Child: "c"})
	require.NoError(b, err)
	require.Equal(b, fmt.Sprint("equal ", b.N), told(r))
	b.ReportMetric(float64(b.Elapsed())/float64(reading), "compare/read")
}
