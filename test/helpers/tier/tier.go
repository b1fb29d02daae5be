// Package tier moves a test out of the quicker test tiers. A test that calls nothing here runs in
// all of them. See docs/development/testing.md.
package tier

import (
	"os"
	"testing"
)

// Run skips the test under go test -short. It runs in test/run and test/full.
func Run(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("runs in test/run, or without -short")
	}
}

// Full skips the test outside test/full.
func Full(t testing.TB) {
	t.Helper()
	if !IsFull() {
		t.Skip("runs in test/full, or with KRE_FULL=1")
	}
}

// IsFull reports whether tests should take their long form.
func IsFull() bool { return os.Getenv("KRE_FULL") == "1" }

// Uncached keeps test/run from reusing the result of the calling package. A test must call it if another program reads
// the tree for it, as go build does, because Go's result cache does not see those files. That cache does see this variable.
func Uncached() { _ = os.Getenv("TEST_RUN_ID") }
