package answers

import (
	"bufio"
	"fmt"
	"io"
	"slices"
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/protect/recovery"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/wording"
)

// namedTopics is how many topics a sentence names.
const namedTopics = 3

// RecoverReport is the output of recover.
type RecoverReport struct {
	recovery.Result
	Group          string
	LastPlan       Recovery
	ExecuteCommand string
	// RollbackCommand is the dry run of the way back.
	RollbackCommand string
	Detail          bool // Detail gives each topic and partition its own row.
}

// Print writes the report for a terminal. It calls printErrors before the last lines, which say what to do.
func (r RecoverReport) Print(stdout io.Writer, printErrors func()) error {
	if !r.HasPlan {
		printErrors()
		return nil
	}
	w := &terminalText{out: bufio.NewWriter(stdout), started: r.Executed} // A run has written its progress.
	tables := r.tables()
	w.paragraph(append(r.cautions(), tables.totals()...)...)
	w.table([]string{"TOPIC", "LIMIT", "FROM", "TO", "EXTRA DISK", "STATUS"}, tables.raiseRows())
	w.paragraph(r.raiseNotes()...)
	w.table([]string{"TOPIC", "PARTITION", "FROM", "TO", "REASON", "READ TWICE", "STATUS"}, tables.offsetRows())
	w.paragraph(r.offsetNotes()...)
	w.paragraph(r.causes()...)
	if len(tables.backfill) > 0 {
		w.paragraph("Retention has deleted these unread offsets. Backfill them from their source.")
		w.table([]string{"TOPIC", "PARTITION", "FIRST", "LAST", "RECORDS", "WRITTEN"}, tables.backfillRows())
	}
	if tables.areFolded() {
		w.paragraph(useDetail)
	}
	if err := w.out.Flush(); err != nil {
		return err
	}
	printErrors()
	w.paragraph(r.lastLines()...)
	return w.out.Flush()
}

func (r RecoverReport) cautions() (lines []string) {
	plan := &r.Answer.Plan
	if !r.Executed {
		lines = append(lines, fmt.Sprintf("This is the plan for the group %s, from the poll at %s.", r.Group, wording.Timestamp(plan.At)))
	}
	return append(lines, wording.PlanCautions(*plan)...)
}

func (r RecoverReport) raiseNotes() (lines []string) {
	var extraDisk model.Bytes
	var shrunk, protected []string
	for _, raise := range r.Raises {
		if raise.Status == execute.Planned || raise.Status == execute.Done {
			extraDisk = model.Sum(extraDisk, raise.ExtraDisk)
		}
		if raise.Shrunk {
			shrunk = append(shrunk, raise.Topic)
		}
	}
	for _, planned := range r.Answer.Plan.Raises {
		if planned.EndsProtection {
			protected = append(protected, planned.Topic())
		}
	}
	if extraDisk > 0 {
		lines = append(lines, "The raises need about "+human.RoughBytes(extraDisk)+" more disk space on all replicas together.")
	}
	lines = appendAbout(lines, "The raise of %s is smaller than the group needs, because no more fits on the disks.", shrunk)
	lines = appendAbout(lines, "After the raise, protect no longer raises or restores %s.", protected)
	lines = appendAbout(lines, "The retention of %s is left to protect.", r.Answer.Plan.LeftToProtect)
	lines = appendAbout(lines, "The plan leaves out %s, which the group need not read, or has read and left.", r.Answer.Plan.LeftOut)
	if len(r.Raises) > 0 {
		lines = append(lines, "Strimzi and Terraform undo a direct change, so set the new limits there too if one of them manages these topics.")
	}
	return lines
}

// appendAbout adds a sentence that names the topics, if there are any.
func appendAbout(lines []string, format string, topics []string) []string {
	if len(topics) == 0 {
		return lines
	}
	return append(lines, fmt.Sprintf(format, human.List(topics, namedTopics)))
}

func (r RecoverReport) offsetNotes() (lines []string) {
	kept := 0
	for _, o := range r.Offsets {
		if needsNoRow(o) && (o.Status == execute.Planned || o.Status == execute.Done) {
			kept++
		}
	}
	plan := &r.Answer.Plan
	if kept > 0 {
		lines = append(lines, "On "+human.Count(kept, "other partition")+", the same offset is committed again.")
	}
	if rereads := human.Sum(r.Offsets, rereadsOf); rereads > 0 {
		lines = append(lines, "After the rewind, the group reads "+human.Count(rereads, "record")+" twice.")
	}
	if plan.NeverJoined && len(r.Offsets) > 0 {
		lines = append(lines, "The group never joins. "+wording.RestartNote)
	}
	var byHand []string
	for _, o := range plan.ByHand {
		byHand = append(byHand, o.Name())
	}
	lines = appendAbout(lines, "This command sets no offset on %s. The group's status page says whether and how to do that.", byHand)
	if plan.WarnsOfExpiry {
		lines = append(lines, "The offsets will expire unless the group runs.")
	}
	return append(lines, r.Notes...)
}

// causes returns the sentences about what must be mended besides the plan's raises and offsets.
func (r RecoverReport) causes() (lines []string) {
	for _, c := range r.LastPlan.Causes {
		label := "Cause on"
		if namesNoCause := c.Cause == verdict.NoCause || c.Cause == verdict.Behind; namesNoCause {
			label = "On"
		}
		if text := strings.TrimSpace(c.Why + " " + c.Remedy); text != "" {
			lines = append(lines, fmt.Sprintf("%s %s: %s", label, human.List(c.Topics, namedTopics), text))
		}
	}
	return lines
}

// lastLines returns the remaining steps, and then one line about the start.
func (r RecoverReport) lastLines() (lines []string) {
	for _, step := range r.Remaining {
		lines = append(lines, step.Text)
	}
	isRaised := func(raise recovery.Raise) bool {
		return raise.Status == execute.Done || raise.Status == execute.Unchanged
	}
	switch {
	case r.HasPlannedSteps():
		return append(lines, "Nothing was changed. "+r.startText()+" To carry out this plan, run: "+r.ExecuteCommand)
	case !r.Executed && r.Answer.Plan.HasGap(plan.TopicsExcluded):
		return append(lines, "Nothing was changed. "+r.startText()+" The command is: "+r.ExecuteCommand)
	case !r.Executed:
		return append(lines, "Nothing was changed. "+r.startText())
	case slices.ContainsFunc(r.Raises, isRaised):
		lines = append(lines, "Once the group has caught up, undo the raises with: "+r.RollbackCommand,
			`The status page has Kafka's commands and the Strimzi patches for that under "Raised retention".`)
	case len(r.Raises)+len(r.Offsets) == 0:
		lines = append(lines, "Nothing was changed.")
	}
	return append(lines, r.startText())
}

func (r RecoverReport) startText() string { return wording.StartText(&r.Answer.Plan, r.Start) }

// terminalText writes paragraphs and tables with a blank line between them. It escapes all text, which may come from
// another host.
type terminalText struct {
	out     *bufio.Writer // It keeps the first error until Flush.
	started bool
}

func (w *terminalText) separate() {
	if w.started {
		fmt.Fprintln(w.out)
	}
	w.started = true
}

func (w *terminalText) paragraph(lines ...string) {
	if len(lines) == 0 {
		return
	}
	w.separate()
	for _, line := range lines {
		fmt.Fprintln(w.out, human.Escape(line))
	}
}

// table writes rows in aligned columns, or nothing if there are none.
func (w *terminalText) table(head []string, rows [][]string) {
	if len(rows) == 0 {
		return
	}
	w.separate()
	_ = human.WriteTable(w.out, head, rows) // w.out keeps the error.
}
