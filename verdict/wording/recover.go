package wording

import "kafka-retention-exporter/verdict"

// These sentences send the reader to the group's plan. A message has no offsets itself, because it is about one topic and
// may be read hours later.
const (
	doNotStart     = "Do not start or restart it until recover or its status page says so."
	followPlan     = "Follow the plan on its status page, or run this and then add --execute."
	stopIfStuck    = "If it is still stuck, stop its consumers first."
	atEverySidecar = "Do that at each sidecar."
)

// CheckpointNote goes with each reset of a group that never joined.
const CheckpointNote = "A job with its own checkpoint ignores a reset: see the runbook."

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
func recoverStep(d *verdict.Decision) Step {
	plan, note := &d.Plan, followPlan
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
	return Step{Command: RecoverCommand(plan.Group, d.Address, options...).Line(NoLogin), Note: note}
}
