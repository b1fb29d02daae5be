package statuspage

import (
	"maps"
	"slices"
	"strings"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/engine/view"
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

// namedUnknown is how many groups the page names for each reason.
const namedUnknown = 10

// unknownRow has the groups that lack a forecast for one reason.
type unknownRow struct {
	Reason, Label string
	Groups        []link
	More          int
}

func (s scene) unknownRows(listed listing) (out []unknownRow) {
	groups := map[forecast.Reason][]string{}
	for _, g := range listed.rows {
		for _, reason := range g.reasons {
			groups[reason] = append(groups[reason], g.Group)
		}
	}
	for _, reason := range forecast.Reasons() {
		names := groups[reason]
		row := unknownRow{Reason: reason.String(), Label: engine.ReasonText(reason), More: max(0, len(names)-namedUnknown)}
		for _, name := range names[:len(names)-row.More] {
			row.Groups = append(row.Groups, link{nameText(name), s.groupURL(name)})
		}
		if len(names) > 0 {
			out = append(out, row)
		}
	}
	return out
}
