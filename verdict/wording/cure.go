package wording

// This file says how to remove the cause of an alert, in a message and in a group's plan.

import (
	"cmp"
	"strings"

	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
)

// cure says how to remove a cause. A start is kept apart, because it needs a condition, or must wait for the group's plan.
type cure struct {
	// toStart follows the word "Start", or is empty if nothing is to be started. afterStart ends that sentence.
	toStart, afterStart string
	// text is the action if that is no start.
	text string
	// inPlan, if set, is what a plan says in place of both. Only the plan's last step says when to start.
	inPlan string
	// These are set for a group that needs no cure. It may lose records all the same.
	needsNothing, mayStillLose bool
}

var startConsumers = cure{toStart: "its consumers"}

func afterDeadline(refer *references) string {
	return "After the deadline, follow " + refer.page + " first."
}

func (c cure) isAction() bool { return c.toStart != "" || c.text != "" }

// startText returns the sentence on the start without a deadline, or "".
func (c cure) startText() string {
	if c.toStart == "" {
		return ""
	}
	return "Start " + c.toStart + c.afterStart + "."
}

// cureOf returns what to do first about a decision, apart from its plan. That is empty if the group needs nothing else.
func cureOf(d *verdict.Decision) cure {
	switch plan := &d.Plan; {
	case d.Risk == verdict.Unknown && d.Evidence.Overshot:
		return cure{text: "Before you start it, move its offset back with recover or the steps on its status page."}
	case d.Risk == verdict.Unknown && d.Threat.MissingReason == forecast.BeyondEnd.String():
		return cure{text: "Before it starts, set its offsets as the runbook of KafkaRetentionForecastMissing says."}
	case d.Risk == verdict.Unknown:
		return cure{text: "The runbook of KafkaRetentionForecastMissing has the fix for each reason."}
	case d.Risk == verdict.Failover:
		return cure{text: "Do not move leaders or restart the leader until the group has read past them."}
	case plan.Offsets == verdict.DeleteOffsets && d.Cause == verdict.Left:
		return cure{text: "Find that consumer. If nobody needs it, delete the group's offsets on this topic, as its status page says."}
	case plan.Offsets == verdict.DeleteOffsets:
		return cure{text: "If it must read, follow its status page before you start it. " + ifNotNeeded + "there."}
	case d.Evidence.Successor != "" && !d.Evidence.SparkFails:
		return cure{toStart: "consumers under the old ID"}
	case plan.ForVisitor && d.Alert != verdict.NotConsumed && !plan.InGroup.IsMoving:
		return startConsumers
	case plan.Offsets == verdict.RestoreOffsets:
		return cure{text: "Restore its offsets before it starts."}
	}
	return cureOfCause(d)
}

// cureOfCause returns what removes the cause of a decision.
func cureOfCause(d *verdict.Decision) cure {
	var ofCause cure
	if d.Risk != verdict.Lost {
		ofCause = wordsFor(d.Cause).remedy(d)
	}
	isMoving := d.Plan.InGroup.IsMoving
	switch {
	case d.Evidence.SparkFails:
		return cure{toStart: "its Spark query", inPlan: sparkNote}
	case d.Plan.MayBeStopped && !isMoving:
		return cure{toStart: "its consumers", afterStart: " if they do not run"}
	case mustRunToKeepOffsets(d) && isMoving:
		return cure{text: "Find out why its running consumers do not commit on every partition."}
	case mustRunToKeepOffsets(d):
		return startConsumers
	}
	return ofCause
}

// mustRunToKeepOffsets reports whether the cure is that for an expiry, whatever the cause is. A group that has left the topic or
// is rebalancing has a cure of its own which covers that, and so has a stalled group without members.
func mustRunToKeepOffsets(d *verdict.Decision) bool {
	isAboutExpiry := d.Risk == verdict.OffsetsExpire || d.Risk == verdict.OffsetsExpired
	hasOwnCure := d.Cause == verdict.Left || d.Cause == verdict.Rebalancing || d.Cause == verdict.Stalled && !d.Evidence.HasMembers
	return isAboutExpiry && !hasOwnCure
}

// cureText returns the sentence of a cure whose start, if it has one, is safe now.
func cureText(d *verdict.Decision, c cure, refer *references) string {
	switch {
	case c.needsNothing:
		return "The group needs nothing if that lasts."
	case c.mayStillLose:
		return refer.mayStillLose
	case c.toStart == "":
		return c.text
	case mayNeedResetLater(d) && !promisesPage(d):
		c.toStart += " before the deadline"
	}
	return c.startText()
}

// mayNeedResetLater reports whether a group that is down will need a reset before its start, once its deadline has passed.
func mayNeedResetLater(d *verdict.Decision) bool { return d.HasDeadline && isDown(d) }

// startMayBeUnsafe reports whether a group that is down may need a reset by the time at which someone reads its message.
func startMayBeUnsafe(d *verdict.Decision) bool {
	return d.Plan.InGroup.OnlyForLeft || d.Threat.Expiry.IsUndated || mayLoseNow(d) && isDown(d)
}

func isDown(d *verdict.Decision) bool {
	mayHaveDied := d.Cause == verdict.Stalled && mayBeDown(&d.Evidence)
	return d.Cause == verdict.NoMembers || d.Cause == verdict.Left || mayHaveDied || mustRunToKeepOffsets(d)
}

// mayLoseNow reports whether the loss that a decision is about may come at any time.
func mayLoseNow(d *verdict.Decision) bool {
	return d.IsDue || d.Risk == verdict.Retention && d.Threat.Deletion != nil && d.Threat.Deletion.Aged && !d.Threat.Extended
}

// beforeStart returns the clause that puts something before the start of a cure.
func beforeStart(d *verdict.Decision, c cure) string {
	switch {
	case c == startConsumers:
		return "Before you start it"
	case d.Cause == verdict.Stalled:
		return "Before you start or restart " + c.toStart
	}
	return "Before you start " + c.toStart
}

// promisesPage reports whether an alert says that a page will follow it.
func promisesPage(d *verdict.Decision) bool {
	return d.Paging == verdict.PageFollows && d.Severity != alertconfig.Critical
}

// withPagePromise adds to an action, which may be empty, that a page will follow, if that is so.
func withPagePromise(action string, d *verdict.Decision) string {
	isSimple := action != "" && !strings.ContainsAny(strings.TrimSuffix(action, "."), ",.")
	switch {
	case !promisesPage(d):
		return action
	case isSimple:
		return strings.TrimSuffix(action, ".") + ", or it will page."
	}
	return sentences(action, "The group will page if nothing changes.")
}

// CauseText returns why a group is at risk, and what removes that cause. The remedy is empty if the group only has to be
// started, because the plan says when to do that.
func CauseText(d *verdict.Decision) (why, remedy string) {
	if d.Saved != nil {
		return d.Saved.Why, ""
	}
	c := cureOfCause(d)
	if c.toStart == "" && !c.mayStillLose {
		remedy = cureText(d, c, &onStatusPage)
	}
	return wordsFor(d.Cause).sentence(&d.Evidence), sentences(cmp.Or(c.inPlan, remedy), surgeRemedy(d.Evidence.Surge))
}

func surgeRemedy(surge verdict.Surge) string {
	if surge.Bytes == 0 {
		return ""
	}
	return "Find out which producer writes so much."
}
