package forecast

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/logs"
)

// Pair is the forecast for one group on one partition. A time of model.Forever means that no loss is forecast, or that
// retention is unlimited.
type Pair struct {
	Key    model.PairKey
	Status Status             // Status says whether the group is expected to read the partition.
	State  model.Maybe[State] // State says how the group consumes the partition.

	Standing   Standing      // Standing is what holds for the group on all partitions of the topic.
	Position   Position      // Position is where the group goes on reading.
	Backlog    Backlog       // Backlog is what the log holds from that position on.
	Pace       Pace          // Pace is how fast and how regularly the group reads.
	IfStopped  logs.Deletion // IfStopped is when retention deletes the first record of the backlog, if the group reads no more.
	AtItsRate  Loss          // AtItsRate is when the group first loses a record, if it goes on as it does.
	Expiry     Expiry        // Expiry is when the coordinator removes the committed offset.
	Unconsumed Unconsumed    // Unconsumed has the unread records that the group is not expected to read.
	Losses     LossCounts    // Losses counts what the group has lost so far.
	Quality    Quality       // Quality says how far the other parts can be trusted.
	Log        logs.Facts    // Log is what holds for all groups on the partition.
}

// Standing is what holds for a group on all partitions of a topic.
type Standing struct {
	GroupState string // GroupState is the coordinator's name for the state of the group, such as "Empty".
	GroupKind  model.GroupKind
	// SeenReading is set if the exporter has seen the group read this topic, even if that was before a restart.
	SeenReading bool
	// NeverJoined is set if the group only stores commits, as with assign(). Its consumer may keep its own offsets.
	NeverJoined bool
	// Unsubscribed is set if the group has members and none subscribes to the topic. It is false for a group without
	// members, whereas StatusLeft persists in that case.
	Unsubscribed bool
	// KeepsLeaving is set if the members of the topic come and go, so that one is expected back.
	KeepsLeaving bool
	// UsedFor is the time from a new group's appearance to its last member or commit. It is known only if the exporter saw
	// the group appear, and the group has joined as a consumer. It is unknown for a group that has replaced another, or has
	// returned after a deletion or an expiry.
	UsedFor model.Maybe[model.Millis]
}

// PositionKind says where the offset of a Position comes from.
type PositionKind uint8

// These are the kinds of position.
const (
	NoPosition     PositionKind = iota // Nothing shows where the group goes on.
	Committed                          // The coordinator has the offset.
	Expired                            // The coordinator has removed the offset, and the exporter remembers it.
	Assumed                            // The group has never committed here, and should begin at the offset.
	AssumedExpired                     // The offset is an assumed one, and the group's offsets on the topic have expired.
)

// IsAssumed reports whether the group has never committed the offset.
func (k PositionKind) IsAssumed() bool { return k == Assumed || k == AssumedExpired }

// Position is where a group goes on reading a partition.
type Position struct {
	Kind PositionKind
	// Offset is the next offset to read, unless Kind is NoPosition. After an expiry it is at least the log start offset.
	Offset model.Offset
	ReadAt model.Maybe[model.Instant] // ReadAt is when the exporter last fetched the committed offset.
	// FirstUnread is the first offset that the group has yet to read, after any transaction markers. It may be below the log
	// start offset. It is known only if the group is required to read the topic, or the position is an assumed one.
	FirstUnread model.Maybe[model.Offset]
	// BeforeOvershoot is known if the committed offset was moved beyond the log end while the group was stopped. It is where the
	// group had stopped, and the backlog and the deadlines count from there. A consumer that starts at Offset skips records.
	BeforeOvershoot model.Maybe[model.Offset]
	// LooksUnused is set if nothing shows that the committed offset was in use lately. The group has shown no member or
	// commit, is not known to have read a recent record, and has no offset that the protect command has saved.
	LooksUnused bool
	// SeemsRetired is set if the group has StatusStopped only because it is required, and would else be abandoned or left.
	SeemsRetired bool
	// Renewed is set if one of the group's offsets on the topic still exists after it should have expired. That shows that the
	// group keeps committing unchanged offsets. Expiry.At then allows for those commits, or is unknown.
	Renewed bool
	// DeletionLooksLikeExpiry is set for a stopped group whose offsets would count as expired if someone deleted them, and
	// for offsets that count as expired although no poll could date their expiry.
	DeletionLooksLikeExpiry bool
	// ResetUnproven is set if a tool may have moved a group that never joins to the log start, and it has not advanced since.
	ResetUnproven bool
	// IsUnassigned is set if a group that never joins has no offset here, and does not read the partition. A sibling reads it, or
	// it has got records for a day or a whole retention while a group that is not required committed only elsewhere.
	IsUnassigned bool
}

// IsCommitted reports whether the coordinator has the offset.
func (p Position) IsCommitted() bool { return p.Kind == Committed }

// Committed returns the offset if the coordinator has it.
func (p Position) Committed() model.Maybe[model.Offset] {
	return model.MaybeOf(p.Offset, p.IsCommitted())
}

// HasExpired reports whether the group's offsets have expired, so that only the exporter knows the position.
func (p Position) HasExpired() bool { return p.Kind == Expired || p.Kind == AssumedExpired }

// Backlog is what a log holds from a group's position on.
type Backlog struct {
	// Offsets counts the unread offsets that are still in the log. After an expiry, the group would skip them with
	// auto.offset.reset=latest.
	Offsets model.Maybe[model.Offset]
	Bytes   model.Maybe[model.Bytes] // Bytes is the size of those offsets.
	// Used is the share of retention that the lag takes up: the larger of the next unread record's age over retention.ms
	// and the unread bytes over retention.bytes. It is 0 if nothing is unread.
	Used model.Maybe[float64]
	// NextTimestamp is the largest record timestamp in the log up to and including the next unread record.
	NextTimestamp model.Maybe[model.Instant]
	// Age estimates how long the oldest unread record has been in the log, and is 0 if there is none. A record that arrived
	// while the exporter did not poll is dated by timestamps.
	Age model.Maybe[model.Millis]
	// AgeMargin bounds the error of Age. It is 0 if the error is at most two poll intervals and a twentieth of Age.
	AgeMargin model.Millis
	// Waited is a lower bound on how long the oldest unread record has been in the log, whatever its timestamp says. It is
	// known only for a group with a max_lag, and after an expiry.
	Waited model.Maybe[model.Millis]
	// FailoverExposed counts the unread offsets that would be lost if the in-sync replica with the highest log start became leader.
	FailoverExposed model.Maybe[model.Offset]
	// TombstonesExpire is when compaction may remove a tombstone that the group has not read. It is known only if the
	// topic is compacted, and the group was seen reading and does not keep up.
	TombstonesExpire model.Maybe[model.Instant]
	// OpenTransaction is set if the group is stalled at the last stable offset, so that it waits for a transaction to end.
	OpenTransaction bool
	// Markers is the evidence that all unread offsets are transaction markers.
	Markers Markers
	// HasLoneRecord is set if one of the few unread offsets is a record, because it came long before and after any other.
	HasLoneRecord bool
	// CameLately is set if the offset has expired, and polls saw all unread records arrive within threshold.UnresolvedLoss.
	CameLately bool
	// CommitIsNotDue is set if the consumer may be running, and all that it has not committed has just arrived. It is set only
	// where the group has no commit, or the offsets may be markers.
	CommitIsNotDue bool
}

// Pace is how fast and how regularly a group reads a partition. Rates are in offsets per second.
type Pace struct {
	Rate model.Maybe[float64] // Rate is the consumption rate from which Pair.AtItsRate is computed.
	// RecentRead and RecentWritten are the consumption rate and the produce rate over the same recent period. Rate and
	// the log's produce rate cover different periods, so compare these instead.
	RecentRead, RecentWritten model.Maybe[float64]
	// ProgressAt is when the group last advanced or had nothing to read. It is unknown while the group keeps up.
	ProgressAt model.Maybe[model.Instant]
	KeptUpAt   model.Maybe[model.Instant] // KeptUpAt is about when it last kept up, or was first seen. It is known with ProgressAt.
	RunPeriod  model.Maybe[model.Millis]  // RunPeriod is the time from one run of a batch job to the next.
	RunDueBy   model.Maybe[model.Instant] // RunDueBy is when the next run of a batch job with unread records is overdue.
	// RecoveredFrom is the largest backlog from which the group has twice recovered by itself under retention.bytes.
	RecoveredFrom model.Maybe[model.Bytes]
	// Unmoved is set if the group has neither advanced nor caught up since the exporter first saw it. ProgressAt is then
	// the time when the group was first seen, unless Backdated is set.
	Unmoved bool
	// Backdated is set, together with Unmoved, if ProgressAt is earlier than the exporter's first sight of the group.
	// That happens for offsets stored outside Kafka, if the store records when they were last written.
	Backdated bool
	// StoodStillAtRisk is set, together with Unmoved, while the consumption rate is unknown, if the lag had used half of the
	// retention before that was raised.
	StoodStillAtRisk bool
	// Replaying is set if a poll saw the group move back to, or begin at, records that are older than retention.ms, until
	// it has passed such records.
	Replaying bool
	// CommitsElsewhere is set if a group that never joins has gone on committing on another partition of the topic, so that it runs.
	CommitsElsewhere bool
	// StillCommits is set if a group that never joins has lately committed on any partition of the topic.
	StillCommits bool
}

// Loss is when retention first deletes an unread record of a group that goes on reading as it does.
type Loss struct {
	At               model.Maybe[model.Instant] // At is the best estimate. If it is unknown, Quality.Reason says why.
	Earliest, Latest model.Maybe[model.Instant] // These are the edges of the 90 % prediction interval.
	// ByAge is when a group that reads too slowly first has an unread record that is as old as retention.ms. It is known
	// only if Pace.Rate is, and a loss is forecast at that rate.
	ByAge model.Maybe[model.Instant]
	// IfSurgeLasts is the loss time if producers keep their present rate. It is known only if retention.bytes
	// applies, the present rate is far above the usual one, and the group would lose records at that rate.
	IfSurgeLasts model.Maybe[model.Instant]
	// Closest is the smallest margin by which the group is expected to avoid a loss. It is known only if no loss is
	// forecast. For a lagging group, it is the shortest time between finishing a segment and that segment's deletion. For
	// a group that keeps up, it is the time from now to the deletion of the next unread offset. For a batch job, it is
	// the time from the next run to that deletion.
	Closest model.Maybe[model.Millis]
}

// Expiry is when the coordinator removes a group's committed offset.
type Expiry struct {
	// At is the earliest time at which that may happen, or model.Forever while the offset cannot expire. Once the offset has
	// expired, At is when a poll last saw it. An assumed position expires with the group's last offset on the topic.
	At model.Maybe[model.Instant]
	// Estimate stands in for an unknown At of a stopped group. It goes by the last record that the group has read, so unlike
	// At it can be late. It may lie in the past.
	Estimate model.Maybe[model.Instant]
	// Undated is set if the group has stopped, and neither time can be found. The offset may then expire at any time.
	Undated bool
	// ByConsumer is set if the commit has a leader epoch, which a tool does not send.
	ByConsumer bool
	// CommittedAfter is a lower bound on the time of the last commit. It is known only while members keep an offset that will
	// expire by that time once they have left, as under KIP-848.
	CommittedAfter model.Maybe[model.Instant]
}

// LossCounts counts what a group has lost on a partition. A state file carries the counts across restarts.
type LossCounts struct {
	Lost    int64                      // Lost counts the offsets that were deleted unread.
	Skipped int64                      // Skipped counts the offsets that were still in the log when the group jumped over them.
	Last    model.Maybe[model.Instant] // Last is when the last loss was counted.
}

// Quality says how far a forecast can be trusted.
type Quality struct {
	// Reason says why there is no loss time. Exactly one of Reason and Pair.AtItsRate.At is known.
	Reason model.Maybe[Reason]
	// InputsAt is the oldest read time of the log start offset, the high watermark and the committed offset. An offset that is
	// stored outside Kafka does not count here; see StaleAge.
	InputsAt model.Maybe[model.Instant]
	// StaleAge is the age of offsets that are stored outside Kafka, and is known only if they are stale. The forecast
	// then assumes that the consumer stopped at the stale offset. Once the log start has passed that offset, the loss time is
	// now and the backlog includes the deleted offsets.
	StaleAge model.Maybe[model.Millis]
	// Incomplete is set if an input is missing or older than this poll. Such a forecast must not be used to end an alert.
	Incomplete bool
	// WasNearLoss is set if the last complete forecast, which may be this one, was near a loss.
	WasNearLoss bool
}

// Lag returns Backlog.Offsets, unless the group's offsets have expired. Kafka then shows no lag either.
func (f *Pair) Lag() model.Maybe[model.Offset] {
	return only(f.Backlog.Offsets, !f.Position.HasExpired())
}

// ExpiredUnread returns Backlog.Offsets if the group's offsets have expired.
func (f *Pair) ExpiredUnread() model.Maybe[model.Offset] {
	return only(f.Backlog.Offsets, f.Position.HasExpired())
}

// Stopped returns the time IfStopped.At, unless the group's offsets have expired. Such a group has a risk of its own kind.
func (f *Pair) Stopped() model.Maybe[model.Instant] {
	return only(f.IfStopped.At, !f.Position.HasExpired())
}

// only returns the value if it applies, and otherwise an unknown one.
func only[T any](value model.Maybe[T], applies bool) (unknown model.Maybe[T]) {
	if applies {
		return value
	}
	return unknown
}
