package predictor

import (
	"cmp"

	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// This file keeps a pair's Urgency from dropping while inputs are missing. Urgency is a released rating of one pair by
// the default thresholds, and is kept for compatibility.
//
// Package verdict has a separate mechanism that keeps an alert firing. That one works on a group and topic, uses the
// operator's thresholds, and decides the verdict's alerts. It reads Forecast.Incomplete, which is set here, but never
// the urgency. A change to the held urgency therefore neither keeps nor ends one of those alerts.

// holdUrgency keeps a pair's urgency from dropping while inputs are missing. It sets f.Incomplete and f.MinUrgency,
// and returns the state that the pair should hold until the next report. polled is when the last poll began.
//
// A complete forecast replaces the held urgency. An incomplete forecast can raise the held urgency, but not lower it.
// The held urgency affects only Forecast.Assess: package verdict keeps its alerts by its own rules.
func (f *Forecast) holdUrgency(pair *pairstate.Pair, polled, now model.Instant) pairstate.Held {
	held := pair.Held()
	current := f.urgencyOfDeadline(now)
	reason, _ := f.Reason.Get()
	// A forecast is fresh if the last poll read its inputs, and its commit cannot turn out to be an offset reset.
	fresh := f.InputsAt.Or(polled-1) >= polled && !pair.JumpUnconfirmed()
	if fresh {
		held.Losing = f.Loss.Or(model.Forever) != model.Forever
	}
	cannotBeForecast := reason != 0 && !reason.isMissingInput()
	needsNoForecast := cannotBeForecast || retired(pair)
	nothingToRead := fresh && (f.State == model.Known(CaughtUp) || !f.Status.Expected())
	hasForecast := fresh && reason == 0
	f.Incomplete = !needsNoForecast && !nothingToRead && !hasForecast

	// A smaller Urgency is more urgent, so min picks the more urgent of two.
	urgency := cmp.Or(Urgency(held.Urgency), UrgencySafe)
	switch {
	case needsNoForecast, nothingToRead:
		urgency = current
		held.HalfUsed = false
	case hasForecast:
		if used, known := f.Used.Get(); known {
			held.HalfUsed = used > threshold.WarnUsed && current <= UrgencyWarning
		}
		urgency = current
		if held.HalfUsed {
			urgency = min(current, UrgencyWarning)
		}
	case held.Losing && reason == 0:
		// The inputs are old, but the loss that they predict still draws nearer.
		urgency = min(urgency, current)
	}
	if urgency <= UrgencyWarning {
		f.MinUrgency = urgency
	}
	held.Urgency = uint8(f.MinUrgency)
	return held
}

// isMissingInput reports whether the reason is an input that the exporter lacks, rather than a fact about the pair.
func (r Reason) isMissingInput() bool {
	switch r {
	case Stale, Unreadable, ConfigUnreadable, SizeUnreadable, NoTimestamps, NotEnoughHistory:
		return true
	}
	return false
}

// urgencyOfDeadline returns the pair's urgency without its past losses, and never more urgent than UrgencyCritical.
// UrgencyLost must not be held, because it ends a fixed time after the last loss.
func (f *Forecast) urgencyOfDeadline(now model.Instant) Urgency {
	// LastLost is hidden in place, which avoids a copy of the large Forecast.
	lastLost := f.LastLost
	f.LastLost = model.Maybe[model.Instant]{}
	urgency := f.Assess(now).Urgency
	f.LastLost = lastLost
	return max(urgency, UrgencyCritical)
}
