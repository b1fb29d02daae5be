package statuspage

import (
	"cmp"
	"slices"
	"strings"

	"kafka-retention-exporter/exporter/internal/view"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// filter selects groups, topics and partitions. An empty field matches all.
type filter struct {
	Search       string // words that must each occur in the group or the topic, ignoring case
	Group, Topic string
	Cause        string
	Severity     string // of the group; a result of severityName
	// These select partitions. The page offers neither, but links and bookmarks have them.
	State string // a value of the state label
	Risk  string // a result of urgencyName
}

// Any reports whether any condition is set.
func (f filter) Any() bool { return f != filter{} }

// groupsOf returns the groups that have a matching topic, folded from those topics. It ignores Severity.
func (f filter) groupsOf(s scene) []*row {
	if f == (filter{Severity: f.Severity}) {
		return s.groups
	}
	return groupRows(f.topics(s.View, s.topics))
}

// topics returns the matching topic rows, with the amounts of their matching partitions. It ignores Severity.
func (f filter) topics(v *view.View, all []*row) (out []*row) {
	found := f.search()
	for _, r := range all {
		if !matches(f.Group, r.Group) || !matches(f.Topic, r.Topic) || !matches(f.Cause, string(r.Cause)) || !found(r.searchText) {
			continue
		}
		if f.State != "" || f.Risk != "" {
			selected := f.selectedAmounts(v, r)
			if selected.partitions == 0 {
				continue
			}
			r = new(*r)
			r.amounts = selected
		}
		out = append(out, r)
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

func (f filter) selectedAmounts(v *view.View, topic *row) (total amounts) {
	for i := topic.From; i < topic.To; i++ {
		if pair := v.Pair(i); f.selectsPair(pair, v.Report.At) {
			total.add(amountsOf(pair))
		}
	}
	return total
}

func (f filter) selectsPair(pair predictor.Forecast, now model.Instant) bool {
	state, known := pair.State.Get()
	return (f.State == "" || known && f.State == state.String()) && (f.Risk == "" || f.Risk == urgencyName(pair.Assess(now).Urgency))
}

func matches(wanted, value string) bool { return wanted == "" || wanted == value }

// severityName names a severity in URLs and CSS classes.
func severityName(s verdict.Severity) string { return cmp.Or(string(s), "none") }

// urgencyName returns the value of the risk parameter.
func urgencyName(u predictor.Urgency) string {
	switch u {
	case predictor.UrgencyCritical:
		return "now"
	case predictor.UrgencyWarning:
		return "soon"
	}
	return u.String()
}
