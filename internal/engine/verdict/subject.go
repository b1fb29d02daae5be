package verdict

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// subject is one group and topic while its verdict is made.
type subject struct {
	*evaluation
	key
	pairs    []*predictor.Forecast
	losses   []predictor.LossRecord // of the group, on any topic
	previous alerts
	match    alertconfig.Match
	required bool // whatever the evidence
	// extended is set if the pairs are forecast under the original retention.
	extended   bool
	protection Protection
	cover      Cover
	departures *departures

	conditions []condition
	raised     alerts
	unknown    bool // some partition has no forecast
	expiry     model.Maybe[model.Instant]
}

func (s *subject) add(c condition) { s.conditions = append(s.conditions, c) }

// findConditions sets s.conditions to the risks of all partitions, and to what is unknown about the group.
func (s *subject) findConditions() {
	s.conditions = s.conditions[:0]
	for _, f := range s.pairs {
		s.addConditions(f)
	}
	s.postponePages()
	if reason, unknown := s.report.UnknownGroups[s.group]; unknown && s.topic == "" {
		s.addMissing(nil, reason.String())
	}
	if slices.ContainsFunc(s.snapshot.Groups[s.group].UnknownPartitions, func(p model.PartitionKey) bool { return p.Topic == s.topic }) {
		s.addMissing(nil, UnknownPartition)
	}
}

// decide fills in v.
func (s *subject) decide(v *Verdict) {
	s.findConditions()
	v.Deadline = never()
	if len(s.pairs) > 0 {
		v.Partition = s.pairs[0].Key.Partition
	}
	if len(s.conditions) > 0 || len(s.previous) > 0 || s.unknown {
		s.decideAlerts(v)
	}
	v.Expiry = s.expiry
}

// decideAlerts fills in the alerts of v, their owner and the risk that leads them.
func (s *subject) decideAlerts(v *Verdict) {
	s.match = s.settings.For(s.group, s.topic)
	if s.followSurge() {
		s.findConditions()
	}
	s.addMissingRates()
	s.raiseAlerts()
	s.reconcileMissingWithPage()
	slices.SortStableFunc(s.raised, compareAlerts)
	v.Owner, v.Alerts = s.match.Owner, s.shared.copyOf(s.raised)
	v.FreshLoss = slices.ContainsFunc(s.pairs, func(f *predictor.Forecast) bool { return LostRecently(f, s.now) })
	s.lead(v)
}

// raiseAlerts sets s.raised to the alerts that the conditions raise, and the previous ones that stay.
func (s *subject) raiseAlerts() {
	// One loss is one alert, so it takes in the predictions.
	lost := slices.ContainsFunc(s.conditions, func(c condition) bool { return c.id.name == RecordsLost })
	lossID := alertID{name: RecordsLost}
	if lost && s.hasSkipped() {
		lossID.reason = skippedReason
	}
	s.warnOfSkipped(lossID)
	ids := make([]alertID, 0, 8) // on the stack
	for i := range s.conditions {
		c := &s.conditions[i]
		if lost && c.id.joinsLoss() {
			c.id = lossID
		}
		if !slices.Contains(ids, c.id) {
			ids = append(ids, c.id)
		}
	}
	for _, a := range s.previous {
		if !slices.Contains(ids, a.id()) && (!lost || !a.id().joinsLoss()) {
			ids = append(ids, a.id())
		}
	}
	for _, id := range ids {
		if a, raised := s.alert(id); raised {
			a.Severity = a.state.Severity.AtMost(s.match.Highest)
			s.raised = append(s.raised, a)
		}
	}
}

// joinsLoss reports whether RecordsLost replaces an alert.
func (id alertID) joinsLoss() bool {
	return id.name == RecordsLost || id == alertID{name: LossPredicted}
}

// skippedWarning is the alert for skipped records that can still be read.
func skippedWarning() alertID { return alertID{name: LossPredicted, reason: skippedReason} }

// warnOfSkipped raises skippedWarning together with the page for a skip, and keeps it until the records are read again
// or deleted. It starts that early so that it fires before the page ends. A skip that keeps an extension from ending
// warns even without a page.
func (s *subject) warnOfSkipped(loss alertID) {
	keepsExtension := s.extended && s.required
	if loss.reason != skippedReason && s.previous.index(skippedWarning()) < 0 && !keepsExtension {
		return
	}
	for _, f := range s.pairs {
		for i := range s.losses {
			if r := &s.losses[i]; r.Key() == f.Key && s.warnsOfSkip(r) && !StatusOf(f).Retired() {
				s.add(condition{id: skippedWarning(), risk: Skipped, deadline: r.ReadableUntil, pair: f, least: alertconfig.Warning})
			}
		}
	}
}

// skippedReason makes RecordsLost a new alert when the group skips records. A new message alone notifies nobody.
const skippedReason = "skipped"

// isRecent reports whether a loss still pages.
func (s *subject) isRecent(r predictor.LossRecord) bool {
	return s.now.Sub(r.Updated).Duration() < threshold.RecentLoss
}

// hasSkipped reports whether the group has skipped records during the present loss.
func (s *subject) hasSkipped() bool {
	recent := func(r predictor.LossRecord) bool {
		return r.Topic == s.topic && r.Skipped.Len() > 0 && s.isRecent(r)
	}
	reported := func(a Alert) bool { return a.Name == RecordsLost && a.Reason == skippedReason }
	return slices.ContainsFunc(s.losses, recent) || slices.ContainsFunc(s.previous, reported)
}

// compareAlerts orders by severity, then those with a loss first, by deadline.
func compareAlerts(a, b Alert) int {
	return cmp.Or(
		cmp.Compare(b.state.Severity.Rank(), a.state.Severity.Rank()), cmp.Compare(a.Name.order(), b.Name.order()),
		compareDeadlines(a.Deadline, b.Deadline), cmp.Compare(a.Status+a.Reason, b.Status+b.Reason),
	)
}

func (n AlertName) order() int {
	if n == NotConsumed {
		n = LossPredicted
	}
	return slices.Index([]AlertName{RecordsLost, LossPredicted, FailoverExposed, HalfUsed, ForecastMissing}, n)
}

// lead sets v from its first alert or, if that predicts no loss, from a loss that is too far off to raise one.
func (s *subject) lead(v *Verdict) {
	var first *Alert
	if len(v.Alerts) > 0 {
		first = &v.Alerts[0]
		// Forecasts are missing for a while after each start and leader change.
		if first.Name != ForecastMissing || s.hasWaited(first.state) {
			v.Severity = first.Severity
		}
	}
	if first == nil || first.Name == HalfUsed || first.Name == ForecastMissing {
		later := s.earliest(func(c *condition) bool {
			return (c.id.name == LossPredicted || c.id.name == NotConsumed) && !c.secondary && c.pair.Reason != model.Known(predictor.NotEnoughHistory)
		})
		if later != nil {
			first = new(s.describe(later, state{}))
		}
	}
	switch {
	case first != nil:
		v.Risk, v.Cause, v.Partition = first.state.Risk, first.state.Cause, first.state.Partition
		v.Deadline, v.Text = first.Deadline, first.Text
	case s.unknown || slices.ContainsFunc(s.conditions, func(c condition) bool { return c.risk == Retention }):
		f := s.withoutForecast()
		v.Risk, v.Partition, v.Deadline = Unknown, f.Key.Partition, model.Maybe[model.Instant]{}
		v.Text = s.shared.text(unknownText(f.Reason.Or(predictor.SizeUnreadable).String()))
	}
	if s.unknown && v.Deadline == never() {
		v.Deadline = model.Maybe[model.Instant]{}
	}
}

// withoutForecast returns the first pair with a reason, or else the first.
func (s *subject) withoutForecast() *predictor.Forecast {
	return s.pairs[max(0, slices.IndexFunc(s.pairs, func(f *predictor.Forecast) bool { return f.Reason.IsKnown() }))]
}

// earliest returns the accepted condition with the first deadline, or nil. The highest used ratio breaks a tie.
func (s *subject) earliest(accept func(*condition) bool) (first *condition) {
	for i := range s.conditions {
		c := &s.conditions[i]
		if accept(c) && (first == nil || cmp.Or(compareDeadlines(c.deadline, first.deadline), cmp.Compare(first.used, c.used)) < 0) {
			first = c
		}
	}
	return first
}
