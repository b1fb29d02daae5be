package predictor

import (
	"slices"
	"time"

	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/model"
)

// Urgency rates a pair by retention alone and by the default thresholds. It is released, and is kept for compatibility:
// its rules do not change. The verdict decides what is urgent, and also knows of expiries and the operator's settings.
type Urgency int

// The urgencies, the highest first.
const (
	UrgencyLost     Urgency = iota + 1 // records were lost: a page
	UrgencyCritical                    // a loss is near: a page
	UrgencyWarning                     // a warning
	UrgencyLater                       // a loss is forecast, beyond the warning horizon
	UrgencyUnknown                     // there is no forecast
	UrgencySafe                        // no loss is in sight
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
	// Deadline is when unread offsets are or were deleted; model.Forever if no loss is in sight.
	Deadline model.Maybe[model.Instant]
	// Deleted is set if the log start has passed the pair, at Deadline.
	Deleted bool
	// IfStopped is set if the consumption rate is unknown and Deadline assumes that the group reads nothing.
	IfStopped bool
	// SizeUnknown is set if the group lags and retention.bytes may delete its records before Deadline.
	SizeUnknown bool
}

// Assess rates the pair at now. It uses only exported fields, so it follows when stale values are withdrawn.
func (f *Forecast) Assess(now model.Instant) Assessment {
	if f.Unsubscribed && f.Status.Expected() { // a forecast built outside this package, without a Status
		left := *f
		left.Status, left.Unconsumed = StatusLeft, f.unconsumed()
		left.MinUrgency = 0
		return left.Assess(now)
	}
	a := Assessment{Deadline: f.Loss, Deleted: f.State == model.Known(Lost)}
	switch {
	case !f.Status.Expected():
		a.Deadline, a.Deleted = f.Unconsumed.Deadline, f.Unconsumed.Deleted
	case f.Loss.IsKnown() || !f.Stopped.IsKnown():
	case f.Stopped == never() || f.barelyBehind(now):
		a.Deadline = never()
	default:
		a.Deadline, a.IfStopped = f.Stopped, true
	}
	a.SizeUnknown = f.Basis.Has(TimeOnly) && f.Status.Expected() && f.State != model.Known(CaughtUp) && !f.barelyBehind(now)
	a.Urgency = f.urgency(a, now)
	if f.MinUrgency != 0 {
		a.Urgency = min(a.Urgency, f.MinUrgency)
	}
	return a
}

func (f *Forecast) urgency(a Assessment, now model.Instant) Urgency {
	deadline, known := a.Deadline.Get()
	within := func(longest time.Duration, divisor model.Millis) bool {
		horizon := model.MillisOf(longest)
		if retention, limited := f.Inputs.Lifetime.Get(); limited {
			horizon = min(horizon, retention/divisor)
		}
		return known && deadline <= now.Add(horizon)
	}
	lastLost, hasLost := f.LastLost.Get()
	expected := f.Status.Expected()
	oneOffset := f.Lag.Or(0) == 1 // it may be a transaction marker
	onSchedule := f.State == model.Known(Batch) && deadline == model.Forever
	switch {
	case expected && a.Deleted, hasLost && now.Sub(lastLost) < model.MillisOf(threshold.RecentLoss) && !f.Status.Retired():
		return UrgencyLost
	case expected && !a.IfStopped && !oneOffset && within(threshold.PageHorizon, threshold.PageDivisor):
		return UrgencyCritical
	case within(threshold.WarnHorizon, threshold.WarnDivisor), expected && !onSchedule && f.Used.Or(0) > threshold.WarnUsed:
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

// barelyBehind reports whether the lag is what a healthy consumer has between two commits.
func (f *Forecast) barelyBehind(now model.Instant) bool {
	return f.Used.Or(1) < commitLagRatio && now.Sub(f.NextStamp.Or(now)) <= commitLagAge
}

// Missing is WhyNoForecast without the pairs that would raise no warning by the default thresholds even if they had
// stopped.
func (f *Forecast) Missing(now model.Instant) (reason Reason, ok bool) {
	a := f.Assess(now)
	if a.IfStopped && a.Urgency > UrgencyWarning && !f.assumesStaleSourceStopped() {
		return 0, false
	}
	return f.WhyNoForecast(a)
}

// WhyNoForecast returns why a pair that may have unread records has no forecast. a is its assessment, whose Urgency
// is not read. ok is false if the pair has a forecast or needs none. Expired offsets are reported through ExpiredUnread
// instead. The forecast of a stale source is only a worst case, and does not count.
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
	return reason, reason == SingleOffsetGap || !emptyLog && f.Lag.Or(1) > 0
}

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
