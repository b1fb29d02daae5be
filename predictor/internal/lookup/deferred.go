package lookup

import (
	"slices"

	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/retention"
	"kafka-retention-exporter/predictor/internal/segments"
)

// Most lookups map a log's past: its segments and its traffic. Under retention.ms alone, a group far from a loss
// needs neither. Its floor and used ratio follow from the timestamps at its offset and at the log end.

// NextUrgent is like Next, but defers the lookups that map the log unless records are at risk. mapNow overrides that.
func (p *Planner) NextUrgent(l *history.Log, b *segments.Bases, now model.Instant, round int, mapNow bool) (model.Instant, bool) {
	if set := l.Settings(); !mapNow && !set.Tiered && !retention.Sized(set) && !p.behind(l, riskCutoff(l, now), now) {
		if !p.hasNext(l, b, now) {
			p.catchUpLeft = 0
			return 0, false
		}
		p.catchUpLeft = catchUpLookups
		return p.essential(l, b, now, round)
	}
	t, ok := p.Next(l, b, now, round)
	if !ok {
		p.catchUpLeft = 0
		return 0, false
	}
	if first, undated := p.undated(l, now); undated {
		t = first
	}
	p.catchUpLeft = max(0, p.catchUpLeft-1)
	return t, true
}

// Rests is a quick test that NextUrgent has no lookup and changes nothing: no group lags, and one record dates all
// committed offsets and the log end.
func (p *Planner) Rests(l *history.Log, b *segments.Bases, now model.Instant) bool {
	set := l.Settings()
	if !retention.Timed(set) || retention.Sized(set) || set.Tiered {
		return false
	}
	first := l.End() - 1
	slowest, unread := p.slowest(l)
	if unread {
		first = slowest
	}
	at, below := l.Times().Newest(first)
	newest, endBelow := l.Times().Newest(l.End() - 1)
	oldest, dated := at.Get()
	if !dated || newest.Or(0) > now || max(below.Or(0), endBelow.Or(now)).Sub(oldest) > FineTolerance(set) || unread && oldest <= lagCutoff(l, now) {
		return false
	}
	_, due := secondBase(l, b, now)
	return !due && (p.waits() || !p.Deferred() && !p.hasNext(l, b, now))
}

// hasNext reports whether Next has a lookup on a log that is not tiered. It is quick if the log is unmapped.
func (p *Planner) hasNext(l *history.Log, b *segments.Bases, now model.Instant) bool {
	_, gaps := nextGridPoint(l)
	return p.plans(l) && (gaps || len(p.candidates(l, b, now)) > 0)
}

// Tolerance returns how precisely the timestamp at a committed offset is looked up.
func (p *Planner) Tolerance(l *history.Log, o model.Offset, now model.Instant) model.Millis {
	if p.Deferred() && olderThan(l, o, lagCutoff(l, now), now) && !mayWarn(l, o, now) {
		return CoarseTolerance(l.Settings())
	}
	return FineTolerance(l.Settings())
}

// mayWarn reports whether the timestamp at o may lie on either side of the default threshold of the used ratio.
func mayWarn(l *history.Log, o model.Offset, now model.Instant) bool {
	at, below := l.Times().Newest(o)
	cutoff := now.Add(-retention.Fraction(l.Settings().RetentionMs, threshold.WarnUsed))
	return at.Or(now) < cutoff.Add(l.Poll()) && cutoff < below.Or(now) // the report follows within a poll
}

// Deferred reports whether the log is mapped less well than it would be without deferral.
func (p *Planner) Deferred() bool { return p.catchUpLeft > 0 }

// waits reports whether the log is deferred and has not begun to catch up.
func (p *Planner) waits() bool { return p.catchUpLeft == catchUpLookups }

// CatchesUp reports whether a forecast now waits for lookups that were deferred: a group has jumped, or records have
// come to be at risk.
func (p *Planner) CatchesUp(l *history.Log, b *segments.Bases, now model.Instant) bool {
	if !p.Deferred() || p.waits() {
		_, undated := p.undated(l, now)
		return undated || p.waits() && p.behind(l, riskCutoff(l, now), now)
	}
	if retention.Sized(l.Settings()) || b.Pending().IsKnown() {
		return true
	}
	for w := range p.targets(l, b, p.committed) {
		if _, useful := p.bisect(l, target{w.offset, mappedTolerance(l), w.kind}, now); useful {
			return true
		}
	}
	return false
}

// mappedTolerance returns how precisely a mapped log dates any offset.
func mappedTolerance(l *history.Log) model.Millis {
	return max(CoarseTolerance(l.Settings()), minGapPolls*l.Poll())
}

// undated returns a lookup for the lowest committed offset that has no used ratio because the log is not mapped, or
// else for one whose used ratio is too rough to decide a warning.
func (p *Planner) undated(l *history.Log, now model.Instant) (t model.Instant, ok bool) {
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
			t, ok, lowest = at, true, o
		}
	}
	for _, o := range p.committed {
		if !ok && o < l.End() && mayWarn(l, o, now) {
			t, ok = p.bisect(l, target{o, FineTolerance(set), nextUnread}, now)
		}
	}
	return t, ok
}

// Urgency estimates the share of retention that the slowest group has used, and whether that is a lag. It needs only
// the oldest record.
func (p *Planner) Urgency(l *history.Log, now model.Instant) (used float64, lags bool) {
	o, unread := p.slowest(l)
	if !unread {
		return 0, false
	}
	if at, ok := l.Times().Estimate(o, l.End(), now); ok && retention.Timed(l.Settings()) {
		used = float64(now.Sub(at)) / float64(max(1, l.Settings().RetentionMs))
	}
	if limit, sized := l.Settings().SizeLimit(); sized {
		used = max(used, float64(model.MaybeOf(l.BytesFrom(o)).Or(0))/float64(max(1, limit)))
	}
	return used, used >= lagUsed
}

func (p *Planner) slowest(l *history.Log) (o model.Offset, unread bool) {
	if len(p.committed) == 0 {
		return 0, false
	}
	o = slices.Min(p.committed)
	return o, o < l.End()
}

// lagCutoff returns the timestamp before which an unread record lags.
func lagCutoff(l *history.Log, now model.Instant) model.Instant {
	return now.Add(-retention.Fraction(l.Settings().RetentionMs, lagUsed))
}

// riskCutoff returns the timestamp before which an unread record is at risk: its floor is within the default warning
// horizon or the longest page horizon, or will be by the time that the log is mapped.
func riskCutoff(l *history.Log, now model.Instant) model.Instant {
	set := l.Settings()
	age := set.RetentionMs
	horizon := max(min(model.MillisOf(threshold.WarnHorizon), age/threshold.WarnDivisor), age/threshold.PageDivisor)
	return min(lagCutoff(l, now), now.Add(horizon+CoarseTolerance(set)+warmupPolls*l.Poll()-age))
}

// Lags reports whether the slowest group is known to be behind lagCutoff.
func (p *Planner) Lags(l *history.Log, now model.Instant) bool {
	return p.behind(l, lagCutoff(l, now), now)
}

func (p *Planner) behind(l *history.Log, cutoff, now model.Instant) bool {
	o, unread := p.slowest(l)
	return unread && retention.Timed(l.Settings()) && olderThan(l, o, cutoff, now)
}

// olderThan reports whether the timestamp at o is known to precede cutoff, or o cannot be dated.
func olderThan(l *history.Log, o model.Offset, cutoff, now model.Instant) bool {
	at, below := l.Times().Newest(o)
	return !at.IsKnown() || below.Or(now) <= cutoff
}

// essential returns a lookup that dates a committed offset or the log end, or else one for secondBase. The slowest
// group goes first as long as it may lag. Once it does, the log end too needs only a rough timestamp.
func (p *Planner) essential(l *history.Log, b *segments.Bases, now model.Instant, round int) (model.Instant, bool) {
	if !retention.Timed(l.Settings()) {
		return 0, false
	}
	lags := p.Lags(l, now)
	if lags {
		if t, undated := p.undated(l, now); undated {
			return t, true
		}
	}
	slowest, _ := p.slowest(l)
	var useful []model.Instant
	for w := range p.targets(l, b, p.committed) {
		switch {
		case w.kind == segmentEnd:
			continue
		case w.kind == nextUnread:
			w.tolerance = p.Tolerance(l, w.offset, now)
		case lags:
			w.tolerance = max(w.tolerance, CoarseTolerance(l.Settings()))
		}
		t, ok := p.bisect(l, w, now)
		if !ok {
			continue
		}
		t = recent(l, w, now).Or(t)
		if at, _ := l.Times().Newest(w.offset); w.offset == slowest && at.Or(now) < lagCutoff(l, now) {
			return t, true
		}
		useful = append(useful, t)
	}
	if len(useful) == 0 {
		return secondBase(l, b, now)
	}
	return useful[round%len(useful)], true
}

// secondBase returns the lookup that finds the end of the oldest segment, once its first record has expired. Without
// it, any DeleteRecords would be taken for retention, and the new log start for a segment base.
func secondBase(l *history.Log, b *segments.Bases, now model.Instant) (model.Instant, bool) {
	t, pending := b.Pending().Get()
	if !pending || len(b.Settled()) != 1 {
		return 0, false
	}
	oldest, dated := l.Times().FirstPoint()
	return t, dated && retention.Expiry(oldest.Stamp, l.Settings().RetentionMs) <= now
}

// recent returns a lookup that assumes that a target has just been written, unless that is ruled out. On a busy log
// one such record dates the log end and every group that keeps up, and the newer it is, the longer. So the first try
// is just before the target arrived, and the second half a tolerance ago.
func recent(l *history.Log, w target, now model.Instant) model.Maybe[model.Instant] {
	at, below := l.Times().Newest(w.offset)
	t := now.Add(-w.tolerance / 2)
	if !below.IsKnown() {
		t = max(t, min(model.MaybeOf(l.Ends().Before(int64(w.offset)+1)).Or(now), now.Add(-l.Poll()/2)))
	}
	return model.MaybeOf(t, l.Delay() == 0 && at.Or(now) < t && t < below.Or(now) && !postdated(l))
}

// postdated reports whether the newest known record arrived before its timestamp. Such a log has a record with the
// current time, far from its end.
func postdated(l *history.Log) bool {
	head, dated := l.Times().Head()
	arrived, seen := l.Ends().Passed(int64(head.Offset) + 1)
	if first, end, _ := l.Ends().First(); int64(head.Offset) < end {
		arrived, seen = first, true
	}
	return dated && seen && head.Stamp > arrived.Add(l.Poll())
}
