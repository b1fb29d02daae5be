package forecast

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/consumer"
	"kafka-retention-exporter/predictor/internal/deadline"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/losstime"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/logs"
)

// fit is the trend of one consumer's recent commits.
type fit struct {
	of    *consumer.Tracker
	trend losstime.Trend
	known bool
}

// fitTrend fits a consumer's trend once, although its loss time and its progress both need it.
func (fc *forecaster) fitTrend(tracker *consumer.Tracker) (losstime.Trend, bool) {
	if last := &fc.lastFit; last.of != tracker {
		last.of = tracker
		last.trend, last.known = tracker.FitTrend(fc.Now, fc.Log.Poll())
	}
	return fc.lastFit.trend, fc.lastFit.known
}

// state classifies how a group that is not below the log start consumes the partition, or returns 0 if too little is
// known. from is the group's first unread offset in the log.
func (fc *forecaster) state(g *model.Group, tracker *consumer.Tracker, from model.Offset) State {
	// cycling means that the consumer stops and starts repeatedly, and is further behind after each pause. scheduled
	// means that it runs at regular times, like a batch job.
	_, cycling := tracker.CycleTrend(fc.Now, fc.Log.Poll())
	_, scheduled := tracker.BatchSchedule(fc.Now, fc.Log.Poll())
	observed := tracker.State()
	consumersLeft := pairstate.ConsumersLeft(g)
	// A group whose offsets are stored outside Kafka and have gone stale is assumed to have stopped.
	staleSource := g.Lapsed(fc.Now)
	switch {
	case staleSource && from < fc.Log.End():
		return Stalled
	case observed.Rewound:
		return Rewound
	case g.Rebalancing() && observed.SeenTwice:
		return Rebalancing
	case cycling && consumersLeft, !cycling && scheduled:
		return Batch
	case consumersLeft:
		return Empty
	case from >= fc.Log.End() || observed.KeepsUp:
		return CaughtUp
	case observed.Stalled && !cycling:
		return Stalled
	case observed.Advancing || cycling:
		return Progressing
	}
	return 0
}

// estimate returns when a group at offset from first loses records; due is when that offset's segment becomes
// deletable. It treats the consumer as stopped, moving or a batch job according to f.State, and returns false if the
// consumption history is too short to tell.
//
// It sets f.Pace.Rate to the consumption rate if it uses one. It changes f.State to Progressing if the group reads
// its partitions in turns, so that a pause on this one is no stall.
func (fc *forecaster) estimate(
	f *Pair, g *model.Group, pair *pairstate.Pair, from model.Offset, due deadline.Deadline,
) (losstime.Estimate, bool) {
	estimator, tracker, poll := fc.Estimator, pair.Consumer(), fc.Log.Poll()
	state := f.State.Or(0)
	// wasLosing is set if the previous forecast predicted a loss.
	wasLosing := pair.Held().Losing
	turnTrend, inTurns := fc.index.Turns.Trend(pair, from, fc.Now, due.At)
	if inTurns && state != Rebalancing && !g.Lapsed(fc.Now) {
		f.State = model.Known(Progressing)
		f.Pace.Rate = model.Known(turnTrend.PerMs * 1000)
		return estimator.Moving(due, from, turnTrend, wasLosing), true
	}

	alreadyDue := due.At <= fc.Now
	shutDown := state != Batch && pairstate.ConsumersLeft(g)
	if alreadyDue || state == Stalled || shutDown {
		return estimator.Stopped(due), true
	}
	if state == 0 || state == Rewound {
		return losstime.Estimate{}, false
	}

	if state == CaughtUp {
		// A group that keeps up reads records as fast as they are written.
		f.Pace.Rate = model.MaybeOf(f.Log.ProduceRate.Or(0), tracker.State().Advancing)
		return estimator.Safe(due, model.Known(fc.Now)), true
	}

	// If the consumer stops and starts repeatedly and keeps falling behind, use its trend across those pauses. Only
	// otherwise use its batch schedule or the trend of its recent commits.
	trend, hasTrend := tracker.CycleTrend(fc.Now, poll)
	if !hasTrend {
		if state == Batch && fc.runIsOver(g, tracker) {
			runs, _ := tracker.BatchSchedule(fc.Now, poll)
			nextRun, latestRun := runs.NextRun(poll)
			return estimator.BetweenRuns(due, nextRun, latestRun, wasLosing), true
		}
		trend, hasTrend = fc.fitTrend(tracker)
	}
	f.Pace.Rate = model.MaybeOf(trend.PerMs*1000, hasTrend)
	switch {
	case hasTrend:
		return estimator.Moving(due, from, trend, wasLosing), true
	case state == Batch: // A batch job's run has just begun, and its consumption rate is not known yet.
		return estimator.Safe(due, model.Maybe[model.Instant]{}), true
	}
	return estimator.Stopped(due), tracker.State().Stalled
}

// runIsOver reports whether a batch job is between two runs: its members have left, or its commits have ceased.
// WaitUnit, usually the poll interval, is the unit in which the pause in commits is judged.
func (fc *forecaster) runIsOver(g *model.Group, tracker *consumer.Tracker) bool {
	return pairstate.ConsumersLeft(g) || tracker.RunEnded(fc.Now, consumer.WaitUnit(fc.Log, fc.Now))
}

// measureProgress fills in when a group that is behind last made progress, and how much it has lately read of what was
// written.
func (fc *forecaster) measureProgress(f *Pair, pair *pairstate.Pair) {
	tracker := pair.Consumer()
	f.Pace.ProgressAt = model.MaybeOf(tracker.ProgressAt(), tracker.ProgressAt() != 0)
	f.Pace.KeptUpAt = model.MaybeOf(tracker.KeptUpAt(fc.Log), tracker.ProgressAt() != 0)
	// Unmoved means that no poll has seen progress. Backdated means that ProgressAt precedes the first poll of the group.
	f.Pace.Unmoved = tracker.State().Unmoved
	f.Pace.Backdated = tracker.Backdated()
	var readPerMs, writtenPerMs float64
	var period model.Millis
	waitUnit := consumer.WaitUnit(fc.Log, fc.Now) // WaitUnit is usually the poll interval.
	_, readsInTurns := fc.index.Turns[pair]
	switch {
	case readsInTurns:
		readPerMs, period = tracker.RecentRate(waitUnit)
		writtenPerMs, _ = fc.Log.HighWatermarks().Rate(period)
	case f.State == model.Known(Batch):
		f.Pace.RunPeriod = model.MaybeOf(tracker.RunPeriod(), tracker.RunPeriod() > 0)
		if schedule, known := tracker.BatchSchedule(fc.Now, fc.Log.Poll()); known {
			_, latest := schedule.NextRun(fc.Log.Poll())
			f.Pace.RunDueBy = model.Known(latest)
		}
		// The rate of earlier runs says nothing about a surge that has begun since.
		if runRate, runPeriod, known := tracker.RunRate(); known && !logs.SurgeOf(fc.State).IsKnown() {
			readPerMs, period = runRate, runPeriod
			writtenPerMs, _ = fc.Log.HighWatermarks().Rate(period)
		}
	case f.State == model.Known(Progressing):
		trend, known := fc.fitTrend(tracker)
		if !known {
			return
		}
		// A period of a few seconds may fall between two batches of a producer.
		if steady := tracker.SteadyFor(trend, waitUnit); steady >= waitUnit {
			writtenPerMs, period = fc.writtenWhileSteady(steady, waitUnit)
			readPerMs = tracker.MeanRate(max(1, min(period, steady)))
		}
	}
	if period > 0 {
		f.Pace.RecentRead = model.Known(readPerMs * 1000)
		f.Pace.RecentWritten = model.Known(writtenPerMs * 1000)
	}
}

// writtenWhileSteady returns the offsets appended per millisecond, to compare with a consumption rate that has held for the
// time steady. It also returns the period of that mean.
func (fc *forecaster) writtenWhileSteady(steady, waitUnit model.Millis) (perMs float64, period model.Millis) {
	usualWindow := history.RateWindow(fc.Log)
	if present, known := logs.PresentTraffic(fc.State); known {
		// A surge has a measured mean, even if it comes in pulses. A group begins to lag only some time after it has begun.
		if logs.SurgeOf(fc.State).IsKnown() && present.Length <= 2*steady {
			return history.OffsetRate(fc.Log, present.PerMs, present.Length), present.Length
		}
		usualWindow = present.Length // It leaves out a surge that has ended.
	}
	// The higher of two means neither takes a pause of the producers for a recovery, nor hides a rise.
	ends := fc.Log.HighWatermarks()
	usual, usualPeriod := ends.RateWithin(min(steady, usualWindow))
	recent, recentPeriod := ends.RateWithin(min(steady, consumer.RecentPeriod(waitUnit)))
	if recent > usual {
		return recent, recentPeriod
	}
	return usual, usualPeriod
}
