package wording

import (
	"slices"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/plan"
)

// advise sets the advice and the steps from the plan of a decision. They stand in the order of doing them: whether anything
// is needed, the raise that buys time, the group's plan, what removes the cause, and the backfill. What may be done instead
// comes last.
func (m *draft) advise(d *verdict.Decision) {
	plan := &d.Plan
	if plan.ProtectRaises {
		m.advice = append(m.advice, sentence{essential, "protect will raise the retention to buy time."})
	}
	if undone := undoneInMessage(messageRaise(plan)); undone != "" {
		m.advice = append(m.advice, sentence{caution, undone})
	}
	m.instead = sentence{loss, sentences(weeklyJobAdvice(plan), retirementAdvice(plan.Retirement))}
	if successor := d.Evidence.Successor; successor != "" {
		m.advice = append(m.advice, sentence{essential, successorAdvice(successor)})
		m.instead = sentence{}
	}
	m.adviseOnGroup(d)
	switch mustWait := plan.InGroup.Waits && !plan.InGroup.OnlyForLeft && d.Risk != verdict.Skipped; {
	case mustWait && d.Several != nil:
		m.prohibition = sentence{essential, "Do " + m.notBeforePlan()}
	case mustWait:
		m.advice = append(m.advice, sentence{essential, "Do " + m.notBeforePlan()})
	}
	if needsRecover(plan) {
		m.commands = append(m.commands, m.recoverStep(d))
	}
	if hasDeletedRecords(d) {
		m.afterwards = append(m.afterwards, Note{m.refer.backfill, ToLosses})
	}
	m.afterwards = slices.DeleteFunc(m.afterwards, func(step Note) bool { return step.Text == "" })

	raise, hasCommands := messageRaise(plan), len(m.commands) > 0
	switch isOnlyStep := !hasCommands && len(m.afterwards) == 0 && m.instead.text == ""; {
	case raise != nil && isOnlyStep:
		m.advice = append(m.advice, sentence{essential, raiseNote(d) + ":"})
		m.raise = Step{Command: raise.Change.Shell()}
	case raise != nil:
		m.raise = Step{Command: raise.Change.Shell(), Before: Note{Text: raiseNote(d) + "."}}
	case !hasCommands:
		for _, step := range m.afterwards {
			m.addAdvice(essential, step)
		}
		m.advice = append(m.advice, m.instead)
	}
}

// messageRaise returns the raise that a message has, or nil. That for a visitor is left to its plan, because the first
// question is whether it must read at all.
func messageRaise(plan *verdict.Plan) *plan.Raise {
	if plan.ForVisitor {
		return nil
	}
	return plan.Raise
}

// hasDeletedRecords reports whether a message is about deleted records that the group was expected to read.
func hasDeletedRecords(d *verdict.Decision) bool {
	return d.Alert != verdict.NotConsumed && (d.Threat.Lost != nil || d.Risk == verdict.Losing || d.Risk == verdict.Lost)
}

func raiseWords(raise *plan.Raise) string { return raise.Limits.Words(raise.ExtraDisk) }

// adviseOnGroup adds the cautions that stand before all steps, and the cure.
func (m *draft) adviseOnGroup(d *verdict.Decision) {
	plan := &d.Plan
	switch {
	case d.Risk == verdict.Unknown:
		m.afterwards = []Note{{"The runbook of KafkaRetentionForecastMissing has the fix for each reason.", ToForecastRunbook}}
	case d.Risk == verdict.Failover:
		m.afterwards, m.instead = []Note{{Text: "Do not move leaders or restart the leader until it has read past them."}}, sentence{}
	case plan.Offsets == verdict.DeleteOffsets:
		// The command that deletes them is left out, because Kafka has no dry run for it.
		note := NoteOn(*plan.Standing)
		m.commands = Steps{{note.Preview, Note{Text: note.Condition + ", list its offsets."}, []Note{{m.refer.deleteOffsets, ToUnusedOffsets}}}}
		m.instead = sentence{}
	case d.Risk == verdict.Skipped:
		m.addAdvice(caution, checkpointAdvice(d))
		m.addAdvice(essential, m.rewindAdvice(d))
	case plan.ForVisitor && d.Alert != verdict.NotConsumed:
		m.advice, m.instead = append(m.advice, sentence{essential, visitorAdvice(plan.Retirement)}), sentence{}
		m.addCure(d, startConsumers, "")
	case plan.Offsets == verdict.RestoreOffsets:
		m.afterwards = []Note{{Text: "Restore its offsets before it starts."}}
	default:
		m.addAdvice(caution, checkpointAdvice(d))
		m.addCure(d, cureOf(d), surgeRemedy(d.Evidence.Surge))
	}
}

// successorAdvice names a new group ID. The steps of the message are for the old one.
func successorAdvice(successor string) string {
	return "The new group ID " + human.Escape(successor) + " has taken over, and was not seen to read this backlog. " +
		"If the backlog is not needed, delete this old group. Otherwise run consumers under its ID."
}

func visitorAdvice(r verdict.Retirement) string {
	retire := "set required: false."
	if r == verdict.RetireByEither {
		retire = "delete it."
	}
	return "If it need not read, " + retire + " If it must, set required: true and go on."
}

// checkpointAdvice goes with a reset that the consumer may ignore, from the advice to run it until the group's next commit.
func checkpointAdvice(d *verdict.Decision) Note {
	movesOffsets := d.Plan.InGroup.Waits || advisesRewind(d)
	if d.Evidence.ResetUnproven || d.Evidence.NeverJoined && movesOffsets {
		return Note{CheckpointNote, ToLossRunbook}
	}
	return Note{}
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

// endOfSkipAlert says how to end the alert of a group that has read the records that it may have skipped.
func endOfSkipAlert(d *verdict.Decision) string {
	end := "silence this alert."
	if topic := d.Plan.HeldTopic; topic != "" {
		end = "run protect release --force --topic=" + human.ShellWord(topic) + " and " + end
	}
	if hasDeletedRecords(d) {
		end = "only backfill, and " + end
	}
	return "If it has read its backlog, " + end
}

// rewindAdvice is endOfSkipAlert, and introduces the steps for a group that has not read those records.
func (m *draft) rewindAdvice(d *verdict.Decision) Note {
	var before, otherwise string
	var link Link
	if d.Plan.InGroup.Waits {
		before = "Do " + m.notBeforePlan()
	}
	switch {
	case !advisesRewind(d):
		otherwise, link = "Otherwise see the runbook.", ToLossRunbook
	case d.Plan.InGroup.Waits:
		otherwise = "Otherwise:"
	default:
		otherwise = "Otherwise, do " + m.notBeforePlan()
	}
	return Note{sentences(before, endOfSkipAlert(d), otherwise), link}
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
