package api

import (
	"fmt"
	"net/http"
	"slices"

	"kafka-retention-exporter/exporter/internal/view"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/internal/query"
	"kafka-retention-exporter/predictor"
)

// selection is what the parameters of /api/v1/forecasts select.
type selection struct {
	query.Filter
	urgencies []predictor.Urgency // empty selects all
}

func readSelection(req *http.Request) (s selection, err error) {
	params, err := readParams(req, nil, append(query.FilterParams(), "urgency"))
	if err != nil {
		return s, err
	}
	var labels []string
	for _, u := range predictor.Urgencies() {
		labels = append(labels, u.String())
	}
	for _, list := range params["urgency"] {
		for _, text := range input.List(list) {
			label, err := input.Choice(text, labels...)
			if err != nil {
				return s, fmt.Errorf("urgency: %w", err)
			}
			s.urgencies = append(s.urgencies, predictor.Urgencies()[slices.Index(labels, label)])
		}
	}
	s.Filter, err = query.ParseFilter(params)
	return s, err
}

// names matches the names as the response has them. An empty topic is unknown, and may be any.
func (s selection) names(group, topic string) bool {
	return s.SelectsGroup(view.LabelValue(group)) && s.Selects("", view.LabelValue(topic))
}

// urgency reports whether the urgency of the pair with this index is selected.
func (s selection) urgency(v *view.View, index int) bool {
	if len(s.urgencies) == 0 {
		return true
	}
	f := v.Pair(index)
	return slices.Contains(s.urgencies, f.Assess(v.Report.At).Urgency)
}

func (s selection) unknownUrgency() bool {
	return len(s.urgencies) == 0 || slices.Contains(s.urgencies, predictor.UrgencyUnknown)
}

// verdict reports whether one of a verdict's pairs is selected. Without pairs, its urgency is unknown.
func (s selection) verdict(v *view.View, of *verdict.Verdict) bool {
	if !s.names(of.Group, of.Topic) {
		return false
	}
	for i := of.From; i < of.To; i++ {
		if s.urgency(v, i) {
			return true
		}
	}
	return of.From == of.To && s.unknownUrgency()
}

// unknownGroup reports whether a group without pairs is selected. It may read any topic, unless it has no committed offset.
func (s selection) unknownGroup(group string, reason predictor.Reason) bool {
	return s.names(group, "") && s.unknownUrgency() && (reason != predictor.NoCommit || s.Topics.Include == nil)
}
