package wording

import (
	"strings"

	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/internal/human"
)

// advise sets the advice and the commands from the plan of a decision.
func (m *draft) advise(d *verdict.Decision) {
	m.advice, m.further = adviceOnOffsets(d)
	if len(m.further) == 0 {
		m.advice = append(m.advice, sentence{essential, raiseAdvice(d)})
	}
	raise := d.Plan.Raise
	if raise == nil {
		return
	}
	m.raise = raise.Change.Command().Shell
	if len(m.further) > 0 {
		m.raiseNote = []sentence{{cost, "Keeps " + raiseWords(raise) + "."}, {essential, "Skip if already higher."}}
	}
}

func raiseWords(raise *verdict.Raise) string { return raise.Limits.Words(raise.ExtraDisk) }

// adviceOnOffsets returns all advice and steps but those for a raise.
func adviceOnOffsets(d *verdict.Decision) ([]sentence, Steps) {
	plan := &d.Plan
	retirement := sentence{answer, retirementAdvice(plan.Retirement)}
	switch {
	case d.Risk == verdict.Unknown:
		return []sentence{{essential, "The runbook of KafkaRetentionForecastMissing has the fix for each reason."}, retirement}, nil
	case d.Risk == verdict.Failover:
		return []sentence{{essential, "Do not move leaders or restart the leader until it has read past them."}}, nil
	}

	cure := sentences(remedy(d), surgeRemedy(d.Evidence.Surge))
	checkpoint := sentence{loss, checkpointAdvice(d)}
	steps := ResetSteps(plan.Reset)
	if plan.ForVisitor && plan.Offsets != verdict.Rewind && d.Alert != verdict.NotConsumed {
		return visitorAdvice(d, steps), steps
	}
	switch plan.Offsets {
	case verdict.ResetOffsets:
		return []sentence{{essential, resetAdvice(d)}, {cause, then(cure)}, checkpoint, retirement, {essential, "Run:"}}, steps
	case verdict.Rewind:
		return []sentence{retirement, checkpoint, {essential, rewindAdvice(plan, steps)}}, steps
	case verdict.RestoreOffsets:
		return []sentence{{essential, "Restore its offsets before it starts."}, retirement}, steps
	case verdict.SaveOffsets:
		return []sentence{
			{essential, cure}, {essential, lateStartAdvice(d)}, checkpoint, {answer, weeklyJobAdvice(plan)}, retirement,
			{essential, "If it cannot run in time, save its offsets:"},
		}, Steps{saveOffsetsStep(d)}
	case verdict.ReadUnconsumed:
		return []sentence{{cause, cure}, retirement, {essential, toReadThem(steps)}}, steps
	case verdict.DeleteOffsets:
		// The command that deletes them is left out, because Kafka has no dry run for it.
		note := NoteOn(*plan.Standing)
		advice := note.Condition + ", delete its offsets with the command on its status page. List them first:"
		return []sentence{{essential, advice}}, Steps{{Command: note.Preview}}
	default:
		return []sentence{{essential, cure}, {essential, lateStartAdvice(d)}, checkpoint, retirement}, steps
	}
}

// visitorAdvice begins with the question whether the group must read. reset has the steps that it needs before it starts.
func visitorAdvice(d *verdict.Decision, reset Steps) []sentence {
	retire := "Otherwise set required: false."
	if d.Plan.Retirement == verdict.RetireByEither {
		retire = "Otherwise delete it."
	}
	caution := lateStartAdvice(d)
	if len(reset) > 0 {
		caution = "Reset it before it starts, or it may skip its backlog:"
	}
	return []sentence{{essential, "If it must read, start its consumers and set required: true."}, {essential, retire}, {essential, caution}}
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

// lateStartAdvice goes with the advice to start a group, which will need a reset first once its deadline has passed.
func lateStartAdvice(d *verdict.Decision) string {
	isDown := d.Cause == verdict.NoMembers || d.Cause == verdict.Left || d.Cause == verdict.Stalled && mayBeDown(&d.Evidence)
	if !d.HasDeadline || !isDown && !mustRunToKeepOffsets(d) {
		return ""
	}
	return "After the deadline, see its status page first."
}

// checkpointAdvice goes with a reset that the consumer may ignore, from the advice to run it until the group's next commit.
func checkpointAdvice(d *verdict.Decision) string {
	if d.Evidence.ResetUnproven || d.Evidence.NeverJoined && !d.Plan.Reset.IsEmpty() {
		return CheckpointNote
	}
	return ""
}

// resetAdvice says why a reset is needed. A consumer that runs moves past a deleted offset by itself.
func resetAdvice(d *verdict.Decision) string {
	const reason = ", or it may skip its backlog."
	if d.Evidence.StartsAtEarliest && d.Risk == verdict.OffsetsExpired {
		return "Reset it first to avoid that."
	}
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
	return "To read its unread records:"
}

// raiseAdvice introduces a raise as the only command, or leaves it to protect.
func raiseAdvice(d *verdict.Decision) string {
	raise := d.Plan.Raise
	switch {
	case d.Plan.ProtectRaises:
		return "protect will raise the retention to buy time."
	case raise == nil:
		return ""
	}
	keep := ", keep " + raiseWords(raise) + ", unless the value is already higher:"
	if raise.UndoesLowering {
		return "To undo that change" + keep
	}
	bought := "time"
	if raise.BuysInSurge > 0 && d.Evidence.Surge != (verdict.Surge{}) {
		bought = "at least " + human.Words(raise.BuysInSurge) + " at the present rates"
	}
	if d.Threat.Extended {
		bought += " without protect, which will then leave the topic alone"
	}
	return "To buy " + bought + keep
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
