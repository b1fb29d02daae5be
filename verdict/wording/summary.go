package wording

import (
	"cmp"
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/unread"
)

// Severity returns the name of a severity.
func Severity(s verdict.Severity) string { return cmp.Or(string(s), "no alert") }

// Risk returns the name of a risk. It is empty for NoRisk.
func Risk(r verdict.Risk) string {
	switch r {
	case verdict.RetentionUsed:
		return "large lag"
	case verdict.Late:
		return "long wait"
	case verdict.Failover:
		return "leader change"
	default:
		return strings.ReplaceAll(string(r), "_", " ")
	}
}

// Trend returns the name of a trend. It is empty for NoTrend.
func Trend(t verdict.Trend) string { return strings.ReplaceAll(string(t), "_", " ") }

// Loss returns the words that come before the time left. They are empty for NoLoss.
func Loss(l verdict.Loss) string {
	switch l {
	case verdict.CertainLoss:
		return "records lost"
	case verdict.PossibleLoss:
		return "records may be lost"
	default:
		return ""
	}
}

// TimeLeft returns the time until a verdict's deadline. After a loss it is the time until the next one, and empty if
// none is forecast. An alert without a deadline says what it is about, because "no loss expected" would contradict it.
func TimeLeft(v *verdict.Verdict, loss verdict.Loss, now model.Instant) string {
	if v.Requirement.Exempt() {
		return "not required"
	}
	if loss != verdict.NoLoss {
		return nextLoss(v.Deadline.Or(model.Forever), v.AtMost, now)
	}
	alertsWithoutDeadline := v.Severity != "" && v.Deadline == model.Known(model.Forever)
	switch {
	case !alertsWithoutDeadline || v.Risk == verdict.Lost:
		return TimeUntil(v.Risk, v.Deadline, v.AtMost, now)
	case v.Risk == verdict.RetentionUsed:
		return "far behind"
	case v.Risk == verdict.Late:
		return "over max_lag"
	}
	return "no deadline"
}

func nextLoss(deadline model.Instant, atMost bool, now model.Instant) string {
	switch {
	case deadline == model.Forever:
		return ""
	case isDue(deadline, now):
		return "next loss at any time"
	}
	return "next loss in " + roundedTimeLeft(deadline.Sub(now), atMost)
}

// roundedTimeLeft formats a time left, rounded down. It has seconds only in the last ten minutes.
func roundedTimeLeft(left model.Millis, atMost bool) string {
	const oneMinute = 60_000
	if left >= 10*oneMinute {
		left -= left % oneMinute
	}
	if atMost {
		return "at most " + human.Duration(left)
	}
	return human.Duration(left)
}

// TimeUntil returns the time until the deadline of a risk. If there is no such time, it returns words such as
// "lost" or "unknown". atMost is as in [verdict.Verdict].
func TimeUntil(r verdict.Risk, deadline model.Maybe[model.Instant], atMost bool, now model.Instant) string {
	at, known := deadline.Get()
	switch {
	case r == verdict.Lost:
		return "lost"
	case !known:
		return "unknown"
	case at == model.Forever:
		return "no loss expected"
	case isDue(at, now):
		return "at any time"
	}
	return roundedTimeLeft(at.Sub(now), atMost)
}

// Caption returns the words that follow the time left, such as "until retention deletes unread records". The deadline
// must be a time, not model.Forever.
func Caption(v *verdict.Verdict, now model.Instant) string {
	deletes := retentionDeletes(&v.Decision.Threat)
	event := deletes + " unread records"
	switch v.Risk {
	case verdict.Losing:
		event = deletes + " more unread records"
	case verdict.Skipped:
		event = deletes + " the records that it skipped"
	case verdict.OffsetsExpire:
		event = "its committed offsets expire"
	case verdict.Tombstones:
		event = "compaction may remove unread tombstones"
	default:
		// All other risks keep the first value of event, which says that retention deletes unread records.
	}
	if isDue(v.Deadline.Or(model.Forever), now) {
		return event
	}
	return "until " + event
}

// isDue reports whether a deadline has passed, or is less than a second away.
func isDue(deadline, now model.Instant) bool { return deadline.Sub(now) < 1000 }

// Requirement returns the sentence for the status page that says whether a group must read a topic, and why. It returns "" if
// nothing is configured.
func Requirement(q unread.Requirement) string {
	return [...]string{
		unread.ByEvidence:          "",
		unread.RequiredByOverrides: "Required by the overrides file.",
		unread.ExemptByOverrides:   "Not required, says the overrides file.",
		unread.RequiredByPolicy:    "Required by the policy of protect.",
		unread.ExemptByName:        "Not required: it has the throw-away name of a Kafka tool, and no members.",
	}[q]
}
