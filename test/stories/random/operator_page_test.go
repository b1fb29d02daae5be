package random

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/player"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/wording"
)

var (
	startBefore   = regexp.MustCompile(`before (\S+ \S+) UTC`)
	ifNotEarliest = regexp.MustCompile(`auto.offset.reset( is |=)earliest`)
	ifNotRead     = regexp.MustCompile(`has read any of these partitions|has still not read any of them`)
)

// followPage takes the steps of the group's status page, and loads it again when it says so.
func (o *operator) followPage() {
	o.isHeld = true
	last := &pageVisit{}
	for range patience {
		v := o.newPageVisit()
		v.hasRewoundFully = last.hasRewoundFully
		if reloads := v.takeSteps(); !reloads {
			return
		}
		last = v
		o.wait(o.stepTime())
	}
	o.story.Out.Fail(fmt.Errorf("after %d loads, the status page has not said to start billing", patience))
}

// pageVisit is one load of the status page.
type pageVisit struct {
	*operator
	steps []wording.PlanStep
	// recordsRead has how many records billing had read by then.
	recordsRead map[model.PartitionKey]model.Offset
	// hasRewoundFully also holds if it did at an earlier load.
	hasRewoundFully bool
}

func (o *operator) newPageVisit() *pageVisit {
	v := &pageVisit{operator: o, recordsRead: o.countReads()}
	plan, err := o.story.Exporter.GroupPlan("billing")
	if err != nil {
		o.story.Out.Addf("the status page says: %v", err)
		return v
	}
	v.steps = wording.PlanSteps(plan)
	o.story.Out.Addf("the operator loads the status page")
	for _, step := range v.steps {
		o.story.Out.Addf("  %.400s", step.Note)
	}
	return v
}

func (o *operator) countReads() map[model.PartitionKey]model.Offset {
	reads := map[model.PartitionKey]model.Offset{}
	for _, c := range o.billing() {
		for i, p := range c.Topic.Partitions {
			reads[p.Key] = c.RecordsRead(i)
		}
	}
	return reads
}

// takeSteps reports whether the page must be loaded again.
func (v *pageVisit) takeSteps() (reloads bool) {
	loaded := v.story.Now
	for _, step := range v.steps {
		switch {
		case step.Commands.String() != "":
			refusal := v.runStep(step)
			if strings.Contains(step.Note, "until it no longer offers the rewind") && (v.hasRewoundFully || refusal != nil) {
				return true
			}
		case step.Kind == wording.StepStart:
			return v.takeStartStep(step.Note, v.story.Now > loaded)
		}
	}
	v.isHeld = false
	return false
}

// takeStartStep starts or mends the consumers, or reports that the page must be loaded again first.
func (v *pageVisit) takeStartStep(note string, isDelayed bool) (reloads bool) {
	switch {
	case strings.HasPrefix(note, "Do not"), strings.HasPrefix(note, "It is unknown"):
		return true
	case strings.Contains(note, "After any delay, check the plan again") && isDelayed:
		return true
	case strings.Contains(note, "at once"):
		v.start()
		return false
	}
	return !v.startBy(deadlineIn(note))
}

// deadlineIn returns the time after which a step of the page no longer holds.
func deadlineIn(note string) model.Instant {
	match := startBefore.FindStringSubmatch(note)
	if match == nil {
		return model.Forever
	}
	at, _ := time.Parse(time.DateTime, match[1])
	return model.InstantOf(at)
}

// runStep runs the commands of a step if its conditions hold.
func (v *pageVisit) runStep(step wording.PlanStep) (refusal error) {
	note := step.Note
	onlyIfSkipped := strings.Contains(note, "has read its backlog")
	switch {
	case strings.Contains(note, "save its offsets"),
		strings.Contains(note, "If it should read") && v.readsOnlySomePartitions(),
		ifNotEarliest.MatchString(note) && v.autoOffsetReset() == plan.Earliest,
		onlyIfSkipped && (!v.hasSkipped() || v.rewinds == 0):
		return nil
	}
	v.wait(v.stepTime())
	switch {
	case strings.Contains(note, "If it is still stuck") && !v.isStuck(),
		ifNotRead.MatchString(note) && v.hasReadAnyOf(step.Commands.String()):
		return nil
	case asksToStop.MatchString(note):
		v.stop()
	}
	v.onPlan()
	committed := v.story.CommitsOf("billing")
	refusal = v.run(note, step.Commands.String())
	if refusal != nil || !strings.Contains(step.Commands.String(), "--reset-offsets") {
		return refusal
	}
	isRewind := strings.Contains(note, "rewound")
	if isRewind {
		v.hasRewound, v.hasRewoundFully = true, v.rewinds == 1
		v.undoPartOfRewind(committed)
	}
	if slices.ContainsFunc(v.steps, func(other wording.PlanStep) bool { return strings.Contains(other.Note, "checkpoint") }) {
		v.followRunbook(isRewind)
	}
	return nil
}

func (o *operator) readsOnlySomePartitions() bool {
	return slices.ContainsFunc(o.billing(), func(c *sim.Consumer) bool { return len(c.Ignored) > 0 })
}

// hasReadAnyOf reports whether billing has read a partition of some commands since the page was loaded.
func (v *pageVisit) hasReadAnyOf(commands string) bool {
	calls, err := player.Paste(commands, v.folder)
	v.story.Out.Fail(err)
	reads := v.countReads()
	for _, c := range calls {
		targets, _ := v.story.ResetTargets(c)
		for key := range targets {
			if reads[key] > v.recordsRead[key] {
				return true
			}
		}
	}
	return false
}

// undoPartOfRewind leaves the group at its share of the way from the commits before a rewind.
func (o *operator) undoPartOfRewind(before map[model.PartitionKey]model.Offset) {
	for _, c := range o.billing() {
		for i, p := range c.Topic.Partitions {
			to := c.CommittedOffset(i)
			if left := model.Offset((1 - o.rewinds) * float64(before[p.Key]-to)); left > 0 {
				o.story.SetOffset(c, i, to+left)
			}
		}
	}
}
