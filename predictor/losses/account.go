package losses

import "kafka-retention-exporter/model"

// Account says what has become of the offsets of one loss. Gone, Readable and ReadAgain follow each other in that order.
type Account struct {
	// Gone are the offsets to backfill. The range may be too wide, but never too narrow.
	Gone OffsetRange
	// FromTime and ToTime enclose the timestamps of Gone, in whole seconds. Each is 0 if it is unknown, or if they are not in order.
	FromTime, ToTime model.Instant
	// Certain is the first part of Gone, which is not in doubt. CertainToTime is its ToTime.
	Certain       OffsetRange
	CertainToTime model.Instant
	// Merged is set if the ranges span several losses, and so include offsets that were read. The three counts leave those out.
	Merged                                      bool
	GoneRecords, CertainRecords, InDoubtRecords int64
	// Growing is set while a further deletion can add to Gone. Unfollowed is set if it would, but is no longer recorded.
	Growing, Unfollowed bool
	// Readable are the skipped offsets that are still in the log, and to which the consumer is not known to have gone back.
	Readable OffsetRange
	// ReadAgain are the skipped offsets to which the consumer has gone back.
	ReadAgain OffsetRange
	// InDoubt are those of Gone and Readable that the consumer may have read after all. Doubt gives the reason.
	InDoubt OffsetRange
	// Skip says what Readable means for alerts, rewinds and rollbacks.
	Skip Skip
}

// Doubt returns why the consumer may have read the offsets InDoubt.
func (a Account) Doubt() Doubt {
	if a.InDoubt.Len() <= 0 {
		return NoDoubt
	}
	return a.Skip.Doubt
}

// Doubt is why Kafka cannot show whether a consumer has read some offsets. Its values appear in the JSON field "doubt".
type Doubt string

// These are the values of a Doubt.
const (
	NoDoubt             Doubt = ""
	DoubtTopicDeleted   Doubt = "topic_deleted"       // The group kept up until its topic was deleted.
	DoubtUnwatched      Doubt = "unwatched"           // The group may have caught up while no exporter watched it.
	DoubtNeverCommitted Doubt = "never_committed"     // The group had no commit on the partition, and may not have missed them.
	DoubtMarkers        Doubt = "transaction_markers" // The few offsets may have been transaction markers or aborted records.
	DoubtReadOrSkipped  Doubt = "read_or_skipped"     // Only the consumer's auto.offset.reset shows which.
	DoubtResetUnproven  Doubt = "reset_unproven"      // The consumer may have ignored a tool's reset to the log start.
	DoubtRewindPending  Doubt = "rewind_pending"      // The consumer has not committed since a tool's rewind.
	DoubtRewindUnproven Doubt = "rewind_unproven"     // The consumer may have ignored a rewind, or that fell short.
	DoubtRewindUnknown  Doubt = "rewind_unknown"      // An older state file does not say how far a rewind went.
)

// Account returns what has become of the offsets of a record in a Report.
func (r *Record) Account() Account {
	a := Account{Gone: r.Deleted, Growing: r.AtGap, Unfollowed: r.Unfollowed, ReadAgain: r.Rewind.ReadAgain, Skip: r.Skip()}
	a.FromTime, a.ToTime = r.DeletedTimes()
	deletedToTime := a.ToTime
	goneTo, goneToTime := r.UnreadTo(), r.UnreadToTime
	if a.Readable = r.UnreadInLog(); a.Readable.Len() > 0 {
		a.Growing = true
		goneTo, goneToTime = a.Readable.From, r.ReadableFromTime
	}
	if goneTo > r.JumpStart() {
		a.Gone = OffsetRange{min(r.Deleted.From, r.JumpStart()), max(r.Deleted.To, goneTo)}
		a.FromTime, a.ToTime = r.timesUpTo(goneToTime)
	}
	if r.Presumed > 0 {
		a.Gone.From -= r.Presumed
		a.FromTime = 0 // The recorded timestamp is that of a later offset.
	}

	inDoubt := OffsetRange{r.JumpStart(), r.UnreadTo()}
	if r.Uncertain() {
		inDoubt = OffsetRange{a.Gone.From, max(r.Deleted.To, inDoubt.To)}
	}
	if inDoubt.Len() > 0 {
		a.InDoubt = inDoubt
	}
	if certain := (OffsetRange{a.Gone.From, min(a.Gone.To, inDoubt.From)}); certain.Len() > 0 {
		a.Certain, a.CertainToTime = certain, deletedToTime
	}
	a.GoneRecords, a.CertainRecords, a.InDoubtRecords = a.Gone.Len(), a.Certain.Len(), a.InDoubt.Len()
	if m := r.Merged; m != nil {
		a.Merged, a.InDoubt.From = true, m.InDoubtFrom
		a.GoneRecords, a.CertainRecords, a.InDoubtRecords = m.Certain+m.InDoubt, m.Certain, m.InDoubt
	}
	return a
}

// DeletedTimes returns the times that enclose Deleted, in the form of those in an [Account].
func (r *Record) DeletedTimes() (from, to model.Instant) { return r.timesUpTo(r.ToTime) }

// timesUpTo rounds FromTime down and the end of a range up to a second, so that no output leaves a record out. It returns 0 for
// both if the range, or Deleted at its start, ends before it begins.
func (r *Record) timesUpTo(end model.Instant) (from, to model.Instant) {
	const second = 1000
	isBeforeStart := func(t model.Instant) bool { return t != 0 && t < r.FromTime }
	if isBeforeStart(r.ToTime) || isBeforeStart(end) {
		return 0, 0
	}
	return r.FromTime / second * second, end.Add(second-1) / second * second
}

// UnreadInLog returns the part of Readable to which the consumer is not known to have gone back.
func (r *Record) UnreadInLog() OffsetRange {
	if unread := (OffsetRange{r.Readable.From, min(r.Readable.To, r.UnreadTo())}); unread.Len() > 0 {
		return unread
	}
	return OffsetRange{}
}

// HasUnreadSkip reports whether some offsets that the group may have skipped are in the log, and not known to have been read.
func (r *Record) HasUnreadSkip() bool {
	return r.Skipped.Len() > 0 && !r.ReadByOverride && r.UnreadInLog().Len() > 0
}

// JumpStart returns the first offset that was still in the log when the group moved on.
func (r *Record) JumpStart() model.Offset {
	if r.Skipped.Len() > 0 {
		return r.Skipped.From
	}
	return r.Deleted.To
}

// JumpEnd returns the offset up to which the group can have skipped records, or 0 if it has skipped none.
func (r *Record) JumpEnd() model.Offset { return max(r.Skipped.To, r.JumpedTo) }

// UnreadTo returns the end of the skipped offsets to which the consumer is not known to have gone back.
func (r *Record) UnreadTo() model.Offset {
	if r.Rewind.ReadAgain.Len() > 0 {
		return r.Rewind.ReadAgain.From
	}
	return r.JumpEnd()
}
