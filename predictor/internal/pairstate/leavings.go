package pairstate

import "kafka-retention-exporter/model"

// Leavings tells a consumer that crashes in a loop from one that was removed. It counts how often a topic has lost its last member
// since the group last kept up there. It is saved in the state file.
type Leavings struct {
	// Count stops at len(expectedBackWithin).
	Count uint8 `json:"n,omitempty"`
	// IsAway is set while the topic has no member.
	IsAway bool `json:"a,omitempty"`
	// BesideOthers is set once the group has gone on without the topic. The count starts again then.
	BesideOthers bool `json:"o,omitempty"`
	// DueBy is until when the member that left last is expected back.
	DueBy model.Instant `json:"d,omitempty"`
}

// TopicProgress is what a poll shows of a group on all partitions of a topic.
type TopicProgress struct {
	IsBehind     bool // It does not keep up on some partition.
	HasCommitted bool // Some offset has changed since the previous poll.
}

// KeepsLeaving reports whether the members of the topic come and go. The group has then not left it, even while none subscribes.
func (q *Pair) KeepsLeaving(now model.Instant) bool { return now < q.rare().leavings.DueBy }

// HasLeft reports whether the members of g go on without the topic, and none is expected back.
func (q *Pair) HasLeft(g *model.Group, topic string, now model.Instant) bool {
	return Unsubscribed(g, topic) && !q.KeepsLeaving(now)
}

// LacksMember reports whether the group went on without the topic at the last poll, for good or for a while.
func (q *Pair) LacksMember() bool {
	l := q.rare().leavings
	return q.activity.Left || l.IsAway && l.BesideOthers
}

// ObserveMembers takes the members that a poll shows.
func (q *Pair) ObserveMembers(g *model.Group, topic string, progress TopicProgress, now model.Instant) {
	l, isUnsubscribed := q.rare().leavings, Unsubscribed(g, topic)
	// If a classic group has no other members, each one that joins renews its offsets.
	isEmptyAndExpires := ConsumersLeft(g) && g.Kind != model.KindClassic && !q.activity.Inactive
	isAway := isUnsubscribed || isEmptyAndExpires
	if isUnsubscribed && !l.BesideOthers {
		l = Leavings{}
	}
	// A commit shows a member that has come and gone between two polls.
	hasJustLeft := isAway && (!l.IsAway || progress.HasCommitted)
	if !hasJustLeft && !Subscribed(g, topic) {
		return
	}

	if !progress.IsBehind {
		l = Leavings{}
	}
	l.IsAway, l.BesideOthers = isAway, l.BesideOthers || isUnsubscribed
	if hasJustLeft {
		l.Count = min(l.Count+1, uint8(len(expectedBackWithin)))
		l.DueBy = now.Add(expectedBackWithin[l.Count-1])
	}
	if l != q.rare().leavings {
		q.editRare().leavings = l
	}
}

// progressSinceLeaving returns the progress on the topics that have lost their last member before.
func (s *GroupActivity) progressSinceLeaving(poll *Poll) (byTopic map[string]TopicProgress) {
	for _, pair := range s.pairs {
		if pair.rare().leavings.Count == 0 {
			continue
		}
		if byTopic == nil {
			byTopic = map[string]TopicProgress{}
		}
		progress := byTopic[pair.topic]
		progress.IsBehind = progress.IsBehind || !pair.consumer.State().KeepsUp
		progress.HasCommitted = progress.HasCommitted || poll.PreviousRead != 0 && pair.commit.MadeAfter() == poll.PreviousRead
		byTopic[pair.topic] = progress
	}
	return byTopic
}
