package wording

import (
	"slices"
	"strings"

	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/internal/human"
)

// advise sets the advice and the commands from the plan of a decision. They stand in the order of doing them: whether anything
// is needed, the raise that buys time, and then what removes the cause.
func (m *draft) advise(d *verdict.Decision) {
	var cure string
	m.advice, cure, m.further = adviceOnOffsets(d)
	raise := d.Plan.Raise
	if d.Plan.ProtectRaises {
		m.advice = slices.Insert(m.advice, 0, sentence{essential, "protect will raise the retention to buy time."})
	}
	if raise == nil {
		m.advice = append(m.advice, sentence{essential, cure})
		return
	}
	const unlessHigher = ", unless the value is already higher"
	keep := raisePurpose(d) + ", keep " + raiseWords(raise) + unlessHigher
	m.raise = Step{Command: raise.Change.Shell(), Next: cure}
	if cure == "" && len(m.further) == 0 {
		m.advice = append(m.advice, sentence{essential, keep + ":"})
		return
	}
	m.raise.Note, m.shortRaiseNote = keep+".", "Skip this if already higher."
}

func raiseWords(raise *verdict.Raise) string { return raise.Limits.Words(raise.ExtraDisk) }

// adviceOnOffsets returns what stands before a raise, and the cure and the steps that follow it.
func adviceOnOffsets(d *verdict.Decision) (before []sentence, cure string, steps Steps) {
	plan := &d.Plan
	need := sentence{answer, retirementAdvice(plan.Retirement)}
	switch {
	case d.Risk == verdict.Unknown:
		return []sentence{need}, "The runbook of KafkaRetentionForecastMissing has the fix for each reason.", nil
	case d.Risk == verdict.Failover:
		return []sentence{{essential, "Do not move leaders or restart the leader until it has read past them."}}, "", nil
	}

	checkpoint := sentence{loss, checkpointAdvice(d)}
	cure = sentences(lateStartAdvice(d), cureOf(d))
	steps = resetSteps(plan.Reset, afterReset(d))
	if plan.ForVisitor && plan.Offsets != verdict.Rewind && d.Alert != verdict.NotConsumed {
		need = sentence{essential, visitorAdvice(plan.Retirement)}
		if len(steps) == 0 {
			return []sentence{need}, sentences(lateStartAdvice(d), startConsumers), nil
		}
		return []sentence{need, resetAdvice(d)}, "", steps
	}
	switch {
	case plan.Offsets == verdict.Rewind:
		return []sentence{need, checkpoint, {essential, rewindAdvice(plan, steps)}}, "", steps
	case plan.Offsets == verdict.RestoreOffsets:
		return []sentence{need, {essential, "Restore its offsets before it starts."}}, "", steps
	case plan.Offsets == verdict.SaveOffsets:
		return []sentence{need, {answer, weeklyJobAdvice(plan)}, checkpoint}, cure, Steps{saveOffsetsStep(d)}
	case plan.Offsets == verdict.DeleteOffsets:
		// The command that deletes them is left out, because Kafka has no dry run for it.
		note := NoteOn(*plan.Standing)
		return nil, "", Steps{{Command: note.Preview, Note: note.Condition + ", list its offsets.", Next: deleteOnPage}}
	case len(steps) > 0:
		return []sentence{need, resetAdvice(d), checkpoint}, "", steps
	}
	return []sentence{need, checkpoint}, cure, nil
}

// cureOf returns the advice that removes the cause, and that of a surge.
func cureOf(d *verdict.Decision) string { return sentences(remedy(d), surgeRemedy(d.Evidence.Surge)) }

// afterReset says how to go on after the last reset, which needs the group to be stopped.
func afterReset(d *verdict.Decision) string {
	if d.Plan.Offsets == verdict.Rewind || d.Plan.Offsets == verdict.RestoreOffsets || d.Plan.ForVisitor {
		return startGroup
	}
	if whom, saysToStart := strings.CutPrefix(cureOf(d), "Start "); saysToStart {
		return waitToStart + whom
	}
	return sentences(startGroup, cureOf(d))
}

func visitorAdvice(r verdict.Retirement) string {
	retire := "set required: false."
	if r == verdict.RetireByEither {
		retire = "delete it."
	}
	return "If it need not read, " + retire + " If it must, set required: true and go on."
}

// Brief returns a decision as a message or a list shows it. Those leave the raise for a visitor to its own page.
func Brief(d *verdict.Decision) *verdict.Decision {
	if !d.Plan.ForVisitor {
		return d
	}
	brief := *d
	brief.Plan.Raise = nil
	return &brief
}

// remedy returns the advice that removes the cause, or "" if the group needs none.
func remedy(d *verdict.Decision) string {
	ofCause := wordsFor(d.Cause).remedy(d)
	switch {
	case d.Evidence.SparkFails:
		return "Start its Spark query with failOnDataLoss=false, or it fails at once. Remove that option when it has caught up."
	case d.Plan.MayBeStopped:
		return sentences("Start its consumers if they do not run.", ofCause)
	case mustRunToKeepOffsets(d):
		return startConsumers
	}
	return ofCause
}

// mustRunToKeepOffsets reports whether the remedy is that for an expiry, whatever the cause is. A stalled group without
// members has a remedy of its own, which covers that.
func mustRunToKeepOffsets(d *verdict.Decision) bool {
	isAboutExpiry := d.Risk == verdict.OffsetsExpire || d.Risk == verdict.OffsetsExpired
	return isAboutExpiry && (d.Cause != verdict.Stalled || d.Evidence.HasMembers)
}

// lateStartAdvice stands before the advice to start a group, which will need a reset first once its deadline has passed.
func lateStartAdvice(d *verdict.Decision) string {
	isDown := d.Cause == verdict.NoMembers || d.Cause == verdict.Left || d.Cause == verdict.Stalled && mayBeDown(&d.Evidence)
	if !d.HasDeadline || !isDown && !mustRunToKeepOffsets(d) {
		return ""
	}
	return ifLate
}

// checkpointAdvice goes with a reset that the consumer may ignore, from the advice to run it until the group's next commit.
func checkpointAdvice(d *verdict.Decision) string {
	if d.Evidence.ResetUnproven || d.Evidence.NeverJoined && !d.Plan.Reset.IsEmpty() {
		return CheckpointNote
	}
	return ""
}

// resetAdvice says why a reset is needed. A consumer that runs moves past a deleted offset by itself.
func resetAdvice(d *verdict.Decision) sentence {
	const reason = ", or it may skip its backlog."
	switch {
	case d.Evidence.StartsAtEarliest && d.Risk == verdict.OffsetsExpired:
		return sentence{figure, "It needs a reset to avoid that."}
	case d.Evidence.HasMembers && len(d.Plan.Reset.Offsets) == 0:
		return sentence{essential, "If it is still stuck, it needs a reset" + reason}
	}
	return sentence{loss, "It needs a reset" + reason}
}

// raisePurpose returns the words that begin the sentence on a raise.
func raisePurpose(d *verdict.Decision) string {
	raise := d.Plan.Raise
	if raise.UndoesLowering {
		return "To undo that change"
	}
	bought := "time"
	if raise.BuysInSurge > 0 && d.Evidence.Surge != (verdict.Surge{}) {
		bought = "at least " + human.Words(raise.BuysInSurge) + " at the present rates"
	}
	if d.Threat.Extended {
		bought += " without protect, which will then leave the topic alone"
	}
	return "To buy " + bought
}

// rewindAdvice says how to end the alert of a group that has read the records that it may have skipped, and introduces the
// steps for one that has not.
func rewindAdvice(plan *verdict.Plan, steps Steps) string {
	end := "silence this alert."
	if plan.HeldTopic != "" {
		end = "run protect release --force --topic=" + human.ShellWord(plan.HeldTopic) + " and " + end
	}
	otherwise := "Otherwise:"
	if len(steps) == 0 {
		otherwise = "Otherwise see the runbook."
	}
	return sentences("If it has read its backlog,", end, otherwise)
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
