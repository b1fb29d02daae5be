package protect

import (
	"slices"
	"strings"

	"kafka-retention-exporter/advice/raised"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/wording"
)

// Status is the result of one run of the Controller, which follows one poll. It is immutable.
type Status struct {
	DryRun     bool
	StateTopic string
	// StateErr is why the state topic cannot be read or written, or empty.
	StateErr string
	// StateKnown is false until the state topic has been read. Until then, the field Topics may omit topics whose
	// retention is raised.
	StateKnown bool
	// Named counts the watched topics that a rule of the policy matches.
	Named int
	// Topics lists the topics that are extended, or have a note or a problem. It is sorted by name.
	Topics []TopicStatus
	// Problems become alerts. No two problems have the same topic, group and reason.
	Problems []Problem
	// Changes counts the config changes that this process has made, by reason.
	Changes map[Reason]int64

	// Coverage says what the policy really protects. It has a line for each rule, followed by a line for each group and
	// topic that the rule lists by its plain name rather than by a pattern.
	Coverage []Coverage

	extensions map[string]plan.Extension
	restored   map[string]bool
	// The following fields back the methods Protects, CoverOf and LastOffsets, whose results affect forecasts and alerts.
	// They are nil in a dry run, which must affect neither.
	policy    *policy.Policy
	protected func(group, topic string) bool
	covers    map[model.ReaderKey]plan.Cover
	saved     savedOffsets
}

// Protects reports whether protect treats a group as required to read a topic: either a rule lists the group by its
// plain name rather than by a pattern, or the topic's retention is raised for the group. s may be nil.
func (s *Status) Protects(group, topic string) bool {
	return s != nil && s.protected != nil && s.protected(group, topic)
}

// CoverOf returns whether protect will raise the retention and restore expired offsets for a group on a topic. s may be
// nil.
func (s *Status) CoverOf(group, topic string) plan.Cover {
	if s == nil || s.policy == nil {
		return plan.Cover{}
	}
	cover := s.covers[model.ReaderKey{Group: group, Topic: topic}]
	cover.Matched = s.policy.RuleFor(group, topic) != nil
	return cover
}

// LastOffsets returns the consumer offsets saved in the state topic, in the form that the predictor accepts. Each has
// its age as of now. s may be nil.
func (s *Status) LastOffsets(now model.Instant) []predictor.LastOffset {
	if s == nil {
		return nil
	}
	return s.saved.lastOffsets(now)
}

// Extensions returns, for each extended topic, the forecasts under its original retention and how long its groups are
// protected. A topic stays listed after a restore while the snapshot shows its raised value. s may be nil.
func (s *Status) Extensions() map[string]plan.Extension {
	if s == nil {
		return nil
	}
	return s.extensions
}

// Restored returns the topics whose last extension has ended with a restore by protect. s may be nil.
func (s *Status) Restored() map[string]bool {
	if s == nil {
		return nil
	}
	return s.restored
}

// Originals returns, by topic, the original retention settings that protect will restore. Just after a restore, the
// poll may still show the raised value. The topic is then still in s.extensions, and gets a nil entry.
func (s *Status) Originals() map[string]raised.Originals {
	topics := map[string]raised.Originals{}
	for topic := range s.extensions {
		topics[topic] = nil
	}
	for _, t := range s.Topics {
		if !t.Extended {
			continue
		}
		topics[t.Topic] = raised.Originals{}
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
	// Extended is set while retention.ms or retention.bytes has a raised value that protect wrote. The fields below
	// apply only then.
	Extended   bool
	Limits     []LimitStatus
	Groups     []string // The topic's retention was raised for these groups.
	Start, End model.Instant
	// ExtraBytes estimates how many bytes all replicas hold beyond what the original retention would keep.
	ExtraBytes model.Maybe[model.Bytes]
}

// NoteWith returns the topic's note, followed by each distinct message of the problems that concern this topic.
func (t *TopicStatus) NoteWith(problems []Problem) string {
	sentences := []string{t.Note}
	for _, p := range problems {
		if p.Topic == t.Topic && !slices.Contains(sentences, p.Message) {
			sentences = append(sentences, p.Message)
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
	// Restore has the commands that go with Message, if the group has lost its offsets.
	Restore wording.Restore
}

// Routing returns the severity and owner of the problem's alert. For a problem with a group, the operator's settings
// for that group and topic supply the owner and may cap the severity.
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

// ProblemReason is the kind of a Problem. Its values appear as a label on the alert KafkaRetentionProtectFailing.
type ProblemReason string

// A Problem has one of these reasons.
const (
	// StateTopic means that protect's state topic cannot be read or written, or has an entry that is invalid or was
	// mirrored from another Kafka cluster.
	StateTopic ProblemReason = "state_topic"
	// NoController means that a topic's retention is raised, and no instance of protect is active to restore it.
	NoController ProblemReason = "no_controller"
	// Unsupported means that a topic's retention cannot be raised, for example because the topic is compacted or
	// tiered, its brokers may not follow Kafka's retention rules, or its rule lacks a cap for its only limit.
	Unsupported ProblemReason = "unsupported"
	// Refused means that a config change or a commit of expired offsets has failed, or that such a commit lacks an ACL.
	Refused ProblemReason = "refused"
	// UnknownInput means that a config, a replica's size or a forecast is missing or stale.
	UnknownInput ProblemReason = "unknown"
	// ForeignChange means that someone else has changed a retention limit that protect had raised.
	ForeignChange ProblemReason = "foreign_change"
	// Cap means that a topic needs a higher retention, but the limit that deletes its records has reached its cap, or has none.
	Cap ProblemReason = "cap"
	// DiskSpace means that a needed raise does not fit on the disks, or that a file system is nearly full.
	DiskSpace ProblemReason = "disk_space"
	// Ending means that a raised retention is about to reach max_duration, and going back to the original retention
	// then may lose records.
	Ending ProblemReason = "ending"
	// Ended means that protect has recently restored the original retention, which may have lost records.
	Ended ProblemReason = "ended"
	// OffsetsExpired means that the committed offsets of a protected group have expired or were deleted.
	OffsetsExpired ProblemReason = "offsets_expired"
)
