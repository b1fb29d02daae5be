package predictor

import "kafka-retention-exporter/model"

// LossAccount says what has become of the offsets of one loss. Gone, Readable and ReadAgain follow each other in that order.
type LossAccount struct {
	// Gone are the offsets to backfill. The range may be too wide, but never too narrow.
	Gone OffsetRange
	// FromTime and ToTime enclose the timestamps of Gone. Each is 0 if it is unknown.
	FromTime, ToTime model.Instant
	// Growing is set while a further deletion can add to Gone.
	Growing bool
	// Readable are the skipped offsets that are still in the log, and to which the consumer is not known to have gone back.
	Readable OffsetRange
	// ReadAgain are the skipped offsets to which the consumer has gone back.
	ReadAgain OffsetRange
	// InDoubt are those of Gone and Readable that the consumer may have read after all. Doubt gives the reason.
	InDoubt OffsetRange
	Doubt   LossDoubt
	// Skip says what Readable means for alerts, rewinds and rollbacks.
	Skip Skip
}

// LossDoubt is why Kafka cannot show whether a consumer has read some offsets. Its values appear in the JSON field "doubt".
type LossDoubt string

// These are the values of a LossDoubt.
const (
	NoLossDoubt         LossDoubt = ""
	DoubtTopicDeleted   LossDoubt = "topic_deleted"   // The group kept up until its topic was deleted.
	DoubtUnwatched      LossDoubt = "unwatched"       // The group may have caught up while no exporter watched it.
	DoubtReadOrSkipped  LossDoubt = "read_or_skipped" // Only the consumer's auto.offset.reset shows which.
	DoubtResetUnproven  LossDoubt = "reset_unproven"  // The consumer may have ignored a tool's reset to the log start.
	DoubtRewindPending  LossDoubt = "rewind_pending"  // The consumer has not committed since a tool's rewind.
	DoubtRewindUnproven LossDoubt = "rewind_unproven" // The consumer may have ignored a tool's rewind.
	DoubtRewindUnknown  LossDoubt = "rewind_unknown"  // An older state file does not say how far a rewind went.
)

// Account returns what has become of the offsets of a record in a Report.
func (r *LossRecord) Account() LossAccount {
	a := LossAccount{Gone: r.Deleted, FromTime: r.FromTime, ToTime: r.ToTime, Growing: r.AtGap, ReadAgain: r.Rewind.ReadAgain, Skip: r.Skip()}
	a.Doubt, a.InDoubt = r.doubt()
	if a.InDoubt.Len() == 0 {
		a.Doubt, a.InDoubt = NoLossDoubt, OffsetRange{}
	}
	goneTo, goneToTime := r.unreadTo(), r.UnreadToTime
	if r.Readable.Len() > 0 && r.Readable.From < goneTo {
		a.Readable = OffsetRange{r.Readable.From, min(r.Readable.To, goneTo)}
		a.Growing = true
		goneTo, goneToTime = r.Readable.From, r.ReadableFromTime
	}
	if goneTo > r.Skipped.From {
		a.Gone = OffsetRange{min(r.Deleted.From, r.Skipped.From), max(r.Deleted.To, goneTo)}
		a.ToTime = goneToTime
	}
	if r.Presumed > 0 {
		a.Gone.From -= r.Presumed
		a.FromTime = 0 // The recorded timestamp is that of a later offset.
	}
	return a
}

// jumpEnd returns the offset up to which the group can have skipped records, or 0 if it has skipped none.
func (r *LossRecord) jumpEnd() model.Offset { return max(r.Skipped.To, r.JumpedTo) }

// unreadTo returns the end of the skipped offsets to which the consumer is not known to have gone back.
func (r *LossRecord) unreadTo() model.Offset {
	if r.Rewind.ReadAgain.Len() > 0 {
		return r.Rewind.ReadAgain.From
	}
	return r.jumpEnd()
}

// doubt returns the offsets that the group may have read after all, with the latest reason.
func (r *LossRecord) doubt() (LossDoubt, OffsetRange) {
	skipped := OffsetRange{r.Skipped.From, r.unreadTo()}
	offsets := skipped
	switch {
	case r.Uncertain():
		offsets = OffsetRange{r.Deleted.From, max(r.Deleted.To, skipped.To)}
	case !r.MaybeRead:
		offsets.From = max(skipped.From, r.Rewind.MovedTo)
	}
	switch {
	case r.Rewound && r.JumpedTo == 0:
		return DoubtRewindUnknown, skipped
	case r.Rewind.PendingSince != 0:
		return DoubtRewindPending, offsets
	case r.DoubtedAt != 0 && r.Rewound:
		return DoubtRewindUnproven, offsets
	case r.DoubtedAt != 0:
		return DoubtResetUnproven, offsets
	case r.Unwatched:
		return DoubtUnwatched, offsets
	case r.MaybeRead:
		return DoubtReadOrSkipped, offsets
	case r.Uncertain():
		return DoubtTopicDeleted, offsets
	}
	return NoLossDoubt, OffsetRange{}
}
