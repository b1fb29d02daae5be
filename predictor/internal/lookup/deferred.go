package lookup

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/retention"
	"kafka-retention-exporter/predictor/internal/segments"
)

// Most ListOffsets lookups by timestamp serve to find a log's segment boundaries and its past traffic. These can be
// deferred if only retention.ms applies and no group is near a loss. The timestamps at a group's offset and at the log
// end are then enough to give its earliest possible loss time and the share of retention.ms that its lag has used.

// NextUrgent returns the next timestamp to look up with ListOffsets, like Next. But unless mapNow is set, it defers the
// lookups of segment boundaries and past traffic while no unread records are near their deletion. round is the number
// of the current round of lookups, and rotates the choice among the useful lookups.
func (p *Planner) NextUrgent(l *history.Log, b *segments.Bases, now model.Instant, round int, mapNow bool) (model.Instant, bool) {
	if !mapNow && p.mayDefer(l, now) {
		if !p.hasNext(l, b, now) {
			p.catchUpLeft = 0
			return 0, false
		}
		// catchUpLeft is how many lookups it will take to make up for the deferred ones. 0 means none are deferred.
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
// under retention.bytes, or if the record at the lowest committed offset is near its deletion by retention.ms.
func (p *Planner) mayDefer(l *history.Log, now model.Instant) bool {
	set := l.Settings()
	return !set.Tiered && !retention.Sized(set) && !p.slowestIsBehind(l, riskCutoff(l, now), now)
}

// CanSkipNextUrgent reports whether a call of NextUrgent can be skipped, because it would return no lookup and change
// nothing. It is a quick test for the usual case: no group lags, and the timestamps at all committed offsets and at the
// log end are known to lie within lookupTolerance of each other.
func (p *Planner) CanSkipNextUrgent(l *history.Log, b *segments.Bases, now model.Instant) bool {
	set := l.Settings()
	if !retention.Timed(set) || retention.Sized(set) || set.Tiered {
		return false
	}
	lowest := p.lowestToDate(l)
	_, hasUnread := p.slowest(l)
	// Newest returns a lower and an upper bound on the largest timestamp up to an offset.
	lowestAtLeast, lowestBelow := l.Times().Newest(lowest)
	endAtLeast, endBelow := l.Times().Newest(l.End() - 1)
	oldest, dated := lowestAtLeast.Get()
	if !dated || endAtLeast.Or(0) > now {
		return false
	}
	upperBound := max(lowestBelow.Or(0), endBelow.Or(now))
	tolerance := min(p.lookupTolerance(l, p.committed...), p.lookupTolerance(l, l.End()-1))
	if upperBound.Sub(oldest) > tolerance {
		return false
	}
	if hasUnread && oldest <= lagCutoff(l, now) {
		return false // The first unread record may be old enough for its group to count as lagging.
	}
	if _, needed := nextForOldestSegment(l, b, now); needed {
		return false
	}
	if p.Deferred() {
		// The call can be skipped while lookups remain deferred, but not once the planner is making up for them.
		return p.postponed()
	}
	return !p.hasNext(l, b, now)
}

// hasNext reports whether Next would return a timestamp to look up, for a log that is not tiered. It first tests for a
// long period in which no record's timestamp is known, because that test is cheaper than listing the candidates.
func (p *Planner) hasNext(l *history.Log, b *segments.Bases, now model.Instant) bool {
	_, gaps := nextGridPoint(l)
	return p.needsLookups(l) && (gaps || len(p.candidates(l, b, now)) > 0)
}

// Tolerance returns the precision to which the timestamp at the committed offset o is to be found. That is normally
// FineTolerance. While the log's other lookups are deferred, a lagging offset gets only CoarseTolerance, unless more
// precision is needed to tell whether its group has crossed the warning threshold.
func (p *Planner) Tolerance(l *history.Log, o model.Offset, now model.Instant) model.Millis {
	if p.Deferred() && olderThan(l, o, lagCutoff(l, now), now) && !mayDecideWarning(l, o, now) {
		return CoarseTolerance(l.Settings())
	}
	return FineTolerance(l.Settings())
}

// mayDecideWarning reports whether the timestamp at offset o is too uncertain to tell if a group at o gets the default
// warning. That warning is due once the group's first unread record is older than the share WarnUsed of retention.ms.
func mayDecideWarning(l *history.Log, o model.Offset, now model.Instant) bool {
	// atLeast <= the largest timestamp up to o < below.
	atLeast, below := l.Times().Newest(o)
	cutoff := now.Add(-retention.Fraction(l.Settings().RetentionMs, threshold.WarnUsed))
	// One poll interval is added because the record goes on ageing until the forecast is reported.
	mayBeOlder := atLeast.Or(now) < cutoff.Add(l.Poll())
	mayBeNewer := cutoff < below.Or(now)
	return mayBeOlder && mayBeNewer
}

// Deferred reports whether the timestamp lookups that find the log's segment boundaries and past traffic are
// outstanding: they are still being held back, or the planner is making up for them and has catchUpLeft to go.
func (p *Planner) Deferred() bool { return p.catchUpLeft > 0 }

// postponed reports whether the log's non-urgent lookups are still being held back. catchUpLeft stays at its maximum,
// catchUpLookups, until the planner begins to make up for them.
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
	// The planner is making up for the deferred lookups. Forecasts wait for all of them under retention.bytes.
	// Otherwise they wait while a segment boundary is still to be looked up (Pending), or a needed timestamp is too
	// uncertain.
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

// mappedTolerance returns the precision to which the timestamp at any offset is known on a mapped log, which is a log
// whose lookups of segment boundaries and past traffic have all been made.
func mappedTolerance(l *history.Log) model.Millis {
	return max(CoarseTolerance(l.Settings()), minGapPolls*l.Poll())
}

// nextForUsedRatio returns a timestamp to look up in order to compute a group's used ratio, which is the age of its
// first unread record divided by retention.ms. It applies only while other lookups are deferred. It prefers the lowest
// committed offset whose timestamp is too uncertain for even a rough ratio. Next comes an offset whose ratio is too
// rough to tell whether a warning is due.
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

// SlowestUsedRatio estimates the share of retention used by the group with the lowest committed offset: the age of its
// first unread record over retention.ms, or its unread bytes over retention.bytes, whichever is larger. lags says
// whether that share is at least lagUsed. The estimate needs no lookup other than the timestamp of the oldest record.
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

// riskCutoff returns the timestamp before which an unread record is so near its deletion that the log's lookups must no
// longer be deferred. Such a record is old enough for its group to count as lagging, and retention.ms may delete it
// within the time by which a warning or a page precedes a loss. A margin allows for the uncertainty of timestamps, and
// for the polls that it takes to make up for the deferred lookups.
func riskCutoff(l *history.Log, now model.Instant) model.Instant {
	set := l.Settings()
	retentionMs := set.RetentionMs
	warnLead := min(model.MillisOf(threshold.WarnHorizon), retentionMs/threshold.WarnDivisor)
	pageLead := threshold.PageLead(retentionMs)
	margin := CoarseTolerance(set) + warmupPolls*l.Poll()
	return min(lagCutoff(l, now), now.Add(max(warnLead, pageLead)+margin-retentionMs))
}

// SlowestLags reports whether retention.ms applies and the record at the lowest committed offset is older than the
// share lagUsed of it. A record with no known lower bound on its timestamp counts as that old.
func (p *Planner) SlowestLags(l *history.Log, now model.Instant) bool {
	return p.slowestIsBehind(l, lagCutoff(l, now), now)
}

// slowestIsBehind reports whether retention.ms applies and the record at the lowest committed offset is older than
// cutoff. A record with no known lower bound on its timestamp counts as older.
func (p *Planner) slowestIsBehind(l *history.Log, cutoff, now model.Instant) bool {
	o, unread := p.slowest(l)
	return unread && retention.Timed(l.Settings()) && olderThan(l, o, cutoff, now)
}

// olderThan reports whether the records up to offset o are all known to be older than cutoff. It also returns true if
// their largest timestamp has no known lower bound, because they may then be of any age.
func olderThan(l *history.Log, o model.Offset, cutoff, now model.Instant) bool {
	// at is a lower bound on the largest timestamp up to o, and below is an exclusive upper bound on it.
	at, below := l.Times().Newest(o)
	return !at.IsKnown() || below.Or(now) <= cutoff
}

// nextEssential returns a timestamp whose lookup cannot be deferred. Such a lookup narrows the timestamp at a committed
// offset or at the log end, or else finds the end of the oldest segment. The lowest committed offset goes first for as
// long as its group may be lagging. Once that group is known to lag, a rough timestamp is enough for the log end.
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
			goal.tolerance = max(goal.tolerance, p.Tolerance(l, goal.offset, now))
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
		// atLeast is a lower bound on the timestamp at the offset.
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

// nextForOldestSegment returns the timestamp whose lookup finds the end of the oldest segment, if that end is unknown
// and the segment's first record has exceeded retention.ms. Without that lookup, any DeleteRecords would be mistaken
// for retention, and the new log start offset for the base offset of a segment.
func nextForOldestSegment(l *history.Log, b *segments.Bases, now model.Instant) (model.Instant, bool) {
	// Settled lists the base offsets that are located so far, and Pending is the lookup that locates the next one.
	t, pending := b.Pending().Get()
	if !pending || len(b.Settled()) != 1 {
		return 0, false
	}
	oldest, dated := l.Times().FirstPoint()
	return t, dated && retention.Expiry(oldest.Timestamp, l.Settings().RetentionMs) <= now
}

// guessRecent returns a timestamp to look up on the assumption that the record at goal.offset has just been written.
// The result is unknown if the known timestamps rule that out. On a busy log, finding one recent record bounds the
// timestamps at the log end and at every group that keeps up, and the newer the record, the longer it stays useful. So
// the first try is the time just before goal.offset arrived, and the second try is goal.tolerance/2 before now.
func guessRecent(l *history.Log, goal target, now model.Instant) model.Maybe[model.Instant] {
	// atLeast <= the largest timestamp up to the offset < below.
	atLeast, below := l.Times().Newest(goal.offset)
	t := now.Add(-goal.tolerance / 2)
	if firstTry := !below.IsKnown(); firstTry {
		beforeArrival := model.MaybeOf(l.HighWatermarks().Before(int64(goal.offset) + 1)).Or(now)
		t = max(t, min(beforeArrival, now.Add(-l.Poll()/2)))
	}
	withinBounds := atLeast.Or(now) < t && t < below.Or(now)
	return model.MaybeOf(t, withinBounds && l.TimestampDelay() == 0 && !postdated(l))
}

// postdated reports whether the log's producer dates its records in the future: the newest record with a known
// timestamp had arrived more than a poll interval before that timestamp.
func postdated(l *history.Log) bool {
	newest, dated := l.Times().Head()
	arrivedBy, arrivalKnown := l.HighWatermarks().Passed(int64(newest.Offset) + 1)
	if firstPollAt, firstEnd, _ := l.HighWatermarks().First(); int64(newest.Offset) < firstEnd {
		arrivedBy, arrivalKnown = firstPollAt, true
	}
	return dated && arrivalKnown && newest.Timestamp > arrivedBy.Add(l.Poll())
}
