package wording

import (
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/verdict"
)

// advise sets the advice and the commands from the plan of a decision. They stand in the order of doing them: whether anything
// is needed, the raise that buys time, the offsets, what removes the cause, and the backfill. What may be done instead comes last.
func (m *draft) advise(d *verdict.Decision) {
	plan := &d.Plan
	if plan.ProtectRaises {
		m.advice = append(m.advice, sentence{essential, "protect will raise the retention to buy time."})
	}
	m.instead = sentence{answer, sentences(weeklyJobAdvice(plan), retirementAdvice(plan.Retirement))}
	if hasDeletedRecords(d) {
		m.backfill = sentence{caution, backfill}
	}
	cure := m.adviseOnOffsets(d)

	hasCommands := !m.reset.IsEmpty() || len(m.further) > 0
	if plan.Raise == nil {
		m.advice = append(m.advice, sentence{essential, cure})
		if !hasCommands {
			m.advice = append(m.advice, m.backfill, m.instead)
		}
		return
	}
	note := raiseNote(d)
	m.raise = Step{Command: plan.Raise.Change.Shell(), Note: note + ".", Next: cure}
	if isOnlyStep := cure == "" && !hasCommands && m.backfill.text == "" && m.instead.text == ""; isOnlyStep {
		m.advice, m.raise.Note = append(m.advice, sentence{essential, note + ":"}), ""
	}
}

// hasDeletedRecords reports whether a message is about deleted records that the group was expected to read.
func hasDeletedRecords(d *verdict.Decision) bool {
	return d.Alert != verdict.NotConsumed && (d.Threat.Lost != nil || d.Risk == verdict.Losing || d.Risk == verdict.Lost)
}

func raiseWords(raise *verdict.Raise) string { return raise.Limits.Words(raise.ExtraDisk) }

// adviseOnOffsets adds what stands before a raise, and the steps for the offsets. It returns the cure, unless that follows a reset.
func (m *draft) adviseOnOffsets(d *verdict.Decision) (cure string) {
	plan := &d.Plan
	switch {
	case d.Risk == verdict.Unknown:
		return "The runbook of KafkaRetentionForecastMissing has the fix for each reason."
	case d.Risk == verdict.Failover:
		m.instead = sentence{}
		return "Do not move leaders or restart the leader until it has read past them."
	case plan.Offsets == verdict.DeleteOffsets:
		// The command that deletes them is left out, because Kafka has no dry run for it.
		note := NoteOn(*plan.Standing)
		m.further = Steps{{Command: note.Preview, Note: note.Condition + ", list its offsets.", Next: deleteOnPage}}
		m.instead = sentence{}
		return ""
	case plan.Offsets == verdict.Rewind:
		m.advice = append(m.advice, sentence{caution, checkpointAdvice(d)})
		m.advice = append(m.advice, rewindAdvice(d)...)
		return m.addReset(d, "")
	case plan.ForVisitor && d.Alert != verdict.NotConsumed:
		m.advice = append(m.advice, sentence{essential, visitorAdvice(plan.Retirement)})
		m.instead = sentence{}
		return m.addReset(d, startConsumers)
	case plan.Offsets == verdict.RestoreOffsets:
		return "Restore its offsets before it starts."
	case plan.Offsets == verdict.SaveOffsets:
		m.further = Steps{SaveOffsetsStep(plan.Group, d.Evidence.HasMembers)}
	}
	m.advice = append(m.advice, sentence{caution, checkpointAdvice(d)})
	return m.addReset(d, cureOf(d))
}

// addReset adds the plan's reset, and the cure after it. If there is no reset, it returns the cure instead.
func (m *draft) addReset(d *verdict.Decision, cure string) string {
	whom, saysToStart := strings.CutPrefix(cure, "Start ")
	m.reset = d.Plan.Reset
	switch {
	case m.reset.IsEmpty() && saysToStart && d.Threat.Expiry.IsUndated:
		return startUnlessExpired + whom
	case m.reset.IsEmpty() && saysToStart && mayNeedResetLater(d):
		return startUnlessLate + whom
	case m.reset.IsEmpty():
		return cure
	case saysToStart:
		m.start = waitToStart + whom
	default:
		m.start, m.cure = startGroup, sentence{cause, cure}
	}
	// The offsets that the reset leaves alone may expire, or fall below the log start. A shift would notice that.
	leavesOffsets := len(m.reset.Shifted) == 0 && !m.reset.IsRewind && d.Risk != verdict.OffsetsExpired
	if leavesOffsets && d.HasDeadline && d.Alert != verdict.NotConsumed {
		m.ifLate = sentence{caution, ifLate}
	}
	// A consumer that runs moves past a deleted offset by itself.
	if d.Evidence.HasMembers && len(m.reset.Offsets) == 0 {
		m.ifStuck = "If it is still stuck"
	}
	return ""
}

// cureOf returns the advice that removes the cause, and that of a surge.
func cureOf(d *verdict.Decision) string { return sentences(remedy(d), surgeRemedy(d.Evidence.Surge)) }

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

// mayNeedResetLater reports whether a group that is down will need a reset before its start, once its deadline has passed.
func mayNeedResetLater(d *verdict.Decision) bool {
	isDown := d.Cause == verdict.NoMembers || d.Cause == verdict.Left || d.Cause == verdict.Stalled && mayBeDown(&d.Evidence)
	return d.HasDeadline && (isDown || mustRunToKeepOffsets(d))
}

// checkpointAdvice goes with a reset that the consumer may ignore, from the advice to run it until the group's next commit.
func checkpointAdvice(d *verdict.Decision) string {
	if d.Evidence.ResetUnproven || d.Evidence.NeverJoined && !d.Plan.Reset.IsEmpty() {
		return CheckpointNote
	}
	return ""
}

// raiseNote returns the sentence on a raise, without its final stop.
func raiseNote(d *verdict.Decision) string {
	raise := d.Plan.Raise
	verb := "Raise"
	switch {
	case raise.UndoesLowering:
		verb = "To undo that change, raise"
	case raise.BuysInSurge > 0 && d.Evidence.Surge != (verdict.Surge{}):
		verb = "To buy at least " + human.Words(raise.BuysInSurge) + " at the present rates, raise"
	}
	note := verb + " the retention to " + raiseWords(raise) + ", unless it is already higher"
	if d.Threat.Extended {
		return "After this step, protect will leave the topic alone. " + note
	}
	return note
}

// rewindAdvice says how to end the alert of a group that has read the records that it may have skipped, and introduces the
// steps for one that has not.
func rewindAdvice(d *verdict.Decision) []sentence {
	end := "silence this alert."
	if topic := d.Plan.HeldTopic; topic != "" {
		end = "run protect release --force --topic=" + human.ShellWord(topic) + " and " + end
	}
	onlyBackfill := ""
	if hasDeletedRecords(d) {
		onlyBackfill = "only backfill, and"
	}
	otherwise := "Otherwise:"
	if d.Plan.Reset.IsEmpty() {
		otherwise = "Otherwise see the runbook."
	}
	return []sentence{{essential, "If it has read its backlog,"}, {caution, onlyBackfill}, {essential, end}, {essential, otherwise}}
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
		return "If it is retired, set required: false instead."
	case verdict.RetireByEither:
		return "If it is retired, delete it or set required: false instead."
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
