// Package wait has the loop in which a test waits for a condition.
package wait

import (
	"testing"
	"time"
)

// The pause between two checks doubles from firstPause to longestPause.
const firstPause, longestPause = 10 * time.Millisecond, 200 * time.Millisecond

// Holds reports whether a condition comes to hold within a timeout.
func Holds(timeout time.Duration, done func() bool) bool {
	deadline := time.Now().Add(timeout)
	for pause := firstPause; !done(); pause = min(2*pause, longestPause) {
		if time.Now().After(deadline) {
			return false
		}
		time.Sleep(pause)
	}
	return true
}

// Until ends the test unless a condition comes to hold within a timeout.
func Until(t testing.TB, timeout time.Duration, what string, done func() bool) {
	t.Helper()
	if !Holds(timeout, done) {
		t.Fatalf("waited %v in vain: %s", timeout, what)
	}
}

// NoError ends the test with the last error of check, unless that returns nil within a timeout.
func NoError(t testing.TB, timeout time.Duration, check func() error) {
	t.Helper()
	var err error
	if !Holds(timeout, func() bool { err = check(); return err == nil }) {
		t.Fatalf("after %v: %v", timeout, err)
	}
}
