package client

import (
	"cmp"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"
)

// covers: clients-go-on
func TestAConsumeWhoseAnswerIsLostIsNotRepeated(t *testing.T) {
	var leases atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/healthz" {
			leases.Add(1)
			panic(http.ErrAbortHandler)
		}
	}))
	defer server.Close()
	c := New(Options{BaseURL: server.URL, HTTP: server.Client()})
	for _, consume := range []func() (any, error){
		func() (any, error) { return c.Consume(t.Context(), "t", ConsumeOptions{}) },
		func() (any, error) { return c.ConsumeBatch(t.Context(), "t", 5, ConsumeOptions{}) },
	} {
		_, err := c.Health(t.Context()) // leaves a connection to use again
		require.NoError(t, err)
		_, err = consume()
		require.Error(t, err)
		require.EqualValues(t, 1, leases.Swap(0))
	}
}

// The transport is only asked which way it would go: nothing is sent.
//
// covers: no-secret-anywhere
func TestOnlyHTTPSGoesThroughAProxy(t *testing.T) {
	for name, value := range map[string]string{"HTTP_PROXY": "proxy.invalid", "HTTPS_PROXY": "proxy.invalid", "NO_PROXY": "other.invalid"} {
		t.Setenv(name, value)
	}
	for _, given := range []*http.Client{nil, {}} {
		transport := cmp.Or(New(Options{HTTP: given}).http.Transport, http.DefaultTransport).(*http.Transport)
		for url, proxied := range map[string]bool{"http://node.invalid": false, "https://node.invalid": true} {
			proxy, err := transport.Proxy(httptest.NewRequestWithContext(t.Context(), http.MethodGet, url, http.NoBody))
			require.NoError(t, err)
			require.Equal(t, proxied, proxy != nil, url)
		}
	}
}
