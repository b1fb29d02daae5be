package cli

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"

	"kafka-retention-exporter/advice/whatif"
	"kafka-retention-exporter/cli/topicfile"
	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/selector"
)

// prepareQuery validates a query's flags before any connection is made, and notes on stderr what it
// ignores. For whatif it returns what is asked.
func (s *settings) prepareQuery(stderr io.Writer) (query.WhatIfRequest, error) {
	q := s.query
	proposals, skipped, err := s.proposals()
	request := query.WhatIfRequest{
		Proposals: proposals, FromFile: len(q.fromFiles) > 0, Factor: q.factor, Outage: model.MillisOf(q.outage),
		AcceptLoss: q.acceptLoss, AcceptNoReader: q.acceptNoReader,
	}
	for _, note := range slices.Concat(s.ignoredWithFrom(), skipped) {
		fmt.Fprintf(stderr, "%s: note: %s\n", program, note)
	}
	return request, err
}

// ignoredWithFrom names the settings that would change the result but cannot apply to a running exporter. They are
// no error, since a configuration file or an environment is often shared with that exporter.
func (s *settings) ignoredWithFrom() (notes []string) {
	if s.query.from == "" {
		return nil
	}
	if u, err := input.URL(s.query.from); err == nil && u.RawQuery != "" {
		notes = append(notes, "the query string of --from is not sent; give parameters as flags")
	}
	exporters := []string{"kafka.brokers", "command-config", "log.dirs", "clock.tolerance", "assume.apache-retention", "topic.internal"}
	if s.command != checkCommand {
		exporters = append(exporters, "group.include", "group.exclude", "group.name")
	}
	if s.command == whatIfCommand {
		exporters = append(exporters, "topic.include", "topic.exclude")
	}
	var ignored []string
	for _, name := range slices.Sorted(maps.Keys(s.origin)) {
		if slices.Contains(exporters, name) || s.command == checkCommand && strings.HasPrefix(name, "alerts.") {
			ignored = append(ignored, name)
		}
	}
	if len(s.positions) > 0 {
		ignored = append(ignored, positionsKey)
	}
	if len(ignored) > 0 {
		notes = append(notes, "with --from, the exporter's own settings apply instead of "+strings.Join(ignored, ", "))
	}
	return notes
}

// queryFilter returns the filter of check and plan with --from. As in a poll, the group filters do not apply to external offsets.
func (s *settings) queryFilter(only selector.Selector) query.Filter {
	f := query.Filter{
		Selector:      only,
		TopicPatterns: query.Patterns{Include: s.topics.include, Exclude: s.topics.exclude},
		GroupPatterns: query.Patterns{Include: s.groups.include, Exclude: s.groups.exclude},
		GroupNames:    slices.Clone(s.groupNames),
	}
	for _, source := range s.positions {
		if !f.Selects(source.Name, "") {
			f.GroupNames = append(f.GroupNames, source.Name)
		}
	}
	return f
}

func (s *settings) proposals() (_ []whatif.Proposal, notes []string, err error) {
	q := s.query
	switch {
	case s.command == planCommand && q.outage > 0 && (len(q.set) > 0 || q.rate != 0):
		return nil, nil, query.ErrOutageWithAssumptions
	case s.command == planCommand && q.from == "": // do not poll first; an exporter rejects at once
		_, err = query.ParseValues(q.set)
		return nil, nil, err
	case s.command != whatIfCommand:
		return nil, nil, nil
	case len(q.fromFiles) > 0 && (q.topic != "" || len(q.set) > 0):
		return nil, nil, errors.New("from-file: cannot be combined with --topic or --set")
	case len(q.fromFiles) > 0:
		return topicfile.Read(q.fromFiles, q.beforeFiles, os.Stdin)
	case len(q.beforeFiles) > 0:
		return nil, nil, errors.New("before-file: needs --from-file, with the resources after the change")
	case q.topic == "":
		return nil, nil, errors.New("topic: want the name of a topic")
	case len(q.set) == 0:
		return nil, nil, fmt.Errorf("set: want a proposed config for %s, such as retention.ms=3600000", q.topic)
	}
	changes, err := query.ParseChanges(q.set)
	return []whatif.Proposal{{Topic: q.topic, Changes: changes}}, nil, err
}
