package readers

import (
	"cmp"
	"slices"
	"sort"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/predictor/losses"
)

// recordLosses converts the losses just counted for one group on one partition to LossRecords, and adds them to the list.
func (rs *Set) recordLosses(key model.PairKey, g *model.Group, found []pairstate.Loss) {
	for _, loss := range found {
		if loss.Preexisting || loss.Uncounted {
			// No counter shows which of these offsets are listed already, so leave those out here.
			loss.From = max(loss.From, rs.losses.RecordedUpTo(key, loss.Topic))
			loss.Lost = loss.To - loss.From
			if loss.Lost <= 0 {
				continue
			}
		}
		if loss.MayBeMarkers {
			if loss.From = max(loss.From, rs.losses.RecordedUpTo(key, loss.Topic)); loss.From >= loss.To {
				continue
			}
		}
		r := losses.Record{
			Group:        key.Group,
			Topic:        key.Topic,
			Partition:    key.Partition,
			TopicID:      loss.Topic,
			External:     g.Kind == model.KindExternal,
			At:           loss.At,
			Updated:      loss.At,
			Inferred:     loss.Inferred,
			Expired:      loss.Expired,
			Early:        loss.Early,
			TopicDeleted: loss.TopicDeleted,
			Deleted:      losses.OffsetRange{From: loss.From, To: loss.To},
			Lost:         int64(loss.Lost),
			FromTime:     loss.FromTime,
			MayBeMarkers: loss.MayBeMarkers,
			Unwatched:    loss.Unwatched,
			AfterGap:     loss.AfterGap || loss.Unwatched,
		}
		if loss.Uncounted {
			r.Uncounted = r.Lost
		}
		if isOnlyDoubt := loss.Lost == 0; isOnlyDoubt {
			r.JumpedTo = loss.JumpedTo
		}
		if loss.Skipped > 0 {
			r.Skipped = losses.OffsetRange{From: loss.To, To: loss.To + loss.Skipped}
			r.JumpedTo = max(r.Skipped.To, loss.JumpedTo)
			r.MaybeRead = loss.MaybeRead
			r.AutoReset = loss.AutoReset
			r.BeyondEnd, r.Overshot = loss.Why.WasBeyondEnd(), loss.Why == pairstate.Overshot
			r.Unsuspected = loss.Unsuspected // If a detector has found the same skip, add keeps that one instead.
			r.StartUnseen, r.AddedAt = loss.StartUnseen, loss.AddedAt
		}
		if loss.AfterToolReset {
			r.DoubtedAt = loss.At
		}
		rs.losses.Add(r)
	}
}

// Losses returns copies of the loss records for a report, or the last list again if that is still right. It tightens the timestamps
// of the stored records, and notes which have closed.
func (rs *Set) Losses(now model.Instant) []losses.Record {
	rs.losses.Sort()
	out, isShared := rs.reportedLosses, true
	if len(out) != len(rs.losses.All()) {
		out, isShared = make([]losses.Record, len(rs.losses.All())), false
	}
	for i, stored := range rs.losses.All() {
		r := rs.reportLoss(stored, now)
		if isShared && r != out[i] {
			out, isShared = slices.Clone(out), false
		}
		if !isShared {
			out[i] = r
		}
	}
	rs.reportedLosses = out
	return out
}

// reportLoss returns a copy of a record with the fields that only a Report has. It also tightens the stored timestamps, and
// notes whether the record is closed.
func (rs *Set) reportLoss(stored *losses.Record, now model.Instant) losses.Record {
	part := rs.partitionOf(stored.Key(), stored.TopicID)
	if part != nil && stored.AddedAt != 0 && stored.FromTime == 0 {
		firstTimestamp, _ := part.State.Log().Times().Newest(stored.Deleted.From)
		stored.FromTime = firstTimestamp.Or(0)
	}
	stored.ReadByOverride = stored.IsExplainedByEarliest() && (rs.startsAtEarliest(stored.Key().Reader()) || rs.isReadByDuration(stored))
	if pair := rs.pairs.get(stored.Key()); pair != nil {
		isAfterItsEnd := stored.Deleted.From >= pair.OffsetValue()
		stored.HandedOver = isAfterItsEnd && pair.Activity().KeptUp && !pair.Required()
	}
	r := *stored
	if part != nil {
		rs.compareWithLog(&r, part, now)
		r.AtGap, r.Unfollowed = rs.standingOf(stored, part.State.Log())
	} else if rs.isWatchedElsewhere(&r) && now.Sub(r.Updated) <= losses.MaxAge {
		return r // Nothing shows that the record has closed.
	}
	r.ClosedAt = cmp.Or(r.ClosedAt, now)
	if r.AtGap || r.UnreadInLog().Len() > 0 {
		r.ClosedAt = 0
	}
	stored.ToTime, stored.UnreadToTime, stored.ClosedAt = r.ToTime, r.UnreadToTime, r.ClosedAt
	return r
}

// isReadByDuration reports whether a group with auto.offset.reset=by_duration has begun an added partition at its first record.
// Such a consumer begins at the first record whose timestamp is within the duration, whenever that record arrived.
func (rs *Set) isReadByDuration(r *losses.Record) bool {
	if r.AddedAt == 0 || r.FromTime == 0 || rs.rules.ResetDuration == nil {
		return false
	}
	duration := rs.rules.ResetDuration(r.Group, r.Topic)
	return duration > 0 && r.At.Sub(r.FromTime) <= duration
}

// isWatchedElsewhere reports whether a partition that was not polled still exists, as when its leader has left a sidecar.
func (rs *Set) isWatchedElsewhere(r *losses.Record) bool {
	topic, exists := rs.snapshot.Topics[r.Topic]
	return exists && topic.ID == r.TopicID
}

// compareWithLog sets the timestamps at the ends of a record's ranges, which of its offsets are readable, and until when.
func (rs *Set) compareWithLog(r *losses.Record, part *logs.Partition, now model.Instant) {
	log := part.State.Log()
	r.ToTime = latestTimestamp(log, r.Deleted.To, r.ToTime)
	if r.JumpEnd() == 0 {
		return
	}
	r.UnreadToTime = latestTimestamp(log, r.UnreadTo(), r.UnreadToTime)
	setReadable(r, log.Start(), now)
	if r.Readable.Len() == 0 {
		return
	}
	r.ReadableFromTime = latestTimestamp(log, r.Readable.From, r.UnreadToTime)
	view := &rs.view
	view.Reset(part, now)
	schedule := view.Estimator.Schedule()
	if due, ok := schedule.Due(r.Readable.From); ok {
		r.ReadableUntil = model.Known(schedule.CheckAfter(due.At))
	}
	first := view.From(r.Readable.From).Deletion
	// The end of the active segment depends on the producer, and no new notification would say that it has stopped.
	if isClosed := first.SegmentEnd.IsKnown(); !first.SegmentsKnown || !isClosed {
		r.ReadableByAge = logs.NotBefore(first.ByAge, cmp.Or(first.ActiveSegmentExpires, first.Floor))
	}
	r.LastingFrom = firstLasting(view, r.Readable)
}

// firstLasting returns the first offset of a range that has at least threshold.TimeToRewind left, or else the range's end.
func firstLasting(view *logs.View, offsets losses.OffsetRange) model.Offset {
	lasts := func(n int) bool {
		deletion := view.From(offsets.From + model.Offset(n)).Deletion
		return cmp.Or(deletion.Floor, deletion.At).Or(model.Forever) >= view.Now.Add(model.MillisOf(threshold.TimeToRewind))
	}
	if lasts(0) { // This usually saves the search.
		return offsets.From
	}
	return offsets.From + model.Offset(sort.Search(int(offsets.Len()), lasts))
}

// setReadable fills in the fields on which the state of a skip depends.
func setReadable(r *losses.Record, logStart model.Offset, now model.Instant) {
	if r.JumpEnd() <= max(logStart, r.JumpStart()) {
		return
	}
	r.Readable = losses.OffsetRange{From: max(logStart, r.JumpStart()), To: r.JumpEnd()}
	r.RecentDoubt = r.DoubtedAt != 0 && losses.IsUnresolved(r.DoubtedAt, now) && r.Readable.From < r.UnreadTo()
}

// standingOf returns the fields AtGap and Unfollowed for a stored record.
func (rs *Set) standingOf(r *losses.Record, log *history.Log) (atGap, unfollowed bool) {
	key := r.Key()
	if r.JumpEnd() > 0 || r.Merged != nil || r.MayBeMarkers {
		return false, false
	}
	// A return while the group is followed counts all that was deleted.
	if rs.losses.Newest(key) != r {
		return false, r.Uncounted > 0
	}
	if t := rs.remembered.Topic(r.Group, r.Topic); t != nil {
		return rs.standingOfRemembered(r, t)
	}
	if r.NeverCommitted && rs.hasOffsetOn(key.Reader()) && !rs.snapshot.Groups[r.Group].Offsets.Has(key.PartitionKey) {
		return true, false // The group has yet to begin the partition.
	}
	pair := rs.pairs.get(key)
	if pair == nil {
		return false, r.Uncounted > 0
	}
	if pair.Expired() && !rs.followsPair(key, pair) {
		return false, r.Uncounted > 0
	}
	next := pair.OffsetValue()
	hasNotReadPast := next <= r.Deleted.To && next < log.End()
	atGap = hasNotReadPast || pair.JumpUnconfirmed()
	return atGap, !atGap && !pair.Expired() && r.Uncounted > 0
}

// latestTimestamp returns a bound on the timestamps up to and including an offset: the lower of an earlier bound and
// that which the log gives now. An unknown bound is 0.
func latestTimestamp(log *history.Log, offset model.Offset, earlier model.Instant) model.Instant {
	_, exclusive := log.Times().Newest(offset)
	// A lookup that returns the first record says nothing about the offsets before it, which may have no record left.
	if first, found := log.Times().FirstPoint(); found && first.Offset > offset && exclusive.IsKnown() {
		exclusive = model.Known(max(exclusive.Or(0), first.Timestamp+1))
	}
	if below, known := exclusive.Get(); known && (earlier == 0 || below <= earlier) {
		return below - 1
	}
	return earlier
}

// logStartOf returns the topic ID and the log start of a partition, and false if it is not watched.
func (rs *Set) logStartOf(key model.PartitionKey) (model.TopicID, model.Offset, bool) {
	part := rs.logs.Get(key)
	if part == nil {
		return model.TopicID{}, 0, false
	}
	return part.State.ID(), part.State.Log().Start(), true
}
