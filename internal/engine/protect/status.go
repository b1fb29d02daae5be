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
	// Topics lists the topics that are extended, or have a note or a problem. It is sorted by name.
	Topics []TopicStatus
	// Problems become alerts. No two problems have the same topic, group and reason.
	Problems []Problem
	// Changes counts the config changes that this process has made, by reason.
	Changes map[Reason]int64

	// Coverage has a line for each rule, followed by a line for each group and topic that the rule names literally.
	Coverage []Coverage

	extensions map[string]verdict.Extension
	// protected, covers and saved are inputs of the verdicts. They are nil in a dry run, which changes no verdict.
	protected func(group, topic string) bool
	covers    map[groupTopic]verdict.Cover
	saved     savedOffsets
}

// Protects reports whether a group must read a topic, because a rule names the group literally or the topic is extended
// for it. s may be nil.
func (s *Status) Protects(group, topic string) bool {
	return s != nil && s.protected != nil && s.protected(group, topic)
}

// CoverOf returns what protect can be counted on to do for a group on a topic. s may be nil.
func (s *Status) CoverOf(group, topic string) verdict.Cover {
	if s == nil {
		return verdict.Cover{}
	}
	return s.covers[groupTopic{group, topic}]
}

// LastOffsets returns the saved offsets for the predictor, with their ages counted up to now. s may be nil.
func (s *Status) LastOffsets(now model.Instant) []predictor.PairMemory {
	if s == nil {
		return nil
	}
	return s.saved.lastOffsets(now)
}

// Extensions returns, for each extended topic, the forecasts under its original retention and how long its groups are
// protected. A topic stays listed after a restore while the snapshot shows its raised value. s may be nil.
func (s *Status) Extensions() map[string]verdict.Extension {
	if s == nil {
		return nil
	}
	return s.extensions
}

// Originals returns the settings that protect will restore, by topic. A topic that has just been restored has a nil
// entry while the snapshot may still show its raised value.
func (s *Status) Originals() map[string]rollback.Originals {
	topics := map[string]rollback.Originals{}
	for topic := range s.extensions {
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

// TopicStatus describes what protect is doing to one topic.
type TopicStatus struct {
	Topic string
	// Note says in whole sentences why the topic is not raised or not restored yet, or what a dry run would do. It does
	// not repeat Status.Problems.
	Note string
	// Extended is set while a limit has a value that protect wrote. The fields below apply only then.
	Extended   bool
	Limits     []LimitStatus
	Groups     []string // The topic was raised for these groups.
	Start, End model.Instant
	// ExtraBytes estimates what all replicas hold beyond the original retention.
	ExtraBytes model.Maybe[model.Bytes]
}

// NoteWith returns the topic's note, followed by each distinct message of the problems that concern this topic.
func (t *TopicStatus) NoteWith(problems []Problem) string {
	sentences := []string{t.Note}
	for _, p := range problems {
		if p.Topic != t.Topic {
			continue
		}
		message := p.Message
		// A note is a single line, so it cannot hold a message's numbered steps.
		if prose, _, hasSteps := strings.Cut(message, "\n1. "); hasSteps {
			message = prose + " The steps are on the group's page."
		}
		if !slices.Contains(sentences, message) {
			sentences = append(sentences, message)
		}
	}
	return strings.TrimSpace(strings.Join(sentences, " "))
}

// LimitStatus describes a raised limit: its original setting and its present value.
type LimitStatus struct {
	Key      topicconfig.Key
	Original topicconfig.Setting
	Value    int64
}

// Problem is something that keeps protect from preventing a loss.
type Problem struct {
	// Topic is empty for a problem with the whole state topic. Group is a group that the problem puts at risk, or empty.
	Topic, Group string
	Reason       ProblemReason
	// Critical is set if the problem should page, as when a loss is near. Otherwise the problem only warns.
	Critical bool
	// Message gives the cause and the cure in whole sentences. It changes only when the facts do.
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
	return severity.AtMost(match.MaxSeverity), match.Owner
}

// ProblemReason is the kind of a Problem. Its values appear as a label on the alert KafkaRetentionProtectFailing.
type ProblemReason string

// A Problem has one of these reasons.
const (
	// StateTopic means that the state topic cannot be read or written, or has a record that is invalid or was written
	// on another cluster.
	StateTopic ProblemReason = "state_topic"
	// NoController means that a topic is extended and no instance of protect is active.
	NoController ProblemReason = "no_controller"
	// Unsupported means that a topic cannot be raised, for example because it is compacted or tiered, its brokers may
	// not follow Kafka's retention rules, or its rule lacks a cap for a limit.
	Unsupported ProblemReason = "unsupported"
	// Refused means that a config change or a commit of expired offsets has failed.
	Refused ProblemReason = "refused"
	// UnknownInput means that a config, a replica's size or a forecast is missing or stale.
	UnknownInput ProblemReason = "unknown"
	// ForeignChange means that someone else has changed a raised limit.
	ForeignChange ProblemReason = "foreign_change"
	// Cap means that a topic needs a raise, but its limits have reached the policy's caps.
	Cap ProblemReason = "cap"
	// DiskSpace means that a needed raise does not fit on the disks, or that a file system is nearly full.
	DiskSpace ProblemReason = "disk_space"
	// Ending means that an extension is about to reach max_duration, and the restore may lose records.
	Ending ProblemReason = "ending"
	// Ended means that a recent restore may have lost records.
	Ended ProblemReason = "ended"
	// OffsetsExpired means that the committed offsets of a protected group have expired or were deleted.
	OffsetsExpired ProblemReason = "offsets_expired"
)
