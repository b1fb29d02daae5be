// Package eventlog logs the first connection, a sidecar's first read, failed requests, missing ACLs and lost records
// once, rather than at every poll. Its types are not safe for concurrent use.
package eventlog

import (
	"log/slog"
	"maps"
	"slices"
	"strings"
	"time"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/model"
)

// quietPolls is the number of consecutive polls without a cause after which it counts as resolved.
// A request that fails every other poll is thus logged once.
const quietPolls = 2

// openProblem tracks a cause that has been logged and is not resolved yet.
type openProblem struct {
	since  model.Instant
	absent int // consecutive polls without it
}

// Problems logs one line when a cause appears and one when it is resolved, however many polls and
// partitions it affects. kafka_retention_poll_failures_total counts the polls.
type Problems struct {
	logger  *slog.Logger
	open    map[string]openProblem
	acls    aclLog
	summary summaryLog
	logDirs logDirsLog
}

// NewProblems returns a log with no open problems.
func NewProblems(logger *slog.Logger) *Problems {
	return &Problems{logger: logger, open: map[string]openProblem{}}
}

// Update logs what changed with the latest poll.
func (l *Problems) Update(s *view.State) {
	l.summary.update(l.logger, s)
	l.logDirs.update(l.logger, s)
	l.acls.update(l.logger, s)
	found := s.ProblemsByCause()
	for _, cause := range slices.Sorted(maps.Keys(found)) {
		before, known := l.open[cause]
		if !known {
			l.logger.Warn(found[cause].Message(), problemAttributes(cause, found[cause])...)
			before.since = s.Snapshot.At
		}
		l.open[cause] = openProblem{since: before.since}
	}
	for _, cause := range slices.Sorted(maps.Keys(l.open)) {
		if _, still := found[cause]; !still {
			l.markAbsent(cause, s.Snapshot.At)
		}
	}
}

// markAbsent counts a poll without the cause, and resolves it after quietPolls.
func (l *Problems) markAbsent(cause string, now model.Instant) {
	t := l.open[cause]
	if t.absent++; t.absent < quietPolls {
		l.open[cause] = t
		return
	}
	delete(l.open, cause)
	l.logger.Info("Problem resolved", "cause", cause, "after", now.Sub(t.since).Duration().Round(time.Second))
}

func problemAttributes(cause string, f view.ProblemSummary) []any {
	args := []any{"cause", cause}
	if len(f.Stages) > 0 {
		args = append(args, "stages", strings.Join(f.Stages, ","))
	}
	if len(f.Brokers) > 0 {
		args = append(args, "brokers", f.Brokers)
	}
	args = append(args, "count", f.Count)
	if f.Detail != "" {
		args = append(args, "err", f.Detail)
	}
	return args
}
