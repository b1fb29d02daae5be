package verdict

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/unread"
)

// riskFinder lists the risks of a group on a topic. expiry.go, late.go, missing.go and ending.go each add one kind.
type riskFinder struct{ risks }

func (rf *riskFinder) add(c condition) { rf.conditions = append(rf.conditions, c) }

// findConditions sets rf.conditions to the risks of all partitions. It adds a ForecastMissing condition if the group's
// partitions are unknown, or if an external offset source lists a partition that the cluster does not have.
func (rf *riskFinder) findConditions() {
	for _, f := range rf.pairs {
		if unread.WasHandedOver(f) {
			continue
		}
		first := len(rf.conditions)
		rf.addConditions(f)
		rf.addLateness(f)
		for n := first; n < len(rf.conditions); n++ {
			rf.conditions[n].doubts |= inferredDoubts(f)
		}
	}
	if reason, unknown := rf.report.UnknownGroups[rf.Group]; unknown && rf.Topic == "" {
		rf.addMissing(nil, reason.String())
	}
	onThisTopic := func(p model.PartitionKey) bool { return p.Topic == rf.Topic }
	if slices.ContainsFunc(rf.snapshot.Groups[rf.Group].UnknownPartitions, onThisTopic) {
		rf.addMissing(nil, UnknownPartition)
	}
}

// addConditions adds a condition to rf.conditions for each risk of one partition.
func (rf *riskFinder) addConditions(f *forecast.Pair) {
	assessment := f.Assess(rf.now)
	if f.Quality.Reason == model.Known(forecast.SingleOffsetGap) && f.HasStoppedOutOfRange() {
		// Whether or not the deleted offset was a record, the group is at risk like any other below the log start.
		assessment = forecast.Assessment{Deadline: model.Known(rf.now), Deleted: true}
	}
	rf.addLoss(f)
	rf.addRetention(f, assessment)
	rf.addOlderRecords(f)
	rf.addExpiry(f)
	// IfStopped means that only the consumption rate is missing. addMissingRates handles that case later, once the
	// group's thresholds have been looked up.
	if reason, missing := f.WhyNoForecast(assessment); missing && !assessment.IfStopped {
		rf.addMissing(f, reason.String())
	}
	if assessment.SizeUnknown || rf.mayStillNeedSize(f) || lagsUnderSizeLimit(f) && rf.sizesFail(f) {
		rf.addMissing(f, forecast.SizeUnreadable.String())
	}
	status := f.Status
	// FailoverExposed counts the unread offsets that an in-sync replica has already deleted. They do not matter if the
	// group is retired, that is, abandoned or gone from the topic.
	if f.Backlog.FailoverExposed.Or(0) > 0 && !status.Retired() {
		rf.add(condition{id: alertID{name: FailoverExposed}, risk: Failover, pair: f, minSeverity: alertconfig.Warning})
	}
	// The remaining risks apply only to a group that is expected to read the partition.
	if !status.Expected() {
		return
	}
	if f.Backlog.TombstonesExpire.IsKnown() {
		rf.add(condition{
			id: alertID{name: LossPredicted}, risk: Tombstones, deadline: f.Backlog.TombstonesExpire, pair: f, secondary: true,
			warnWithin: max(1, f.Log.DeleteRetention.Or(0)/tombstoneDivisor),
		})
	}
	// used is the lag as a share of the retention. This group's own threshold for it is looked up later, so the lowest
	// threshold of any group serves as a first filter.
	used := usedByLag(f)
	mayWarn := used > usedMargin*rf.settings.LowestUsed()
	if mayWarn && f.MayHaveLag() && !OnSchedule(f) {
		rf.add(condition{id: alertID{name: HalfUsed}, risk: RetentionUsed, pair: f, used: used}.at(rf.lossTime(f, assessment)))
	}
}

// usedByLag returns the lag as a share of the retention. That is normally f.Backlog.Used, which counts the age of the next
// unread record. A record with an old timestamp is old on arrival, which is not the consumer's fault. For a group that
// keeps up, the share is therefore capped by the time that it took to write the unread records.
func usedByLag(f *forecast.Pair) float64 {
	used := f.Backlog.Used.Or(0)
	produceRate := f.Log.ProduceRate.Or(0)
	lifetime := f.Log.Lifetime.Or(0)
	if f.State != model.Known(forecast.CaughtUp) || produceRate <= 0 || lifetime <= 0 {
		return used
	}
	lagSeconds := float64(f.Lag().Or(0)) / produceRate
	return min(used, lagSeconds/lifetime.Duration().Seconds())
}

// addLoss adds a condition if the group has lost records on the partition, and one for each range of records that it
// has skipped there and can still read.
func (rf *riskFinder) addLoss(f *forecast.Pair) {
	// A group that is abandoned or has left the topic does not alert on its losses.
	if f.Status.Retired() {
		return
	}
	lostAt, counted := f.Losses.Last.Get()
	isUnresolved := counted && IsBelowLogStart(f) && rf.now.Sub(lostAt).Duration() < threshold.UnresolvedLoss
	if isUnresolved || f.LostRecently(rf.now) {
		rf.add(lostCondition(f))
	}
	for _, loss := range rf.losses.OnPartition(f.Key.Partition) {
		if loss.Skip().CanPage() {
			rf.add(rf.skipCondition(alertID{name: LossPredicted}, f, loss))
		}
	}
}

// skipCondition returns the condition for skipped records that can still be read.
func (rf *riskFinder) skipCondition(id alertID, f *forecast.Pair, loss *losses.Record) condition {
	return condition{id: id, risk: Skipped, pair: f, isCertainSkip: loss.Skip().IsCertain()}.at(forecast.LossOfSkipped(loss, rf.now))
}

// lostCondition returns the condition for a past loss. It has no deadline, and is secondary, so that the message prefers
// any coming loss.
func lostCondition(f *forecast.Pair) condition {
	return condition{id: alertID{name: RecordsLost}, risk: Lost, deadline: never(), pair: f, minSeverity: alertconfig.Critical, secondary: true}
}

// addRetention adds a condition for the next deletion of the group's unread records on the partition of f. If no
// deletion is forecast, it adds none. It then sets rf.lacksForecast if a deletion is still possible.
func (rf *riskFinder) addRetention(f *forecast.Pair, assessment forecast.Assessment) {
	status := f.Status
	c := condition{id: alertID{name: LossPredicted}, risk: Retention, pair: f}.at(rf.lossTime(f, assessment))
	if !assessment.Deleted && status.Expected() && f.SurgeHastensLoss() {
		c.expected = f.DeadlineAtItsRate(assessment.Deadline, rf.now).At
	}
	// A group that is not expected to read the partition, such as an abandoned one, gets its own alert.
	if !status.Expected() {
		c.id = alertID{name: NotConsumed, status: status.String()}
	}
	switch {
	case assessment.Deleted:
		c.risk = Losing
		c.minSeverity = rf.minSeverityBelowLogStart(f)
	case !assessment.Deadline.IsKnown():
		// If the committed offset has expired, the forecast is not missing: addExpired supplies the deadline.
		if !f.Position.HasExpired() {
			rf.lacksForecast = true
		}
		return
	case c.deadline == never():
		// SizeUnknown means that retention.bytes could not be forecast, and may still delete unread records.
		if assessment.SizeUnknown {
			rf.lacksForecast = true
		}
		return
	}
	c.alertForDeletion(f)
	// IfStopped means that the consumption rate is unknown, so the deadline assumes that the group reads nothing.
	onlyAssumed := assessment.IfStopped && !f.CommitIsOverdue(rf.now)
	c.doubts = mayStillRun.when(onlyAssumed) | mayBeMarker.when(MayBeMarker(f))
	rf.add(c)
}

// minSeverityBelowLogStart returns the lowest severity for a group whose offset is below the log start. It applies even
// if the next deletion is far off.
func (rf *riskFinder) minSeverityBelowLogStart(f *forecast.Pair) Severity {
	switch {
	case !f.Status.Expected():
		return alertconfig.Warning
	case !f.MayHaveLag():
		// The log is empty. A consumer has nothing to commit there, so an old offset is harmless.
		return ""
	case rf.extended:
		// protect has raised the retention. The alert is judged by the original one, which would be deleting more
		// unread records now.
		return alertconfig.Critical
	}
	return alertconfig.Warning
}

// lossTime returns when a pair that has a committed offset next loses records to retention.
func (rf *riskFinder) lossTime(f *forecast.Pair, assessment forecast.Assessment) forecast.Deadline {
	if assessment.Deleted {
		return rf.furtherLoss(f)
	}
	return f.FirstLoss(rf.now)
}

// addSkippedWarning adds the conditions of the warning for skipped records that can still be read. lossID is the id
// that a RecordsLost alert has in this report.
//
// The warning starts together with the page for the skip, so that it is firing before that page ends. It stays until
// the records are read again or deleted. If protect has raised the retention and the group is required, the skip keeps
// protect from lowering it again, and warns even without a page.
func (rf *riskFinder) addSkippedWarning(lossID alertID) {
	pagesForSkip := lossID.reason == skippedReason
	alreadyWarns := rf.previous.hasID(skippedWarning())
	holdsExtension := rf.extended && rf.required
	if !pagesForSkip && !alreadyWarns && !holdsExtension && !rf.hasSkipThatWarns() {
		return
	}
	for _, f := range rf.pairs {
		// A group that is abandoned or has left the topic does not warn.
		if f.Status.Retired() {
			continue
		}
		for _, loss := range rf.losses.OnPartition(f.Key.Partition) {
			if loss.Skip().WarnsWithoutPage() || rf.readers.WarnsOfSkip(loss) {
				c := rf.skipCondition(skippedWarning(), f, loss)
				c.minSeverity = alertconfig.Warning
				rf.add(c)
			}
		}
	}
}

// mergeIntoLoss makes a single RecordsLost alert replace LossPredicted once records are lost, so that one incident is one
// alert. It also adds the warning for skipped records, which stays separate.
func (rf *riskFinder) mergeIntoLoss() {
	hasLoss := rf.hasLoss()
	lossID := alertID{name: RecordsLost}
	if hasLoss && rf.hasSkipped() {
		lossID.reason = skippedReason
	}
	rf.addSkippedWarning(lossID)
	for i := range rf.conditions {
		if c := &rf.conditions[i]; hasLoss && c.id.mergesIntoLoss() {
			c.id = lossID
		}
	}
}

// furtherLoss is FurtherLoss for a forecast of the report that is being judged.
func (rf *riskFinder) furtherLoss(f *forecast.Pair) forecast.Deadline {
	outlook, _ := rf.report.Outlook(f.Key.PartitionKey)
	return f.FurtherLoss(outlook, rf.report.At)
}
