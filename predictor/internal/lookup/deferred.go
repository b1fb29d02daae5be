package lookup

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/retention"
	"kafka-retention-exporter/predictor/internal/segments"
)

// Most lookups map a log's past: its segments and its traffic. Under retention.ms alone, a group near the log end
// needs neither. Its floor and used ratio follow from the timestamps at its offset and at the log end.

// NextUrgent is like Next, but defers the lookups that map the log unless records are at risk. atRisk adds what the
// committed offsets do not show.
func (p *Planner) NextUrgent(l *history.Log, b *segments.Bases, now model.Instant, round int, atRisk bool) (model.Instant, bool) {
	t, ok := p.Next(l, b, now, round)
	set := l.Settings()
	switch {
	case !ok:
		p.catchUpLeft = 0
	case atRisk || set.Tiered || retention.Sized(set) || p.lags(l, now):
		if first, undated := p.undated(l, now); undated {
			t = first
		}
		p.catchUpLeft = max(0, p.catchUpLeft-1)
	default:
		p.catchUpLeft = catchUpLookups
		return p.essential(l, b, now, round)
	}
	return t, ok
}

// Deferred reports whether the log is mapped less well than it would be without deferral.
func (p *Planner) Deferred() bool { return p.catchUpLeft > 0 }

// CatchesUp reports whether a forecast now waits for lookups that were deferred: a group has jumped, or records have
// come to be at risk.
func (p *Planner) CatchesUp(l *history.Log, b *segments.Bases, now model.Instant) bool {
	if atRisk := 0 < p.catchUpLeft && p.catchUpLeft < catchUpLookups; !atRisk {
		_, undated := p.undated(l, now)
		return undated
	}
	return retention.Sized(l.Settings()) || b.Pending().IsKnown() || slices.ContainsFunc(p.targets(l, b, p.committed), func(w target) bool {
		_, useful := p.bisect(l, target{w.offset, mappedTolerance(l), w.kind}, now)
		return useful
	})
}

// mappedTolerance returns how precisely a mapped log dates any offset.
func mappedTolerance(l *history.Log) model.Millis {
	return max(CoarseTolerance(l.Settings()), minGapPolls*l.Poll())
}

// undated returns a lookup for the lowest committed offset that has no used ratio because the log is not mapped.
func (p *Planner) undated(l *history.Log, now model.Instant) (t model.Instant, ok bool) {
	if !p.Deferred() || !retention.Timed(l.Settings()) || l.Settings().Tiered {
		return 0, false
	}
	lowest, tolerance := l.End(), mappedTolerance(l)
	for _, o := range p.committed {
		if at, useful := p.bisect(l, target{o, tolerance, nextUnread}, now); useful && o < lowest {
			t, ok, lowest = at, true, o
		}
	}
	return t, ok
}

// Urgency estimates the share of retention that the slowest group has used. It needs only the oldest record.
func (p *Planner) Urgency(l *history.Log, now model.Instant) (used float64) {
	o, unread := p.slowest(l)
	if !unread {
		return 0
	}
	if at, ok := l.Times().Estimate(o, l.End(), now); ok && retention.Timed(l.Settings()) {
		used = float64(now.Sub(at)) / float64(max(1, l.Settings().RetentionMs))
	}
	if n, ok := l.BytesFrom(o); ok && retention.Sized(l.Settings()) {
		used = max(used, float64(n)/float64(max(1, l.Settings().RetentionBytes)))
	}
	return used
}

func (p *Planner) slowest(l *history.Log) (o model.Offset, unread bool) {
	if len(p.committed) == 0 {
		return 0, false
	}
	o = slices.Min(p.committed)
	return o, o < l.End()
}

// lagCutoff returns the timestamp before which an unread record is at risk.
func lagCutoff(l *history.Log, now model.Instant) model.Instant {
	return now.Add(-retention.Fraction(l.Settings().RetentionMs, atRiskUsed))
}

// lags reports whether the slowest group is known to be behind lagCutoff, or is at an offset that cannot be dated.
func (p *Planner) lags(l *history.Log, now model.Instant) bool {
	o, unread := p.slowest(l)
	at, below := l.Times().Newest(o)
	return unread && retention.Timed(l.Settings()) && (!at.IsKnown() || below.Or(now) <= lagCutoff(l, now))
}

// essential returns a lookup that dates a committed offset or the log end, or else one for secondBase. The slowest
// group goes first as long as it may lag.
func (p *Planner) essential(l *history.Log, b *segments.Bases, now model.Instant, round int) (model.Instant, bool) {
	if !retention.Timed(l.Settings()) {
		return 0, false
	}
	slowest, _ := p.slowest(l)
	var useful []model.Instant
	for _, w := range p.targets(l, b, p.committed) {
		t, ok := p.bisect(l, w, now)
		if !ok || w.kind == segmentEnd {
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
	oldest, dated := l.Times().FirstPoint()
	return t, pending && len(b.Settled()) == 1 && dated && retention.Expiry(oldest.Stamp, l.Settings().RetentionMs) <= now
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
