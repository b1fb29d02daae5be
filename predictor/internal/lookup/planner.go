// Package lookup chooses the timestamps to look up with ListOffsets. Kafka maps a timestamp to an offset but not
// the reverse, so the timestamp at an offset is found by bisection.
package lookup

import (
	"iter"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/bounds"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/retention"
	"kafka-retention-exporter/predictor/internal/segments"
)

// Planner chooses the timestamp lookups of one partition. Each poll gives it the groups' committed offsets; it is then
// asked for one lookup in each round, and is told the results.
//
// Most lookups serve to find the log's segment boundaries and its past traffic. With many partitions, NextUrgent
// defers those lookups. The planner is then in one of three states:
//
//   - Not deferred (catchUpLeft is 0): no lookup is being held back.
//   - Postponed (catchUpLeft is catchUpLookups): no unread record is near deletion, so only urgent lookups are made.
//   - Catching up (in between): the deferred lookups are now being made, and each lookup decrements catchUpLeft.
//
// The planner returns to the first state when no useful lookup is left or the count reaches 0. catchUpLeft never
// exceeds catchUpLookups.
type Planner struct {
	committed   []model.Offset // These are the groups' committed offsets in the last poll.
	segmentEnds []model.Offset // Each is the last offset that is certainly in the same segment as a committed offset.
	notFoundAt  model.Instant  // This is the last poll in which ListOffsets found no record at or after a timestamp.
	tiered      *tiered        // This is nil unless the topic is tiered.
	catchUpLeft int32          // This many more lookups make up for the deferred ones; 0 if none are outstanding.
	groups      uint8          // This counts the calls of AddCommitted, up to manyGroups.
	byPolls     bool           // Polls date the newest records; see DateByPolls.
	// newestIsCurrent is set if the newest record that a lookup has found arrived with the current time. Only recent polls can show that.
	newestIsCurrent bool
}

// target is an offset for which the largest timestamp up to that offset must be found, to within a tolerance.
type target struct {
	offset    model.Offset
	tolerance model.Millis
	kind      targetKind
}

type targetKind uint8

const (
	nextUnread targetKind = iota // The target is a group's committed offset.
	segmentEnd                   // The target is the last offset of a segment.
	logEnd                       // The target is the last offset of the log.
)

// FineTolerance returns the precision to which the timestamp at a committed offset is normally looked up.
func FineTolerance(set *model.Settings) model.Millis {
	if !retention.Timed(set) {
		return minTolerance
	}
	return max(minTolerance, set.RetentionMs/retention.FineDivisor)
}

// CoarseTolerance returns the precision to which the timestamp at a committed offset must be known in order to report
// roughly what share of retention.ms the group's lag has used.
func CoarseTolerance(set *model.Settings) model.Millis {
	return max(FineTolerance(set), set.RetentionMs/coarseDivisor)
}

// ClearTargets forgets the offsets whose timestamps were to be found in the previous poll: the committed offsets and
// the ends of their segments.
func (p *Planner) ClearTargets() {
	p.committed, p.segmentEnds, p.groups = p.committed[:0], p.segmentEnds[:0], 0
	p.byPolls = false
}

// AddCommitted adds a group's committed offset to the offsets whose timestamps the planner must find.
func (p *Planner) AddCommitted(o model.Offset) {
	p.groups = min(p.groups+1, manyGroups)
	if repeatsLast := len(p.committed) > 0 && p.committed[len(p.committed)-1] == o; !repeatsLast {
		p.committed = append(p.committed, o)
	}
}

// AddSegmentEnds adds to the offsets whose timestamps must be found: for each committed offset, the last offset that is
// certainly in the same segment. A segment is kept until its newest record expires, so that timestamp shows how long
// the committed offset is safe. The iterator supplies the bounds on the segments.
func (p *Planner) AddSegmentEnds(it *bounds.Iterator) {
	for _, o := range p.committed {
		if end, ok := it.SegmentEnd(o); ok && end > o+1 {
			p.segmentEnds = append(p.segmentEnds, end-1)
		}
	}
}

// ForgetResults drops what the planner remembers of earlier lookups. It must be called when the log was truncated.
func (p *Planner) ForgetResults() { p.notFoundAt, p.tiered, p.newestIsCurrent = 0, nil, false }

// Next returns a timestamp whose lookup with ListOffsets makes a forecast more precise, or false if there is none.
// round is the number of the current round of lookups. It rotates the choice, so that each useful lookup is made.
func (p *Planner) Next(l *history.Log, b *segments.Bases, now model.Instant, round int) (model.Instant, bool) {
	if !p.needsLookups(l) {
		return 0, false
	}
	if p.tiered != nil {
		t, ok := p.nextTiered(l, b, now)
		return t, ok && retention.Timed(l.Settings())
	}
	useful := p.candidates(l, b, now)
	if len(useful) == 0 {
		return nextGridPoint(l)
	}
	// If the lookup of the next segment boundary is pending, it is useful[0]. It gets every second round, because
	// boundaries can only be found one after another and so take the most rounds.
	if b.Pending().IsKnown() && round%2 == 0 {
		return useful[0], true
	}
	return useful[round%len(useful)], true
}

// needsLookups reports whether the log's settings and high watermark are known, and a group reads the log or retention
// can delete from it.
func (p *Planner) needsLookups(l *history.Log) bool {
	if !l.HasSettings() || !l.HasEnd() {
		return false
	}
	return len(p.committed) > 0 || l.Deletable()
}

// candidates returns the timestamps that are worth looking up: first the lookup that finds the next segment's base
// offset, then one lookup for each offset whose timestamp is not yet known precisely enough.
func (p *Planner) candidates(l *history.Log, b *segments.Bases, now model.Instant) (useful []model.Instant) {
	if t, ok := b.Pending().Get(); ok && retention.Deletes(l.Settings()) {
		useful = append(useful, t)
	}
	if retention.Timed(l.Settings()) {
		for goal := range p.targets(l, b, p.committed) {
			if t, ok := p.bisect(l, goal, now); ok && !slices.Contains(useful, t) {
				useful = append(useful, t)
			}
		}
	}
	return useful
}

// NextForWhatIf returns the next timestamp to look up for forecasts under hypothetical retention settings. Unlike Next,
// it finds segment boundaries and timestamps even if no present limit needs them, and to a precision that suits a much
// shorter retention.
func (p *Planner) NextForWhatIf(l *history.Log, b *segments.Bases, now model.Instant) (model.Instant, bool) {
	switch {
	case !l.HasSettings() || !l.HasEnd():
		return 0, false
	case p.tiered != nil:
		return p.nextTiered(l, b, now)
	case b.Pending().IsKnown():
		return b.Pending().Get()
	}
	for goal := range p.targets(l, b, p.committed) {
		goal.tolerance = min(goal.tolerance, max(studyTolerance, l.Poll()))
		if t, ok := p.bisect(l, goal, now); ok {
			return t, true
		}
	}
	t, ok := nextGridPoint(l)
	// t lies in a period with no known record timestamp. The regular lookups fill such gaps unless they were deferred.
	return t, ok && p.Deferred()
}

// NextForFutureRecord returns the timestamp to look up in order to find a record whose timestamp is in the future. It
// returns false if the log's largest timestamp already has an upper bound or has no lower bound yet, if the log is
// tiered, or if retention can delete nothing from it.
func NextForFutureRecord(l *history.Log, now model.Instant) (model.Instant, bool) {
	// atLeast <= the log's largest timestamp < below.
	atLeast, below := l.Times().Newest(l.End() - 1)
	unbounded := atLeast.IsKnown() && !below.IsKnown()
	return max(now, atLeast.Or(0)+1), unbounded && l.Deletable() && !l.Settings().Tiered
}

// Learn adds a lookup result to the log's known timestamps, and reports whether it was usable. polled is when the
// last poll began.
func (p *Planner) Learn(l *history.Log, est *segments.Estimator, a model.LookupResult, polled model.Instant) bool {
	if p.tiered != nil && a.Found && a.Offset <= l.Start() {
		p.tiered.startTime = model.Known(a.Timestamp)
	}
	if !l.HasOffsets() {
		return false
	}
	// Discard a result that a concurrent deletion has affected: the record found has since been deleted, or the lookup
	// skipped a known record that must have been deleted.
	if a.Found && (a.Offset < l.Start() || followsDeletion(l, a)) {
		return false
	}
	if newest, _ := l.Times().Head(); a.Found && a.Offset > newest.Offset {
		p.newestIsCurrent = false
	}
	p.keepTargets(l, est.Bases(), polled)
	if p.tiered != nil {
		p.tiered.learn(l, est, a)
	} else {
		l.Times().Learn(a, l.End())
	}
	if !a.Found {
		p.notFoundAt = polled
	}
	return true
}

// hasManyGroups reports whether so many groups read the partition that they compete for its timestamp lookups, and for
// the limited number of lookup results that are kept.
func (p *Planner) hasManyGroups() bool { return p.groups >= manyGroups }

// keepTargets tells l.Times(), which keeps only a limited number of lookup results, which of them it must not drop. On
// a partition with many groups, these are the results next to each offset whose timestamp is being searched for. On
// other partitions they are those next to the committed offsets, once a group is near a deadline by age.
func (p *Planner) keepTargets(l *history.Log, b *segments.Bases, now model.Instant) {
	switch {
	case p.hasManyGroups():
		l.Times().Keep(func(yield func(model.Offset) bool) {
			p.yieldTargets(func(goal target) bool { return yield(goal.offset) }, l, b, p.committed)
		})
	case p.slowestIsBehind(l, now.Add(-l.Settings().RetentionMs/2), now):
		l.Times().Keep(slices.Values(p.committed))
	default:
		l.Times().Keep(slices.Values([]model.Offset{}))
	}
}

// followsDeletion reports whether a lookup of the timestamp a.At has skipped a known record that it should have
// returned. That record must have been deleted since the log start offset was read, and the result would be mistaken
// for a segment roll. In a compacted log such gaps are normal, and the function returns false.
func followsDeletion(l *history.Log, a model.LookupResult) bool {
	// Protector returns the last record at or before the given offset whose timestamp is known.
	before, ok := l.Times().Protector(a.Offset - 1)
	return ok && before.Timestamp >= a.At && !l.Settings().Policy.Compacts()
}

// targets returns an iterator over the offsets whose timestamps a forecast needs. yieldTargets lists them.
func (p *Planner) targets(l *history.Log, b *segments.Bases, committed []model.Offset) iter.Seq[target] {
	return func(yield func(target) bool) { p.yieldTargets(yield, l, b, committed) }
}

// yieldTargets yields each offset whose timestamp a forecast needs, with the precision that it needs: the committed
// offsets, the last offsets of their segments, and the last offset of the log. If no group reads the log, the last
// offset of the oldest segment is yielded instead of the groups' offsets, and a lower precision is enough.
func (p *Planner) yieldTargets(yield func(target) bool, l *history.Log, b *segments.Bases, committed []model.Offset) {
	var least model.Millis
	tolerance := func(o model.Offset) model.Millis { return max(least, p.lookupTolerance(l, o)) }
	yieldSegmentEnd := func(o model.Offset) bool {
		_, next := b.Around(o)
		return !next.IsKnown() || yield(target{next.Or(0) - 1, tolerance(next.Or(0) - 1), segmentEnd})
	}
	if len(committed) == 0 {
		least = max(l.Settings().RetentionMs/unreadDivisor, l.Poll())
		if !yieldSegmentEnd(l.Start()) {
			return
		}
	}
	for _, o := range committed {
		if o < l.End() && !yield(target{o, tolerance(o), nextUnread}) {
			return
		}
		if !yieldSegmentEnd(o) {
			return
		}
	}
	// The segment ends above are estimates. These are the last offsets that are certainly in the same segments, so their
	// timestamps give a safe bound on how long each committed offset is kept.
	for _, o := range p.segmentEnds {
		if !yield(target{o, tolerance(o), segmentEnd}) {
			return
		}
	}
	if l.End() > l.Start() {
		yield(target{l.End() - 1, max(tolerance(l.End()-1), l.Poll()), logEnd})
	}
}

// bisect returns the timestamp to look up next in order to narrow the bounds on the timestamp at goal.offset. It
// returns false if no lookup is useful at present.
func (p *Planner) bisect(l *history.Log, goal target, now model.Instant) (model.Instant, bool) {
	// atLeast <= the largest timestamp up to the offset < below.
	atLeast, below := l.Times().Newest(goal.offset)
	lo, ok := atLeast.Get()
	if !ok {
		// Bisection needs a lower bound. The oldest record's timestamp will give one, and is looked up elsewhere.
		return 0, false
	}
	tolerance := goal.tolerance
	// If the log's largest timestamp lies in the future, then the further ahead it is, the less precision it needs.
	if goal.kind == logEnd {
		tolerance = max(tolerance, lo.Sub(now)/futureDivisor)
	}
	hi, bounded := below.Get()
	if !bounded {
		if p.recentlyFoundNothing(l, goal.tolerance, now) {
			return 0, false
		}
		return guessUpperBound(l, lo, tolerance, now)
	}
	width := hi.Sub(lo)
	guess, ok := l.Times().Estimate(goal.offset, l.End(), hi)
	if !ok {
		guess = lo.Add(width / 2)
	}
	// The timestamp to look up stays this far from both bounds, so that either result narrows the range.
	margin := width / bisectDivisor
	t := max(guess, lo.Add(margin), lo+1)
	t = min(t, hi.Add(-margin))
	if goal.kind == nextUnread && (p.hasManyGroups() || p.postponed()) {
		// Round the lookup to a whole number of tolerances above the lower bound lo, so that known timestamps are no
		// closer together than needed. An advancing group then stays between two of them for longer, and needs fewer
		// lookups.
		steps := max(1, t.Sub(lo)/tolerance)
		t = lo.Add(steps * tolerance)
	}
	return t, width > tolerance+1
}

// recentlyFoundNothing reports whether the lookup of the newest records can wait, because a lookup in a recent, earlier
// poll found no record at or after its timestamp. If the producer backdates its records, such a lookup would find
// nothing at every poll. The result is false for the first records on a log that had been idle.
func (p *Planner) recentlyFoundNothing(l *history.Log, tolerance model.Millis, now model.Instant) bool {
	ago := now.Sub(p.notFoundAt)
	recently := ago > 0 && ago <= min(tolerance, maxQuietPolls*l.Poll())
	return recently && !firstArrivalAfter(l, tolerance)
}

// guessUpperBound returns a timestamp to look up in order to get an upper bound on a record timestamp that is only
// known to be at least lo. It tries now, or an earlier time if the log's records are backdated. It returns false if lo
// is at most tolerance before now, because the timestamp is then known precisely enough.
func guessUpperBound(l *history.Log, lo model.Instant, tolerance model.Millis, now model.Instant) (model.Instant, bool) {
	age := now.Sub(lo)
	if age < 0 { // The records are dated in the future, so the search continues beyond lo.
		return lo.Add(max(tolerance, -age/futureDivisor) + 1), true
	}
	if backdated := now.Add(tolerance - l.TimestampDelay()); l.TimestampDelay() > 0 && backdated > lo {
		return min(backdated, now), age > tolerance
	}
	return now, age > tolerance
}

// firstArrivalAfter reports whether any new records are the first after a pause: at the first poll the log's largest
// timestamp was more than idle in the past, and the high watermark has risen at most once since.
func firstArrivalAfter(l *history.Log, idle model.Millis) bool {
	firstPollAt, firstEnd, _ := l.HighWatermarks().First()
	// below is an upper bound on the timestamps of the records that existed at the first poll.
	_, below := l.Times().Newest(model.Offset(firstEnd - 1))
	idleAtFirstPoll := firstPollAt.Sub(below.Or(firstPollAt))
	_, grewTwice := l.HighWatermarks().Every()
	return !grewTwice && idleAtFirstPoll > idle
}
