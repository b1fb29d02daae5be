package wording

// This file words the answer about a group's start, for the status page, the API and recover.

import (
	"slices"
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/plan"
)

// StartText says in whole sentences whether to start or restart the consumers of a plan's group. start is the plan's answer.
func StartText(p *verdict.GroupPlan, start plan.Start) string {
	verb := "start"
	if consumersRun(p) {
		verb = "restart"
	}
	switch start.Answer {
	case plan.StartWait:
		return sentences("Do not "+verb+" the consumers yet.", firstStep(p, start.MustMove))
	case plan.StartUnknown:
		text := "It is unknown whether a " + verb + " is safe."
		for _, gap := range start.Gaps {
			text = sentences(text, GapText(p, gap), nextStep(p, gap))
		}
		return text
	}
	return sentences(safeStart(p, start), noOffsetText(start.Uncommitted), startLimits(p))
}

func consumersRun(p *verdict.GroupPlan) bool { return p.HasMembers || p.IsMoving }

// firstStep says what must happen before a start.
func firstStep(p *verdict.GroupPlan, mustMove []plan.PlannedOffset) string {
	step := "First set the group's offsets on " + partitionList(mustMove) + ", and then check the plan again."
	if len(p.NoRoom) > 0 { // The log start may pass the new offsets before any poll has seen them.
		return sentences(step, "If deletions keep undoing that, set auto.offset.reset to earliest, and then start them.")
	}
	return step
}

// safeStart says by when the consumers must run, after any step that would buy time.
func safeStart(p *verdict.GroupPlan, start plan.Start) string {
	until, isDated := start.Until.Get()
	var when, caution string
	switch {
	case !isDated || until <= p.At:
		when, caution = " at once", "After any delay, check the plan again."
	case until != model.Forever:
		when, caution = " before "+Timestamp(until), "After that time, check the plan again."
	}
	var buysTime []string
	if len(p.Raises) > 0 {
		buysTime = append(buysTime, "raise the retention")
	}
	if slices.ContainsFunc(p.Offsets, isDueToExpire) {
		buysTime = append(buysTime, "commit the offsets again")
	}
	switch {
	case consumersRun(p) && when == "":
		return "A restart of the consumers skips no record."
	case consumersRun(p):
		return sentences("A restart of the consumers skips no record if they run again"+when+".", caution)
	case len(buysTime) > 0:
		return sentences(capitalized(strings.Join(buysTime, " and "))+" first, or start the consumers"+when+".", caution)
	}
	return sentences("Start the consumers"+when+".", caution)
}

func noOffsetText(offsets []plan.PlannedOffset) string {
	if len(offsets) == 0 {
		return ""
	}
	return "The group has no offset on " + partitionList(offsets) + ", and may skip what arrives there while they are stopped."
}

// startLimits says what a safe start does not cover.
func startLimits(p *verdict.GroupPlan) (text string) {
	isNotExpected := func(o plan.PlannedOffset) bool { return o.Reason == plan.NotExpected }
	if unexpected := offsetsWhere(slices.Concat(p.ByHand, p.OtherOffsets), isNotExpected); len(unexpected) > 0 {
		text = "This leaves out " + partitionList(unexpected) + ", where the group has never committed."
	}
	if len(p.Unwatched) > 0 {
		text = sentences(text, "The deadline leaves out "+topicList(p.Unwatched)+", which the exporter does not watch.")
	}
	if p.UnderProtect {
		text = sentences(text, "The deadline assumes that protect raises the retention no further.")
	}
	if p.NeverJoined {
		text = sentences(text, "This holds only for the committed offsets, and not for a job's own checkpoint.")
	}
	return text
}

// partitionList names the partitions of some offsets.
func partitionList(offsets []plan.PlannedOffset) string {
	names := make([]string, len(offsets))
	for i, o := range offsets {
		names[i] = o.Name()
	}
	return topicList(names)
}
