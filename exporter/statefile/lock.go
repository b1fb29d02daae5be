package statefile

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
)

var errLocked = errors.New("another exporter holds the lock")

// lockFile is replaced by tests.
var lockFile = flock

// lock is the right to write a state file. It is held on FILE.lock, because each write replaces the state file
// itself. The operating system releases it when the process ends, and the empty file stays.
type lock struct {
	logger    *slog.Logger
	file      *os.File // nil unless held
	exclusive bool     // false on a file system without locks
}

// acquire takes the lock of the state file at path, or confirms that it is still held. It never waits.
// On a file system without locks it warns and succeeds.
func (l *lock) acquire(path string) error {
	path += ".lock"
	if l.holds(path) {
		return nil
	}
	l.release()
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600) // NFS locks only files that are open for writing
	if err != nil {
		return fmt.Errorf("lock state file: %w", err)
	}
	err = lockFile(file)
	if errors.Is(err, errLocked) {
		_ = file.Close()
		return err
	}
	if err != nil {
		l.logger.Warn("State file cannot be locked; writing it without a lock", "file", path, "err", err)
	}
	l.file, l.exclusive = file, err == nil
	return nil
}

// holds is false once the lock file has been removed or replaced.
func (l *lock) holds(path string) bool {
	if l.file == nil {
		return false
	}
	held, err := l.file.Stat()
	return err == nil && os.SameFile(held, stat(path))
}

func (l *lock) release() {
	if l.file != nil {
		_ = l.file.Close() // nothing was written
		l.file = nil
	}
}
