package cli

import (
	"fmt"
	"io"
	"log/slog"

	"github.com/prometheus/common/promslog"

	"kafka-retention-exporter/exporter"
)

// warn records a setting that is valid but probably not what was meant.
func (s *settings) warn(format string, args ...any) {
	s.warnings = append(s.warnings, fmt.Sprintf(format, args...))
}

// warnOfConflicts records the exporter's settings that work against each other.
func (s *settings) warnOfConflicts(config exporter.Config) {
	if config.Metrics.Granularity == exporter.ByPartition && config.Metrics.Detail == exporter.Summary {
		s.warn("metrics.granularity: partition has no effect, because the detail summary has no series per partition; remove one of the two settings")
	}
	if s.watchesOnlyLeaders() && s.shardGroup != "" {
		s.warn("cluster.group: this sidecar watches its shard only on the partitions that its broker leads, and no other member of the group watches the rest; remove --no-log.dirs.all-leaders")
	}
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
