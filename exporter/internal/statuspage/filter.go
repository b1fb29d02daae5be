package statuspage

import (
	"slices"
	"strings"

	"kafka-retention-exporter/internal/fold"
	"kafka-retention-exporter/predictor"
)

// filter selects pairs. An empty field matches all.
type filter struct {
	Search string // words that must each occur in the group or the topic, ignoring case
	State  string // a value of the state label
	Risk   string // a result of riskName
	Group  string
	Topic  string
}

// Any reports whether any condition is set.
func (f filter) Any() bool { return f != filter{} }

// apply returns the rows that have a matching pair, each reduced to those pairs.
func (f filter) apply(rows []row) (out []row) {
	words := strings.Fields(strings.ToLower(f.Search))
	for _, r := range rows {
		missing := func(word string) bool { return !strings.Contains(r.searchText, word) }
		if f.Group != "" && f.Group != r.group || f.Topic != "" && f.Topic != r.topic || slices.ContainsFunc(words, missing) {
			continue
		}
		if slices.ContainsFunc(r.pairs, f.rejects) {
			r.pairs = slices.DeleteFunc(slices.Clone(r.pairs), f.rejects)
		}
		if len(r.pairs) > 0 {
			r.Row = fold.Partitions(r.pairs, func(p *listEntry) fold.Measures { return p.Measures })
			out = append(out, r)
		}
	}
	return out
}

func (f filter) rejects(p listEntry) bool {
	return f.Risk != "" && f.Risk != riskName(p.Urgency) || f.State != "" && f.State != p.state
}

func stateChoices() (out []string) {
	for _, s := range predictor.States() {
		out = append(out, s.String())
	}
	return out
}
