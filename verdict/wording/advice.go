package wording

// This file has the cautions of every output, and the steps that the status page, check and the API list after them.

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/plan"
)

// cautionsText returns what keeps the action of a decision safe. advisesRaise is set if a raise follows it.
func cautionsText(d *verdict.Decision, advisesRaise bool) string {
	var ofProtect, ofSpark string
	switch holds := d.Plan.HeldTopic != "" || d.Several != nil && d.Several.HoldsExtension; {
	case d.Plan.ProtectRaises:
		ofProtect = "protect will raise the retention to buy time."
	case holds:
		ofProtect = "protect keeps the retention raised until a rewind or a release."
	case advisesRaise && d.Threat.Extended:
		ofProtect = "After a raise by hand, protect will leave the topic alone."
	}
	if d.Evidence.SparkFails && d.Risk != verdict.Skipped {
		ofSpark = sparkNote
	}
	return sentences(ofProtect, undoneInMessage(d), checkpointAdvice(d).Text, ofSpark)
}

// adviceAndSteps returns what follows the facts where there is room for steps. They stand in the order of doing them: the raise
// that buys time, the group's plan, what removes the cause, and the backfill. What may be done instead comes last.
func adviceAndSteps(d *verdict.Decision, refer *references) (advice []Note, steps Steps) {
	raise := ownRaise(&d.Plan)
	advice = []Note{{cautionsText(d, raise != nil), checkpointAdvice(d).Link}}
	if raise != nil {
		steps = Steps{{Command: raise.Change.Shell(), Before: Note{Text: raiseNote(d) + "."}}}
	}
	var afterwards []Note
	switch plan := &d.Plan; {
	case plan.Offsets == verdict.DeleteOffsets:
		// The command that deletes them is left out, because Kafka has no dry run for it.
		note := NoteOn(*plan.Standing)
		steps = append(steps, Step{note.Preview, Note{Text: note.Condition + ", list its offsets."}, []Note{{refer.deleteOffsets, ToUnusedOffsets}}})
	case d.Risk == verdict.Skipped:
		advice = append(advice, skipAdvice(d))
	default:
		afterwards = []Note{cureStep(d, refer)}
	}
	if d.Plan.ForVisitor && d.Alert != verdict.NotConsumed && d.Risk != verdict.Skipped && d.Risk != verdict.Unknown {
		advice = append(advice, Note{Text: visitorAdvice(d.Plan.Retirement)})
	}
	if needsRecover(&d.Plan) {
		steps = append(steps, recoverStep(d, refer))
	}
	if hasDeletedRecords(d) {
		afterwards = append(afterwards, Note{refer.backfill, ToLosses})
	}
	afterwards = slices.DeleteFunc(afterwards, func(step Note) bool { return step.Text == "" })
	afterwards = endingWith(afterwards, insteadText(d))

	switch last := len(steps) - 1; {
	case last < 0:
		advice = append(advice, afterwards...)
	case last == 0 && raise != nil && len(afterwards) == 0:
		advice, steps[0].Before = append(advice, Note{Text: raiseNote(d) + ":"}), Note{}
	default:
		steps[last].Afterwards = append(steps[last].Afterwards, afterwards...)
	}
	return advice, steps
}

// endingWith adds a text, which may be empty, to the last of some notes.
func endingWith(notes []Note, text string) []Note {
	switch {
	case text == "":
	case len(notes) == 0:
		notes = []Note{{Text: text}}
	default:
		notes[len(notes)-1].Text += " " + text
	}
	return notes
}

// cureStep returns the step that removes the cause. A start gets its condition, or is left to the plan if that moves offsets.
func cureStep(d *verdict.Decision, refer *references) (step Note) {
	c := cureOf(d)
	var later string
	switch starts := c.toStart != ""; {
	case starts && mustWait(d):
	case starts && d.Plan.InGroup.OnlyForLeft:
		step.Text = "Once its offsets are set or deleted on the topics that it seems to have left, start " + c.toStart + "."
	case starts && startMayBeUnsafe(d):
		step = Note{beforeStart(d, c) + ", follow " + refer.page + ".", ToGroupPage}
	default:
		step.Text = cureText(d, c, refer)
		if starts && mayNeedResetLater(d) {
			later, step.Link = afterDeadline(refer), ToGroupPage
		}
	}
	if d.Risk == verdict.Unknown {
		step.Link = ToForecastRunbook
	}
	step.Text = sentences(withPagePromise(step.Text, d), later, surgeRemedy(d.Evidence.Surge))
	return step
}

// insteadText says what may be done in place of the steps.
func insteadText(d *verdict.Decision) string {
	plan := &d.Plan
	isSaid := plan.Offsets == verdict.DeleteOffsets || plan.ForVisitor && d.Alert != verdict.NotConsumed && d.Risk != verdict.Unknown
	switch {
	case d.Evidence.Successor != "":
		return "If the backlog is not needed, delete this old group instead."
	case isSaid || d.Risk == verdict.Failover:
		return ""
	}
	return sentences(weeklyJobAdvice(plan), retirementAdvice(plan.Retirement))
}

// ownRaise returns the raise among the steps of a decision, or nil. That for a visitor is left to its plan, because the first
// question is whether it must read at all.
func ownRaise(plan *verdict.Plan) *plan.Raise {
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

func visitorAdvice(r verdict.Retirement) string {
	retire := "set required: false."
	if r == verdict.RetireByEither {
		retire = "delete it."
	}
	return "If it need not read, " + retire + " If it must, set required: true and go on."
}

// checkpointAdvice goes with a reset that the consumer may ignore, from the advice to run it until the group's next commit.
func checkpointAdvice(d *verdict.Decision) Note {
	jump := cmp.Or(d.Threat.Jump, &verdict.Jump{})
	movesOffsets := d.Plan.InGroup.Waits || advisesRewind(d) || jump.AfterRewind
	isAboutBacklog := d.Risk != verdict.Unknown && d.Risk != verdict.Failover && d.Plan.Offsets != verdict.DeleteOffsets
	if isAboutBacklog && (d.Evidence.ResetUnproven || d.Evidence.NeverJoined && movesOffsets) {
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
	return verb + " the retention to " + raiseWords(raise) + ", unless it is already higher"
}

// endOfSkipAlert says how the alert of a group ends that may have skipped records.
func endOfSkipAlert(d *verdict.Decision) string {
	end := "silence this alert."
	if topic := d.Plan.HeldTopic; topic != "" {
		end = "run protect release --force --topic=" + human.ShellWord(topic) + " and " + end
	}
	if hasDeletedRecords(d) {
		end = "only backfill, and " + end
	}
	return sentences(endOfPageText(d), "If the group has read its backlog, "+end)
}

// skipAdvice is endOfSkipAlert, and says what to do if the plan has no rewind.
func skipAdvice(d *verdict.Decision) Note {
	if advisesRewind(d) {
		return Note{Text: endOfSkipAlert(d)}
	}
	return Note{sentences(skipCondition(d)+", follow the runbook.", endOfSkipAlert(d)), ToLossRunbook}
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
