package wording

// This file has what a group's status page says about starting the consumers. Only a poll shows that a reset has worked, so
// after one the reader must come back to the page.

import (
	"slices"
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
)

const notYet = "not start or restart its consumers yet. Reload this page until it says to start them."

// startNote says whether and until when the consumers can be started. It is empty for a group that runs and has no other step.
func startNote(p *verdict.GroupPlan, followsSteps bool) string {
	switch {
	case mustMove(p) && len(p.NoRoom) > 0: // The log start may pass the new offsets before any poll has seen them.
		return "Do " + notYet + " If deletions keep undoing the reset, set auto.offset.reset to earliest, and then start them."
	case mustMove(p):
		return "Do " + notYet
	case p.HasMembers && !followsSteps:
		return ""
	}
	var conditions []string
	if slices.ContainsFunc(p.Offsets, dependsOnReset) {
		conditions = append(conditions, "Unless its auto.offset.reset is earliest, do "+notYet)
	}
	if p.CanRewind() {
		conditions = append(conditions, "If you have rewound it, reload this page until it no longer offers the rewind.")
	}
	if slices.ContainsFunc(p.Offsets, isDueToExpire) {
		conditions = append(conditions, "If the commit of its offsets has printed an error, reload this page.")
	}
	if len(conditions) == 0 {
		return deadlineOfStart(p)
	}
	return sentences(sentences(conditions...), "Otherwise:", deadlineOfStart(p))
}

// deadlineOfStart is startNote for a group whose offsets stay.
func deadlineOfStart(p *verdict.GroupPlan) string {
	until, isDated := p.Start.Until.Get()
	hasTime := isDated && until > p.At
	switch {
	case len(p.Gaps) > 0:
		return unknownStart(p)
	case !p.Start.Safe && len(p.Offsets) == 0:
		return "Do not start or restart its consumers before you have set its offsets, or it may skip records."
	case p.HasMembers && until == model.Forever:
		return "A restart of its consumers skips no record."
	case p.HasMembers && hasTime:
		return "If you restart its consumers later than " + Timestamp(until) + ", reload this page first."
	case p.HasMembers:
		return "Reload this page between any stop and start of its consumers, because it may lose records or offsets at any time."
	}
	whom := "its consumers"
	if p.NeverJoined || p.Kind == model.KindExternal { // Such a group has no members while it runs.
		whom += ", unless they run already"
	}
	switch {
	case until == model.Forever:
		return "Start " + whom + "."
	case hasTime:
		return "If it is later than " + Timestamp(until) + ", reload this page. Otherwise, start " + whom + "."
	case len(p.Raises) > 0:
		return "Unless you cannot raise the retention, do " + notYet + " Retention may delete its next records at any time."
	}
	return "Reload this page, and if it still says so, start " + whom + " at once. It may lose records or offsets at any time."
}

func unknownStart(p *verdict.GroupPlan) string {
	const unknown = "This page cannot tell whether a start is safe, because its plan is partial. "
	if p.HasGap(verdict.OtherSidecars) {
		return unknown + "Follow the plan at each sidecar, and start its consumers when none says to wait."
	}
	return unknown + "Before you start or restart its consumers, check that each partition has an offset between its log start and its end."
}

// withoutStart rewords the cures that say to start the consumers, because only the step for the start says when to do that.
var withoutStart = strings.NewReplacer(
	"Start its Spark query with", "When you start its Spark query, set",
	"Start its consumers, or find", "If its consumers run, find",
	"Start its consumers if they do not run.", "",
	"Start its consumer of this topic.", "When you start its consumers, include that of this topic.",
	startConsumers, "",
	"Run it sooner.", "Do not wait for its next scheduled run.",
)
