package history

import (
	"iter"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/retention"
)

// TimestampDelay returns how far the timestamps of new records trail their arrival, as in a backfill or a lagging
// mirror.
func (l *Log) TimestampDelay() model.Millis { return l.delay }

// UpdateTimestampDelay recomputes how far the timestamps of new records trail their arrival. It keeps the old value
// unless the log has grown and a lookup has given an upper bound on its largest timestamp.
func (l *Log) UpdateTimestampDelay() {
	arrivedAt, grew := l.ends.Rose()
	_, below := l.times.Newest(l.End() - 1)
	if !grew || !below.IsKnown() {
		return
	}
	l.delay = arrivedAt.Sub(below.Or(0))
	if l.delay <= minDelayPolls*l.poll {
		l.delay = 0
	}
}

// Idle reports whether no more records are expected on a log. Expecting records postpones the predicted expiry of the
// active segment, so it needs evidence: polls have seen the log grow twice, or once with a current timestamp. At the
// first poll, the newest timestamp alone decides.
func Idle(l *Log, now model.Instant) bool {
	timeout := idlePolls * l.poll
	_, grew := l.ends.Rose()
	polledTwice := l.ends.Span() > 0
	if polledTwice && !grew {
		return true
	}
	if l.ends.Idle(now, timeout) {
		return true
	}
	if _, grewTwice := l.ends.Every(); grewTwice {
		return false
	}
	newest, ok := newestIfLive(l, now)
	return ok && now.Sub(newest) > timeout
}

// ExpiresBetweenAppends reports whether the whole log, active segment included, expires before the next record arrives.
func ExpiresBetweenAppends(l *Log) bool {
	retentionMs, timed := l.Settings().TimeLimit()
	if !timed {
		return false
	}
	if retentionMs == 0 || l.delay > retentionMs {
		return true // The records have already expired when they arrive.
	}
	appendInterval, _ := l.ends.Every()
	return appendInterval > max(retentionMs, idlePolls*l.poll)
}

// LargestTimestamp estimates the largest timestamp in the log. For an idle log it returns the largest timestamp that a
// lookup has found, so that an unfinished search never makes a forecast late.
func LargestTimestamp(l *Log, now model.Instant) (model.Instant, bool) {
	if found, below := l.times.Newest(l.End() - 1); below.IsKnown() && l.ends.Span() > 0 && Idle(l, now) {
		return found.Get()
	}
	return newestIfLive(l, now)
}

// newestIfLive estimates the largest timestamp of a log that may still be written to: the latest timestamp that the
// lookup results allow or, if they give no upper bound, the last arrival. It returns false if no timestamp is known.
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

// TimestampAtMost returns an upper bound on the timestamps of the records up to offset o. If no lookup has given such
// a bound, it returns now.
func TimestampAtMost(l *Log, o model.Offset, now model.Instant) model.Instant {
	_, below := l.times.Newest(o)
	if exclusiveBound, ok := below.Get(); ok {
		return exclusiveBound - 1
	}
	return now
}

// OldestDated returns the oldest record whose timestamp is known. It returns false unless that timestamp is a
// plausible time before now.
func OldestDated(l *Log, now model.Instant) (model.Stamped, bool) {
	first, known := l.times.FirstPoint()
	age, dated := model.RecordAge(first.Stamp, now)
	return first, known && dated && age > 0
}

// Lookback returns how much of a log's past matters for forecasts. That is retention.ms or, if there is no such limit,
// the time that the log's records cover.
func Lookback(l *Log) model.Millis {
	if retentionMs, timed := l.Settings().TimeLimit(); timed {
		return min(retentionMs, retention.MaxSpan)
	}
	oldest, ok := l.times.FirstPoint()
	if !ok {
		return 0
	}
	newest, _ := l.times.Head()
	firstPollAt, _, _ := l.ends.First()
	return max(newest.Stamp, firstPollAt).Sub(oldest.Stamp)
}

// BeforeFirstPoll yields the instants 1, 2, 4, ... poll intervals before the first read of the log's size. It goes
// back at most a day, and no further than the timestamp of the oldest known record.
func BeforeFirstPoll(l *Log) iter.Seq[model.Instant] {
	return func(yield func(model.Instant) bool) {
		firstSizeAt, _, hasSize := l.volume.First()
		oldest, dated := OldestDated(l, firstSizeAt)
		if !hasSize || !dated {
			return
		}
		for distance := l.poll; distance <= retention.Day; distance *= 2 {
			at := max(firstSizeAt.Add(-distance), oldest.Stamp)
			if !yield(at) || at == oldest.Stamp {
				return
			}
		}
	}
}

// RateWindow returns the window over which a log's usual produce rate is measured: a fraction of retention.ms or,
// if there is no such limit, of the time for which the log has been polled.
func RateWindow(l *Log) model.Millis {
	span, timed := l.Settings().TimeLimit()
	if !timed || span > retention.MaxSpan {
		span = l.ends.Span()
	}
	return max(minRateWindowPolls*l.poll, span/rateWindowDivisor)
}

// ExpectedEnd extrapolates the high watermark from its last read.
func (l *Log) ExpectedEnd(at model.Instant) model.Offset {
	rate, _ := Rate(&l.ends, RateWindow(l))
	return l.End() + model.Offset(rate*float64(max(0, at.Sub(l.endAt))))
}

// Rate returns a counter's growth per millisecond: the rate of an ongoing surge, or else the mean over the window.
func Rate(g *model.Growth, window model.Millis) (perMs float64, ok bool) {
	if rate, ok := g.Surge(); ok {
		return rate, true
	}
	return g.Rate(window)
}

// PriorByteRate estimates the bytes per millisecond at which the log was written, as its size divided by the age of
// its oldest known record. Only timestamps can date the records from before the first poll.
func PriorByteRate(l *Log, now model.Instant) model.Maybe[float64] {
	size, sized := l.bytes.Size()
	first, dated := OldestDated(l, now)
	if !sized { // A new leader has not reported its size yet.
		size.Bytes, sized = l.BytesFrom(first.Offset)
	}
	return model.MaybeOf(float64(size.Bytes)/float64(now.Sub(first.Stamp)), sized && dated && size.Bytes > 0)
}

// PriorOffsetRate estimates the offsets per millisecond at which the log was written, as its number of offsets
// divided by the age of its oldest known record.
func PriorOffsetRate(l *Log, now model.Instant) model.Maybe[float64] {
	offsets := l.Unread(0).Or(0)
	oldest, dated := OldestDated(l, now)
	return model.MaybeOf(float64(offsets)/float64(now.Sub(oldest.Stamp)), dated && offsets > 0)
}

// LongRunByteRate returns the mean bytes per millisecond over all records in the log. If the polls reach further back
// than the oldest record, it returns the rate that they measured within RateWindow instead.
func LongRunByteRate(l *Log) (perMs float64, ok bool) {
	_, sizeReadAt, hasSize := l.volume.Last()
	oldest, dated := OldestDated(l, sizeReadAt)
	if hasSize && dated {
		bytes, known := l.BytesFrom(oldest.Offset)
		span := sizeReadAt.Sub(oldest.Stamp)
		if known && bytes > 0 && span > l.volume.Span() {
			return float64(bytes) / float64(span), true
		}
	}
	if rate, ok := l.volume.Rate(RateWindow(l)); ok {
		return rate, true
	}
	offsetRate, ok := l.ends.Rate(RateWindow(l))
	return 0, ok && offsetRate == 0 // A log that gets no records has a byte rate of 0, even if its size is unknown.
}

// Lifetime returns how long a record is kept: retention.ms, or the time to append retention.bytes if that is shorter.
func Lifetime(l *Log, now model.Instant) model.Maybe[model.Millis] {
	retentionMs, timed := l.Settings().TimeLimit()
	if retentionBytes, sized := l.Settings().SizeLimit(); sized {
		timeToFill, ok := l.volume.TimeFor(int64(retentionBytes), PriorByteRate(l, now))
		if ok && (!timed || timeToFill < retentionMs) {
			return model.Known(timeToFill)
		}
	}
	return model.MaybeOf(retentionMs, timed)
}

// TimeScale returns the base of the timeouts that scale with retention: how long a record is kept, or a day if that
// is unknown or unlimited.
func TimeScale(l *Log, now model.Instant) model.Millis { return Lifetime(l, now).Or(retention.Day) }

// WrittenBefore returns the largest known timestamp of a record below offset o.
func (l *Log) WrittenBefore(o model.Offset) model.Maybe[model.Instant] {
	r, ok := l.times.Protector(o - 1)
	return model.MaybeOf(r.Stamp, ok && r.Offset < o)
}
