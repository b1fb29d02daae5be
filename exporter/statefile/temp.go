package statefile

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// removeTempFiles removes what killed writers have left of the state files of all clusters, because it may have filled
// the volume. The store must hold the lock of target. Errors are ignored: the next write tries again.
func (s *store) removeTempFiles(target string) {
	dir, first := filepath.Dir(target), filepath.Base(followLinks(s.configured))
	files, _ := os.ReadDir(dir)
	for _, file := range files {
		name, temp := stateFileOfTemp(file.Name()), filepath.Join(dir, file.Name())
		id, isBeside := strings.CutPrefix(name, first+besideInfix)
		switch {
		case name == filepath.Base(target):
			s.lock.removeTemp(temp)
		case name == first, isBeside && !strings.Contains(id, "."):
			other := lock{logger: slog.New(slog.DiscardHandler)}
			if other.acquire(filepath.Join(dir, name)) == nil {
				other.removeTemp(temp)
				other.release()
			}
		}
	}
}

// stateFileOfTemp returns NAME for .NAME.NUMBER, which is a temporary file of [Save], and otherwise "".
func stateFileOfTemp(temp string) string {
	withoutNumber := strings.TrimRight(temp, "0123456789")
	name, isHidden := strings.CutPrefix(withoutNumber, ".")
	name, endsInDot := strings.CutSuffix(name, ".")
	if isHidden && endsInDot && withoutNumber != temp {
		return name
	}
	return ""
}

// removeTemp removes a temporary file of the locked state file. On a file system without locks it keeps a recent one,
// which another exporter may still be writing.
func (l *lock) removeTemp(path string) {
	info, err := os.Lstat(path)
	isOld := err == nil && time.Since(info.ModTime()) > time.Hour
	if l.exclusive || isOld {
		_ = os.Remove(path)
	}
}
