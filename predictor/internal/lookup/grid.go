package lookup

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/retention"
)

// Coverage reports how well the log's past traffic is known from record timestamps. sparse means that there is a long
// period in which no record's timestamp is known. warmingUp means that lookups have yet to fill such a gap, because
// polling has only just begun or they were deferred. The traffic seen so far may then be far below the daily peak.
func (p *Planner) Coverage(l *history.Log) (sparse, warmingUp bool) {
	_, width := widestGap(l)
	sparse = width > max(history.Lookback(l)/sparseDivisor, minGapPolls*l.Poll())
	justStarted := l.AppendedBytes().Span() < warmupPolls*l.Poll()
	warmingUp = width > gridStep(l) && (justStarted || p.Deferred())
	return sparse, warmingUp
}

// nextGridPoint returns the middle of the longest period in which no record's timestamp is known, and whether that
// period is long enough to be worth a lookup. Such lookups reveal the log's past traffic.
func nextGridPoint(l *history.Log) (model.Instant, bool) {
	from, width := widestGap(l)
	return from.Add(width / 2), width > gridStep(l)
}

// gridStep returns how far apart the known record timestamps of a log may be before a lookup between them is needed.
// The step grows if the log's records span more than its retention. Only a limited number of timestamps is kept, so
// with a fixed step each result would displace another, and the lookups would never end.
func gridStep(l *history.Log) model.Millis {
	oldest, _ := l.Times().FirstPoint()
	newest, _ := l.Times().Head()
	span := max(history.Lookback(l), newest.Timestamp.Sub(oldest.Timestamp))
	return max(span/gridDivisor, minGapPolls*l.Poll())
}

// widestGap returns the start and the length of the longest period that may hold records, but in which no record's
// timestamp is known.
func widestGap(l *history.Log) (from model.Instant, width model.Millis) {
	from, to := l.Times().Widest()
	width = to.Sub(from)
	if retention.Timed(l.Settings()) {
		return from, width
	}
	// Without retention.ms, no other lookup dates the records between the newest known record and the high watermark
	// of the first poll, so they count as a gap too.
	newest, dated := l.Times().Head()
	firstPollAt, firstEnd, polled := l.HighWatermarks().First()
	if dated && polled && int64(newest.Offset)+1 < firstEnd {
		// below is an upper bound on the timestamps of the records that existed at the first poll.
		_, below := l.Times().Newest(model.Offset(firstEnd - 1))
		gapEnd := min(firstPollAt, below.Or(firstPollAt))
		if gap := gapEnd.Sub(newest.Timestamp); gap > width {
			return newest.Timestamp, gap
		}
	}
	return from, width
}
