package predictor

import (
	"cmp"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// This file keeps a forecast's Urgency from dropping while inputs are missing. Urgency rates one group on one partition
// by the default thresholds, and exists for compatibility with the released API.
//
// Alerts do not depend on Urgency. Package verdict keeps them firing by its own rules, for which it reads
// Forecast.Incomplete. That field is also set here.

// holdUrgency keeps a forecast's urgency from dropping while inputs are missing. It sets f.Incomplete and f.MinUrgency,
// and returns what the caller should store in pair for the next report. polled is when the last poll began.
//
// A complete forecast replaces the stored urgency. An incomplete forecast can make it more urgent, but not less. The
// stored urgency affects only Forecast.Assess, and no alert.
func (f *Forecast) holdUrgency(pair *pairstate.Pair, polled, now model.Instant) pairstate.Held {
	held := pair.Held()
	current := f.urgencyOfDeadline(now)
	reason, _ := f.Reason.Get()
	// A forecast is fresh if the last poll read its inputs, and the committed offset has made no jump that is still
	// suspected of being an offset reset.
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
		// HalfUsed keeps a warning for a lag of over half the retention, even while that share (f.Used) is unknown.
		if used, known := f.Used.Get(); known {
			held.HalfUsed = used > threshold.WarnUsed && current <= UrgencyWarning
		}
		urgency = current
		if held.HalfUsed {
			urgency = min(current, UrgencyWarning)
		}
	case held.Losing && reason == 0:
		// The inputs are old, but the predicted loss draws nearer as time passes, so the urgency may still rise.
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

// urgencyOfDeadline rates the forecast by its coming loss alone, ignoring past losses. The caller stores the result, so
// UrgencyLost, which must end a fixed time after a loss, is lowered to UrgencyCritical. A larger Urgency is less
// urgent.
func (f *Forecast) urgencyOfDeadline(now model.Instant) Urgency {
	// Clear LastLost for the call of Assess and put it back afterwards. That is cheaper than copying the large Forecast.
	lastLost := f.LastLost
	f.LastLost = model.Maybe[model.Instant]{}
	urgency := f.Assess(now).Urgency
	f.LastLost = lastLost
	return max(urgency, UrgencyCritical)
}
