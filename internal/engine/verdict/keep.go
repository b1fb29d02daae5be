package verdict

// This file decides whether an alert is kept because an input is missing. Four other places deal with missing inputs,
// and each answers a different question:
//
//   - The predictor sets Forecast.Incomplete if a poll has not read all inputs of a pair. It also holds the released
//     Urgency of that pair, which no verdict reads.
//   - ClearStale sets Forecast.Incomplete if the inputs are too old. It keeps no alert by itself.
//   - absent.go remembers an alert that has ended because its committed offsets vanished, in case they come back.
//   - Verdict.Outdated goes on showing the last alerts while there is no new report at all.

import (
	"cmp"

	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// keepIfInputIsMissing is called for an alert of the last verdict whose severity the present report no longer reaches.
// If a missing input may be the reason, it returns the alert with its last message and deadline, and true.
func (s *subject) keepIfInputIsMissing(old Alert) (kept Alert, ok bool) {
	if s.awaitsOffsetsAfterRestart(&old) {
		old.state.AbsentSince = cmp.Or(old.state.AbsentSince, s.now)
		return s.keep(old), true
	}
	if s.lacksInput(&old) {
		return s.keep(old), true
	}
	return Alert{}, false
}

// keep returns an alert that cannot be updated, with its last message and deadline. That deadline still draws nearer,
// so a warning becomes critical once the deadline is within the page threshold. It stays a warning if the group's
// offsets can be read and only its consumption rate is not known yet.
func (s *subject) keep(a Alert) Alert {
	pageIsDue := a.state.PageAt != 0 && a.state.PageAt <= s.now
	if a.state.Severity != alertconfig.Warning || !pageIsDue {
		return a
	}
	if s.anyAlertingPair(&a, lacksHistory) {
		return a
	}
	a.state.Severity = alertconfig.Critical
	a.state.Since = s.now
	return a
}

// lacksHistory reports whether a pair has no loss forecast because it has not been watched for long enough.
func lacksHistory(f *predictor.Forecast) bool {
	return f.Reason == model.Known(predictor.NotEnoughHistory)
}

// awaitsOffsetsAfterRestart reports whether an alert from the state file is still waiting for a committed offset that
// is missing. It waits for Input.MaxAge, because a coordinator that is loading may omit offsets without an error.
func (s *subject) awaitsOffsetsAfterRestart(a *Alert) bool {
	if !a.state.Restored {
		return false
	}
	waited := s.now.Sub(cmp.Or(a.state.AbsentSince, s.now))
	return waited < s.maxAge && s.offsetsAbsent(a)
}

// lacksInput reports whether the report lacks an input that is needed to tell whether an alert is over.
func (s *subject) lacksInput(a *Alert) bool {
	if a.Name == ForecastMissing {
		return false // This alert is about the missing input itself, and ends with its reason.
	}
	if len(s.pairs) == 0 {
		return s.groupIsUnreadable(s.group)
	}
	isAboutPastLoss := a.Name == RecordsLost && a.state.Risk != Losing
	warnsOfSkip := a.Name == LossPredicted && a.Reason == skippedReason
	if isAboutPastLoss || warnsOfSkip {
		return false // The loss records decide when these alerts end, so they need no forecast.
	}
	return s.anyAlertingPair(a, func(f *predictor.Forecast) bool { return s.pairLacksInput(a, f) })
}

// pairLacksInput reports whether the forecast f lacks a value that is needed to tell whether the alert's risk is over
// on that partition.
func (s *subject) pairLacksInput(a *Alert, f *predictor.Forecast) bool {
	risk := a.state.Risk
	isAboutExpiry := risk == OffsetsExpire || risk == OffsetsExpired
	switch {
	case isAboutExpiry && f.Reason == model.Known(predictor.ExpiredPosition):
		// The offset has expired, so all that matters is how many records it has left unread.
		return !f.ExpiredUnread.IsKnown() && !StatusOf(f).Retired()
	case risk == OffsetsExpire && lacksExpiryTime(f):
		return true
	case risk == RetentionUsed && lacksUsedRatio(f):
		return true
	}
	return f.Incomplete && !s.loweredByNewSettings(a, f)
}

// lacksExpiryTime reports whether a group without members has a committed offset that may expire at an unknown time.
// An offset that the group keeps committing unchanged does not count, because no input is missing there.
func lacksExpiryTime(f *predictor.Forecast) bool {
	mayExpire := f.Position.IsKnown() && f.Inputs.GroupState == emptyState && !f.OffsetRenewed
	return mayExpire && !f.OffsetExpires.IsKnown()
}

// lacksUsedRatio reports whether a pair has a backlog to read, and it is unknown what share of the retention that
// backlog has used.
func lacksUsedRatio(f *predictor.Forecast) bool {
	hasBacklog := f.Lag.Or(0) > 0 && f.State != model.Known(predictor.CaughtUp)
	return hasBacklog && StatusOf(f).Expected() && !f.Used.IsKnown()
}

// loweredByNewSettings reports whether a changed retention limit or threshold lowers an alert even if the group reads
// no more. The alert can then fall without the consumption rate, which a new exporter may not know for an hour.
func (s *subject) loweredByNewSettings(a *Alert, f *predictor.Forecast) bool {
	lacksOnlyRate := lacksHistory(f) && f.Stopped.IsKnown()
	if !lacksOnlyRate || s.operatorSettingsOf(f) == a.state.Settings {
		return false
	}
	if a.Name == HalfUsed {
		byUsedRatio := condition{used: f.Used.Or(1)}
		return s.severity(&byUsedRatio, toKeep).Rank() < a.state.Severity.Rank()
	}
	return s.severityOfDeadline(f.Stopped, f).Rank() < a.state.Severity.Rank()
}

// hidesEarlierDeadline reports whether updating the LossPredicted alert old from the condition lead would replace its
// deadline by a later one, although the partition with the old deadline lacks an input and may be as urgent as before.
func (s *subject) hidesEarlierDeadline(lead *condition, old Alert) bool {
	if lead.id.name != LossPredicted || compareDeadlines(old.Deadline, lead.deadline) >= 0 {
		return false
	}
	samePartition := lead.pair.Key.Partition == old.state.Partition
	if samePartition && lead.pair.Unmoved && lead.risk == Retention {
		return false // The deadline of a pair that has never moved needs no consumption rate, so it is a true update.
	}
	old.state.Partitions = []int32{old.state.Partition} // Only the partition with the old deadline matters here.
	return s.lacksInput(&old)
}
