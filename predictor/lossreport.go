package predictor

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
)

// reportLosses returns copies of the loss records for a Report. Each copy says which skipped offsets are still in the
// log, and until when. It also tightens the stored timestamps at the ends of the ranges.
func (p *Predictor) reportLosses(now model.Instant) []LossRecord {
	out := p.losses.list()
	for i, stored := range p.losses.all {
		part := p.partitions.Get(stored.Key().PartitionKey)
		if part == nil || part.state.ID() != stored.TopicID {
			continue
		}
		log := part.state.Log()
		stored.ToTime = latestTimestamp(log, stored.Deleted.To, stored.ToTime)
		if stored.Skipped.Len() > 0 {
			stored.UnreadToTime = latestTimestamp(log, stored.unreadTo(), stored.UnreadToTime)
		}
		out[i] = *stored
		r := &out[i]
		r.AtGap = p.isAtGap(stored, log)
		r.setReadable(log.Start(), now)
		if r.Readable.Len() == 0 {
			continue
		}
		r.ReadableFromTime = latestTimestamp(log, r.Readable.From, r.UnreadToTime)
		schedule := p.forecaster.reset(part, now).estimator.Schedule()
		if due, ok := schedule.Due(r.Readable.From); ok {
			r.ReadableUntil = model.Known(schedule.CheckAfter(due.At))
		}
	}
	return out
}

// setReadable fills in the fields on which the state of a skip depends.
func (r *LossRecord) setReadable(logStart model.Offset, now model.Instant) {
	if r.Skipped.To <= logStart {
		return
	}
	r.Readable = OffsetRange{max(logStart, r.Skipped.From), r.Skipped.To}
	r.RecentDoubt = r.DoubtedAt != 0 && isUnresolved(r.DoubtedAt, now) && r.Readable.From < r.unreadTo()
}

// isAtGap reports whether the next deletion would extend a stored record, because its group is not known to have read past it.
func (p *Predictor) isAtGap(r *LossRecord, log *history.Log) bool {
	pair := p.pairs.get(r.Key())
	if pair == nil || p.losses.newest[r.Key()] != r || r.Skipped.Len() > 0 {
		return false
	}
	next := pair.Offset().Value
	hasNotReadPast := next <= r.Deleted.To && next < log.End()
	return hasNotReadPast || pair.JumpUnconfirmed()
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
