package wording

import (
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/verdict"
)

// This file sends the reader to the group's plan. A message has no offsets itself, because it is about one topic and may be
// read hours later.

const (
	stopIfStuck    = "If it is still stuck, stop its consumers first."
	atEverySidecar = "Do that at each sidecar."
)

// notBeforePlan follows the word "Do" in the advice, and adds its link to that.
func (m *draft) notBeforePlan() string {
	m.addLink(ToGroupPage)
	return "not start or restart it until recover or " + m.refer.page + " says so."
}

// CheckpointNote goes with each reset of a group that never joined.
const CheckpointNote = "A job with its own checkpoint ignores a reset: see the runbook."

// RestartNote goes with the commits in the plan of such a group.
const RestartNote = "A process that still runs ignores the new offsets, and must be restarted. " + CheckpointNote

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

// needsRecover reports whether the group's plan has a raise or an offset that its message lacks.
func needsRecover(plan *verdict.Plan) bool {
	lacksOwnRaise := plan.Raise != nil && messageRaise(plan) == nil
	return plan.InGroup.Any() || lacksOwnRaise
}

// recoverStep returns the step that leads to the group's plan.
func (m *draft) recoverStep(d *verdict.Decision) Step {
	plan, note := &d.Plan, "Follow the plan on "+m.refer.page+", or run this and do what it says."
	var options []string
	switch {
	case advisesRewind(d):
		options = []string{"--rewind"}
	case plan.InGroup.Moves && plan.InGroup.OnlyBelowLogStart && d.Evidence.HasMembers: // A consumer that runs moves past a deleted offset by itself.
		note = sentences(note, stopIfStuck)
	}
	if plan.InGroup.OnSidecars {
		note = sentences(note, atEverySidecar)
	}
	return Step{Command: RecoverCommand(plan.Group, d.Address, options...).Line(), Before: Note{note, ToGroupPage}}
}
