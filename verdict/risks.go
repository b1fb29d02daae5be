package verdict

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// risks are the conditions of a group on a topic, as a riskFinder has listed them. Its methods compare them.
type risks struct {
	*situation
	conditions    []condition
	lacksForecast bool // lacksForecast is set if some partition has no forecast.
}

// hasLoss reports whether some condition raises RecordsLost.
func (r *risks) hasLoss() bool {
	return slices.ContainsFunc(r.conditions, func(c condition) bool { return c.id.name == RecordsLost })
}

// earliestCondition returns the condition with the earliest deadline among the conditions that accept is true for, or
// nil if there is none. In a tie, the one whose lag has used more of the retention wins.
func (r *risks) earliestCondition(accept func(*condition) bool) (first *condition) {
	for i := range r.conditions {
		c := &r.conditions[i]
		if !accept(c) {
			continue
		}
		if first == nil || r.compare(c, first) < 0 {
			first = c
		}
	}
	return first
}

// compare orders the earlier real deadline first, and then the larger lag.
func (r *risks) compare(a, b *condition) int {
	return cmp.Or(compareDeadlines(r.realDeadline(a), r.realDeadline(b)), compareConditions(a, b))
}

// realDeadline returns the deadline by which c is compared with other risks. A raise by protect postpones a deletion beyond an
// expiry, which matters unless protect is sure to undo that expiry too.
func (r *risks) realDeadline(c *condition) model.Maybe[model.Instant] {
	if r.cover.RestoresOffsets && !r.cover.ByDefault {
		return c.deadline
	}
	return r.protectedDeadline(c)
}

// highestSeverity returns the highest severity that any partition gives the alert id, and the partitions that give it.
// mode says whether to use the configured thresholds, or the wider ones that keep a firing alert from flapping.
func (r *risks) highestSeverity(id alertID, mode thresholdMode) (highest Severity, partitions []int32) {
	for i := range r.conditions {
		c := &r.conditions[i]
		if c.id != id {
			continue
		}
		severity := r.pager.severity(c, mode)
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
// unread records are lost at its deadline. Any other is picked only if it warns or pages and no primary one does,
// and a past loss only if the next is not known.
func (r *risks) leadingCondition(id alertID) *condition {
	if id.name == RecordsLost {
		if lead := r.leadingFurtherLoss(id); lead != nil {
			return lead
		}
	}
	supports := func(c *condition) bool { return c.id == id && r.thresholds.supportsAlert(c) }
	isPrimary := func(c *condition) bool { return c.id == id && !c.secondary }
	firstSupportingPrimary := r.earliestCondition(func(c *condition) bool { return supports(c) && isPrimary(c) })
	if firstSupportingPrimary == nil {
		lead := r.earliestCondition(supports)
		if lead == nil || lead.risk == Lost && r.knowsNextLoss(id) {
			return r.earliestCondition(isPrimary)
		}
		return lead
	}
	if firstSupportingPrimary.isUndatedExpiry() {
		return firstSupportingPrimary // It may come before any deadline that is too far off to warn.
	}
	return r.earliestCondition(func(c *condition) bool {
		if c.risk == Skipped && !supports(c) {
			// The message should advise on what raises the alert, and these skipped records are not urgent enough for
			// that.
			return false
		}
		return isPrimary(c)
	})
}

// knowsNextLoss reports whether the alert id has a coming loss that would page in time, and none whose time is unknown. A past loss
// gives way to its deadline, however far off that is.
func (r *risks) knowsNextLoss(id alertID) (knows bool) {
	for _, c := range r.conditions {
		if c.id != id || c.secondary {
			continue
		}
		if !c.deadline.IsKnown() {
			return false
		}
		knows = knows || !r.pager.forRiskAlone().decide(c, toRaise).isNever()
	}
	return knows && !r.lacksForecast && !slices.ContainsFunc(r.pairs, r.mayExpireAtAnyTime)
}

// leadingFurtherLoss picks the condition (one risk on one partition) that a RecordsLost alert describes while the loss
// can still grow, because the group is below the log start or has skipped records that are still in the log. It returns
// nil if neither is the case.
func (r *risks) leadingFurtherLoss(id alertID) *condition {
	furtherLoss := r.earliestCondition(func(c *condition) bool { return c.id == id && (c.risk == Skipped || c.risk == Losing) })
	if id.reason == skippedReason { // The page for a skip is sent only once, so it must have the rewind.
		furtherLoss = cmp.Or(r.earliestCondition(func(c *condition) bool { return c.id == id && c.risk == Skipped }), furtherLoss)
	}
	if furtherLoss == nil {
		return nil
	}
	// first is the earliest of all conditions that lose unread records at their deadline; secondary ones lose none.
	first := r.earliestCondition(func(c *condition) bool { return c.id == id && !c.secondary })
	if !furtherLoss.deadline.IsKnown() && !r.thresholds.supportsAlert(first) {
		// first is too far off to warn. Showing its deadline would hide that the further loss may come at any time.
		return furtherLoss
	}
	if first.risk == OffsetsExpire && furtherLoss.risk == Skipped {
		return furtherLoss
	}
	// The committed offsets expire first. That needs its own advice, because a higher retention does not prevent it.
	if first.risk == OffsetsExpire {
		return first
	}
	// Otherwise the message keeps the advice on the further loss, which also helps against deletions on other
	// partitions, and shows the earliest deadline of all.
	lead := *furtherLoss
	lead.deadline, lead.byAge, lead.assumesStop = first.deadline, first.byAge, first.assumesStop
	return &lead
}

// deadlineOf returns the deadline of an alert whose message is about lead. A large lag has no deadline of its own, so
// it shows the group's next loss on the topic.
func (r *risks) deadlineOf(lead *condition) model.Maybe[model.Instant] {
	deadline := r.protectedDeadline(lead)
	if lead.risk != RetentionUsed {
		return deadline
	}
	if r.mayBecomeRemainder(lead.pair) && deadline != never() {
		return model.Maybe[model.Instant]{} // So few records do not show whether another will postpone their deletion.
	}
	return r.orNextLoss(deadline)
}

// orNextLoss returns a deadline, or that of the group's next loss on the topic if that is earlier.
func (r *risks) orNextLoss(deadline model.Maybe[model.Instant]) model.Maybe[model.Instant] {
	next := r.earliestCondition(func(c *condition) bool { return c.id.mergesIntoLoss() && !c.secondary })
	if next == nil {
		return deadline
	}
	return slices.MinFunc([]model.Maybe[model.Instant]{deadline, r.protectedDeadline(next)}, compareDeadlines)
}

// earliestPageTime returns when the first deadline of an alert comes within the page threshold, or 0 if none can page. It
// leaves out what holds back all pages of the group, because that may change while the alert lacks an input.
func (r *risks) earliestPageTime(id alertID) (earliest model.Instant) {
	for _, c := range r.conditions {
		if c.id != id {
			continue
		}
		if at := r.pager.forRiskAlone().decide(c, toRaise).at; at != 0 && (earliest == 0 || at < earliest) {
			earliest = at
		}
	}
	return earliest
}

// outlook returns PageFollows if some risk of a group that does not page will do so, and otherwise why none does.
func (r *risks) outlook() (why Paging) {
	for _, c := range r.conditions {
		switch answer := r.pager.decide(c, toRaise); {
		case answer.at != 0:
			return PageFollows
		case answer.isNever():
			why = cmp.Or(why, answer.why)
		}
	}
	return why
}

// hidesMissingForecast reports whether showing c, if it raises no alert, would hide that retention may delete records at
// any time. That holds for an expiry of offsets beside a missing forecast.
func (r *risks) hidesMissingForecast(c *condition) bool {
	return c.risk == OffsetsExpire && r.lacksForecast
}

// deletionIsNear reports whether retention may delete the unread or skipped records of c soon enough for a warning.
func (r *risks) deletionIsNear(c *condition) bool {
	deletes := c.risk == Retention || c.risk == Losing || c.risk == Skipped || c.risk == OffsetsExpired
	if !deletes || c.secondary || c.id.name == NotConsumed {
		return false
	}
	if !c.deadline.IsKnown() {
		return !r.lostBeforeDue() // A loss suggests that the next deletion is near only if the retention caused it.
	}
	// The margin that keeps an alert from flapping would ask for a second raise soon after the first.
	deletion := condition{deadline: c.deadline}
	deletion.alertForDeletion(c.pair)
	return r.thresholds.severity(&deletion, toRaise) != ""
}

// expiresFirst reports whether committed offsets expire, with records unread, before the known deadline of c.
func (r *risks) expiresFirst(c *condition) bool {
	return c.deadline.IsKnown() && slices.ContainsFunc(r.conditions, func(other condition) bool {
		return other.risk == OffsetsExpire && !other.secondary && compareDeadlines(other.deadline, r.realDeadline(c)) < 0
	})
}

// lagEndsSoon reports whether no loss is expected, and the measured rates bring the lag below its threshold on every
// partition within the time left at which the group would page.
func (r *risks) lagEndsSoon() bool {
	return !slices.ContainsFunc(r.conditions, func(c condition) bool {
		if c.risk != RetentionUsed || !r.thresholds.supportsAlert(&c) {
			return false
		}
		catchUp := timeToCatchUp(c.pair)
		if c.deadline != never() || c.pair.State != model.Known(forecast.Progressing) || catchUp == 0 {
			return true
		}
		excessShare := 1 - r.thresholds.Used/c.used
		var deletion condition
		deletion.alertForDeletion(c.pair)
		return excessShare*float64(catchUp) > float64(r.thresholds.grace(&deletion))
	})
}
