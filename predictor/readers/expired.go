package readers

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/predictor/remembered"
)

// With Kafka's defaults, a stopped group's offsets expire before its records are deleted. This file follows such a group from
// its last offset while it is reported. remembered.go goes on from there.

// followExpired records what retention has deleted after the expired offsets. A group that seems abandoned is not reported with
// such offsets, so they are remembered at once.
func (rs *Set) followExpired() {
	if !rs.pairs.anyWithoutOffset() {
		return
	}
	abandoned := draftTopics{}
	for key, pair := range rs.pairs.all {
		rs.followPair(key, pair)
		if pair.Expired() && pair.Activity().Abandoned && rs.isAwayUnreported(key, pair) {
			abandoned.add(key, pair, remembered.OffsetsExpired)
		}
	}
	rs.remember(abandoned, rs.snapshot.Topics)
}

// isAwayUnreported reports whether a retired group has neither members nor offsets on a pair's topic, and is not remembered there.
func (rs *Set) isAwayUnreported(key model.PairKey, pair *pairstate.Pair) bool {
	isAway := !rs.snapshot.Groups[key.Group].HasMembers() && !rs.hasOffsetOn(key.Reader()) && !rs.groups.Deleted(key.Group)
	return isAway && pair.Retired() && rs.remembered.Topic(key.Group, key.Topic) == nil
}

func (rs *Set) followPair(key model.PairKey, pair *pairstate.Pair) {
	g := rs.groups.Get(key.Group)
	if g == nil || !pair.Expired() {
		return
	}
	if pair.KeepsLeaving(rs.snapshot.At) {
		pair.ObserveMembers(g, key.Topic, pairstate.TopicProgress{IsBehind: true}, rs.snapshot.At)
	}
	// The pair remembers these facts, because they are no longer known once its group is not reported.
	if !usesConsumerOffsets(g) || pair.HasLeft(g, key.Topic, rs.snapshot.At) || rs.rules.onlyVisits(key.Reader()) {
		pair.Unfollow()
	}
	part := rs.partitionWithNews(key, pair.TopicID(), pair.OffsetValue())
	if part != nil && usesConsumerOffsets(g) && rs.followsPair(key, pair) {
		rs.recordLosses(key, g, pair.DeletedSinceExpiry(part.State.Log(), rs.hasReturned(key, pair), rs.snapshot.At))
	}
}

// hasReturned reports whether a group has had members on a topic since a pair's offset expired, and still uses that topic. A
// client that skips records need not commit on their partition.
func (rs *Set) hasReturned(key model.PairKey, pair *pairstate.Pair) bool {
	g := rs.snapshot.Groups[key.Group]
	_, lastMembersAt := rs.groups.Lifetime(key.Group)
	usesTopic := pairstate.Subscribed(&g, key.Topic) || rs.hasOffsetOn(key.Reader())
	return usesTopic && lastMembersAt.Or(0) > pair.ReadAt() && !pair.Cleared()
}

// partitionWithNews returns the partition of a pair that is known to have no offset, if its log start has passed both a
// position and the pair's recorded losses. Otherwise it returns nil.
func (rs *Set) partitionWithNews(key model.PairKey, topic model.TopicID, position model.Offset) *logs.Partition {
	part := rs.partitionOf(key, topic)
	if part == nil || part.State.Log().Start() <= max(position, rs.losses.RecordedUpTo(key, topic)) || !offsetsAreKnown(rs.snapshot, key.Group) {
		return nil
	}
	return part
}

func (rs *Set) followsPair(key model.PairKey, pair *pairstate.Pair) bool {
	mayReturn := !pair.Activity().KeptUp && rs.expiredLately(key, pair.ReadAt())
	return pair.Expired() && !rs.groups.Deleted(key.Group) && (mayReturn || pair.Required())
}

// expiredLately reports whether an offset was last seen within losses.MaxAge, and the operator has not exempted its group.
func (rs *Set) expiredLately(key model.PairKey, seenAt model.Instant) bool {
	return rs.snapshot.At.Sub(seenAt) <= losses.MaxAge && !rs.rules.exempts(key.Reader())
}
