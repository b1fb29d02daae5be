package verdict

import (
	"slices"

	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/alertconfig"
)

// lifecycle decides which alerts of a group on a topic start, stay and end in one report. keep.go covers missing inputs.
type lifecycle struct {
	*situation
	risks  *risks
	raised alerts // raised are the alerts of the present report.
}

// raiseAlerts sets l.raised to the alerts that the conditions raise, and the previous alerts that stay.
func (l *lifecycle) raiseAlerts() {
	ids := make([]alertID, 0, 8) // The constant capacity keeps the slice on the stack.
	for i := range l.risks.conditions {
		if id := l.risks.conditions[i].id; !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	hasLoss := slices.ContainsFunc(ids, func(id alertID) bool { return id.name == RecordsLost })
	// A previous alert for which this report shows no risk is checked too, because it stays if an input is missing.
	for _, a := range l.previous {
		replaced := hasLoss && a.id().mergesIntoLoss()
		if !replaced && !slices.Contains(ids, a.id()) {
			ids = append(ids, a.id())
		}
	}

	for _, id := range ids {
		if a, raised := l.alert(id); raised {
			l.raised = append(l.raised, a)
		}
	}
}

// alert advances the alert with that id by one report, and returns its new value. raised is false if the alert is off.
// It compares the alert in the previous verdict with the conditions that the present report shows.
//
// After each report, an alert is in one of four states:
//
//   - Off: no condition reaches a threshold, and nothing holds the alert.
//   - Raised: the alert has the highest severity that its conditions reach. Its message and deadline are current.
//   - Within the margin: the conditions have fallen below the threshold of the previous severity, but only slightly.
//     The severity stays, so that a noisy forecast does not make it flap. The message and deadline are current.
//   - Kept: an input is missing, so the report cannot show whether the risk has fallen. The alert keeps its last
//     severity, message and deadline, except that a warning becomes critical when that deadline comes near.
//
// A severity rises at once, from any state. When the conditions reach less than the previous severity, the first of
// these rules that applies decides:
//
//  1. If an input is missing, the alert is kept; see keepIfInputIsMissing.
//  2. If the improvement is only an estimate and is within the margin, the severity stays; see marginApplies.
//  3. Otherwise the alert falls to the severity that its conditions reach, which may be off.
//
// An alert whose severity stays is also kept if an update would hide the earlier deadline of an unreadable partition.
//
// The invariant is that missing data never looks like a recovery: a severity falls only if the report shows a lower
// risk on all partitions that raised it, or shows that their committed offsets are gone.
func (l *lifecycle) alert(id alertID) (a Alert, raised bool) {
	old := l.previous.withID(id)
	oldSeverity := old.state.Severity

	severity, partitions := l.risks.highestSeverity(id, toRaise)
	if severity.Rank() < oldSeverity.Rank() {
		if kept, ok := l.keepIfInputIsMissing(old); ok {
			return l.redescribeIfResumed(kept), true
		}
		withMargin, partitionsWithMargin := l.risks.highestSeverity(id, toKeep)
		if withMargin.Rank() >= oldSeverity.Rank() && l.marginApplies(&old) {
			severity, partitions = oldSeverity, partitionsWithMargin
		}
	}

	lead := l.risks.leadingCondition(id)
	if severity == "" || lead == nil {
		return Alert{}, false
	}
	if severity == oldSeverity && l.hidesEarlierDeadline(lead, old) {
		return l.redescribeIfResumed(l.keep(old)), true
	}
	next := state{
		Severity: severity, Partitions: partitions, Since: l.now, Confirmed: l.now,
		Rates: old.state.Rates, Surge: old.state.Surge, Unread: old.state.Unread, ByAge: old.state.ByAge,
	}
	if severity.Rank() <= oldSeverity.Rank() {
		next.Since = min(old.state.Since, l.now)
	}
	if loss := l.previous.index(alertID{name: RecordsLost}); id.name == RecordsLost && loss >= 0 {
		next.Since = min(next.Since, l.previous[loss].state.Since) // The alert for a skip continues that for the loss before it.
	}
	if id.name == HalfUsed {
		next = l.withRecovery(next, old.state.Recovering)
	}
	return describe(l.risks, lead, next), true
}

// marginApplies reports whether a firing alert should be judged by the wider thresholds that prevent flapping. It
// should if its improvement may be only noise in an estimate. A definite change, such as a group that has caught up or
// a raised retention, ends the alert at the normal thresholds.
func (l *lifecycle) marginApplies(a *Alert) bool {
	if a.Name == RecordsLost || a.Name == ForecastMissing {
		// A past loss and a missing forecast are facts, so they have no noise.
		return false
	}
	return l.anyAlertingPair(a, func(f *forecast.Pair) bool {
		retentionOrThresholdChanged := l.thresholds.operatorSettingsOf(f) != a.state.Settings
		if retentionOrThresholdChanged {
			return false
		}
		risk := a.state.Risk
		if risk == OffsetsExpire || risk == Tombstones || risk == RetentionUsed || risk == Late {
			// These risks are estimated even without a loss forecast, and even for a group that keeps up.
			return true
		}
		if f.KeepsUp() {
			return false
		}
		hasLossForecast := f.Status.Expected() && f.AtItsRate.At.IsKnown()
		// Only a NotConsumed alert has a Status. It says why the group is not expected to read, such as "abandoned".
		stillNotConsumed := a.Status == f.Status.String()
		return hasLossForecast || stillNotConsumed
	})
}

// withRecovery returns the next state of a HalfUsed alert, with Recovering set if the alert need not warn. An alert that
// has warned stays a warning, so that nobody takes it for resolved.
func (l *lifecycle) withRecovery(next state, wasRecovering bool) state {
	hasWarned := !wasRecovering && l.thresholds.waitIsOver(next, threshold.HalfUsedWait)
	next.Recovering = !hasWarned && l.risks.lagEndsSoon()
	if wasRecovering && !next.Recovering {
		next.Since = l.now // The Prometheus rule begins to wait for the warning.
	}
	return next
}

// lowerToInfo sets the severity that each raised alert shows. That is info if the overrides file says so, and for a large
// lag that ends soon or that a page has reported.
func (l *lifecycle) lowerToInfo() {
	for i := range l.raised {
		a := &l.raised[i]
		a.Severity = a.state.Severity
		a.state.AfterPage = a.Name == HalfUsed && l.followsPage(a)
		if l.thresholds.Highest == alertconfig.Info || a.state.Recovering || a.state.AfterPage {
			a.Severity = alertconfig.Info
		}
	}
}

// followsPage reports whether the owner of a HalfUsed alert is being paged for its group, or the group has run since such a page.
// As a warning, the alert would reach chat when the page ends, about a lag that someone has just dealt with.
func (l *lifecycle) followsPage(a *Alert) bool {
	if l.past.paged[ownedGroup{l.Group, l.thresholds.Owner}] {
		return true
	}
	isLeftStopped := l.isStillStopped(a) && !l.hasUrgentLoss()
	return l.previous.withID(a.id()).state.AfterPage && !isLeftStopped
}

// hasUrgentLoss reports whether the group pages for a loss, or would if it could page at all.
func (l *lifecycle) hasUrgentLoss() bool {
	_, never := l.pager.whyGroupNeverPages()
	return slices.ContainsFunc(l.raised, func(a Alert) bool {
		return a.isUrgentLoss() || never && a.state.pageIsDue(l.now)
	})
}

// isStillStopped reports whether the present report shows that an alert's group has stopped. A kept alert does not.
func (l *lifecycle) isStillStopped(a *Alert) bool {
	return a.hasStopped() && a.state.Confirmed == l.now
}

// dropMissingBesidePage drops the ForecastMissing alerts for an unknown consumption rate and for stale external offsets
// while the group pages, because the page already assumes that the group has stopped.
func (l *lifecycle) dropMissingBesidePage() {
	if !l.hasUrgentLoss() {
		return
	}
	hasStaleSource := slices.ContainsFunc(l.pairs, func(f *forecast.Pair) bool { return f.Quality.StaleAge.IsKnown() })
	l.raised = slices.DeleteFunc(l.raised, func(a Alert) bool {
		lacksRate := a.Reason == forecast.NotEnoughHistory.String()
		sourceIsStale := a.Reason == forecast.Stale.String() && hasStaleSource
		return a.Name == ForecastMissing && (lacksRate || sourceIsStale)
	})
}
