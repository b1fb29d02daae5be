package readers

// A reader of a topic is expected to read a later topic of the same name from offset 0. Until it uses the new topic or must read it,
// that position is only remembered, so that a group which stays away gets no alert.

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/internal/retention"
	"kafka-retention-exporter/predictor/remembered"
)

// rememberReadersOfOldTopics remembers the readers of the topics that were deleted or created again since the previous poll, which
// is nil at the first. It must run before the pairs on those topics are dropped.
func (rs *Set) rememberReadersOfOldTopics(previous *model.Snapshot) {
	topicsBefore := rs.snapshot.Topics
	if previous != nil {
		topicsBefore = previous.Topics
	}
	isOld := func(topic string, id model.TopicID) bool {
		return id != (model.TopicID{}) && id != rs.snapshot.Topics[topic].ID
	}
	mayHaveOld := previous == nil
	for name, topic := range topicsBefore {
		mayHaveOld = mayHaveOld || isOld(name, topic.ID)
	}
	if !mayHaveOld {
		return
	}
	drafts := draftTopics{}
	add := func(key model.PairKey, pair *pairstate.Pair) {
		id := pair.TopicID()
		isNews := previous == nil || id == topicsBefore[key.Topic].ID
		if isNews && isOld(key.Topic, id) && rs.readsOldTopic(key, pair) {
			drafts.add(key, pair, remembered.OffsetsExpired)
		}
	}
	for key, pair := range rs.pairs.all {
		add(key, pair)
	}
	for key, saved := range rs.saved.pairs {
		// The checkpoint of a deleted topic does not say whether its Streams application was reset.
		mayBeRecomputed := saved.TopicDeleted != 0 && retention.PurgedByStreams(key.Topic)
		if isOld(key.Topic, saved.ID) && saved.Share == nil && saved.SourceAt == 0 && !mayBeRecomputed {
			add(key, rs.saved.restore(saved))
		}
	}
	rs.remember(drafts, topicsBefore)
}

// readsOldTopic reports whether a pair on a topic that no longer exists shows that its group reads topics of that name.
func (rs *Set) readsOldTopic(key model.PairKey, pair *pairstate.Pair) bool {
	g := rs.groups.Get(key.Group)
	if g != nil && !usesConsumerOffsets(g) || rs.groups.Deleted(key.Group) || !rs.snapshot.Shard.Owns(key.Group) {
		return false
	}
	if pair.Offset().Deleted && !rs.snapshot.Shard.Owns(key.Topic) {
		return false // The topic may still exist. A shard stops watching it once its groups have no offsets there.
	}
	wentWithTopic := pair.Offset().Known && !removedEarlier(pair.Offset(), rs.snapshot.At, rs.poll)
	hasPosition := wentWithTopic || pair.Expired() || pair.OnRecreatedTopic()
	return hasPosition && !pair.Activity().Left && !rs.isRecomputed(key, pair)
}

// beginOnNewTopic puts a pair at offset 0 of a topic that was created again. t is what is remembered of the old one.
func (rs *Set) beginOnNewTopic(key model.PairKey, pair *pairstate.Pair, t *remembered.Topic) {
	present := rs.snapshot.Topics[key.Topic]
	inUse := *t
	inUse.Outlook = remembered.MayReturn
	if o, isExpected := t.OffsetOn(present, key.Partition); isExpected || pair.Required() {
		pair.ReplaceBy(inUse.AssumedPair(present, o, rs.snapshot.Started))
		pair.SetRequired(rs.rules.mustRead(key.Reader()))
	}
}

// assumeRemembered turns a remembered topic into assumed offsets, on the partitions where the group has no commit.
func (rs *Set) assumeRemembered(group string, t *remembered.Topic) {
	reader := model.ReaderKey{Group: group, Topic: t.Name}
	for _, pair := range rs.pairsOn(reader) {
		if pair.HasOffset() && pair.Offset().Recreated {
			return // Kafka still shows the offsets on the old topic.
		}
	}
	present := rs.snapshot.Topics[t.Name]
	needNotRead := rs.rules.exempts(reader) || rs.rules.onlyVisits(reader)
	for _, part := range rs.logs.Topic(t.Name) {
		key := reader.Pair(part.Key.Partition)
		o, isExpected := t.OffsetOn(present, key.Partition)
		switch {
		case needNotRead, !isExpected, rs.snapshot.Groups[group].Offsets.Has(part.Key):
			continue
		case t.IsRecreated(present):
			rs.beginOnNewTopic(key, rs.pairWithoutOffset(key, part), t)
		case !rs.hasNothingAfter(part.Key, o):
			rs.pairs.add(key, t.AssumedPair(present, o, rs.snapshot.Started))
		}
	}
	rs.remembered.ForgetTopic(group, t.Name)
}

// observeFirstOnTopic is Observe for a pair that had no committed offset on the present topic at the previous poll.
func (rs *Set) observeFirstOnTopic(key model.PairKey, pair *pairstate.Pair, poll *pairstate.Poll) (found []pairstate.Loss) {
	commit, isFresh := poll.Group.LastRead(poll.Commit).FreshSince(rs.snapshot.Started)
	if !isFresh {
		return pair.Observe(poll)
	}
	if pair.NoCommitOnTopic() {
		poll.CommitInterval = rs.longestCommitInterval(poll.Group)
		pair.ObserveCommitOnTopic()
	}
	if t := rs.remembered.Topic(key.Group, key.Topic); t != nil && rs.startsOnNewTopic(t, pair, poll, commit) {
		if oldLog := poll.Partition.DeletedLogOf(pair.TopicID()); oldLog != nil {
			found = pair.Recreate(poll.Partition.ID(), oldLog, rs.snapshot.At)
		}
		rs.beginOnNewTopic(key, pair, t)
		pair.SetStartsAtEarliest(rs.startsAtEarliest(key.Reader()))
		poll.Retired = false
	}
	// Kafka Streams reads its repartition topics from their start, whatever auto.offset.reset says.
	if pair.OnRecreatedTopic() && retention.PurgedByStreams(key.Topic) {
		pair.ForgetAssumed()
	}
	if !pair.ExpireIfAway(poll.Absence.Empty) {
		return append(found, pair.Observe(poll)...)
	}
	return append(found, markNotExpired(pair.Observe(poll))...)
}

// startsOnNewTopic reports whether a commit is the first on a re-created topic, by a group that may have been away since the old one.
func (rs *Set) startsOnNewTopic(t *remembered.Topic, pair *pairstate.Pair, poll *pairstate.Poll, commit model.Commit) bool {
	log := poll.Partition.Log()
	isOfOldTopic := pair.HasOffset() && commit.Offset == pair.OffsetValue() || commit.Offset > log.End()
	// Polls cannot see that a group which never joins is away. They can only see the new topic without its commit.
	firstRead, _, _ := log.HighWatermarks().First()
	mayHaveRunOn := !poll.Absence.HadMembers && firstRead >= rs.snapshot.Started
	wasAway := poll.Absence.Empty >= t.SeenAt && !mayHaveRunOn
	return t.IsRecreated(rs.snapshot.Topics[t.Name]) && wasAway && !isOfOldTopic
}

// markNotExpired corrects losses that were judged as after an expiry, although the offsets went with their topic.
func markNotExpired(found []pairstate.Loss) []pairstate.Loss {
	for i := range found {
		found[i].Expired = false
	}
	return found
}

// awaitsStartOnNewTopic reports whether a group without an offset on a re-created topic is still reported there. A group that
// is not required is reported while it has members, and for a day longer if it has left records unread.
func (rs *Set) awaitsStartOnNewTopic(reader model.ReaderKey) bool {
	listed := rs.snapshot.Groups[reader.Group]
	if rs.rules.mustRead(reader) || listed.HasMembers() && !pairstate.Unsubscribed(&listed, reader.Topic) {
		return true
	}
	if _, lastMembersAt := rs.groups.Lifetime(reader.Group); rs.snapshot.At.Sub(lastMembersAt.Or(0)) >= deletedTopicAge || listed.HasMembers() {
		return false
	}
	for key, pair := range rs.pairsOn(reader) {
		if pair.OnRecreatedTopic() && rs.logs.Get(key.PartitionKey).State.Log().End() > pair.OffsetValue() {
			return true
		}
	}
	return false
}
