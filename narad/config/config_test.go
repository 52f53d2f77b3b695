package config

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/stretchr/testify/require"
)

func write(t *testing.T, body string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "narad.json")
	require.NoError(t, os.WriteFile(path, []byte(body), 0o600))
	return path
}

func TestLayers(t *testing.T) {
	path := write(t, `{"http":{"addr":":1","read_timeout":"3s","max_connections":7},"remotes":{"allowed_ports":[8443]},"cluster":{"addr":"127.0.0.1:0"}}`)
	c, err := Load(Sources{
		File:  path,
		Env:   []string{"NARAD_HTTP_ADDR=:2", "NARAD_HTTP_MAX_CONNECTIONS=8", "NARAD_NODE_ID=n7", "NARAD_REMOTES_ALLOWED_HOSTS=a.example, *.b.example", "HOME=x"},
		Flags: map[string]string{"http.addr": ":3"},
	})
	require.NoError(t, err)
	require.Equal(t, ":3", c.HTTP.Addr, "a flag wins over all")
	require.Equal(t, 8, c.HTTP.MaxConnections, "the environment wins over the file")
	require.Equal(t, Duration(3*time.Second), c.HTTP.ReadTimeout)
	require.Equal(t, "n7", c.Cluster.NodeID)
	require.Equal(t, []string{"a.example", "*.b.example"}, c.Remotes.AllowedHosts)
	require.Equal(t, []int{8443}, c.Remotes.AllowedPorts)
	require.Equal(t, Default().Topic, c.Topic)
}

func TestSpellings(t *testing.T) {
	for name, c := range map[string]struct {
		file, env string
		want      func(*Config)
	}{
		"nothing": {`{}`, "", func(*Config) {}},
		"long names": {`{}`, "NARAD_STORAGE_DATA_DIR=a NARAD_DATA_DIR=a NARAD_CLUSTER_NODE_ID=b\r\n NARAD_STORAGE_CODEC=zstd", func(c *Config) {
			c.Storage.DataDir, c.Cluster.NodeID, c.Storage.Codec = "a", "b", "zstd"
		}},
		"level in the file":   {`{"storage":{"compression_level":"best"}}`, "", func(c *Config) { c.Storage.CompressionLevel = 11 }},
		"level in a variable": {`{}`, "NARAD_STORAGE_COMPRESSION_LEVEL=fastest", func(c *Config) { c.Storage.CompressionLevel = 1 }},
		"peers and their certificates": {
			`{"cluster":{"peers":[{"id":"node-1","addr":"h:1"},"b@h:2",{"id":"c","addr":"h:3"}],"tls_key_file":"k"},
			"security":{"cluster_tls_cert_file":"c","cluster_tls_key_file":"k","cluster_tls_ca_file":"below"}}`, "NARAD_CLUSTER_TLS_CA_FILE=a",
			func(c *Config) {
				c.Cluster.Peers = []string{"node-1@h:1", "b@h:2", "c@h:3"}
				c.Cluster.TLSCertFile, c.Cluster.TLSKeyFile, c.Cluster.TLSCAFile = "c", "k", "a"
			},
		},
	} {
		want := Default()
		c.want(&want)
		got, err := Load(Sources{File: write(t, c.file), Env: strings.Split(c.env, " ")})
		require.NoError(t, err, name)
		require.Equal(t, want, got, name)
	}
}

func TestEveryMistakeIsToldWithItsOrigin(t *testing.T) {
	for env, want := range map[string]string{
		"NARAD_HTTP_MAX_CONSUME_WAIT=30s NARAD_HTTP_SHUTDOWN_GRACE=1m": `^setting http.write_timeout: must be longer .* is from NARAD_HTTP_MAX_CONSUME_WAIT$`,
		"NARAD_HTTP_ADDR=x NARAD_LOG_LEVEL=loud":                       `^setting http.addr \(from NARAD_HTTP_ADDR\).*\nsetting log.level \(from NARAD_LOG_LEVEL\)`,
		"NARAD_DATA_DIR=a NARAD_STORAGE_DATA_DIR=b":                    `from NARAD_STORAGE_DATA_DIR.* differs .*from NARAD_DATA_DIR`,
		"NARAD_CLUSTER_SECRT=canary NARAD_HTTP_ADR=:1":                 `did you mean NARAD_CLUSTER_SECRET\?\n.*did you mean NARAD_HTTP_ADDR\?`,
	} {
		_, err := Load(Sources{Env: strings.Fields(env)})
		require.Error(t, err, env)
		require.Regexp(t, want, err.Error())
		require.NotContains(t, err.Error(), "canary")
	}
}

// The held budget may be any size, none included, from the file or over it from the environment.
//
// covers: waiting-records-are-held
func TestTheHeldBudgetIsSet(t *testing.T) {
	require.EqualValues(t, 256<<20, Default().Remotes.MaxHeldBytes)
	file := write(t, `{"remotes":{"max_held_bytes":65536}}`)
	c, err := Load(Sources{File: file})
	require.NoError(t, err)
	require.EqualValues(t, 65536, c.Remotes.MaxHeldBytes)
	c, err = Load(Sources{File: file, Env: []string{"NARAD_REMOTES_MAX_HELD_BYTES=0"}})
	require.NoError(t, err)
	require.Zero(t, c.Remotes.MaxHeldBytes)
}

func TestErrorsNameTheSetting(t *testing.T) {
	cases := map[string]struct {
		file string
		env  []string
		flag map[string]string
		want string
	}{
		"unknown key":     {file: `{"http":{"adr":":1"}}`, want: "http.adr"},
		"unknown block":   {file: `{"htp":{"addr":":1"}}`, want: "htp.addr"},
		"wrong type":      {file: `{"http":{"read_timeout":3}}`, want: "http.read_timeout"},
		"no unit":         {file: `{"http":{"read_timeout":"3"}}`, want: "http.read_timeout"},
		"bad environment": {env: []string{"NARAD_HTTP_MAX_CONNECTIONS=many"}, want: "http.max_connections"},
		"unknown flag":    {flag: map[string]string{"http.prot": "1"}, want: "http.prot"},
		"bad port":        {file: `{"remotes":{"allowed_ports":[0]}}`, want: "remotes.allowed_ports"},
		"bad address":     {file: `{"remotes":{"allow_addresses":["10.0.0"]}}`, want: "remotes.allow_addresses"},
		"wait over grace": {file: `{"http":{"max_consume_wait":"11s"}}`, want: "http.max_consume_wait"},
		"half of TLS":     {file: `{"http":{"tls_cert_file":"x.pem"}}`, want: "http.tls_key_file"},
		"two peers":       {file: `{"cluster":{"peers":["a@h:1","b@h:2"]}}`, want: "cluster.peers"},
		"a peer twice": {
			file: `{"cluster":{"node_id":"a","peers":["a@h:1","b@h:2","b@h:3"]},"security":{"allow_plaintext_raft":true}}`, want: "cluster.peers",
		},
		"an address twice": {
			file: `{"cluster":{"node_id":"a","peers":["a@h:1","b@h:2","c@h:2"]},"security":{"allow_plaintext_raft":true}}`, want: "cluster.peers",
		},
		"a first member that is no peer": {
			file: `{"cluster":{"node_id":"a","peers":["a@h:1","b@h:2","c@h:3"],"initial_members":["a","b","d"]},"security":{"allow_plaintext_raft":true}}`,
			want: "cluster.initial_members",
		},
		"a first member twice": {
			file: `{"cluster":{"node_id":"a","peers":["a@h:1","b@h:2","c@h:3"],"initial_members":["a","b","b"]},"security":{"allow_plaintext_raft":true}}`,
			want: "cluster.initial_members",
		},
		"one first member": {
			file: `{"cluster":{"node_id":"a","peers":["a@h:1","b@h:2","c@h:3"],"initial_members":["a"]},"security":{"allow_plaintext_raft":true}}`,
			want: "cluster.initial_members",
		},
		"first members and no peers": {file: `{"cluster":{"node_id":"a","initial_members":["a","b","c"]}}`, want: "cluster.initial_members"},
		"self not a peer":            {file: `{"cluster":{"node_id":"z","peers":["a@h:1","b@h:2","c@h:3"]},"security":{"allow_plaintext_raft":true}}`, want: "cluster.peers"},
		"remotes insecure":           {file: `{"security":{"enabled":false},"remotes":{"allowed_hosts":["x"]}}`, want: "security.enabled"},
		"plaintext raft":             {file: `{"cluster":{"peers":["node-1@h:1","b@h:2","c@h:3"]}}`, want: "cluster.addr"},
		"a peer with more":           {file: `{"cluster":{"peers":[{"id":"node-1","addr":"h:1","voter":false},"b@h:2","c@h:3"]}}`, want: "cluster.peers"},
		"two names that differ":      {file: `{"cluster":{"tls_ca_file":"a"},"security":{"cluster_tls_ca_file":"b"}}`, want: "security.cluster_tls_ca_file"},
		"level of no name":           {file: `{"storage":{"compression_level":"good"}}`, want: "storage.compression_level"},
		"produces below 0":           {file: `{"http":{"max_produce_in_flight_per_identity":-1}}`, want: "http.max_produce_in_flight_per_identity"},
		"held below 0":               {file: `{"remotes":{"max_held_bytes":-1}}`, want: "remotes.max_held_bytes"},
		"held insecure":              {file: `{"security":{"enabled":false},"remotes":{"max_held_bytes":0}}`, want: "security.enabled"},
		"codec":                      {file: `{"storage":{"codec":"gzip"}}`, want: "storage.codec"},
		"level":                      {file: `{"storage":{"codec":"zstd","compression_level":23}}`, want: "storage.compression_level"},
		"level 0":                    {file: `{"storage":{"compression_level":0}}`, want: "storage.compression_level"},
		"eviction":                   {file: `{"storage":{"idle_log_eviction_ms":999}}`, want: "storage.idle_log_eviction_ms"},
		"prealloc":                   {file: `{"storage":{"ingress_wal_prealloc":1}}`, want: "storage.ingress_wal_prealloc"},
		"log level":                  {file: `{"log":{"level":"loud"}}`, want: "log.level"},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			s := Sources{Env: c.env, Flags: c.flag}
			if c.file != "" {
				s.File = write(t, c.file)
			}
			_, err := Load(s)
			var se *SettingError
			require.ErrorAs(t, err, &se)
			require.Equal(t, c.want, se.Setting, se.Error())
			require.NotEmpty(t, se.Why)
		})
	}
}

// A letter too many in a variable is told. What others named after this program is none of ours.
func TestVariablesThatAreNoSettings(t *testing.T) {
	require.Equal(t, []string{"NARAD_REMOTES_ALLOWED_HOST"}, Unread([]string{
		"NARAD_TOPIC=orders", "NARAD_CLUSTER_SERVICE_HOST=10.0.0.1", "NARAD_HTTP_PORT=tcp://10.0.0.1:7942", "NARAD_HTTP_PORT_7942_TCP_PROTO=tcp",
		"NARAD_REMOTES_ALLOWED_HOST=a.example", "NARAD_REMOTES_ALLOWED_HOSTS=a.example", "NARAD_STORAGE_CODEC=zstd", "NARAD_NODE_ID=a", "NARAD_DATA_DIR=b",
		"NARAD_CLUSTER_SECRET=x", "NARAD_CLUSTER_SECRET_PREVIOUS=y", "NARAD_ADMIN_PASSWORD=z", "NARAD_ADDR=:1", "NARAD_SERVICE_HOST=10.0.0.1", "HOME=/",
	}))
}

// Whoever asks to be let in may know a single member; only those that make a cluster must be three.
func TestOneFirstMemberOfWhomThisIsNone(t *testing.T) {
	_, err := Load(Sources{File: write(t, `{"cluster":{"node_id":"b","peers":["a@h:1","b@h:2","c@h:3"],"initial_members":["a"]},"security":{"allow_plaintext_raft":true}}`)})
	require.NoError(t, err)
}

// A file that says something else than it seems to is refused with the place, and so is one that was saved in a code page.
func TestMistakesOfTheFileHaveTheirPlace(t *testing.T) {
	for text, want := range map[string]string{
		"{\"http\": {\"addr\": \":1\"}}\n{\"log\": {\"level\": \"debug\"}}": `(from narad.json): is not JSON: line 2, column 1: invalid character '{' after top-level value`,
		"{\"http\": {\"addr\": \":1\",}}":                                   `is not JSON: line 1, column 24: invalid character '}'`,
		"[]":                                                                `line 1, column 1: wants one object`,
		"":                                                                  `is not JSON: line 1, column 1: unexpected end`,
		"{\"http\": 7}":                                                     `setting http (from narad.json:1): is a block and wants an object`,
		"{\"http\": {},\n\"log\": {},\n\"http\": {}}":                  `setting http (from narad.json:3): stands there twice`,
		"{\"log\": {\"level\": \"info\",\r\n\r\n\"level\": \"warn\"}}": `setting log.level (from narad.json:3): stands there twice`,
		"{\r\"http\": {\r\"adr\": \":1\"}}":                            `setting http.adr (from narad.json:3): there is no such setting; did you mean http.addr?`,
		"{\"cluster\": {\"data_dir\": \"x\"}}":                         `there is no such setting; there is storage.data_dir`,
		"{\"storage\": {\"data_dir\": \"Caf\xe9\"}}":                   `line 1, column 30: is not in UTF-8 but in Windows-1252`,
	} {
		path := write(t, text)
		_, err := Load(Sources{File: path})
		require.Error(t, err, text)
		require.Contains(t, strings.ReplaceAll(err.Error(), path, "narad.json"), want)
	}
}

func TestTheFileIsReadHoweverItWasSaved(t *testing.T) {
	text := "{\r\n\"storage\": {\"data_dir\": \"данные\"}, \"http\": null\r\n}\r\n"
	wide := []byte{0xff, 0xfe}
	for _, u := range utf16.Encode([]rune(text)) {
		wide = binary.LittleEndian.AppendUint16(wide, u)
	}
	for _, saved := range []string{text, "\ufeff" + text, string(wide), string(wide[2:])} {
		c, err := Load(Sources{File: write(t, saved)})
		require.NoError(t, err)
		require.Equal(t, "данные", c.Storage.DataDir)
	}
}

func TestFileThatIsNotThere(t *testing.T) {
	_, err := Load(Sources{File: filepath.Join(t.TempDir(), "none.json")})
	require.ErrorContains(t, err, "does not exist")
}

func TestDefaultsSurviveAFile(t *testing.T) {
	body, err := json.Marshal(Default())
	require.NoError(t, err)
	c, err := Load(Sources{File: write(t, string(body))})
	require.NoError(t, err)
	require.Equal(t, Default(), c)
}

// covers: no-secret-anywhere
func TestSecretsDoNotPrint(t *testing.T) {
	s := SecretsFrom([]string{"NARAD_ADMIN_PASSWORD=canary-one", "NARAD_CLUSTER_SECRET=canary-two"})
	require.Equal(t, "canary-one", s.AdminPassword)
	for _, verb := range []string{"%v", "%+v", "%#v", "%s", "%q"} {
		require.NotContains(t, fmt.Sprintf(verb, s), "canary")
		require.NotContains(t, fmt.Sprintf(verb, struct{ S Secrets }{s}), "canary")
	}
}
