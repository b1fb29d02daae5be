package wording

import (
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/verdict"
)

// This file sends the reader to the group's plan. A message has no offsets itself, because it is about one topic and may be
// read hours later.

const (
	stopIfStuck    = "If it is still stuck, stop its consumers first."
	withoutRewind  = "Leave out --rewind if the group has read those records."
	atEverySidecar = "Do that at each sidecar."
)

// mustWait reports whether a start would skip records on a topic that the group reads.
func mustWait(d *verdict.Decision) bool { return d.Plan.InGroup.Waits && !d.Plan.InGroup.OnlyForLeft }

// CheckpointNote goes with each reset of a group that never joined.
const CheckpointNote = "A job with its own checkpoint ignores a reset: see the runbook."

// RestartNote goes with the commits in the plan of such a group.
const RestartNote = "A process that still runs ignores the new offsets, and must be restarted. " + CheckpointNote

const sparkNote = "The Spark query needs failOnDataLoss=false, or it fails at its start. Remove that option when it has caught up."

const connectorNote = "A connector must be stopped, because a paused one stays in its group."

// isConnector reports whether a group has the name that Kafka Connect gives to that of a sink connector.
func isConnector(group string) bool { return strings.HasPrefix(group, "connect-") }

// MembersText says that a group's members keep its offsets from being set. names are those of the members, if they are known.
func MembersText(group string, names []string, someAreStatic bool) string {
	text := "The group has members."
	if len(names) > 0 {
		text = "The group has members: " + human.List(names, maxNamedInPlan) + "."
	}
	if someAreStatic {
		text = sentences(text, "A static member stays after its stop, until its session times out.")
	}
	if isConnector(group) {
		text = sentences(text, connectorNote)
	}
	return text
}

// advisesRewind reports whether a message is about a skip that can be undone. A rewind counts in no other message, because the
// group may have read those records.
func advisesRewind(d *verdict.Decision) bool {
	return d.Risk == verdict.Skipped && d.Plan.InGroup.Rewinds
}

// needsRecover reports whether the group's plan has a raise or an offset that the steps of its alert lack.
func needsRecover(plan *verdict.Plan) bool {
	lacksOwnRaise := plan.Raise != nil && ownRaise(plan) == nil
	return plan.InGroup.Any() || lacksOwnRaise
}

// recoverCommandOf returns the dry run of the group's plan.
func recoverCommandOf(d *verdict.Decision) shell.Line {
	if advisesRewind(d) {
		return RecoverCommand(d.Plan.Group, d.Address, "--rewind").Line()
	}
	return RecoverCommand(d.Plan.Group, d.Address).Line()
}

// recoverStep returns the step that leads to the group's plan.
func recoverStep(d *verdict.Decision, refer *references) Step {
	kinds, note := &d.Plan.InGroup, "Follow the plan on "+refer.page+", or run this and do what it says."
	switch {
	case advisesRewind(d) && mustWait(d):
		note = sentences(note, withoutRewind)
	case advisesRewind(d):
		note = skipCondition(d) + ", run this and do what it says."
	case kinds.Moves && kinds.OnlyBelowLogStart && d.Evidence.HasMembers: // A consumer that runs moves past a deleted offset by itself.
		note = sentences(note, stopIfStuck)
	}
	if kinds.OnSidecars {
		note = sentences(note, atEverySidecar)
	}
	return Step{Command: recoverCommandOf(d), Before: Note{note, ToGroupPage}}
}
