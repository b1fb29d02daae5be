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
	// Topics has those that topicsToRead returned.
	Topics  map[string]Description
	LogDirs []LogDir
	// LogDirsErr explains missing log dirs.
	LogDirsErr error
	// Memory is that of the previous decisions, by topic.
	Memory map[string]Memory
	// Failures are the errors of this step's changes, by topic.
	Failures map[string]error
	// Unattended is set if no instance can make changes.
	Unattended bool
	// Release is set for protect release, which makes no other change.
	Release *ReleaseRequest
	// Starting is set while the predictor may be making its first forecasts.
	Starting bool

	readers          []reader
	saved            savedOffsets // as they should be after this step
	offsetsRetention model.Millis // 0 if unknown
}

// startingPolls is how long the first floor under retention.bytes may take.
const startingPolls = 10

// ReleaseRequest asks to restore Topic, or all topics if it is empty.
type ReleaseRequest struct {
	Topic string
	Force bool
}

// Memory is what a process has seen of an extension. Losing it only postpones a release.
type Memory struct {
	calmSince model.Maybe[model.Instant]
	joining   map[string]model.Instant // since when each group has had members and no offset
	committed map[string]bool          // the groups that had offsets
	rates     map[int32]sustainedRate  // by partition
	until     map[string]model.Instant // as last reported for each group
}

// Decision is the result for one topic.
type Decision struct {
	// Record agrees with the topic's config. It is nil if there is nothing to remember.
	Record *Record
	// Intent is set if the config is to change. It must be committed first.
	Intent *Record
	// Changes are the settings of Intent to send.
	Changes map[topicconfig.Key]topicconfig.Setting
	// Why explains them.
	Why string

	Status    TopicStatus
	Problems  []Problem
	Extension verdict.Extension
	Memory    Memory
	// Safety is that of a restore, if the topic is extended.
	Safety rollback.Safety

	obstacle Problem
	// waiting are the groups that need a raise.
	waiting []string
}

// topicsToRead lists those with a record, and those on which a named group may need a raise. A calm cluster has none.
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

// Decide returns a decision for each of in.Topics, by name. It has no clock and does no I/O.
func Decide(in *Input) []Decision {
	var topics []*topic
	for _, name := range slices.Sorted(maps.Keys(in.Topics)) {
		t := newTopic(in, name)
		t.watchGroups()
		t.considerRestore()
		topics = append(topics, t)
	}
	if in.Release == nil {
		disks := newDisks(in, topics)
		disks.freeSpace()
		raiseInTurn(topics, disks)
	}
	out := make([]Decision, len(topics))
	for i, t := range topics {
		out[i] = t.decision()
	}
	return out
}

// A poll is too old to act on after three intervals, or this long.
const minPollAge = model.Millis(10_000)

// current reports whether the poll is recent, which it is not after the process was paused.
func (in *Input) current() bool {
	return in.Snapshot.Reached && in.Now.Sub(in.Snapshot.Started) <= max(3*in.Interval, minPollAge)
}
