package expiry

import (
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
		for topic := range g.Subscribed {
			addIfUncommitted(topic)
		}
	} else {
		for _, topic := range gs.uncommitted[g.Name] {
			addIfUncommitted(topic)
		}
	}
	slices.Sort(topics)
	gs.setUncommitted(g.Name, topics)
}

func (gs *Groups) setUncommitted(name string, topics []string) {
	if len(topics) == 0 {
		delete(gs.uncommitted, name)
	} else {
		gs.uncommitted[name] = topics
	}
}
