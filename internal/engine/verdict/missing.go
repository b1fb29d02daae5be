package verdict

import (
	"slices"

	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/predictor"
)

// addMissing adds a condition that raises ForecastMissing for the given reason. f is nil if the reason concerns no
// partition in the report.
func (s *subject) addMissing(f *predictor.Forecast, reason string) {
	s.add(condition{id: alertID{name: ForecastMissing, reason: reason}, risk: Unknown, pair: f, minSeverity: alertconfig.Warning})
}

// addMissingRates adds ForecastMissing for each partition whose forecast lacks only the consumption rate, if the
// partition would warn were the group to stop reading. It leaves out a committed offset that has never been seen to
// advance (Unmoved), because that case pages in time even without a rate.
func (s *subject) addMissingRates() {
	for _, f := range s.pairs {
		// Reason is known only if there is no loss time.
		if !f.Reason.IsKnown() || f.Unmoved {
			continue
		}
		assessment := f.Assess(s.now)
		reason, missing := f.WhyNoForecast(assessment)
		if !missing || !assessment.IfStopped {
			continue
		}
		ifStopped := condition{deadline: assessment.Deadline, used: f.Used.Or(0)}
		ifStopped.allowWarning(usualRetention(f))
		if s.severity(&ifStopped, toRaise) != "" {
			s.addMissing(f, reason.String())
		}
	}
}

// reconcileMissingWithPage adjusts the ForecastMissing alerts of a group that is paging. Their usual text, that records
// could be lost without a page, would be false. An alert for an unknown consumption rate or for stale external offsets
// is dropped, because the page then already assumes that the group has stopped. Any other gets a text that says that
// the time left in the page may be wrong.
func (s *subject) reconcileMissingWithPage() {
	if !slices.ContainsFunc(s.raised, Alert.isPageForLoss) {
		return
	}
	hasStaleSource := slices.ContainsFunc(s.pairs, func(f *predictor.Forecast) bool { return f.StaleAge.IsKnown() })
	s.raised = slices.DeleteFunc(s.raised, func(a Alert) bool {
		lacksRate := a.Reason == predictor.NotEnoughHistory.String()
		sourceIsStale := a.Reason == predictor.Stale.String() && hasStaleSource
		return a.Name == ForecastMissing && (lacksRate || sourceIsStale)
	})
	for i := range s.raised {
		if a := &s.raised[i]; a.Name == ForecastMissing {
			text := *a.Text
			text.What = "Its forecast cannot be updated (reason " + a.Reason + "), so its time left may be wrong."
			a.Text = s.shared.text(text)
		}
	}
}

// unknownText returns the message for a group that has no forecast for that reason.
func unknownText(reason string) Text {
	return Text{
		What:   "It has no forecast (reason " + reason + "), so retention could delete unread records without a page beforehand.",
		Advice: "The runbook of KafkaRetentionForecastMissing has the fix for each reason.",
	}
}
