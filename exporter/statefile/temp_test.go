package statefile_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/exporter/statefile"
)

// leave creates a file beside the state file, and returns a function that checks whether it is still there.
func (s *sharedFile) leave(name string, age time.Duration) (want func(exists bool)) {
	path, written := filepath.Join(filepath.Dir(s.path), name), time.Now().Add(-age)
	must(s.t, errors.Join(os.WriteFile(path, []byte("half"), 0o600), os.Chtimes(path, written, written)))
	return func(exists bool) {
		s.t.Helper()
		if _, err := os.Stat(path); (err == nil) != exists {
			s.t.Errorf("%s exists: %t, want %t", name, err == nil, exists)
		}
	}
}

func TestTempFilesOfACrashAreRemoved(t *testing.T) {
	withSharedFile(t, func(t *testing.T, s *sharedFile) {
		for name, stays := range map[string]bool{
			".state.123": false, ".state.cluster-standby.123": false,
			".state.bak": true, ".state.": true, ".state.1.123": true, ".other.123": true, "state.123": true, ".state.cluster-a.old.123": true,
		} {
			defer s.leave(name, 0)(stays)
		}
		s.start(".", s.path)
	})
}

// On a full volume, no write succeeds before the removal. Here the name of the next temporary file is too long instead.
func TestTempFilesAreRemovedAlthoughTheWriteFails(t *testing.T) {
	withSharedFile(t, func(t *testing.T, s *sharedFile) {
		name := strings.Repeat("s", 250)
		want := s.leave("."+name+".1", 2*time.Hour)
		s.start(".", filepath.Join(filepath.Dir(s.path), name)).wantFailing("1")
		want(false)
	})
}

func TestTempFilesOfAnotherLockHolderStay(t *testing.T) {
	withStandby(t, func(t *testing.T, home, standby *sharedFile) {
		home.start(".", home.path).stop()
		statefile.HoldLock(t, home.path)
		want := home.leave(".state.123", 0)
		lockedOut := home.start(".", home.path)
		lockedOut.wantFailing("1")
		lockedOut.stop()
		home.address.leadTo(standby)
		home.start(".", home.path).wantFailing("0")
		want(true)
	})
}

func TestWithoutLocksOnlyOldTempFilesAreRemoved(t *testing.T) {
	statefile.WithoutLocks(t)
	withSharedFile(t, func(t *testing.T, s *sharedFile) {
		recent, old := s.leave(".state.1", time.Minute), s.leave(".state.2", 2*time.Hour)
		s.start(".", s.path)
		recent(true)
		old(false)
	})
}
