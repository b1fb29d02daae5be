package lookup

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/retention"
	"kafka-retention-exporter/predictor/internal/segments"
)

// tiered limits the lookups on a tiered partition, which may read remote storage. They are made only for lagging
// offsets, and a result may come several polls later.
type tiered struct {
	localStart model.Offset               // offsets below it exist in remote storage only
	oldestAt   model.Maybe[model.Offset]  // log start at which the oldest record was last looked up
	startTime  model.Maybe[model.Instant] // timestamp of a record at or below the log start
	results    int                        // since a group began to lag
}

// ObserveTiering must be called at every poll.
func (p *Planner) ObserveTiering(l *history.Log, localStart model.Read[model.Offset]) {
	if !l.Settings().Tiered {
		p.tiered = nil
		return
	}
	if p.tiered == nil {
		p.tiered = &tiered{}
	}
	p.tiered.localStart, _ = localStart.Get()
	if !slices.ContainsFunc(p.committed, func(o model.Offset) bool { return p.tiered.lags(l, o) }) {
		p.tiered.results = 0
	}
}

// Skipped reports whether o is on a tiered partition and arrived so recently that a healthy consumer may not have
// committed it yet. It gets no lookup and is forecast like the log end.
func Skipped(l *history.Log, o model.Offset) bool {
	if !l.Settings().Tiered {
		return false
	}
	now, _ := l.EndRead().At()
	after, seen := l.Ends().Before(int64(o) + 1)
	return seen && now.Sub(after) <= min(max(l.Settings().RetentionMs/lagDivisor, minLagPolls*l.Poll()), maxLagPolls*l.Poll())
}

// lags reports whether o is worth lookups. In the first polls, healthy groups too are at offsets of unknown age.
func (t *tiered) lags(l *history.Log, o model.Offset) bool {
	return o < l.End() && !Skipped(l, o) && (o < t.localStart || l.Ends().Span() >= minLagPolls*l.Poll())
}

// nextTiered returns first what a forecast needs, then what refines it.
func (p *Planner) nextTiered(l *history.Log, b *segments.Bases, now model.Instant) (model.Instant, bool) {
	lagging := slices.DeleteFunc(slices.Clone(p.committed), func(o model.Offset) bool { return !p.tiered.lags(l, o) })
	if len(lagging) == 0 {
		return 0, false
	}
	slices.Sort(lagging)
	var useful []model.Instant
	if first, ok := l.Times().FirstPoint(); (!ok || first.Offset > l.Start()) && p.tiered.oldestAt != model.Known(l.Start()) {
		if !ok || first.Offset > lagging[0] {
			return p.tiered.below(l, lagging[0], now), true
		}
		useful = append(useful, 0)
	}
	for _, o := range lagging {
		if t, ok := p.bisect(l, target{offset: o, tolerance: CoarseTolerance(l.Settings())}, now); ok {
			return t, true
		}
	}
	if t, ok := b.Pending().Get(); ok && slices.Max(b.Settled()) <= slices.Max(lagging) {
		useful = append(useful, t)
	}
	for w := range p.targets(l, b, lagging) {
		if t, ok := p.bisect(l, w, now); ok {
			useful = append(useful, t)
		}
	}
	if len(useful) == 0 {
		return 0, false
	}
	return useful[p.tiered.results%len(useful)], true
}

// below returns a lookup for when no record at or below o is known. 0 finds the oldest record, but on a busy log
// that one may be deleted every time before the result arrives.
func (t *tiered) below(l *history.Log, o model.Offset, now model.Instant) model.Instant {
	lo, ok := t.startTime.Get()
	if width := history.TimestampAtMost(l, o, now).Sub(lo); ok && width > CoarseTolerance(l.Settings()) {
		return lo.Add(width / bisectDivisor)
	}
	return 0
}

func (t *tiered) learn(l *history.Log, est *segments.Estimator, a model.TimeAnswer) {
	t.results++
	if a.At == 0 {
		t.oldestAt = model.Known(l.Start())
		l.Times().LearnOldest(a.Stamped)
		est.ObserveOldest(l)
		return
	}
	// "No such record" holds only for the records that existed when the request was sent.
	end := l.End()
	if then, _, grown := l.Ends().Around(int64(l.Ends().At(a.Asked))); grown {
		end = model.Offset(then)
	}
	l.Times().Learn(a, end)
}

// Awaits reports whether o is on a tiered partition and its timestamp is uncertain by more than half of the time
// that is certainly left.
func (p *Planner) Awaits(l *history.Log, o model.Offset, now model.Instant) bool {
	if p.tiered == nil || o >= l.End() {
		return false
	}
	at, _ := l.Times().Newest(o)
	lo, ok := at.Get()
	allowed := max(CoarseTolerance(l.Settings()), retention.Expiry(lo, l.Settings().RetentionMs).Sub(now)/2)
	return !ok || p.tiered.results < enoughLookups && history.TimestampAtMost(l, o, now).Sub(lo) > allowed
}
