package verdict

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// state is what an alert carries from one report to the next. [subject.alert] describes how it changes. The JSON tags
// define its format in the state file.
type state struct {
	// Severity is warning or critical. The severity limit of an override is not applied to it.
	Severity Severity `json:"s"`
	// Risk, Cause and Partition describe the condition that the alert's message is about.
	Risk      Risk  `json:"r"`
	Cause     Cause `json:"c,omitempty"`
	Partition int32 `json:"p,omitempty"`
	// Partitions lists, in ascending order, the partitions whose conditions reached Severity.
	Partitions []int32 `json:"ps,omitempty"`
	// Since is when the alert began or last rose in severity.
	Since model.Instant `json:"a"`
	// Confirmed is the time of the last report from which the alert was updated, rather than only kept.
	Confirmed model.Instant `json:"u"`
	// Restored is set if the alert was read from the state file and no report has updated it since.
	Restored bool `json:"-"`
	// AbsentSince is when one of Partitions was found without a committed offset. It is set only for a restored
	// alert that waits for the offset, and for an alert in Judge.absent.
	AbsentSince model.Instant `json:"-"`
	// PageAt is when a warning becomes critical if its deadlines do not move. It is 0 if the alert cannot page.
	PageAt model.Instant `json:"pa,omitempty"`
	// Settings are the retention limits and the thresholds under which the alert was last updated.
	Settings operatorSettings `json:"l"`
	// Rates and Surge are the read and write rates that the alert's message gives. They follow only large changes, to
	// keep the text stable.
	Rates rates `json:"ra,omitzero"`
	Surge surge `json:"su,omitzero"`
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

func (as alerts) hasName(name AlertName) bool {
	return slices.ContainsFunc(as, func(a Alert) bool { return a.Name == name })
}

// hasPage reports whether an alert with that name is critical, before any override limits its severity.
func (as alerts) hasPage(name AlertName) bool {
	return slices.ContainsFunc(as, func(a Alert) bool { return a.Name == name && a.state.Severity == alertconfig.Critical })
}

// hasPageForLoss reports whether an alert for a predicted or an actual loss is critical.
func (as alerts) hasPageForLoss() bool { return as.hasPage(LossPredicted) || as.hasPage(RecordsLost) }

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
			return kept, true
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
		return s.keep(old), true
	}
	next := state{
		Severity: severity, Partitions: partitions, Since: s.now, Confirmed: s.now,
		Rates: old.state.Rates, Surge: old.state.Surge,
	}
	if severity.Rank() <= oldSeverity.Rank() {
		next.Since = min(old.state.Since, s.now)
	}
	return s.describe(lead, next), true
}

// highestSeverity returns the highest severity among the conditions of an alert, and the partitions that reach it. mode
// says whether the thresholds are widened by the margin against flapping.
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
	return highest, slices.Compact(partitions)
}

// leadingCondition returns the condition that an alert's message describes, or nil if there is none. As a rule, that is
// the earliest way to lose unread records. A secondary condition, which loses no unread record at its deadline, is
// chosen only if no other one is urgent enough for the alert.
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
			return false // Advice on these skipped records would displace the advice on what raises the alert.
		}
		return isPrimary(c)
	})
}

// leadingFurtherLoss returns the condition that a RecordsLost alert describes while the same loss can still grow,
// because the group is below the log start or has skipped readable records. It returns nil if neither is the case.
func (s *subject) leadingFurtherLoss(id alertID) *condition {
	furtherLoss := s.earliestCondition(func(c *condition) bool { return c.id == id && (c.risk == Skipped || c.risk == Losing) })
	if furtherLoss == nil {
		return nil
	}
	first := s.earliestCondition(func(c *condition) bool { return c.id == id && !c.secondary })
	if !furtherLoss.deadline.IsKnown() && !s.supportsAlert(first) {
		return furtherLoss // A distant deadline must not stand in for an unknown deadline.
	}
	if first.risk == OffsetsExpire {
		return first
	}
	// The advice on the further loss also helps against retention on other partitions, so the alert keeps that advice
	// and gives the earliest deadline of all.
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

// marginApplies reports whether an alert may have improved only by the noise of an estimate, so that the margin against
// flapping should hold it. A definite change, such as a group that has caught up or a raised retention, needs no margin.
func (s *subject) marginApplies(a *Alert) bool {
	if a.Name == RecordsLost || a.Name == ForecastMissing {
		return false // These alerts report facts, not estimates.
	}
	return s.anyAlertingPair(a, func(f *predictor.Forecast) bool {
		retentionOrThresholdChanged := s.operatorSettingsOf(f) != a.state.Settings
		if retentionOrThresholdChanged {
			return false
		}
		risk := a.state.Risk
		if risk == OffsetsExpire || risk == Tombstones || risk == RetentionUsed {
			return true // These risks need no loss forecast, and can apply to a group that keeps up.
		}
		if keepsUp(f) {
			return false
		}
		hasLossForecast := StatusOf(f).Expected() && f.Loss.IsKnown()
		stillNotConsumed := a.Status == StatusOf(f).String() // Only a NotConsumed alert has a status.
		return hasLossForecast || stillNotConsumed
	})
}

// missingWaitIsOver reports whether a ForecastMissing alert has lasted for as long as its Prometheus rule waits before
// it fires. A warning threshold below fullWaitsFrom shortens that wait in proportion.
func (s *subject) missingWaitIsOver(a state) bool {
	scale := min(1, float64(model.MillisOf(s.alertSettings.Warn))/float64(fullWaitsFrom))
	lasted := a.Confirmed.Sub(a.Since)
	return float64(lasted) >= scale*float64(model.MillisOf(threshold.MissingWait))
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

// describe returns the alert whose message is about the condition lead. next has the alert's severity and times, and
// the rates that its previous message gave; describe fills in the rest.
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
		Deadline: s.protectedDeadline(lead), Text: s.shared.text(s.text(lead, next)), state: next,
	}
}

// earliestPageTime returns when the first deadline of an alert comes within the page threshold, or 0 if none can page.
func (s *subject) earliestPageTime(id alertID) (earliest model.Instant) {
	for i := range s.conditions {
		c := &s.conditions[i]
		deadline := c.deadline.Or(model.Forever)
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

// causeAndRates returns the cause of a condition, and the read and write rates for its message. stated are the rates in
// the previous message, which stay while they are close to the present rates.
func (s *subject) causeAndRates(lead *condition, stated rates) (Cause, rates) {
	cause := s.causeOf(lead)
	if cause == Behind && lead.risk == Losing && s.previousCause() == Slow {
		// No consumption rate is measured below the log start, so a slow group keeps its last cause and rates.
		return Slow, s.previous[0].state.Rates
	}
	described := s.pairs
	if cause == Slow {
		described = s.laggingWith(lead.pair)
	}
	current, _ := ratesOf(described)
	return cause, stated.update(current)
}
