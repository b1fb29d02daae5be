package verdict

import (
	"cmp"
	"math"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
)

// condition is one risk on one partition, before the operator's thresholds give it a severity.
type condition struct {
	id       alertID // id names the alert that the condition can raise.
	risk     Risk
	deadline model.Maybe[model.Instant]
	pair     *forecast.Pair // pair is the group's forecast on the partition, or nil if there is none.

	// expected is set if deadline assumes that a surge lasts. It is the later deadline that alone can start an alert.
	expected model.Maybe[model.Instant]
	// byAge is as in forecast.Deadline.
	byAge bool
	// assumesStop is set if deadline holds only if the group reads no more, although its rate may be known.
	assumesStop bool
	// isOverdue is set once the alerts are decided, if the group counts as stopped because its first commit is overdue.
	isOverdue bool

	// doubts are the guesses that the risk needs no page, and hasOpenPage is set if it continues a page for which there is no
	// new fact. The pager weighs both.
	doubts      doubts
	hasOpenPage bool

	// minSeverity is the lowest severity that the condition has, even if its deadline is far off. It may be empty.
	minSeverity Severity
	// The condition warns when the time left is at most warnWithin, and pages when it is at most pageWithin. The
	// operator's thresholds can shorten both. A value of 0 means that the time left never warns or never pages.
	warnWithin, pageWithin model.Millis
	// period is how long the records or the committed offsets are kept. An entry's own thresholds can lengthen warnWithin
	// and pageWithin to a share of it. It is 0 if they cannot.
	period model.Millis
	// used is the lag as a share of the retention, or the share of the time to an expiry that has passed.
	// It is 0 for a condition that does not warn by that share.
	used float64
	// waited is the wait of the oldest unread record as a multiple of max_lag. It is set only for the risk Late.
	waited float64
	// secondary is set if no unread record is lost at the deadline, as when the offset of a caught-up group expires. An
	// alert's message prefers to describe a condition that is not secondary.
	secondary bool
	// isCertainSkip is set for the risk Skipped if the group cannot have read the records.
	isCertainSkip bool
}

// at returns the condition with the time of a deletion as its deadline.
func (c condition) at(t forecast.Deadline) condition {
	c.deadline, c.byAge = t.At, t.ByAge
	return c
}

// alertID distinguishes the alerts of one verdict.
type alertID struct {
	name           AlertName
	status, reason string
}

// mergesIntoLoss reports whether an alert becomes part of the single RecordsLost alert once records are lost. The
// warning for skipped records is a LossPredicted alert with a reason in its id, and stays separate.
func (id alertID) mergesIntoLoss() bool {
	return id.name == RecordsLost || id == alertID{name: LossPredicted}
}

// skippedReason is the value of the Prometheus label "reason" on alerts about skipped records. If a group skips records
// while its RecordsLost alert is firing, the new label makes that a new alert. A changed message would notify nobody.
const skippedReason = "skipped"

// skippedWarning returns the id of the warning for skipped records that can still be read.
func skippedWarning() alertID { return alertID{name: LossPredicted, reason: skippedReason} }

// warnBy makes the condition warn when the time left is at most period/threshold.WarnDivisor. period is how long
// the records or the committed offsets are kept. If it is unknown, only the operator's threshold applies.
func (c *condition) warnBy(period model.Maybe[model.Millis]) {
	c.period = period.Or(math.MaxInt64)
	c.warnWithin = max(1, c.period/threshold.WarnDivisor)
}

// alertBy is like warnBy, and also makes the condition urgent enough for a page at period/threshold.PageDivisor.
func (c *condition) alertBy(period model.Maybe[model.Millis]) {
	c.warnBy(period)
	c.pageWithin = max(1, c.period/threshold.PageDivisor)
}

// alertForDeletion sets the thresholds for a deletion on the partition of f.
func (c *condition) alertForDeletion(f *forecast.Pair) {
	c.alertBy(usualRetention(f))
	// Under retention.bytes, a short burst would page a group that reads.
	mayOutrunBurst := f.IfStopped.Rule == model.Known(logs.BySize) && f.Status != forecast.StatusStopped
	if f.OutlastsRestart() && !mayOutrunBurst {
		c.leaveTimeToAct()
	}
}

// leaveTimeToAct makes a deletion page earlier if its retention is short.
func (c *condition) leaveTimeToAct() { c.pageWithin = max(c.pageWithin, threshold.PageLead(c.period)) }

// postponeTo moves the known deadlines of the condition to a time, unless they are later.
func (c *condition) postponeTo(at model.Instant) {
	c.deadline = model.MaybeOf(max(at, c.deadline.Or(0)), c.deadline.IsKnown())
	c.expected = model.MaybeOf(max(at, c.expected.Or(0)), c.expected.IsKnown())
}

// usualRetention returns how long a partition's records are kept under the usual traffic. The times left at which an
// alert warns and pages are fractions of this, so a surge of traffic does not delay the alert.
func usualRetention(f *forecast.Pair) model.Maybe[model.Millis] {
	// UsualLifetime is known only if a recent surge has shortened Lifetime.
	return cmp.Or(f.Log.UsualLifetime, f.Log.Lifetime)
}

// compareConditions orders the earlier deadline first, and then the larger lag.
func compareConditions(a, b *condition) int {
	return cmp.Or(compareDeadlines(a.deadline, b.deadline), cmp.Compare(b.used, a.used), cmp.Compare(b.waited, a.waited))
}

// never returns the deadline that means that no loss is expected. It differs from an unknown deadline.
func never() model.Maybe[model.Instant] { return model.Known(model.Forever) }
