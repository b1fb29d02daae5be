package statuspage

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/query/selector"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/wording"
)

// filter selects groups, topics and partitions. Any value of a field matches, and an empty field matches all.
type filter struct {
	selector.Selector
	Causes     model.Selection
	Severities model.Selection // of the group; results of severityName
	// These select partitions. The page offers neither, but links and bookmarks have them.
	States model.Selection // values of the state label
	Risks  model.Selection // see hasRisk
}

// byName returns the filter for a group and a topic. An empty name matches all.
func byName(group, topic string) filter {
	return filter{Groups: model.Select(group), Topics: model.Select(topic)}
}

// parameter describes one field of a filter.
type parameter struct {
	name, label string
	values      *model.Selection
	hasField    bool // The form has a field, which holds the first value.
}

func (f *filter) parameters() []parameter {
	return []parameter{
		{name: "q", label: "Search", values: &f.Searches, hasField: true},
		{name: "owner", label: "Owner", values: &f.Owners, hasField: true},
		{name: "cause", label: "Cause", values: &f.Causes, hasField: true},
		{name: "group", label: "Group", values: &f.Groups},
		{name: "topic", label: "Topic", values: &f.Topics},
		{name: "severity", label: "Severity", values: &f.Severities},
		{name: "state", label: "State", values: &f.States},
		{name: "risk", label: "Risk", values: &f.Risks},
	}
}

// Any reports whether any condition is set.
func (f filter) Any() bool {
	return slices.ContainsFunc(f.parameters(), func(p parameter) bool { return len(*p.values) > 0 })
}

// isOnlyBySeverity reports whether f has no condition but Severities.
func (f filter) isOnlyBySeverity() bool {
	f.Severities = nil
	return !f.Any()
}

// isByVerdict reports whether f has a condition that only a row can meet.
func (f filter) isByVerdict() bool {
	return len(f.Causes)+len(f.Severities)+len(f.States)+len(f.Risks) > 0
}

// Search returns the text of the search field.
func (f filter) Search() string { return firstOf(f.Searches) }

// Group returns the selected group, or "" unless there is exactly one.
func (f filter) Group() string { return onlyOf(f.Groups) }

// Topic returns the selected topic, or "" unless there is exactly one.
func (f filter) Topic() string { return onlyOf(f.Topics) }

func firstOf(values model.Selection) string {
	if len(values) == 0 {
		return ""
	}
	return values[0]
}

func onlyOf(values model.Selection) string {
	if len(values) > 1 {
		return ""
	}
	return firstOf(values)
}

// without returns a copy of values that lacks one of them.
func without(values model.Selection, value string) model.Selection {
	return slices.DeleteFunc(slices.Clone(values), func(other string) bool { return other == value })
}

// groupsOf returns the groups that have a matching topic, folded from those topics. It ignores Severities.
func (f filter) groupsOf(s scene) []*row {
	if f.isOnlyBySeverity() {
		return s.groups
	}
	topics := f.topics(s.View, s.topics)
	if len(topics) > 0 && len(f.States)+len(f.Risks) > 0 {
		topics = f.withPartitions(s.View, topics)
	}
	var groups []*row
	for _, whole := range s.groups {
		if matching := ofGroup(topics, whole.Group); slices.Equal(matching, whole.topics) {
			groups = append(groups, whole) // A new row would be the same, and there can be very many.
		} else {
			groups = append(groups, groupRows(matching)...)
		}
	}
	return groups
}

// topics returns the topic rows whose names, owner and cause match. A cause also matches by the word that the page shows.
func (f filter) topics(v *view.View, all []*row) (out []*row) {
	choice := f.In(v.Last())
	for _, r := range all {
		hasCause := f.Causes.Matches(string(r.Cause)) || f.Causes.Matches(wording.Cause(r.Cause))
		if hasCause && choice.HasReader(r.Group, r.Topic) {
			out = append(out, r)
		}
	}
	return out
}

// withPartitions returns the topic rows that have a matching partition, with the amounts of those partitions alone.
func (f filter) withPartitions(v *view.View, topics []*row) (out []*row) {
	partitions := verdict.PartitionsOf(v.Report)
	for _, r := range topics {
		var selected amounts
		for i := r.From; i < r.To; i++ {
			if pair := v.Pair(i); f.selectsPartition(&pair, r.Verdict, partitions.Deadlines(r.Verdict, pair)[0].Risk) {
				selected.add(amountsOf(pair, r.Requirement))
			}
		}
		if selected.partitions > 0 {
			r = new(*r)
			r.amounts = selected
			out = append(out, r)
		}
	}
	return out
}

// withSeverity returns the group rows with a wanted severity.
func (f filter) withSeverity(all []*row) []*row {
	return slices.DeleteFunc(slices.Clone(all), func(g *row) bool { return !f.Severities.Matches(severityName(g.Severity)) })
}

// selectsPartition takes a partition's forecast, the verdict on its topic, and its own first risk.
func (f filter) selectsPartition(pair *forecast.Pair, topic *verdict.Verdict, risk verdict.Risk) bool {
	state, known := pair.State.Get()
	hasState := len(f.States) == 0 || known && f.States.Matches(state.String())
	return hasState && f.Risks.MatchesFunc(func(wanted string) bool { return hasRisk(wanted, topic, risk) })
}

// hasRisk reports whether a partition matches a value of the risk parameter. One that is at risk counts by the
// severity of its topic's verdict.
func hasRisk(wanted string, topic *verdict.Verdict, risk verdict.Risk) bool {
	switch {
	case risk == verdict.Unknown:
		return wanted == "unknown"
	case risk == verdict.NoRisk:
		return wanted == "safe"
	case wanted == "lost":
		return risk == verdict.Lost || risk == verdict.Losing || risk == verdict.Skipped
	case topic.Severity == alertconfig.Critical:
		return wanted == "now"
	case topic.Severity == alertconfig.Warning:
		return wanted == "soon"
	}
	return wanted == "later"
}

// severityName names a severity in URLs and CSS classes.
func severityName(s verdict.Severity) string { return cmp.Or(string(s), "none") }
