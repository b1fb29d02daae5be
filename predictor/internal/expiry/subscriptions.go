package expiry

import (
	"maps"
	"slices"
)

// LastSubscribed returns the topics to which the last known members of a group subscribed. They stay when the members
// leave. Do not modify the result.
func (gs *Groups) LastSubscribed(name string) map[string]bool { return gs.subscribed[name] }

// uncommittedTopics returns, sorted, the topics of LastSubscribed on which a tracked group has no offset.
func (gs *Groups) uncommittedTopics(name string) []string {
	topics := maps.Clone(gs.subscribed[name])
	for topic := range gs.all[name].listed.Offsets.Topics {
		delete(topics, topic)
	}
	return slices.Sorted(maps.Keys(topics))
}

// restoreSubscription continues from the result of uncommittedTopics.
func (gs *Groups) restoreSubscription(name string, topics []string) {
	if len(topics) == 0 {
		return
	}
	gs.subscribed[name] = make(map[string]bool, len(topics))
	for _, topic := range topics {
		gs.subscribed[name][topic] = true
	}
}
