package config

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"reflect"
)

// aliases are second names of settings.
var aliases = map[string]string{
	"security.cluster_tls_cert_file": "cluster.tls_cert_file",
	"security.cluster_tls_key_file":  "cluster.tls_key_file",
	"security.cluster_tls_ca_file":   "cluster.tls_ca_file",
}

const compressionLevel = "storage.compression_level"

// levels are the levels of zstd that have a name.
var levels = map[string]string{"fastest": "1", "default": "3", "better": "7", "best": "11"}

// fromText reads the value of a variable or a flag.
func fromText(setting, text string) func(reflect.Value) error {
	return func(f reflect.Value) error {
		if setting != compressionLevel {
			return setText(f, text)
		}
		if setText(f, cmp.Or(levels[text], text)) != nil {
			return errors.New("wants fastest, default, better, best, or 1 to 22")
		}
		return nil
	}
}

// fromJSON reads a value of the file.
func fromJSON(setting string, value json.RawMessage) func(reflect.Value) error {
	return func(f reflect.Value) error {
		var text string
		switch {
		case json.Unmarshal(value, f.Addr().Interface()) == nil:
			return nil
		case setting == compressionLevel && json.Unmarshal(value, &text) == nil:
			return fromText(setting, text)(f)
		case setting == "cluster.peers":
			return setPeers(f, value)
		}
		return errors.New("wants " + kindName(f))
	}
}

var errPeers = errors.New(`wants a list of "n1@host:7943" or of {"id": "n1", "addr": "host:7943"}`)

func setPeers(f reflect.Value, value json.RawMessage) error {
	var items []json.RawMessage
	if json.Unmarshal(value, &items) != nil {
		return errPeers
	}
	peers := make([]string, len(items))
	for i, item := range items {
		if json.Unmarshal(item, &peers[i]) == nil {
			continue
		}
		var peer struct{ ID, Addr string }
		d := json.NewDecoder(bytes.NewReader(item))
		d.DisallowUnknownFields()
		if d.Decode(&peer) != nil {
			return errPeers
		}
		peers[i] = peer.ID + "@" + peer.Addr
	}
	f.Set(reflect.ValueOf(peers))
	return nil
}
