package wording

// This file turns a group's plan into the steps of its status page. Someone may run a step much later, so each is either right
// at any time or begins with its condition.

import (
	"fmt"
	"slices"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/plan"
)

// PlanStep is one numbered step of a group's plan.
type PlanStep struct {
	Kind StepKind
	// Note says under which condition to do what, in whole sentences.
	Note string
	Link Link
	// Commands is a block for the shell. It covers all topics of the step, and may be empty.
	Commands shell.Line
	// Strimzi is a block that makes the same config changes on KafkaTopic resources, or is empty.
	Strimzi string
}

// StepKind says what a PlanStep does.
type StepKind string

// These are the kinds of step, in their order.
const (
	StepRaise             StepKind = "raise"
	StepShift             StepKind = "shift"
	StepSet               StepKind = "set"
	StepSetUnlessEarliest StepKind = "set-unless-earliest"
	StepRewind            StepKind = "rewind"
	StepByHand            StepKind = "by-hand"
	StepNote              StepKind = "note" // The step has only words, and may stand anywhere.
	StepBackfill          StepKind = "backfill"
	StepStart             StepKind = "start"
)

// IsTakenByRecover reports whether recover --execute takes steps of that kind. They come before all others.
func (k StepKind) IsTakenByRecover() bool {
	return slices.Contains([]StepKind{StepRaise, StepShift, StepSet, StepSetUnlessEarliest, StepRewind}, k)
}

const (
	useExecute     = "Use --execute in place of --dry-run."
	unlessReadNow  = "Unless it has read any of these partitions since you loaded this page, "
	skipIfEarliest = "Skip this step if its auto.offset.reset is earliest."
)

// maxNamedInPlan is how many topics, partitions or members a sentence of a plan names.
const maxNamedInPlan = 3

// PlanSteps returns the steps of a plan for someone who uses Kafka's own tools. The last says whether to start the consumers.
func PlanSteps(p verdict.GroupPlan) []PlanStep {
	steps := slices.Concat(raiseSteps(&p), offsetSteps(&p), byHandSteps(&p), notRaisedSteps(&p), causeSteps(&p))
	if len(p.Backfill) > 0 {
		steps = append(steps, PlanStep{Kind: StepBackfill, Note: backfillNote(p.Backfill)})
	}
	return append(steps, PlanStep{Kind: StepStart, Note: StartText(&p, p.Start(plan.Choice{})), Link: startLink(&p)})
}

// PlanCautions returns what the reader must know before any step of a plan.
func PlanCautions(p verdict.GroupPlan) (cautions []string) {
	for _, gap := range p.Gaps {
		cautions = append(cautions, "This plan is partial. "+GapText(&p, gap))
	}
	cautions = append(cautions, undoneInPlan(&p)...)
	if len(p.SeemsLeft) > 0 {
		cautions = append(cautions, seemsLeftText(&p))
	}
	if p.SeemsAbandoned {
		return append(cautions, "The group seems abandoned. Follow these steps only if it must read again.")
	}
	if len(p.Causes) > 0 && p.Causes[0].Decision != nil && p.Causes[0].Decision.Plan.ForVisitor {
		return append(cautions, visitorAdvice(p.Causes[0].Decision.Plan.Retirement))
	}
	return cautions
}

// seemsLeftText says why a plan has topics that its group does not read at present, and how to drop them.
func seemsLeftText(p *verdict.GroupPlan) string {
	return "The group seems to have left " + topicList(p.SeemsLeft) + " with unread records, as it does when one listener dies. " +
		"To drop a topic from this plan, delete the group's offsets there, or set required: false for it."
}

func raiseSteps(p *verdict.GroupPlan) []PlanStep {
	if len(p.Raises) == 0 {
		return nil
	}
	commands, patches := raiseCommands(p)
	return []PlanStep{{Kind: StepRaise, Note: raisesNote(p.Raises), Commands: commands, Strimzi: patches}}
}

// notRaisedSteps returns the notes on the topics that need a higher retention, and get none from the plan.
func notRaisedSteps(p *verdict.GroupPlan) (steps []PlanStep) {
	if len(p.NoRoom) > 0 {
		note := "The disks have no room for a higher retention of " + topicList(p.NoRoom) + ". Free or add disk space, or act before the deadline."
		steps = append(steps, PlanStep{Kind: StepNote, Note: note})
	}
	if len(p.LeftToProtect) > 0 {
		note := "Leave the retention of " + topicList(p.LeftToProtect) + " to protect, which raises it as needed."
		steps = append(steps, PlanStep{Kind: StepNote, Note: note})
	}
	return steps
}

func raisesNote(raises []plan.PlannedRaise) string {
	var extraDisk model.Bytes
	var shrunk, protected, unsized []string
	knowsDisks := true
	for _, r := range raises {
		extraDisk = model.Sum(extraDisk, r.ExtraDisk)
		knowsDisks = knowsDisks && (r.DiskKnown || r.SizeUnknown)
		if r.SizeUnknown {
			unsized = append(unsized, r.Topic())
		}
		if r.Shrunk {
			shrunk = append(shrunk, r.Topic())
		}
		if r.EndsProtection {
			protected = append(protected, r.Topic())
		}
	}
	what := human.Count(len(raises), "topic")
	switch {
	case len(raises) == 1:
		what = human.Escape(raises[0].Topic()) + " to " + raises[0].Limits.Words(extraDisk)
	case extraDisk > 0:
		what += " (about " + human.RoughBytes(extraDisk) + " more disk)"
	}
	note := "Unless a value is already higher, raise the retention of " + what + "."
	if len(shrunk) > 0 {
		note += " The disks have room for only a part of what is needed on " + topicList(shrunk) + "."
	}
	if len(unsized) > 0 {
		note += " The size of " + topicList(unsized) + " is unknown, so check the disks first."
	}
	if !knowsDisks {
		note += " The free disk space is unknown, so check that first."
	}
	if len(protected) > 0 {
		note += " This ends the extension of " + topicList(protected) + ": protect neither raises nor restores a limit that someone else has changed."
	}
	return note
}

// offsetSteps returns the resets. The shift comes first, because old commits may expire as soon as the members have stopped.
func offsetSteps(p *verdict.GroupPlan) (steps []PlanStep) {
	add := func(kind StepKind, note string, commands []Command) {
		steps = append(steps, PlanStep{Kind: kind, Note: sentences(note, useExecute), Commands: block(commands)})
	}
	if committed := offsetsWhere(p.Offsets, canShift); len(committed) > 0 && needsShift(p) {
		add(StepShift, shiftNote(p), shiftByZero(p.Group, committed))
	}
	const stopAndSet = "stop its consumers and set its offsets on "
	if missing := offsetsWhere(p.Offsets, mustBeSet); len(missing) > 0 {
		add(StepSet, unlessReadNow+stopAndSet+partitionCount(missing)+" without one, so that it skips and repeats nothing.", setCommands(p.Group, missing))
	}
	if overshot := offsetsWhere(p.Offsets, isOvershot); len(overshot) > 0 {
		note := unlessReadNow + stopAndSet + partitionCount(overshot) + " back to where it had stopped before they were moved beyond the log end."
		add(StepSet, note, setCommands(p.Group, overshot))
	}
	if inDoubt := offsetsWhere(p.Offsets, dependsOnReset); len(inDoubt) > 0 {
		note := "Unless it uses auto.offset.reset=earliest or has read any of these partitions since you loaded this page, " +
			stopAndSet + partitionCount(inDoubt) + " where it has never committed, so that it skips no new record."
		if p.HasGap(plan.NoCommitOnTopic) {
			note = sentences(note, "Leave out any partition on which its consumers will never commit, because an offset there would page for ever.")
		}
		add(StepSetUnlessEarliest, note, setCommands(p.Group, inDoubt))
	}
	if p.CanRewind() {
		add(StepRewind, rewindNote(p), setCommands(p.Group, rewound(p)))
		last := &steps[len(steps)-1] // The deadline of a start is that of the new offsets only after a poll.
		last.Note += " Then reload this page until it no longer offers the rewind."
	}
	if len(steps) > 0 && isConnector(p.Group) {
		steps[0].Note = sentences(steps[0].Note, connectorNote)
	}
	if len(steps) > 0 && p.NeverJoined {
		steps[0].Note, steps[0].Link = sentences(steps[0].Note, RestartNote), ToLossRunbook
	}
	return steps
}

func mustBeSet(o plan.PlannedOffset) bool {
	return !hasCommit(o) && (o.Reason.Moves() || o.Reason == plan.NothingUnread) && !o.DependsOnReset
}

func dependsOnReset(o plan.PlannedOffset) bool { return o.DependsOnReset }

func isBelowLogStart(o plan.PlannedOffset) bool { return o.Reason == plan.BelowLogStart }

func isOvershot(o plan.PlannedOffset) bool { return o.Reason == plan.OffsetOvershot }

// canShift reports whether a shift by 0 is right for an offset. Kafka's tool would move an overshot one to the log end.
func canShift(o plan.PlannedOffset) bool { return hasCommit(o) && !isOvershot(o) }

func isDueToExpire(o plan.PlannedOffset) bool { return o.Reason == plan.DueToExpire }

// needsShift reports whether the plan needs a commit of the offsets that the group has. It does not if it only sets offsets
// where nothing is unread, if it only moves overshot ones back, or if it only rewinds, and does so on all partitions.
func needsShift(p *verdict.GroupPlan) bool {
	isNotRewound := func(o plan.PlannedOffset) bool { return hasCommit(o) && !canRewind(o) }
	isInvalid := func(o plan.PlannedOffset) bool { return o.Reason.Moves() && !isOvershot(o) }
	return slices.ContainsFunc(p.Offsets, isInvalid) || slices.ContainsFunc(p.Offsets, isDueToExpire) ||
		p.CanRewind() && slices.ContainsFunc(p.Offsets, isNotRewound)
}

// shiftNote returns the condition and the purpose of the shift. Where it only goes with another reset, it has that one's condition.
func shiftNote(p *verdict.GroupPlan) string {
	const (
		moveUp = " its consumers, and move any offset below the log start to the log start, so that it skips nothing more."
		renew  = " its consumers, and commit its offsets again, so that none expires or stays below the log start."
	)
	isBelow, lacksOffsets := slices.ContainsFunc(p.Offsets, isBelowLogStart), slices.ContainsFunc(p.Offsets, mustBeSet)
	switch {
	case isBelow && p.HasMembers && !lacksOffsets: // A consumer that runs moves past a deleted offset by itself.
		return "If it is still stuck, stop" + moveUp
	case isBelow:
		return "Stop" + moveUp
	case lacksOffsets, slices.ContainsFunc(p.Offsets, isDueToExpire), p.Moves() && p.CanRewind():
		return "Stop" + renew
	case p.CanRewind():
		return "Unless it has read its backlog, stop" + renew
	}
	return sentences(skipIfEarliest, "Stop"+renew)
}

func rewindNote(p *verdict.GroupPlan) string {
	var rereads int64
	until := model.Forever
	skipped := offsetsWhere(p.Offsets, canRewind)
	for _, o := range skipped {
		rereads += o.Rereads
		until = min(until, o.RewindUntil.Or(model.Forever))
	}
	note := "Unless it has read its backlog or you have rewound it since you loaded this page, " +
		"stop its consumers, and rewind it on " + partitionCount(skipped) + ", so that it reads the skipped records."
	if rereads > 0 {
		note += " It then reads " + human.Count(rereads, "offset") + " twice."
	}
	if until != model.Forever && until > p.At {
		note += " Without a raise, retention may delete skipped records from " + Timestamp(until) + "."
	}
	return note
}

// byHandSteps returns the step for the offsets that recover leaves to the operator.
func byHandSteps(p *verdict.GroupPlan) []PlanStep {
	if len(p.ByHand) == 0 {
		return nil
	}
	where := partitionCount(p.ByHand)
	step := PlanStep{Kind: StepByHand}
	switch p.Kind {
	case model.KindExternal:
		condition := unlessReadNow
		if slices.ContainsFunc(p.ByHand, canRewind) {
			condition = "Unless it has read its backlog, "
		}
		step.Note = condition + "stop it, and set the offsets that it stores outside Kafka on " + where + ". This lists them by topic and partition."
		step.Commands = block([]Command{printTargets(withRewinds(p.ByHand))})
	case model.KindShare:
		step.Note = "If its members do not move on by themselves, stop them, and reset " + where + " of " + topicList(topicsOf(p.ByHand)) +
			" with kafka-share-groups.sh --reset-offsets --to-earliest."
	default:
		step.Note = sentences("If it should read "+partitionList(p.ByHand)+" and has still not read any of them, stop its consumers and set its offsets there.",
			useExecute, CheckpointNote)
		step.Link, step.Commands = ToLossRunbook, block(setCommands(p.Group, p.ByHand))
	}
	return []PlanStep{step}
}

// causeSteps returns a step for each cause that a start does not remove.
func causeSteps(p *verdict.GroupPlan) (steps []PlanStep) {
	for _, c := range p.Causes {
		if c.Decision == nil {
			continue
		}
		why, remedy := CauseText(c.Decision)
		if remedy == "" {
			continue
		}
		note := sentences(why, remedy)
		if c.Decision.Plan.Retirement == verdict.RetireFromTopic {
			note += " If that consumer was removed for good, delete the group's offsets on the topic instead, which ends the alert."
		}
		if len(p.Causes) > 1 {
			note = fmt.Sprintf("On %s: %s", topicList(c.Topics), note)
		}
		steps = append(steps, PlanStep{Kind: StepNote, Note: note})
	}
	return steps
}

func backfillNote(ranges []plan.Backfill) string {
	var records int64
	upTo, soFar := "", ""
	for _, r := range ranges {
		records += r.Records
		if r.InDoubt {
			upTo = "up to "
		}
		if r.Growing {
			soFar = " so far"
		}
	}
	return "Backfill the deleted offsets (" + upTo + human.Int(records) + " in all" + soFar + "). This can wait until the consumers run."
}

func partitionCount(offsets []plan.PlannedOffset) string {
	return human.Count(len(offsets), "partition")
}

// topicsOf returns the topics of some offsets that are sorted by topic.
func topicsOf(offsets []plan.PlannedOffset) (topics []string) {
	for _, o := range offsets {
		topics = append(topics, o.Topic)
	}
	return slices.Compact(topics)
}

func topicList(topics []string) string { return human.Escape(human.List(topics, maxNamedInPlan)) }

// BesidesPlan returns the advice of a decision that no step of the group's plan has: what to do instead, and how to end the alert.
func BesidesPlan(d *verdict.Decision) Note {
	plan, checkpoint := &d.Plan, checkpointAdvice(d)
	switch {
	case d.Saved != nil:
		return Note{}
	case d.Risk == verdict.Unknown:
		return Note{Of(d).Advice, ToForecastRunbook}
	case d.Risk == verdict.Failover:
		return Note{Text: Of(d).Advice}
	case plan.Offsets == verdict.DeleteOffsets:
		return Note{NoteOn(*plan.Standing).Condition + `, delete its offsets with the commands under "Unused offsets".`, ToUnusedOffsets}
	case plan.Offsets == verdict.RestoreOffsets:
		return Note{Text: sentences("The exporter does not know which offsets it had, so restore them before it starts.", retirementAdvice(plan.Retirement))}
	case d.Risk == verdict.Skipped:
		return Note{sentences(checkpoint.Text, endOfSkipAlert(d)), checkpoint.Link}
	}
	return Note{sentences(withPagePromise("", d), checkpoint.Text, weeklyJobAdvice(plan), retirementAdvice(plan.Retirement)), checkpoint.Link}
}
