package cli

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// form is a command as somebody types it. sends and prints are patterns; the error of a command that fails is printed behind "error: ".
type form struct {
	args, stdin   string
	terminal      bool
	answers       []string
	sends, prints string
}

func play(t *testing.T, forms []form) {
	t.Helper()
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("file", []byte(`{"a":1}`), 0o600))
	for _, f := range forms {
		t.Run(f.args, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n, env := &node{answers: f.answers}, map[string]string{}
				if f.terminal {
					env["TERM"] = "xterm"
				}
				out, err := run(n, env, f.stdin, strings.Fields(f.args)...)
				if err != nil {
					out += "error: " + Explain(err)
				}
				require.Regexp(t, f.prints, out)
				require.Equal(t, strings.Contains(f.prints, "error: "), err != nil, out)
				require.Regexp(t, f.sends, strings.Join(n.seen, "\n"))
				require.Empty(t, n.answers)
			})
		})
	}
}

func says(answers ...string) []string { return answers }

// covers: clients-go-on
func TestFormsOfAdministration(t *testing.T) {
	topics := says(`200 {"topics":[{"name":"a"}],"next_page_token":"a"}`, `200 {"topics":[{"name":"b","retention_ms":7200000}]}`)
	play(t, []form{
		{args: `topic add a --visibility 5s --schema {"b":2}`, answers: says("201"), sends: `"visibility_timeout_ms":5000,"schema":{"b":2}`},
		{args: "topic add a --visibility-timeout 5s --schema @file", answers: says("201"), sends: `5000,"schema":{"a":1}`},
		{args: "topic add a --schema - --password-stdin", stdin: "login\ntrue", answers: says("201"), sends: `"schema":true`},
		{args: "topic add a --schema {", prints: "error: --schema: the value is not JSON"},
		{args: "topic edit a --visibility 5s", prints: "error: .*fixed at creation"},
		{args: "topic ls", answers: topics, prints: `a +0 +forever.*\nb +0 +2h `},
		{args: "topic ls --json", answers: topics, prints: `(?s)"topics".*"a".*"b"`},
		{args: "topic schema a --current", answers: says(`200 {"versions":[{"schema":{}},{"schema":true}]}`), prints: "^true\n$"},
		{args: "topic schema a --current", answers: says("200"), prints: "^no schema\n$"},
		{args: "topic rm a", terminal: true, stdin: "\n", prints: "error: nothing was deleted"},
		{args: "topic rm a", terminal: true, stdin: "Y\n", answers: says("204"), sends: "/a$"},
		{args: "topic rm a -f", terminal: true, answers: says("204"), prints: "^$"},
		{args: "topic attach a b --dry-run", prints: "error: .*need --remote"},
		{args: "topic skip a b --partition 0 --offset 7", answers: says("200"), sends: `{"partition":0,"offset":7}`},
		{args: "topic skip a b --offset 7", prints: "error: .*both needed"},
		{args: "topic skip a b 0 1 --offset 7", prints: "error: .*once"},
		{args: "topic wait a b --lag-zero", answers: looks(done), prints: `^b: reached \(lag 0, state running\)\n$`},
		{
			args: "topic wait a b --lag-zero", answers: looks(refused + `,"blocked_at":{"partition":1,"offset":9}`),
			prints: "error: b: stalled: state rejected_record, blocked at partition 1 offset 9",
		},
		{args: "user add u --user-password new", answers: says("201"), sends: `"password":"new"`},
		{args: "user add u --user-password-stdin", stdin: "\ufeffnew\r\n", answers: says("201"), sends: `"password":"new"`},
		{args: "user add u", stdin: "\xff\xfen\x00", prints: "error: .*UTF-16"},
		{args: "user grant u --grant produce:a,b admin", answers: says("200"), sends: `\["a","b"\].*"admin"`},
		{args: "user passwd -u me -p old", stdin: "new", answers: says("204"), sends: `me/password {"new_password":"new","current_password":"old"}`, prints: "^$"},
		{args: "user passwd u -u me -p old", stdin: "new", answers: says("204"), sends: `u/password {"new_password":"new"}`},
		{args: "user passwd u", terminal: true, stdin: "new\nnwe\n", prints: "error: the two passwords differ"},
		{args: "user rm u -u me -p old -s node.example", answers: says("204"), prints: "^warning: .*plain http"},
		{args: "user ls", answers: says("200 []"), prints: `^\[\]`},
		{args: "user ls", terminal: true, answers: says("200 []"), prints: "^NAME"},
		{args: "cluster members", answers: says("200"), prints: `"members"`},
		{args: "cluster moves --json", terminal: true, answers: says("200"), prints: `"moves"`},
		{args: "cluster move a 1 n2", answers: says("202"), sends: `moves/a/1 {"to":"n2"}`},
		{args: "cluster moves --detail", answers: says("200"), sends: "detail=true"},
		{args: "cluster decommission n", answers: says(`409 {"reasons":[{"message":"one"},{"message":"two"}]}`), prints: "error: .*one.*two"},
		{
			args:  "remote add r --ca-file file --remote-password-stdin --request-timeout 1s --idle-conn-timeout 2s --conn-max-age 3s --check-interval 4s",
			stdin: "new", answers: says("201"), sends: `"ca_pem".*"request_timeout_ms":1000,"idle_conn_timeout_ms":2000,"conn_max_age_ms":3000,"check_interval_ms":4000`,
		},
		{args: "remote set r --ca file", stdin: "new", answers: says("200"), sends: `"password":"new","ca_pem"`},
		{args: "remote set r --remote-password-stdin", stdin: "new", answers: says("200"), sends: `{"password":"new"}`},
		{args: "remote set r --remote-password-stdin --password-stdin", prints: "error: .*exclude each other"},
		{args: "remote ls", answers: says(`200 {"not_answering":["n2"]}`), prints: "^warning: .*n2"},
		{args: "remote test r --topic a", answers: says(`200 {"result":"fail","class":"edge"}`), prints: "error: remote test failed: edge"},
	})
}

// covers: clients-go-on
func TestFormsOfPub(t *testing.T) {
	const one = `\[{"payload":"b25l","payload_encoding":"base64"}\]`
	many := "\n" + strings.Repeat("x\n", 699) + "one"
	play(t, []form{
		{args: "pub a -f file", answers: says("202"), sends: `{"a":1}$`, prints: `^accepted \(7 bytes\)\n$`},
		{args: "pub a x -f file", prints: "error: .*excludes"},
		{args: "pub a x --count 3 --rate 2", answers: says("202", "202", "202"), prints: `accepted 3 message\(s\) in 1s`},
		{args: "pub a x --count 3", answers: says("202", "503"), prints: "accepted 1 .*\nerror: "},
		{args: "pub a --lines --rate 1", stdin: "x\ny", answers: says("202", "202"), prints: "accepted 2 .* in 1s"},
		{args: "pub a --lines", stdin: "\ufeffone\r\n\r\n", answers: says("202"), sends: one},
		{args: "pub a --lines", stdin: "\xff\xfeo\x00n\x00e\x00\r\x00\n\x00", answers: says("202"), sends: one},
		{args: "pub a --lines", stdin: "\xe9\x00\xff\n", answers: says("202"), sends: `"6QD/"`},
		{
			args: "pub a --lines", stdin: many, answers: says("202", `400 {"error":"message 98: no id"}`),
			prints: `error: line 600: narad answered 400: no id; 500 record\(s\) are stored, go on with --from-line 502`,
		},
		{args: "pub a --lines", stdin: many, answers: says("202", "503"), prints: "error: lines 502 to 701 may or may not be stored.* 502$"},
		{args: "pub a --lines --from-line 701", stdin: many, answers: says("202"), sends: one},
	})
}

// covers: clients-go-on
func TestFormsOfSubAndReplay(t *testing.T) {
	has := func(oldest, end int) string {
		return fmt.Sprintf(`200 {"partition_stats":[{"index":1,"status":"ok","oldest_offset":%d,"high_watermark":%d}]}`, oldest, end)
	}
	at := func(offset int) string {
		return fmt.Sprintf(`200 {"partition":1,"offset":%d,"key":"k","payload":"r%[1]d"}`, offset)
	}
	play(t, []form{
		{args: "sub a -n 1", terminal: true, answers: says(at(4), "204"), prints: `^\[p1 @4\] key=k \S+ r4\n1 message\(s\)\n$`},
		{args: "sub a --wait 0s --raw", terminal: true, answers: says(at(4), "204", "204"), prints: "^r4\n"},
		{
			args: "sub a -n 1 --no-ack", terminal: true, answers: says(`200 {"key":"\u001b","payload":"\u001bc"}`),
			prints: `key="\\x1b" \S+ 1b63 \(binary, 2 bytes\)`,
		},
		{args: "sub a", answers: says("204", "409"), prints: "error: .*409"},
		{args: "sub a --from 1", prints: "error: --from needs --peek"},
		{args: "sub a --peek -n 1", answers: says(has(0, 4), has(0, 4), has(0, 6), at(4)), sends: "offset=4&partition=1$", prints: "^r4\n"},
		{args: "sub a --peek --partition 1 --from 2 -n 1", answers: says(has(0, 4), at(2)), sends: "offset=2&partition=1$"},
		{args: "sub a --peek -n 1 --wait 200ms", answers: says(has(0, 4), has(0, 4)), prints: "error: no record came in time"},
		{args: "replay a --partition 1", answers: says(has(0, 2), at(0), at(1)), prints: `^r0\nr1\n2 message\(s\) replayed from p1 \[0, 2\)\n$`},
		{args: "replay a --from 1 --to 4", answers: says(has(3, 9), at(3)), prints: `\[1, 3\) has aged out.*\nr3\n.*\[3, 4\)`},
		{args: "replay a 1 010", answers: says(at(10)), sends: "offset=10&"},
		{args: "replay a 1", prints: "error: PARTITION and OFFSET"},
		{
			args: "replay a", answers: says(`200 {"partition_stats":[{"status":"owner_unavailable","owner_node":"n2","owner_liveness":"dead"}]}`),
			prints: "error: .*owner n2 is dead",
		},
	})
}

func TestAnInterruptEndsSubInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, peek := range []string{"--peek", "--peek=false"} {
			ctx, interrupt := context.WithCancel(t.Context())
			time.AfterFunc(time.Second, interrupt)
			out, err := runWith(ctx, pages{"/v1/topics/a": "{}"}, nil, "", "sub", "a", peek)
			require.NoError(t, err)
			require.Equal(t, "0 message(s)\n", out)
		}
	})
}
