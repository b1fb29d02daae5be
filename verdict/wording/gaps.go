package wording

// This file says why a group's plan is partial, and what to do about that.

import (
	"fmt"
	"slices"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/plan"
)

// GapText says in whole sentences why a plan is partial.
func GapText(p *verdict.GroupPlan, g plan.Gap) string {
	topics := topicList(g.Topics)
	switch g.Reason {
	case plan.OtherSidecars:
		return "This sidecar watches only the partitions that its broker leads. Each other sidecar has the plan for its own."
	case plan.TopicsExcluded:
		return "The topic filters exclude topics of this group."
	case plan.UnwatchedOffset:
		return "The exporter does not watch " + topics + ", where an offset of the group is outside the log."
	case plan.BeyondLogEnd:
		return beyondEndText(p)
	case plan.NoOffsets:
		if topics == "" {
			return "The group has no offsets, so a start applies auto.offset.reset."
		}
		return "The group has no offset left on " + topics + ", so a start applies auto.offset.reset there."
	case plan.NoCommitOnTopic:
		if p.NeverJoined {
			return "The group has never committed on some partitions of " + topics + " where records wait. If it does not read those, they can be left out."
		}
		return "The group has never committed on " + topics + ", although its members had records there. They may be stuck, or may never commit."
	case plan.CommitFailed:
		return "A partition of " + topics + " has no offset, because its commit has failed."
	case plan.StalePoll:
		return "The exporter's last poll has failed or is too old, so offsets may have changed since."
	case plan.NoHistory:
		return "This plan is not from a running exporter, so it lacks skips, expired offsets, overrides and protect."
	}
	if topics == "" {
		return "The group's offsets could not be read."
	}
	return "The offsets, log starts or configs of " + topics + " could not all be read."
}

func beyondEndText(p *verdict.GroupPlan) string {
	var places []string
	for _, o := range slices.Concat(p.Offsets, p.OtherOffsets) {
		if committed := o.Committed.Or(0); committed > o.LogEnd {
			places = append(places, fmt.Sprintf("%s (offset %d, log end %d)", human.Escape(o.Name()), committed, o.LogEnd))
		}
	}
	return "The group is beyond the end of " + human.List(places, maxNamedInPlan) + ", so a start applies auto.offset.reset there."
}

// nextStep says how to get an answer about the start in spite of a gap.
func nextStep(p *verdict.GroupPlan, g plan.Gap) string {
	switch g.Reason {
	case plan.OtherSidecars:
		return "Follow the plan at each sidecar, and start the consumers when none says to wait."
	case plan.TopicsExcluded:
		return "Run recover with --execute, which checks the offsets there."
	case plan.UnwatchedOffset:
		return "Run recover without --from, and then run this command again."
	case plan.BeyondLogEnd:
		return "Reset it to the time up to which it has read, with --reset-offsets --to-datetime, as the runbook of KafkaRetentionForecastMissing says."
	case plan.NoOffsets:
		return "Set its offsets with --reset-offsets --to-earliest, or set required: false for a topic that it no longer reads."
	case plan.NoCommitOnTopic:
		if p.NeverJoined {
			return "If it does, run recover with --auto-offset-reset=earliest or --auto-offset-reset=latest."
		}
		return "If they should commit there, run recover with --auto-offset-reset=earliest or --auto-offset-reset=latest. " +
			"Otherwise add an override that names both the group and the topic, with required: false."
	case plan.NoHistory:
		return "Once the exporter runs, run recover with --from and the address of its status page."
	}
	return "Mend the cause, and check the plan again."
}

// startLink returns the place that the next step of a gap refers to.
func startLink(p *verdict.GroupPlan) Link {
	if p.HasGap(plan.BeyondLogEnd) {
		return ToForecastRunbook
	}
	return NoLink
}
