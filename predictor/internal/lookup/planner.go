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
// Most lookups map the log: they find its segment boundaries and its past traffic. With many partitions, NextUrgent
// defers those lookups. The planner is then in one of three states:
//
//   - Not deferred (catchUpLeft is 0): no lookup is being held back.
//   - Postponed (catchUpLeft is catchUpLookups): no records are at risk, so only the essential lookups are made.
//   - Catching up (in between): records came to be at risk, or the caller asked for the map. Each lookup counts down.
//
// The planner returns to the first state when no useful lookup is left or the count reaches 0. catchUpLeft never
// exceeds catchUpLookups.
type Planner struct {
	committed   []model.Offset // These are the groups' committed offsets in the last poll.
	segmentEnds []model.Offset // Each is the last offset that is certainly in the same segment as a committed offset.
	notFoundAt  model.Instant  // This is the last poll in which a lookup found no record.
	tiered      *tiered        // This is nil unless the topic is tiered.
	catchUpLeft int            // A log whose lookups were deferred counts as caught up after this many more lookups.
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
	return max(minTolerance, set.RetentionMs/fineDivisor)
}

// CoarseTolerance returns the largest uncertainty of a timestamp that still gives a useful share of used retention.
func CoarseTolerance(set *model.Settings) model.Millis {
	return max(FineTolerance(set), set.RetentionMs/coarseDivisor)
}

// ClearTargets forgets the committed offsets of the previous poll.
func (p *Planner) ClearTargets() { p.committed, p.segmentEnds = p.committed[:0], p.segmentEnds[:0] }

// AddCommitted adds an offset from which a group will read.
func (p *Planner) AddCommitted(o model.Offset) { p.committed = append(p.committed, o) }

// AddSegmentEnds plans, for each committed offset, to date the last offset that is certainly in the same segment.
// The iterator it supplies those segment bounds.
func (p *Planner) AddSegmentEnds(it *bounds.Iterator) {
	for _, o := range p.committed {
		if end, ok := it.SegmentEnd(o); ok && end > o+1 {
			p.segmentEnds = append(p.segmentEnds, end-1)
		}
	}
}

// ForgetResults drops what the planner remembers of earlier lookups. It must be called when the log was truncated.
func (p *Planner) ForgetResults() { p.notFoundAt, p.tiered = 0, nil }

// Next returns a timestamp whose lookup makes a forecast more precise, or false if there is none. round counts the
// rounds of lookups. The useful lookups take turns by round, so that each of them is eventually made.
func (p *Planner) Next(l *history.Log, b *segments.Bases, now model.Instant, round int) (model.Instant, bool) {
	if !p.needsLookups(l) {
		return 0, false
	}
	if p.tiered != nil {
		t, ok := p.nextTiered(l, b, now)
		return t, ok && retention.Timed(l.Settings())
	}
	if round%2 == 1 {
		if t, ok := nextSurgePoint(l, now); ok {
			return t, true
		}
	}
	useful := p.candidates(l, b, now)
	if len(useful) == 0 {
		return nextGridPoint(l)
	}
	// Segment boundaries are found one after another, which needs the most rounds. Their lookup is the first
	// candidate, and gets every second round.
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

// NextForWhatIf returns the next lookup for forecasts under other retention settings than the present ones. Unlike
// Next, it finds segments and timestamps whichever limits apply now, and to a precision that suits a much shorter
// retention.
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
	return t, ok && p.Deferred() // Unless lookups were deferred, the regular ones fill the gaps in the log's past.
}

// NextForFutureRecord returns the timestamp to look up in order to find a record that is dated in the future. It
// returns false if the log's largest timestamp already has an upper bound, or the log is tiered, undated or has nothing
// to delete.
func NextForFutureRecord(l *history.Log, now model.Instant) (model.Instant, bool) {
	atLeast, below := l.Times().Newest(l.End() - 1)
	unbounded := atLeast.IsKnown() && !below.IsKnown()
	return max(now, atLeast.Or(0)+1), unbounded && l.Deletable() && !l.Settings().Tiered
}

// Learn adds a lookup result to the log's known timestamps, and reports whether it was usable. polled is when the
// last poll began.
func (p *Planner) Learn(l *history.Log, est *segments.Estimator, a model.TimeAnswer, polled model.Instant) bool {
	if p.tiered != nil && a.Found && a.Offset <= l.Start() {
		p.tiered.startTime = model.Known(a.Stamp)
	}
	if !l.HasOffsets() {
		return false
	}
	if a.Found && (a.Offset < l.Start() || followsDeletion(l, a)) { // A deletion overlapped with the lookup.
		return false
	}
	p.keepTargets(l, est.Bases())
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

// hasManyGroups reports whether so many groups read the partition that they compete for its lookups, and for the
// limited number of results that its time curve keeps.
func (p *Planner) hasManyGroups() bool { return len(p.committed) >= manyGroups }

// keepTargets tells the time curve which lookup results it must not thin out. On a partition with many groups, these
// are the results around each offset that is being dated. On other partitions there are none.
func (p *Planner) keepTargets(l *history.Log, b *segments.Bases) {
	var offsets []model.Offset
	if p.hasManyGroups() {
		offsets = make([]model.Offset, 0, 2*len(p.committed)+len(p.segmentEnds)+1)
		for goal := range p.targets(l, b, p.committed) {
			offsets = append(offsets, goal.offset)
		}
	}
	l.Times().Keep(offsets)
}

// followsDeletion reports whether a lookup has skipped a known record that it should have returned. That record must
// have been deleted since the log start offset was read, and the result would be mistaken for a segment roll. In a
// compacted log such gaps are normal, and the function returns false.
func followsDeletion(l *history.Log, a model.TimeAnswer) bool {
	before, ok := l.Times().Protector(a.Offset - 1)
	return ok && before.Stamp >= a.At && !l.Settings().Policy.Compacts()
}

// targets yields the offsets whose timestamps a forecast needs: each committed offset, the last offset of its segment,
// and the last offset of the log. Without groups it yields the end of the oldest segment, which is deleted next, and
// the last offset of the log.
func (p *Planner) targets(l *history.Log, b *segments.Bases, committed []model.Offset) iter.Seq[target] {
	return func(yield func(target) bool) { p.yieldTargets(yield, l, b, committed) }
}

func (p *Planner) yieldTargets(yield func(target) bool, l *history.Log, b *segments.Bases, committed []model.Offset) {
	tolerance := FineTolerance(l.Settings())
	yieldSegmentEnd := func(o model.Offset) bool {
		_, next := b.Around(o)
		return !next.IsKnown() || yield(target{next.Or(0) - 1, tolerance, segmentEnd})
	}
	if len(committed) == 0 {
		tolerance = max(tolerance, l.Settings().RetentionMs/unreadDivisor, l.Poll())
		if !yieldSegmentEnd(l.Start()) {
			return
		}
	}
	for _, o := range committed {
		if o < l.End() && !yield(target{o, tolerance, nextUnread}) {
			return
		}
		if !yieldSegmentEnd(o) {
			return
		}
	}
	for _, o := range p.segmentEnds {
		if !yield(target{o, tolerance, segmentEnd}) {
			return
		}
	}
	if l.End() > l.Start() {
		yield(target{l.End() - 1, max(tolerance, l.Poll()), logEnd})
	}
}

// bisect returns the timestamp to look up next in order to narrow the bounds on the timestamp at goal.offset. It
// returns false if no lookup is useful at present.
func (p *Planner) bisect(l *history.Log, goal target, now model.Instant) (model.Instant, bool) {
	atLeast, below := l.Times().Newest(goal.offset)
	lo, ok := atLeast.Get()
	if !ok {
		return 0, false // The first lower bound is the oldest record, which the collector looks up by itself.
	}
	tolerance := goal.tolerance
	if goal.kind == logEnd { // The further a timestamp lies in the future, the less precision it needs.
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
	margin := width / bisectDivisor // The lookup stays this far from both bounds, so that the range always shrinks.
	t := max(guess, lo.Add(margin), lo+1)
	t = min(t, hi.Add(-margin))
	if goal.kind == nextUnread && (p.hasManyGroups() || p.postponed()) {
		// Whole multiples of the tolerance keep the ranges as wide as is allowed. A moving group then stays within
		// one range for longer, and needs fewer lookups.
		steps := max(1, t.Sub(lo)/tolerance)
		t = lo.Add(steps * tolerance)
	}
	return t, width > tolerance+1
}

// recentlyFoundNothing reports whether a lookup in a recent, earlier poll found no record, so that the newest records
// need no lookup yet. Every poll sees new records whose timestamps have no upper bound; if they are backdated, looking
// them up each time would be wasted. The first records on a log that had been idle are looked up in any case.
func (p *Planner) recentlyFoundNothing(l *history.Log, tolerance model.Millis, now model.Instant) bool {
	ago := now.Sub(p.notFoundAt)
	recently := ago > 0 && ago <= min(tolerance, maxQuietPolls*l.Poll())
	return recently && !firstArrivalAfter(l, tolerance)
}

// guessUpperBound returns a lookup for a timestamp that is known to be at least lo, but has no upper bound yet. It
// tries the timestamp that new records are expected to have. It returns false if lo is within tolerance before now.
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

// firstArrivalAfter reports whether the log had had no new record for longer than idle at the first poll, and has grown
// at most once since. Nothing then shows which timestamps its new records have.
func firstArrivalAfter(l *history.Log, idle model.Millis) bool {
	firstPollAt, firstEnd, _ := l.HighWatermarks().First()
	_, below := l.Times().Newest(model.Offset(firstEnd - 1))
	idleAtFirstPoll := firstPollAt.Sub(below.Or(firstPollAt))
	_, grewTwice := l.HighWatermarks().Every()
	return !grewTwice && idleAtFirstPoll > idle
}
