package statuspage

import (
	"slices"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/query/selector"
)

// namesInLink is how many groups or topics a link to the API may list. With more, it selects more than the page does,
// because a proxy may refuse a long URL.
const namesInLink = 100

// listing applies the list's filter to what is not a row: losses, raised topics, findings and links to the API.
type listing struct {
	filter
	view   *view.View
	choice *selector.Choice
	rows   []*row          // of the listed groups, sorted by name
	read   map[string]bool // their topics
}

// listingOf takes the groups that f selects.
func (s scene) listingOf(f filter, groups []*row) listing {
	return listing{filter: f, view: s.View, choice: f.In(s.Last()), rows: groups, read: topicsOf(groups)}
}

// hasReader reports whether the filter selects a group on a topic. They need a row only for the conditions on a verdict.
func (l listing) hasReader(group, topic string) bool {
	if !l.choice.HasReader(group, topic) {
		return false
	}
	if !l.isByVerdict() {
		return true
	}
	rows := ofGroup(l.rows, group)
	return len(rows) > 0 && slices.ContainsFunc(rows[0].topics, func(t *row) bool { return t.Topic == topic })
}

// hasTopic reports whether the filter selects a topic. With a condition on a verdict, a listed group must read it.
func (l listing) hasTopic(topic string) bool {
	return l.read[topic] || !l.isByVerdict() && l.choice.HasTopic(topic)
}

// losses returns the selected loss records, newest first.
func (l listing) losses() []*losses.Record {
	return slices.DeleteFunc(l.view.Losses("", ""), func(r *losses.Record) bool { return !l.hasReader(r.Group, r.Topic) })
}

// jsonURL returns a route of the API with the filter. The listed groups stand for the conditions on a verdict, which the
// API lacks.
func (l listing) jsonURL(route string) string {
	f := l.filter
	if l.isByVerdict() && len(l.rows) > 0 && len(l.rows) <= namesInLink {
		f.Groups = nil
		for _, g := range l.rows {
			f.Groups = append(f.Groups, g.Group)
		}
	}
	return apiURL(route, f)
}

// apiURL returns a route of the API with the conditions that a filter has on names and owners.
func apiURL(route string, f filter) string { return selectedURL("api/v1/"+route, f.Selector) }

// selectedURL returns a path with the parameters of a selector, and with further names and values.
func selectedURL(path string, only selector.Selector, further ...string) string {
	params := only.Values()
	for pair := range slices.Chunk(further, 2) {
		params.Set(pair[0], pair[1])
	}
	if query := params.Encode(); query != "" {
		return path + "?" + query
	}
	return path
}
