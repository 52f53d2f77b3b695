package meta

import (
	"crypto/rand"
	"encoding/hex"
	"strings"
)

// NewID makes an ID of a topic, an attach epoch or a remote: 16 hex characters from crypto/rand.
func NewID() string {
	var b [8]byte
	// crypto/rand.Read never fails: it ends the process when the system has no randomness.
	_, _ = rand.Read(b[:])
	return hex.EncodeToString(b[:])
}

// IsID tells whether NewID could have made s.
func IsID(s string) bool { return len(s) == 16 && strings.Trim(s, "0123456789abcdef") == "" }
