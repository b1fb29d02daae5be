package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"kafka-retention-exporter/exporter/statefile"
	"kafka-retention-exporter/internal/input"
)

// checkPaths is the part of --config.check that looks at paths whose faults a running exporter only
// logs. A missing path is a warning, because the check often runs on another machine.
func (s *settings) checkPaths(state stateLocation) error {
	for _, dir := range s.logDirs {
		if err := s.checkDirectory("log.dirs", dir); err != nil {
			return err
		}
	}
	for _, source := range s.positions {
		if err := input.URLAsPath(source.File); err != nil {
			s.warn("%s: %s: %v", positionsKey, source.Name, err)
		} else if _, err := os.Stat(source.File); err != nil && source.File != "" {
			s.warn("%s: %s: %s: %v", positionsKey, source.Name, source.File, errors.Unwrap(err))
		}
	}
	switch {
	case state.path == "":
		return nil
	case state.isDefault: // It is no part of the configuration, so it cannot make that invalid.
		if err := state.checkUsable(); err != nil {
			s.warn("state.file: %v", err)
		}
		return nil
	}
	return s.checkStateFile()
}

// checkStateFile checks the path that --state.file gives.
func (s *settings) checkStateFile() error {
	if info, err := os.Stat(s.stateFile); err == nil && info.IsDir() || strings.HasSuffix(s.stateFile, "/") {
		return fmt.Errorf("state.file: %s is a directory; want a file, such as %s", s.stateFile, filepath.Join(s.stateFile, "state"))
	}
	if err := s.checkDirectory("state.file", filepath.Dir(s.stateFile)); err != nil {
		return err
	}
	switch _, _, err := statefile.Load(s.stateFile); {
	case errors.Is(err, fs.ErrPermission):
		s.warn("state.file: %v", err)
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("state.file: %w; name a state file or a new file", err)
	}
	return nil
}

func (s *settings) checkDirectory(flag, path string) error {
	info, err := os.Stat(path)
	if err != nil {
		s.warn("%s: %s: %v", flag, path, errors.Unwrap(err))
	} else if !info.IsDir() {
		return fmt.Errorf("%s: %s is a file; want a directory", flag, path)
	}
	return nil
}
