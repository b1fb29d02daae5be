package logs

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/deadline"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/logstate"
	"kafka-retention-exporter/predictor/internal/lookup"
	"kafka-retention-exporter/predictor/internal/losstime"
	"kafka-retention-exporter/predictor/internal/retention"
)

// View answers questions about one partition at one instant, under its own retention limits or others. It changes no partition.
// A View reuses its memory for many partitions: call Reset or ResetUnder before each.
type View struct {
	Key       model.PartitionKey
	State     *logstate.Partition
	Log       *history.Log
	Now       model.Instant
	Facts     Facts
	Estimator *losstime.Estimator

	failoverStart model.Maybe[model.Offset]
	// minTolerance is an uncertainty in a record's timestamp that is always small enough to accept.
	minTolerance model.Millis
	// These cache the last results of Measure and Estimate. One forecast may ask twice, and groups often have the same offset.
	lastMeasure  cached[Tail]
	lastEstimate cached[estimate]
}

// cached is the result of a function for one offset.
type cached[T any] struct {
	offset model.Maybe[model.Offset]
	result T
}

func (c *cached[T]) get(offset model.Offset, compute func(model.Offset) T) *T {
	if c.offset != model.Known(offset) {
		c.offset, c.result = model.Known(offset), compute(offset)
	}
	return &c.result
}

// Limits are a retention.ms and a retention.bytes, where -1 means no limit.
type Limits struct {
	Age  model.Millis
	Size model.Bytes
}

// NewView returns a view of no partition yet.
func (ls *Set) NewView() View { return View{Estimator: losstime.New(ls.cfg.ClockTolerance)} }

// Reset moves the view to a partition under its own limits.
func (v *View) Reset(part *Partition, now model.Instant) { v.reset(part, &part.State, now) }

// ResetUnder moves the view to a partition as if it had other limits.
func (v *View) ResetUnder(part *Partition, limits Limits, now model.Instant) {
	state, actual := new(part.State), part.State.Log().Settings()
	if state.Log().HasSettings() {
		other := *actual
		other.RetentionMs, other.RetentionBytes = limits.Age, limits.Size
		state.Log().Configure(new(other.Normalized()))
	}
	v.reset(part, state, now)
	// Timestamps were looked up only as precisely as the actual limits need.
	v.minTolerance = lookup.CoarseTolerance(actual)
}

func (v *View) reset(part *Partition, state *logstate.Partition, now model.Instant) {
	v.Estimator.Reset(state, &part.errors, now)
	*v = View{
		Key: part.Key, State: state, Log: state.Log(), Now: now, Facts: factsOf(state, now), Estimator: v.Estimator,
		failoverStart: model.MaybeOf(part.failoverStart, part.failoverStart >= 0),
	}
}

// Lack is the input without which a deletion cannot be dated.
type Lack uint8

// These are the inputs that may be missing.
const (
	LacksNothing Lack = iota
	LacksConfig
	LacksSize
	LacksTimestamps
	LacksHistory
)

// Estimate sets At, Floor and Rule of the deletion of an offset that is not below the log start. It returns when the offset's
// segment becomes deletable. An offset that is yet to be written lacks no history, even if its deletion stays unknown.
func (v *View) Estimate(offset model.Offset, d *Deletion) (deadline.Deadline, Lack) {
	e := v.lastEstimate.get(offset, v.estimate)
	d.At, d.Floor, d.Rule = e.at, e.floor, e.rule
	return e.due, e.lack
}

// estimate has the results of Estimate.
type estimate struct {
	at, floor model.Maybe[model.Instant]
	rule      model.Maybe[Rule]
	due       deadline.Deadline
	lack      Lack
}

func (v *View) estimate(offset model.Offset) estimate {
	switch {
	case !v.Log.HasSettings():
		return estimate{lack: LacksConfig}
	// With TimeOnly, retention.ms is applied alone, so the forecast can do without the log's size.
	case v.State.LacksSize() && !v.Facts.Basis.Has(TimeOnly):
		return estimate{lack: LacksSize}
	case !retention.Deletes(v.Log.Settings()):
		return estimate{at: model.Known(model.Forever), floor: model.Known(model.Forever)}
	}
	due, known := v.Estimator.Schedule().CommittedDeadline(offset)
	deletion := v.Estimator.Schedule().CheckAfter(due.At)
	e := estimate{due: due, at: model.MaybeOf(deletion, known), floor: v.Estimator.Floor(offset)}
	e.rule = model.MaybeOf(Rule(due.Rule), known && due.Rule != 0)
	hasNoTimestamps := v.State.Arrivals() != nil
	polledTwice := v.Log.HighWatermarks().Span() > 0
	switch {
	case offset >= v.Log.End():
	case known:
		e.at = model.Known(max(deletion, e.floor.Or(deletion)))
	case hasNoTimestamps && polledTwice && retention.Timed(v.Log.Settings()):
		e.lack = LacksTimestamps
	default:
		e.lack = LacksHistory
	}
	return e
}

// NotBefore returns t, or a known bound if that is later. An unknown t stays unknown.
func NotBefore(t, bound model.Maybe[model.Instant]) model.Maybe[model.Instant] {
	return model.MaybeOf(max(t.Or(0), bound.Or(0)), t.IsKnown())
}

// EndAt returns the high watermark at time t. known is false if t is unknown, or if polls of the log began more than
// one poll interval after t.
func EndAt(log *history.Log, t model.Maybe[model.Instant]) (_ model.Offset, known bool) {
	at, known := t.Get()
	firstRead, _, _ := log.HighWatermarks().First()
	if !known || firstRead > at.Add(log.Poll()) {
		return 0, false
	}
	if lastRise, grew := log.HighWatermarks().Rose(); !grew || lastRise <= at {
		return log.End(), true
	}
	return model.Offset(log.HighWatermarks().At(at)), true
}
