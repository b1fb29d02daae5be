package verdict

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/alertconfig"
)

// addExpiry adds a condition if the committed offset on the partition of f will expire or has expired.
func (rf *riskFinder) addExpiry(f *forecast.Pair) {
	if f.Position.HasExpired() {
		rf.addExpired(f)
		return
	}
	rf.pageAsIfExpired(f)
	expiresAt, known := cmp.Or(f.Expiry.At, f.Expiry.Estimate).Get()
	if !known || expiresAt == model.Forever {
		return
	}
	unread, stopped := unreadAtExpiry(f), rf.stoppedBeforeExpiry(f)
	if unread == 0 && f.Standing.Unsubscribed && !f.Status.Expected() {
		return // The group has read everything and left the topic, so it does not need this offset.
	}
	if isEstimate := !f.Expiry.At.IsKnown(); isEstimate && (unread == 0 || !stopped) {
		return // The last record that a group has read says nothing about the commits of a consumer that runs.
	}
	c := condition{
		id: alertID{name: LossPredicted}, risk: OffsetsExpire, deadline: model.Known(expiresAt), pair: f,
		// A condition is secondary if no unread record is likely to be lost at its deadline.
		secondary: unread == 0 || f.Status == forecast.StatusActive && !stopped,
	}
	offsetsRetention := rf.report.Groups[f.Key.Group].OffsetsRetention
	period := model.MaybeOf(offsetsRetention, offsetsRetention > 0)
	// A healthy job with assign() also outlives its earliest expiry between two runs.
	hasOutlived := expiresAt < rf.now && rf.renewalIsUnproven(f)
	c.doubts = mayStillRun.when(!stopped) | mayRenewOffset.when(hasOutlived)
	rf.addWithUnread(c, unread, period)
}

// mayExpireAtAnyTime reports whether a group has stopped with unread records, and nothing dates the expiry of its offset.
func (s *situation) mayExpireAtAnyTime(f *forecast.Pair) bool {
	return f.Expiry.Undated && s.stoppedBeforeExpiry(f) && s.hasRecordsAtStake(f) && !s.pager.holdsForVisitor()
}

// hasRecordsAtStake reports whether an undated expiry would skip records. The last record that such a group has read is older
// than offsets.retention.minutes, so a single offset that is as old is taken for its transaction marker. That guess does not
// end a warning.
func (s *situation) hasRecordsAtStake(f *forecast.Pair) bool {
	unread := unreadAtExpiry(f)
	if unread != 1 || f.Backlog.HasLoneRecord {
		return unread > 0
	}
	isRecent := s.now.Sub(f.Backlog.NextTimestamp.Or(0)) < s.report.Groups[s.Group].OffsetsRetention
	return isRecent || s.required || s.previous.hasID(alertID{name: LossPredicted})
}

// addUndatedExpiries adds a warning for each offset that may expire at any time. It has no deadline, so it neither pages
// nor hides the deadline of a deletion. A group that is losing records already has its alert.
func (rf *riskFinder) addUndatedExpiries() {
	if rf.hasLoss() {
		return
	}
	for _, f := range rf.pairs {
		if rf.mayExpireAtAnyTime(f) {
			rf.add(undatedExpiry(f))
		}
	}
}

func undatedExpiry(f *forecast.Pair) condition {
	return condition{id: alertID{name: LossPredicted}, risk: OffsetsExpire, pair: f, minSeverity: alertconfig.Warning}
}

func (c *condition) isUndatedExpiry() bool { return c.risk == OffsetsExpire && !c.deadline.IsKnown() }

// addWithUnread adds the condition for an expiry that puts some offsets at stake. period sets its thresholds.
func (rf *riskFinder) addWithUnread(c condition, unread model.Offset, period model.Maybe[model.Millis]) {
	c.warnBy(period)
	if unread > 0 {
		c.alertBy(period)
	}
	// A job on a quiet topic may run between two polls, which postpones the expiry unseen. One record does not page for it.
	periodBegan := c.deadline.Or(0).Add(-period.Or(0))
	hasRunUnseen := c.pair.Pace.ProgressAt.Or(0).Sub(periodBegan) > period.Or(0)/2
	c.doubts |= mayBeMarker.when(unread == 1 && (!c.pair.Backlog.HasLoneRecord || hasRunUnseen))
	rf.add(c)
}

// unreadAtExpiry returns how many records the group would skip if its offset expired now. It leaves out a lag that is
// probably only transaction markers or aborted records.
func unreadAtExpiry(f *forecast.Pair) model.Offset {
	hasReadAllRecords := f.Position.FirstUnread.IsKnown() && f.Position.FirstUnread == f.Log.End
	if f.Status == forecast.StatusRemainder || hasReadAllRecords {
		return 0
	}
	return f.Lag().Or(0)
}

// stoppedBeforeExpiry reports whether a group that is expected to read has stopped, so that no commit postpones the
// expiry of its offset.
func (s *situation) stoppedBeforeExpiry(f *forecast.Pair) bool {
	if f.Status != forecast.StatusActive {
		return f.Status == forecast.StatusStopped
	}
	// When an operator rewinds the offsets of a group without members, the group looks active but is still stopped.
	rewoundByOperator := f.State == model.Known(forecast.Rewound) && s.hasLostAllMembers(f)
	runIsOverdue := s.now > f.Pace.RunDueBy.Or(model.Forever)
	return rewoundByOperator || runIsOverdue || f.CommitIsOverdue(s.now)
}

// addExpired adds a condition for a committed offset that has expired. Its deadline is when retention deletes the
// records that the group had not read.
func (rf *riskFinder) addExpired(f *forecast.Pair) {
	unread := f.ExpiredUnread().Or(0)
	group := rf.snapshot.Groups[rf.Group]
	// A consumer that has returned does not commit on a partition until it reads a record there. With nothing unread,
	// its missing offset therefore needs no alert.
	isSubscribed := group.HasMembers() && group.Subscribed[rf.Topic]
	consumerIsBack := unread == 0 && isSubscribed
	if f.Status.Retired() || consumerIsBack {
		return
	}
	c := condition{id: alertID{name: LossPredicted}, risk: OffsetsExpired, pair: f, secondary: unread == 0}.at(rf.furtherLoss(f))
	if !rf.required && !rf.expiredLately(f) {
		// Most such groups are retired. One that is in use again may have skipped the records, without a commit that shows it.
		if unread > 0 && !f.Standing.NeverJoined && (isSubscribed || f.Standing.KeepsLeaving || slices.ContainsFunc(rf.pairs, rf.hasOrLatelyHadOffset)) {
			rf.addWithUnread(c, unread, usualRetention(f))
		}
		if unread > 0 && !group.HasMembers() && rf.recordsBeganToWait() {
			c.minSeverity = alertconfig.Warning
			rf.add(c)
		}
		return
	}
	c.minSeverity = alertconfig.Warning
	rf.addWithUnread(c, unread, usualRetention(f))
	if unread == 0 {
		return
	}
	// Long before that deletion, a consumer that starts would skip the records. That is as urgent as the expiry was.
	c.minSeverity = alertconfig.Critical
	c.doubts = mayStillRun.when(isSubscribed || mayCommitSoon(f)) | seemsRetired.when(f.Position.DeletionLooksLikeExpiry)
	rf.addWithUnread(c, unread, usualRetention(f))
}

// recordsBeganToWait reports whether all unread records of the topic have come within threshold.UnresolvedLoss.
func (s *situation) recordsBeganToWait() bool {
	return !slices.ContainsFunc(s.pairs, func(f *forecast.Pair) bool { return f.ExpiredUnread().Or(0) > 0 && !f.Backlog.CameLately })
}

// mayCommitSoon reports whether a consumer with assign() may be running, and has yet to commit for new records.
func mayCommitSoon(f *forecast.Pair) bool {
	return f.Standing.NeverJoined && max(f.Backlog.Waited.Or(0), f.Backlog.Age.Or(0)).Duration() < threshold.FirstCommitWait
}

func (s *situation) wasRestored(f *forecast.Pair) bool {
	return slices.Contains(s.cover.Restored, f.Key.Partition)
}

// pageAsIfExpired makes unread records urgent if the group has its offset only because protect has committed it by default.
// Someone must still start its consumers, so that commit neither ends a page nor postpones one.
func (rf *riskFinder) pageAsIfExpired(f *forecast.Pair) {
	if !rf.wasRestored(f) || rf.cover.Quiet || unreadAtExpiry(f) == 0 || mayCommitSoon(f) {
		return
	}
	// For a while after its first unread record, the group seems to keep up, and so has no deletion ahead.
	ifStopped := f.LossIfStopped(rf.now)
	if rf.conditionOf(f, Retention) == nil && !IsBelowLogStart(f) && ifStopped.At != never() {
		c := condition{id: alertID{name: LossPredicted}, risk: Retention, pair: f, doubts: mayBeMarker.when(MayBeMarker(f))}.at(ifStopped)
		c.alertForDeletion(f)
		rf.add(c)
	}
	if c := rf.keepUrgent(f, Retention); c != nil {
		c.doubts &^= mayStillRun
	}
}

// expiredLately reports whether an offset has expired within threshold.UnresolvedLoss.
func (s *situation) expiredLately(f *forecast.Pair) bool {
	return f.Position.HasExpired() && s.now.Sub(f.Expiry.At.Or(s.now)).Duration() < threshold.UnresolvedLoss
}

func (s *situation) hasOrLatelyHadOffset(f *forecast.Pair) bool {
	return f.Position.IsCommitted() || s.expiredLately(f)
}

// warnEarlyOfExpiries makes each expiry that will page warn by the share of offsets.retention.minutes that has passed, as
// a lag does by its share of the retention. The warning of the last day alone could fall into a weekend.
func (rf *riskFinder) warnEarlyOfExpiries() {
	period := rf.report.Groups[rf.Group].OffsetsRetention
	// The rule of HalfUsed waits for less time. With this head start it cannot fire first, and so stays inhibited.
	headStart := min(model.MillisOf(threshold.WarningWait-threshold.HalfUsedWait), period/headStartDivisor)
	for i := range rf.conditions {
		c := &rf.conditions[i]
		if c.risk == OffsetsExpire && period > 0 && !rf.pager.decide(*c, toRaise).isNever() {
			left := c.deadline.Or(0).Sub(rf.now) - headStart
			c.used = 1 - float64(left)/float64(period)
		}
	}
}

// firstExpiry returns when committed offsets first expire or have expired, among the expiries that page now or later. The
// command check goes by it, whatever the group's severity may be.
func (r *risks) firstExpiry() (first model.Maybe[model.Instant]) {
	for _, c := range r.conditions {
		if c.risk.event() == expiry && !r.pager.forRiskAlone().decide(c, toRaise).isNever() {
			at := cmp.Or(c.pair.Expiry.At, c.pair.Expiry.Estimate).Or(r.now)
			first = model.Known(min(at, first.Or(at)))
		}
	}
	return first
}
