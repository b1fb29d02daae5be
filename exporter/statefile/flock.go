//go:build unix && !aix && !solaris

package statefile

import (
	"errors"
	"os"
	"syscall"
)

// flock locks a file until it is closed. The lock belongs to the open file, so it also excludes another
// exporter in this process. Any error but errLocked means that the file system has no locks.
func flock(file *os.File) error {
	err := syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) {
		return errLocked
	}
	return err
}
