package wording

// This file has the end of a notification, which says what to do first. It has no value to set and no command of Kafka's tools,
// because it may be read hours later. recover and the status page have the present ones.

import (
	"cmp"

	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
)

const (
	toBuyTime   = "to buy time with a longer retention"
	ifNotNeeded = "If nobody needs the group, retire it "
)

// firstAction returns the last sentences of a notification. If runsRecover is set, they introduce that command.
func firstAction(d *verdict.Decision) (text string, runsRecover bool) {
	text, occasion := actionAndOccasion(d)
	if occasion == "" {
		return sentences(cautionsText(d, false), text), false
	}
	run := occasion + ", run this and do what it says:"
	if d.Plan.InGroup.OnSidecars {
		run = occasion + ", run this and do what it says, at each sidecar:"
	}
	return sentences(cautionsText(d, raisePurpose(d) != ""), text, run), true
}

// actionAndOccasion returns what to do apart from recover, and the clause that says when or why to run that, or "".
func actionAndOccasion(d *verdict.Decision) (action, occasion string) {
	c, purpose := cureOf(d), raisePurpose(d)
	withoutCure := cmp.Or(withPagePromise("", d), retirementInMessage(d, "instead."))
	switch {
	case d.Risk == verdict.Skipped:
		return skipAction(d, purpose)
	case d.Risk == verdict.Unknown && d.Evidence.Overshot:
		return "", "Before you start it"
	case mustWait(d):
		return withoutCure, waitPurpose(d, purpose)
	case c.toStart != "" && startMayBeUnsafe(d):
		return withoutCure, beforeStart(d, c)
	}

	action = withPagePromise(cureText(d, c, &inMessage), d)
	if needsNothingElse := !c.isAction() && purpose == ""; hasDeletedRecords(d) && (d.Risk == verdict.Lost || needsNothingElse) {
		action = sentences(c.startText(), withPagePromise("", d), backfillInMessage(d))
	}
	isUnsafeLater := c.toStart != "" && mayNeedResetLater(d)
	switch {
	case purpose != "" && isUnsafeLater:
		occasion = "After the deadline, or " + purpose
	case purpose != "":
		occasion = capitalized(purpose)
	case d.Plan.InGroup.OnlyForLeft:
		occasion = "For the topics that it seems to have left"
	case isUnsafeLater:
		return sentences(action, afterDeadline(&inMessage), retirementInMessage(d, "there.")), ""
	default:
		return sentences(action, retirementInMessage(d, "on its status page.")), ""
	}
	return sentences(action, retirementInMessage(d, "instead.")), occasion
}

// raisePurpose returns the clause that says what the raises of a plan are good for. It is empty if there are none, and in a
// warning that leaves them to its page.
func raisePurpose(d *verdict.Decision) string {
	raise := d.Plan.Raise
	hasRaise := raise != nil || d.Plan.InGroup.OtherRaises
	isAboutExpiry := d.Risk == verdict.OffsetsExpire
	switch {
	case raise != nil && raise.UndoesLowering:
		return "to undo that change"
	case promisesPage(d):
		return ""
	case isAboutExpiry && hasRaise:
		return "to keep its records with a longer retention"
	case isAboutExpiry && d.Plan.InGroup.Commits:
		return "to buy time" // The plan commits the offsets again.
	case hasRaise:
		return toBuyTime
	}
	return ""
}

// waitPurpose says what recover does for a group that must not start yet.
func waitPurpose(d *verdict.Decision, ofRaise string) string {
	purpose := "To make a start safe"
	switch d.Risk {
	case verdict.Losing:
		return "To stop the loss"
	case verdict.OffsetsExpired:
		purpose = "To restore its offsets"
	default:
	}
	if ofRaise == "" {
		return purpose
	}
	return purpose + ", and " + ofRaise
}

// skipAction is actionAndOccasion for a group that may have skipped records.
func skipAction(d *verdict.Decision, ofRaise string) (action, occasion string) {
	condition := skipCondition(d)
	switch {
	case advisesRewind(d) && mustWait(d):
		return withoutRewind, "To make a start safe"
	case advisesRewind(d):
		return "", condition
	case mustWait(d):
		occasion = waitPurpose(d, ofRaise)
	case ofRaise != "":
		occasion = capitalized(ofRaise)
	}
	return condition + ", follow the runbook.", occasion
}

func backfillInMessage(d *verdict.Decision) string {
	if lost := d.Threat.Lost; lost != nil && lost.Offsets+lost.Backfill > 0 {
		return "Backfill those offsets, which its status page lists."
	}
	return inMessage.backfill
}

// retirementInMessage returns the sentence of a warning about a group that may be out of use. where continues it.
func retirementInMessage(d *verdict.Decision, where string) string {
	mayBeRetired := d.Plan.Retirement != verdict.NotRetired || d.Plan.ForVisitor
	wasRaised := undoneInMessage(d) != "" // Someone has shown that the group is needed.
	hasOwnAction := d.Plan.Offsets == verdict.DeleteOffsets || d.Risk == verdict.Unknown || d.Risk == verdict.Failover
	// The page that follows the warning about an expiry leaves time to ask that question.
	isEarly := d.Risk == verdict.OffsetsExpire && promisesPage(d)
	if d.Severity != alertconfig.Warning || !mayBeRetired || wasRaised || hasOwnAction || isEarly {
		return ""
	}
	if d.Cause == verdict.Left { // The rest of the group is in use.
		return "If nobody needs that consumer, retire it " + where
	}
	return ifNotNeeded + where
}
