package predictor

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// reportLosses returns copies of the loss records for a Report. A packed report gets the last list again if that is still right.
func (p *Predictor) reportLosses(now model.Instant) []LossRecord {
	p.losses.sort()
	out, isShared := p.losses.reported, true
	if len(out) != len(p.losses.all) {
		out, isShared = make([]LossRecord, len(p.losses.all)), false
	}
	for i, stored := range p.losses.all {
		r := p.reportLoss(stored, now)
		if isShared && r != out[i] {
			out, isShared = slices.Clone(out), false
		}
		if !isShared {
			out[i] = r
		}
	}
	p.losses.reported = out
	return out
}

// reportLoss returns a copy of a record with the fields that only a Report has. It also tightens the stored timestamps, and
// notes whether the record is closed.
func (p *Predictor) reportLoss(stored *LossRecord, now model.Instant) LossRecord {
	stored.ReadByOverride = p.isReadByOverride(stored)
	r := *stored
	if part := p.partitionOf(r.Key(), r.TopicID); part != nil {
		p.compareWithLog(&r, part, now)
		r.AtGap, r.Unfollowed = p.standingOf(stored, part.state.Log())
	} else if p.isWatchedElsewhere(&r) && now.Sub(r.Updated) <= maxLossRecordAge {
		return r // Nothing shows that the record has closed.
	}
	r.ClosedAt = cmp.Or(r.ClosedAt, now)
	if r.AtGap || r.unreadInLog().Len() > 0 {
		r.ClosedAt = 0
	}
	stored.ToTime, stored.UnreadToTime, stored.ClosedAt = r.ToTime, r.UnreadToTime, r.ClosedAt
	return r
}

func (p *Predictor) isReadByOverride(r *LossRecord) bool {
	deletedInDoubt := r.Uncertain() && r.Deleted.Len() > 0
	isExplained := !r.External && pairstate.EarliestExplains(r.MaybeRead, r.BeyondEnd, deletedInDoubt)
	isOnlyInDoubt := r.Skipped.Len() == 0 && r.JumpedTo > 0 && !deletedInDoubt && !r.External
	return (isExplained || isOnlyInDoubt) && p.startsAtEarliest(groupTopicOf(r.Key()))
}

// isWatchedElsewhere reports whether a partition that was not polled still exists, as when its leader has left a sidecar.
func (p *Predictor) isWatchedElsewhere(r *LossRecord) bool {
	topic, exists := p.snapshot.Topics[r.Topic]
	return exists && topic.ID == r.TopicID
}

// compareWithLog sets the timestamps at the ends of a record's ranges, which of its offsets are readable, and until when.
func (p *Predictor) compareWithLog(r *LossRecord, part *partition, now model.Instant) {
	log := part.state.Log()
	r.ToTime = latestTimestamp(log, r.Deleted.To, r.ToTime)
	if r.jumpEnd() == 0 {
		return
	}
	r.UnreadToTime = latestTimestamp(log, r.unreadTo(), r.UnreadToTime)
	r.setReadable(log.Start(), now)
	if r.Readable.Len() == 0 {
		return
	}
	r.ReadableFromTime = latestTimestamp(log, r.Readable.From, r.UnreadToTime)
	fc := p.forecaster.reset(part, now)
	schedule := fc.estimator.Schedule()
	if due, ok := schedule.Due(r.Readable.From); ok {
		r.ReadableUntil = model.Known(schedule.CheckAfter(due.At))
	}
	first := fc.stoppedAt(r.Readable.From)
	// The end of the active segment depends on the producer, and no new notification would say that it has stopped.
	if isClosed := first.Inputs.SegmentEnd.IsKnown(); !first.SegmentsKnown || !isClosed {
		r.ReadableByAge = notBefore(first.StoppedByAge, cmp.Or(first.ActiveSegmentExpires, first.Floor))
	}
}

// setReadable fills in the fields on which the state of a skip depends.
func (r *LossRecord) setReadable(logStart model.Offset, now model.Instant) {
	if r.jumpEnd() <= max(logStart, r.jumpStart()) {
		return
	}
	r.Readable = OffsetRange{max(logStart, r.jumpStart()), r.jumpEnd()}
	r.RecentDoubt = r.DoubtedAt != 0 && isUnresolved(r.DoubtedAt, now) && r.Readable.From < r.unreadTo()
}

// standingOf returns the fields AtGap and Unfollowed for a stored record.
func (p *Predictor) standingOf(r *LossRecord, log *history.Log) (atGap, unfollowed bool) {
	key := r.Key()
	if r.jumpEnd() > 0 || r.Merged != nil {
		return false, false
	}
	// A return while the group is followed counts all that was deleted.
	if p.losses.newest(key) != r {
		return false, r.Uncounted > 0
	}
	pair := p.pairs.get(key)
	if pair == nil {
		saved := p.saved.pairs[key]
		follows := p.followsSaved(key, &saved)
		return follows && saved.Position <= r.Deleted.To, !follows && r.Uncounted > 0
	}
	if pair.Expired() && !p.followsPair(key, pair) {
		return false, r.Uncounted > 0
	}
	next := pair.Offset().Value
	hasNotReadPast := next <= r.Deleted.To && next < log.End()
	atGap = hasNotReadPast || pair.JumpUnconfirmed()
	return atGap, !atGap && !pair.Expired() && r.Uncounted > 0
}

// latestTimestamp returns a bound on the timestamps up to and including an offset: the lower of an earlier bound and
// that which the log gives now. An unknown bound is 0.
func latestTimestamp(log *history.Log, offset model.Offset, earlier model.Instant) model.Instant {
	_, exclusive := log.Times().Newest(offset)
	if below, known := exclusive.Get(); known && (earlier == 0 || below <= earlier) {
		return below - 1
	}
	return earlier
}
