package consumer

import (
	"math"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/retention"
	"kafka-retention-exporter/predictor/internal/segments"
)

// intervals holds the latest times that a consumer with a lag went without a commit. nil holds none.
type intervals struct {
	ring   [maxIntervals]int32 // milliseconds
	n      int32
	median model.Millis // needed several times a poll
}

func (v *intervals) add(d model.Millis) *intervals {
	if v == nil {
		v = &intervals{}
	}
	v.ring[v.n%maxIntervals] = int32(min(d, math.MaxInt32))
	v.n++
	v.median = v.quantile(0.5)
	return v
}

// count includes those that are no longer held.
func (v *intervals) count() int32 {
	if v == nil {
		return 0
	}
	return v.n
}

// quantile returns 0 if there are none.
func (v *intervals) quantile(q float64) model.Millis {
	if v == nil {
		return 0
	}
	sorted, n := v.ring, min(v.n, maxIntervals)
	slices.Sort(sorted[:n])
	return model.Millis(sorted[max(0, int(math.Ceil(q*float64(n)))-1)])
}

// WaitUnit returns the unit of the waits for a consumer. It is the poll interval, but polling more often than by
// default shortens the waits only where the retention is short.
func WaitUnit(l *history.Log, now model.Instant) model.Millis {
	if l.Poll() >= defaultWaitUnit {
		return l.Poll()
	}
	return max(l.Poll(), min(defaultWaitUnit, history.TimeScale(l, now)/waitUnitDivisor))
}

// stallTimeout returns how long the consumer may stand still. It is at most half of a record's lifetime: a consumer
// that returns less often loses records in between.
func (t *Tracker) stallTimeout(l *history.Log, b *segments.Bases, r Reading) model.Millis {
	unit := WaitUnit(l, r.At)
	if t.intervals == nil {
		return max(minStallPolls*l.Poll(), t.firstCommitTimeout(l, b, r, minStallPolls*unit))
	}
	timeout := commitTimeout(t.intervals.quantile(stallQuantile), unit)
	if t.cycles.fallsBehind(t.activeAt, r.At, l.Poll()) {
		_, pause := t.cycles.longest()
		timeout = max(timeout, cycleTimeout(pause, unit))
	}
	if timeout <= shortStallPolls*unit {
		return timeout
	}
	return max(minStallPolls*unit, min(timeout, boundedLifetime(l, r.At)/2))
}

func boundedLifetime(l *history.Log, now model.Instant) model.Millis {
	return min(history.TimeScale(l, now), retention.MaxSpan)
}

// firstCommitTimeout returns how long a consumer may stand still while its commit interval is unknown. The result
// is below shortest only if part of that time had passed before the first poll.
func (t *Tracker) firstCommitTimeout(l *history.Log, b *segments.Bases, r Reading, shortest model.Millis) model.Millis {
	lifetime := boundedLifetime(l, r.At)
	nearTimeout := min(lifetime/nearStallDivisor, maxNearStall)
	// The time left is unknown until lookups have found the timestamps, which a checkpoint does not hold.
	if r.Undated || t.restored {
		return max(shortest, nearTimeout, lifetime/coldStallDivisor)
	}
	left := timeLeft(l, b, t.offsets.last, t.activeAt)
	if left >= lifetime/nearLossDivisor {
		return max(shortest, lifetime/coldStallDivisor)
	}
	timeout := max(shortest, min(nearTimeout, left/2))
	// The time for which the log was idle before the first poll counts: the group could have caught up in it.
	_, newest := l.Times().Newest(l.End() - 1)
	if written, _ := l.Ends().Rose(); r.Inactive && written <= t.activeAt {
		timeout -= max(0, t.activeAt.Sub(newest.Or(t.activeAt)))
	}
	return timeout
}

// timeLeft roughly estimates the time from at until o's segment is due.
func timeLeft(l *history.Log, b *segments.Bases, o model.Offset, at model.Instant) model.Millis {
	_, next := b.Around(o)
	left, set := retention.MaxSpan, l.Settings()
	if newest, _ := l.Times().Newest(next.Or(o)); newest.IsKnown() && retention.Timed(set) {
		left = min(left, newest.Or(0).Add(set.RetentionMs).Sub(at))
	}
	if after, ok := l.BytesFrom(next.Or(o)); ok && retention.Sized(set) {
		if d, ok := l.Volume().TimeFor(int64(set.RetentionBytes-after), history.PriorByteRate(l, at)); ok {
			left = min(left, d)
		}
	}
	return left
}
