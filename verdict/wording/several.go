package wording

// This file has the sentences of an alert about a whole group.

import (
	"cmp"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/verdict"
)

// aboutSeveral returns the facts about a whole group: its totals, and the cause and the threat on its most urgent topic. Those two
// have no count of records, which would be taken for a total.
func aboutSeveral(d *verdict.Decision) (why, what string) {
	s, ofTopic := d.Several, *d
	ofTopic.Threat.Lost = nil
	lost := lostText(d.Threat.Lost, "the group", s.PartlyEstimated)
	totals := sentences(earlyDeletionText(d.Threat.Lost), lost, totalSkippedText(d), totalExpiredText(d))
	why = sentences(totals, cmp.Or(urgentTopicText(d), namedTopicsText(s)), unusualCauseText(&ofTopic))
	if d.Risk != verdict.Skipped {
		why = sentences(why, stateText(&ofTopic))
	}
	if isInTotals := d.Risk == verdict.Skipped || d.Risk == verdict.OffsetsExpired; !isInTotals {
		what = whatText(&ofTopic)
	}
	if s.CausesDiffer {
		what = sentences(what, "Other topics have another cause.")
	}
	if s.OnSidecar {
		what = sentences(what, "All figures are only for the partitions that one sidecar watches.")
	}
	return why, what
}

func namedTopicsText(s *verdict.Several) string {
	return "The loss is on " + topicList(s.Topics) + "."
}

func totalSkippedText(d *verdict.Decision) string {
	switch skipped := d.Several.Skipped; {
	case d.Threat.Jump != nil:
		return jumpText(d)
	case skipped > 0 && d.Several.SkippedIsBound:
		return "It may have skipped up to " + human.Count(skipped, "record") + "."
	case skipped == 0:
		return ""
	default:
		rough := roughCount(skipped)
		return "It may have skipped about " + rough + singularIfOne(rough, " record.", " records.")
	}
}

func totalExpiredText(d *verdict.Decision) string {
	s := d.Several
	if s.Expired == 0 {
		return ""
	}
	expired := "Its offsets on " + human.Count(s.Expired, "topic") + " have expired, so "
	if d.Evidence.StartsAtEarliest {
		return expired + "it will read the whole log again."
	}
	unread := unreadText(d.Threat.Expiry)
	if s.UnreadIsPartial && d.Threat.Expiry.Unread > 0 {
		unread += " or more"
	}
	return expired + "a start now skips " + unread + unlessEarliest
}

// urgentTopicText names the topic that the next sentences are about. After a loss, it also says how many topics are still at risk.
func urgentTopicText(d *verdict.Decision) string {
	s := d.Several
	if isOver := d.Risk == verdict.Lost && s.AtRisk == 0 && len(d.Threat.Uncommitted) == 0; isOver {
		return ""
	}
	text := "most urgent topic is " + human.Escape(s.Urgent) + "."
	if d.HasDeadline {
		text = "earliest deadline is on " + human.Escape(s.Urgent) + "."
	}
	if d.Alert == verdict.RecordsLost && s.AtRisk > 0 {
		return "It may lose more on " + human.Count(s.AtRisk, "topic") + ", and the " + text
	}
	return "The " + text
}
