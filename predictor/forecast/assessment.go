package forecast

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/internal/retention"
	"kafka-retention-exporter/predictor/logs"
)

// Assessment says when a group loses records on a partition.
type Assessment struct {
	// Deadline is when unread offsets will be or were deleted. It is model.Forever if no loss is forecast.
	Deadline model.Maybe[model.Instant]
	// Deleted is set if unread offsets are already deleted. Deadline is then the time when that was seen.
	Deleted bool
	// IfStopped is set if the consumption rate is unknown and Deadline assumes that the group reads nothing.
	IfStopped bool
	// SizeUnknown is set if the group lags and the log's size is unknown, so that retention.bytes may delete its records
	// earlier than Deadline says.
	SizeUnknown bool
}

// Assess returns when the group loses records, as of now.
func (f *Pair) Assess(now model.Instant) Assessment {
	expected := f.Status.Expected()
	a := Assessment{Deadline: f.AtItsRate.At, Deleted: f.State == model.Known(Lost)}
	// f.AtItsRate.At is the loss time at the group's consumption rate, and f.Stopped is the loss time if it reads nothing more.
	rateUnknown := !f.AtItsRate.At.IsKnown() && f.Stopped().IsKnown()
	switch {
	case !expected:
		a.Deadline = f.Unconsumed.Deadline
		a.Deleted = f.Unconsumed.Deleted
	case rateUnknown && (f.Stopped() == Never() || f.BarelyBehind(now)):
		a.Deadline = Never()
	case rateUnknown:
		a.Deadline = f.Stopped()
		a.IfStopped = true
	}
	// TimeOnly means that retention.bytes is set but was ignored, because the log's size is unknown.
	a.SizeUnknown = f.Log.Basis.Has(logs.TimeOnly) && f.IsBehind(now)
	return a
}

// MayLoseSooner reports whether the pair's times are only upper bounds, because they leave out retention.bytes.
func (f *Pair) MayLoseSooner() bool {
	lacksNextDeletion := f.Log.Basis.Has(logs.Unconfirmed|logs.Nominal) && f.State == model.Known(Lost)
	return f.Log.Basis.Has(logs.TimeOnly) || f.Log.Basis.Has(logs.Offsets) && lacksNextDeletion
}

// IsBehind reports whether a group that is expected to read has more lag than a healthy consumer.
func (f *Pair) IsBehind(now model.Instant) bool {
	return f.Status.Expected() && f.State != model.Known(CaughtUp) && !f.BarelyBehind(now)
}

// IsNearLoss reports whether the deadline is within the default horizon of a warning, or the lag takes up more of the
// retention than a warning allows. Past losses do not count, unless the group is still below the log start.
func (f *Pair) IsNearLoss(now model.Instant) bool {
	a, expected := f.Assess(now), f.Status.Expected()
	horizon := model.MillisOf(threshold.WarnHorizon)
	if lifetime, limited := f.Log.Lifetime.Get(); limited {
		horizon = min(horizon, lifetime/threshold.WarnDivisor)
	}
	deadline, known := a.Deadline.Get()
	isDue := known && deadline <= now.Add(horizon)
	batchOnSchedule := f.State == model.Known(Batch) && deadline == model.Forever
	usesMuchRetention := !batchOnSchedule && f.Backlog.Used.Or(0) > threshold.WarnUsed
	return isDue || expected && (a.Deleted || usesMuchRetention)
}

// LostRecently reports whether a group that is still in use has lost records within threshold.RecentLoss.
func (f *Pair) LostRecently(now model.Instant) bool {
	lastLost, hasLost := f.Losses.Last.Get()
	return hasLost && now.Sub(lastLost) < model.MillisOf(threshold.RecentLoss) && !f.Status.Retired()
}

// BarelyBehind reports whether the lag is no more than a healthy consumer has between two commits.
func (f *Pair) BarelyBehind(now model.Instant) bool {
	return isCommitLag(f.Backlog.Used, f.Backlog.NextTimestamp, now)
}

func isCommitLag(used model.Maybe[float64], nextTimestamp model.Maybe[model.Instant], now model.Instant) bool {
	return used.Or(1) < commitLagRatio && now.Sub(nextTimestamp.Or(now)) <= CommitLagAge
}

// Missing returns why there is no forecast for a group that may have unread records, like WhyNoForecast. In addition,
// it returns false if only the consumption rate is unknown (a.IfStopped) and even a stopped group would be far from
// a loss.
func (f *Pair) Missing(now model.Instant) (reason Reason, ok bool) {
	a := f.Assess(now)
	isFarEvenIfStopped := a.IfStopped && !f.Quality.WasNearLoss && !f.IsNearLoss(now) && !f.LostRecently(now)
	if isFarEvenIfStopped && !f.assumesStaleSourceStopped() {
		return 0, false
	}
	return f.WhyNoForecast(a)
}

// WhyNoForecast returns why there is no forecast for a group that may have unread records. a is the assessment of f.
// ok is false if there is a forecast, if none is needed, or if the committed offset has
// expired, which ExpiredUnread reports. A forecast from stale offsets stored outside Kafka is only a worst case, so it
// counts as missing. So does one that holds only if an offset is moved back from beyond the log end.
func (f *Pair) WhyNoForecast(a Assessment) (reason Reason, ok bool) {
	if f.assumesStaleSourceStopped() {
		return Stale, true
	}
	if f.Position.BeforeOvershoot.IsKnown() {
		return BeyondEnd, true
	}
	reason, ok = f.Quality.Reason.Get()
	hasDeadline := a.Deadline.IsKnown() && !a.IfStopped
	if !ok || hasDeadline || f.Position.HasExpired() {
		return 0, false
	}
	emptyLog := f.Log.End.IsKnown() && f.Log.End == f.Log.Start
	mayHaveUnread := !emptyLog && f.Lag().Or(1) > 0
	// SingleOffsetGap means that one unread offset was deleted. It may have been a record, so it counts even without lag.
	return reason, reason == SingleOffsetGap || mayHaveUnread
}

// assumesStaleSourceStopped reports whether the group's offsets are stored outside Kafka and are stale, so that the
// forecast assumes that the consumer stopped at the last known offset.
func (f *Pair) assumesStaleSourceStopped() bool {
	return f.Quality.StaleAge.IsKnown() && f.Status.Expected() && f.State == model.Known(Stalled)
}

// UnreadableGroups returns the sorted names of the groups whose partitions cannot be determined, and that may have
// unread records. It leaves out groups that commit nothing, because they have no position that retention could
// overtake.
func (r *Report) UnreadableGroups() (names []string) {
	for name, reason := range r.UnknownGroups {
		if reason != NoCommit {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// Never returns the known time model.Forever, which says that an event will not happen.
func Never() model.Maybe[model.Instant] { return model.Known(model.Forever) }

// BytesOfLimit returns how much of retention.bytes the backlog takes up. Unlike Backlog.Bytes, it may go by offsets.
func (f *Pair) BytesOfLimit() model.Maybe[model.Bytes] {
	offsets, counted := f.Backlog.Offsets.Get()
	if bytes, estimated := f.Log.EstimatedBytes(float64(offsets)).Get(); estimated && counted {
		return model.Known(model.Saturate[model.Bytes](bytes))
	}
	return f.Backlog.Bytes
}

// RetentionNeededForBacklog returns the least retention.ms and retention.bytes that keep the group's backlog. Each is 0 if it
// is unknown.
func (f *Pair) RetentionNeededForBacklog(now model.Instant) (age model.Millis, bytes model.Bytes) {
	age, bytes = max(0, f.Backlog.Age.Or(0)-f.Backlog.AgeMargin), f.Backlog.Bytes.Or(0)
	// Polls date a record more closely than lookups, so its timestamp counts only if that is clearly older.
	precision := f.Log.RetentionMs.Or(0) / retention.FineDivisor
	if byTimestamp, dated := model.RecordAge(f.Backlog.NextTimestamp.Or(now), now); dated && byTimestamp > f.Backlog.Age.Or(0)+f.Backlog.AgeMargin+precision {
		age = byTimestamp
	}
	return age, bytes
}

// RetentionNeeded is RetentionNeededForBacklog, but includes the unread records that are deleted already.
func (f *Pair) RetentionNeeded(now model.Instant) (age model.Millis, bytes model.Bytes) {
	age, bytes = f.RetentionNeededForBacklog(now)
	deleted := f.Log.Start.Or(0) - f.Position.Committed().Or(0)
	if f.State == model.Known(Lost) && deleted > 0 {
		age = max(age, now.Sub(f.Pace.ProgressAt.Or(now)))
		bytes = model.Saturate[model.Bytes](float64(bytes) * (1 + float64(deleted)/float64(max(1, f.Lag().Or(0)))))
	}
	return age, bytes
}
