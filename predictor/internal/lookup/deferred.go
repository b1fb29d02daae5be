package lookup

import (
	"slices"

	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/retention"
	"kafka-retention-exporter/predictor/internal/segments"
)

// Most lookups map a log, which means that they find its segment boundaries and its past traffic. Under retention.ms
// alone, a group that is far from a loss needs neither, so these lookups can be deferred. The timestamps at the group's
// offset and at the log end are enough for its earliest loss time and for the share of retention that it has used.

// NextUrgent returns the next timestamp to look up, like Next, but defers the lookups of segment boundaries and past
// traffic while no unread records are at risk. Nothing is deferred if mapNow is set. round counts the rounds of
// lookups, so that the useful lookups take turns.
func (p *Planner) NextUrgent(l *history.Log, b *segments.Bases, now model.Instant, round int, mapNow bool) (model.Instant, bool) {
	if !mapNow && p.mayDefer(l, now) {
		if !p.hasNext(l, b, now) {
			p.catchUpLeft = 0
			return 0, false
		}
		p.catchUpLeft = catchUpLookups
		return p.nextEssential(l, b, now, round)
	}
	t, ok := p.Next(l, b, now, round)
	if !ok {
		p.catchUpLeft = 0
		return 0, false
	}
	if urgent, ok := p.nextForUsedRatio(l, now); ok {
		t = urgent
	}
	p.catchUpLeft = max(0, p.catchUpLeft-1)
	return t, true
}

// mayDefer reports whether the lookups of segment boundaries and past traffic can wait. They cannot on a tiered log,
// under retention.bytes, or if the slowest group's unread records are at risk.
func (p *Planner) mayDefer(l *history.Log, now model.Instant) bool {
	set := l.Settings()
	return !set.Tiered && !retention.Sized(set) && !p.slowestIsBehind(l, riskCutoff(l, now), now)
}

// CanSkipNextUrgent reports whether a call of NextUrgent can be skipped, because it would return no lookup and change
// nothing. It is a quick test for the usual case: no group lags, and the timestamps at all committed offsets and at the
// log end are known to lie within FineTolerance of each other.
func (p *Planner) CanSkipNextUrgent(l *history.Log, b *segments.Bases, now model.Instant) bool {
	set := l.Settings()
	if !retention.Timed(set) || retention.Sized(set) || set.Tiered {
		return false
	}
	lowest := l.End() - 1
	slowest, hasUnread := p.slowest(l)
	if hasUnread {
		lowest = slowest
	}
	lowestAtLeast, lowestBelow := l.Times().Newest(lowest)
	endAtLeast, endBelow := l.Times().Newest(l.End() - 1)
	oldest, dated := lowestAtLeast.Get()
	if !dated || endAtLeast.Or(0) > now {
		return false
	}
	upperBound := max(lowestBelow.Or(0), endBelow.Or(now))
	if upperBound.Sub(oldest) > FineTolerance(set) {
		return false
	}
	if hasUnread && oldest <= lagCutoff(l, now) {
		return false // The slowest group may lag.
	}
	if _, needed := nextForOldestSegment(l, b, now); needed {
		return false
	}
	if p.Deferred() {
		return p.postponed() // NextUrgent must run if the planner has begun to make up for deferred lookups.
	}
	return !p.hasNext(l, b, now)
}

// hasNext reports whether Next would return a lookup for a log that is not tiered. It tests for gaps in the log's known
// timestamps first, which is quick and is usually true while lookups are deferred.
func (p *Planner) hasNext(l *history.Log, b *segments.Bases, now model.Instant) bool {
	_, gaps := nextGridPoint(l)
	return p.needsLookups(l) && (gaps || len(p.candidates(l, b, now)) > 0)
}

// Tolerance returns how precisely the timestamp at the committed offset o is looked up. While lookups are deferred, a
// lagging offset gets only the coarse tolerance, unless its timestamp may decide a warning.
func (p *Planner) Tolerance(l *history.Log, o model.Offset, now model.Instant) model.Millis {
	if p.Deferred() && olderThan(l, o, lagCutoff(l, now), now) && !mayDecideWarning(l, o, now) {
		return CoarseTolerance(l.Settings())
	}
	return FineTolerance(l.Settings())
}

// mayDecideWarning reports whether the bounds on the timestamp at offset o leave it open whether a group at o has used
// enough of retention.ms for the default warning.
func mayDecideWarning(l *history.Log, o model.Offset, now model.Instant) bool {
	atLeast, below := l.Times().Newest(o)
	cutoff := now.Add(-retention.Fraction(l.Settings().RetentionMs, threshold.WarnUsed))
	mayBeOlder := atLeast.Or(now) < cutoff.Add(l.Poll()) // The report is made up to one poll interval later.
	mayBeNewer := cutoff < below.Or(now)
	return mayBeOlder && mayBeNewer
}

// Deferred reports whether lookups of the log's segment boundaries and past traffic were deferred and have not been
// made up for yet.
func (p *Planner) Deferred() bool { return p.catchUpLeft > 0 }

// postponed reports whether lookups are deferred and the planner has not begun to make up for them.
func (p *Planner) postponed() bool { return p.catchUpLeft == catchUpLookups }

// AwaitsDeferred reports whether a forecast is waiting for lookups that were deferred. That happens when a group has
// jumped to an offset whose timestamp is unknown, or when unread records have come to be at risk.
func (p *Planner) AwaitsDeferred(l *history.Log, b *segments.Bases, now model.Instant) bool {
	if !p.Deferred() {
		return false
	}
	if p.postponed() {
		_, needsTimestamp := p.nextForUsedRatio(l, now)
		return needsTimestamp || p.slowestIsBehind(l, riskCutoff(l, now), now)
	}
	// The planner has begun to make up for the deferred lookups. Forecasts wait until its segments and timestamps are
	// roughly known.
	if retention.Sized(l.Settings()) || b.Pending().IsKnown() {
		return true
	}
	for goal := range p.targets(l, b, p.committed) {
		goal.tolerance = mappedTolerance(l)
		if _, useful := p.bisect(l, goal, now); useful {
			return true
		}
	}
	return false
}

// mappedTolerance returns the precision to which the timestamp at any offset is known once no lookup is deferred.
func mappedTolerance(l *history.Log) model.Millis {
	return max(CoarseTolerance(l.Settings()), minGapPolls*l.Poll())
}

// nextForUsedRatio returns a lookup that a group's used share of retention.ms is waiting for while lookups are
// deferred. It prefers the lowest committed offset whose timestamp is too uncertain to give a share at all. Next comes
// an offset whose share is too rough to decide a warning.
func (p *Planner) nextForUsedRatio(l *history.Log, now model.Instant) (t model.Instant, ok bool) {
	set := l.Settings()
	if !p.Deferred() || !retention.Timed(set) || set.Tiered {
		return 0, false
	}
	lowest := l.End()
	for _, o := range p.committed {
		tolerance := mappedTolerance(l)
		if olderThan(l, o, lagCutoff(l, now), now) {
			tolerance = CoarseTolerance(set)
		}
		if at, useful := p.bisect(l, target{o, tolerance, nextUnread}, now); useful && o < lowest {
			t, ok = at, true
			lowest = o
		}
	}
	if ok {
		return t, true
	}
	for _, o := range p.committed {
		if o >= l.End() || !mayDecideWarning(l, o, now) {
			continue
		}
		if at, useful := p.bisect(l, target{o, FineTolerance(set), nextUnread}, now); useful {
			return at, true
		}
	}
	return 0, false
}

// SlowestUsedRatio estimates the share of retention that the slowest group has used, and reports whether that is enough
// to count as lagging. The estimate needs no lookup other than the timestamp of the oldest record.
func (p *Planner) SlowestUsedRatio(l *history.Log, now model.Instant) (used float64, lags bool) {
	o, unread := p.slowest(l)
	if !unread {
		return 0, false
	}
	if at, ok := l.Times().Estimate(o, l.End(), now); ok && retention.Timed(l.Settings()) {
		used = float64(now.Sub(at)) / float64(max(1, l.Settings().RetentionMs))
	}
	if limit, sized := l.Settings().SizeLimit(); sized {
		unreadBytes := model.MaybeOf(l.BytesFrom(o)).Or(0)
		used = max(used, float64(unreadBytes)/float64(max(1, limit)))
	}
	return used, used >= lagUsed
}

// slowest returns the lowest committed offset, and whether the log has records from that offset on.
func (p *Planner) slowest(l *history.Log) (o model.Offset, unread bool) {
	if len(p.committed) == 0 {
		return 0, false
	}
	o = slices.Min(p.committed)
	return o, o < l.End()
}

// lagCutoff returns a timestamp such that a group counts as lagging if its first unread record is older.
func lagCutoff(l *history.Log, now model.Instant) model.Instant {
	return now.Add(-retention.Fraction(l.Settings().RetentionMs, lagUsed))
}

// riskCutoff returns a timestamp such that older unread records are at risk. Their group lags, and they may be deleted
// within the default lead time of a warning or the longest lead time of a page. A margin allows for the uncertainty of
// timestamps, and for the polls that the deferred lookups need.
func riskCutoff(l *history.Log, now model.Instant) model.Instant {
	set := l.Settings()
	retentionMs := set.RetentionMs
	warnLead := min(model.MillisOf(threshold.WarnHorizon), retentionMs/threshold.WarnDivisor)
	pageLead := retentionMs / threshold.PageDivisor
	margin := CoarseTolerance(set) + warmupPolls*l.Poll()
	return min(lagCutoff(l, now), now.Add(max(warnLead, pageLead)+margin-retentionMs))
}

// SlowestLags reports whether the slowest group is known to have used the share lagUsed of retention.ms, or is at an
// offset that cannot be dated.
func (p *Planner) SlowestLags(l *history.Log, now model.Instant) bool {
	return p.slowestIsBehind(l, lagCutoff(l, now), now)
}

// slowestIsBehind reports whether retention.ms applies and the slowest group's first unread record is older than
// cutoff or cannot be dated.
func (p *Planner) slowestIsBehind(l *history.Log, cutoff, now model.Instant) bool {
	o, unread := p.slowest(l)
	return unread && retention.Timed(l.Settings()) && olderThan(l, o, cutoff, now)
}

// olderThan reports whether the timestamp at offset o is known to precede cutoff, or o cannot be dated.
func olderThan(l *history.Log, o model.Offset, cutoff, now model.Instant) bool {
	at, below := l.Times().Newest(o)
	return !at.IsKnown() || below.Or(now) <= cutoff
}

// nextEssential returns a lookup that cannot be deferred: one that dates a committed offset or the log end, or else one
// that finds the end of the oldest segment. The slowest group goes first for as long as it may be lagging. Once that
// group is known to lag, a rough timestamp is enough for the log end.
func (p *Planner) nextEssential(l *history.Log, b *segments.Bases, now model.Instant, round int) (model.Instant, bool) {
	if !retention.Timed(l.Settings()) {
		return 0, false
	}
	lags := p.SlowestLags(l, now)
	if lags {
		if t, ok := p.nextForUsedRatio(l, now); ok {
			return t, true
		}
	}
	slowest, _ := p.slowest(l)
	var useful []model.Instant
	for goal := range p.targets(l, b, p.committed) {
		switch goal.kind {
		case segmentEnd:
			continue
		case nextUnread:
			goal.tolerance = p.Tolerance(l, goal.offset, now)
		case logEnd:
			if lags {
				goal.tolerance = max(goal.tolerance, CoarseTolerance(l.Settings()))
			}
		}
		t, ok := p.bisect(l, goal, now)
		if !ok {
			continue
		}
		t = guessRecent(l, goal, now).Or(t)
		atLeast, _ := l.Times().Newest(goal.offset)
		if goal.offset == slowest && atLeast.Or(now) < lagCutoff(l, now) {
			return t, true
		}
		useful = append(useful, t)
	}
	if len(useful) == 0 {
		return nextForOldestSegment(l, b, now)
	}
	return useful[round%len(useful)], true
}

// nextForOldestSegment returns the lookup that finds the end of the oldest segment, once the segment's first record has
// expired. Without that lookup, any DeleteRecords would be mistaken for retention, and the new log start offset for the
// base offset of a segment.
func nextForOldestSegment(l *history.Log, b *segments.Bases, now model.Instant) (model.Instant, bool) {
	t, pending := b.Pending().Get()
	if !pending || len(b.Settled()) != 1 {
		return 0, false
	}
	oldest, dated := l.Times().FirstPoint()
	return t, dated && retention.Expiry(oldest.Stamp, l.Settings().RetentionMs) <= now
}

// guessRecent returns a timestamp to look up on the assumption that the target offset has just been written. The result
// is unknown if the known timestamps rule that out. On a busy log, one recent record dates the log end and every group
// that keeps up, and a newer record does so for longer. So the first try is the time just before the target arrived,
// and the second try is half a tolerance ago.
func guessRecent(l *history.Log, goal target, now model.Instant) model.Maybe[model.Instant] {
	atLeast, below := l.Times().Newest(goal.offset)
	t := now.Add(-goal.tolerance / 2)
	if firstTry := !below.IsKnown(); firstTry {
		beforeArrival := model.MaybeOf(l.HighWatermarks().Before(int64(goal.offset) + 1)).Or(now)
		t = max(t, min(beforeArrival, now.Add(-l.Poll()/2)))
	}
	withinBounds := atLeast.Or(now) < t && t < below.Or(now)
	return model.MaybeOf(t, withinBounds && l.TimestampDelay() == 0 && !postdated(l))
}

// postdated reports whether the newest known record arrived more than a poll interval before its own timestamp. In
// such a log, a lookup of the current time finds a record that is far from the log end.
func postdated(l *history.Log) bool {
	newest, dated := l.Times().Head()
	arrivedBy, arrivalKnown := l.HighWatermarks().Passed(int64(newest.Offset) + 1)
	if firstPollAt, firstEnd, _ := l.HighWatermarks().First(); int64(newest.Offset) < firstEnd {
		arrivedBy, arrivalKnown = firstPollAt, true
	}
	return dated && arrivalKnown && newest.Stamp > arrivedBy.Add(l.Poll())
}
