package cli

import (
	"fmt"
	"io"
	"log/slog"

	"github.com/prometheus/common/promslog"
)

// warn records a setting that is valid but probably not what was meant.
func (s *settings) warn(format string, args ...any) {
	s.warnings = append(s.warnings, fmt.Sprintf(format, args...))
}

// printWarnings writes each warning once: as a log entry if the exporter is about to run, else as a
// plain line.
func (s *settings) printWarnings(stderr io.Writer) {
	for _, warning := range s.warnings {
		if serves(s.command) && !s.configCheck {
			s.logger(stderr).Warn("Suspicious setting", "detail", warning)
		} else {
			fmt.Fprintf(stderr, "%s: warning: %s\n", program, warning)
		}
	}
	s.warnings = nil
}

func (s *settings) logger(stderr io.Writer) *slog.Logger {
	log := s.log
	log.Writer = stderr
	return promslog.New(&log)
}
