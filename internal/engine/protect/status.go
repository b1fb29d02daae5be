package protect

import (
	"slices"
	"strings"

	"kafka-retention-exporter/internal/engine/rollback"
	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// Status is the result of one step. It is immutable.
type Status struct {
	DryRun bool
	// StateErr is why the state topic cannot be read or written, or empty.
	StateErr string
	// StateKnown is false until the state topic has been read. Topics may lack extensions until then.
	StateKnown bool
	// Named counts the watched topics that the policy names.
	Named int
	// Topics are those that are extended or have a Note or a problem, by name.
	Topics []TopicStatus
	// Problems raise alerts. No two have the same topic, group and reason.
	Problems []Problem
	// Changes counts this process's config changes.
	Changes map[Reason]int64

	// Coverage has a line for each rule, followed by one for each group and topic that it names literally.
	Coverage []Coverage

	extensions map[string]verdict.Extension
	// These are nil in a dry run, which changes no verdict.
	protected func(group, topic string) bool
	covers    map[[2]string]verdict.Cover // by group and topic
	saved     savedOffsets
}

// Protects reports whether a group is required on a topic by the policy or an extension. s may be nil.
func (s *Status) Protects(group, topic string) bool {
	return s != nil && s.protected != nil && s.protected(group, topic)
}

// CoverOf returns what a group can count on for a topic. s may be nil.
func (s *Status) CoverOf(group, topic string) verdict.Cover {
	if s == nil {
		return verdict.Cover{}
	}
	return s.covers[[2]string{group, topic}]
}

// LastOffsets returns the saved offsets, for a poll at now. s may be nil.
func (s *Status) LastOffsets(now model.Instant) []predictor.PairMemory {
	if s == nil {
		return nil
	}
	return s.saved.lastOffsets(now)
}

// Extensions returns what the verdicts need. s may be nil.
func (s *Status) Extensions() map[string]verdict.Extension {
	if s == nil {
		return nil
	}
	return s.extensions
}

// Originals returns the settings to restore on each topic whose snapshot may show a value of protect.
func (s *Status) Originals() map[string]rollback.Originals {
	topics := map[string]rollback.Originals{}
	for topic := range s.extensions { // also just after a restore
		topics[topic] = nil
	}
	for _, t := range s.Topics {
		if !t.Extended {
			continue
		}
		topics[t.Topic] = rollback.Originals{}
		for _, l := range t.Limits {
			topics[t.Topic][l.Key] = l.Original
		}
	}
	return topics
}

// TopicStatus describes one topic.
type TopicStatus struct {
	Topic string
	// Note is whole sentences: why it is not raised or not restored yet, or what a dry run would do. It
	// does not repeat the problems.
	Note string
	// Extended is set while the topic has a value of protect. The fields below apply only then.
	Extended   bool
	Limits     []LimitStatus
	Groups     []string // for which it was raised
	Start, End model.Instant
	// ExtraBytes estimates what all replicas hold beyond the original retention.
	ExtraBytes model.Maybe[model.Bytes]
}

// NoteWith returns the note followed by the message of each of the topic's problems, once.
func (t *TopicStatus) NoteWith(problems []Problem) string {
	sentences := []string{t.Note}
	for _, p := range problems {
		if p.Topic != t.Topic {
			continue
		}
		message := p.Message
		if prose, _, hasSteps := strings.Cut(message, "\n1. "); hasSteps { // A note is one line, and each step needs its own.
			message = prose + " The steps are on the group's page."
		}
		if !slices.Contains(sentences, message) {
			sentences = append(sentences, message)
		}
	}
	return strings.TrimSpace(strings.Join(sentences, " "))
}

// LimitStatus is a raised limit.
type LimitStatus struct {
	Key      topicconfig.Key
	Original topicconfig.Setting
	Value    int64
}

// Problem is something that keeps protect from preventing a loss.
type Problem struct {
	// Topic is empty for the state topic. Group is a group that it puts at risk, or empty.
	Topic, Group string
	Reason       ProblemReason
	// Critical is false while no loss is near.
	Critical bool
	// Message is whole sentences with the cause and the cure. It changes only when the facts do.
	Message string
	// Command and Notes are the steps that Message ends with or refers to, as in [verdict.Text]. Both may be empty.
	Command, Notes string
}

// Routing returns the severity and owner of the problem's alert. Overrides apply only to a problem with a group.
func (p Problem) Routing(settings alertconfig.Settings) (severity alertconfig.Severity, owner string) {
	severity = alertconfig.Warning
	if p.Critical {
		severity = alertconfig.Critical
	}
	if p.Group == "" {
		return severity, ""
	}
	match := settings.For(p.Group, p.Topic)
	return severity.AtMost(match.Highest), match.Owner
}

// ProblemReason is the kind of a Problem. Its values are those of the label.
type ProblemReason string

// The kinds.
const (
	StateTopic     ProblemReason = "state_topic"     // it cannot be read or written, or a record is invalid or of another cluster
	NoController   ProblemReason = "no_controller"   // a topic is extended and no instance is active
	Unsupported    ProblemReason = "unsupported"     // compacted, tiered, without a floor, or without a cap for a limit
	Refused        ProblemReason = "refused"         // a config change or a commit failed
	UnknownInput   ProblemReason = "unknown"         // a config, size or forecast cannot be read
	ForeignChange  ProblemReason = "foreign_change"  // someone else changed a raised limit
	Cap            ProblemReason = "cap"             // the limits are at their caps
	DiskSpace      ProblemReason = "disk_space"      // the next step does not fit, or a file system is nearly full
	Ending         ProblemReason = "ending"          // max_duration is near and the restore would lose records
	Ended          ProblemReason = "ended"           // a restore may have lost records
	OffsetsExpired ProblemReason = "offsets_expired" // a protected group has no committed offsets any more
)
