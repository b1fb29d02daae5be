package verdict

// This file finds the risks that continue an open page. A page ends only on a new fact:
//
//   - The group has committed another offset, has been replaced, or has left the topic.
//   - Its offsets were renewed, or were deleted with the group or the topic.
//   - A limit, a threshold or an override has changed, or a deletion has moved with the traffic.
//   - The page has lasted for threshold.RecentLoss after a loss, or for threshold.UnresolvedLoss after an expiry.
//
// Once a page has returned, commits end it only if a stop of the group would no longer page; see returned.go.
//
// The guesses that keep a page from starting, such as that an offset is a transaction marker, do not end one. Nor does a
// loss that has shortened the backlog. keep.go covers inputs that are missing.

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/alertconfig"
)

// markOpenPage marks the conditions that continue the page of the last verdict, because their partition has no new fact.
func (rf *riskFinder) markOpenPage() {
	i := slices.IndexFunc(rf.previous, Alert.isUrgentLoss)
	if i < 0 {
		return
	}
	page := &rf.previous[i]
	for _, f := range rf.pairs {
		if f.Status.Retired() {
			continue
		}
		raisedPage := slices.Contains(page.state.Partitions, f.Key.Partition)
		var open *condition
		switch {
		case page.Name == RecordsLost && IsBelowLogStart(f):
			rf.add(lostCondition(f))
		case f.Position.HasExpired() && (raisedPage || f.ExpiredUnread().Or(0) > 0):
			open = rf.keepUrgent(f, OffsetsExpired) // A partition that has not raised the page needs the same cure.
		case rf.lastPage.HasEnded && page.pages() && rf.keepUntilStopIsSafe(f):
		case !raisedPage:
			continue
		case f.IsOutOfRange():
			open = rf.keepOutOfRange(f)
		case f.Status == forecast.StatusRemainder:
			open = rf.conditionOf(f, Retention)
		case page.state.Risk == OffsetsExpire && rf.renewalIsUnproven(f):
			open = rf.keepUrgent(f, OffsetsExpire)
		}
		if open != nil && raisedPage {
			open.id, open.hasOpenPage = alertID{name: LossPredicted}, page.pages()
		}
	}
}

// keepSeverityByAge lets an alert that has once gone by age keep its severity for as long as the age of the records supports
// it, whatever a confirmation, a replay or a later floor says. It never raises a severity.
func (rf *riskFinder) keepSeverityByAge() {
	open := rf.previous.withID(alertID{name: LossPredicted}).state
	if !open.ByAge {
		return
	}
	for i := range rf.conditions {
		c := &rf.conditions[i]
		isUnreadDeleted := c.risk == Retention || c.risk == Losing || c.risk == OffsetsExpired
		if c.id.name != LossPredicted || !isUnreadDeleted {
			continue
		}
		mode := toKeep
		if rf.thresholds.operatorSettingsOf(c.pair) != open.Settings {
			mode = toRaise
		}
		byAge := c.at(forecast.DeadlineOf(c.deadline, c.pair.AgedAt(), rf.now, rf.now))
		// A replay has a later deadline and an unknown consumption rate, but a page goes on as it was until the group reads.
		continuesPage := open.Severity == alertconfig.Critical && awaitsReplay(c.pair)
		byAge.hasOpenPage = byAge.hasOpenPage || continuesPage
		if rf.pager.severity(&byAge, mode).Rank() < open.Severity.Rank() {
			continue
		}
		if continuesPage && byAge.byAge {
			*c = byAge
			if lag := rf.conditionOf(c.pair, RetentionUsed); lag != nil {
				lag.deadline, lag.byAge = c.deadline, true
			}
		}
		if c.minSeverity != alertconfig.Critical {
			c.minSeverity = open.Severity
		}
	}
}

// awaitsReplay reports whether a group has been moved back to old records, and is not seen to read them.
func awaitsReplay(f *forecast.Pair) bool {
	return f.Pace.Replaying && f.State != model.Known(forecast.Progressing) && !f.KeepsUp()
}

// conditionOf returns the condition for a risk on the partition of f, or nil.
func (r *risks) conditionOf(f *forecast.Pair, risk Risk) *condition {
	i := slices.IndexFunc(r.conditions, func(c condition) bool { return c.pair == f && c.risk == risk })
	if i < 0 {
		return nil
	}
	return &r.conditions[i]
}

// keepUrgent makes a risk on the partition of f urgent whatever its deadline. It returns nil if there is no such risk.
func (rf *riskFinder) keepUrgent(f *forecast.Pair, risk Risk) *condition {
	c := rf.conditionOf(f, risk)
	if c != nil {
		c.minSeverity = alertconfig.Critical
	}
	return c
}

// keepOutOfRange returns an urgent condition for a group whose offset has been deleted, even if no loss was counted for that.
func (rf *riskFinder) keepOutOfRange(f *forecast.Pair) *condition {
	rf.conditions = slices.DeleteFunc(rf.conditions, func(c condition) bool {
		return c.pair == f && (c.risk == Retention || c.risk == Losing)
	})
	rf.add(condition{risk: Losing, pair: f}.at(rf.furtherLoss(f)))
	return rf.keepUrgent(f, Losing)
}

// renewalIsUnproven reports whether a stopped consumer with assign() has only been inferred to have committed its offset
// again. Nothing shows when it stopped, so the offset may still expire at any time.
func (s *situation) renewalIsUnproven(f *forecast.Pair) bool {
	return f.Position.Renewed && s.stoppedBeforeExpiry(f) && !s.hasLostAllMembers(f)
}

// IsBelowLogStart reports whether records are known to have been deleted from the group's next unread offset on.
func IsBelowLogStart(f *forecast.Pair) bool {
	mustReadWithoutOffset := f.HasUncommittedBacklog() || f.Position.FirstUnread.IsKnown() && f.Position.HasExpired()
	backlogWasDeleted := mustReadWithoutOffset && f.Position.FirstUnread.Or(0) < f.Log.Start.Or(0)
	return f.Status.Expected() && (f.State == model.Known(forecast.Lost) || backlogWasDeleted)
}
