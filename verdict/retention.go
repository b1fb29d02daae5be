package verdict

import (
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/alertconfig"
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
func Judged(f forecast.Pair, extensions map[string]Extension) forecast.Pair {
	return *extensions[f.Key.Topic].original(&f)
}
