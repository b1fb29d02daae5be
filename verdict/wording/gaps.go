package wording

// This file has the sentences of a group's plan that are no steps: its causes, and why it is partial.

import (
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/verdict"
)

// maxGapTopics is how many topics the sentence of a gap names.
const maxGapTopics = 3

// GapText says in whole sentences why a plan is partial.
func GapText(g verdict.Gap) string {
	switch g.Reason {
	case verdict.OtherSidecars:
		return "This sidecar watches only the partitions that its broker leads. Each other sidecar has the plan for its own."
	case verdict.TopicsExcluded:
		return "The topic filters exclude the topics of this group."
	case verdict.BeyondLogEnd:
		return "The group has offsets beyond the log end of " + human.List(g.Topics, maxGapTopics) + ", so a start applies auto.offset.reset there."
	case verdict.StalePoll:
		return "The exporter's last poll has failed or is too old, so offsets may have changed since."
	case verdict.NoHistory:
		return "This plan is not from a running exporter, so it lacks skips, expired offsets, overrides and protect."
	}
	if len(g.Topics) == 0 {
		return "The group's offsets could not be read."
	}
	return "The offsets, log starts or configs of " + human.List(g.Topics, maxGapTopics) + " could not all be read."
}

// CauseText returns why a group is at risk, and what removes that cause. The remedy is empty if the group only has to be
// started, because the plan says when to do that.
func CauseText(d *verdict.Decision) (why, cure string) {
	if d.Saved != nil {
		return d.Saved.Why, ""
	}
	cure = strings.TrimSpace(strings.TrimPrefix(cureOf(d), startConsumers))
	return wordsFor(d.Cause).sentence(&d.Evidence), cure
}
