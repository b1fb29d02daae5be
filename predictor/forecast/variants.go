package forecast

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/logs"
)

// This file has the forecasts that follow from another one under a different assumption. None changes the original.

// SurgeHastensLoss reports whether the group would lose records earlier than forecast if the present produce rate lasted.
func (f *Pair) SurgeHastensLoss() bool {
	return f.AtItsRate.At.IsKnown() && f.AtItsRate.IfSurgeLasts.Or(model.Forever) < f.AtItsRate.At.Or(0)
}

// IfSurgeLasts returns the forecast with the loss times that follow if the present surge lasts. People are shown these times,
// although only the expected ones start an alert.
func (f *Pair) IfSurgeLasts() Pair {
	out := *f
	if f.SurgeHastensLoss() {
		loss := f.AtItsRate.IfSurgeLasts.Or(0)
		out.AtItsRate.At = model.Known(loss)
		out.AtItsRate.Earliest = model.Known(min(loss, f.AtItsRate.Earliest.Or(loss)))
		out.AtItsRate.Closest = model.Maybe[model.Millis]{}
		out.IfStopped.At = model.Known(min(loss, f.IfStopped.At.Or(loss)))
	}
	return out
}

// IfStartedAgain returns the forecast for a group that someone means to start, so that it does not count as retired. That is f
// itself if nothing changes.
func (f *Pair) IfStartedAgain() *Pair {
	if !f.Status.Retired() {
		return f
	}
	out := new(*f)
	if f.Quality.Reason == model.Known(NoCommit) {
		out.Status = StatusNeverCommitted
	} else {
		out.Status, out.Unconsumed = StatusStopped, Unconsumed{}
	}
	return out
}

// ForOlderRecords returns the forecast for the records before the position of a pair that HasOlderRecords. The group is not
// expected to read them.
func (f *Pair) ForOlderRecords() Pair {
	out := *f
	out.Status = StatusNeverCommitted
	return out
}

// InputsAt returns when the offsets behind the forecast were read. If the forecast does not say, it returns reportTime.
func (f *Pair) InputsAt(reportTime model.Instant) model.Instant {
	return f.Quality.InputsAt.Or(reportTime)
}

// HasStaleParts reports whether any input of the forecast was read before cutoff.
func (f *Pair) HasStaleParts(reportTime, cutoff model.Instant) bool {
	return min(f.InputsAt(reportTime), f.Position.ReadAt.Or(cutoff)) < cutoff
}

// WithoutStale returns the forecast without the parts whose inputs were read before cutoff. What the group has done and lost stays.
func (f *Pair) WithoutStale(reportTime, cutoff model.Instant) Pair {
	out := *f
	inputsAreStale := f.InputsAt(reportTime) < cutoff
	commitIsStale := f.Position.ReadAt.Or(cutoff) < cutoff
	if commitIsStale || inputsAreStale && !f.Position.IsCommitted() {
		out.Position.Kind, out.Position.Offset = NoPosition, 0
		out.Position.BeforeOvershoot = model.Maybe[model.Offset]{}
	}
	if !inputsAreStale {
		return out
	}
	out.Backlog, out.Expiry, out.IfStopped = Backlog{}, Expiry{}, logs.Deletion{}
	out.Quality.Incomplete = true
	if f.State == model.Known(Lost) {
		// A group below the log start stays so, however old the inputs are.
		out.IfStopped = logs.Deletion{At: f.IfStopped.At, Floor: f.IfStopped.Floor}
		return out
	}
	out.State, out.AtItsRate, out.Unconsumed = model.Maybe[State]{}, Loss{}, Unconsumed{}
	out.Standing.Unsubscribed = false
	out.Quality.StaleAge = model.Maybe[model.Millis]{}
	if reason := f.Quality.Reason.Or(0); reason != NoCommit && reason != ExpiredPosition {
		out.Quality.Reason = model.Known(Stale)
	}
	return out
}
