package readers

// On a partition without a commit, a group is not expected to read the records from before polls first saw it, because it may have
// begun at the log end. A group that has read such older records on another partition has not, so their deletion is listed in doubt.

import (
	"maps"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/predictor/losses"
)

// observeOlderReads marks the pairs whose new commit follows an older record. It must run after the pairs have been updated.
func (rs *Set) observeOlderReads(reader model.ReaderKey, previous *model.Snapshot) {
	before, now := previous.Groups[reader.Group], rs.snapshot.Groups[reader.Group]
	began, _ := rs.groups.Lifetime(reader.Group)
	for key, pair := range rs.pairsOn(reader) {
		isNewCommit := pair.HasOffset() && (began.Or(0) == rs.snapshot.Started || hasAdvanced(&before, &now, key.PartitionKey))
		followsRecord := pair.LastCommit().HasEpoch()
		if isByConsumer := followsRecord || now.HasMembers(); !isNewCommit || !isByConsumer {
			continue
		}
		log := rs.logs.Get(key.PartitionKey).State.Log()
		firstRead, _, _ := log.HighWatermarks().First()
		olderEnd, _ := logs.EndAt(log, model.Known(max(firstRead, began.Or(0).Add(-rs.poll))))
		if pair.OffsetValue() < olderEnd || pair.OffsetValue() == olderEnd && followsRecord {
			pair.MarkReadOlder()
		}
	}
}

// followOlderRecords lists the older records that were deleted since the previous poll. It must run before the pairs are updated.
func (rs *Set) followOlderRecords(reader model.ReaderKey) {
	hasReadOlder := false
	for key, pair := range rs.pairsOn(reader) {
		hasReadOlder = hasReadOlder || pair.HasReadOlder() && (pair.HasOffset() || rs.followsPair(key, pair))
	}
	mayReadOnlySome := rs.groups.NeverJoined(reader.Group) && !rs.rules.mustRead(reader)
	if !hasReadOlder || mayReadOnlySome || rs.rules.exempts(reader) {
		return
	}
	pairs := maps.Collect(rs.pairsOn(reader))
	for _, part := range rs.logs.Topic(reader.Topic) {
		if pair := pairs[reader.Pair(part.Key.Partition)]; pair == nil {
			rs.listOlderDeleted(reader, part, part.State.Log().End())
		} else if pair.NeverCommitted() {
			rs.listOlderDeleted(reader, part, pair.OffsetValue())
		}
	}
}

// listOlderDeleted lists in doubt the offsets below position that were deleted since the previous poll.
func (rs *Set) listOlderDeleted(reader model.ReaderKey, part *logs.Partition, position model.Offset) {
	key, logStart := reader.Pair(part.Key.Partition), part.State.Log().Start()
	from := max(rs.logs.PreviousStart(part), rs.losses.RecordedUpTo(key, part.State.ID()))
	if deleted := (losses.OffsetRange{From: from, To: min(position, logStart)}); deleted.Len() > 0 && !rs.siblingReads(key) {
		rs.addNeverCommitted(key, part, deleted)
	}
}
