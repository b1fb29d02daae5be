package wording

import (
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
)

// StatusNote explains why a group is not expected to read a partition.
type StatusNote struct {
	Text string
	// Condition is a phrase that says when to run Command, such as "If it is retired". Both may be empty.
	Condition string
	// Command deletes the group's obsolete offsets.
	Command shell.Line
	// Preview is a read-only command that lists the offsets that Command would delete, as Kafka has no dry run for
	// that.
	Preview shell.Line
}

// NoteOn returns a note that explains why a group is not expected to read a partition, and how to delete its offsets.
// For an active or stopped group, the note is empty, unless its offsets are stored outside Kafka and are out of date.
func NoteOn(s verdict.Standing) StatusNote {
	tool, topicOption := Tool(consumerGroupsTool), "--topic"
	switch s.Kind {
	case model.KindShare:
		tool = Tool("kafka-share-groups.sh")
	case model.KindStreams:
		tool, topicOption = Tool("kafka-streams-groups.sh"), "--input-topic"
	default: // Every other kind of group uses the consumer groups tool.
	}
	preview := tool.With("--describe").Group(s.Group)
	if s.Kind == model.KindStreams && s.Status == forecast.StatusAbandoned {
		preview = exportOffsets(s.Group) // The tool for streams groups describes only the partitions of members.
	}
	switch s.Status {
	case forecast.StatusAbandoned:
		return StatusNote{
			Text:      "The group is probably abandoned. " + abandonedText + " If the group must read, set required: true for it. Delete it only if it is retired.",
			Condition: "If it is retired",
			Command:   tool.With("--delete").Group(s.Group).Line(),
			Preview:   preview.Line(),
		}
	case forecast.StatusLeft:
		return StatusNote{
			Text:      leftText,
			Condition: "Find that consumer, and only if it is retired",
			Command:   tool.With("--delete-offsets", topicOption, s.Topic).Group(s.Group).Line(),
			Preview:   preview.Line(),
		}
	case forecast.StatusNeverCommitted:
		return StatusNote{Text: "The group has never committed an offset on this partition."}
	case forecast.StatusRemainder:
		return StatusNote{Text: remainderText}
	}
	return StatusNote{Text: staleNote(s)}
}

// staleNote says how old an offset is, if it comes from a stale external source. Otherwise it returns "".
func staleNote(s verdict.Standing) string {
	age, stale := s.StaleAge.Get()
	if !stale {
		return ""
	}
	text := "Its offsets are " + human.Duration(age) + " old: the consumer has stopped, or the source of the offsets is itself broken."
	if s.Overtaken {
		text += " The log start has passed them. That counts as a loss only once the source confirms them."
	}
	return text
}

// exportOffsets returns the read-only command that prints all committed offsets of a group without members.
func exportOffsets(group string) Command {
	return Tool(consumerGroupsTool).Group(group).With("--all-topics", "--reset-offsets", "--to-current", "--dry-run", "--export")
}
