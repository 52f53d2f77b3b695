// Package invariant judges a scenario by its run folder alone: one file for each promise, each a pure function over the ledger. A verdict
// states the promise in words and names what breaks it.
//
// It promises: fail only where the ledger proves a violation; inconclusive where data is missing or a judge panics; pass only where
// the promise was put to the test. It reads no clock, no network and nothing but the folder, so that an old run can be judged again.
//
// A new judge is one file with a judge and one line in judges; `go test ./harness/house -run Manual -write` puts its row into the manual. How judges
// walk a ledger stands in walk.go.
//
// It runs no goroutine. It refused to look at the broker's own counters for gaps, order and bytes: those rest on what the tap saw and on
// what replay answered. The one counter that counts is the resent records, since nobody else can know which requests were in doubt.
// What else the broker says of itself, such as lag, losses and audit lines, is held against what producers, consumers and the tap saw.
package invariant
