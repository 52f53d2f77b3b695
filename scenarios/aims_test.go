package scenarios

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// covers: scenarios-are-files
func TestAFaultThatCannotHitItsAimIsRefused(t *testing.T) {
	for fault, want := range map[string]string{
		"kill: source-1, phase: frozen":                                          "is of a move: say during: move",
		"kill: source-1, during: move, phase: thawed":                            "copying, frozen, handing_over",
		"kill: source-1, misses: [users]":                                        "is for a cut between nodes",
		"cut: true, between: [source-1, source-2], misses: [users]":              "cut it off from its whole side",
		"cut: true, between: [source-1, target], misses: [users]":                "cut it off from its whole side",
		"cut: true, between: [source-1, source], carries: rpc, misses: [users]":  "hears nothing of Raft",
		"cut: true, between: [source-1, source], one_way: true, misses: [users]": "both ways",
		"cut: true, between: [source-1, source], during: move, misses: [users]":  "aims at one thing",
		"cut: true, between: [target-1, target], misses: [remotes]":              "remotes are the source's",
		"cut: true, between: [source-1, source], misses: [users, users]":         "users stands there twice",
		"cut: true, between: [source-1, source], misses: [links]":                "remotes",
		"kill: source-1, forgets: source-1":                                      "is for rotate_secret",
		"rotate_secret: at_once, forgets: target-1":                              "source-1, source-2, source-3",
	} {
		_, err := Parse("x.yaml", []byte(moving+"faults:\n  - {at: 1s, for: 1s, "+fault+"}\n"))
		require.ErrorContains(t, err, want, fault)
	}
	_, err := Parse("x.yaml", []byte(good+"faults: [{at: 1s, rotate_secret: at_once}, {at: 2s, for: 1s, kill: source-1, during: move, phase: frozen}]\n"))
	require.ErrorContains(t, err, "a container keeps its environment")
	require.ErrorContains(t, err, "a move can be held in a phase in the simulation alone")
}
