package verdict

import (
	"slices"

	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/predictor"
)

// addMissing adds the condition of ForecastMissing. f is nil if the report has no pair to which the reason applies.
func (s *subject) addMissing(f *predictor.Forecast, reason string) {
	s.add(condition{id: alertID{name: ForecastMissing, reason: reason}, risk: Unknown, pair: f, least: alertconfig.Warning})
}

// addMissingRates adds ForecastMissing for the pairs that lack only a consumption rate, if they would warn had they
// stopped. A pair that has never moved is left out, because it pages in time without a rate.
func (s *subject) addMissingRates() {
	for _, f := range s.pairs {
		if !f.Reason.IsKnown() || f.Unmoved {
			continue
		}
		a := f.Assess(s.now)
		reason, missing := f.WhyNoForecast(a)
		ifStopped := condition{deadline: a.Deadline, used: f.Used.Or(0)}.within(usualRetention(f), false)
		if missing && a.IfStopped && ifStopped.severity(s.match.Thresholds, s.now, false) != "" {
			s.addMissing(f, reason.String())
		}
	}
}

// reconcileMissingWithPage keeps ForecastMissing from saying that there may be no page beside a page. It ends the
// alert if the page already assumes that the group has stopped. If an input cannot be read, the alert says that instead.
func (s *subject) reconcileMissingWithPage() {
	if !s.raised.paged(LossPredicted) && !s.raised.paged(RecordsLost) {
		return
	}
	hasStaleSource := slices.ContainsFunc(s.pairs, func(f *predictor.Forecast) bool { return f.StaleAge.IsKnown() })
	s.raised = slices.DeleteFunc(s.raised, func(a Alert) bool {
		assumesStopped := a.Reason == predictor.NotEnoughHistory.String() || a.Reason == predictor.Stale.String() && hasStaleSource
		return a.Name == ForecastMissing && assumesStopped
	})
	for i := range s.raised {
		if a := &s.raised[i]; a.Name == ForecastMissing {
			text := *a.Text
			text.What = "Its forecast cannot be updated (reason " + a.Reason + "), so the time left in its page may be wrong."
			a.Text = s.shared.text(text)
		}
	}
}

func unknownText(reason string) Text {
	return Text{
		What:   "It has no forecast (reason " + reason + "), so retention could delete unread records without a page beforehand.",
		Advice: "The runbook of KafkaRetentionForecastMissing has the fix for each reason.",
	}
}
