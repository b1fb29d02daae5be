package consumer

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/retention"
	"kafka-retention-exporter/predictor/internal/segments"
)

// WaitUnit returns the unit in which the timeouts for pauses and stalls are counted. It is the poll interval, but
// polling more often than every 30 seconds shortens the unit only on topics with a short retention.
func WaitUnit(log *history.Log, now model.Instant) model.Millis {
	if log.Poll() >= defaultWaitUnit {
		return log.Poll()
	}
	return max(log.Poll(), min(defaultWaitUnit, history.TimeScale(log, now)/waitUnitDivisor))
}

// stallTimeout returns how long a consumer with a lag may go without a commit before it is stalled. The timeout
// follows its commit intervals, but a long timeout is cut to half of a record's lifetime: a consumer that returns less
// often loses records in between.
func (t *Tracker) stallTimeout(log *history.Log, bases *segments.Bases, r Reading) model.Millis {
	waitUnit := WaitUnit(log, r.At)
	shortest := minStallPolls * waitUnit
	if t.intervals == nil {
		return max(minStallPolls*log.Poll(), t.firstCommitTimeout(log, bases, r, shortest))
	}
	timeout := commitTimeout(t.intervals.quantile(stallQuantile), waitUnit)
	if t.cycles.fallsBehind(t.activeAt, r.At, log.Poll()) { // The usual pause of a stop-start cycle is no stall.
		_, pause := t.cycles.longest()
		timeout = max(timeout, cycleTimeout(pause, waitUnit))
	}
	if timeout <= shortStallPolls*waitUnit {
		return timeout
	}
	return max(shortest, min(timeout, boundedLifetime(log, r.At)/2))
}

// boundedLifetime returns how long the log keeps a record, or a day if that is unknown. It is capped at 35 years.
func boundedLifetime(log *history.Log, now model.Instant) model.Millis {
	return min(history.TimeScale(log, now), retention.MaxSpan)
}

// firstCommitTimeout returns the stall timeout of a consumer whose commit interval is unknown. The timeout is longer
// near a loss, because a stall then pages. It is below shortest, the usual minimum, only if the log was idle before the
// first poll, so that part of the wait has passed already.
func (t *Tracker) firstCommitTimeout(log *history.Log, bases *segments.Bases, r Reading, shortest model.Millis) model.Millis {
	lifetime := boundedLifetime(log, r.At)
	farTimeout := lifetime / farStallDivisor
	nearTimeout := min(lifetime/nearStallDivisor, maxNearStall)
	// The time until a loss is unknown until lookups have found the timestamps, which a checkpoint does not hold.
	if r.Undated || t.restored {
		return max(shortest, nearTimeout, farTimeout)
	}
	untilLoss := timeUntilDeletable(log, bases, t.offsets.last, t.activeAt)
	if untilLoss >= lifetime/nearLossDivisor {
		return max(shortest, farTimeout)
	}
	timeout := max(shortest, min(nearTimeout, untilLoss/2))

	// A group without any activity could have caught up while the log was idle before the first poll, so that time
	// counts as waited.
	_, lastWrittenBy := log.Times().Newest(log.End() - 1)
	grewAt, _ := log.HighWatermarks().Rose()
	if r.Inactive && grewAt <= t.activeAt {
		idle := max(0, t.activeAt.Sub(lastWrittenBy.Or(t.activeAt)))
		timeout -= idle
	}
	return timeout
}

// timeUntilDeletable roughly estimates how long after the time at retention.ms or retention.bytes allows the deletion
// of the segment that holds offset. It returns retention.MaxSpan if neither limit gives an estimate.
func timeUntilDeletable(log *history.Log, bases *segments.Bases, offset model.Offset, at model.Instant) model.Millis {
	_, nextBase := bases.Around(offset)
	segmentEnd := nextBase.Or(offset)
	settings := log.Settings()
	left := retention.MaxSpan
	if newest, _ := log.Times().Newest(segmentEnd); newest.IsKnown() && retention.Timed(settings) {
		left = min(left, newest.Or(0).Add(settings.RetentionMs).Sub(at))
	}
	if bytesAfter, ok := log.BytesFrom(segmentEnd); ok && retention.Sized(settings) {
		room := int64(settings.RetentionBytes - bytesAfter)
		if untilFull, ok := log.AppendedBytes().TimeFor(room, history.PriorByteRate(log, at)); ok {
			left = min(left, untilFull)
		}
	}
	return left
}
