package statuspage

import (
	"net/url"
	"slices"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/web/search"
)

// namesInLink is how many groups or topics a link to the API may list. With more, it selects more than the page does,
// because a proxy may refuse a long URL.
const namesInLink = 100

// listing applies the list's filter to what is not a row: losses, raised topics, findings and links to the API.
type listing struct {
	filter
	view   *view.View
	search search.Search
	rows   []*row          // of the listed groups, sorted by name
	read   map[string]bool // their topics
}

// listingOf takes the groups that f selects.
func (s scene) listingOf(f filter, groups []*row) listing {
	return listing{filter: f, view: s.View, search: search.Parse(f.Searches), rows: groups, read: topicsOf(groups)}
}

// hasReader reports whether the filter selects a group on a topic. They need a row only for the conditions on a verdict.
func (l listing) hasReader(group, topic string) bool {
	isNamed := l.Groups.Matches(group) || l.Groups.Matches(view.LabelValue(group))
	if !isNamed || !l.Topics.Matches(topic) || !l.search.Finds(group, topic) || !l.view.IsOwnedBy(l.Owners, group, topic) {
		return false
	}
	if !l.isByVerdict() {
		return true
	}
	rows := ofGroup(l.rows, group)
	return len(rows) > 0 && slices.ContainsFunc(rows[0].topics, func(t *row) bool { return t.Topic == topic })
}

// hasTopic reports whether a listed group reads a topic, or the filter selects it by name alone.
func (l listing) hasTopic(topic string) bool {
	return l.read[topic] || l.isOnlyByTopicName() && l.Topics.Matches(topic) && l.search.Finds("", topic)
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
func apiURL(route string, f filter) string {
	var groups model.Selection
	for _, group := range f.Groups {
		groups = append(groups, view.LabelValue(group))
	}
	params := url.Values{"q": f.Searches, "group": groups, "topic": f.Topics, "owner": f.Owners}.Encode()
	if params == "" {
		return "api/v1/" + route
	}
	return "api/v1/" + route + "?" + params
}
