package wording

// This file has what an exporter says that watches only a part of the cluster.

import (
	"fmt"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
)

const (
	// partialResetNote goes with a reset that leaves out the partitions of other sidecars.
	partialResetNote = "These steps cover only the partitions of one sidecar, so also run those that each other sidecar shows for the group."
	// sidecarsReferral stands in for such a reset in a message.
	sidecarsReferral = "The steps are on its status page at each sidecar. If a leader has moved since, some may be missing, so reset the " +
		"topic with --to-earliest instead. Otherwise run those of all sidecars. " + startGroup
)

// PartNotice says which part of the cluster an exporter watches, or returns "" for the whole.
func PartNotice(p model.Part) (notice string) {
	if broker, isSidecar := p.LeadersOf.Get(); isSidecar {
		notice = fmt.Sprintf("This sidecar watches only the %s that broker %d leads. The other sidecars have the alerts, losses and commands for the rest.", p.Share(), broker)
	}
	if p.Shard {
		notice = sentences(notice, "This shard watches only a part of the groups. The other shards have the rest.")
	}
	return notice
}

// PartClause says why an exporter cannot answer for all groups and partitions, or returns "" if it can.
func PartClause(p model.Part) string {
	switch {
	case p.Shard:
		return "this exporter covers only a part of the groups"
	case p.LacksPartitions():
		return "this exporter watches " + p.Share()
	}
	return ""
}

// partText qualifies the counts, rates and sizes of a message.
func partText(p model.Part) string {
	if !p.LacksPartitions() {
		return ""
	}
	return "All figures are for the " + p.Share() + " that one sidecar watches."
}

// partialResetText returns partialResetNote if it applies to a reset, and otherwise "".
func partialResetText(r verdict.Reset) string {
	if !r.IsPart {
		return ""
	}
	return partialResetNote
}

// wholeShiftSteps returns the shift of r for the partitions of all sidecars. Only the first step fails on a partition without
// an offset, and only the second covers the topics that this sidecar does not see.
func wholeShiftSteps(r verdict.Reset, ifStuck string) Steps {
	whole := verdict.Reset{Group: r.Group}
	for _, shifted := range r.Shifted {
		whole.Shifted = append(whole.Shifted, verdict.TopicPartitions{Topic: shifted.Topic, AreAll: true})
	}
	return Steps{
		{Command: shiftCommand(whole), Note: sentences(stopAnd(ifStuck, shiftOffsets), "If that fails, use its status page at each sidecar.")},
		{Command: consumerGroupsCommand(r.Group) + " --all-topics" + shiftOptions, Note: "Shift its other topics" + executeAgain},
	}
}
