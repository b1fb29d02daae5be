package verdict

// This file decides whether an alert is kept because an input is missing. Four other places deal with missing inputs,
// and each answers a different question:
//
//   - The predictor sets Quality.Incomplete if a poll has not read all inputs of a pair.
//   - Pair.WithoutStale sets Quality.Incomplete if the inputs are too old. It keeps no alert by itself.
//   - absent.go remembers an alert that has ended because its committed offsets vanished, in case they come back.
//   - Verdict.Outdated goes on showing the last alerts while there is no new report at all.

import (
	"cmp"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/alertconfig"
)

// keepIfInputIsMissing is called for an alert of the last verdict whose severity the present report no longer reaches.
// If a missing input may be the reason, it returns the alert with its last message and deadline, and true.
func (l *lifecycle) keepIfInputIsMissing(old Alert) (kept Alert, ok bool) {
	if l.awaitsOffsetsAfterRestart(&old) {
		old.state.AbsentSince = cmp.Or(old.state.AbsentSince, l.now)
		return l.keep(old), true
	}
	if l.lacksInput(&old) {
		return l.keep(old), true
	}
	return Alert{}, false
}

// keep returns an alert that a missing input prevents from being updated, with its last message and deadline. That
// deadline still draws nearer, so a warning becomes critical once the deadline is within the page threshold. It stays a
// warning if a partition has just not been watched for long enough to know its consumption rate.
func (l *lifecycle) keep(a Alert) Alert {
	pageIsDue := a.state.pageIsDue(l.now) && !l.anyAlertingPair(&a, (*forecast.Pair).LacksHistory)
	switch _, never := l.pager.whyGroupNeverPages(); {
	case never:
		a.state.Severity = alertconfig.Warning
	case a.state.Severity == alertconfig.Warning && (pageIsDue || a.Name == RecordsLost):
		a.state.Severity, a.state.Since = alertconfig.Critical, l.now
	}
	return a
}

// awaitsOffsetsAfterRestart reports whether an alert from the state file is still waiting for a committed offset that
// is missing. It waits for Input.MaxAge, because a coordinator that is loading may omit offsets without an error.
func (l *lifecycle) awaitsOffsetsAfterRestart(a *Alert) bool {
	if !a.state.Restored {
		return false
	}
	waited := l.now.Sub(cmp.Or(a.state.AbsentSince, l.now))
	return waited < l.in.MaxAge && l.offsetsAbsent(a)
}

// lacksInput reports whether the report lacks an input that is needed to tell whether an alert is over.
func (l *lifecycle) lacksInput(a *Alert) bool {
	if a.Name == ForecastMissing {
		// This alert reports the missing input itself, so a missing input must not keep it from ending.
		return false
	}
	if a.Name == MaxLagExceeded && l.maxLag == 0 {
		return false // The operator has removed the limit.
	}
	if len(l.pairs) == 0 {
		return l.report.MayLackOffsetsOf(l.Group, l.snapshot)
	}
	// The risk Losing means that the group is still below the log start, so that its loss is not over.
	isAboutPastLoss := a.Name == RecordsLost && a.state.Risk != Losing && !l.hasOnlyPageForNextLoss(a)
	warnsOfSkip := a.Name == LossPredicted && a.Reason == skippedReason
	if isAboutPastLoss || warnsOfSkip {
		// An alert about a past loss or skipped records ends by the report's list of losses, and needs no forecast.
		return false
	}
	return l.anyAlertingPair(a, func(f *forecast.Pair) bool { return l.pairLacksInput(a, f) })
}

// hasOnlyPageForNextLoss reports whether a RecordsLost alert is also the page for a coming loss, and no other page takes that over.
func (l *lifecycle) hasOnlyPageForNextLoss(a *Alert) bool {
	if a.state.Risk == Skipped || a.state.PageAt == 0 {
		return false
	}
	predicted, _ := l.risks.highestSeverity(alertID{name: LossPredicted}, toRaise)
	isNear := func(f *forecast.Pair) bool {
		return l.thresholds.severityOfDeadline(a.Deadline, f) == alertconfig.Critical
	}
	return predicted != alertconfig.Critical && l.anyAlertingPair(a, isNear)
}

// pairLacksInput reports whether the forecast f lacks a value that is needed to tell whether the alert's risk is over
// on that partition.
func (l *lifecycle) pairLacksInput(a *Alert, f *forecast.Pair) bool {
	risk := a.state.Risk
	isAboutExpiry := risk == OffsetsExpire || risk == OffsetsExpired
	needsAge := risk == RetentionUsed || a.state.ByAge
	switch {
	case isAboutExpiry && f.Quality.Reason == model.Known(forecast.ExpiredPosition):
		// The committed offset has expired, so the only input needed is the count of unread offsets after it. A retired
		// group (abandoned, or gone from the topic) does not need even that.
		return !f.Position.HasExpired() && !f.Status.Retired()
	case risk == OffsetsExpire && lacksExpiryTime(f):
		return true
	case needsAge && lacksUsedRatio(f):
		return true
	case risk == Late: // A wait needs only the offsets.
		return f.Quality.Incomplete && !unreadOffsets(f).IsKnown()
	}
	// Any other missing input counts, unless the alert's severity falls regardless of it.
	return f.Quality.Incomplete && !l.fallsEvenIfStopped(a, f)
}

// lacksExpiryTime reports whether a group without members has a committed offset that may expire at an unknown time. An
// offset that looks unused, or that the group keeps committing unchanged (OffsetRenewed), does not count: its expiry
// time can be unknown even with all inputs present.
func lacksExpiryTime(f *forecast.Pair) bool {
	mayExpire := f.Position.IsCommitted() && f.Standing.GroupState == model.EmptyState && !f.Position.Renewed && !f.Position.LooksUnused
	return mayExpire && !f.Expiry.At.IsKnown() && !f.Expiry.Estimate.IsKnown()
}

// lacksUsedRatio reports whether a pair has a backlog to read, and it is unknown what share of the retention that
// backlog has used.
func lacksUsedRatio(f *forecast.Pair) bool {
	hasBacklog := f.Lag().Or(0) > 0 && f.State != model.Known(forecast.CaughtUp)
	return hasBacklog && f.Status.Expected() && !f.Backlog.Used.IsKnown()
}

// fallsEvenIfStopped reports whether the alert's severity falls even if the group reads no more, as after a large advance
// or a raise of the retention. The alert then need not wait for the consumption rate, which a newly started exporter may
// not know for an hour.
func (l *lifecycle) fallsEvenIfStopped(a *Alert, f *forecast.Pair) bool {
	lacksOnlyRate := f.LacksHistory() && f.Stopped().IsKnown()
	if !lacksOnlyRate {
		return false
	}
	// A HalfUsed alert is judged by the lag as a share of the retention, and any other by the time left.
	if a.Name == HalfUsed {
		byUsedRatio := condition{used: f.Backlog.Used.Or(1)}
		return l.thresholds.severity(&byUsedRatio, toKeep).Rank() < a.state.Severity.Rank()
	}
	return l.thresholds.severityOfDeadline(f.LossIfStopped(l.now).At, f).Rank() < a.state.Severity.Rank()
}

// hidesEarlierDeadline reports whether old, an alert about a coming loss, must keep its deadline rather than take the later
// deadline of lead. It must if the partition with the old deadline lacks an input, and so may be as urgent as before.
func (l *lifecycle) hidesEarlierDeadline(lead *condition, old Alert) bool {
	mayHideDeadline := lead.id.name == LossPredicted || lead.risk == Lost
	if !mayHideDeadline || compareDeadlines(old.Deadline, lead.deadline) >= 0 {
		return false
	}
	samePartition := lead.pair.Key.Partition == old.state.Partition
	if samePartition && lead.pair.Pace.Unmoved && lead.risk == Retention {
		// The offset has never been seen to advance, so its new deadline holds without a consumption rate.
		return false
	}
	old.state.Partitions = []int32{old.state.Partition} // Only the partition with the old deadline matters here.
	return l.lacksInput(&old)
}

// redescribeIfResumed returns a kept alert with a new message and deadline if its group was stopped and has read since,
// at a rate that is not known yet. The severity stays.
func (l *lifecycle) redescribeIfResumed(kept Alert) Alert {
	lead := l.risks.leadingCondition(kept.id())
	if lead == nil || lead.risk != Retention || lead.pair.Key.Partition != kept.state.Partition {
		return kept
	}
	if !kept.hasStopped() || lead.pair.Pace.Unmoved || !lead.pair.LacksHistory() {
		return kept
	}
	return describe(l.risks, lead, kept.state)
}
