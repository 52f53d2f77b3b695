package meta

import (
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"narad.example/narad/memlog"
	"narad.example/narad/wire"
)

var errFull = errors.New("no space left on device")

// A node whose disk takes no more of the log does not end: it refuses changes, says why, tries to lead now and then, and goes on by itself once
// the disk does, with all that was ever answered.
//
// covers: metadata-agrees
func TestADiskThatTakesNoLog(t *testing.T) {
	for name, small := range map[string]bool{"full": true, "broken": false} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				dir, log := t.TempDir(), &memlog.Log{}
				var bad atomic.Bool
				open := func() *Store {
					s, err := Open(Options{
						NodeID: "one", Dir: dir, Bootstrap: []Server{{ID: "one", Addr: "one:1"}}, Logger: log.Logger(),
						DiskFails: func(entries bool) error {
							if bad.Load() && (entries || !small) {
								return errFull
							}
							return nil
						},
					})
					require.NoError(t, err)
					return s
				}
				s := open()
				defer func() { require.NoError(t, s.Close()) }()
				_, err := s.Propose(t.Context(), member("one"))
				require.NoError(t, err)
				require.NoError(t, s.DiskFailed())
				term := s.Term()

				bad.Store(true)
				for range 30 {
					_, err = s.Propose(t.Context(), CreateTopic{Topic: on("one", "t")})
					require.Equal(t, wire.Unavailable, wire.KindOf(err))
					time.Sleep(2 * time.Second)
				}
				require.ErrorIs(t, s.DiskFailed(), errFull)
				require.Less(t, s.Term(), term+60)
				require.Equal(t, 1, strings.Count(log.String(), "the Raft log cannot be written"))

				bad.Store(false)
				time.Sleep(3 * afterOthers)
				_, err = s.Propose(t.Context(), CreateTopic{Topic: on("one", "later")})
				require.NoError(t, err)
				require.NoError(t, s.DiskFailed())
				term = s.Term()
				require.NoError(t, s.Close())
				s = open()
				_, err = s.Propose(t.Context(), member("one"))
				require.NoError(t, err)
				require.Greater(t, s.Term(), term, "no term is forgotten")
				require.Len(t, s.Topics(), 1)
			})
		})
	}
}
