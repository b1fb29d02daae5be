package traffic

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
)

// period is a span of time, with the bytes that were appended in it.
type period struct{ ms, bytes float32 }

func periodOf(took model.Millis, bytes float64) period {
	return period{float32(took), float32(max(0, bytes))}
}

func (p period) plus(other period) period { return period{p.ms + other.ms, p.bytes + other.bytes} }

// rate returns the bytes per millisecond, or 0 for an empty period.
func (p period) rate() float64 {
	if p.ms <= 0 {
		return 0
	}
	return float64(p.bytes / p.ms)
}

// recent says how long the latest bytes of a log took to arrive. Its rates are means over a number of bytes, not over a
// time, so that all pulses and pauses of a producer add up.
//
// Such a mean would take hours to show that a surge has ended. So recent also follows the present lull, which is the time
// since the traffic was last as fast as that mean. A lull that is too long for a pause ends the surge.
type recent struct {
	// periods are adjacent, and the last one ends at the latest size read. Older ones hold more bytes.
	periods []period
	lull    period
	// longestPause is the longest recent lull after which the traffic was as fast as before, in milliseconds.
	longestPause float32

	// The last period ends at the time until, when total bytes had been appended. After a restart that total is unknown,
	// and the log end offset of the checkpoint, end, takes its place.
	until model.Instant
	end   model.Offset
	total model.Maybe[int64]
	// final is set once the periods hold traffic that the log no longer shows, so that they must not be built again.
	final    bool
	logStart model.Offset // This was the log start offset when the periods were built.
}

// update adds the log's latest size read. limit is retention.bytes. With rebuild, it starts again from the log's
// timestamps, unless that would lose traffic.
func (r *recent) update(l *history.Log, limit float64, rebuild bool) {
	total, at, _ := l.AppendedBytes().Last()
	r.final = r.final || len(r.periods) > 0 && l.Start() > r.logStart
	if rebuild && !r.final {
		*r = recentOf(l, limit)
		r.logStart = l.Start()
	} else {
		sinceEnd, _ := l.BytesFrom(r.end)
		appended := total - r.total.Or(total-int64(sinceEnd))
		p := periodOf(at.Sub(r.until), float64(appended))
		if r.awaitsCatchUp(p, l.Poll(), limit) {
			return
		}
		r.add(p, limit)
	}
	r.until, r.total = at, model.Known(total)
}

// awaitsCatchUp reports whether p looks like an outage of the broker, after which producers have yet to send what they
// held back. Those bytes belong to p. A window that began with them would take them for a surge.
func (r *recent) awaitsCatchUp(p period, poll model.Millis, limit float64) bool {
	missedPolls := float32(outagePolls*poll) < p.ms && p.ms < float32(minPause)
	return missedPolls && p.rate() < caughtUpShare*r.presentRate(limit)
}

// presentRate returns the bytes per millisecond that the traffic has kept for presentShare of the limit.
func (r *recent) presentRate(limit float64) float64 {
	return r.fastestWindow(presentShare*limit, period{}).rate()
}

// datedPeriods calls add with the periods before the first size read, oldest first, as record timestamps show them.
func datedPeriods(l *history.Log, add func(period)) {
	firstReadAt, firstTotal, _ := l.AppendedBytes().First()
	oldest, dated := history.OldestDated(l, firstReadAt)
	end := model.Offset(l.HighWatermarks().At(firstReadAt))
	fromTotal, sized := l.Bytes().At(oldest.Offset)
	if !dated || !sized {
		return
	}
	from := oldest.Timestamp
	for i := range model.Offset(datedPieces) {
		offset := oldest.Offset + (end-oldest.Offset)*i/datedPieces
		at, _ := l.Times().Estimate(offset, end, firstReadAt)
		total, _ := l.Bytes().At(offset)
		if from < at && at < firstReadAt {
			add(periodOf(at.Sub(from), float64(total-fromTotal)))
			from, fromTotal = at, total
		}
	}
	add(periodOf(firstReadAt.Sub(from), float64(firstTotal)-float64(fromTotal)))
}

// recentOf returns what record timestamps and the size reads so far show. limit is retention.bytes.
func recentOf(l *history.Log, limit float64) (r recent) {
	add := func(p period) { r.add(p, limit) }
	datedPeriods(l, add)
	volume := l.AppendedBytes()
	_, end, _ := volume.Last()
	for from, _, _ := volume.First(); from < end; from = from.Add(l.Poll()) {
		to := min(from.Add(l.Poll()), end)
		add(periodOf(to.Sub(from), volume.At(to)-volume.At(from)))
	}
	return r
}

// add appends the period up to a new size read. limit is retention.bytes.
func (r *recent) add(p period, limit float64) {
	if p.ms <= 0 {
		return
	}
	r.periods = append(r.periods, p)
	r.merge(limit)
	present := r.presentRate(limit)
	if shallow := r.lull.rate() >= present/surgeFactor; shallow && p.rate() < r.lull.rate()/surgeFactor {
		r.lull = period{} // The surge was only a little below its mean until now, so the lull begins here.
	}
	if p.rate() < present {
		r.lull = r.lull.plus(p)
		return
	}
	r.longestPause = max(r.longestPause, r.lull.ms)
	r.lull = period{}
	// A pause in which that much would have arrived is none between two pulses. It lay between two different surges.
	if float64(r.longestPause)*present > presentShare*limit {
		r.longestPause = 0
	}
}

// merge joins neighbouring periods that are small for their age, and drops those that no forecast reaches back to.
func (r *recent) merge(limit float64) {
	var newer float64 // These are the bytes after the two periods.
	for i := len(r.periods) - 1; i > 0; i-- {
		joined := r.periods[i-1].plus(r.periods[i])
		if float64(joined.bytes) <= max(newer, finestShare*limit)/periodsPerAge {
			r.periods[i-1] = joined
			r.periods = slices.Delete(r.periods, i, i+1)
			continue
		}
		newer += float64(r.periods[i].bytes)
		if newer > keptLimits*limit {
			r.periods = slices.Delete(r.periods, 0, i)
			return
		}
	}
}

// windows yields the periods that end at the latest size read, the shortest first.
func (r *recent) windows(yield func(period) bool) {
	var window period
	for _, p := range slices.Backward(r.periods) {
		window = window.plus(p)
		if !yield(window) {
			return
		}
	}
}

// fastestWindow returns the window with the highest rate among those with at least that many bytes, or the zero value.
// If ended is not empty, it stands in for every longer window that is faster.
func (r *recent) fastestWindow(bytes float64, ended period) (fastest period) {
	for window := range r.windows {
		if float64(window.bytes) < bytes {
			continue
		}
		if ended.ms > 0 && window.ms > ended.ms && window.rate() > ended.rate() {
			window = ended
		}
		if window.rate() >= fastest.rate() {
			fastest = window
		}
	}
	return fastest
}

// endedLull returns the present lull if it is too long for a pause, and otherwise the zero value.
func (r *recent) endedLull() period {
	if r.lull.ms > max(float32(minPause), pauseFactor*r.longestPause) {
		return r.lull
	}
	return period{}
}

// above returns the window in which the most bytes have arrived beyond a rate. It begins when the traffic rose above it.
func (r *recent) above(perMs float64) (best period) {
	surplus := func(p period) float64 { return float64(p.bytes) - perMs*float64(p.ms) }
	for window := range r.windows {
		if surplus(window) > surplus(best) {
			best = window
		}
	}
	return best
}

// usualRate returns the mean rate of all periods. If they end in a surge, it returns the mean of those before the surge.
func (r *recent) usualRate() (perMs float64, ok bool) {
	var all period
	for window := range r.windows {
		all = window
	}
	rise := r.above(all.rate())
	before := period{all.ms - rise.ms, all.bytes - rise.bytes}
	riseLasts := r.endedLull() == period{}
	if riseLasts && before.ms > 0 && rise.rate() > surgeFactor*before.rate() {
		return before.rate(), true
	}
	return all.rate(), all.ms > 0
}
