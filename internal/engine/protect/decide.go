package protect

import (
	"maps"
	"slices"

	"kafka-retention-exporter/internal/engine/protect/policy"
	"kafka-retention-exporter/internal/engine/rollback"
	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/model"
)

// Input is all that a decision depends on.
type Input struct {
	rollback.Poll
	Now    model.Instant
	Policy *policy.Policy
	State  State
	// Topics describes the topics to decide on: each has a record, or a group that may need a raise.
	Topics  map[string]Description
	LogDirs []LogDir
	// LogDirsErr says why some log dirs are missing from LogDirs, or is nil.
	LogDirsErr error
	// Memory has the Decision.Memory of the previous step, by topic.
	Memory map[string]Memory
	// Failures has the errors of this step's config changes, by topic.
	Failures map[string]error
	// Unattended is set if no instance of protect can make changes.
	Unattended bool
	// Release is nil except for the command protect release. If it is set, only the requested restores are decided.
	Release *ReleaseRequest
	// Starting is set during the first polls of a process, while the predictor may still lack some forecasts.
	Starting bool

	readers          []reader     // There is a reader for each group and topic that a rule matches.
	saved            savedOffsets // The state topic should hold these offsets after this step.
	offsetsRetention model.Millis // This is the brokers' shortest offsets.retention.minutes, or 0 if unknown.
}

// startingPolls is how many polls a new process may need before it can forecast the earliest loss by retention.bytes.
const startingPolls = 10

// ReleaseRequest asks to restore Topic, or all topics if Topic is empty. Force also allows a restore that is not safe.
type ReleaseRequest struct {
	Topic string
	Force bool
}

// Memory is what a process has observed of one extension, and does not write to the state topic. Each decision receives
// the topic's Memory from the previous step and returns the next. It is reset while the topic is not extended.
//
// Invariant: losing the Memory, as in a restart, can postpone a restore but cannot hasten it.
type Memory struct {
	// recoveredSince is since when all groups have stayed recovered. It is unknown while a group is behind, and while
	// the topic has no current forecast.
	recoveredSince model.Maybe[model.Instant]
	// joiningSince has, by group, since when the group has had members but no committed offset on the topic.
	joiningSince map[string]model.Instant
	// hadOffsets says for each group of the record whether it had a committed or expired offset on the topic.
	hadOffsets map[string]bool
	// rates has the highest sustained produce rate of each partition.
	rates map[int32]sustainedRate
	// reportedUntil has, by group, the end of its protection as it was last reported.
	reportedUntil map[string]model.Instant
}

// Decision is the result of Decide for one topic.
type Decision struct {
	// Record is the topic's record, updated to match its present config. It is nil if no record needs to be kept.
	Record *Record
	// Intent is the record that announces a config change, or nil if there is no change. It must be committed to the
	// state topic before Changes are sent.
	Intent *Record
	// Changes has the new setting of each limit that Intent changes.
	Changes map[topicconfig.Key]topicconfig.Setting
	// Why gives the reason for Changes, as a clause that can follow "because".
	Why string

	Status    TopicStatus
	Problems  []Problem
	Extension verdict.Extension
	Memory    Memory
	// Safety says whether a restore would lose records. It applies only if the topic is extended.
	Safety rollback.Safety

	// obstacle is why the topic cannot be changed as its groups need. Its Reason is empty if nothing is in the way.
	obstacle Problem
	// groupsInNeed are the groups that need a raise.
	groupsInNeed []string
}

// topicsToRead returns the sorted names of the topics that have a record, or on which a group of the policy may need a
// raise. It leaves out topics with an invalid record. The list is usually empty, and the step then reads no config.
func (in *Input) topicsToRead() []string {
	topics := slices.Collect(maps.Keys(in.State.Records))
	for i := range in.readers {
		if r := &in.readers[i]; r.atRisk && in.State.Invalid[r.topic] == nil {
			topics = append(topics, r.topic)
		}
	}
	slices.Sort(topics)
	return slices.Compact(topics)
}

// Decide returns a decision for each of in.Topics, sorted by topic name. It has no clock and does no I/O.
func Decide(in *Input) []Decision {
	var topics []*topic
	for _, name := range slices.Sorted(maps.Keys(in.Topics)) {
		t := newTopic(in, name)
		t.assessGroups()
		t.considerRestore()
		topics = append(topics, t)
	}
	if in.Release == nil {
		disks := newDisks(in, topics)
		disks.restoreForSpace()
		decideRaises(topics, disks)
	}
	out := make([]Decision, len(topics))
	for i, t := range topics {
		out[i] = t.decision()
	}
	return out
}

// minPollAge is the age up to which a poll always counts as recent, however short the poll interval is.
const minPollAge = model.Millis(10_000)

// pollIsRecent reports whether the poll reached a broker and is recent enough to act on. A poll can be too old if the
// process was paused.
func (in *Input) pollIsRecent() bool {
	age := in.Now.Sub(in.Snapshot.Started)
	return in.Snapshot.Reached && age <= max(3*in.Interval, minPollAge)
}
