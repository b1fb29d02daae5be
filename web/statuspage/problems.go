package statuspage

import (
	"maps"
	"slices"
	"strings"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

type problemRow struct {
	Cause, Stages, Detail string
	Count                 int
}

func problemRows(s *view.State) (out []problemRow) {
	found := s.ProblemsByCause()
	for _, cause := range slices.Sorted(maps.Keys(found)) {
		f := found[cause]
		p := problemRow{Cause: cause, Stages: strings.Join(f.Stages, ", "), Detail: f.Detail, Count: f.Count}
		if cause == view.PairLimit {
			p.Detail = "There are more forecasts than --metrics.max-pairs allows, so some have no series"
		} else if len(f.Stages) == 0 {
			p.Detail = f.Message()
		}
		out = append(out, p)
	}
	return append(out, hiddenProblems(s.Snapshot)...)
}

// hiddenProblems reports the topics and groups that lack the Describe ACL. Brokers omit them
// without an error.
func hiddenProblems(s *model.Snapshot) (out []problemRow) {
	if n := len(s.TopicsHidden); n > 0 {
		out = append(out, problemRow{Cause: "hidden topics", Count: n, Detail: "their consumers are not monitored because the Describe ACL is missing: " + view.Truncate(s.TopicsHidden).String()})
	}
	if n := len(s.GroupsHidden); n > 0 {
		out = append(out, problemRow{Cause: "hidden groups", Count: n, Detail: "their committed offsets are unknown because the Describe ACL is missing: " + view.Truncate(s.GroupsHidden).String()})
	}
	return out
}

type unknownRow struct {
	Reason, Label string
	Count         string
}

func unknownRows(v *view.View) (out []unknownRow) {
	groups := map[forecast.Reason]int{}
	if v.Report != nil {
		for _, reason := range v.Report.UnknownGroups {
			groups[reason]++
		}
	}
	for _, reason := range forecast.Reasons() {
		if n := v.Unknown[reason]; n > 0 {
			out = append(out, unknownRow{reason.String(), engine.ReasonText(reason), unknownCount(n-groups[reason], groups[reason])})
		}
	}
	return out
}

func unknownCount(pairs, groups int) string {
	var parts []string
	if pairs > 0 {
		parts = append(parts, human.Count(pairs, "committed offset"))
	}
	if groups > 0 {
		parts = append(parts, human.Count(groups, "group"))
	}
	return strings.Join(parts, " and ")
}
