package verdict

import (
	"cmp"
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
)

// SeverityWords returns the name of a severity for the status page and the check command.
func SeverityWords(s Severity) string { return cmp.Or(string(s), "no alert") }

// Words returns the name of the cause for the status page and the check command. It is empty for NoCause.
func (c Cause) Words() string { return strings.ReplaceAll(string(c), "_", " ") }

// Words returns the name of the risk for the status page and the check command. It is empty for NoRisk.
func (r Risk) Words() string { return strings.ReplaceAll(string(r), "_", " ") }

// TimeLeftWords returns the time until the deadline of a risk. If there is no such time, it returns words such as
// "lost" or "unknown".
func TimeLeftWords(r Risk, deadline model.Maybe[model.Instant], now model.Instant) string {
	at, known := deadline.Get()
	switch {
	case r == Lost:
		return "lost"
	case !known:
		return "unknown"
	case at == model.Forever:
		return "no loss expected"
	case isDue(at, now):
		return "due"
	}
	return human.Duration(at.Sub(now))
}

// Caption returns the words that follow the time left, such as "until retention deletes unread records". The deadline
// must be a time, not model.Forever.
func (r Risk) Caption(deadline, now model.Instant) string {
	event := "retention deletes unread records"
	switch r {
	case Losing:
		event = "retention deletes more unread records"
	case Skipped:
		event = "retention deletes the records that it skipped"
	case OffsetsExpire:
		event = "its committed offsets expire"
	case Tombstones:
		event = "compaction may remove unread tombstones"
	default:
		// All other risks keep the first value of event, which says that retention deletes unread records.
	}
	if isDue(deadline, now) {
		return "at any moment, " + event
	}
	return "until " + event
}

// isDue reports whether a deadline has passed, or is less than a second away.
func isDue(deadline, now model.Instant) bool { return deadline.Sub(now) < 1000 }

// Causes lists every cause.
func Causes() []Cause {
	return []Cause{NoMembers, Stalled, OpenTransaction, Slow, Rebalancing, Batch, Reset, StaleOffsets, Behind, Abandoned, Left, NeverCommitted, Remainder}
}

// Words returns the sentence for the status page that says whether a group must read a topic, and why. It returns "" if
// nothing is configured.
func (q Requirement) Words() string {
	return [...]string{
		ByEvidence:          "",
		RequiredByOverrides: "Required by the overrides file.",
		ExemptByOverrides:   "Not required, says the overrides file.",
		RequiredByPolicy:    "Required by the policy of protect.",
		ExemptByName:        "Not required: it has the throw-away name of a Kafka tool, and no members.",
	}[q]
}
