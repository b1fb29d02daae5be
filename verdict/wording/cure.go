package wording

// This file says how to remove the cause of an alert, in a message and in a group's plan.

import (
	"cmp"

	"kafka-retention-exporter/verdict"
)

// cure says how to remove a cause. A start is kept apart, because it needs a condition, or must wait for the group's plan.
type cure struct {
	// toStart follows the word "Start", or is empty if nothing is to be started.
	toStart string
	// text has any further sentences.
	text string
	// inPlan, if set, is what a plan says in place of both. Only the plan's last step says when to start.
	inPlan string
	// mayStillLose is set if the group needs no cure, but may lose records all the same.
	mayStillLose bool
}

var startConsumers = cure{toStart: "its consumers."}

// cureOf returns the cure for a decision, which is empty if the group needs none.
func cureOf(d *verdict.Decision) cure {
	var ofCause cure
	if d.Risk != verdict.Lost {
		ofCause = wordsFor(d.Cause).remedy(d)
	}
	switch {
	case d.Evidence.SparkFails:
		const rest = "failOnDataLoss=false, or it fails at once. Remove that option when it has caught up."
		return cure{toStart: "its Spark query with " + rest, inPlan: "When you start its Spark query, set " + rest}
	case d.Plan.MayBeStopped:
		ofCause.toStart = cmp.Or(ofCause.toStart, "its consumers if they do not run.")
	case mustRunToKeepOffsets(d):
		return startConsumers
	}
	return ofCause
}

// mustRunToKeepOffsets reports whether the cure is that for an expiry, whatever the cause is. A stalled group without
// members has a cure of its own, which covers that.
func mustRunToKeepOffsets(d *verdict.Decision) bool {
	isAboutExpiry := d.Risk == verdict.OffsetsExpire || d.Risk == verdict.OffsetsExpired
	return isAboutExpiry && (d.Cause != verdict.Stalled || d.Evidence.HasMembers)
}

// addCure adds the step that removes the cause. A start gets its condition, or is left to the plan if that moves offsets.
func (m *draft) addCure(d *verdict.Decision, c cure, surge string) {
	var start, caution string
	switch {
	case c.toStart != "" && d.Plan.InGroup.OnlyForLeft:
		start = "Once its offsets are set or deleted on the topics that it seems to have left, start " + c.toStart
	case c.toStart == "" || d.Plan.InGroup.Waits:
	case d.Threat.Expiry.IsUndated:
		start = m.refer.startUnlessExpired + c.toStart
	case mayNeedResetLater(d):
		start = m.refer.startUnlessLate + c.toStart
	default:
		start = "Start " + c.toStart
	}
	if c.mayStillLose {
		caution = m.refer.mayStillLose
	}
	m.afterwards = append(m.afterwards, Note{Text: sentences(start, c.text, caution, surge)})
}

// mayNeedResetLater reports whether a group that is down will need a reset before its start, once its deadline has passed.
func mayNeedResetLater(d *verdict.Decision) bool {
	isDown := d.Cause == verdict.NoMembers || d.Cause == verdict.Left || d.Cause == verdict.Stalled && mayBeDown(&d.Evidence)
	return d.HasDeadline && (isDown || mustRunToKeepOffsets(d))
}

func surgeRemedy(surge verdict.Surge) string {
	if surge.Bytes == 0 {
		return ""
	}
	return "Find out which producer writes so much."
}

// CauseText returns why a group is at risk, and what removes that cause. The remedy is empty if the group only has to be
// started, because the plan says when to do that.
func CauseText(d *verdict.Decision) (why, remedy string) {
	if d.Saved != nil {
		return d.Saved.Why, ""
	}
	c := cureOf(d)
	return wordsFor(d.Cause).sentence(&d.Evidence), sentences(cmp.Or(c.inPlan, c.text), surgeRemedy(d.Evidence.Surge))
}
