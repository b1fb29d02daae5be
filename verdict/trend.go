package verdict

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/forecast"
)

// This file says which way the lag of a group is going. No alert depends on it.

// backlogCourse follows the sum of a group's unread offsets on a topic from commit to commit. It shows the end of a burst
// sooner than the rates do, which are means over ten minutes or more.
type backlogCourse struct {
	committed    model.Offset  // This is the sum of the committed offsets.
	shrinksSince model.Instant // It is 0 unless the backlog shrinks.
	// extreme is the lowest backlog while it shrinks, and else the highest.
	extreme   model.Offset
	extremeAt model.Instant
}

func (c backlogCourse) shrinks() bool { return c.shrinksSince != 0 }

// next returns the course after a poll. It changes direction only when its extreme is older than noise can explain.
func (c backlogCourse) next(s *situation) backlogCourse {
	var committed, unread model.Offset
	for _, f := range s.pairs {
		committed += f.Position.Committed().Or(0)
		unread += f.Lag().Or(0)
	}
	if committed == c.committed {
		return c
	}
	c.committed = committed
	switch goesOn := (unread < c.extreme) == c.shrinks(); {
	case goesOn:
	case s.now.Sub(c.extremeAt) <= threshold.NoisePolls*s.in.Poll:
		return c
	case c.shrinks():
		c.shrinksSince = 0
	default:
		c.shrinksSince = c.extremeAt
	}
	c.extreme, c.extremeAt = unread, s.now
	return c
}

// setTrend sets the trend of a finished verdict, and its time to catch up.
func (d *diagnosis) setTrend(v *Verdict) {
	if !v.lag.IsBehind(d.in.Poll) {
		v.course = backlogCourse{}
		return
	}
	if v.FreshLoss { // A deletion or a skip is no progress.
		v.course = backlogCourse{}
	}
	v.course = v.course.next(d.situation)
	if d.hasStuckPartition(v) {
		v.lag.Trend = FallingBehind
		return
	}
	switch rates := d.ratesOfTrend(v); {
	case rates.CatchUp > 0:
		v.lag.Trend, v.lag.CatchUp = CatchingUp, rates.CatchUp
	case rates.Read < behindShare*rates.Written && !v.course.shrinks():
		v.lag.Trend = FallingBehind
	}
}

// ratesOfTrend returns the rates in the verdict's message, or those that a message would have. They leave out deletions and skips.
func (d *diagnosis) ratesOfTrend(v *Verdict) Rates {
	if v.Cause == Slow && v.Decision.Saved == nil {
		return v.Decision.Evidence.Rates
	}
	worst := slices.MaxFunc(d.pairs, func(a, b *forecast.Pair) int {
		return CompareLags(PairLag(a, v.Requirement), PairLag(b, v.Requirement))
	})
	if OnSchedule(worst) || !worst.Pace.RecentRead.IsKnown() {
		return Rates{}
	}
	lagging := d.laggingWith(worst)
	rates, _ := ratesOf(lagging)
	rates.CatchUp = timeToCatchUp(lagging...)
	return rates
}

// hasStuckPartition reports whether a partition stands still, other than to wait for its turn while the backlog shrinks.
func (d *diagnosis) hasStuckPartition(v *Verdict) bool {
	var behind, still int
	stillSince := model.Forever
	for _, f := range d.pairs {
		if !PairLag(f, v.Requirement).IsBehind(d.in.Poll) {
			continue
		}
		behind++
		if d.standsStill(f) {
			still++
			stillSince = min(stillSince, f.Pace.ProgressAt.Or(0))
		}
	}
	waited := d.now.Sub(max(stillSince, v.course.shrinksSince))
	waitsForTurn := v.course.shrinks() && still < behind && waited <= threshold.MaxTurnUnits*d.in.Poll
	return still > 0 && !waitsForTurn
}

// standsStill reports whether nothing reads a partition, and no run of a batch job is still to come in time.
func (d *diagnosis) standsStill(f *forecast.Pair) bool {
	switch {
	case f.Pace.RunDueBy.IsKnown():
		return d.now > f.Pace.RunDueBy.Or(0)
	case d.hasJustAdvanced(f) || f.Pace.RecentRead.IsKnown():
		return false
	case f.Status == forecast.StatusStopped || f.Position.HasExpired():
		return true
	}
	return d.now.Sub(f.Pace.ProgressAt.Or(d.now)) > threshold.NoisePolls*d.in.Poll
}
