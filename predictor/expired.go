package predictor

import (
	"maps"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/losses"
)

// With Kafka's defaults, a stopped group's offsets expire before its records are deleted. This file follows such a group from
// its last offset: first in p.pairs, and in p.saved once the group is no longer reported.

// followExpired records what retention has deleted after the expired offsets, and forgets the groups that expired long ago.
func (p *Predictor) followExpired() {
	if p.pairs.anyWithoutOffset() {
		for key, pair := range p.pairs.all {
			p.followPair(key, pair)
		}
	}
	followed := map[string]bool{}
	for key, saved := range p.saved.pairs {
		if !p.followsSaved(key, &saved) {
			continue
		}
		followed[key.Group] = true
		if part := p.partitionWithNews(key, saved.ID, max(saved.Position, saved.Counted)); part != nil {
			const hasReturned = false
			p.recordLosses(key, &model.Group{}, p.saved.restore(saved).DeletedSinceExpiry(part.state.Log(), hasReturned, p.snapshot.At))
		}
	}
	if gone := p.groups.ForgetGone(p.snapshot.At, followed); len(gone) > 0 {
		maps.DeleteFunc(p.saved.pairs, func(key model.PairKey, _ SavedPair) bool { return gone[key.Group] })
	}
}

func (p *Predictor) followPair(key model.PairKey, pair *pairstate.Pair) {
	g := p.groups.Get(key.Group)
	if g == nil || !pair.Expired() {
		return
	}
	// The pair remembers these facts, because they are no longer known once its group is not reported.
	if !usesConsumerOffsets(g) || pairstate.Unsubscribed(g, key.Topic) || p.rules.onlyVisits(groupTopicOf(key)) {
		pair.Unfollow()
	}
	part := p.partitionWithNews(key, pair.Offset().Topic, pair.Offset().Value)
	if part != nil && usesConsumerOffsets(g) && p.followsPair(key, pair) {
		p.recordLosses(key, g, pair.DeletedSinceExpiry(part.state.Log(), p.hasReturned(key, pair), p.snapshot.At))
	}
}

// hasReturned reports whether a group has had members on a topic since a pair's offset expired, and still uses that topic. A
// client that skips records need not commit on their partition.
func (p *Predictor) hasReturned(key model.PairKey, pair *pairstate.Pair) bool {
	g := p.snapshot.Groups[key.Group]
	_, lastMembersAt := p.groups.Lifetime(key.Group)
	usesTopic := pairstate.Subscribed(&g, key.Topic) || p.hasOffsetOn(groupTopicOf(key))
	return usesTopic && lastMembersAt.Or(0) > pair.Offset().ReadAt && !pair.Cleared()
}

// partitionWithNews returns the partition of a pair that is known to have no offset, if its log start has passed both a
// position and the pair's recorded losses. Otherwise it returns nil.
func (p *Predictor) partitionWithNews(key model.PairKey, topic model.TopicID, position model.Offset) *partition {
	part := p.partitionOf(key, topic)
	if part == nil || part.state.Log().Start() <= max(position, p.losses.RecordedUpTo(key, topic)) || !offsetsAreKnown(p.snapshot, key.Group) {
		return nil
	}
	return part
}

func (p *Predictor) followsPair(key model.PairKey, pair *pairstate.Pair) bool {
	isExpectedBack := !pair.LooksRetired() && !pair.Unfollowed() && p.expiredLately(key, pair.Offset().ReadAt)
	return pair.Expired() && !p.groups.Deleted(key.Group) && (isExpectedBack || pair.Required())
}

func (p *Predictor) followsSaved(key model.PairKey, m *SavedPair) bool {
	if !m.Expired || m.Deleted || !p.groups.Gone(key.Group) {
		return false
	}
	looksRetired := m.Activity.Abandoned || m.Activity.Left
	isExpectedBack := !looksRetired && !m.Unfollowed && p.expiredLately(key, p.saved.at.Add(-m.Ago))
	return isExpectedBack || p.rules.mustRead(groupTopicOf(key))
}

// expiredLately reports whether an offset was last seen within losses.MaxAge, and the operator has not exempted its group.
func (p *Predictor) expiredLately(key model.PairKey, seenAt model.Instant) bool {
	return p.snapshot.At.Sub(seenAt) <= losses.MaxAge && !p.rules.exempts(groupTopicOf(key))
}
