package protect

import (
	"maps"
	"slices"

	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Input is all that a decision depends on.
type Input struct {
	lowering.Poll
	Now    model.Instant
	Policy *policy.Policy
	State  State
	// Topics has the ID and config of each topic to decide on: those with a Record in the state topic, and those on
	// which a group may need a higher retention.
	Topics  map[string]Description
	LogDirs []LogDir
	// LogDirsErr says why some log dirs are missing from LogDirs, or is nil.
	LogDirsErr error
	// Observations has, by topic, what the previous step observed of the topic's extension and returned in Decision.Observations.
	Observations map[string]Observations
	// Failures has the errors of this step's config changes, by topic.
	Failures map[string]error
	// Unattended is set if no instance of protect can make changes.
	Unattended bool
	// OtherIsActive is set if another instance makes the changes.
	OtherIsActive bool
	// Release is nil unless the user has run the command "protect release". Decide then only restores the original
	// retention of the requested topics, and raises nothing.
	Release *ReleaseRequest
	// Starting is set during the first polls of a process, while the predictor may still lack some forecasts.
	Starting bool

	readers          []reader     // Each reader sums up the forecasts of one group on one topic that a rule matches.
	saved            savedOffsets // The state topic should hold these consumer offsets after this step.
	savedInDryRun    savedOffsets // The previous step of a dry run would have saved these. It is nil in a real run.
	offsetsRetention model.Millis // This is the brokers' shortest offsets.retention.minutes, or 0 if unknown.
}

// startingPolls is how many polls a new process may need to forecast the earliest possible loss by retention.bytes.
const startingPolls = 10

// ReleaseRequest asks to restore the original retention of Topic, or of all topics if Topic is empty. Force allows that
// even if a group may lose records.
type ReleaseRequest struct {
	Topic string
	Force bool
}

// Observations is what a process has observed while a topic's retention is raised. It is not written to the state topic. Each
// decision receives the topic's Observations from the previous step and returns the next. While the retention is not raised,
// only refused and beyondCaps are kept.
//
// Invariant: losing the Observations, as in a restart, can postpone the return to the original retention but cannot hasten
// it.
type Observations struct {
	// recoveredSince is the time since which all groups have stayed caught up. It is unknown while a group is behind,
	// and while the topic has no current forecast.
	recoveredSince model.Maybe[model.Instant]
	// joiningSince has, by group, since when the group has had members but no committed offset on the topic.
	joiningSince map[string]model.Instant
	// hadOffsets says, for each group in the topic's Record, whether the group had a committed or expired offset on the
	// topic when it was last assessed.
	hadOffsets map[string]bool
	// rates has the highest sustained produce rate of each partition.
	rates map[int32]sustainedRate
	// reportedUntil has, by group, the time until which the group was last reported to be safe from a loss.
	reportedUntil map[string]model.Instant
	// refused is set if a broker has refused the last config change.
	refused bool
	// beyondCaps is the last step's topic.beyondCaps.
	beyondCaps map[string]string
}

// Decision is the result of Decide for one topic.
type Decision struct {
	// Record is the topic's entry for the state topic, updated to match the topic's present config. It is nil if no
	// entry needs to be kept.
	Record *Record
	// Intent is the state topic entry that announces a config change, or nil if there is no change. It must be written
	// to the state topic before Changes are sent to the brokers.
	Intent *Record
	// Changes has the new setting of each limit that Intent changes.
	Changes map[topicconfig.Key]topicconfig.Setting
	// Why gives the reason for Changes, as a clause that can follow "because".
	Why string

	Status       TopicStatus
	Problems     []Problem
	Extension    plan.Extension
	Observations Observations

	// obstacle is why the topic's retention cannot be changed as its groups need. Its Reason is empty if it can be.
	obstacle Problem
	// groupsInNeed are the groups that could lose records soon unless the retention is raised.
	groupsInNeed []string
}

// topicsToRead returns the sorted names of the topics whose config must be read: those with a Record in the state
// topic, and those on which a group of the policy may need a higher retention. It leaves out topics whose Record is
// invalid. The list is usually empty.
func (in *Input) topicsToRead() []string {
	topics := slices.Collect(maps.Keys(in.State.Records))
	for i := range in.readers {
		if r := &in.readers[i]; in.needsDecision(r) && in.State.Invalid[r.topic] == nil {
			topics = append(topics, r.topic)
		}
	}
	slices.Sort(topics)
	return slices.Compact(topics)
}

// needsDecision reports whether a group is at risk, or may still be: its share of the retention can be unknown for a poll.
func (in *Input) needsDecision(r *reader) bool {
	return r.atRisk || in.Observations[r.topic].beyondCaps[r.group] != ""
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
		budget := newDiskBudget(in, topics)
		budget.restoreForSpace()
		decideRaises(topics, budget)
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
