package statuspage

import (
	"slices"
	"strings"

	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/query/historytext"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/wording"
)

// A block of commands with more lines or bytes than this is folded.
const (
	maxOpenLines = 5
	maxOpenBytes = 800
)

// planText is the data of plan.html.
type planText struct {
	Summary  line
	Cautions []wording.Note
	// Recover is the command that takes the first RecoverSteps steps. It is nil if it would have nothing to do.
	Recover      *shell.Line
	RecoverSteps int
	Steps        []planStep
	LossesURL    string
}

type planStep struct {
	Kind   wording.StepKind
	Note   string
	Link   wording.Link
	Block  commandBlock
	Change configChange
	Remark string
}

// commandBlock is the data of the template "block": commands that are pasted at once.
type commandBlock struct {
	ID   string // ID is unique on the page.
	Text shell.Line
}

// Lines returns how many lines the block has.
func (b commandBlock) Lines() int { return strings.Count(b.Text.String(), "\n") + 1 }

// IsLong reports whether the block is folded.
func (b commandBlock) IsLong() bool {
	return b.Lines() > maxOpenLines || len(b.Text.String()) > maxOpenBytes
}

const outputTopicsNote = "If the job writes records with the timestamps of its input, as Kafka Streams does, raise its output " +
	"topics too before it starts. Otherwise Kafka may delete its output at the next retention check."

// planOf returns the steps for a group on all its topics, or nil if it needs none or is not watched.
func (s scene) planOf(group string, summary line) *planText {
	groupPlan, err := s.GroupPlan(group)
	if err != nil {
		return nil // The page says why it does not know the group.
	}
	text := &planText{Summary: summary, LossesURL: historytext.RangesPath(group)}
	for _, caution := range wording.PlanCautions(groupPlan) {
		text.Cautions = append(text.Cautions, wording.Note{Text: caution})
	}
	answer := groupPlan.Start(plan.Choice{}).Answer
	var options []string
	for i, step := range wording.PlanSteps(groupPlan) {
		if step.Kind == wording.StepStart && answer == plan.StartWait { // As a late step it could be below the first screen.
			text.Cautions = slices.Insert(text.Cautions, 0, wording.Note{Text: step.Note, Link: step.Link})
			continue
		}
		if step.Kind == wording.StepRewind {
			options = []string{"--rewind"}
		}
		if step.Kind.IsTakenByRecover() {
			text.RecoverSteps = i + 1
		}
		id := string(step.Kind)
		text.Steps = append(text.Steps, planStep{
			Kind: step.Kind, Note: step.Note, Link: step.Link, Block: commandBlock{"step-" + id, step.Commands}, Change: patchesOf(id, step.Strimzi),
		})
	}
	mayBeRunning := groupPlan.KeepsUp || groupPlan.NeverJoined && !groupPlan.HasStopped
	needsNoStart := groupPlan.HasMembers || groupPlan.IsMoving || mayBeRunning && len(groupPlan.Causes) == 0
	needsNothing := len(text.Steps) == 1 && needsNoStart && answer == plan.StartSafe
	if needsNothing {
		return nil
	}
	if text.RecoverSteps > 0 || groupPlan.HasGap(plan.TopicsExcluded) {
		text.Recover = new(wording.RecoverCommand(group, s.Address, options...).Line())
	}
	if len(groupPlan.Raises) > 0 || s.hasExtendedTopic(groupPlan) {
		text.Steps[0].Remark = outputTopicsNote
	}
	return text
}

// hasExtendedTopic reports whether protect has raised a topic on which the group has an alert.
func (s scene) hasExtendedTopic(plan verdict.GroupPlan) bool {
	isExtended := func(topic string) bool { return s.extensions[topic] != nil }
	return slices.ContainsFunc(plan.Causes, func(c verdict.PlannedCause) bool { return slices.ContainsFunc(c.Topics, isExtended) })
}
