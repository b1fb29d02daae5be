package verdict

import (
	"cmp"
	"math"

	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// condition is one risk on one partition, before the operator's thresholds give it a severity.
type condition struct {
	id       alertID // id names the alert that the condition can raise.
	risk     Risk
	deadline model.Maybe[model.Instant]
	pair     *predictor.Forecast // pair is nil if the report has no pair for the partition.

	// minSeverity is the severity that the condition has however much time is left. It may be empty.
	minSeverity Severity
	// The condition warns when the time left is at most warnWithin, and pages when it is at most pageWithin. The
	// operator's thresholds can shorten both. A value of 0 means that the time left never warns or never pages.
	warnWithin, pageWithin model.Millis
	// used is the share of the retention that the lag has used. It is 0 if the used threshold does not apply.
	used float64
	// secondary is set if no unread record is lost at the deadline. A message prefers any other condition.
	secondary bool
}

// alertID distinguishes the alerts of one verdict.
type alertID struct {
	name           AlertName
	status, reason string
}

// allowWarning lets the condition warn when the time left is at most period/threshold.WarnDivisor. period is how long
// the records or the committed offsets are kept. If it is unknown, only the operator's threshold applies.
func (c *condition) allowWarning(period model.Maybe[model.Millis]) {
	c.warnWithin = max(1, period.Or(math.MaxInt64)/threshold.WarnDivisor)
}

// allowPage lets the condition page when the time left is at most period/threshold.PageDivisor. period is how long the
// records or the committed offsets are kept. If it is unknown, only the operator's threshold applies.
func (c *condition) allowPage(period model.Maybe[model.Millis]) {
	c.pageWithin = max(1, period.Or(math.MaxInt64)/threshold.PageDivisor)
}

// usualRetention returns how long a pair's records are kept under the usual traffic. The warning and page horizons
// are shares of this time, so a surge of traffic does not shorten them.
func usualRetention(f *predictor.Forecast) model.Maybe[model.Millis] {
	return cmp.Or(f.Inputs.UsualLifetime, f.Inputs.Lifetime)
}

// thresholdMode selects between the thresholds that start an alert and the wider thresholds that keep it from flapping.
type thresholdMode uint8

const (
	toRaise thresholdMode = iota // The thresholds apply as they are configured.
	toKeep                       // The thresholds are widened by timeMargin and usedMargin.
)

// severity returns the severity of a condition under the group's thresholds, or "" if the condition reaches none. The
// mode toKeep widens the thresholds by the margin against flapping.
func (s *subject) severity(c *condition, mode thresholdMode) Severity {
	timeFactor, usedFactor := 1.0, 1.0
	if mode == toKeep {
		timeFactor, usedFactor = timeMargin, usedMargin
	}
	isWithin := func(horizon model.Millis) bool {
		deadline := c.deadline.Or(model.Forever)
		if horizon <= 0 || deadline == model.Forever {
			return false
		}
		return float64(deadline.Sub(s.now)) <= timeFactor*float64(horizon)
	}
	thresholds := s.alertSettings.Thresholds
	switch {
	case c.minSeverity == alertconfig.Critical, isWithin(c.pageHorizon(thresholds)):
		return alertconfig.Critical
	case isWithin(c.warnHorizon(thresholds)), c.used > usedFactor*thresholds.Used:
		return alertconfig.Warning
	}
	return c.minSeverity
}

// supportsAlert reports whether a condition is urgent enough to raise a warning or a page, or to keep one from ending.
func (s *subject) supportsAlert(c *condition) bool { return s.severity(c, toKeep) != "" }

// severityOfDeadline returns the severity that a loss at that deadline would have on the pair f. The thresholds
// include the margin against flapping.
func (s *subject) severityOfDeadline(deadline model.Maybe[model.Instant], f *predictor.Forecast) Severity {
	c := condition{deadline: deadline}
	c.allowWarning(usualRetention(f))
	c.allowPage(usualRetention(f))
	return s.severity(&c, toKeep)
}

// warnHorizon returns the time left at which the condition warns, or 0 if its deadline never warns.
func (c *condition) warnHorizon(t alertconfig.Thresholds) model.Millis {
	return min(c.warnWithin, model.MillisOf(t.Warn))
}

// pageHorizon returns the time left at which the condition pages, or 0 if its deadline never pages.
func (c *condition) pageHorizon(t alertconfig.Thresholds) model.Millis {
	return min(c.pageWithin, model.MillisOf(t.Page))
}

// addConditions adds a condition to s.conditions for each risk of one partition.
func (s *subject) addConditions(f *predictor.Forecast) {
	assessment := f.Assess(s.now)
	s.addLoss(f, assessment)
	s.addRetention(f, assessment)
	s.addExpiry(f)
	// A pair that lacks only its consumption rate is left to addMissingRates, which needs the group's thresholds.
	if reason, missing := f.WhyNoForecast(assessment); missing && !assessment.IfStopped {
		s.addMissing(f, reason.String())
	}
	status := StatusOf(f)
	if f.FailoverExposed.Or(0) > 0 && !status.Retired() {
		s.add(condition{id: alertID{name: FailoverExposed}, risk: Failover, pair: f, minSeverity: alertconfig.Warning})
	}
	if !status.Expected() {
		return
	}
	if f.TombstonesExpire.IsKnown() {
		s.add(condition{
			id: alertID{name: LossPredicted}, risk: Tombstones, deadline: f.TombstonesExpire, pair: f, secondary: true,
			warnWithin: max(1, f.Inputs.DeleteRetention.Or(0)/tombstoneDivisor),
		})
	}
	// The share of the retention at which this group's lag warns has not been looked up yet, so the lowest such
	// threshold of any group filters the pairs.
	used := usedByLag(f)
	mayWarn := used > usedMargin*s.settings.LowestUsedThreshold()
	if mayWarn && mayHaveLag(f) && !OnSchedule(f) {
		s.add(condition{id: alertID{name: HalfUsed}, risk: RetentionUsed, deadline: s.lossTime(f, assessment), pair: f, used: used})
	}
}

// mayHaveLag reports whether a pair has unread offsets in the log, or its lag is unknown.
func mayHaveLag(f *predictor.Forecast) bool { return f.Lag.Or(1) > 0 }

// addLoss adds a condition if the group has lost records on the partition, and one for each range of records that it
// has skipped there and can still read.
func (s *subject) addLoss(f *predictor.Forecast, assessment predictor.Assessment) {
	if StatusOf(f).Retired() {
		return
	}
	if s.pagesBelowLogStart(f, assessment) || LostRecently(f, s.now) {
		s.add(condition{
			id: alertID{name: RecordsLost}, risk: Lost, deadline: never(), pair: f,
			minSeverity: alertconfig.Critical, secondary: true,
		})
	}
	for _, loss := range s.losses {
		onThisPartition := loss.Topic == f.Key.Topic && loss.Partition == f.Key.Partition
		if onThisPartition && CanRewind(loss) {
			s.add(condition{id: alertID{name: LossPredicted}, risk: Skipped, deadline: loss.ReadableUntil, pair: f})
		}
	}
}

// pagesBelowLogStart reports whether a pair pages because its position is still below the log start. Such a page can
// start for threshold.UnresolvedLoss after the last counted loss, and then stays until the group moves.
func (s *subject) pagesBelowLogStart(f *predictor.Forecast, assessment predictor.Assessment) bool {
	backlogWasDeleted := hasUncommittedBacklog(f) && f.FirstUnread.Or(0) < f.Inputs.LogStart.Or(0)
	belowLogStart := assessment.Deleted || backlogWasDeleted
	if !belowLogStart || !StatusOf(f).Expected() {
		return false
	}
	lostAt, counted := f.LastLost.Get()
	canStart := counted && s.now.Sub(lostAt).Duration() < threshold.UnresolvedLoss
	return canStart || s.previous.hasName(RecordsLost)
}

// addRetention adds a condition for the next deletion of a pair's unread records. If no deletion is forecast, it adds
// none, and sets s.lacksForecast if a deletion cannot be ruled out either.
func (s *subject) addRetention(f *predictor.Forecast, assessment predictor.Assessment) {
	status := StatusOf(f)
	c := condition{id: alertID{name: LossPredicted}, risk: Retention, deadline: s.lossTime(f, assessment), pair: f}
	if !status.Expected() {
		c.id = alertID{name: NotConsumed, status: status.String()}
	}
	switch {
	case assessment.Deleted:
		c.risk = Losing
		c.minSeverity = s.minSeverityBelowLogStart(f)
	case !assessment.Deadline.IsKnown():
		if !f.ExpiredUnread.IsKnown() { // An expired offset gets its deadline from addExpired.
			s.lacksForecast = true
		}
		return
	case assessment.Deadline == never():
		if assessment.SizeUnknown {
			s.lacksForecast = true
		}
		return
	}
	c.allowWarning(usualRetention(f))
	// A deadline that only assumes that the group has stopped cannot page until the group's commit is overdue.
	onlyAssumed := assessment.IfStopped && !s.commitIsOverdue(f)
	if status.Expected() && !onlyAssumed && !s.mayBeMarker(f.Lag) {
		c.allowPage(usualRetention(f))
	}
	s.add(c)
}

// minSeverityBelowLogStart returns the severity that a pair below the log start has, however far off the
// next deletion is.
func (s *subject) minSeverityBelowLogStart(f *predictor.Forecast) Severity {
	switch {
	case !StatusOf(f).Expected():
		return alertconfig.Warning
	case !mayHaveLag(f):
		return "" // A consumer does not commit on an empty partition, so an old offset can stay below the log start.
	case s.extended:
		return alertconfig.Critical // Without protect's raise, retention would be deleting more unread records.
	}
	return alertconfig.Warning
}

// lossTime returns when a pair next loses records to retention. For a pair that is already below the log start, that
// is the partition's next deletion, unless the log holds nothing more to lose.
func (s *subject) lossTime(f *predictor.Forecast, assessment predictor.Assessment) model.Maybe[model.Instant] {
	switch {
	case !assessment.Deleted:
		return assessment.Deadline
	case f.Lag == model.Known[model.Offset](0):
		return never()
	}
	outlook, _ := s.report.Outlook(f.Key.PartitionKey)
	return outlook.NextDeletion
}

// addExpiry adds a condition if a pair's committed offset will expire or has expired. A coming expiry pages only for a
// stopped group that has unread records and was seen reading.
func (s *subject) addExpiry(f *predictor.Forecast) {
	if f.ExpiredUnread.IsKnown() {
		s.addExpired(f)
		return
	}
	expiresAt, known := f.OffsetExpires.Get()
	if !known || expiresAt == model.Forever {
		return
	}
	status := StatusOf(f)
	unread := f.Lag.Or(0)
	hasReadAllRecords := f.FirstUnread.IsKnown() && f.FirstUnread == f.Inputs.End
	if status == predictor.StatusRemainder || hasReadAllRecords {
		unread = 0 // Any lag that is left consists of transaction markers or aborted records.
	}
	if unread == 0 && f.Unsubscribed {
		return // The group has read everything and left the topic, so it does not need this offset.
	}
	// When an operator rewinds the offsets of a group without members, the group looks active but is still stopped.
	if status == predictor.StatusActive && f.State == model.Known(predictor.Rewound) && s.hasLostAllMembers(f) {
		status = predictor.StatusStopped
	}
	c := condition{
		id: alertID{name: LossPredicted}, risk: OffsetsExpire, deadline: f.OffsetExpires, pair: f,
		secondary: unread == 0 || status == predictor.StatusActive,
	}
	offsetsRetention := s.report.Groups[f.Key.Group].OffsetsRetention
	period := model.MaybeOf(offsetsRetention, offsetsRetention > 0)
	c.allowWarning(period)
	if status == predictor.StatusStopped && s.expiryCanPage(f, unread) && !s.cover.mutesExpiry() {
		c.allowPage(period)
		s.noteExpiry(expiresAt)
	}
	s.add(c)
}

// addExpired adds a condition for a committed offset that has expired. Its deadline is when retention deletes the
// records that the group had not read.
func (s *subject) addExpired(f *predictor.Forecast) {
	unread := f.ExpiredUnread.Or(0)
	expiredAt := f.OffsetExpires.Or(s.now)
	group := s.snapshot.Groups[s.group]
	tooOldToWarn := !s.required && s.now.Sub(expiredAt).Duration() >= threshold.UnresolvedLoss
	// A consumer that is back does not commit on a partition until it reads a record there.
	consumerIsBack := unread == 0 && group.HasMembers() && group.Subscribed[s.topic]
	if StatusOf(f).Retired() || tooOldToWarn || consumerIsBack {
		return
	}
	c := condition{
		id: alertID{name: LossPredicted}, risk: OffsetsExpired, deadline: f.ExpiredDeadline, pair: f,
		minSeverity: alertconfig.Warning, secondary: unread == 0,
	}
	c.allowWarning(usualRetention(f))
	canPage := s.expiryCanPage(f, unread)
	if canPage && s.previous.hasPageForLoss() {
		c.minSeverity = alertconfig.Critical // A page that ended at the expiry would look like a recovery.
	}
	if canPage && !s.cover.mutesExpiry() {
		c.allowPage(usualRetention(f))
		s.noteExpiry(expiredAt)
	}
	s.add(c)
}

// noteExpiry records the time of an offset expiry that can page. s.expiry keeps the earliest such time.
func (s *subject) noteExpiry(at model.Instant) {
	s.expiry = model.Known(min(at, s.expiry.Or(at)))
}

// never returns the deadline that means that no loss is expected. It differs from an unknown deadline.
func never() model.Maybe[model.Instant] { return model.Known(model.Forever) }
