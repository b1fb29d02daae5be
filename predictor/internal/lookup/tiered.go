package lookup

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/retention"
	"kafka-retention-exporter/predictor/internal/segments"
)

// tiered limits the lookups on a tiered partition, where a lookup may read remote storage and its result may come
// several polls later. Lookups are made only while a committed offset lags. The count of their results starts again
// from 0 at each poll in which no offset lags. The whole state is dropped if the log is truncated or tiering is
// turned off.
type tiered struct {
	localStart model.Offset               // The offsets below the local log start exist only in remote storage.
	oldestAt   model.Maybe[model.Offset]  // This was the log start offset when the oldest record was last looked up.
	startTime  model.Maybe[model.Instant] // This is the timestamp of a record at or below the log start offset.
	results    int                        // This many lookup results have arrived since a group began to lag.
}

// ObserveTiering records whether the log is tiered, and its local log start offset. It must be called at every poll.
func (p *Planner) ObserveTiering(l *history.Log, localStart model.Read[model.Offset]) {
	if !l.Settings().Tiered {
		p.tiered = nil
		return
	}
	if p.tiered == nil {
		p.tiered = &tiered{}
	}
	p.tiered.localStart, _ = localStart.Get()
	// results counts the lookup results since a group began to lag, so it restarts when no group lags.
	if !slices.ContainsFunc(p.committed, func(o model.Offset) bool { return p.tiered.lags(l, o) }) {
		p.tiered.results = 0
	}
}

// SkippedAsRecent reports whether offset o is on a tiered partition and arrived so recently that a healthy consumer may
// not have committed it yet. Such an offset gets no lookup, and is forecast like the log end.
func SkippedAsRecent(l *history.Log, o model.Offset) bool {
	if !l.Settings().Tiered {
		return false
	}
	now, _ := l.EndRead().At()
	after, seen := l.HighWatermarks().Before(int64(o) + 1)
	grace := max(l.Settings().RetentionMs/lagDivisor, minLagPolls*l.Poll())
	grace = min(grace, maxLagPolls*l.Poll())
	return seen && now.Sub(after) <= grace
}

// lags reports whether the committed offset o is far enough behind to be worth timestamp lookups on a tiered log.
// During the first minLagPolls polls it is not yet known how recently an offset arrived. An offset then counts only if
// it is below the local log start, and so has already left the broker's disk.
func (t *tiered) lags(l *history.Log, o model.Offset) bool {
	if o >= l.End() || SkippedAsRecent(l, o) {
		return false
	}
	return o < t.localStart || l.HighWatermarks().Span() >= minLagPolls*l.Poll()
}

// nextTiered returns the next timestamp to look up on a tiered partition. The lookups without which a lagging group has
// no forecast come first. The lookups that only make a forecast more precise then take turns.
func (p *Planner) nextTiered(l *history.Log, b *segments.Bases, now model.Instant) (model.Instant, bool) {
	lagging := slices.DeleteFunc(slices.Clone(p.committed), func(o model.Offset) bool { return !p.tiered.lags(l, o) })
	if len(lagging) == 0 {
		return 0, false
	}
	slices.Sort(lagging)
	var useful []model.Instant
	first, dated := l.Times().FirstPoint()
	oldestUnknown := !dated || first.Offset > l.Start()
	// oldestAt is what the log start offset was when the oldest record was last looked up.
	oldestLookedUp := p.tiered.oldestAt == model.Known(l.Start())
	if oldestUnknown && !oldestLookedUp {
		if !dated || first.Offset > lagging[0] {
			return p.tiered.guessLowerBound(l, lagging[0], now), true
		}
		useful = append(useful, oldestRecord)
	}
	for _, o := range lagging {
		if t, ok := p.bisect(l, target{offset: o, tolerance: CoarseTolerance(l.Settings())}, now); ok {
			return t, true
		}
	}
	// Pending is the lookup that finds the next segment boundary, and Settled lists the boundaries found so far. No
	// more are needed once one lies above the highest lagging offset.
	if t, ok := b.Pending().Get(); ok && slices.Max(b.Settled()) <= slices.Max(lagging) {
		useful = append(useful, t)
	}
	for goal := range p.targets(l, b, lagging) {
		if t, ok := p.bisect(l, goal, now); ok {
			useful = append(useful, t)
		}
	}
	if len(useful) == 0 {
		return 0, false
	}
	return useful[p.tiered.results%len(useful)], true
}

// oldestRecord is the timestamp whose lookup returns the oldest record of a log.
const oldestRecord model.Instant = 0

// guessLowerBound returns a timestamp whose lookup should find a record at or below offset o, for when no such record
// is known. If possible it returns a time somewhat later than that of the log start. Otherwise it asks for the oldest
// record, which is the worse choice: on a busy log, that record may always be deleted before the result arrives.
func (t *tiered) guessLowerBound(l *history.Log, o model.Offset, now model.Instant) model.Instant {
	startTime, ok := t.startTime.Get()
	if width := history.TimestampAtMost(l, o, now).Sub(startTime); ok && width > CoarseTolerance(l.Settings()) {
		return startTime.Add(width / bisectDivisor)
	}
	return oldestRecord
}

// learn adds the result of a timestamp lookup on a tiered log to the log's known timestamps. The result may be several
// polls old. a.At is the timestamp that was looked up, and a.Asked is when the request was sent.
func (t *tiered) learn(l *history.Log, est *segments.Estimator, a model.LookupResult) {
	t.results++
	if a.At == oldestRecord {
		t.oldestAt = model.Known(l.Start())
		l.Times().LearnOldest(a.OffsetAndTimestamp)
		est.ObserveOldest(l)
		return
	}
	// A lookup that found no record says nothing about records appended after the request was sent. So if the log has
	// grown since, end is set back to the last high watermark that was polled before the request.
	end := l.End()
	interpolatedEnd := int64(l.HighWatermarks().At(a.Asked))
	if endBeforeRequest, _, grown := l.HighWatermarks().Around(interpolatedEnd); grown {
		end = model.Offset(endBeforeRequest)
	}
	l.Times().Learn(a, end)
}

// Awaits reports whether the forecast for offset o on a tiered partition must wait for timestamp lookups. It must if
// the timestamp at o has no lower bound yet. Until enoughLookups results have arrived, it must also wait while the
// bounds on that timestamp are further apart than both CoarseTolerance and half the least time left until o expires.
func (p *Planner) Awaits(l *history.Log, o model.Offset, now model.Instant) bool {
	if p.tiered == nil || o >= l.End() {
		return false
	}
	atLeast, _ := l.Times().Newest(o) // This is a lower bound on the largest timestamp up to o.
	lo, dated := atLeast.Get()
	if !dated {
		return true
	}
	if p.tiered.results >= enoughLookups {
		return false
	}
	uncertainty := history.TimestampAtMost(l, o, now).Sub(lo)
	timeLeft := retention.Expiry(lo, l.Settings().RetentionMs).Sub(now)
	return uncertainty > max(CoarseTolerance(l.Settings()), timeLeft/2)
}
