package predictor

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/consumer"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/logstate"
	"kafka-retention-exporter/predictor/internal/lookup"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

func perSecond(perMs float64, ok bool) model.Maybe[float64] { return model.MaybeOf(perMs*1000, ok) }

func inputsOf(p *logstate.Partition, now model.Instant) Inputs {
	l := p.Log()
	size, sized := l.Bytes().Size()
	in := Inputs{
		LogStart: model.MaybeOf(l.StartRead().Get()), End: model.MaybeOf(l.EndRead().Get()), Size: model.MaybeOf(size.Bytes, sized),
		RetentionMs: model.MaybeOf(l.Settings().TimeLimit()), RetentionBytes: model.MaybeOf(l.Settings().SizeLimit()),
		Lifetime: history.Lifetime(l, now), CheckInterval: model.MaybeOf(p.Checks().Interval, !l.Settings().Nominal), Leader: p.Leader().ID,
		DeleteRetention: l.Settings().DeleteRetentionMs,
	}
	in.ProduceRate, in.ByteRate = reportedRates(p)
	in.UsualLifetime = usualLifetime(p, in.Lifetime)
	return in
}

// failoverStart returns the highest log start among the in-sync replicas. Each replica applies retention to its own
// segments, and a new leader keeps its own log start. It is unknown unless all of them responded recently.
func failoverStart(s *model.Snapshot, f *model.Partition, poll model.Millis) model.Maybe[model.Offset] {
	highest, ok := f.LogStart.Get()
	for _, id := range f.ISR {
		if id != f.Leader {
			start, read := f.FollowerLogStart[id].Get()
			_, responds := s.Brokers[id].LastAnswer.FreshSince(s.Started.Add(-silentPolls * poll))
			highest, ok = max(highest, start), ok && read && responds
		}
	}
	return model.MaybeOf(highest, ok && f.LeaderKnown && len(f.ISR) > 0)
}

// measure fills in what needs no prediction. from is the first unread offset that is still in the log.
func (fc *forecaster) measure(f *Forecast, from model.Offset) {
	l := fc.log
	_, startAt := fc.part.StartUnchanged()
	endAt, _ := l.EndRead().At()
	f.InputsAt = model.Known(min(f.PositionAt.Or(fc.now), startAt, endAt))
	if f.Inputs.GroupKind == model.KindExternal { // old offsets are forecast too; see StaleAge
		f.InputsAt = model.Known(min(fc.now, startAt, endAt))
	}
	f.Lag, f.Used = l.Unread(from), model.Known(0.0)
	f.FailoverExposed = model.MaybeOf(max(0, min(fc.failoverStart.Or(0), l.End())-from), fc.failoverStart.IsKnown())
	if !l.Settings().Nominal {
		f.Inputs.SegmentBase, f.Inputs.SegmentEnd = fc.part.Bases().Around(from)
	}
	if from >= l.End() {
		return
	}
	f.NextStamp = model.MaybeOf(fc.timestamp(from, fc.part.Lookups().Tolerance(l, from, fc.now)))
	total, hasTotal := l.Bytes().At(l.End()) // records since the last size read count at the mean size
	read, hasRead := l.Bytes().At(from)
	f.Inputs.BytesUnread = model.MaybeOf(max(1, total-read), hasTotal && hasRead && l.Bytes().PerOffset() > 0)
	f.Used = fc.usedRatio(from, f.Inputs.BytesUnread)
}

// measureProgress fills in how a group that is behind has been reading.
func (fc *forecaster) measureProgress(f *Forecast, q *pairstate.Pair) {
	c, poll := q.Consumer(), fc.log.Poll()
	s := c.State()
	f.ProgressAt, f.Unmoved = model.MaybeOf(s.ActiveAt, s.ActiveAt != 0), s.Unmoved
	f.Backdated = c.Backdated()
	read, period := 0.0, model.Millis(0)
	switch {
	case has(fc.turns, q):
		read, period = c.RecentRate(consumer.WaitUnit(fc.log, fc.now))
	case f.State == model.Known(Batch):
		f.Inputs.RunPeriod = model.MaybeOf(c.RunPeriod(), c.RunPeriod() > 0)
		if rate, over, known := c.RunRate(); known {
			read, period = rate, over
		}
	case f.State == model.Known(Progressing) && !f.Inputs.Pace.IsKnown(): // its records are due, whatever its rate
		trend, known := c.Fit(fc.now, poll)
		f.Inputs.RecentRead = perSecond(trend.PerMs, known)
	}
	if period > 0 {
		f.Inputs.RecentRead, f.Inputs.RecentWritten = perSecond(read, true), perSecond(fc.log.Ends().Rate(period))
	}
}

// timestamp returns the largest timestamp up to o, if it is known to within tolerance.
func (fc *forecaster) timestamp(o model.Offset, tolerance model.Millis) (model.Instant, bool) {
	if first, ok := fc.part.Compacted().Survivor(fc.log, o); ok {
		return first, true
	}
	lo, hi := fc.log.Times().Newest(o)
	return lo.Or(0), lo.IsKnown() && hi.Or(fc.now).Sub(lo.Or(0)) <= max(tolerance, fc.minTolerance)+1
}

// roughTimestamp also dates an offset where lookups are impossible or deferred.
func (fc *forecaster) roughTimestamp(o model.Offset) (model.Instant, bool) {
	l := fc.log
	switch at, ok := fc.timestamp(o, lookup.CoarseTolerance(l.Settings())); {
	case ok:
		return at, true
	case fc.part.Arrivals() != nil:
		return fc.part.Arrivals().Of(o)
	case lookup.Skipped(l, o):
		return l.Ends().Before(int64(o) + 1)
	case l.Settings().Tiered && !fc.part.AwaitsLookups(o, fc.now):
		newest, _ := history.Newest(l, fc.now)
		return l.Times().Estimate(o, l.End(), newest)
	}
	return 0, false
}

// usedRatio returns the larger share of the limits that the forecast applies. A limit of 0 is always used up.
func (fc *forecaster) usedRatio(from model.Offset, unread model.Maybe[model.Bytes]) model.Maybe[float64] {
	ratio, known := 0.0, fc.log.HasSettings()
	apply := func(used, limit float64, ok bool) {
		if limit <= 0 {
			used, limit = 1, 1
		}
		ratio, known = max(ratio, used/limit), known && ok
	}
	if age, timed := fc.log.Settings().TimeLimit(); timed {
		at, ok := fc.roughTimestamp(from)
		apply(float64(fc.now.Sub(at)), float64(age), ok)
	}
	if limit, sized := fc.estimator.Schedule().SizeLimit(); sized {
		apply(float64(unread.Or(0)), float64(limit), unread.IsKnown() && !fc.part.SizeIsLocal())
	}
	return model.MaybeOf(ratio, known)
}
