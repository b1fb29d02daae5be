package api

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
)

// noSeverity is the severity of a verdict without an alert.
const noSeverity = "none"

// selection is what the parameters of /api/v1/forecasts select.
type selection struct {
	query.Filter
	// An empty list selects all.
	severities []string
}

func readSelection(req *http.Request) (s selection, err error) {
	// Unknown parameters are ignored as a rule, but ignoring this one would select every pair.
	if slices.ContainsFunc(req.URL.Query()["urgency"], func(value string) bool { return value != "" }) {
		return s, errors.New("urgency: this parameter does not exist; use severity, which is critical, warning, info or none")
	}
	params, err := readParams(req, nil, append(query.FilterParams(), "severity"))
	if err != nil {
		return s, err
	}
	s.severities, err = choices(params, "severity", string(alertconfig.Critical), string(alertconfig.Warning), string(alertconfig.Info), noSeverity)
	if err != nil {
		return s, err
	}
	s.Filter, err = query.ParseFilter(params)
	return s, err
}

// choices returns the options that a parameter names. It may be repeated, and each value may be a list.
func choices(params url.Values, name string, options ...string) (chosen []string, err error) {
	for _, list := range params[name] {
		for _, text := range input.List(list) {
			option, err := input.Choice(text, options...)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", name, err)
			}
			chosen = append(chosen, option)
		}
	}
	return chosen, nil
}

// subject reports whether a group and topic are selected by their names, their owner and the severity of their verdict.
// Names are matched as the response has them. An empty topic is unknown, and may be any.
func (s selection) subject(v *view.View, group, topic string) bool {
	if !s.SelectsReader(group, topic) {
		return false
	}
	return len(s.severities) == 0 || slices.Contains(s.severities, cmp.Or(string(verdict.SeverityOf(v.Verdicts, group, topic)), noSeverity))
}

// unknownGroup reports whether a group without pairs is selected. It may read any topic, unless it has no committed offset.
func (s selection) unknownGroup(v *view.View, group string, reason forecast.Reason) bool {
	return s.subject(v, group, "") && (reason != forecast.NoCommit || s.TopicPatterns.Include == nil && len(s.Topics) == 0)
}
