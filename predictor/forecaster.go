package predictor

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/consumer"
	"kafka-retention-exporter/predictor/internal/deadline"
	"kafka-retention-exporter/predictor/internal/expiry"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/logstate"
	"kafka-retention-exporter/predictor/internal/losstime"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/internal/retention"
)

// forecaster assembles the Forecasts and the Outlook of one partition at one instant. It changes no pair.
type forecaster struct {
	estimator     *losstime.Estimator
	lastingSurge  *losstime.Estimator // in use only while the present rate is faster than the history predicts
	groups        *expiry.Groups
	turns         turns
	key           model.PartitionKey
	part          *logstate.Partition
	log           *history.Log
	now           model.Instant
	inputs        Inputs // the partition's share
	basis         Basis
	failoverStart model.Maybe[model.Offset]
	wholeLog      model.Maybe[unread] // cached for the never-committed pairs
	// minTolerance is set under other limits, because the lookups were only as precise as the actual ones need.
	minTolerance model.Millis
}

func (fc *forecaster) reset(part *partition, now model.Instant) *forecaster {
	p := &part.state
	fc.estimator.Reset(p, &part.errors, now)
	if p.Traffic().Faster() {
		fc.lastingSurge.Reset(p, &part.errors, now)
	}
	*fc = forecaster{
		estimator: fc.estimator, lastingSurge: fc.lastingSurge, groups: fc.groups, turns: fc.turns, key: part.key, part: p, log: p.Log(), now: now,
		inputs: inputsOf(p, now), basis: basisOf(p), failoverStart: part.failoverStart,
	}
	return fc
}

// forecast fills in f.
func (fc *forecaster) forecast(f *Forecast, e *entry) {
	g, q := e.group, e.pair
	f.Key, f.Inputs, f.Basis = model.PairKey{Group: g.Name, PartitionKey: fc.key}, fc.inputs, fc.basis
	f.Inputs.GroupState, f.Inputs.GroupKind, f.Unsubscribed = g.State, g.Kind, pairstate.Unsubscribed(g, fc.key.Topic)
	if g.Lapsed(fc.now) {
		f.StaleAge = fc.offsetsAge(g)
	}
	position, hasPosition := q.Position(fc.part)
	f.FirstUnread = model.MaybeOf(position, hasPosition && q.Required())
	reason := fc.checkOffset(f, g, q)
	switch {
	case reason == 0:
		reason = fc.predict(f, g, q, position)
	case reason == ExpiredPosition && g.Kind != model.KindExternal:
		fc.expired(f, q, position)
	case reason == NoCommit && hasPosition && q.Assumed() && fc.log.HasOffsets():
		fc.measureUncommitted(f, q, position)
	}
	f.Reason = model.MaybeOf(reason, reason != 0)
	fc.classify(f, e, position)
	if f.Position.IsKnown() && f.Lag.Or(0) > 0 && f.State != model.Known(CaughtUp) {
		fc.measureProgress(f, q)
	}
	f.SeenReading = q != nil && q.Consumer().SeenReading() // setSeenReading extends it to the topic
	f.OpenTransaction = f.stalledWhileRunning(g) && q.AtOpenTransaction(fc.part.OpenTransaction(), fc.log.Start())
}

// stalledWhileRunning reports whether consumers that may be running leave records unread. A group that only commits
// counts if it was seen reading. Share groups have no single offset to wait at.
func (f *Forecast) stalledWhileRunning(g *model.Group) bool {
	running := g.HasMembers() || f.SeenReading && !pairstate.ConsumersLeft(g) && !f.StaleAge.IsKnown()
	return f.Status == StatusStopped && running && g.Kind != model.KindShare && f.Lag.Or(0) > 0
}

// checkOffset fills in the counters and the committed offset, and returns why that is unusable, or 0.
func (fc *forecaster) checkOffset(f *Forecast, g *model.Group, q *pairstate.Pair) Reason {
	var o pairstate.Offset
	var losses pairstate.Counters
	if q != nil {
		o, losses = q.Offset(), q.Losses()
	}
	f.LostOffsets, f.SkippedOffsets, f.LastLost = losses.Lost, losses.Skipped, model.MaybeOf(losses.Last, losses.Last != 0)
	switch {
	case f.StaleAge.IsKnown() && !losses.Below() && !fc.forecastsStale(q): // a loss does not go stale
		return Stale
	case o.Removed && !o.Deleted && g.Kind != model.KindShare:
		return ExpiredPosition
	case o.Removed || !o.Known:
		return NoCommit
	}
	f.Position, f.PositionAt = model.Known(o.Reported), model.Known(o.ReadAt)
	switch {
	case !fc.log.HasOffsets():
		return Unreadable
	case o.Recreated:
		return Recreated
	case o.BeyondEnd:
		return BeyondEnd
	}
	return 0
}

// expired describes an expired offset and what it has left unread.
func (fc *forecaster) expired(f *Forecast, q *pairstate.Pair, next model.Offset) {
	o := q.Offset()
	f.OffsetExpires, f.ExpiredUnread = model.Known(o.ReadAt), fc.log.Unread(next)
	if f.ExpiredUnread.IsKnown() {
		stopped := fc.stoppedAt(next)
		f.ExpiredOffset, f.ExpiredDeadline = model.Known(max(o.Value, fc.log.Start())), stopped.unconsumed().Deadline
	}
}

func (fc *forecaster) offsetsAge(g *model.Group) model.Maybe[model.Millis] {
	return model.Known(max(0, fc.now.Sub(g.Told.Or(fc.now))))
}

// forecastsStale reports whether a stale offset is forecast. If it never had a lag or moved, nothing shows that a
// consumer is expected to read the records that followed. q may be nil.
func (fc *forecaster) forecastsStale(q *pairstate.Pair) bool {
	if q == nil || !q.Offset().Known || q.Offset().Removed {
		return false
	}
	return !q.NeverActive() || q.Remainder().Skip(q.Offset().Value) >= fc.log.End()
}

var doubtReasons = [...]Reason{pairstate.MaybeMarker: SingleOffsetGap, pairstate.NoShareCount: UnsupportedGroup, pairstate.OldOffset: Unreadable}

// predict fills in the rest for a usable offset, and returns why there is no loss time, or 0.
func (fc *forecaster) predict(f *Forecast, g *model.Group, q *pairstate.Pair, next model.Offset) Reason {
	from := max(next, fc.log.Start())
	fc.measure(f, from)
	if losses := q.Losses(); losses.Below() {
		f.State, f.Used = model.Known(Lost), model.MaybeOf(max(1, f.Used.Or(0)), f.Used.IsKnown())
		f.setAll(losses.BelowSince)
		return 0
	}
	if g.Kind == model.KindExternal && q.Doubt(fc.part, next) == pairstate.OldOffset {
		fc.passedStale(f, g, next)
		return 0
	}
	state := fc.state(g, q.Consumer(), from)
	f.State = model.MaybeOf(state, state != 0 && from-next <= 1)
	if doubt := q.Doubt(fc.part, next); doubt != pairstate.NoDoubt {
		return doubtReasons[doubt]
	}
	d, reason := fc.ifStopped(f, from)
	if reason != 0 || f.Loss.IsKnown() {
		return reason
	}
	f.LossIfSurgeLasts = fc.lossIfSurgeLasts(f, g, q, from)
	e, ok := fc.estimate(fc.estimator, f, g, q, from, d)
	if !ok {
		return NotEnoughHistory
	}
	if fc.basis.Has(Nominal) { // a vendor that reports segment.ms may delete whole segments only
		e.Latest = e.Latest.Add(max(0, fc.log.Settings().SegmentMs))
	}
	e = e.NotBefore(f.Floor)
	f.Loss, f.Earliest, f.Latest, f.Closest = model.Known(e.Loss), model.Known(e.Earliest), model.Known(e.Latest), e.Closest
	return 0
}

// passedStale fills in f for an old external offset below the log start. That proves no loss, so the loss stays due
// until the source is current again. The lag includes the deleted offsets, because a lag below 2 would not page.
func (fc *forecaster) passedStale(f *Forecast, g *model.Group, next model.Offset) {
	f.State, f.StaleAge, f.Used = model.Known(Stalled), fc.offsetsAge(g), model.Known(max(1, f.Used.Or(0)))
	f.setAll(fc.now)
	f.Floor, f.Lag = model.Maybe[model.Instant]{}, model.Known(fc.log.End()-next)
}

// state returns the first State that applies to a pair without a loss, or 0.
func (fc *forecaster) state(g *model.Group, c *consumer.Tracker, from model.Offset) State {
	_, cycling := c.CycleTrend(fc.now, fc.log.Poll())
	_, scheduled := c.BatchSchedule(fc.now, fc.log.Poll())
	switch s, empty := c.State(), pairstate.ConsumersLeft(g); {
	case g.Lapsed(fc.now) && from < fc.log.End():
		return Stalled
	case s.Rewound:
		return Rewound
	case g.Rebalancing() && s.SeenTwice:
		return Rebalancing
	case cycling && empty, !cycling && scheduled:
		return Batch
	case empty:
		return Empty
	case from >= fc.log.End() || s.KeepsUp:
		return CaughtUp
	case s.Stalled && !cycling:
		return Stalled
	case s.Advancing || cycling:
		return Progressing
	}
	return 0
}

// ifStopped fills in what does not depend on the consumer: Floor, Stopped, Rule, and Loss if there can be none.
func (fc *forecaster) ifStopped(f *Forecast, from model.Offset) (d deadline.Deadline, unknown Reason) {
	switch {
	case !fc.log.HasSettings():
		return d, ConfigUnreadable
	case fc.part.Missing().Size && !fc.basis.Has(TimeOnly):
		return d, SizeUnreadable
	case !retention.Deletes(fc.log.Settings()):
		f.setAll(model.Forever)
		return d, 0
	}
	d, ok := fc.estimator.Schedule().Committed(from)
	stopped := fc.estimator.Schedule().CheckAfter(d.At)
	f.Floor, f.Stopped, f.Rule = fc.estimator.Floor(from), model.MaybeOf(stopped, ok), model.MaybeOf(Rule(d.Rule), ok && d.Rule != 0)
	switch {
	case from >= fc.log.End():
		f.Loss, f.Earliest, f.Latest = never(), never(), never()
	case ok:
		f.Stopped = model.Known(max(stopped, f.Floor.Or(stopped)))
	case fc.part.Arrivals() != nil && fc.log.Ends().Span() > 0 && retention.Timed(fc.log.Settings()):
		return d, NoTimestamps
	default:
		return d, NotEnoughHistory
	}
	return d, 0
}

// estimate chooses the model that fits f.State, and fills in the consumption rate.
func (fc *forecaster) estimate(e *losstime.Estimator, f *Forecast, g *model.Group, q *pairstate.Pair, from model.Offset, d deadline.Deadline) (losstime.Estimate, bool) {
	c, poll, state := q.Consumer(), fc.log.Poll(), f.State.Or(0)
	if trend, waits := fc.turns.trend(q, from, fc.now, d.At); waits && state != Rebalancing && !g.Lapsed(fc.now) {
		f.State, f.Inputs.Pace = model.Known(Progressing), perSecond(trend.PerMs, true)
		return e.Moving(d, from, trend, q.Held().Losing), true
	}
	trend, known := c.CycleTrend(fc.now, poll)
	switch {
	case d.At <= fc.now, state == Stalled, state != Batch && pairstate.ConsumersLeft(g):
		return e.Stopped(d), true
	case state == 0, state == Rewound:
		return losstime.Estimate{}, false
	case !known && state == Batch && fc.runIsOver(g, c):
		runs, _ := c.BatchSchedule(fc.now, poll)
		return e.BetweenRuns(d, runs, q.Held().Losing), true
	case !known:
		trend, known = c.Fit(fc.now, poll)
	}
	f.Inputs.Pace = perSecond(trend.PerMs, known)
	switch {
	case state == CaughtUp:
		return e.Safe(d, model.Known(fc.now)), true
	case known:
		return e.Moving(d, from, trend, q.Held().Losing), true
	case state == Batch: // a run has just begun
		return e.Safe(d, model.Maybe[model.Instant]{}), true
	}
	return e.Stopped(d), c.State().Stalled
}

// runIsOver reports whether a batch job is between two runs: its members have left, or its commits have ceased.
func (fc *forecaster) runIsOver(g *model.Group, c *consumer.Tracker) bool {
	return pairstate.ConsumersLeft(g) || c.RunEnded(fc.now, consumer.WaitUnit(fc.log, fc.now))
}

// stoppedAt forecasts a consumer without history at an offset, or at the log start if that is higher.
func (fc *forecaster) stoppedAt(o model.Offset) (f Forecast) {
	if from := max(o, fc.log.Start()); fc.log.HasOffsets() {
		fc.measure(&f, from)
		fc.ifStopped(&f, from)
	}
	return f
}

func (f *Forecast) setAll(t model.Instant) {
	at := model.Known(t)
	f.Loss, f.Earliest, f.Latest, f.Stopped, f.Floor = at, at, at, at, at
}

func never() model.Maybe[model.Instant] { return model.Known(model.Forever) }
