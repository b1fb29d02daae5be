package statefile

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"

	"kafka-retention-exporter/engine"
)

// existingFile is what must happen to the file at the path before a new one is written.
type existingFile uint8

const (
	fileReplaceable existingFile = iota
	fileDamaged                  // it is set aside
	fileProtected                // foreign or unreadable: the operator must remove it
)

// errProtected is the result of a write while the file is protected.
var errProtected = errors.New("the existing file must not be replaced")

// store does the file I/O, for one goroutine at a time. It never replaces a file that it has not read or written.
type store struct {
	configured string // never changes; if it is empty, nothing is saved
	path       string // the file in use: the configured one, or one beside it
	logger     *slog.Logger
	lock       lock

	createsDirectory bool

	known    fs.FileInfo // the file as last read or written; nil if there was none
	existing existingFile
}

// contents is a state file that could be read.
type contents struct {
	engine.State
	damage Damage
}

// read returns nil if the file is absent or unreadable.
func (s *store) read() *contents {
	s.known = stat(s.path)
	state, damage, err := Load(s.path)
	switch {
	case err == nil:
		return &contents{state, damage}
	case errors.Is(err, fs.ErrNotExist):
		s.existing = fileReplaceable
	default: // the error may be temporary or a matter of permissions
		s.protect("State file neither used nor overwritten", "err", err)
	}
	return nil
}

// accept reports whether what read returned may be restored for the cluster.
func (s *store) accept(c *contents, cluster string) bool {
	switch {
	case c == nil:
		return false
	case c.damage.Header:
		s.existing = fileDamaged
		s.logger.Warn("State file has no usable header: starting a new one", "file", s.path)
		return false
	case c.isOfAnother(cluster): // a file beside the configured one was renamed or copied
		s.protect("State file belongs to another cluster; leaving it untouched", "cluster_id", c.Cluster, "want", cluster)
		return false
	case c.damage.Any():
		s.logger.Warn("State file is damaged; restoring the intact part", "file", s.path, "lines", c.damage.Lines, "torn", c.damage.Torn)
	}
	s.existing = fileReplaceable
	return true
}

func (s *store) protect(message string, attributes ...any) {
	if s.existing != fileProtected {
		s.logger.With("file", s.path).Warn(message, attributes...)
	}
	s.existing = fileProtected
}

// write saves state, the state of e. If another exporter has written the file, e first takes over its loss records.
func (s *store) write(e *engine.Engine, state engine.State) error {
	if s.existing == fileProtected && !s.changed() {
		return errProtected
	}
	if s.createsDirectory {
		if err := os.MkdirAll(filepath.Dir(s.path), 0o700); err != nil {
			return fmt.Errorf("create state directory: %w", err)
		}
	}
	target := followLinks(s.path)
	if err := s.lock.acquire(target); err != nil {
		return err
	}
	if s.changed() {
		found := s.read()
		if s.moveBeside(found, state.Cluster) {
			return s.write(e, state)
		}
		if s.accept(found, state.Cluster) {
			e.Restore(found.State)
			state = e.Save()
		}
	}
	switch s.existing {
	case fileProtected:
		s.lock.release() // the file's own exporter may want it
		return errProtected
	case fileDamaged:
		if err := s.setAside(target); err != nil {
			return err
		}
	}
	s.removeTempFiles(target)
	if err := Save(target, state); err != nil {
		return err
	}
	s.known = stat(s.path)
	return nil
}

func (s *store) setAside(target string) error {
	name, err := setAside(target)
	if err != nil {
		return err
	}
	if name != "" {
		s.logger.Info("Damaged state file set aside", "file", name)
	}
	s.known, s.existing = stat(s.path), fileReplaceable
	return nil
}

// changed reports whether the file differs from the one that was last read or written.
func (s *store) changed() bool {
	now := stat(s.path)
	if now == nil || s.known == nil {
		return now != nil || s.known != nil
	}
	return !os.SameFile(now, s.known) || now.Size() != s.known.Size() || !now.ModTime().Equal(s.known.ModTime())
}

// stat describes the file that path leads to. It returns nil if there is none.
func stat(path string) fs.FileInfo {
	info, err := os.Stat(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		info, _ = os.Lstat(path) // a loop of links can still be removed
	}
	return info
}

// maxLinks ends a loop of symbolic links.
const maxLinks = 40

// followLinks returns where the symbolic links at path lead, even if no file is there yet.
func followLinks(path string) string {
	for range maxLinks {
		target, err := os.Readlink(path)
		if err != nil {
			break
		}
		if dir, err := filepath.EvalSymlinks(filepath.Dir(path)); err == nil && !filepath.IsAbs(target) {
			target = filepath.Join(dir, target)
		}
		path = target
	}
	return path
}
