package verdict

import (
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// StatusNote explains why a group is not expected to read a partition.
type StatusNote struct {
	Text string
	// Command is a shell command that deletes the group's obsolete offsets. Condition is a phrase that says when to run
	// it, such as "If the group is retired". Both may be empty.
	Condition, Command string
	// Preview is a read-only command that lists the offsets that Command would delete, as Kafka has no dry run for
	// that.
	Preview string
}

const leftText = "The group goes on without this topic: its consumer has died or was removed."

// NoteOn returns a note that explains why a group is not expected to read a partition, and how to delete its offsets.
// For an active or stopped group, the note is empty, unless its offsets are stored outside Kafka and are out of date.
func NoteOn(f *predictor.Forecast) StatusNote {
	tool, topicOption := "kafka-consumer-groups.sh", "--topic "
	switch f.Inputs.GroupKind {
	case model.KindShare:
		tool = "kafka-share-groups.sh"
	case model.KindStreams:
		tool, topicOption = "kafka-streams-groups.sh", "--input-topic "
	default: // Every other kind of group uses the consumer groups tool.
	}
	command := func(action string) string {
		return tool + ` --bootstrap-server "$BOOTSTRAP" ` + action + " --group " + human.ShellQuote(f.Key.Group)
	}
	switch StatusOf(f) {
	case predictor.StatusAbandoned:
		return StatusNote{
			Text: "The group is probably abandoned: it was below a log start when first seen or a new group id has replaced it, and it has had no member and no new offset since. " +
				"A consumer that crashes at every start looks the same, so delete the group only if it is retired. If it must read, set required: true for it.",
			Condition: "If the group is retired",
			Command:   command("--delete"),
			Preview:   command("--describe"),
		}
	case predictor.StatusLeft:
		return StatusNote{
			Text:      leftText,
			Condition: "Find that consumer, and only if it is retired",
			Command:   command("--delete-offsets " + topicOption + human.ShellWord(f.Key.Topic)),
			Preview:   command("--describe"),
		}
	case predictor.StatusNeverCommitted:
		return StatusNote{Text: "The group has never committed an offset on this partition."}
	case predictor.StatusRemainder:
		return StatusNote{Text: "Only a few offsets at the end of an idle log are unread, probably transaction markers or aborted records."}
	}
	return StatusNote{Text: staleNote(f)}
}

// staleNote says how old a pair's offset is, if it comes from a stale external source. Otherwise it returns "".
func staleNote(f *predictor.Forecast) string {
	age, stale := f.StaleAge.Get()
	if !stale {
		return ""
	}
	text := "Its offsets are " + human.Duration(age) + " old: the consumer has stopped, or the source of the offsets is itself broken."
	offsetsInLog := f.Inputs.End.Or(0) - f.Inputs.LogStart.Or(0)
	// For stale offsets, Lag also counts deleted offsets, so a lag above the log's length means that the log start has
	// passed them.
	if f.Lag.Or(0) > offsetsInLog {
		text += " The log start has passed them. That counts as a loss only once the source confirms them."
	}
	return text
}
