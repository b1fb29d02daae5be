package alertconfig

import (
	"bytes"
	"cmp"
	"fmt"
	"log/slog"
	"os"

	"kafka-retention-exporter/internal/input"
)

// Source holds the settings in force and rereads the overrides file. It is used from one goroutine.
type Source struct {
	thresholds Thresholds
	path       string
	reread     bool // false for a pipe, which can be read only once
	text       []byte
	settings   Settings
	warnings   []string
	failure    string // of the last read
}

// Open reads the settings. A threshold of 0 is the default, and path may be empty. Errors begin with the name of the
// setting.
func Open(t Thresholds, path string) (*Source, error) {
	d := Default()
	s := &Source{thresholds: Thresholds{cmp.Or(t.Warn, d.Warn), cmp.Or(t.Page, d.Page), cmp.Or(t.Used, d.Used)}, path: path}
	var err error
	if s.settings, err = NewSettings(s.thresholds, nil); err != nil {
		return nil, err
	}
	if path == "" {
		return s, nil
	}
	if _, err := s.read(); err != nil {
		return nil, err
	}
	info, err := os.Stat(path)
	s.reread = err != nil || info.Mode().IsRegular()
	return s, nil
}

// Settings returns the last valid settings.
func (s *Source) Settings() Settings { return s.settings }

// Warnings describes entries of those settings that are probably mistakes.
func (s *Source) Warnings() []string { return s.warnings }

// Failing reports whether the file was invalid or unreadable at the last Refresh.
func (s *Source) Failing() bool { return s.failure != "" }

// Refresh rereads the file. If that fails, the settings stay, and the error is logged once.
func (s *Source) Refresh(logger *slog.Logger) {
	if !s.reread {
		return
	}
	changed, err := s.read()
	if err != nil {
		if err.Error() != s.failure {
			logger.Warn("Overrides file not reloaded; the previous overrides stay", "err", err)
		}
		s.failure = err.Error()
		return
	}
	if changed || s.Failing() {
		logger.Info("Overrides file reloaded", "file", s.path, "entries", len(s.settings.entries))
		s.LogWarnings(logger)
	}
	s.failure = ""
}

// LogWarnings logs each of Warnings.
func (s *Source) LogWarnings(logger *slog.Logger) {
	for _, w := range s.warnings {
		logger.Warn("Overrides file may have a mistake", "file", s.path, "warning", w)
	}
}

func (s *Source) read() (changed bool, err error) {
	text, err := input.ReadFile(s.path, input.MaxSettings)
	if err != nil {
		return false, fmt.Errorf("overrides: %w", err)
	}
	if s.text != nil && bytes.Equal(text, s.text) {
		return false, nil
	}
	if len(text) == 0 && len(s.settings.entries) > 0 { // an editor has truncated it and not written it yet
		return false, fmt.Errorf("overrides: %s is empty; to remove all entries, write \"overrides: []\"", s.path)
	}
	file, err := Decode(text)
	if err != nil {
		return false, fmt.Errorf("overrides: %s: %w", s.path, err)
	}
	settings, err := NewSettings(s.thresholds, file.Overrides)
	if err != nil {
		return false, fmt.Errorf("%w (in %s)", err, s.path)
	}
	s.text, s.settings = text, settings
	s.warnings = append(file.Warnings, Warnings(file.Overrides)...)
	return true, nil
}
