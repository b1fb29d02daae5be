package statuspage

// This file makes the links between the pages. They are relative, because a proxy may add a path prefix. Each keeps the owners
// of the page that it is on, so that a team stays among its own groups.

import (
	"strconv"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/selector"
)

// team selects the owners that the page is about.
func (s scene) team() selector.Selector { return selector.Selector{Owners: s.query.Owners} }

// groupURL and pairURL carry the raw group ID, which may contain any bytes.
func (s scene) groupURL(group string) string { return selectedURL("./group", s.team(), "name", group) }

func (s scene) pairURL(key model.PairKey) string {
	return selectedURL("./pair", s.team(), "group", key.Group, "topic", key.Topic, "partition", strconv.Itoa(int(key.Partition)))
}

func (s scene) trialURL(topic string) string { return selectedURL("whatif", s.team(), "topic", topic) }

// named returns the filter for a group and a topic, of which one may be empty. If the group has another owner on that topic,
// the filter has that owner.
func (s scene) named(group, topic string) filter {
	f := byName(group, topic)
	f.Owners = s.query.Owners
	if owner := s.Owner(group, topic); group != "" && topic != "" && !f.Owners.Matches(owner) {
		f.Owners = model.Select(owner)
	}
	return f
}

// topicURL returns the list of a topic, with the other filters.
func (s scene) topicURL(topic string) string {
	return s.query.filteredURL(func(f *filter) { f.Topics = model.Select(topic) })
}

// readerURL returns the list of a group's partitions on a topic, with the other filters. If those hide the group, it returns
// the list of the topic.
func (s scene) readerURL(group, topic string) string {
	narrowed := s.query.filter
	narrowed.Groups, narrowed.Topics, narrowed.Owners = model.Select(group), model.Select(topic), s.named(group, topic).Owners
	if s.isList && s.query.Any() && len(narrowed.withSeverity(narrowed.groupsOf(s))) == 0 {
		return s.topicURL(topic)
	}
	return s.query.filteredURL(func(f *filter) { *f = narrowed })
}
