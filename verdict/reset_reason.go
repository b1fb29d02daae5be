package verdict

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/verdict/alertconfig"
)

// These reasons mark a predicted loss whose group must be reset before it starts. Alertmanager notifies only when a label
// changes, so without them the person on call would obey the earlier advice, which is just to start the group.
const (
	expiredReason    = "offsets_expired" // The offsets on this topic have expired.
	needsResetReason = "needs_reset"     // Any other offset of the group is missing, or is below the log start.
)

// markNeededReset gives LossPredicted a reason once its group needs a reset. The alert keeps that reason after the reset, which
// would otherwise notify once more.
func (l *lifecycle) markNeededReset() {
	id := alertID{name: LossPredicted}
	i := l.raised.index(id)
	if i < 0 {
		return
	}
	a, old := &l.raised[i], l.previous.withID(id)
	a.Reason, a.state.OverlapUntil = old.Reason, old.state.OverlapUntil
	if step := a.Decision.Plan.Offsets; step == ResetOffsets || step == RestoreOffsets {
		a.Reason = cmp.Or(a.Reason, needsResetReason)
		if slices.ContainsFunc(l.risks.conditions, func(c condition) bool { return c.risk == OffsetsExpired }) {
			a.Reason = expiredReason
		}
	}
	warningGetsReason := old.Severity == alertconfig.Warning && a.Severity == alertconfig.Warning && old.Reason == ""
	if warningGetsReason && a.Reason != "" {
		a.state.OverlapUntil = l.now.Add(model.MillisOf(threshold.WarningWait))
	}
}

// Reasons returns the values of the label reason with which an alert is reported. As a rule, that is its Reason alone. An alert
// with a reason for a reset is also reported without it while the rule of a warning waits for the new reason, because the
// warning would seem to end in between. The rule of a page waits for less time than it keeps firing.
func (a *Alert) Reasons() []string {
	if a.state.Confirmed < a.state.OverlapUntil {
		return []string{"", a.Reason}
	}
	return []string{a.Reason}
}
