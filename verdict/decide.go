package verdict

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/alertconfig"
)

// decider makes the verdict on one group and topic. It reuses its lists for the next, to avoid allocations.
type decider struct {
	finder    riskFinder
	lifecycle lifecycle
}

// decide fills in the verdict v in three steps. It lists the risks of all partitions as conditions, turns those and the
// previous alerts into the present alerts, and sums up the alerts.
func (d *decider) decide(s *situation, v *Verdict) {
	finder := &d.finder
	finder.risks = risks{situation: s, conditions: finder.conditions[:0]}
	finder.findConditions()
	v.Deadline = never()
	if v.From < v.To {
		v.Partition = s.report.Key(v.From).Partition
	}
	s.thresholds = thresholds{s.settings.For(s.Group, s.Topic), s.now}
	s.pager = newPager(s)
	_, neverPages := s.pager.whyGroupNeverPages()
	v.mayPage, v.visitor = !neverPages, s.pager.holdsForVisitor()
	hasRisk := len(finder.conditions) > 0 || slices.ContainsFunc(s.pairs, s.mayExpireAtAnyTime) || s.hasSkipThatWarns()
	needsAttention := hasRisk || len(s.previous) > 0 || finder.lacksForecast
	if needsAttention {
		finder.addMissingRates()
		finder.markOpenPage()
		finder.keepSeverityByAge()
		finder.warnEarlyOfExpiries()
		finder.addUndatedExpiries()
		finder.dropOlderBesideNewer()
		finder.mergeIntoLoss()
		v.Alerts = s.shared.copyOf(d.alertsFor(&finder.risks))
		v.Owner = s.thresholds.Owner
		v.FreshLoss = slices.ContainsFunc(s.pairs, func(f *forecast.Pair) bool { return f.LostRecently(s.now) })
		v.summarize(&finder.risks)
		v.Expiry = finder.firstExpiry()
		v.SkippedDeadline = finder.firstDeletionOfSkipped(v.Alerts)
	}
	v.Unsure = finder.unsureLosses(v.Alerts)
	v.lastPage = s.nextLastPage(v.Alerts)
	v.established = s.isEstablished(v)
	(&diagnosis{s}).setTrend(v)
}

// alertsFor returns the present alerts, with the most urgent first. The next call overwrites them.
func (d *decider) alertsFor(r *risks) alerts {
	l := &d.lifecycle
	*l = lifecycle{situation: r.situation, risks: r, raised: l.raised[:0]}
	l.raiseAlerts()
	l.lowerToInfo()
	l.markNeededReset()
	l.dropMissingBesidePage()
	l.notePaging()
	slices.SortStableFunc(l.raised, compareAlerts)
	return l.raised
}

// summarize sets the severity, risk, cause, partition, deadline and decision of a verdict from its sorted alerts.
func (v *Verdict) summarize(r *risks) {
	if len(v.Alerts) > 0 {
		first := &v.Alerts[0]
		// Forecasts are missing for a while after each exporter start and leader change, so a ForecastMissing alert
		// sets the verdict's severity only once it has lasted for some time.
		if first.Name != ForecastMissing || r.thresholds.waitIsOver(first.state, threshold.MissingWait) {
			v.Severity = first.Severity
		}
		v.hasPaged = v.Severity == alertconfig.Critical && r.thresholds.waitIsOver(first.state, threshold.PageWait)
	}
	v.AtMost = r.mayLoseSooner()
	isRetention := func(c condition) bool { return c.risk == Retention }
	if len(v.Alerts) == 0 {
		r.markOverdue()
	}
	shown, found := v.alertToShow(r)
	switch {
	case found:
		v.Risk = shown.state.Risk
		v.Cause = shown.state.Cause
		v.Partition = shown.state.Partition
		v.Deadline = shown.Deadline
		v.Decision = shown.Decision
	case r.lacksForecast || slices.ContainsFunc(r.conditions, isRetention):
		// No alert can be shown, and some partition has no real forecast. A deletion that is still listed here only
		// assumes that the group reads nothing, because its consumption rate is unknown.
		f := r.pairWithoutForecast()
		v.Risk = Unknown
		if f.CommitIsOverdue(r.now) { // The status page can then list a dead consumer that never joined its group.
			v.Cause = Stalled
		}
		v.Partition = f.Key.Partition
		v.Deadline = model.Maybe[model.Instant]{}
		// A forecast that gives no reason lacks the log's size, which retention.bytes needs.
		v.Decision = r.shared.noForecast(f.Quality.Reason.Or(forecast.SizeUnreadable))
	}
	if r.lacksForecast && v.Deadline == never() {
		// The deadline changes from "never" to unknown, because the partition without a forecast may lose records.
		v.Deadline = model.Maybe[model.Instant]{}
	}
}

// markOverdue gives a group whose first commit is overdue the time left that it will have once it counts as stalled.
func (r *risks) markOverdue() {
	for i := range r.conditions {
		c := &r.conditions[i]
		c.isOverdue = c.id.name == LossPredicted && c.pair.MayBeReading() && c.pair.CommitIsOverdue(r.now)
		if c.isOverdue && c.risk == Retention {
			*c = c.at(c.pair.LossIfStopped(r.now))
		}
	}
}

// alertToShow returns the alert whose risk, deadline and decision the verdict shows. As a rule, that is its first alert. If
// there is none, or it only reports a large lag (HalfUsed) or a missing forecast, a predicted loss is more informative,
// even one that is too far off to alert. The result then describes that loss, and has no severity.
func (v *Verdict) alertToShow(r *risks) (shown Alert, found bool) {
	if len(v.Alerts) > 0 {
		shown, found = v.Alerts[0], true
		if shown.Name == MaxLagExceeded { // The alert has no deadline, but the group may have one.
			shown.Deadline = r.orNextLoss(shown.Deadline)
		}
		if shown.Name != HalfUsed && shown.Name != ForecastMissing {
			return shown, true
		}
	}
	distantLoss := r.earliestCondition(func(c *condition) bool {
		predictsLoss := c.id.name == LossPredicted || c.id.name == NotConsumed
		// A secondary condition loses no unread record, and the deadline of a group that may be reading is only an assumption.
		return predictsLoss && !c.secondary && (c.isOverdue || !c.pair.MayBeReading()) && !r.hidesMissingForecast(c)
	})
	if distantLoss != nil {
		return describe(r, distantLoss, state{}), true
	}
	return shown, found
}

// describe builds an alert whose message is about lead, one of the risks. next has the alert's severity and times, and the
// figures that its previous message quoted; describe fills in the rest.
func describe(r *risks, lead *condition, next state) Alert {
	next.Risk = lead.risk
	next.Settings = r.thresholds.operatorSettingsOf(lead.pair)
	next.PageAt = r.earliestPageTime(lead.id)
	next.ByAge = next.ByAge || lead.byAge
	diagnosis := diagnosis{r.situation}
	next.Successor = diagnosis.successor()
	if lead.pair != nil {
		next.Partition = lead.pair.Key.Partition
		next.Surge = next.Surge.update(r.surgeOf(lead))
		next.StaleSince = diagnosis.staleSince(lead.pair)
		next.Cause, next.Rates = diagnosis.causeAndRates(lead, next.Rates)
	}
	next.Unread = r.unreadAfterExpiry(lead, next.Unread)
	deadline := r.deadlineOf(lead)
	decision := &Decision{
		Alert: lead.id.name, Risk: next.Risk, Cause: next.Cause, HasDeadline: deadline.Or(model.Forever) != model.Forever,
		Evidence: diagnosis.evidence(lead, next),
		Address:  r.in.Address,
		Threat:   threatOf(r, lead),
		Plan:     planFor(r, lead, next),
	}
	decision.Severity, decision.IsDue = next.Severity, isDue(deadline, r.now)
	decision.Threat.Expiry.Unread = next.Unread
	decision.AtMost = decision.HasDeadline && r.mayLoseSooner()
	if r.in.Part.LeadersOf.IsKnown() {
		decision.Part = r.snapshot.PartOf(r.Topic)
	}
	return Alert{
		Name: lead.id.name, Status: lead.id.status, Reason: lead.id.reason,
		Deadline: deadline, Decision: decision, state: next,
	}
}

// isDue reports whether a deadline has come, or is unknown.
func isDue(deadline model.Maybe[model.Instant], now model.Instant) bool {
	return deadline.Or(now) <= now
}
