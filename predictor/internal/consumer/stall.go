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

// stallTimeout returns how long the consumer may stand still. It is at most half of a record's lifetime: a consumer
// that returns less often loses records in between.
func (t *Tracker) stallTimeout(l *history.Log, b *segments.Bases, r Reading) model.Millis {
	poll, known := l.Poll(), t.intervals != nil
	timeout := commitTimeout(t.intervals.quantile(stallQuantile), poll)
	if t.cycles.fallsBehind(t.activeAt, r.At, poll) {
		_, pause := t.cycles.longest()
		timeout = max(timeout, cycleTimeout(pause, poll))
	}
	if known && timeout <= shortStallPolls*poll {
		return timeout
	}
	lifetime := min(history.TimeScale(l, r.At), retention.MaxSpan)
	if known {
		return max(minStallPolls*poll, min(timeout, lifetime/2))
	}
	timeout = lifetime / coldStallDivisor
	nearTimeout := min(lifetime/nearStallDivisor, maxNearStall)
	if r.Undated { // the time left is unknown, as in the first poll after a restart
		timeout = nearTimeout
	} else if left := timeLeft(l, b, t.offsets.last, t.activeAt); left < lifetime/nearLossDivisor {
		timeout = min(nearTimeout, left/2)
		// The time for which the log was idle before the first poll counts: the group could have caught up in it.
		_, newest := l.Times().Newest(l.End() - 1)
		if written, _ := l.Ends().Rose(); r.Inactive && written <= t.activeAt {
			timeout -= max(0, t.activeAt.Sub(newest.Or(t.activeAt)))
		}
	}
	return max(minStallPolls*poll, timeout)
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
