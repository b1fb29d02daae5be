package history

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/retention"
)

// TimestampDelay returns how far the timestamps of new records trail their arrival, as in a backfill or a lagging
// mirror.
func (l *Log) TimestampDelay() model.Millis { return l.delay }

// UpdateTimestampDelay recomputes how far the timestamps of new records trail their arrival. It keeps the old value
// unless the log has grown and a lookup has given an upper bound on its largest timestamp. A delay of up to
// minDelayPolls poll intervals counts as 0.
func (l *Log) UpdateTimestampDelay() {
	arrivedAt, grew := l.ends.Rose() // arrivedAt is the last poll that saw the high watermark rise.
	// below is an exclusive upper bound on the log's largest timestamp.
	_, below := l.times.Newest(l.End() - 1)
	isEmpty := l.Start() >= l.End() // Any lookup then finds nothing, which says nothing about the timestamps.
	if !grew || !below.IsKnown() || isEmpty {
		return
	}
	l.delay = arrivedAt.Sub(below.Or(0))
	if l.delay <= minDelayPolls*l.Poll() {
		l.delay = 0
	}
}

// Idle reports whether no more records are expected on a log. Expecting records postpones the predicted expiry of the
// active segment, so it needs evidence: the high watermark has risen recently, and either it has risen at least twice
// or the largest timestamp is recent. At the first poll, the largest timestamp alone decides.
func Idle(l *Log, now model.Instant) bool {
	timeout := idlePolls * l.Poll()
	_, grew := l.ends.Rose()
	polledTwice := l.ends.Span() > 0
	if polledTwice && !grew {
		return true
	}
	if l.ends.Idle(now, timeout) {
		return true
	}
	if _, grewTwice := l.ends.Every(); grewTwice { // Every gives the usual time between rises of the high watermark.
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
		return true // retention.ms is 0, or new records are backdated by more than it, so they expire on arrival.
	}
	appendInterval, _ := l.ends.Every()
	return appendInterval > max(retentionMs, idlePolls*l.Poll())
}

// LargestTimestamp estimates the largest timestamp in the log. For a log that gets no more records it returns the
// largest timestamp that a lookup has found. That is a lower bound, so the predicted deletion is never too late.
func LargestTimestamp(l *Log, now model.Instant) (model.Instant, bool) {
	// found and below are the lower and the upper bound on the log's largest timestamp.
	if found, below := l.times.Newest(l.End() - 1); below.IsKnown() && l.ends.Span() > 0 && Idle(l, now) {
		return found.Get()
	}
	return newestIfLive(l, now)
}

// newestIfLive estimates the largest timestamp of a log that may still be written to. It uses the upper bound that
// timestamp lookups have given, capped at now. Without such a bound it uses the time at which the log last grew, less
// the delay by which its timestamps trail their arrival. It returns false if no timestamp is known.
func newestIfLive(l *Log, now model.Instant) (model.Instant, bool) {
	// at <= the log's largest timestamp < below.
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
func OldestDated(l *Log, now model.Instant) (model.OffsetAndTimestamp, bool) {
	first, known := l.times.FirstPoint()
	age, dated := model.RecordAge(first.Timestamp, now)
	return first, known && dated && age > 0
}

// Lookback returns how much of a log's past matters for forecasts. That is retention.ms or, if there is no such limit,
// the time from the oldest known record to the newest known record or the first poll, whichever is later.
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
	return max(newest.Timestamp, firstPollAt).Sub(oldest.Timestamp)
}

// RateWindow returns the window over which a log's usual produce rate is measured: a fraction of retention.ms or,
// if there is no such limit, of the time for which the log has been polled.
func RateWindow(l *Log) model.Millis {
	span, timed := l.Settings().TimeLimit()
	if !timed || span > retention.MaxSpan {
		span = l.ends.Span()
	}
	return max(minRateWindowPolls*l.Poll(), span/rateWindowDivisor)
}

// ExpectedEnd extrapolates the high watermark from its last read.
func (l *Log) ExpectedEnd(at model.Instant) model.Offset {
	rate, _ := l.ends.Rate(RateWindow(l))
	return l.End() + model.Offset(rate*float64(max(0, at.Sub(l.endAt))))
}

// OffsetRate converts bytes per millisecond to offsets per millisecond, by the size of the records in a recent window.
func OffsetRate(l *Log, byteRate float64, window model.Millis) float64 {
	total, _ := l.bytes.Total()
	end, _ := l.bytes.End()
	from, located := l.bytes.Offset(total - model.Bytes(byteRate*float64(window)))
	if bytes, _ := l.BytesFrom(from); located && bytes > 0 {
		return byteRate * float64(end-from) / float64(bytes)
	}
	return byteRate / max(1, l.bytes.PerOffset())
}

// PriorByteRate estimates the bytes per millisecond at which the log was written, as its size divided by the age of
// its oldest known record. Only timestamps can date the records from before the first poll.
func PriorByteRate(l *Log, now model.Instant) model.Maybe[float64] {
	size, sized := l.bytes.Size()
	first, dated := OldestDated(l, now)
	// After a change of leader or a deletion, the last size read does not describe the records in the log.
	if !sized || size.LogStart < l.Start() {
		size.Bytes, sized = l.BytesFrom(first.Offset)
	}
	size.Bytes += l.bytesSinceSizeRead()
	return model.MaybeOf(float64(size.Bytes)/float64(now.Sub(first.Timestamp)), sized && dated && size.Bytes > 0)
}

// PriorOffsetRate estimates the offsets per millisecond at which the log was written, as its number of offsets
// divided by the age of its oldest known record.
func PriorOffsetRate(l *Log, now model.Instant) model.Maybe[float64] {
	offsets := l.Unread(0).Or(0)
	oldest, dated := OldestDated(l, now)
	return model.MaybeOf(float64(offsets)/float64(now.Sub(oldest.Timestamp)), dated && offsets > 0)
}

// rateWithoutDelay returns the rate of bytes whose oldest timestamp is span ago. Records that arrive with old timestamps took
// less time than that. A slow replay did not, so the correction goes no further than the rate that polls have measured.
func (l *Log) rateWithoutDelay(bytes float64, span model.Millis) float64 {
	byTimestamps := bytes / float64(span)
	if l.delay == 0 {
		return byTimestamps
	}
	polled, _ := l.volume.Rate(RateWindow(l))
	return max(byTimestamps, min(polled, bytes/float64(max(1, span-l.delay))))
}

// withoutPurgedBytes corrects the bytes from an offset on, which took span to arrive. After DeleteRecords, the size of a log
// includes up to a segment of deleted records. The correction goes no further than the record size and the rate that polls
// have measured.
func (l *Log) withoutPurgedBytes(bytes model.Bytes, from model.Offset, span model.Millis) float64 {
	window := l.volume.Span()
	byteRate, _ := l.volume.Rate(window)
	offsetRate, _ := l.ends.Rate(window)
	if byteRate <= 0 || offsetRate <= 0 {
		return float64(bytes)
	}
	byRecordSize := float64(l.End()-from) * byteRate / offsetRate
	byRate := byteRate * float64(span-l.delay)
	withoutSegment := float64(bytes - l.Settings().SegmentBytes)
	return min(float64(bytes), max(byRecordSize, byRate, withoutSegment))
}

// LongRunByteRate returns the mean bytes per millisecond at which the records now in the log were written. If polling
// began before the oldest of them was written, it returns the rate that polls measured within RateWindow instead. So
// it does for a log that is younger than a poll interval, where one batch would look like a very high rate.
func LongRunByteRate(l *Log) (perMs float64, ok bool) {
	_, sizeReadAt, hasSize := l.volume.Last()
	oldest, dated := OldestDated(l, sizeReadAt)
	if hasSize && dated {
		bytes, known := l.BytesFrom(oldest.Offset)
		span := sizeReadAt.Sub(oldest.Timestamp)
		if known && bytes > 0 && span > max(l.volume.Span(), l.Poll()) {
			return l.rateWithoutDelay(l.withoutPurgedBytes(bytes, oldest.Offset, span), span), true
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

// TimeScale returns how long the log keeps a record, or a day if that is unknown or unlimited. Callers derive timeouts
// from it, so that these are shorter on a topic with a short retention.
func TimeScale(l *Log, now model.Instant) model.Millis { return Lifetime(l, now).Or(retention.Day) }

// WrittenBefore returns the largest known timestamp of a record below offset o. If the log has a timestamp from after its
// last growth, a producer's clock is fast, and the result is earlier by that much.
func (l *Log) WrittenBefore(o model.Offset) model.Maybe[model.Instant] {
	// Protector returns the last record at or before the given offset whose timestamp a lookup has found.
	r, ok := l.times.Protector(o - 1)
	newest, _ := l.times.Head()
	grewAt, grew := l.ends.Rose()
	if !grew {
		grewAt, _, _ = l.ends.First()
	}
	ahead := max(0, newest.Timestamp.Sub(grewAt))
	return model.MaybeOf(r.Timestamp.Add(-ahead), ok && r.Offset < o)
}
