package readers

// The members of a group may subscribe to a topic on which it has never had an offset, while it commits on others. They may be unable
// to process the first record, or may never commit there. So only a required group gets a position, and the loss of any other is in doubt.

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/predictor/remembered"
)

// observeNewTopics follows the topics on which a group has never committed. previous is nil at the first poll.
func (rs *Set) observeNewTopics(previous *model.Snapshot) {
	drafts := draftTopics{}
	for group, topic := range rs.groups.NeverCommittedTopics {
		reader, g := model.ReaderKey{Group: group, Topic: topic}, rs.groups.Get(group)
		isKnown := usesConsumerOffsets(g) && offsetsAreKnown(rs.snapshot, group) && !rs.groups.Deleted(group)
		if !isKnown || rs.remembered.Topic(group, topic) != nil || rs.rules.exempts(reader) {
			continue
		}
		listed := rs.snapshot.Groups[group]
		switch {
		case CommitsOffsets(&listed):
			rs.observeNewTopic(reader, &listed, previous)
		case !listed.HasMembers() && rs.groups.HasFormerTopics(group) && !rs.rules.mustRead(reader):
			rs.draftNewTopic(drafts, reader)
		}
	}
	rs.remember(drafts, rs.snapshot.Topics)
}

func (rs *Set) observeNewTopic(reader model.ReaderKey, g *model.Group, previous *model.Snapshot) {
	if g.HasMembers() && rs.recordsWait(reader) {
		rs.groups.MarkWaiting(reader.Group, reader.Topic)
	}
	if rs.rules.onlyVisits(reader) {
		return
	}
	for _, a := range rs.arrivalsOnNewTopic(reader, previous) {
		key := reader.Pair(a.part.Key.Partition)
		if pair := rs.pairWithoutOffset(key, a.part); !pair.Offset().Known && !pair.OnRecreatedTopic() {
			pair.ObserveArrivalWithoutCommit(&a.part.State, a.NewRecords, rs.hasRunningMember(key))
		}
	}
}

// arrivalsOnNewTopic returns the records that have just arrived for a group. A consumer may start at the log end, so those from
// before its subscription do not count, unless the topic is as new as that.
func (rs *Set) arrivalsOnNewTopic(reader model.ReaderKey, previous *model.Snapshot) (found []arrival) {
	if previous == nil {
		return rs.arrivalsOn(reader.Topic, nil)
	}
	if previous.Topics[reader.Topic].ID != rs.snapshot.Topics[reader.Topic].ID {
		for _, part := range rs.logs.Topic(reader.Topic) {
			if log := part.State.Log(); log.Start() == 0 && log.End() > 0 {
				found = append(found, arrival{part: part})
			}
		}
		return found
	}
	before, now := previous.Groups[reader.Group], rs.snapshot.Groups[reader.Group]
	if hasJustSubscribed := now.HasMembers() && !pairstate.Subscribed(&before, reader.Topic); hasJustSubscribed {
		return nil
	}
	return rs.arrivalsOn(reader.Topic, previous)
}

// recordsWait reports whether a topic has records that a group without a commit there may have to read.
func (rs *Set) recordsWait(reader model.ReaderKey) bool {
	began, _ := rs.groups.Lifetime(reader.Group)
	return slices.ContainsFunc(rs.logs.Topic(reader.Topic), func(part *logs.Partition) bool {
		log := part.State.Log()
		endAtBeginning, _ := logs.EndAt(log, began)
		return log.End() > max(log.Start(), endAtBeginning)
	})
}

// draftNewTopic adds a topic to drafts, for a group whose offsets on the other topics have gone.
func (rs *Set) draftNewTopic(drafts draftTopics, reader model.ReaderKey) {
	present, exists := rs.snapshot.Topics[reader.Topic]
	if !exists {
		return
	}
	t := &remembered.Topic{Name: reader.Topic, ID: present.ID, Why: remembered.NoCommitOnTopic, SeenAt: rs.snapshot.At}
	if rs.groups.IsWaiting(reader.Group, reader.Topic) {
		t.Why = remembered.NoCommitWhileWaiting
	}
	drafts[reader] = t
	for key, pair := range rs.pairsOn(reader) {
		if pair.NoCommitOnTopic() {
			drafts.add(key, pair, t.Why)
		}
	}
}

// awaitsFirstOnNewTopic reports whether a group keeps its assumed offsets on a topic where it has never committed.
func (rs *Set) awaitsFirstOnNewTopic(reader model.ReaderKey) bool {
	isSubscribed := slices.Contains(rs.groups.Uncommitted(reader.Group), reader.Topic)
	return isSubscribed && rs.remembered.Topic(reader.Group, reader.Topic) == nil
}

// listDeletedInDoubt lists what retention has newly deleted after a pair's assumed offset.
func (rs *Set) listDeletedInDoubt(key model.PairKey, pair *pairstate.Pair, part *logs.Partition) {
	for _, loss := range pair.DeletedInDoubt(&part.State, rs.losses.RecordedUpTo(key, part.State.ID()), rs.snapshot.At) {
		rs.addNeverCommitted(key, part, losses.OffsetRange{From: loss.From, To: loss.To})
	}
}

// addNeverCommitted lists deleted offsets of a partition on which a group has never committed.
func (rs *Set) addNeverCommitted(key model.PairKey, part *logs.Partition, deleted losses.OffsetRange) {
	rs.losses.Add(losses.Record{
		Group: key.Group, Topic: key.Topic, Partition: key.Partition, TopicID: part.State.ID(), At: rs.snapshot.At, Updated: rs.snapshot.At,
		Deleted: deleted, NeverCommitted: true,
	})
}

// longestCommitInterval returns the longest usual time between a group's commits on any partition, or 0.
func (rs *Set) longestCommitInterval(g *model.Group) (longest model.Millis) {
	for topic := range g.Offsets.Topics {
		longest = max(longest, rs.commitIntervalOn(model.ReaderKey{Group: g.Name, Topic: topic}))
	}
	return longest
}
