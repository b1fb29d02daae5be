package alertconfig

import (
	"bytes"
	"cmp"
	"fmt"
	"log/slog"
	"os"

	"kafka-retention-exporter/internal/input"
)

// Source holds the alert settings in force, and keeps them up to date with the overrides file.
//
// A Source is either current or failing. Open returns a current Source. A Refresh that finds the file unreadable or
// invalid makes it failing, and a Refresh that finds a valid file makes it current again. In both states, settings
// and warnings come from the last valid content of the file, so a bad edit never removes the overrides.
//
// A Source is not safe for concurrent use.
type Source struct {
	thresholds Thresholds
	path       string
	reread     bool   // reread is set if Refresh should read the file again. It is false for a pipe or no file.
	text       []byte // text is the last valid content of the file.
	settings   Settings
	warnings   []string
	failure    string // failure is the error of the last Refresh, or empty if that succeeded.
	refused    []byte // refused is the last invalid content of the file, which is not parsed again at each poll.
	refusal    error  // refusal says what is wrong with refused.
}

// Open returns a Source with the thresholds t and the overrides file at path, which may be empty for no file. A
// threshold of 0 stands for its default. Errors begin with the name of the setting.
func Open(t Thresholds, path string) (*Source, error) {
	defaults := Default()
	t.Warn = cmp.Or(t.Warn, defaults.Warn)
	t.Page = cmp.Or(t.Page, defaults.Page)
	t.Used = cmp.Or(t.Used, defaults.Used)
	settings, err := NewSettings(t, nil)
	if err != nil {
		return nil, err
	}
	s := &Source{thresholds: t, path: path, settings: settings}
	if path == "" {
		return s, nil
	}
	if _, err := s.read(); err != nil {
		return nil, err
	}
	info, err := os.Stat(path)
	// A pipe can be read only once, so only a regular file is read again. If Stat fails, the file is assumed to be one.
	s.reread = err != nil || info.Mode().IsRegular()
	return s, nil
}

// Settings returns the last valid settings.
func (s *Source) Settings() Settings { return s.settings }

// Warnings describes the entries of the last valid overrides file that are probably mistakes.
func (s *Source) Warnings() []string { return s.warnings }

// Failing reports whether the file was invalid or unreadable at the last Refresh.
func (s *Source) Failing() bool { return s.failure != "" }

// Refresh rereads the overrides file. If that fails, the previous settings stay, and the error is logged once.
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

// LogWarnings logs the probable mistakes in the overrides file, one on each line.
func (s *Source) LogWarnings(logger *slog.Logger) {
	for _, w := range s.warnings {
		logger.Warn("Overrides file may have a mistake", "file", s.path, "warning", w)
	}
}

// read loads the overrides file, and reports whether its content has changed. An error keeps the settings.
func (s *Source) read() (changed bool, err error) {
	text, err := input.ReadFile(s.path, input.MaxSettings)
	if err != nil {
		return false, fmt.Errorf("overrides: %w", err)
	}
	if s.text != nil && bytes.Equal(text, s.text) {
		return false, nil
	}
	// A file that has become empty was probably truncated by an editor that has not written the new content yet.
	if len(text) == 0 && len(s.settings.entries) > 0 {
		return false, fmt.Errorf("overrides: %s is empty; to remove all entries, write \"overrides: []\"", s.path)
	}
	if s.refusal == nil || !bytes.Equal(text, s.refused) {
		s.refusal = s.load(text)
	}
	if s.refusal != nil {
		s.refused = text
		return false, s.refusal
	}
	s.refused = nil
	return true, nil
}

// load puts the content of the overrides file in force, if it is valid.
func (s *Source) load(text []byte) error {
	file, err := Decode(text)
	if err != nil {
		return fmt.Errorf("overrides: %s: %w", s.path, err)
	}
	settings, err := NewSettings(s.thresholds, file.Overrides)
	if err != nil {
		return fmt.Errorf("%w (in %s)", err, s.path)
	}
	s.text = text
	s.settings = settings
	s.warnings = append(file.Warnings, settings.Warnings()...)
	return nil
}
