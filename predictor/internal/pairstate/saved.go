package pairstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
	"kafka-retention-exporter/predictor/internal/expiry"
)

// Saved is what the state file keeps of a Pair.
type Saved struct {
	Group     string `json:"g"`
	Topic     string `json:"t"`
	Partition int32  `json:"p,omitempty"`
	// ID is the topic ID. To save space, Predictor.Save leaves it zero if the partition's checkpoint has the same ID.
	ID model.TopicID `json:"i,omitzero"`
	// Ago is the time from the read of the committed offset (Position) to the checkpoint.
	Ago model.Millis `json:"a"`
	// Position is the committed offset.
	Position model.Offset `json:"o"`
	// Lost counts the offsets that were deleted unread.
	Lost int64 `json:"l,omitempty"`
	// Counted is the log start offset up to which deletions have been counted in Lost, so that none is counted twice.
	Counted model.Offset `json:"c"`
	// LostAt is when the committed offset was found below the log start offset, or 0 if it is not below.
	LostAt model.Instant `json:"d,omitempty"`
	// LastLost is when a loss was last counted.
	LastLost model.Instant `json:"e,omitempty"`
	// Skipped counts the offsets that were still in the log when an offset reset made the group jump over them.
	Skipped int64 `json:"sk,omitempty"`
	// NextTimestamp is a time at or before the timestamp of the first unread record, in Unix seconds.
	NextTimestamp uint32 `json:"ts,omitempty"`
	// Purges is set if the group itself deletes the records that it has read, as Kafka Streams does on repartition
	// topics.
	Purges bool `json:"pu,omitempty"`
	// Obsolete is set if the group's latest commit went back to an offset that had long been deleted. Position then keeps
	// the offset from before that commit.
	Obsolete bool `json:"ob,omitempty"`
	// Expired is set if the coordinator no longer has the committed offset.
	Expired bool `json:"ex,omitempty"`
	// Deleted is set, together with Expired, if the committed offset was removed before it could expire.
	Deleted bool `json:"de,omitempty"`
	// NoOffset is set if Position is not a committed offset. Either the topic was re-created, or the group never
	// committed here and Position is where it should begin to read.
	NoOffset bool `json:"no,omitempty"`
	// TopicDeleted is when the partition was found deleted, or 0 while the partition exists.
	TopicDeleted model.Instant `json:"td,omitempty"`
	// SourceAt is set only for a group that stores its offsets outside Kafka. It is when those offsets were up to date.
	SourceAt  model.Instant        `json:"xa,omitempty"`
	Consumer  *checkpoint.Consumer `json:"m,omitempty"`
	Share     *SavedShare          `json:"h,omitempty"`
	Activity  Activity             `json:"y,omitzero"`
	Remainder *Remainder           `json:"z,omitempty"`
	// SeenReading says whether the group was seen reading the partition. It is nil in older state files.
	SeenReading *bool `json:"sr,omitempty"`
	// PassStart is when the group was first seen on a compacted log or was last rewound there, in Unix seconds.
	PassStart uint32 `json:"ps,omitempty"`
	// Committed and CommitSpread bound when the offset in Position was first committed: between Committed and
	// 2^CommitSpread ms later. Committed is 0 if that time is unknown.
	Committed    model.Instant `json:"ca,omitempty"`
	CommitSpread uint8         `json:"cs,omitempty"`
	// HasEpoch is set if the last commit carried a leader epoch. Most consumers send one, and Kafka's tools do not.
	HasEpoch bool `json:"le,omitempty"`
	// ReadsToEnd is set if each recent commit reached the high watermark that the exporter had read one poll earlier.
	ReadsToEnd bool `json:"re,omitempty"`
	// Assumed is set if the group must read this partition but has no committed offset on it. Position is then the offset
	// from which the group should begin to read, and NoOffset is set too.
	Assumed bool `json:"as,omitempty"`
	// Added is set if the group has not committed since the partition was added to a topic that it reads.
	Added bool `json:"ap,omitempty"`
	// Arrived is set if a poll saw records arrive, or the partition appear, and the group has never committed there. It begins
	// at the first of them, and spans those that may be an aborted transaction. NoOffset is set too, unless the group's
	// offsets have expired.
	Arrived *SavedRange `json:"av,omitempty"`
	// NoCommitOnTopic is set, with Arrived, if the group has never committed on any partition of the topic.
	NoCommitOnTopic bool `json:"nt,omitempty"`
	// OldTopicReadAt is set, with Arrived, if the topic was created again. It is when the offsets on the old one were last seen.
	OldTopicReadAt model.Instant `json:"ot,omitempty"`
	// Expires is the earliest time at which the committed offset may expire, or 0 if that time was not stored.
	Expires model.Instant `json:"xp,omitempty"`
	// Restored is when the protect command committed an offset for the group to replace one that had expired.
	Restored model.Instant `json:"rs,omitempty"`
	// LastRead is set for a group that was found stopped. It gives an estimate of the expiry, which Expires never holds.
	LastRead *expiry.LastRead `json:"lr,omitempty"`
	// Recoveries is set for a group that has had a backlog under retention.bytes.
	Recoveries *Recoveries `json:"rc,omitempty"`
	// Wait is set for a group that has a max_lag.
	Wait *Wait `json:"wt,omitempty"`
	// ResetUnproven is set if a tool may have moved the group to the log start, and the group has not advanced since.
	ResetUnproven bool `json:"ru,omitempty"`
	// Losing is set if a loss was forecast.
	Losing bool `json:"lo,omitempty"`
	// HalfUsed is set if the lag has used more of the retention than the default threshold of a warning allows.
	HalfUsed bool `json:"hu,omitempty"`
	// Cleared is set, together with Expired, if a member has removed the offset because it was out of range.
	Cleared bool `json:"cl,omitempty"`
	// Unfollowed is set, together with Expired, if later deletions are not recorded, as for a visitor.
	Unfollowed bool `json:"uf,omitempty"`
	// Replaying is as in forecast.Pace.
	Replaying bool `json:"ry,omitempty"`
	// Foreign is set if the offset has been beyond the log end since it was first seen.
	Foreign bool `json:"fo,omitempty"`
	// Overshoot is set if the group's last commit was beyond the log end. Position is then usually the offset from before it.
	Overshoot *Overshoot `json:"os,omitempty"`
	// Deletion is set if the offset was deleted while the group was losing records, and it has not committed since.
	Deletion *Deletion `json:"dl,omitempty"`
	// ReadOlder is the result of Pair.HasReadOlder.
	ReadOlder bool `json:"ro,omitempty"`
	// Wakes says how often the group has started just after a deleted marker, or 255 if it was then seen to read.
	Wakes uint8 `json:"wk,omitempty"`
	// Assigned counts the topic's partitions, from 0 on, that members had while the group committed here and lacked other offsets.
	Assigned int32 `json:"an,omitempty"`
	// LeftAt is when the group left the topic while other members ran on, or 0 if it has been without members since.
	LeftAt model.Instant `json:"la,omitempty"`
	// Leavings is set if the topic has lost its last member, and the group has not kept up there since.
	Leavings Leavings `json:"lv,omitzero"`
	// MarkerStays is set only for a group that never joins.
	MarkerStays MarkerStays `json:"ms,omitzero"`
}

// SavedShare is the part of a Saved that only share groups have. For them, Saved.Position is the offset up to
// which the group has acknowledged all records.
type SavedShare struct {
	// Start is the share-partition start offset that the coordinator returned.
	Start model.Offset `json:"s"`
	// Episode counts the offsets lost in the current loss, which began when the group fell below the log start offset.
	Episode int64 `json:"e,omitempty"`
}

// SavedRange is the half-open range of offsets [From, To).
type SavedRange struct {
	From model.Offset `json:"f"`
	To   model.Offset `json:"t"`
}

// Key returns the group and the partition.
func (s Saved) Key() model.PairKey {
	return model.PairKey{Group: s.Group, Topic: s.Topic, Partition: s.Partition}
}
