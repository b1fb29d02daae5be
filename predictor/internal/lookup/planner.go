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

// Planner plans the lookups of one partition.
type Planner struct {
	committed   []model.Offset // of the groups, in the last poll
	segmentEnds []model.Offset // the last offsets that are certainly in their segments, for the floors
	notFoundAt  model.Instant  // the last poll in which a lookup found no record
	tiered      *tiered        // nil unless the topic is tiered
	catchUpLeft int            // lookups until a log whose mapping was deferred has caught up
}

// target is an offset up to which the largest timestamp is needed.
type target struct {
	offset    model.Offset
	tolerance model.Millis
	kind      targetKind
}

type targetKind uint8

const (
	nextUnread targetKind = iota
	segmentEnd
	logEnd
)

// FineTolerance returns the precision of the timestamp at a committed offset.
func FineTolerance(set *model.Settings) model.Millis {
	if !retention.Timed(set) {
		return minTolerance
	}
	return max(minTolerance, set.RetentionMs/fineDivisor)
}

// CoarseTolerance returns the precision from which a timestamp is useful.
func CoarseTolerance(set *model.Settings) model.Millis {
	return max(FineTolerance(set), set.RetentionMs/coarseDivisor)
}

// ClearTargets forgets the committed offsets of the previous poll.
func (p *Planner) ClearTargets() { p.committed, p.segmentEnds = p.committed[:0], p.segmentEnds[:0] }

// AddCommitted adds an offset from which a group will read.
func (p *Planner) AddCommitted(o model.Offset) { p.committed = append(p.committed, o) }

// AddSegmentEnds adds the certain end of the segment of each committed offset.
func (p *Planner) AddSegmentEnds(it *bounds.Iterator) {
	for _, o := range p.committed {
		if end, ok := it.SegmentEnd(o); ok && end > o+1 {
			p.segmentEnds = append(p.segmentEnds, end-1)
		}
	}
}

// ForgetResults must be called when the log was truncated.
func (p *Planner) ForgetResults() { p.notFoundAt, p.tiered = 0, nil }

// Next returns a timestamp whose lookup narrows a forecast. The candidates take turns by round, so that none starves.
func (p *Planner) Next(l *history.Log, b *segments.Bases, now model.Instant, round int) (model.Instant, bool) {
	if !p.plans(l) {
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
	switch {
	case len(useful) == 0:
		return nextGridPoint(l)
	case b.Pending().IsKnown() && round%2 == 0: // bases are found one after another, which takes the most rounds
		return useful[0], true
	}
	return useful[round%len(useful)], true
}

// plans reports whether the log is known well enough for lookups, and anything depends on them.
func (p *Planner) plans(l *history.Log) bool {
	return l.HasSettings() && l.HasEnd() && (len(p.committed) > 0 || l.Deletable())
}

// candidates returns the lookup that settles the next base, and those that narrow a target.
func (p *Planner) candidates(l *history.Log, b *segments.Bases, now model.Instant) (useful []model.Instant) {
	if t, ok := b.Pending().Get(); ok && retention.Deletes(l.Settings()) {
		useful = append(useful, t)
	}
	if retention.Timed(l.Settings()) {
		for w := range p.targets(l, b, p.committed) {
			if t, ok := p.bisect(l, w, now); ok && !slices.Contains(useful, t) {
				useful = append(useful, t)
			}
		}
	}
	return useful
}

// Study is like Next, but maps the whole log whichever limits apply now.
func (p *Planner) Study(l *history.Log, b *segments.Bases, now model.Instant) (model.Instant, bool) {
	switch {
	case !l.HasSettings() || !l.HasEnd():
		return 0, false
	case p.tiered != nil:
		return p.nextTiered(l, b, now)
	case b.Pending().IsKnown():
		return b.Pending().Get()
	}
	for w := range p.targets(l, b, p.committed) {
		w.tolerance = min(w.tolerance, max(studyTolerance, l.Poll()))
		if t, ok := p.bisect(l, w, now); ok {
			return t, true
		}
	}
	t, ok := nextGridPoint(l)
	return t, ok && p.Deferred()
}

// Future returns the lookup that finds a record with a future timestamp, unless the largest timestamp is bounded.
func Future(l *history.Log, now model.Instant) (model.Instant, bool) {
	at, below := l.Times().Newest(l.End() - 1)
	return max(now, at.Or(0)+1), l.Deletable() && !l.Settings().Tiered && at.IsKnown() && !below.IsKnown()
}

// Learn adds a lookup result to the log's time curve, and reports whether it was usable.
func (p *Planner) Learn(l *history.Log, est *segments.Estimator, a model.TimeAnswer, polled model.Instant) bool {
	if p.tiered != nil && a.Found && a.Offset <= l.Start() {
		p.tiered.startTime = model.Known(a.Stamp)
	}
	if !l.HasOffsets() || a.Found && (a.Offset < l.Start() || followsDeletion(l, a)) {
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

// shared reports whether enough groups read the partition to compete for its rounds and its time curve.
func (p *Planner) shared() bool { return len(p.committed) >= sharedGroups }

// keepTargets protects what is known about the targets of a shared partition.
func (p *Planner) keepTargets(l *history.Log, b *segments.Bases) {
	var offsets []model.Offset
	if p.shared() {
		offsets = make([]model.Offset, 0, 2*len(p.committed)+len(p.segmentEnds)+1)
		for w := range p.targets(l, b, p.committed) {
			offsets = append(offsets, w.offset)
		}
	}
	l.Times().Keep(offsets)
}

// followsDeletion reports whether a result skips a known record, which must have been deleted since the log start
// was read. It would be mistaken for a segment roll. In a compacted log such gaps are normal.
func followsDeletion(l *history.Log, a model.TimeAnswer) bool {
	before, ok := l.Times().Protector(a.Offset - 1)
	return ok && before.Stamp >= a.At && !l.Settings().Policy.Compacts()
}

// targets yields each committed offset, the last of its segment, and the last of the log. Without groups the oldest
// segment still matters, for the next deletion.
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
		if o < l.End() && !yield(target{o, tolerance, nextUnread}) || !yieldSegmentEnd(o) {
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

// bisect returns the lookup that narrows the bracket around a target's timestamp. Without an upper bound it tries
// the timestamp that new records are expected to have.
func (p *Planner) bisect(l *history.Log, w target, now model.Instant) (model.Instant, bool) {
	at, below := l.Times().Newest(w.offset)
	lo, ok := at.Get()
	if !ok {
		return 0, false // the collector looks up the oldest record by itself
	}
	age, tolerance := now.Sub(lo), w.tolerance
	if w.kind == logEnd {
		tolerance = max(tolerance, -age/futureDivisor)
	}
	if hi, bounded := below.Get(); bounded {
		width := hi.Sub(lo)
		guess := model.MaybeOf(l.Times().Estimate(w.offset, l.End(), hi)).Or(lo.Add(width / 2))
		t := min(max(guess, lo.Add(width/bisectDivisor), lo+1), hi.Add(-width/bisectDivisor))
		if w.kind == nextUnread && (p.shared() || p.waits()) {
			// Whole multiples of the tolerance leave brackets no narrower than needed, so groups stay in them longest.
			t = lo.Add(max(1, t.Sub(lo)/tolerance) * tolerance)
		}
		return t, width > tolerance+1
	}
	switch quiet, delayed := now.Sub(p.notFoundAt), now.Add(tolerance-l.Delay()); {
	case quiet > 0 && quiet <= min(w.tolerance, maxQuietPolls*l.Poll()) && !firstArrivalAfter(l, w.tolerance):
		return 0, false // every poll finds unbounded records; backdated ones need no lookup each time
	case age < 0:
		return lo.Add(max(tolerance, -age/futureDivisor) + 1), true
	case l.Delay() > 0 && delayed > lo:
		return min(delayed, now), age > tolerance
	}
	return now, age > tolerance
}

// firstArrivalAfter reports whether the log had been idle for that long at the first poll, and has grown at most
// once since. Nothing then suggests that the new records have current timestamps.
func firstArrivalAfter(l *history.Log, idle model.Millis) bool {
	began, end, _ := l.Ends().First()
	_, below := l.Times().Newest(model.Offset(end - 1))
	_, repeated := l.Ends().Every()
	return !repeated && began.Sub(below.Or(began)) > idle
}
