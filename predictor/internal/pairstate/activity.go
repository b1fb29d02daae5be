package pairstate

import "kafka-retention-exporter/model"

// Activity is the evidence on whether a group still uses a committed offset. It is saved in the state file.
//
// The zero value is an offset in use, and any change of the offset restores it. An offset that is first seen while its
// group has no members starts as Inactive, and also as FoundLost if it is below the log start. After each poll,
// GroupActivity.Apply looks at the whole group: a member or a changed offset clears Inactive, FoundLost and Abandoned,
// and without either, an offset that was found lost makes the group Abandoned. FoundLost and Abandoned imply Inactive.
type Activity struct {
	// Inactive is set while the group has had no member and has changed no offset since it was first seen.
	Inactive bool `json:"i,omitempty"`
	// FoundLost is set if the offset of an inactive group was below the log start when first seen.
	FoundLost bool `json:"f,omitempty"`
	// Abandoned is set if an inactive group was found below the log start, or if the group was replaced.
	Abandoned bool `json:"a,omitempty"`
	// Left is set if the group went on without this topic. It stays set while the group has no members.
	Left bool `json:"l,omitempty"`
}

// GroupActivity combines the evidence of all pairs of one group in one poll. Call Add for each pair, and then Apply.
type GroupActivity struct {
	active    bool // At least one pair is not Inactive.
	foundLost bool // At least one pair was found lost, with more unread than transaction markers can explain.
	pairs     []topicActivity
}

// topicActivity points to the Activity inside one Pair, and names the pair's topic.
type topicActivity struct {
	topic    string
	activity *Activity
}

// Add adds the evidence of a pair that has observed the poll. It ignores a pair that has never had an offset.
func (s *GroupActivity) Add(q *Pair, poll *Poll) {
	if !q.offsetKnown {
		return
	}
	if !q.activity.Inactive {
		s.active = true
	}
	if q.activity.FoundLost && poll.Partition.Log().End()-q.offset > maxRemainder {
		s.foundLost = true
	}
	s.pairs = append(s.pairs, topicActivity{poll.Key.Topic, &q.activity})
}

// Unsubscribed reports whether a group has members and none of them subscribes to the topic.
func Unsubscribed(g *model.Group, topic string) bool {
	return g.HasMembers() && g.Subscribed != nil && !g.Subscribed[topic]
}

// Apply updates the Activity of the added pairs, and empties s for the next group. A group is abandoned as a whole:
// otherwise its partitions would page one by one as retention reaches them.
func (s *GroupActivity) Apply(g *model.Group) {
	unused := s.unusedTopics()
	for _, pair := range s.pairs {
		a := pair.activity
		switch {
		case g.HasMembers() && g.Subscribed != nil: // The subscriptions show which topics the group uses.
			*a = Activity{Left: Unsubscribed(g, pair.topic)}
		case g.HasMembers() && !g.Rebalancing(): // The members cannot be described, so no topic becomes left.
			*a = Activity{Left: a.Left && unused[pair.topic]}
		case g.HasMembers() || s.active: // The group is in use, and only its offsets show on which topics.
			*a = Activity{Left: unused[pair.topic]}
		default: // The group has shown no activity at all.
			a.Abandoned = a.Abandoned || a.FoundLost || s.foundLost
		}
	}
	*s = GroupActivity{pairs: s.pairs[:0]}
}

// unusedTopics returns the topics that the group went on without, or whose offset was below the log start when first
// seen, and on which no offset has changed since. A topic is left as a whole, because the command that cleans up
// deletes the offsets of all its partitions.
func (s *GroupActivity) unusedTopics() (unused map[string]bool) {
	for _, pair := range s.pairs {
		if pair.activity.Left || pair.activity.FoundLost {
			if unused == nil {
				unused = map[string]bool{}
			}
			unused[pair.topic] = true
		}
	}
	for _, pair := range s.pairs {
		inUse := *pair.activity == Activity{}
		if inUse {
			delete(unused, pair.topic)
		}
	}
	return unused
}
