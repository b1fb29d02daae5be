package protect

import (
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/model"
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
	// Topics are those that are extended or have a Note, by name.
	Topics []TopicStatus
	// Problems raise alerts. No two have the same topic, group and reason.
	Problems []Problem
	// Changes counts this process's config changes.
	Changes map[Reason]int64

	extensions map[string]verdict.Extension
}

// Extensions returns what the verdicts need. s may be nil.
func (s *Status) Extensions() map[string]verdict.Extension {
	if s == nil {
		return nil
	}
	return s.extensions
}

// TopicStatus describes one topic.
type TopicStatus struct {
	Topic string
	// Note is whole sentences: why it is not raised or not restored yet, or what a dry run would do.
	Note string
	// Extended is set while the topic has a value of protect. The fields below apply only then.
	Extended   bool
	Limits     []LimitStatus
	Groups     []string // for which it was raised
	Start, End model.Instant
	// ExtraBytes estimates what all replicas hold beyond the original retention.
	ExtraBytes model.Maybe[model.Bytes]
}

// LimitStatus is a raised limit.
type LimitStatus struct {
	Key      Key
	Original Setting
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
	// Command is the whole command that Message ends with or refers to, or empty.
	Command string
}

// ProblemReason is the kind of a Problem. Its values are those of the label.
type ProblemReason string

// The kinds.
const (
	StateTopic     ProblemReason = "state_topic"     // it cannot be read or written, or a record is invalid
	NoController   ProblemReason = "no_controller"   // a topic is extended and no instance is active
	Unsupported    ProblemReason = "unsupported"     // compacted, tiered, without a floor, or without a cap for a limit
	Refused        ProblemReason = "refused"         // the config change failed
	UnknownInput   ProblemReason = "unknown"         // a config, size or forecast cannot be read
	ForeignChange  ProblemReason = "foreign_change"  // someone else changed a raised limit
	Cap            ProblemReason = "cap"             // the limits are at their caps
	DiskSpace      ProblemReason = "disk_space"      // the next step does not fit
	Ending         ProblemReason = "ending"          // max_duration is near and the restore would lose records
	Ended          ProblemReason = "ended"           // a restore may have lost records
	OffsetsExpired ProblemReason = "offsets_expired" // a protected group has no committed offsets any more
)
