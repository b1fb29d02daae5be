package sim

import (
	"sort"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
)

// byteForecast estimates when a number of additional bytes will have been produced.
type byteForecast func(model.Bytes) model.Instant

// byteForecast returns the exporter's traffic forecast, in the broker's time, for use by the oracle. With a worse
// forecast, the oracle could be less accurate than the exporter. Where the exporter has none, recent traffic decides.
func (w *world) byteForecast(e *exporter) byteForecast {
	return func(amount model.Bytes) model.Instant {
		if amount <= 0 {
			return w.now
		}
		if at, ok := e.pred.Comes(key, amount, e.clock(w)); ok {
			if at == model.Forever {
				return at
			}
			return max(w.now, at.Add(-e.Skew))
		}
		return w.records.estimateArrival(w.now, amount)
	}
}

// within returns how many bytes are expected during the span after now. The result is capped at most.
func (c byteForecast) within(now model.Instant, span model.Millis, most model.Bytes) model.Bytes {
	return model.Bytes(sort.Search(int(most), func(n int) bool { return c(model.Bytes(n)+1).Sub(now) > span }))
}

// oracle forecasts from the leader's true segments, the true times of retention checks and a batch
// job's past runs. It takes the consumption rate and future traffic from the exporter's forecast,
// so it has no knowledge of the future.
func (w *world) oracle(predicted forecast.Pair, c byteForecast) forecast.Pair {
	out := forecast.Pair{
		Key: predicted.Key, State: predicted.State, Position: predicted.Position,
		IfStopped: logs.Deletion{Floor: predicted.IfStopped.Floor},
	}
	committed, ok := predicted.Position.Committed().Get()
	if !ok || committed < w.log.Start() {
		out.AtItsRate.At, out.IfStopped.At = predicted.AtItsRate.At, predicted.Stopped()
		return out
	}
	due := w.deletions(c)
	out.IfStopped.At = model.Known(due.of(committed))
	if floor, ok := w.floor(committed); ok {
		out.IfStopped.Floor = model.Known(floor)
	}
	if !predicted.AtItsRate.At.IsKnown() {
		return out
	}
	out.AtItsRate.At = model.Known(model.Forever)
	if next, ok := w.group.nextRun(w.now); ok && next < due.of(committed) {
		return out
	}
	if state, _ := predicted.State.Get(); state != forecast.CaughtUp {
		perSecond, _ := predicted.Pace.Rate.Get()
		out.AtItsRate.At = model.Known(due.overtake(w.now, committed, perSecond/1000, w.log.End(), w.rate()))
	}
	return out
}

// floor returns the oracle's lower bound on the deletion of the committed offset. That is when the largest timestamp
// up to the end of the offset's segment expires, less the clock tolerance. ok is false without retention.ms or lag,
// and under retention.bytes or compaction.
func (w *world) floor(committed model.Offset) (at model.Instant, ok bool) {
	s := w.log.Settings()
	age, timed := s.TimeLimit()
	_, sized := s.SizeLimit()
	onlyTimeDeletes := timed && !sized && !s.Policy.Compacts()
	if !onlyTimeDeletes || committed >= w.log.End() {
		return 0, false
	}
	newest := model.Instant(0)
	for i, segment := range w.log.Segments() {
		newest = max(newest, segment.LargestTimestamp())
		if model.Upper(w.log.Segments(), i, w.log.End()) > committed {
			break
		}
	}
	return newest.Add(age).Add(1).Add(-clockTolerance), true
}

// deletions holds the expected deletion of each segment, oldest first.
type deletions []deletion

// deletion is the expected deletion of one segment.
type deletion struct {
	upper model.Offset // The log start offset after the deletion.
	at    model.Instant
}

// rate returns the records produced per millisecond over the last retention, or 0 if the log is
// idle.
func (w *world) rate() float64 {
	end := w.log.End()
	span := w.plan.Retention
	if w.records.idle(w.now) > max(10*w.plan.Producer.Every, 3*w.plan.Exporter.Poll) {
		return 0
	}
	first := w.records.firstSince(w.now.Add(-span), w.log.Start())
	if !first.Found {
		return 0
	}
	return float64(end-first.Offset) / float64(max(1, w.now.Sub(max(first.Timestamp, w.now.Add(-span)))))
}

// deletions returns when each of the leader's true segments will be deleted, given the traffic forecast c.
func (w *world) deletions(c byteForecast) deletions {
	segments, s := w.log.Segments(), w.log.Settings()
	if s.Policy.Compacts() {
		segments = w.cleaner.view(segments)
	}
	age, timed := s.TimeLimit()
	limit, sized := s.SizeLimit()
	rate := w.rate()
	out := make(deletions, 0, len(segments))
	bytesAfter := w.log.Size()
	due := w.now
	for i := range segments {
		bytesAfter -= segments[i].Size
		upper := model.Upper(segments, i, w.log.End())
		newest := segments[i].LargestTimestamp()
		missing := limit - bytesAfter // retention.bytes deletes the segment once this many more bytes have arrived.
		if i == len(segments)-1 && rate > 0 {
			// The active segment goes on growing until it rolls.
			rolls := w.rollTime(segments[i], c)
			newest = max(newest, rolls)
			upper += model.Offset(rate * float64(rolls.Sub(w.now)))
			if sized {
				missing += c.within(w.now, rolls.Sub(w.now), s.SegmentBytes-segments[i].Size)
			}
		}
		at := model.Forever
		if timed {
			at = newest.Add(age).Add(1)
		}
		if sized {
			at = min(at, c(missing))
		}
		due = max(at, due) // No segment is deleted before an older one.
		out = append(out, deletion{upper, w.checkAfter(due)})
	}
	return out
}

// rollTime estimates when the active segment rolls.
func (w *world) rollTime(active model.Segment, c byteForecast) model.Instant {
	s := w.log.Settings()
	at := c(s.SegmentBytes - active.Size)
	if first, ok := w.records.timestampOf(active.Base).Get(); ok {
		at = min(at, max(w.now, first.Add(s.SegmentMs)))
	}
	return at
}

// checkAfter returns the first retention check at or after t.
func (w *world) checkAfter(t model.Instant) model.Instant {
	next, every := w.nextCheck[w.leader], w.checkInterval()
	if t == model.Forever || t <= next {
		return max(t, next)
	}
	return next.Add((t.Sub(next) + every - 1) / every * every)
}

// of returns when the log start passes an offset. For an offset beyond the last segment, it returns when that segment
// is deleted.
func (d deletions) of(o model.Offset) model.Instant {
	for _, x := range d {
		if x.upper > o {
			return x.at
		}
	}
	if len(d) == 0 {
		return model.Forever
	}
	return d[len(d)-1].at
}

// overtake returns the time of the first deletion of records that the group has not read, or Forever. The group reads
// perMs records a millisecond from committed on, and the log grows by rate records a millisecond from end on. Beyond
// the last segment, the log start is taken to advance steadily at that rate too.
func (d deletions) overtake(now model.Instant, committed model.Offset, perMs float64, end model.Offset, rate float64) model.Instant {
	if committed >= end && perMs >= rate {
		return model.Forever
	}
	reach := func(t model.Instant) float64 { return float64(committed) + perMs*float64(t.Sub(now)) }
	for _, x := range d {
		if x.at == model.Forever {
			return model.Forever
		}
		if reach(x.at) < float64(x.upper) && reach(x.at) < float64(end)+rate*float64(x.at.Sub(now)) {
			return x.at
		}
	}
	if len(d) == 0 || rate <= perMs {
		return model.Forever
	}
	tail := d[len(d)-1]
	ahead := reach(tail.at) - float64(tail.upper)
	return tail.at.Add(model.Millis(min(ahead/(rate-perMs), 1e15)))
}
