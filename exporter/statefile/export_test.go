package statefile

import (
	"os"
	"syscall"
	"testing"
)

// WithoutLocks makes locking fail until the test ends, as on NFS without a lock daemon.
func WithoutLocks(t *testing.T) {
	lockFile = func(*os.File) error { return syscall.ENOLCK }
	t.Cleanup(func() { lockFile = flock })
}

// HoldLock holds the lock of a state file until the test ends, like an exporter in the middle of a write.
func HoldLock(t *testing.T, path string) {
	var l lock
	if err := l.acquire(path); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(l.release)
}
