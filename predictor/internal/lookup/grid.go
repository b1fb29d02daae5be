package lookup

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/retention"
)

// Coverage reports how well the log's past traffic is known. sparse means that long gaps remain. warmingUp means
// that lookups are still filling them, and the polls so far may fall in the quietest part of the day.
func (p *Planner) Coverage(l *history.Log) (sparse, warmingUp bool) {
	_, width := widestGap(l)
	return width > max(history.Lookback(l)/sparseDivisor, minGapPolls*l.Poll()),
		width > gridStep(l) && (l.Volume().Span() < warmupPolls*l.Poll() || p.Deferred())
}

// nextSurgePoint returns a lookup that dates the beginning of a surge during which the exporter has started.
func nextSurgePoint(l *history.Log, now model.Instant) (model.Instant, bool) {
	if !retention.Sized(l.Settings()) || l.Volume().Span() > warmupPolls*l.Poll() {
		return 0, false
	}
	polled, measured := l.Volume().Rate(l.Volume().Span())
	prior, dated := history.PriorByteRate(l, now).Get()
	if !measured || !dated || polled <= suspectedSurge*prior {
		return 0, false
	}
	for at := range history.BeforeFirstPoll(l) {
		if lo, hi := l.Times().First(at); lo < hi.Or(l.End()) {
			return at, true
		}
	}
	return 0, false
}

func nextGridPoint(l *history.Log) (model.Instant, bool) {
	from, width := widestGap(l)
	return from.Add(width / 2), width > gridStep(l)
}

// gridStep grows for a log older than its retention. Otherwise the time curve would drop one point for each new
// one, and the lookups would never end.
func gridStep(l *history.Log) model.Millis {
	first, _ := l.Times().FirstPoint()
	head, _ := l.Times().Head()
	return max(max(history.Lookback(l), head.Stamp.Sub(first.Stamp))/gridDivisor, minGapPolls*l.Poll())
}

// widestGap returns the longest time range without a known record.
func widestGap(l *history.Log) (from model.Instant, width model.Millis) {
	from, to := l.Times().Widest()
	head, dated := l.Times().Head()
	began, end, polled := l.Ends().First()
	// Without retention.ms nothing else looks between the newest known record and the first poll.
	if !retention.Timed(l.Settings()) && dated && polled && int64(head.Offset)+1 < end {
		_, below := l.Times().Newest(model.Offset(end - 1))
		if gap := min(began, below.Or(began)).Sub(head.Stamp); gap > to.Sub(from) {
			return head.Stamp, gap
		}
	}
	return from, to.Sub(from)
}
