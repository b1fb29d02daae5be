package lowering

// This file finds the objections that follow from the records which the groups have not read.

import (
	"slices"

	"kafka-retention-exporter/advice/readers"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/objection"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/unread"
)

// kindOfRetired has the objection of a group that seems retired and has unread records.
var kindOfRetired = map[unread.Reason]objection.Kind{
	unread.Visitor:   objection.Visitor,
	unread.Abandoned: objection.Abandoned,
	unread.Left:      objection.Left,
	unread.Replaced:  objection.Replaced,
}

// addGroup takes the forecasts of one group.
func (j *judge) addGroup(pairs []forecast.Pair) {
	name := pairs[0].Key.Group
	group, hasMembers := j.Group(name, j.Topic), j.Snapshot.Groups[name].HasMembers()
	hasOffsets := slices.ContainsFunc(pairs, func(f forecast.Pair) bool { return f.Position.IsCommitted() || f.Position.HasExpired() })
	for i := range pairs {
		f := &pairs[i]
		records := group.Records(f)
		if records.Reason.Need() == unread.NeedNotRead {
			continue
		}
		if records.Reason == unread.Uncommitted && hasMembers {
			j.Found.Add(objection.Joining, name)
		}
		if j.deletesSooner {
			j.addUnread(f, records, hasOffsets)
		}
		// Offsets that may be markers have their own objection. It only warns of a forced restore, and a near loss must page.
		hasOwnObjection := records.Reason == unread.MayBeMarkers && j.Asker != Protect
		if unread.Reads(f) && !hasOwnObjection {
			j.addForecast(f)
		}
	}
}

// addUnread adds the objections that have no horizon: those of a group that only may read, and that of a stopped one.
func (j *judge) addUnread(f *forecast.Pair, records unread.Records, hasOffsets bool) {
	group, now := f.Key.Group, j.Forecasts.At
	hasUnread := records.From < f.Log.End.Or(records.From+1)
	isOverdue := hasUnread && !f.Backlog.CommitIsNotDue
	lacksCommit := records.Reason == unread.Uncommitted || records.Reason == unread.InUse && records.From < records.MustFrom
	mayLeaveRecords := records.Reason == unread.MayBeMarkers && isOverdue && !IsJobOnSchedule(f, now)
	switch kind, seemsRetired := kindOfRetired[records.Reason]; {
	case seemsRetired && hasUnread:
		j.Found.Add(kind, group)
	case seemsRetired:
		j.Found.Add(objection.MayReturn, group)
	case lacksCommit && isOverdue && !hasOffsets:
		j.Found.Add(objection.Uncommitted, group)
	case lacksCommit && isOverdue:
		j.Found.Add(objection.PartlyCommitted, group)
	case mayLeaveRecords && f.Backlog.Markers == forecast.LikelyMarkers:
		j.Found.Add(objection.RequiredAtMarkers, group)
	case mayLeaveRecords:
		j.Found.Add(objection.MayBeMarkers, group)
	}
	waitsForRun := f.State == model.Known(forecast.Batch) && f.Lag().Or(0) > 0
	if records.Reason == unread.InUse && (f.HasStopped(now) || waitsForRun) && !IsJobOnSchedule(f, now) {
		j.Found.Add(objection.Stopped, group)
	}
}

// addForecast adds what speaks against the limits for a pair that is expected to read. It goes by the earliest possible
// deletion, so neither a consumption rate nor an alert threshold can make them safe.
func (j *judge) addForecast(f *forecast.Pair) {
	group, now := f.Key.Group, j.Forecasts.At
	if f.ExpiredUnread().Or(0) > 0 {
		if j.deletesSooner || j.Asker != WhatIf {
			j.Found.Add(objection.Expired, group)
		}
		return
	}
	if j.Asker == WhatIf {
		return // It has a horizon of its own, and names the offsets that it lacks.
	}
	earliestLoss, isKnown := EarliestLoss(j.Forecasts, f).Get()
	if !isKnown {
		earliestLoss, isKnown = f.LossIfStopped(now).At.Get()
	}
	switch {
	case !j.Fresh(f):
		j.Found.Add(objection.LagUnknown, group)
	case !f.KeepsUp() && j.lowersUnmeasuredLimit(f):
		j.Found.Add(objection.SizeUnknown, group)
	case !UsedHalfOfRetention(f).Or(true):
		return // Its lag is known to be less than half of the lower retention.
	case !isKnown:
		j.Found.Add(objection.NoForecast, group)
	case earliestLoss <= now.Add(j.Lead(f, 0)):
		j.Found.Add(objection.Loses, group)
	}
}

// lowersUnmeasuredLimit reports whether f is a forecast under a lower retention.bytes, for a log whose size is unknown. An
// estimate from offsets does not show what that limit keeps.
func (j *judge) lowersUnmeasuredLimit(f *forecast.Pair) bool {
	isLower := topicconfig.RetentionBytes.KeepsLess(int64(j.Lower.Size), int64(j.Present.Size))
	return isLower && f.Log.Basis.Has(logs.TimeOnly|logs.Offsets)
}

// addGroupsWithoutOffsets adds the groups that may return to the topic, although they have no forecast on it.
func (j *judge) addGroupsWithoutOffsets() {
	j.Found.Add(objection.Remembered, j.Readers.RememberedOn(j.Snapshot, j.Report, j.Topic)...)
	for _, r := range j.Habits.Readers {
		if r.Standing == readers.Deleted && j.Readers.IsRequired(r.Group, j.Topic) {
			j.Found.Add(objection.RequiredAbsent, r.Group)
		}
	}
}

// addSkips adds the groups that may have skipped records which they can still read.
func (j *judge) addSkips() {
	for i := range j.Report.Losses {
		switch loss := &j.Report.Losses[i]; {
		case loss.Topic != j.Topic || j.isExempt(loss.Group):
			continue
		case j.Readers.WarnsOfSkip(loss):
			j.Found.Add(objection.Skipped, loss.Group)
		case loss.UnreadInLog().Len() == 0 || loss.ReadByOverride:
			continue
		case loss.IsExplainedByEarliest() && !j.neverJoined(loss.Group):
			j.Found.Add(objection.MayHaveSkipped, loss.Group)
		default:
			j.Found.Add(objection.SkipInDoubt, loss.Group)
		}
	}
}

// WouldAlert returns the groups that would have an alert for records that they must read. forecasts are those of
// the topic under its lower limits.
func (p *Poll) WouldAlert(alerts *verdict.Judge, topic string, forecasts *forecast.TopicReport) (groups []string) {
	mustRead := forecasts.Without(func(f *forecast.Pair) bool { return p.Group(f.Key.Group, topic).Records(f).Reason != unread.InUse })
	verdicts := alerts.EvaluateWithoutPlans(verdict.Input{
		Snapshot: p.Snapshot, Report: mustRead.Report(), Settings: p.Readers.Settings, Protected: p.Readers.Protected,
	})
	for i := range verdicts {
		if v := &verdicts[i]; v.Topic == topic && v.RetentionAlerts() {
			groups = append(groups, v.Group)
		}
	}
	return groups
}

// neverJoined reports whether a group only stores commits. Its consumer may take its offsets from elsewhere.
func (j *judge) neverJoined(group string) bool {
	return slices.ContainsFunc(j.Forecasts.Pairs, func(f forecast.Pair) bool { return f.Key.Group == group && f.Standing.NeverJoined })
}

// IsJobOnSchedule reports whether a group runs at regular times, is not overdue, and loses nothing before its next run.
func IsJobOnSchedule(f *forecast.Pair, now model.Instant) bool {
	return verdict.OnSchedule(f) && f.Pace.RunPeriod.IsKnown() && now <= f.Pace.RunDueBy.Or(model.Forever)
}
