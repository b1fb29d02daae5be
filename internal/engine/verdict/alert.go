package verdict

import (
	"cmp"
	"slices"
	"time"

	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// state is what an alert carries from one report to the next. [subject.alert] describes how it changes. The JSON tags
// define its format in the state file.
type state struct {
	// Severity is warning or critical. It is the severity before [subject.capSeverities] lowers it.
	Severity Severity `json:"s"`
	// Risk, Cause and Partition say what the alert's message is about: what will happen, why, and on which partition.
	Risk      Risk  `json:"r"`
	Cause     Cause `json:"c,omitempty"`
	Partition int32 `json:"p,omitempty"`
	// Partitions lists, in ascending order, the partitions that are urgent enough to give the alert its Severity.
	Partitions []int32 `json:"ps,omitempty"`
	// Since is when the alert began or last rose in severity.
	Since model.Instant `json:"a"`
	// Confirmed is the time of the last report that updated the alert. A report that lacks an input may leave the alert
	// as it was, and then does not count.
	Confirmed model.Instant `json:"u"`
	// Restored is set if the alert was read from the state file and no report has updated it since.
	Restored bool `json:"-"`
	// AbsentSince is when one of the alert's partitions was found without a committed offset. It is set only while the
	// alert waits for that offset to return, either after a restart or in Judge.absent.
	AbsentSince model.Instant `json:"-"`
	// PageAt is when a warning becomes critical if its deadlines do not move. It is 0 if the alert cannot page.
	PageAt model.Instant `json:"pa,omitempty"`
	// Settings are the retention limits and the thresholds under which the alert was last updated.
	Settings operatorSettings `json:"l"`
	// Rates are the read and write rates that the alert's message quotes, and Surge its figures on unusually high
	// traffic. Both are updated only on a large change, to keep the text stable.
	Rates rates `json:"ra,omitzero"`
	Surge surge `json:"su,omitzero"`
	// Recovering is set while a HalfUsed alert is only info, because the group is catching up and has not warned yet.
	Recovering bool `json:"rc,omitempty"`
	// Visitor is set while the group is a visitor without members, whose alerts are at most warnings.
	Visitor bool `json:"vi,omitempty"`
	// StaleSince is when the offsets from an external source were last current. It is 0 unless they are stale.
	StaleSince model.Instant `json:"to,omitempty"`
}

// operatorSettings are the values that an operator can change to end an alert: the topic's retention limits and the
// alert thresholds. A limit that the topic does not have is 0. The JSON tags define the format in the state file.
type operatorSettings struct {
	RetentionMs    model.Millis `json:"ms,omitempty"`
	RetentionBytes model.Bytes  `json:"b,omitempty"`
	Warn           model.Millis `json:"w"`
	Page           model.Millis `json:"p"`
	Used           float64      `json:"u"`
}

// alerts are the alerts of one group on one topic.
type alerts []Alert

func (a *Alert) id() alertID { return alertID{a.Name, a.Status, a.Reason} }

// index returns the position of the alert with that id, or -1.
func (as alerts) index(id alertID) int {
	return slices.IndexFunc(as, func(a Alert) bool { return a.id() == id })
}

func (as alerts) hasID(id alertID) bool { return as.index(id) >= 0 }

// isPageForLoss reports whether an alert for a predicted or an actual loss is critical, before its severity is capped.
func (a Alert) isPageForLoss() bool {
	return (a.Name == LossPredicted || a.Name == RecordsLost) && a.state.Severity == alertconfig.Critical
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
func (s *subject) alert(id alertID) (a Alert, raised bool) {
	var old Alert // The zero value has no severity, and stands for an alert that was off.
	if i := s.previous.index(id); i >= 0 {
		old = s.previous[i]
	}
	oldSeverity := old.state.Severity

	severity, partitions := s.highestSeverity(id, toRaise)
	if severity.Rank() < oldSeverity.Rank() {
		if kept, ok := s.keepIfInputIsMissing(old); ok {
			return s.redescribeIfResumed(kept), true
		}
		withMargin, partitionsWithMargin := s.highestSeverity(id, toKeep)
		if withMargin.Rank() >= oldSeverity.Rank() && s.marginApplies(&old) {
			severity, partitions = oldSeverity, partitionsWithMargin
		}
	}

	lead := s.leadingCondition(id)
	if severity == "" || lead == nil {
		return Alert{}, false
	}
	if severity == oldSeverity && s.hidesEarlierDeadline(lead, old) {
		return s.redescribeIfResumed(s.keep(old)), true
	}
	next := state{
		Severity: severity, Partitions: partitions, Since: s.now, Confirmed: s.now,
		Rates: old.state.Rates, Surge: old.state.Surge,
	}
	if severity.Rank() <= oldSeverity.Rank() {
		next.Since = min(old.state.Since, s.now)
	}
	if id.name == HalfUsed {
		next = s.withRecovery(next, old.state.Recovering)
	}
	return s.describe(lead, next), true
}

// highestSeverity returns the highest severity that any partition gives the alert id, and the partitions that give it.
// mode says whether to use the configured thresholds, or the wider ones that keep a firing alert from flapping.
func (s *subject) highestSeverity(id alertID, mode thresholdMode) (highest Severity, partitions []int32) {
	for i := range s.conditions {
		c := &s.conditions[i]
		if c.id != id {
			continue
		}
		severity := s.severity(c, mode)
		if severity == "" {
			continue
		}
		if severity.Rank() > highest.Rank() {
			highest, partitions = severity, nil
		}
		if severity == highest && c.pair != nil {
			partitions = append(partitions, c.pair.Key.Partition)
		}
	}
	slices.Sort(partitions)
	return highest, slices.Compact(partitions)
}

// leadingCondition picks the condition (one risk on one partition) that the message of the alert id describes, or nil
// if there is none. As a rule, that is the primary condition with the earliest deadline. A condition is primary if
// unread records are lost at its deadline. Any other is picked only if it warns or pages and no primary one does.
func (s *subject) leadingCondition(id alertID) *condition {
	if id.name == RecordsLost {
		if lead := s.leadingFurtherLoss(id); lead != nil {
			return lead
		}
	}
	supports := func(c *condition) bool { return c.id == id && s.supportsAlert(c) }
	isPrimary := func(c *condition) bool { return c.id == id && !c.secondary }
	firstSupportingPrimary := s.earliestCondition(func(c *condition) bool { return supports(c) && isPrimary(c) })
	if firstSupportingPrimary == nil {
		return cmp.Or(s.earliestCondition(supports), s.earliestCondition(isPrimary))
	}
	return s.earliestCondition(func(c *condition) bool {
		if c.risk == Skipped && !supports(c) {
			// The message should advise on what raises the alert, and these skipped records are not urgent enough for
			// that.
			return false
		}
		return isPrimary(c)
	})
}

// leadingFurtherLoss picks the condition (one risk on one partition) that a RecordsLost alert describes while the loss
// can still grow, because the group is below the log start or has skipped records that are still in the log. It returns
// nil if neither is the case.
func (s *subject) leadingFurtherLoss(id alertID) *condition {
	furtherLoss := s.earliestCondition(func(c *condition) bool { return c.id == id && (c.risk == Skipped || c.risk == Losing) })
	if furtherLoss == nil {
		return nil
	}
	// first is the earliest of all conditions that lose unread records at their deadline; secondary ones lose none.
	first := s.earliestCondition(func(c *condition) bool { return c.id == id && !c.secondary })
	if !furtherLoss.deadline.IsKnown() && !s.supportsAlert(first) {
		// first is too far off to warn. Showing its deadline would hide that the further loss may come at any time.
		return furtherLoss
	}
	// The committed offsets expire first. That needs its own advice, because a higher retention does not prevent it.
	if first.risk == OffsetsExpire {
		return first
	}
	// Otherwise the message keeps the advice on the further loss, which also helps against deletions on other
	// partitions, and shows the earliest deadline of all.
	lead := *furtherLoss
	lead.deadline = first.deadline
	return &lead
}

// anyAlertingPair reports whether test is true for the forecast of any partition that raised the alert.
func (s *subject) anyAlertingPair(a *Alert, test func(*predictor.Forecast) bool) bool {
	return slices.ContainsFunc(s.pairs, func(f *predictor.Forecast) bool {
		_, raisedAlert := slices.BinarySearch(a.state.Partitions, f.Key.Partition)
		return raisedAlert && test(f)
	})
}

// marginApplies reports whether a firing alert should be judged by the wider thresholds that prevent flapping. It
// should if its improvement may be only noise in an estimate. A definite change, such as a group that has caught up or
// a raised retention, ends the alert at the normal thresholds.
func (s *subject) marginApplies(a *Alert) bool {
	if a.Name == RecordsLost || a.Name == ForecastMissing {
		// A past loss and a missing forecast are facts, so they have no noise.
		return false
	}
	return s.anyAlertingPair(a, func(f *predictor.Forecast) bool {
		retentionOrThresholdChanged := s.operatorSettingsOf(f) != a.state.Settings
		if retentionOrThresholdChanged {
			return false
		}
		risk := a.state.Risk
		if risk == OffsetsExpire || risk == Tombstones || risk == RetentionUsed {
			// These risks are estimated even without a loss forecast, and even for a group that keeps up.
			return true
		}
		if keepsUp(f) {
			return false
		}
		hasLossForecast := StatusOf(f).Expected() && f.Loss.IsKnown()
		// Only a NotConsumed alert has a Status. It says why the group is not expected to read, such as "abandoned".
		stillNotConsumed := a.Status == StatusOf(f).String()
		return hasLossForecast || stillNotConsumed
	})
}

// withRecovery returns the next state of a HalfUsed alert, with Recovering set if the alert need not warn. An alert that
// has warned stays a warning, so that nobody takes it for resolved.
func (s *subject) withRecovery(next state, wasRecovering bool) state {
	hasWarned := !wasRecovering && s.waitIsOver(next, threshold.HalfUsedWait)
	next.Recovering = !hasWarned && s.lagEndsSoon()
	if wasRecovering && !next.Recovering {
		next.Since = s.now // The Prometheus rule begins to wait for the warning.
	}
	return next
}

// waitIsOver reports whether an alert has lasted for as long as its Prometheus rule waits before it fires. If the time
// left at which the group warns is set below fullWaitsFrom, that wait shrinks in proportion.
func (s *subject) waitIsOver(a state, wait time.Duration) bool {
	scale := min(1, float64(model.MillisOf(s.alertSettings.Warn))/float64(fullWaitsFrom))
	lasted := a.Confirmed.Sub(a.Since)
	return float64(lasted) >= scale*float64(model.MillisOf(wait))
}

// operatorSettingsOf returns the thresholds of the group and the retention limits of a pair. f may be nil.
func (s *subject) operatorSettingsOf(f *predictor.Forecast) operatorSettings {
	settings := operatorSettings{Warn: model.MillisOf(s.alertSettings.Warn), Page: model.MillisOf(s.alertSettings.Page), Used: s.alertSettings.Used}
	if f != nil {
		settings.RetentionMs = f.Inputs.RetentionMs.Or(0)
		settings.RetentionBytes = f.Inputs.RetentionBytes.Or(0)
	}
	return settings
}

// describe builds an alert whose message is about lead, one risk on one partition. next has the alert's severity and
// times, and the rates that its previous message quoted; describe fills in the rest.
func (s *subject) describe(lead *condition, next state) Alert {
	next.Risk = lead.risk
	next.Settings = s.operatorSettingsOf(lead.pair)
	next.PageAt = s.earliestPageTime(lead.id)
	if lead.pair != nil {
		next.Partition = lead.pair.Key.Partition
		next.Surge = next.Surge.update(s.surgeOf(lead))
		next.StaleSince = s.staleSince(lead.pair)
		next.Cause, next.Rates = s.causeAndRates(lead, next.Rates)
	}
	return Alert{
		Name: lead.id.name, Status: lead.id.status, Reason: lead.id.reason,
		Deadline: s.deadlineOf(lead), Text: s.shared.text(s.text(lead, next)), state: next,
	}
}

// deadlineOf returns the deadline of an alert whose message is about lead. A large lag has no deadline of its own, so
// it shows the group's next loss on the topic.
func (s *subject) deadlineOf(lead *condition) model.Maybe[model.Instant] {
	deadline := s.protectedDeadline(lead)
	if lead.risk != RetentionUsed {
		return deadline
	}
	next := s.earliestCondition(func(c *condition) bool { return c.id.mergesIntoLoss() && !c.secondary })
	if next == nil {
		return deadline
	}
	return slices.MinFunc([]model.Maybe[model.Instant]{deadline, s.protectedDeadline(next)}, compareDeadlines)
}

// earliestPageTime returns when the first deadline of an alert comes within the page threshold, or 0 if none can page.
func (s *subject) earliestPageTime(id alertID) (earliest model.Instant) {
	for i := range s.conditions {
		c := &s.conditions[i]
		deadline := cmp.Or(c.expected, c.deadline).Or(model.Forever)
		canPage := c.pageWithin > 0 && deadline != model.Forever
		if c.id != id || !canPage {
			continue
		}
		pageAt := deadline.Add(-c.pageHorizon(s.alertSettings.Thresholds))
		if earliest == 0 || pageAt < earliest {
			earliest = pageAt
		}
	}
	return earliest
}

// causeAndRates returns why the partition of lead is at risk, and the read and write rates to quote in the message.
// stated are the rates in the previous message, which stay while they are close to the present rates.
func (s *subject) causeAndRates(lead *condition, stated rates) (Cause, rates) {
	cause := s.causeOf(lead)
	// Behind means that the group lags at an unknown rate, and Losing that it is below the log start.
	if cause == Behind && lead.risk == Losing && s.previousCause() == Slow {
		// No consumption rate is measured below the log start, so a slow group keeps its last cause and rates.
		return Slow, s.previous[0].state.Rates
	}
	if cause == Batch && !lead.pair.Inputs.RecentRead.IsKnown() {
		return Batch, rates{}
	}
	described := s.pairs
	if cause == Slow {
		described = s.laggingWith(lead.pair)
	}
	current, _ := ratesOf(described)
	// The sum over several partitions must not hide that the group falls behind where it will lose records.
	gainsWhereItMatters := lead.deadline == never() || timeToCatchUp(lead.pair) > 0
	if cause == Slow && gainsWhereItMatters {
		current.CatchUp = timeToCatchUp(described...)
	}
	return cause, stated.update(current)
}
