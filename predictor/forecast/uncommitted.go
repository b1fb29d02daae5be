package forecast

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/logs"
)

// measureUncommitted fills in the lag and the deletion times for a group that must read a partition but has no
// committed offset there. position is where the group should begin to read.
func (fc *forecaster) measureUncommitted(f *Pair, pair *pairstate.Pair, position model.Offset) {
	f.Position.Kind, f.Position.Offset = Assumed, position
	from := max(position, fc.Log.Start())
	fc.measure(f, from)
	f.Quality.InputsAt = model.Known(min(f.Quality.InputsAt.Or(fc.Now), pair.ReadAt()))
	fc.Estimate(from, &f.IfStopped)
}

// predictUncommitted gives a backlog without a commit the forecast of a consumer that has stalled at its first record.
func (fc *forecaster) predictUncommitted(f *Pair) {
	f.Status, f.State = StatusStopped, model.Known(Stalled)
	if !f.HasOlderRecords() {
		f.Unconsumed = Unconsumed{}
	}
	f.Quality.Incomplete = !f.Stopped().IsKnown()
	f.Quality.Reason = model.MaybeOf(NotEnoughHistory, f.Quality.Incomplete)
	f.AtItsRate.At, f.AtItsRate.Earliest, f.AtItsRate.Latest = f.Stopped(), f.Stopped(), f.Stopped()
	if f.Stopped().Or(model.Forever) != model.Forever {
		due, _ := fc.Estimator.Schedule().CommittedDeadline(max(f.Position.FirstUnread.Or(0), fc.Log.Start()))
		fc.setEstimate(f, fc.Estimator.Stopped(due))
	}
}

// countsAssumedOffset reports whether a forecast is made from an assumed offset. For a group that is not required, it is not
// while the first commit is probably on its way.
func (fc *forecaster) countsAssumedOffset(g *model.Group, pair *pairstate.Pair, position model.Offset) bool {
	if pair.Required() || pair.Appeared() || !g.HasMembers() {
		return true
	}
	return !fc.unreadFrom(position).recent
}

// firstCommitIsOverdue reports whether records have waited for so long that a group's members should have committed.
func (fc *forecaster) firstCommitIsOverdue(g *model.Group) bool {
	ends := fc.Log.HighWatermarks()
	_, firstSeenEnd, _ := ends.First()
	began, _ := fc.index.Groups.Lifetime(g.Name)
	from, known := logs.EndAt(fc.Log, began)
	if !known {
		from = model.Offset(firstSeenEnd)
	}
	arrivedAt, hasArrived := ends.Passed(int64(from) + 1)
	if arrivedAt <= fc.index.FirstPoll { // The state file has few samples of the log end.
		arrivedAt, _ = ends.Before(int64(from) + 1)
	}
	longestWait := min(model.MillisOf(threshold.FirstCommitWait), history.TimeScale(fc.Log, fc.Now)/2)
	return hasArrived && fc.Now.Sub(arrivedAt) >= longestWait
}
