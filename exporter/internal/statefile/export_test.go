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
