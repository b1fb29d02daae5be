package verdict

// This file chooses what an alert says about the page of its group, from the answers of the pager.

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
)

// notePaging sets Paging, Severity and IsDue in the decision of each raised alert. It runs once the severities are final, because
// an alert that keeps its decision for lack of an input can still become a page.
func (l *lifecycle) notePaging() {
	for i := range l.raised {
		a := &l.raised[i]
		a.state.Visitor = l.pager.holdsForVisitor()
		paging, due := l.pagingOf(a), isDue(a.Deadline, l.now)
		if d := a.Decision; paging != d.Paging || a.Severity != d.Severity || due != d.IsDue {
			changed := *d // A published verdict may point to the original.
			changed.Paging, changed.Severity, changed.IsDue = paging, a.Severity, due
			a.Decision = &changed
		}
	}
}

// pagingOf returns what the reader of an alert must know about the group's page.
func (l *lifecycle) pagingOf(a *Alert) Paging {
	pages := l.hasUrgentLoss()
	isAboutBacklog := a.id().mergesIntoLoss() || a.Name == HalfUsed
	whyNever, never := l.pager.whyGroupNeverPages()
	switch {
	case a.Name == ForecastMissing && pages:
		return PageIsOpen
	case never && isAboutBacklog:
		return whyNever
	case pages || !isAboutBacklog && a.Name != NotConsumed:
		return PagingUnstated
	}
	outlook := l.risks.outlook()
	if outlook == PageFollows && l.anyAlertingPair(a, losesByUnconfirmedLimit) {
		return NoPageUntilConfirmed
	}
	if outlook == PageFollows && !l.lastsUntilPage(a) {
		return PagingUnstated
	}
	return outlook
}

func losesByUnconfirmedLimit(f *forecast.Pair) bool {
	return f.Log.Basis.Has(logs.Unconfirmed) && f.IfStopped.Rule == model.Known(logs.BySize)
}

// lastsUntilPage reports whether a warning stays as it is unless something changes. A group that reads may catch up, a few
// offsets that a member leaves unread may come to look like markers, and an expiry that does not page ends the alerts.
func (l *lifecycle) lastsUntilPage(a *Alert) bool {
	pageAt := l.risks.earliestPageTime(alertID{name: LossPredicted})
	if a.Deadline.Or(model.Forever) < pageAt {
		return false // That page would come too late for what the warning is about.
	}
	staysAtRisk := func(f *forecast.Pair) bool {
		if l.thresholds.deletionPageHorizon(f) < f.Log.CheckInterval.Or(0) {
			return false // The time of a retention check may be unknown, so the deletion can come before the page.
		}
		if f.Pace.Replaying && !f.IfStopped.SegmentsKnown && !l.required {
			return false // Its page goes by an estimate that nothing has confirmed.
		}
		if f.Log.Basis.Has(logs.TimeOnly|logs.Unconfirmed) || lagsUnderSizeLimit(f) && l.sizesFail(f) {
			return false // retention.bytes may delete the records before the page.
		}
		if lacksExpiryTime(f) {
			return false // Even a required group would page only once its offsets have expired.
		}
		mayExpireFirst := cmp.Or(f.Expiry.At, f.Expiry.Estimate).Or(l.now) < pageAt
		return l.required || !mayExpireFirst && !l.mayBecomeRemainder(f)
	}
	losesWithoutPage := func(c condition) bool { return c.doubts&onlyRemainder != 0 && c.deadline.Or(model.Forever) < pageAt }
	return l.isStillStopped(a) && !slices.ContainsFunc(l.risks.conditions, losesWithoutPage) && l.anyAlertingPair(a, staysAtRisk)
}
