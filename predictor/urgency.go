package predictor

import (
	"slices"
	"time"

	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/model"
)

// Urgency rates a pair by retention alone and by the default thresholds. A smaller value is more urgent.
//
// Urgency is a released API that is kept for compatibility, so its rules do not change. Package verdict decides alerts
// without it, and also considers the expiry of offsets and the operator's settings.
type Urgency int

// These are the urgencies of a pair, with the most urgent first.
const (
	UrgencyLost     Urgency = iota + 1 // Records were lost, which warrants a page.
	UrgencyCritical                    // A loss is forecast within the page horizon.
	UrgencyWarning                     // A loss may come within the warning horizon, or Forecast.Used is high.
	UrgencyLater                       // A loss is forecast, but beyond the warning horizon.
	UrgencyUnknown                     // The pair has no usable forecast.
	UrgencySafe                        // No loss is forecast.
)

var urgencyLabels = [...]string{
	UrgencyLost: "lost", UrgencyCritical: "critical", UrgencyWarning: "warning",
	UrgencyLater: "later", UrgencyUnknown: "unknown", UrgencySafe: "safe",
}

// String returns the value of the JSON field.
func (u Urgency) String() string { return label(urgencyLabels[:], int(u)) }

// Urgencies lists every urgency, the highest first.
func Urgencies() []Urgency { return enumerate[Urgency](len(urgencyLabels)) }

// Assessment rates a pair by the default thresholds.
type Assessment struct {
	Urgency Urgency
	// Deadline is when unread offsets will be or were deleted. It is model.Forever if no loss is forecast.
	Deadline model.Maybe[model.Instant]
	// Deleted is set if unread offsets are already deleted. Deadline is then the time when that was seen.
	Deleted bool
	// IfStopped is set if the consumption rate is unknown and Deadline assumes that the group reads nothing.
	IfStopped bool
	// SizeUnknown is set if the group lags and retention.bytes may delete its records before Deadline.
	SizeUnknown bool
}

// Assess rates the pair at now. It reads only the forecast's exported fields, so if a caller clears stale values from
// the forecast, the assessment reflects that.
func (f *Forecast) Assess(now model.Instant) Assessment {
	expected := f.Status.Expected()
	if f.Unsubscribed && expected {
		// A forecast that was built outside this package may lack a Status. Assess it as a group that left the topic.
		left := *f
		left.Status = StatusLeft
		left.Unconsumed = f.unconsumed()
		left.MinUrgency = 0
		return left.Assess(now)
	}
	a := Assessment{Deadline: f.Loss, Deleted: f.State == model.Known(Lost)}
	rateUnknown := !f.Loss.IsKnown() && f.Stopped.IsKnown()
	switch {
	case !expected:
		a.Deadline = f.Unconsumed.Deadline
		a.Deleted = f.Unconsumed.Deleted
	case rateUnknown && (f.Stopped == never() || f.barelyBehind(now)):
		a.Deadline = never()
	case rateUnknown:
		a.Deadline = f.Stopped
		a.IfStopped = true
	}
	if expected && f.Basis.Has(TimeOnly) {
		a.SizeUnknown = f.State != model.Known(CaughtUp) && !f.barelyBehind(now)
	}
	a.Urgency = f.urgency(a, now)
	if f.MinUrgency != 0 {
		a.Urgency = min(a.Urgency, f.MinUrgency)
	}
	return a
}

// urgency applies the default thresholds to an assessment whose other fields are set.
func (f *Forecast) urgency(a Assessment, now model.Instant) Urgency {
	expected := f.Status.Expected()
	lastLost, hasLost := f.LastLost.Get()
	belowLogStart := expected && a.Deleted
	lostRecently := hasLost && now.Sub(lastLost) < model.MillisOf(threshold.RecentLoss) && !f.Status.Retired()
	if belowLogStart || lostRecently {
		return UrgencyLost
	}

	deadline, known := a.Deadline.Get()
	// dueWithin reports whether the time to the deadline is at most longest, and at most Inputs.Lifetime / divisor.
	dueWithin := func(longest time.Duration, divisor model.Millis) bool {
		horizon := model.MillisOf(longest)
		if lifetime, limited := f.Inputs.Lifetime.Get(); limited {
			horizon = min(horizon, lifetime/divisor)
		}
		return known && deadline <= now.Add(horizon)
	}
	mayBeMarker := f.Lag.Or(0) == 1 // A single unread offset may be a transaction marker.
	canPage := expected && !a.IfStopped && !mayBeMarker
	batchOnSchedule := f.State == model.Known(Batch) && deadline == model.Forever
	usesMuchRetention := expected && !batchOnSchedule && f.Used.Or(0) > threshold.WarnUsed
	switch {
	case canPage && dueWithin(threshold.PageHorizon, threshold.PageDivisor):
		return UrgencyCritical
	case dueWithin(threshold.WarnHorizon, threshold.WarnDivisor), usesMuchRetention:
		return UrgencyWarning
	case !known || a.IfStopped:
		return UrgencyUnknown
	case deadline != model.Forever:
		return UrgencyLater
	case a.SizeUnknown:
		return UrgencyUnknown
	}
	return UrgencySafe
}

// barelyBehind reports whether the lag is no more than a healthy consumer has between two commits.
func (f *Forecast) barelyBehind(now model.Instant) bool {
	return f.Used.Or(1) < commitLagRatio && now.Sub(f.NextStamp.Or(now)) <= commitLagAge
}

// Missing returns why a pair that may have unread records has no forecast, like WhyNoForecast. Unlike that method, it
// returns false for a pair that would raise no warning by the default thresholds even if its group had stopped.
func (f *Forecast) Missing(now model.Instant) (reason Reason, ok bool) {
	a := f.Assess(now)
	if a.IfStopped && a.Urgency > UrgencyWarning && !f.assumesStaleSourceStopped() {
		return 0, false
	}
	return f.WhyNoForecast(a)
}

// WhyNoForecast returns why a pair that may have unread records has no forecast. a is the pair's assessment, whose
// Urgency is not read. ok is false if the pair has a forecast or needs none, and for an expired offset, which is reported
// through ExpiredUnread instead. A forecast from stale external offsets is only a worst case, so it counts as missing.
func (f *Forecast) WhyNoForecast(a Assessment) (reason Reason, ok bool) {
	if f.assumesStaleSourceStopped() {
		return Stale, true
	}
	reason, ok = f.Reason.Get()
	hasDeadline := a.Deadline.IsKnown() && !a.IfStopped
	if !ok || hasDeadline || f.ExpiredUnread.IsKnown() {
		return 0, false
	}
	emptyLog := f.Inputs.End.IsKnown() && f.Inputs.End == f.Inputs.LogStart
	mayHaveUnread := !emptyLog && f.Lag.Or(1) > 0
	return reason, reason == SingleOffsetGap || mayHaveUnread
}

// assumesStaleSourceStopped reports whether the pair's external offsets are stale, so that the forecast assumes that the
// consumer stopped at the last known offset.
func (f *Forecast) assumesStaleSourceStopped() bool {
	return f.StaleAge.IsKnown() && f.Status.Expected() && f.State == model.Known(Stalled)
}

// UnreadableGroups returns the sorted names of the UnknownGroups that may have unread records. A group that commits
// nothing is not among them: it has no offset to lose.
func (r *Report) UnreadableGroups() (names []string) {
	for name, reason := range r.UnknownGroups {
		if reason != NoCommit {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}
