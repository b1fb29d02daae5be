package wording

import (
	"strings"

	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/internal/human"
)

// advise sets the advice and the commands of t from the plan of a decision.
func (t *Text) advise(d *verdict.Decision) {
	plan := &d.Plan
	retirement := retirementAdvice(plan.Retirement)
	switch {
	case d.Risk == verdict.Unknown:
		t.Advice = sentences("The runbook of KafkaRetentionForecastMissing has the fix for each reason.", retirement)
		return
	case d.Risk == verdict.Failover:
		t.Advice = "Do not move leaders or restart the leader until it has read past them."
		return
	}

	cure := sentences(remedy(d), surgeRemedy(d.Evidence.Surge))
	steps := ResetSteps(plan.Reset)
	switch plan.Offsets {
	case verdict.KeepOffsets:
		t.Advice = sentences(cure, retirement)
	case verdict.ResetOffsets:
		t.Advice = sentences(resetAdvice(d), then(cure), retirement, "To reset it:")
	case verdict.Rewind:
		t.Advice = sentences(retirement, ifSkipWasReadAdvice(plan), toReadThem(steps))
	case verdict.RestoreOffsets:
		t.Advice = sentences("Restore its offsets before it starts.", retirement)
	case verdict.SaveOffsets:
		steps = Steps{saveOffsetsStep(d)}
		t.Advice = sentences(cure, weeklyJobAdvice(plan), retirement, "If it cannot run in time, save its offsets:")
	case verdict.ReadUnconsumed:
		t.Advice = sentences(cure, retirement, toReadThem(steps))
	case verdict.DeleteOffsets:
		// The command that deletes them is left out, because Kafka has no dry run for it.
		note := NoteOn(*plan.Standing)
		t.Advice = note.Condition + ", delete its offsets with the command on the group's page. List them first:"
		t.Command = note.Preview
		return
	}
	t.setCommands(plan.Raise, steps)
	if len(steps) == 0 {
		t.Advice = sentences(t.Advice, raiseAdvice(d, t.RaiseWords))
	}
}

// setCommands sets the commands of t: first the one that raises the retention, and then the further steps. Either may be nil.
func (t *Text) setCommands(raise *verdict.Raise, further Steps) {
	if raise != nil {
		command := raise.Change.Command()
		t.Command, t.Strimzi = command.Shell, command.Strimzi
		t.Raise, t.RaiseWords = raise.Limits, raise.Limits.Words(raise.ExtraDisk)
	}
	if len(further) == 0 {
		return
	}
	var steps Steps
	if raise != nil {
		steps = Steps{{t.Command, "This raises the retention to " + t.RaiseWords + "."}}
	}
	steps = append(steps, further...)
	t.Command, t.Notes = steps.Commands(), steps.Notes()
}

// remedy returns the advice that removes the cause, or "" if the group needs none.
func remedy(d *verdict.Decision) string {
	ofCause := wordsFor(d.Cause).remedy(d)
	isAboutExpiry := d.Risk == verdict.OffsetsExpire || d.Risk == verdict.OffsetsExpired
	isDownOrStuck := d.Cause == verdict.Stalled && !d.Evidence.HasMembers
	switch {
	case d.Plan.MayBeStopped:
		return sentences("Start its consumers if they do not run.", ofCause)
	case isAboutExpiry && !isDownOrStuck:
		return startConsumers // Only a consumer that runs keeps its offsets from expiring, whatever the cause is.
	}
	return ofCause
}

// resetAdvice says why a reset is needed. A consumer that runs moves past a deleted offset by itself.
func resetAdvice(d *verdict.Decision) string {
	const reason = ", or auto.offset.reset=latest will skip unread records."
	if d.Evidence.HasMembers && len(d.Plan.Reset.Offsets) == 0 {
		return "If it is still stuck, reset it first" + reason
	}
	return "Reset it first" + reason
}

// then returns advice as the step that follows another. It returns "" for "".
func then(advice string) string {
	if advice == "" {
		return ""
	}
	return "Then " + strings.ToLower(advice[:1]) + advice[1:]
}

// toReadThem introduces the steps of a reset, if there are any.
func toReadThem(steps Steps) string {
	if len(steps) == 0 {
		return ""
	}
	return "To read them:"
}

// raiseAdvice introduces a raise as the only command, or leaves it to protect. kept describes the new limits.
func raiseAdvice(d *verdict.Decision, kept string) string {
	raise := d.Plan.Raise
	switch {
	case d.Plan.ProtectRaises:
		return "protect will raise the retention to buy time."
	case raise == nil:
		return ""
	case raise.UndoesLowering:
		return "To undo that change, keep " + kept + ":"
	}
	bought := "time"
	if raise.BuysInSurge > 0 && d.Evidence.Surge != (verdict.Surge{}) {
		bought = "at least " + human.Words(raise.BuysInSurge) + " at the present rates"
	}
	if d.Threat.Extended {
		bought += " without protect, which will then leave the topic alone"
	}
	return "To buy " + bought + ", keep " + kept + ":"
}

// ifSkipWasReadAdvice says how to end the alert of a group that has read the records that it may have skipped.
func ifSkipWasReadAdvice(plan *verdict.Plan) string {
	if plan.HeldTopic != "" {
		return "If it has read them, run protect release --force --topic=" + human.ShellWord(plan.HeldTopic) + " and silence this alert."
	}
	return "If it has read them, silence this alert."
}

func weeklyJobAdvice(plan *verdict.Plan) string {
	if !plan.MayRunWeekly {
		return ""
	}
	return "If it runs weekly, raise offsets.retention.minutes on all brokers and restart them."
}

func retirementAdvice(r verdict.Retirement) string {
	switch r {
	case verdict.RetireByOverride:
		return "If it is retired, set required: false."
	case verdict.RetireByEither:
		return "If it is retired, delete it or set required: false."
	default:
		return ""
	}
}

func surgeRemedy(surge verdict.Surge) string {
	if surge.Bytes == 0 {
		return ""
	}
	return "Find out which producer writes so much."
}
