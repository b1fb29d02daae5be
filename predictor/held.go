package predictor

import (
	"cmp"

	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// holdUrgency sets f.Incomplete and f.MinUrgency, and returns what the pair keeps. Only a complete forecast can lower
// an urgency. A forecast is fresh if its inputs were read since polled, and its commit cannot turn out to be a reset.
func (f *Forecast) holdUrgency(q *pairstate.Pair, retired bool, polled, now model.Instant) pairstate.Held {
	v, own := q.Held(), f.urgencyOfDeadline(now)
	urgency := cmp.Or(Urgency(v.Urgency), UrgencySafe)
	reason, _ := f.Reason.Get()
	fresh := f.InputsAt.Or(polled-1) >= polled && !q.JumpUnconfirmed()
	if fresh {
		v.Losing = f.Loss.Or(model.Forever) != model.Forever
	}
	needsNoForecast := reason != 0 && !reason.isGap() || retired
	nothingToRead := fresh && (f.State == model.Known(CaughtUp) || !f.Status.Expected())
	hasForecast := fresh && reason == 0
	f.Incomplete = !needsNoForecast && !nothingToRead && !hasForecast
	switch {
	case needsNoForecast, nothingToRead:
		urgency, v.HalfUsed = own, false
	case hasForecast:
		if used, known := f.Used.Get(); known {
			v.HalfUsed = used > threshold.WarnUsed && own <= UrgencyWarning
		}
		urgency = own
		if v.HalfUsed {
			urgency = min(own, UrgencyWarning)
		}
	case v.Losing && reason == 0: // the last known deadline draws nearer
		urgency = min(urgency, own)
	}
	if urgency <= UrgencyWarning {
		f.MinUrgency = urgency
	}
	v.Urgency = uint8(f.MinUrgency)
	return v
}

// isGap reports whether the reason is an input that the exporter lacks, rather than a fact about the pair.
func (r Reason) isGap() bool {
	switch r {
	case Stale, Unreadable, ConfigUnreadable, SizeUnreadable, NoTimestamps, NotEnoughHistory:
		return true
	}
	return false
}

// urgencyOfDeadline leaves out past losses, which stay urgent by their own time. It is critical at most.
func (f *Forecast) urgencyOfDeadline(now model.Instant) Urgency {
	lastLost := f.LastLost
	f.LastLost = model.Maybe[model.Instant]{}
	u := f.Assess(now).Urgency
	f.LastLost = lastLost
	return max(u, UrgencyCritical)
}
