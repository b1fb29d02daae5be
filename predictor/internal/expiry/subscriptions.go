package expiry

import (
	"maps"
	"regexp"
	"slices"

	"kafka-retention-exporter/model"
)

// Uncommitted returns the sorted topics to which the last known members of a group subscribed, and on which it has had
// no offset since. They stay when the members leave. Do not modify the result.
func (gs *Groups) Uncommitted(name string) []string { return gs.uncommitted[name] }

func (gs *Groups) observeSubscription(g *model.Group) {
	var topics []string
	addIfUncommitted := func(topic string) {
		if len(g.Offsets.Topic(topic)) == 0 {
			topics = append(topics, topic)
		}
	}
	if g.HasMembers() && len(g.Subscribed) > 0 {
		gs.setPattern(g.Name, g.Pattern)
		for topic := range g.Subscribed {
			addIfUncommitted(topic)
		}
	} else {
		for _, topic := range gs.uncommitted[g.Name] {
			addIfUncommitted(topic)
		}
	}
	slices.Sort(topics)
	setTopics(gs.uncommitted, g.Name, topics)
	if waiting := gs.waiting[g.Name]; waiting != nil {
		hasEnded := func(topic string) bool { return !slices.Contains(topics, topic) }
		setTopics(gs.waiting, g.Name, slices.DeleteFunc(slices.Clone(waiting), hasEnded))
	}

	if former := gs.former[g.Name]; former != nil {
		isSettled := func(topic string) bool {
			hasLeft := g.HasMembers() && g.Subscribed != nil && !g.Subscribed[topic]
			return hasLeft || len(g.Offsets.Topic(topic)) > 0
		}
		setTopics(gs.former, g.Name, slices.DeleteFunc(slices.Clone(former), isSettled))
	}
}

// restorePattern takes the text of a pattern from a checkpoint, which is empty if the group had none.
func (gs *Groups) restorePattern(name, text string) {
	if text != "" {
		pattern, _ := regexp.Compile(text) // A damaged one is nil.
		gs.setPattern(name, pattern)
	}
}

func (gs *Groups) setPattern(name string, pattern *regexp.Regexp) {
	if pattern == nil {
		delete(gs.patterns, name)
	} else {
		gs.patterns[name] = pattern
	}
}

// followPatterns adds each new topic to Uncommitted, for the stopped groups whose last pattern matches it.
func (gs *Groups) followPatterns(topics map[string]model.Topic) {
	previous := gs.topics
	gs.topics = topics
	if len(gs.patterns) == 0 {
		return
	}
	var created []string
	for topic := range topics {
		if _, existed := previous[topic]; !existed {
			created = append(created, topic)
		}
	}
	if len(created) == 0 {
		return
	}
	for name, pattern := range gs.patterns {
		listed := &gs.all[name].listed
		if listed.HasMembers() {
			continue
		}
		for _, topic := range created {
			if pattern.MatchString(topic) && len(listed.Offsets.Topic(topic)) == 0 {
				addTopic(gs.uncommitted, name, topic)
			}
		}
	}
}

// FormerTopics returns, by group, the sorted topics on which an offset has gone. A topic stays there until a poll shows an
// offset on it, or members that do not subscribe to it. Do not modify the lists.
func (gs *Groups) FormerTopics() map[string][]string { return maps.Clone(gs.former) }

// AddFormerTopic notes that an offset of a group on a topic has gone. It ignores a group that is not tracked.
func (gs *Groups) AddFormerTopic(name, topic string) {
	if gs.all[name] != nil {
		addTopic(gs.former, name, topic)
	}
}

// HasFormerTopics reports whether FormerTopics has a group.
func (gs *Groups) HasFormerTopics(name string) bool { return len(gs.former[name]) > 0 }

// NeverCommittedTopics yields each group with each of its Uncommitted topics on which it is not known to have had an offset.
func (gs *Groups) NeverCommittedTopics(yield func(group, topic string) bool) {
	for name, topics := range gs.uncommitted {
		for _, topic := range topics {
			if !slices.Contains(gs.former[name], topic) && !yield(name, topic) {
				return
			}
		}
	}
}

// MarkWaiting notes that records wait on one of a group's NeverCommittedTopics while its members have that topic.
func (gs *Groups) MarkWaiting(name, topic string) { addTopic(gs.waiting, name, topic) }

// IsWaiting reports whether MarkWaiting applies. That ends when the topic is no longer Uncommitted.
func (gs *Groups) IsWaiting(name, topic string) bool { return slices.Contains(gs.waiting[name], topic) }

// WaitingTopics returns, by group, the sorted topics for which IsWaiting holds. Do not modify the lists.
func (gs *Groups) WaitingTopics() map[string][]string { return maps.Clone(gs.waiting) }

func addTopic(byGroup map[string][]string, name, topic string) {
	if i, isListed := slices.BinarySearch(byGroup[name], topic); !isListed {
		byGroup[name] = slices.Insert(slices.Clip(byGroup[name]), i, topic)
	}
}

func setTopics(byGroup map[string][]string, name string, topics []string) {
	if len(topics) == 0 {
		delete(byGroup, name)
	} else {
		byGroup[name] = topics
	}
}
