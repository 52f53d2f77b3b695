package cli

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// broker is a topic that takes 10 ms for each request.
type broker struct {
	mu             sync.Mutex
	stored, acked  int
	made, deleted  int
	status         int           // of each produce, 0 for 202
	hangs          time.Duration // as long as the first produce takes
	missing, began bool
}

func (b *broker) RoundTrip(r *http.Request) (*http.Response, error) {
	b.mu.Lock()
	took := 10 * time.Millisecond
	if strings.HasSuffix(r.URL.Path, "batch") && !b.began {
		b.began, took = true, took+b.hangs
	}
	b.mu.Unlock()
	select {
	case <-time.After(took):
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, err
	}
	status, answer := b.answer(r, body)
	rec := httptest.NewRecorder()
	rec.WriteHeader(status)
	if answer != nil {
		err = json.NewEncoder(rec).Encode(answer)
	}
	return rec.Result(), err
}

func (b *broker) answer(r *http.Request, body []byte) (int, any) {
	b.mu.Lock()
	defer b.mu.Unlock()
	var sent struct {
		Messages []any    `json:"messages"`
		Handles  []string `json:"receipt_handles"`
	}
	_ = json.Unmarshal(body, &sent) // not every request has a body
	switch path := r.URL.Path; {
	case strings.HasSuffix(path, "/topics"):
		b.made++
		return http.StatusCreated, map[string]any{}
	case r.Method == http.MethodDelete:
		b.deleted++
		return http.StatusNoContent, nil
	case strings.HasSuffix(path, "/produce/batch"):
		if b.status != 0 {
			return b.status, map[string]string{"error": "refused"}
		}
		b.stored += len(sent.Messages)
		return http.StatusAccepted, map[string]any{}
	case strings.HasSuffix(path, "/consume"):
		limit, _ := strconv.Atoi(r.URL.Query().Get("max"))
		ms := make([]map[string]any, min(limit, b.stored))
		for i := range ms {
			ms[i] = map[string]any{"payload": "0123456789", "receipt_handle": "h"}
		}
		b.stored -= len(ms)
		return http.StatusOK, map[string]any{"messages": ms}
	case strings.HasSuffix(path, "/ack"):
		b.acked += len(sent.Handles)
		return http.StatusOK, map[string]any{"results": make([]map[string]int, len(sent.Handles))}
	case b.missing:
		return http.StatusNotFound, map[string]string{"error": "no such topic"}
	}
	return http.StatusOK, map[string]any{}
}

// row is the line of a table that begins with name, in words.
func row(out, name string) []string {
	for line := range strings.Lines(out) {
		if words := strings.Fields(line); len(words) > 0 && words[0] == name {
			return words
		}
	}
	return nil
}

// covers: clients-go-on
func TestBench(t *testing.T) {
	bench := func(t *testing.T, b *broker, args string) (string, error) {
		return runWith(t.Context(), b, nil, "", strings.Fields("bench t --size 10 "+args)...)
	}
	for name, test := range map[string]func(t *testing.T){
		"for a time": func(t *testing.T) {
			out, err := bench(t, &broker{}, "--for 9995ms --workers 2 --batch 50")
			require.NoError(t, err)
			require.Equal(t, []string{"produce", "100000", "10000", "0.1", "10ms", "10ms", "10ms", "10ms", "0", "-"}, row(out, "produce"))
			require.Regexp(t, `5s: \d+ records produced, 0 errors so far`, out)
		},
		"so many records, and back": func(t *testing.T) {
			b := &broker{}
			out, err := bench(t, b, "--count 1234 --clients 3 --batch 100 --consume")
			require.NoError(t, err)
			require.Equal(t, "1234", row(out, "produce")[1])
			require.Equal(t, "1234", row(out, "consume")[1])
			require.Equal(t, 1234, b.acked)
			require.Zero(t, b.made)
		},
		"a slow request counts although the time is over": func(t *testing.T) {
			out, err := bench(t, &broker{hangs: 20 * time.Second}, "--for 10s --clients 1 --batch 1000")
			require.NoError(t, err)
			require.Equal(t, []string{"produce", "1000", "50", "0.0", "20.01s", "20.01s", "20.01s", "20.01s", "0", "-"}, row(out, "produce"))
		},
		"a request that is never answered is an error": func(t *testing.T) {
			out, err := bench(t, &broker{hangs: time.Hour}, "--for 31s --clients 1 --batch 10")
			require.NoError(t, err)
			require.Equal(t, "1", row(out, "produce")[8])
		},
		"errors that may pass": func(t *testing.T) {
			out, err := bench(t, &broker{status: 503}, "--for 1s --clients 1")
			require.ErrorContains(t, err, "503", "nothing was measured")
			require.Equal(t, []string{"produce", "0", "0", "0.0", "0s", "0s", "0s", "0s", "10"}, row(out, "produce")[:9])
		},
		"a refusal ends it": func(t *testing.T) {
			began := time.Now()
			b := &broker{status: 403}
			_, err := bench(t, b, "--create")
			require.ErrorContains(t, err, "403")
			require.Less(t, time.Since(began), time.Second)
			require.Equal(t, []int{1, 1}, []int{b.made, b.deleted})
		},
		"no topic is made up": func(t *testing.T) {
			b := &broker{missing: true}
			_, err := bench(t, b, "")
			require.ErrorContains(t, err, "no such topic")
			require.Equal(t, []int{0, 0}, []int{b.made, b.stored})
		},
		"an interrupt shows what was measured": func(t *testing.T) {
			b := &broker{}
			ctx, cancel := context.WithTimeout(t.Context(), 2005*time.Millisecond)
			defer cancel()
			out, err := runWith(ctx, b, nil, "", strings.Fields("bench t --create --consume --count 1000000 --clients 1 --batch 10 --size 1")...)
			require.NoError(t, err)
			require.Equal(t, []string{"1990", "0"}, []string{row(out, "produce")[1], row(out, "produce")[8]})
			require.Equal(t, 1, b.deleted)
		},
	} {
		t.Run(name, func(t *testing.T) { synctest.Test(t, test) })
	}
	for _, args := range []string{"--size 0", "--batch 1001", "--clients 0", "--for 0s", "--batch 1000 --size 100000"} {
		_, err := bench(t, &broker{}, args)
		require.Error(t, err, args)
	}
}
