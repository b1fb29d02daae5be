package consumer

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/retention"
	"kafka-retention-exporter/predictor/internal/segments"
)

// WaitUnit returns the duration of which the timeouts for a consumer's pauses and stalls are multiples. It is the poll
// interval if that is at least defaultWaitUnit (30 seconds). With faster polls it stays at 30 seconds, so that they do
// not make a short pause count as a stall. Only a short record lifetime (TimeScale) lowers it, down to the poll
// interval.
func WaitUnit(log *history.Log, now model.Instant) model.Millis {
	if log.Poll() >= defaultWaitUnit {
		return log.Poll()
	}
	return max(log.Poll(), min(defaultWaitUnit, history.TimeScale(log, now)/waitUnitDivisor))
}

// stallTimeout returns how long a consumer with a lag may go without a commit before it is stalled. The timeout follows
// its commit intervals, but a long timeout is cut to half of a record's lifetime, because a consumer that pauses for
// longer risks losing records.
func (t *Tracker) stallTimeout(log *history.Log, bases *segments.Bases, r Reading) model.Millis {
	// waitUnit is the poll interval, raised to as much as 30 seconds if polls are more frequent than that.
	waitUnit := WaitUnit(log, r.At)
	shortest := minStallPolls * waitUnit
	if t.intervals == nil {
		// No commit interval is known. firstCommitTimeout may return less than shortest, so a few polls are the floor.
		return max(minStallPolls*log.Poll(), t.firstCommitTimeout(log, bases, r, shortest))
	}
	timeout := commitTimeout(t.intervals.quantile(stallQuantile), waitUnit)
	// A consumer that falls behind in stop-start cycles pauses regularly, so its longest pause is allowed for.
	if t.cycles.fallsBehind(t.activeAt, r.At, log.Poll()) {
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
// near a loss, because a stall then pages and so needs more evidence. shortest is the usual minimum. The result is
// below it only if the log was idle before the first poll, so that part of the wait has passed already.
func (t *Tracker) firstCommitTimeout(log *history.Log, bases *segments.Bases, r Reading, shortest model.Millis) model.Millis {
	lifetime := boundedLifetime(log, r.At)
	farTimeout := lifetime / farStallDivisor
	nearTimeout := min(lifetime/nearStallDivisor, maxNearStall)
	// The time until a loss is unknown while the timestamp of the first unread record has not been looked up (Undated),
	// and just after a restore, because checkpoints hold no timestamps. The longest timeout then applies.
	if r.Undated || t.restored {
		return max(shortest, nearTimeout, farTimeout)
	}
	untilLoss := timeUntilDeletable(log, bases, t.offsets.last, t.activeAt)
	if untilLoss >= lifetime/nearLossDivisor {
		return max(shortest, farTimeout)
	}
	timeout := max(shortest, min(nearTimeout, untilLoss/2))

	// If the log was idle before the first poll, a running consumer would have caught up in that time. For a group that
	// has shown no member or commit, that time is therefore subtracted from the timeout. Times().Newest gives an upper
	// bound on the timestamp of the last record, and Rose gives the time at which the log last grew.
	_, lastWrittenBy := log.Times().Newest(log.End() - 1)
	grewAt, _ := log.HighWatermarks().Rose()
	if r.Inactive && grewAt <= t.activeAt {
		idle := max(0, t.activeAt.Sub(lastWrittenBy.Or(t.activeAt)))
		timeout -= idle
	}
	return timeout
}

// timeUntilDeletable roughly estimates the time until retention.ms or retention.bytes allows the deletion of the
// segment that holds offset, counted from the instant at. It returns retention.MaxSpan if neither limit gives an
// estimate.
func timeUntilDeletable(log *history.Log, bases *segments.Bases, offset model.Offset, at model.Instant) model.Millis {
	_, nextBase := bases.Around(offset)
	segmentEnd := nextBase.Or(offset)
	settings := log.Settings()
	left := retention.MaxSpan
	// Times().Newest gives a lower bound on the largest record timestamp up to an offset.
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
