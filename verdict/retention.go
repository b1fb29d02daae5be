package verdict

import (
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/topicconfig"
)

// RetentionAlerts reports whether a group that is expected to read has a warning or page that a higher retention
// would postpone. A large lag counts although it is only info after a page.
func (v *Verdict) RetentionAlerts() bool {
	for i := range v.Alerts {
		a := &v.Alerts[i]
		warns := a.Severity.Rank() >= alertconfig.Warning.Rank() || a.state.AfterPage
		if warns && a.concernsRetention() {
			return true
		}
	}
	return false
}

// concernsRetention reports whether a higher retention would postpone what the alert is about. It is false for
// NotConsumed, the alert about a group that is not expected to read.
func (a *Alert) concernsRetention() bool {
	switch a.state.Risk {
	case Retention, RetentionUsed, Losing, Skipped, OffsetsExpired:
		return a.Name != NotConsumed
	default:
		return false
	}
}

// Judged returns the forecast by which the alerts for the group and partition of f are judged. While protect has raised
// the topic's retention, that is normally the forecast under the original retention. Otherwise it is f.
func Judged(f forecast.Pair, extensions map[string]plan.Extension) forecast.Pair {
	return *extensions[f.Key.Topic].OriginalOf(&f)
}

// SuggestedLimits returns the retention limits that a decision suggests, with 0 for a limit that stays.
func (d *Decision) SuggestedLimits() topicconfig.Limits {
	switch {
	case d.Saved != nil:
		return d.Saved.Raise
	case d.Plan.Raise != nil:
		return d.Plan.Raise.Limits
	}
	return topicconfig.Limits{}
}

// SuggestedLimits returns, for each topic with an alert that a higher retention would postpone, the highest limits that
// the commands in its alerts set. A limit that no command sets is 0.
func SuggestedLimits(verdicts []Verdict) map[string]topicconfig.Limits {
	byTopic := map[string]topicconfig.Limits{}
	for i := range verdicts {
		v := &verdicts[i]
		for j := range v.Alerts {
			a := &v.Alerts[j]
			limits := a.Decision.SuggestedLimits()
			if a.concernsRetention() || limits != (topicconfig.Limits{}) {
				byTopic[v.Topic] = limits.Longest(byTopic[v.Topic])
			}
		}
	}
	return byTopic
}
