package forecast

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
)

// Status says whether a group is expected to read a partition. docs/reference/verdict.md has the rules.
type Status uint8

// These are the statuses of a group on a partition. Only an active or stopped group can raise a paging alert before
// records are lost.
const (
	// StatusActive means that the group is reading, or is not known to have stopped.
	StatusActive Status = iota
	// StatusStopped means that the group is stalled or has no members. It also stands for a required group that seems
	// retired, and for a backlog without a commit.
	StatusStopped
	// StatusAbandoned means that the group was below the log start when it was first seen, or was replaced by a group
	// with a new ID, and has shown no activity since.
	StatusAbandoned
	// StatusLeft means that the group is still in use, but no longer consumes this topic.
	StatusLeft
	// StatusNeverCommitted means that the group has no committed offset on this partition, and no backlog that it must read.
	StatusNeverCommitted
	// StatusRemainder means that only a few offsets at the end of an idle log are unread. They are probably transaction
	// markers or aborted records.
	StatusRemainder
)

var statusLabels = [...]string{"active", "stopped", "abandoned", "left", "never_committed", "remainder"}

// String returns the value of the status label and JSON field.
func (s Status) String() string {
	if int(s) >= len(statusLabels) {
		return "invalid"
	}
	return statusLabels[s]
}

// Expected reports whether the group is expected to consume the pair's unread offsets. If not, Pair.Unconsumed
// describes them.
func (s Status) Expected() bool { return s == StatusActive || s == StatusStopped }

// Retired reports whether the group has probably stopped using its committed offset for good. Losses are then counted
// but raise no paging alert, and the offset may be deleted or expire without any alert.
func (s Status) Retired() bool { return s == StatusAbandoned || s == StatusLeft }

// Unconsumed describes the unread offsets on a partition that the group is not expected to read, for example because it
// has left the topic or never committed there.
type Unconsumed struct {
	Offsets model.Maybe[model.Offset] // Offsets counts the unconsumed offsets that are still in the log.
	// Deadline is when retention deletes the first unconsumed offset, or model.Forever if no record is at risk.
	Deadline model.Maybe[model.Instant]
	// Deleted is set if some unconsumed offsets are already deleted. Deadline is then the time when that was seen.
	Deleted bool
	// Replaced is set if a group with another generated ID has taken over.
	Replaced bool
	// KeptUp is set with Replaced if the group was keeping up at that time.
	KeptUp bool
	// SeenArriving is set if polls saw some of the offsets arrive while the group read the topic, and it has no commit here.
	SeenArriving bool
	// MayBeAssigned is set if a group that never joins was not seen to commit elsewhere while these offsets waited. Nothing then
	// shows whether it reads the partition.
	MayBeAssigned bool
}

// AtRisk reports whether retention is known to delete, or to have deleted, some of the unconsumed offsets.
func (u *Unconsumed) AtRisk() bool { return u.Deadline.Or(model.Forever) != model.Forever }

// NothingUnconsumed returns the value for a group that has left nothing unread.
func NothingUnconsumed() Unconsumed {
	return Unconsumed{Offsets: model.Known[model.Offset](0), Deadline: Never()}
}

// AsUnconsumed returns the offsets that the group loses if it never reads again, and when (f.Stopped) the first is
// deleted.
func (f *Pair) AsUnconsumed() Unconsumed {
	lost := f.State == model.Known(Lost)
	if lag, ok := f.Lag().Get(); ok && lag == 0 && !lost {
		return NothingUnconsumed()
	}
	return Unconsumed{Offsets: f.Lag(), Deadline: f.Stopped(), Deleted: lost}
}

// HasUncommittedBacklog reports whether the group has unread records from its position on, but has never committed on the
// partition.
func (f *Pair) HasUncommittedBacklog() bool {
	return f.Position.Kind == Assumed && f.Lag().Or(0) > 0
}

// HasOlderRecords reports whether such a group also has unread records before its position. Unconsumed then describes all
// its unread records.
func (f *Pair) HasOlderRecords() bool {
	return f.HasUncommittedBacklog() && f.Unconsumed.Offsets.Or(0) > f.Lag().Or(0)
}

// HasStopped reports whether the group leaves records on the partition unread, and does not read. That is so if it has
// StatusStopped or is stalled, or if its first commit is overdue. It is false once its offsets have expired.
func (f *Pair) HasStopped(now model.Instant) bool {
	isKnownToStand := f.Status == StatusStopped || f.State == model.Known(Stalled)
	return f.Lag().Or(0) > 0 && (isKnownToStand || f.CommitIsOverdue(now))
}

// CommitIsOverdue reports whether the committed offset has not advanced for threshold.FirstCommitWait since the exporter first
// saw it. The group may not count as stalled yet, because nothing shows how often it commits.
func (f *Pair) CommitIsOverdue(now model.Instant) bool {
	waited := now.Sub(f.Pace.ProgressAt.Or(now))
	return f.Pace.Unmoved && f.State != model.Known(Progressing) && waited.Duration() >= threshold.FirstCommitWait
}

// IsOutOfRange reports whether a consumer that starts would apply auto.offset.reset, because its committed offset is below
// the log start. That is so even if the deleted offsets were only transaction markers.
func (f *Pair) IsOutOfRange() bool {
	if f.State == model.Known(Lost) {
		return true
	}
	committed, known := f.Position.Committed().Get()
	// Unreadable means that the offset was last fetched before the deletion.
	isCurrent := known && f.Lag().IsKnown() && f.Quality.Reason != model.Known(Unreadable)
	hasOwnOffsets := f.Standing.GroupKind == model.KindShare || f.Standing.GroupKind == model.KindExternal
	return isCurrent && !hasOwnOffsets && committed < f.Log.Start.Or(0)
}

// HasStoppedOutOfRange reports whether a stopped group has a backlog, which auto.offset.reset may skip when it starts.
func (f *Pair) HasStoppedOutOfRange() bool {
	return f.Status == StatusStopped && f.Lag().Or(0) > 0 && f.IsOutOfRange()
}
