package history

import (
	"iter"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/retention"
)

// Delay returns how far the timestamps of new records trail their arrival, as in a backfill or a lagging mirror.
func (l *Log) Delay() model.Millis { return l.delay }

// UpdateDelay recomputes Delay if a lookup has bounded the largest timestamp.
func (l *Log) UpdateDelay() {
	arrived, grew := l.ends.Rose()
	if _, below := l.times.Newest(l.End() - 1); grew && below.IsKnown() {
		if l.delay = arrived.Sub(below.Or(0)); l.delay <= minDelayPolls*l.poll {
			l.delay = 0
		}
	}
}

// Idle reports whether no more records are expected. Expecting records postpones the expiry of the active segment,
// so it needs evidence: two arrivals, or one with a current timestamp. The first poll goes by the timestamp alone.
func Idle(l *Log, now model.Instant) bool {
	timeout := idlePolls * l.poll
	if _, grew := l.ends.Rose(); !grew && l.ends.Span() > 0 || l.ends.Idle(now, timeout) {
		return true
	}
	if _, repeated := l.ends.Every(); repeated {
		return false
	}
	newest, ok := newestIfLive(l, now)
	return ok && now.Sub(newest) > timeout
}

// ExpiresBetweenAppends reports whether the whole log, active segment included, expires before the next record arrives.
func ExpiresBetweenAppends(l *Log) bool {
	age, timed := l.Settings().TimeLimit()
	gap, _ := l.ends.Every()
	return timed && (age == 0 || l.delay > age || gap > max(age, idlePolls*l.poll))
}

// Newest estimates the largest timestamp in the log. For an idle log it is the largest that a lookup returned, so
// that an unfinished search never makes a forecast late.
func Newest(l *Log, now model.Instant) (model.Instant, bool) {
	if found, below := l.times.Newest(l.End() - 1); below.IsKnown() && l.ends.Span() > 0 && Idle(l, now) {
		return found.Get()
	}
	return newestIfLive(l, now)
}

// newestIfLive returns the latest timestamp that lookups and arrivals allow.
func newestIfLive(l *Log, now model.Instant) (model.Instant, bool) {
	at, below := l.times.Newest(l.End() - 1)
	found, ok := at.Get()
	if !ok || !l.HasEnd() {
		return 0, false
	}
	if limit, bounded := below.Get(); bounded {
		return max(found, min(now, limit-1)), true
	}
	if arrived, grew := l.ends.Rose(); grew {
		return max(found, arrived.Add(-l.delay)), true
	}
	return found, true
}

// TimestampAtMost bounds the largest timestamp up to o, by now if no lookup does.
func TimestampAtMost(l *Log, o model.Offset, now model.Instant) model.Instant {
	_, below := l.times.Newest(o)
	return below.Or(now+1) - 1
}

// OldestDated returns the oldest known record, if its timestamp is a real time before now.
func OldestDated(l *Log, now model.Instant) (model.Stamped, bool) {
	first, known := l.times.FirstPoint()
	age, dated := model.RecordAge(first.Stamp, now)
	return first, known && dated && age > 0
}

// Lookback returns how much of the past matters: retention.ms, or without it the time that the log covers.
func Lookback(l *Log) model.Millis {
	if age, timed := l.Settings().TimeLimit(); timed {
		return min(age, retention.MaxSpan)
	}
	first, ok := l.times.FirstPoint()
	if !ok {
		return 0
	}
	head, _ := l.times.Head()
	began, _, _ := l.ends.First()
	return max(head.Stamp, began).Sub(first.Stamp)
}

// BeforeFirstPoll yields instants before the first size read at doubling distances, as far back as the log is dated.
func BeforeFirstPoll(l *Log) iter.Seq[model.Instant] {
	return func(yield func(model.Instant) bool) {
		began, _, polled := l.volume.First()
		oldest, dated := OldestDated(l, began)
		for distance := l.poll; polled && dated && distance <= retention.Day; distance *= 2 {
			at := max(began.Add(-distance), oldest.Stamp)
			if !yield(at) || at == oldest.Stamp {
				return
			}
		}
	}
}

// RateWindow returns the window over which usual rates are measured.
func RateWindow(l *Log) model.Millis {
	age, ok := l.Settings().TimeLimit()
	if !ok || age > retention.MaxSpan {
		age = l.ends.Span()
	}
	return max(minRateWindowPolls*l.poll, age/rateWindowDivisor)
}

// ExpectedEnd extrapolates the high watermark from its last read.
func (l *Log) ExpectedEnd(at model.Instant) model.Offset {
	rate, _ := Rate(&l.ends, RateWindow(l))
	return l.End() + model.Offset(rate*float64(max(0, at.Sub(l.endAt))))
}

// Rate returns the growth per millisecond: that of an ongoing surge, or else the mean over the window.
func Rate(g *model.Growth, window model.Millis) (perMs float64, ok bool) {
	if rate, ok := g.Surge(); ok {
		return rate, true
	}
	return g.Rate(window)
}

// PriorByteRate returns the bytes per millisecond at which the log was written, by its timestamps. Nothing else
// dates the records from before the first poll.
func PriorByteRate(l *Log, now model.Instant) model.Maybe[float64] {
	size, sized := l.bytes.Size()
	first, dated := OldestDated(l, now)
	if !sized { // a new leader's size is not read yet
		size.Bytes, sized = l.BytesFrom(first.Offset)
	}
	return model.MaybeOf(float64(size.Bytes)/float64(now.Sub(first.Stamp)), sized && dated && size.Bytes > 0)
}

// PriorOffsetRate is PriorByteRate in offsets.
func PriorOffsetRate(l *Log, now model.Instant) model.Maybe[float64] {
	n := l.Unread(0).Or(0)
	first, dated := OldestDated(l, now)
	return model.MaybeOf(float64(n)/float64(now.Sub(first.Stamp)), dated && n > 0)
}

// LongRunByteRate returns the bytes per millisecond over the whole log, or over the polls if they reach further back.
func LongRunByteRate(l *Log) (perMs float64, ok bool) {
	_, at, seen := l.volume.Last()
	first, dated := OldestDated(l, at)
	n, sized := l.BytesFrom(first.Offset)
	if span := at.Sub(first.Stamp); seen && dated && sized && n > 0 && span > l.volume.Span() {
		return float64(n) / float64(span), true
	}
	if rate, ok := l.volume.Rate(RateWindow(l)); ok {
		return rate, true
	}
	rate, ok := l.ends.Rate(RateWindow(l))
	return 0, ok && rate == 0 // an idle log needs no size
}

// Lifetime returns how long a record is kept: retention.ms, or the time to append retention.bytes if that is shorter.
func Lifetime(l *Log, now model.Instant) model.Maybe[model.Millis] {
	age, timed := l.Settings().TimeLimit()
	if limit, sized := l.Settings().SizeLimit(); sized {
		if d, ok := l.volume.TimeFor(int64(limit), PriorByteRate(l, now)); ok && (!timed || d < age) {
			return model.Known(d)
		}
	}
	return model.MaybeOf(age, timed)
}

// TimeScale is the unit of timeouts that scale with retention: Lifetime, or a day without one.
func TimeScale(l *Log, now model.Instant) model.Millis { return Lifetime(l, now).Or(retention.Day) }

// WrittenBefore returns the largest known timestamp of a record below o.
func (l *Log) WrittenBefore(o model.Offset) model.Maybe[model.Instant] {
	r, ok := l.times.Protector(o - 1)
	return model.MaybeOf(r.Stamp, ok && r.Offset < o)
}
