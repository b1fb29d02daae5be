package statuspage

import (
	"cmp"
	"slices"
	"strings"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
)

// filter selects groups, topics and partitions. An empty field matches all.
type filter struct {
	Search       string // words that must each occur in the group or the topic, ignoring case
	Group, Topic string
	Owner        string
	Cause        string
	Severity     string // of the group; a result of severityName
	// These select partitions. The page offers neither, but links and bookmarks have them.
	State string // a value of the state label
	Risk  string // see hasRisk
}

// Any reports whether any condition is set.
func (f filter) Any() bool { return f != filter{} }

// owners returns the selected owner as a list, which is empty if there is none.
func (f filter) owners() []string {
	if f.Owner == "" {
		return nil
	}
	return []string{f.Owner}
}

// groupsOf returns the groups that have a matching topic, folded from those topics. It ignores Severity.
func (f filter) groupsOf(s scene) []*row {
	if f == (filter{Severity: f.Severity}) {
		return s.groups
	}
	topics := f.topics(s.topics)
	if len(topics) > 0 && (f.State != "" || f.Risk != "") {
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

// topics returns the topic rows whose names, owner and cause match.
func (f filter) topics(all []*row) (out []*row) {
	found := f.search()
	for _, r := range all {
		named := matches(f.Group, r.Group) && matches(f.Topic, r.Topic) && found(r.searchText)
		owned := f.Owner == "" || slices.Contains(r.owners, f.Owner)
		if named && owned && matches(f.Cause, string(r.Cause)) {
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

// withSeverity returns the group rows with the wanted severity.
func (f filter) withSeverity(all []*row) []*row {
	return slices.DeleteFunc(slices.Clone(all), func(g *row) bool { return !matches(f.Severity, severityName(g.Severity)) })
}

// search returns whether a text in lower case has all the words.
func (f filter) search() func(text string) bool {
	words := strings.Fields(strings.ToLower(f.Search))
	return func(text string) bool {
		return !slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(text, word) })
	}
}

// selectsPartition takes a partition's forecast, the verdict on its topic, and its own first risk.
func (f filter) selectsPartition(pair *forecast.Forecast, topic *verdict.Verdict, risk verdict.Risk) bool {
	state, known := pair.State.Get()
	return (f.State == "" || known && f.State == state.String()) && (f.Risk == "" || hasRisk(f.Risk, topic, risk))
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

func matches(wanted, value string) bool { return wanted == "" || wanted == value }

// severityName names a severity in URLs and CSS classes.
func severityName(s verdict.Severity) string { return cmp.Or(string(s), "none") }
