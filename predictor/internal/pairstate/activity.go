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
	// FoundLost is set if the offset was already below the log start when it was first seen, and the group has shown no
	// member or changed offset since.
	FoundLost bool `json:"f,omitempty"`
	// Abandoned is set if the group seems to be out of use: it has shown no member or commit and its offset was below
	// the log start when first seen, or a group with a newer generated id has replaced it.
	Abandoned bool `json:"a,omitempty"`
	// Left is set if the group is still in use but has stopped reading this topic. It stays set while the group has no
	// members.
	Left bool `json:"l,omitempty"`
	// Replaced is set with Abandoned if a group with another generated ID has taken over.
	Replaced bool `json:"r,omitempty"`
	// KeptUp is set with Replaced if the group was keeping up when it stopped.
	KeptUp bool `json:"k,omitempty"`
}

// GroupActivity combines the evidence of all pairs of one group in one poll. Call Add for each pair, and then Apply.
type GroupActivity struct {
	active bool // The group has shown a member or a changed offset: at least one of its pairs is not Inactive.
	// At least one offset was below the log start when first seen, with more unread offsets than transaction markers
	// and aborted records can explain.
	foundLost bool
	pairs     []topicActivity
}

// topicActivity is a Pair with its topic.
type topicActivity struct {
	topic string
	*Pair
}

// Add adds the evidence on whether the group still uses q's offset. q must have observed the poll. It ignores a pair
// that has never had an offset.
func (s *GroupActivity) Add(q *Pair, poll *Poll) {
	if !q.hasOrHadOffset() {
		return
	}
	if !q.activity.Inactive {
		s.active = true
	}
	// FoundLost means below the log start when first seen. Up to maxRemainder unread offsets are no evidence, because
	// they may be only transaction markers and aborted records.
	if q.activity.FoundLost && poll.Partition.Log().End()-q.offset > maxRemainder {
		s.foundLost = true
	}
	s.pairs = append(s.pairs, topicActivity{poll.Key.Topic, q})
}

// Unsubscribed reports whether a group has members and none of them subscribes to the topic.
func Unsubscribed(g *model.Group, topic string) bool {
	return g.HasMembers() && g.Subscribed != nil && !g.Subscribed[topic]
}

// Apply decides for each added pair whether poll.Group has stopped reading its topic (Left) or is out of use altogether
// (Abandoned). It then empties s for the next group. One offset that was below the log start when first seen
// (FoundLost) makes a whole inactive group abandoned: otherwise its partitions would page one by one as retention
// reaches them.
func (s *GroupActivity) Apply(poll *Poll) {
	g, now := poll.Group, poll.Snapshot.Started
	for i := 0; i < len(s.pairs) && !g.HasMembers(); i++ {
		s.pairs[i].undoLeaving(poll)
	}
	unused, progress := s.unusedTopics(), s.progressSinceLeaving(poll)
	for _, pair := range s.pairs {
		pair.ObserveMembers(g, pair.topic, progress[pair.topic], now)
		a := &pair.activity
		if hasRunOn := poll.PreviousRead > poll.Absence.Empty; hasRunOn && !a.Left && Unsubscribed(g, pair.topic) {
			pair.editRare().leftAt = now
		}
		switch {
		case g.HasMembers() && g.Subscribed != nil: // The subscriptions show which topics the group uses.
			*a = Activity{Left: pair.HasLeft(g, pair.topic, now)}
		case g.HasMembers() && !g.Rebalancing():
			// The members' subscriptions are unknown, so Left may stay set but is never newly set.
			*a = Activity{Left: a.Left && unused[pair.topic]}
		case g.HasMembers() || s.active: // The group is in use, and only its offsets show which topics it reads.
			*a = Activity{Left: unused[pair.topic]}
		default: // The group has shown no activity at all.
			a.Abandoned = a.Abandoned || a.FoundLost || s.foundLost
		}
	}
	*s = GroupActivity{pairs: s.pairs[:0]}
}

// undoLeaving takes a poll that shows no members. If the last of them went soon after the group had left the topic, its consumers
// have only stopped one by one.
func (q *Pair) undoLeaving(poll *Poll) {
	leftAt := q.rare().leftAt
	if leftAt == 0 {
		return
	}
	q.activity.Left = q.activity.Left && poll.PreviousRead.Sub(leftAt) > longestShutdown
	q.uncommon.leftAt = 0
}

// unusedTopics returns the topics that the group no longer seems to read. Such a topic has a partition that the group
// has stopped reading (Left) or whose offset was below the log start when first seen (FoundLost), and no partition
// whose offset is in use. Topics are judged as a whole, because Kafka's tool for deleting a group's offsets on a topic
// deletes those of all its partitions.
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
		inUse := pair.activity == Activity{}
		if inUse {
			delete(unused, pair.topic)
		}
	}
	return unused
}
