package predictor

import "kafka-retention-exporter/model"

// Forecast describes one pair at one instant. A time of model.Forever means that no loss is
// forecast or that retention is unlimited.
type Forecast struct {
	Key   model.PairKey
	State model.Maybe[State]
	// Status is the kind of pair; Assess gives its urgency. Unconsumed is set unless Status.Expected().
	Status     Status
	Unconsumed Unconsumed
	// Reason says why Loss is unknown. Exactly one of the two is known.
	Reason model.Maybe[Reason]
	// MinUrgency is the least that Assess returns, or 0. It keeps the last known urgency while inputs are missing.
	MinUrgency Urgency
	// Incomplete is set if an input is missing or older than this poll. Such a forecast does not show that a risk is over.
	Incomplete bool
	// SeenReading is set if the exporter has seen the group read this topic, also before a restart.
	SeenReading bool
	// OpenTransaction is set if the group is stalled at the last stable offset.
	OpenTransaction bool
	// ProgressAt is when the group last advanced or had nothing to read. If Unmoved is set, it has done neither since
	// it was first seen, at that time. It is unknown while the group keeps up.
	ProgressAt model.Maybe[model.Instant]
	Unmoved    bool
	// Backdated is set with Unmoved if ProgressAt is earlier, because the source of an external offset has a time.
	Backdated bool
	// Basis is not zero where the forecast uses less than the full model.
	Basis Basis

	Position  model.Maybe[model.Offset]  // the committed offset
	Lag       model.Maybe[model.Offset]  // unread offsets still in the log
	NextStamp model.Maybe[model.Instant] // largest timestamp up to and including the next unread record
	// FirstUnread is the position of a required group: the first offset that it has yet to read, which may be below the
	// log start. If it never committed here, Lag, Used, Floor and Stopped count from it. It is unknown for other groups.
	FirstUnread model.Maybe[model.Offset]
	// FailoverExposed counts the unread offsets that would be lost if the in-sync replica with the
	// highest log start became leader.
	FailoverExposed model.Maybe[model.Offset]
	Used            model.Maybe[float64] // share of retention used, 0 with nothing unread

	Loss     model.Maybe[model.Instant] // best estimate at the current consumption rate
	Earliest model.Maybe[model.Instant] // lower edge of the 90 % prediction interval
	Latest   model.Maybe[model.Instant] // upper edge
	Stopped  model.Maybe[model.Instant] // best estimate if the group stopped now
	Floor    model.Maybe[model.Instant] // lower bound, with the clock tolerance subtracted
	// LossIfSurgeLasts is the loss time if producers keep their present rate. It is unknown unless retention.bytes
	// applies, that rate is faster than the history predicts, and it overtakes the group.
	LossIfSurgeLasts model.Maybe[model.Instant]
	// Closest is the least time to spare for a lagging group with no loss forecast: the minimum time
	// from leaving a segment to its deadline. For a group that keeps up it is the time from now to
	// Stopped, and for a batch job from its next run.
	Closest model.Maybe[model.Millis]
	Rule    model.Maybe[Rule] // the limit that deletes the next unread offset; unknown if none does

	// ExpiredUnread counts the offsets in the log after an expired committed offset. A reset to
	// latest skips them.
	ExpiredUnread model.Maybe[model.Offset]
	// ExpiredOffset is that committed offset, or the log start if that is higher. It is known if ExpiredUnread is.
	ExpiredOffset model.Maybe[model.Offset]
	// ExpiredDeadline is when retention deletes the first of the ExpiredUnread offsets: model.Forever if there are
	// none or it never does.
	ExpiredDeadline model.Maybe[model.Instant]
	// OffsetExpires is the earliest time at which the coordinator may expire the committed offset: model.Forever
	// while it cannot. If ExpiredUnread is known, it is when the offset was last seen.
	OffsetExpires model.Maybe[model.Instant]
	// OffsetRenewed is set if the offset, or another on the topic, has outlasted its earliest expiry, so the group
	// commits it unchanged. OffsetExpires is then a later estimate, or unknown although no input is missing.
	OffsetRenewed bool
	// TombstonesExpire is when compaction may remove a tombstone that the group has not read. It is unknown
	// unless the topic is compacted, the group was seen reading, and it does not keep up.
	TombstonesExpire model.Maybe[model.Instant]

	// Unsubscribed is set if the group has members and none subscribes to the topic. Unlike
	// StatusLeft, it ends when the group has no members.
	Unsubscribed bool

	// StaleAge is the age of an external source's offsets, if they are stale. The forecast then assumes
	// that the consumer stopped there. Once the log start has passed them, Loss is now and Lag includes
	// the deleted offsets.
	StaleAge model.Maybe[model.Millis]

	// LostOffsets counts the offsets deleted unread. A state file carries it across restarts.
	LostOffsets int64
	// SkippedOffsets counts what was still in the log when the group jumped over it after a loss.
	SkippedOffsets int64
	LastLost       model.Maybe[model.Instant] // when the last loss was counted

	// PositionAt is when the committed offset was read. InputsAt is the oldest read among the log
	// start, the log end and, unless it is external, that offset. Callers use them to detect stale forecasts.
	PositionAt model.Maybe[model.Instant]
	InputsAt   model.Maybe[model.Instant]
	Inputs     Inputs
}

// Inputs holds what a forecast was computed from, for the JSON API and the status page.
type Inputs struct {
	LogStart       model.Maybe[model.Offset]
	End            model.Maybe[model.Offset]
	Size           model.Maybe[model.Bytes]
	BytesUnread    model.Maybe[model.Bytes]
	RetentionMs    model.Maybe[model.Millis] // unknown if the limit does not apply
	RetentionBytes model.Maybe[model.Bytes]  // likewise
	// Lifetime is how long a record is kept: retention.ms, or the time to append retention.bytes if
	// that is shorter.
	Lifetime model.Maybe[model.Millis]
	// UsualLifetime is Lifetime without the surges of the last day. It is unknown unless that is longer.
	UsualLifetime model.Maybe[model.Millis]
	CheckInterval model.Maybe[model.Millis]
	// DeleteRetention is delete.retention.ms; unknown unless the topic is compacted.
	DeleteRetention model.Maybe[model.Millis]
	Pace            model.Maybe[float64] // offsets consumed per second
	ProduceRate     model.Maybe[float64] // offsets appended per second
	// RecentRead and RecentWritten are the offsets consumed and appended per second over the same recent period. Where
	// they are known, they describe the group better than Pace and ProduceRate, as for one that pauses.
	RecentRead, RecentWritten model.Maybe[float64]
	RunPeriod                 model.Maybe[model.Millis] // from one run of a batch job to the next
	ByteRate                  model.Maybe[float64]      // bytes appended per second
	SegmentBase               model.Maybe[model.Offset] // estimated base of the next unread offset's segment
	SegmentEnd                model.Maybe[model.Offset] // estimated base of the following segment
	GroupState                string
	GroupKind                 model.GroupKind
	Leader                    model.Maybe[model.BrokerID]
}

// Outlook is what the broker is expected to do to a partition next.
type Outlook struct {
	// NextDeletion is the next retention check expected to delete a segment, and NextBytes how much
	// it deletes. If nothing can be deleted, they are model.Forever and unknown.
	NextDeletion model.Maybe[model.Instant]
	NextBytes    model.Maybe[model.Bytes]
	// Overdue is the latest time by which the oldest segment should have been deleted. It is known
	// only once several retention checks have kept the segment.
	Overdue model.Maybe[model.Instant]
	// FailoverLogStart is the highest log start among the in-sync replicas, including the leader. It
	// is unknown if a follower's could not be read.
	FailoverLogStart model.Maybe[model.Offset]
	// Newest is an upper bound on the log's timestamps. Blocker is the first record whose timestamp
	// is so far in the future that it blocks retention.ms. Behind is the base of the segment after
	// Blocker's, which can only be deleted whole; it is unknown if Blocker is in the active segment.
	Newest  model.Maybe[model.Instant]
	Blocker model.Maybe[model.Stamped]
	Behind  model.Maybe[model.Offset]
	// Rose is when the high watermark was last seen to rise; unknown if never.
	Rose     model.Maybe[model.Instant]
	Active   model.Maybe[model.Bytes]  // in the active segment
	ByteRate model.Maybe[float64]      // bytes appended per second
	Lifetime model.Maybe[model.Millis] // as in Inputs
	// Surge is unknown unless one is going on.
	Surge model.Maybe[Surge]
	Basis Basis // of the forecasts on this partition
}

// GroupOutlook is the forecast for a group as a whole.
type GroupOutlook struct {
	// OffsetsExpire is the earliest time at which a committed offset of the group may expire. It is
	// model.Forever while none can, and unknown if the start of the retention period was not
	// observed.
	OffsetsExpire model.Maybe[model.Instant]
	// OffsetsRetention is the shortest offsets.retention.minutes of the brokers.
	OffsetsRetention model.Millis
}
