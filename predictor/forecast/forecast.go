package forecast

import "kafka-retention-exporter/model"

// Forecast describes one pair, which is one group on one partition, at one instant. A time of model.Forever means that
// no loss is forecast or that retention is unlimited. The small fields stand together to avoid padding.
type Forecast struct {
	Key   model.PairKey
	State model.Maybe[State]
	// Reason says why the time of the first loss (Loss) could not be forecast. Exactly one of Reason and Loss is known.
	Reason model.Maybe[Reason]
	// Rule is the retention limit that deletes the next unread offset. It is unknown if no limit does.
	Rule model.Maybe[Rule]
	// WasNearLoss is set if the last complete forecast, which may be this one, was near a loss. Missing uses it.
	WasNearLoss bool
	// Incomplete is set if an input is missing or older than this poll. Such a forecast must not be used to end an alert.
	Incomplete bool
	// Basis lists the ways in which missing inputs simplify the forecast. It is 0 for the full model.
	Basis Basis
	// SeenReading is set if the exporter has seen the group read this topic, even if that was before a restart.
	SeenReading bool
	// LooksUnused is set if nothing shows that the committed offset was in use lately. The group has shown no member or
	// commit, is not known to have read a recent record, and has no offset that the protect command has saved.
	LooksUnused bool
	// ExpiryUndated is set if the group has stopped, and neither polls nor the last record that it read show when its offset
	// expires. That may happen at any time.
	ExpiryUndated bool
	// OffsetRenewed is set if one of the group's offsets on the topic still exists after it should have expired. That
	// shows that the group keeps committing unchanged offsets, which postpones their expiry. OffsetExpires then allows
	// for those commits, or is unknown if their time cannot be estimated.
	OffsetRenewed bool
	// SegmentsKnown is set if the leader's segments were read from disk, or its last deletion has confirmed their estimate. That
	// counts only if the next unread record arrived after the first poll.
	SegmentsKnown bool
	// Replaying is set if a poll saw the group move back to, or begin at, records that are older than retention.ms, until
	// it has passed such records.
	Replaying bool
	// SeemsRetired is set if the group has StatusStopped only because it is required, and would else be abandoned or left.
	SeemsRetired bool
	// Status says whether the group is expected to read the partition. If it is not (see Status.Expected), Unconsumed
	// describes the offsets that the group leaves unread. It also does if HasOlderRecords.
	Status     Status
	Unconsumed Unconsumed
	// UsedFor is the time from a new group's appearance to its last member or commit. It is known only if the exporter saw
	// the group appear, and the group has joined as a consumer. It is unknown for a group that has replaced another, or has
	// returned after a deletion or an expiry.
	UsedFor model.Maybe[model.Millis]
	// DeletionLooksLikeExpiry is set for a stopped group whose offsets would count as expired if someone deleted them, and
	// for offsets that count as expired although no poll could date their expiry.
	DeletionLooksLikeExpiry bool
	// NeverJoined is set if the group only stores commits, as with assign(). Its consumer may keep its own offsets.
	NeverJoined bool
	// ResetUnproven is set if a tool may have moved such a group to the log start, and it has not advanced since.
	ResetUnproven bool
	// CommitsElsewhere is set if such a group has gone on committing on another partition of the topic, so that it runs.
	CommitsElsewhere bool
	// OpenTransaction is set if the group is stalled at the last stable offset, so that it waits for a transaction to end.
	OpenTransaction bool
	// Unsubscribed is set if the group has members and none subscribes to the topic. It is false for a group without
	// members, whereas StatusLeft persists in that case.
	Unsubscribed bool
	// Unmoved is set if the group has neither advanced nor caught up since the exporter first saw it. ProgressAt is then
	// the time when the group was first seen, unless Backdated is set.
	Unmoved bool
	// Backdated is set, together with Unmoved, if ProgressAt is earlier than the exporter's first sight of the group.
	// That happens for offsets stored outside Kafka, if the store records when they were last written.
	Backdated bool
	// ProgressAt is when the group last advanced or had nothing to read. It is unknown while the group keeps up.
	ProgressAt model.Maybe[model.Instant]
	// RunDueBy is when the next run of a batch job with unread records is overdue.
	RunDueBy model.Maybe[model.Instant]

	Committed model.Maybe[model.Offset] // Committed is the committed offset.
	Lag       model.Maybe[model.Offset] // Lag counts the unread offsets that are still in the log.
	// NextTimestamp is the largest record timestamp in the log up to and including the next unread record.
	NextTimestamp model.Maybe[model.Instant]
	// Waited is a lower bound on how long the oldest unread record has been in the log, whatever its timestamp says. It is
	// known only for groups that Predictor.LimitWaits gives a limit, and after an expiry.
	Waited model.Maybe[model.Millis]
	// Age estimates how long the oldest unread record has been in the log, and is 0 if there is none. A record that arrived
	// while the exporter did not poll is dated by timestamps.
	Age model.Maybe[model.Millis]
	// AgeMargin bounds the error of Age. It is 0 if the error is at most two poll intervals and a twentieth of Age.
	AgeMargin model.Millis
	// FirstUnread is the first offset that the group has yet to read, and may be below the log start offset. It is known
	// only for groups that Rules.IsRequired says must read the topic, and until the first commit on a partition where polls saw
	// records arrive. If the group never committed on this partition, Lag, Used and the loss times count from FirstUnread.
	FirstUnread model.Maybe[model.Offset]
	// FailoverExposed counts the unread offsets that would be lost if the in-sync replica with the
	// highest log start became leader.
	FailoverExposed model.Maybe[model.Offset]
	// Used is the share of retention that the lag takes up: the larger of the next unread record's age over retention.ms
	// and the unread bytes over retention.bytes. It is 0 if nothing is unread.
	Used model.Maybe[float64]

	// Loss is the best estimate of when retention first deletes an unread record, at the current consumption rate.
	Loss model.Maybe[model.Instant]
	// Earliest is the lower edge of the 90 % prediction interval for the time of the first loss.
	Earliest model.Maybe[model.Instant]
	// Latest is the upper edge of the 90 % prediction interval for the time of the first loss.
	Latest model.Maybe[model.Instant]
	// Stopped is the best estimate of when retention would delete an unread record if the group stopped reading now.
	Stopped model.Maybe[model.Instant]
	// Floor is a lower bound on when retention would delete an unread record if the group stopped reading now.
	// Config.ClockTolerance is already subtracted from it, to allow for clock skew.
	Floor model.Maybe[model.Instant]
	// StoppedByAge is when the oldest unread record in the log is as old as retention.ms, or else a record that arrives now. It
	// may lie in the past. An expired offset has no Floor, so its StoppedByAge is never before that bound.
	StoppedByAge model.Maybe[model.Instant]
	// ActiveSegmentExpires is when the newest record is as old as retention.ms. It is known only if the leader's files show that the
	// oldest unread record is in the active segment, which Kafka deletes then unless the producer goes on.
	ActiveSegmentExpires model.Maybe[model.Instant]
	// DueByAge is StoppedByAge, but is known only once that record is half as old.
	DueByAge model.Maybe[model.Instant]
	// LossByAge is when a group that reads too slowly first has an unread record that is as old as retention.ms. It is known
	// only if Inputs.ConsumptionRate is, and a loss is forecast at that rate.
	LossByAge model.Maybe[model.Instant]
	// LossIfSurgeLasts is the loss time if producers keep their present rate. It is known only if retention.bytes
	// applies, the present rate is far above the usual one, and the group would lose records at that rate.
	LossIfSurgeLasts model.Maybe[model.Instant]
	// RecoveredFrom is the largest backlog from which the group has twice recovered by itself under retention.bytes.
	RecoveredFrom model.Maybe[model.Bytes]
	// Closest is the smallest margin by which the group is expected to avoid a loss. It is known only if no loss is
	// forecast. For a lagging group, it is the shortest time between finishing a segment and that segment's deletion. For
	// a group that keeps up, it is the time from now to the deletion of the next unread offset. For a batch job, it is
	// the time from the next run to that deletion.
	Closest model.Maybe[model.Millis]

	// ExpiredUnread is known if the committed offset has expired. It counts the offsets in the log that the group had not
	// read, and that it would skip with auto.offset.reset=latest.
	ExpiredUnread model.Maybe[model.Offset]
	// ExpiredOffset is the committed offset that has expired, or the log start offset if that is higher. It is known
	// whenever ExpiredUnread is known.
	ExpiredOffset model.Maybe[model.Offset]
	// ExpiredAssumed is set if the group never committed ExpiredOffset, which is where it should have begun to read.
	ExpiredAssumed bool
	// ExpiredDeadline is when retention deletes the first offset that the group had not read when its committed offset
	// expired. It is model.Forever if there is no such offset or retention never deletes it.
	ExpiredDeadline model.Maybe[model.Instant]
	// OffsetExpires is the earliest time at which the coordinator may expire the committed offset, or model.Forever
	// while the offset cannot expire. Once the offset has expired, OffsetExpires is when a poll last saw the offset. Where polls saw
	// records arrive before the group's first commit, it is that of the group's last offset on the topic.
	OffsetExpires model.Maybe[model.Instant]
	// OffsetMayExpire estimates the time from which a stopped group's offset may expire, if OffsetExpires is unknown. It
	// goes by the last record that the group has read, so unlike OffsetExpires it can be late. It may lie in the past.
	OffsetMayExpire model.Maybe[model.Instant]
	// TombstonesExpire is when compaction may remove a tombstone that the group has not read. It is known only if the
	// topic is compacted, and the group was seen reading and does not keep up.
	TombstonesExpire model.Maybe[model.Instant]

	// StaleAge is the age of offsets that are stored outside Kafka, and is known only if they are stale. The forecast
	// then assumes that the consumer stopped at the stale offset. Once the log start has passed that offset, Loss is now
	// and Lag includes the deleted offsets.
	StaleAge model.Maybe[model.Millis]

	// LostOffsets counts the offsets that were deleted unread. A state file carries the count across restarts.
	LostOffsets int64
	// SkippedOffsets counts the offsets that were still in the log when the group jumped over them after a loss.
	SkippedOffsets int64
	LastLost       model.Maybe[model.Instant] // LastLost is when the last loss was counted.

	// CommittedReadAt is when the exporter last fetched the committed offset.
	CommittedReadAt model.Maybe[model.Instant]
	// InputsAt is the oldest read time of the log start offset, the high watermark and the committed offset. Callers use
	// it to detect a stale forecast. An offset that is stored outside Kafka does not count here; see StaleAge.
	InputsAt model.Maybe[model.Instant]
	Inputs   Inputs
}

// Inputs holds the values that a forecast was computed from, for the JSON API and the status page.
type Inputs struct {
	LogStart       model.Maybe[model.Offset]
	End            model.Maybe[model.Offset]
	Size           model.Maybe[model.Bytes]
	BytesUnread    model.Maybe[model.Bytes]
	RetentionMs    model.Maybe[model.Millis] // RetentionMs is unknown if retention.ms does not apply.
	RetentionBytes model.Maybe[model.Bytes]  // RetentionBytes is unknown if retention.bytes does not apply.
	// Lifetime is how long a record is kept: retention.ms, or the time to append retention.bytes if
	// that is shorter.
	Lifetime model.Maybe[model.Millis]
	// UsualLifetime is how long retention would keep a record at the mean traffic of about a week. It is known
	// only if it is longer than Lifetime, which is how long a record is kept at present.
	UsualLifetime model.Maybe[model.Millis]
	CheckInterval model.Maybe[model.Millis]
	// DeleteRetention is delete.retention.ms. It is known only if the topic is compacted.
	DeleteRetention model.Maybe[model.Millis]
	ConsumptionRate model.Maybe[float64] // ConsumptionRate is the consumption rate, in offsets per second.
	ProduceRate     model.Maybe[float64] // ProduceRate is in offsets per second.
	// RecentRead and RecentWritten are the offsets consumed and appended per second over the same recent period. ConsumptionRate and
	// ProduceRate cover different periods, so compare these instead.
	RecentRead, RecentWritten model.Maybe[float64]
	// RunPeriod is the time from one run of a batch job to the next.
	RunPeriod model.Maybe[model.Millis]
	// ByteRate is the produce rate, in bytes per second.
	ByteRate model.Maybe[float64]
	// SegmentBase is the estimated base offset of the segment that holds the next unread offset.
	SegmentBase model.Maybe[model.Offset]
	// SegmentEnd is the estimated base offset of the segment that follows the segment at SegmentBase.
	SegmentEnd model.Maybe[model.Offset]
	GroupState string
	GroupKind  model.GroupKind
	Leader     model.Maybe[model.BrokerID]
}
