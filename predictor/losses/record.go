package losses

import "kafka-retention-exporter/model"

// MaxRecords is the number of loss records above which the closed ones of each pair are merged.
const MaxRecords = 2000

// OffsetRange is the half-open range of offsets [From, To).
type OffsetRange struct {
	From model.Offset `json:"f"`
	To   model.Offset `json:"t"`
}

// Len is the number of offsets in the range.
func (r OffsetRange) Len() int64 { return int64(max(0, r.To-r.From)) }

// Record is one gap in what a group read from a partition. It grows with each deletion for as
// long as the group stays below the log start. The JSON tags are those of the state file.
type Record struct {
	// ID rises with each new record, also across restarts with a state file.
	ID        int64         `json:"n"`
	Group     string        `json:"g"`
	Topic     string        `json:"t"`
	Partition int32         `json:"p"`
	TopicID   model.TopicID `json:"i,omitzero"`
	// External is true if the offsets are stored outside Kafka, where Kafka's tools cannot reset them.
	External bool `json:"x,omitempty"`
	// At is when the loss was detected, and Updated is when the loss last grew.
	At      model.Instant `json:"a"`
	Updated model.Instant `json:"u"`
	// Inferred is true if the loss was deduced, for example from a jump of the committed offset, and no poll saw that
	// offset below the log start.
	Inferred bool `json:"e,omitempty"`
	// Deleted is the range of offsets that were deleted before the group committed past them. It begins at the last
	// committed offset, so it covers every record that the group may have missed.
	Deleted OffsetRange `json:"d"`
	// Presumed is how many offsets just before Deleted were taken for transaction markers, but may have been records.
	// Only the state files of older releases have it.
	Presumed model.Offset `json:"pm,omitempty"`
	// Lost counts the offsets in Deleted, except for offsets that the group probably read without committing.
	Lost int64 `json:"l"`
	// Uncounted is how many of Lost were deleted after the group's offset had expired. They join a forecast's Losses.Lost only
	// if the group returns.
	Uncounted int64 `json:"uc,omitempty"`
	// FromTime and ToTime bracket the timestamps of the deleted records. FromTime is no later than the timestamp at
	// offset Deleted.From, and ToTime no earlier than the one at offset Deleted.To. Each is 0 if it is unknown.
	FromTime model.Instant `json:"df,omitempty"`
	ToTime   model.Instant `json:"dt,omitempty"`
	// Skipped is the range of offsets that were still in the log when the group jumped over them.
	Skipped OffsetRange `json:"s,omitzero"`
	// MaybeRead is true if the group may have read the Skipped range rather than jumped over it.
	// A forecast's Losses.Skipped does not count such a range.
	MaybeRead bool `json:"mr,omitempty"`
	// Unwatched is true if the group moved on while no exporter watched it. It may then have read both ranges, so Lost is 0.
	Unwatched bool `json:"uw,omitempty"`
	// AfterGap is true if no poll watched the group for a while before the commit that showed the loss. It may have gone on
	// long before, so Lost and Skipped are only upper bounds.
	AfterGap bool `json:"ag,omitempty"`
	// AutoReset is true if polls saw the group's offset expired or below the log start, and a consumer then committed at
	// the log end. Its auto.offset.reset has decided whether it skipped or read the Skipped range.
	AutoReset bool `json:"ar,omitempty"`
	// Unsuspected is true if nothing but AutoReset points to a skip, as when the backlog was small enough to have been
	// read. MaybeRead is then true too.
	Unsuspected bool `json:"us,omitempty"`
	// StartUnseen is true, together with Unsuspected, if no poll shows that the consumer started without an offset. It may have
	// been running all the time. The range never pages, and AutoReset is true only if the commit shows that nothing was read,
	// or the consumer had no offset.
	StartUnseen bool `json:"su,omitempty"`
	// AddedAt is set, together with StartUnseen, if a running consumer has found an added partition, and has then committed at
	// its end. It is about when the partition was created.
	AddedAt model.Instant `json:"aa,omitempty"`
	// MayBeMarkers is true if the few deleted offsets may have been transaction markers or aborted records. Lost is then 0.
	MayBeMarkers bool `json:"mm,omitempty"`
	// TopicDeleted is true if the offsets were deleted together with their topic. Lost is then 0 if the group has
	// probably read them all.
	TopicDeleted bool `json:"td,omitempty"`
	// NeverCommitted is true if the group had never committed on the partition. It may have read the offsets, or may not need them,
	// so Lost is 0.
	NeverCommitted bool `json:"nc,omitempty"`
	// HandedOver is true if the group was keeping up when another generated ID took over, so that it need not read.
	HandedOver bool `json:"ho,omitempty"`
	// Early is true if some of the offsets were not due under the topic's retention, as after DeleteRecords.
	Early bool `json:"ea,omitempty"`
	// Expired is true if the group's committed offset had expired.
	Expired bool `json:"ex,omitempty"`
	// BeyondEnd is true if the group's offset was beyond the log end. Overshot is true as well if the offset was moved there from
	// within the log, and false if it was the group's first, as after a migration.
	BeyondEnd bool `json:"be,omitempty"`
	Overshot  bool `json:"os,omitempty"`
	// Rewound is true once the group has moved its committed offset back far enough to read offsets that it had skipped.
	Rewound bool `json:"rw,omitempty"`
	// JumpedTo is the first commit after the jump. Skipped.To is only an estimate, but no skip reaches beyond JumpedTo.
	// Without Skipped, the offsets from Deleted up to it are only in doubt. It is 0 in older state files.
	JumpedTo model.Offset   `json:"j,omitempty"`
	Rewind   RewindProgress `json:"rp,omitzero"`
	// DoubtedAt is when a group that never joined committed beyond Skipped, straight after a tool's reset or rewind. Its
	// consumer may have ignored the tool. It is also when a group was found reading after a rewind that may have fallen short.
	// It is 0 if there is no such doubt.
	DoubtedAt model.Instant `json:"da,omitempty"`
	// UnreadToTime is no earlier than the timestamps of the skipped records that were not read again, or 0 if unknown.
	UnreadToTime model.Instant `json:"ut,omitempty"`
	// ClosedAt is since when the loss can neither grow nor be read. It is 0 while the record is open.
	ClosedAt model.Instant `json:"cl,omitempty"`
	// Merged is set if Deleted also spans earlier losses of the pair. Its value never changes.
	Merged *Merged `json:"mg,omitempty"`

	// Readable is the part of the jump, up to JumpedTo, that is still in the log. ReadableUntil is when retention is expected to
	// delete the first offset of Readable. These and the following fields are set only in a Report.
	Readable      OffsetRange                `json:"-"`
	ReadableUntil model.Maybe[model.Instant] `json:"-"`
	// ReadableByAge is when that offset is as old as retention.ms, or its floor if that is later. It is unknown if the offset's
	// segment is known and closed.
	ReadableByAge model.Maybe[model.Instant] `json:"-"`
	// LastingFrom is the first offset of Readable that has at least threshold.TimeToRewind left, or else Readable.To.
	LastingFrom model.Offset `json:"-"`
	// ReadableFromTime is no earlier than the timestamp at the first offset of Readable, or 0 if unknown.
	ReadableFromTime model.Instant `json:"-"`
	// AtGap is true while the group is not known to have read past Deleted, so that the loss can grow.
	AtGap bool `json:"-"`
	// Unfollowed is true if the deletions after an expiry ceased to be recorded before the group returned.
	Unfollowed bool `json:"-"`
	// RecentDoubt is true for a day from DoubtedAt, while some of the offsets in doubt are still in the log.
	RecentDoubt bool `json:"-"`
	// ReadByOverride is true if the group has read the Skipped range, given that its auto.offset.reset is earliest as the
	// operator says. The range is then only listed.
	ReadByOverride bool `json:"-"`
}

// Key names the record's group and partition.
func (r *Record) Key() model.PairKey {
	return model.PairKey{Group: r.Group, Topic: r.Topic, Partition: r.Partition}
}

// Uncertain reports whether the group may have lost nothing, because it probably read the deleted offsets just before
// their topic was deleted, or may have read them without a commit or while no exporter watched it, or because they may have been markers.
func (r *Record) Uncertain() bool {
	return (r.TopicDeleted || r.Unwatched || r.NeverCommitted || r.MayBeMarkers) && r.Lost == 0
}

// IsExplainedByEarliest reports whether a consumer that joins its group with auto.offset.reset=earliest has surely read the jump.
// That setting does not explain a counted skip, an offset from another cluster, or deleted offsets that it may have missed.
func (r *Record) IsExplainedByEarliest() bool {
	deletedInDoubt := r.Uncertain() && r.Deleted.Len() > 0
	isOnlyInDoubt := r.Skipped.Len() == 0 && r.JumpedTo > 0
	return (r.MaybeRead && !r.BeyondEnd || isOnlyInDoubt) && !deletedInDoubt && !r.External
}

// OnlyListed reports whether the record moves no counter and raises no alert: it has only offsets that are in doubt without
// a sign of a skip, or that were deleted after the expiry of a group that has not returned.
func (r *Record) OnlyListed() bool {
	return r.Lost == r.Uncounted && !r.HasSignOfSkip() && (r.Uncounted > 0 || r.JumpedTo > 0 || r.NeverCommitted || r.MayBeMarkers)
}

// HasSignOfSkip reports whether the record has a Skipped range that an alert or a warning in the log can be about.
func (r *Record) HasSignOfSkip() bool {
	mayHaveRunAllTheTime := r.StartUnseen && !r.AutoReset
	return r.Skipped.Len() > 0 && !r.ReadByOverride && !mayHaveRunAllTheTime
}
