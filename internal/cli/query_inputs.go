package cli

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"kafka-retention-exporter/command"
	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/internal/query"
)

// prepareQuery validates a query's flags before any connection is made, and notes on stderr what it
// ignores. For whatif it returns the changes to try.
func (s *settings) prepareQuery(stderr io.Writer) ([]command.Trial, error) {
	ignored, err := s.ignoredWithFrom()
	if err != nil {
		return nil, err
	}
	trials, skipped, err := s.trials()
	for _, note := range slices.Concat(ignored, skipped) {
		fmt.Fprintf(stderr, "%s: note: %s\n", program, note)
	}
	return trials, err
}

// ignoredWithFrom names the settings that would change the result but cannot apply to a running
// exporter. A filter on the command line is an error. The rest get a note, since a configuration
// file or an environment is often shared with that exporter.
func (s *settings) ignoredWithFrom() (notes []string, err error) {
	if s.query.from == "" {
		return nil, nil
	}
	if u, err := input.URL(s.query.from); err == nil && u.RawQuery != "" {
		notes = append(notes, "the query string of --from is not sent; give parameters as flags")
	}
	var ignored []string
	for _, name := range slices.Sorted(maps.Keys(s.origin)) {
		isFilter := strings.HasPrefix(name, "topic.") || strings.HasPrefix(name, "group.")
		switch {
		case isFilter && s.origin[name] == fromFlag:
			return nil, fmt.Errorf("%s: cannot be combined with --from, since the exporter applies its own filters; remove it, or use --kafka.brokers instead of --from", name)
		case isFilter, slices.Contains([]string{"kafka.brokers", "command-config", "log.dirs", "clock.tolerance", "assume.apache-retention"}, name):
			ignored = append(ignored, name)
		}
	}
	if len(s.positions) > 0 {
		ignored = append(ignored, positionsKey)
	}
	if len(ignored) > 0 {
		notes = append(notes, "with --from, the exporter's own settings apply instead of "+strings.Join(ignored, ", "))
	}
	return notes, nil
}

func (s *settings) trials() (trials []command.Trial, notes []string, err error) {
	q := s.query
	switch {
	case s.command == planCommand && q.from == "": // do not poll first; an exporter rejects at once
		_, err = query.ParseChanges(q.set)
		return nil, nil, err
	case s.command != whatIfCommand:
		return nil, nil, nil
	case q.fromFile != "" && (q.topic != "" || len(q.set) > 0):
		return nil, nil, errors.New("from-file: cannot be combined with --topic or --set")
	case q.fromFile != "":
		return command.ReadTrialFile(q.fromFile)
	}
	t, err := command.NewTrial(q.topic, q.set)
	return []command.Trial{t}, nil, err
}
