package client

import (
	"net/http"
	"net/url"
	"sync"
	"time"
)

// NewTransport makes a transport with Go's defaults, except that only https goes through a proxy of the environment: of plain http
// the proxy would read the password.
func NewTransport() *http.Transport {
	t := new(http.Transport)
	if defaults, ok := http.DefaultTransport.(*http.Transport); ok {
		t = defaults.Clone()
	}
	t.IdleConnTimeout = 30 * time.Second // before a node closes it, just as a request that cannot be repeated begins
	t.Proxy = func(r *http.Request) (proxy *url.URL, err error) {
		if r.URL.Scheme == "https" {
			proxy, err = http.ProxyFromEnvironment(r)
		}
		return proxy, err
	}
	return t
}

// sharedTransport holds the connections of all Clients that were given no transport.
var sharedTransport = sync.OnceValue(NewTransport)
