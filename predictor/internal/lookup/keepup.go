package lookup

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/retention"
)

// On a busy log, the newest known timestamp is too old again after each FineTolerance, which is every second poll with a day's
// retention. While producers give their records the current time, the polls date them as precisely as a lookup would.

// DateByPolls lets this poll do without the lookups of records that polls saw arrive, if no group lags and a recent lookup
// has shown that records arrive with the current time. The floor still rests on lookups. Call it after AddCommitted.
func (p *Planner) DateByPolls(l *history.Log, now model.Instant) {
	set := l.Settings()
	onlyByTime := retention.Timed(set) && !retention.Sized(set) && !set.Tiered
	if !onlyByTime || FineTolerance(set) < l.Poll() {
		return
	}
	newest, dated := l.Times().Head()
	p.newestIsCurrent = dated && (p.newestIsCurrent || hadCurrentTime(l, newest))
	trusted := max(trustedPolls*l.Poll(), set.RetentionMs/trustedDivisor)
	p.byPolls = p.newestIsCurrent && now.Sub(newest.Timestamp) <= trusted && !p.SlowestLags(l, now)
}

// hadCurrentTime reports whether a record's timestamp is close to the poll that first found it.
func hadCurrentTime(l *history.Log, record model.OffsetAndTimestamp) bool {
	seenAt, seen := l.SeenAt(record.Offset)
	slack := l.Poll() / 2
	recent := currentPolls*l.Poll() + slack
	if !l.SawArrive(record.Offset) {
		// A log whose producers' clocks are ahead also has a record with the time of the first poll, but far from its end.
		_, firstEnd, _ := l.HighWatermarks().First()
		perMs, _ := l.HighWatermarks().Rate(recent)
		seen = seen && float64(firstEnd-int64(record.Offset)) <= perMs*float64(recent)
	}
	return seen && seenAt.Add(-recent) <= record.Timestamp && record.Timestamp <= seenAt.Add(slack)
}

// TimestampByPolls returns a time shortly before an offset arrived, or a later known timestamp. It fails unless DateByPolls
// has allowed that, and if a lookup contradicts it.
func (p *Planner) TimestampByPolls(l *history.Log, o model.Offset) (_ model.Instant, ok bool) {
	if !p.byPolls {
		return 0, false
	}
	precision := max(FineTolerance(l.Settings()), l.Poll()+l.Poll()/2) // The settings may be hypothetical, with a short retention.
	polled, ok := l.ArrivedAfter(o, precision)
	atLeast, below := l.Times().Newest(o)
	return max(polled, atLeast.Or(0)), ok && polled < below.Or(model.Forever)
}

// lookupTolerance returns the precision to which this poll looks up the timestamps at some offsets. If polls date them all,
// lookups only serve the floor.
func (p *Planner) lookupTolerance(l *history.Log, offsets ...model.Offset) model.Millis {
	needsLookup := func(o model.Offset) bool {
		_, dated := p.TimestampByPolls(l, min(o, l.End()-1))
		return !dated
	}
	if slices.ContainsFunc(offsets, needsLookup) {
		return FineTolerance(l.Settings())
	}
	return CoarseTolerance(l.Settings())
}

// lowestToDate returns the lowest committed offset, or the last offset of the log if nothing is unread.
func (p *Planner) lowestToDate(l *history.Log) model.Offset {
	if slowest, hasUnread := p.slowest(l); hasUnread {
		return slowest
	}
	return l.End() - 1
}
