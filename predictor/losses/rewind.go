package losses

import (
	"cmp"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
)

// RewindProgress is how far a group has gone back to the offsets that it skipped. The JSON tags are those of the state file.
//
// A member of a group starts from its committed offset, so a move back is proof enough. A consumer that never joins may take
// its offsets from a checkpoint of its own. Its rewind is pending until the next commit, which either lies within the
// skipped range and proves the rewind, or lies beyond it and sets Record.DoubtedAt.
type RewindProgress struct {
	// ReadAgain are the skipped offsets to which the consumer has provably gone back.
	ReadAgain OffsetRange `json:"r,omitzero"`
	// MovedTo is the target of a rewind that is not proven.
	MovedTo model.Offset `json:"m,omitempty"`
	// PendingSince is when that rewind was first seen. It is 0 once the group has committed again.
	PendingSince model.Instant `json:"p,omitempty"`
	// FellShort is set if the group was seen standing at the target of its last rewind, with skipped records before that.
	FellShort bool `json:"s,omitempty"`
}

// Target returns where the group was first seen after its last rewind.
func (w RewindProgress) Target() model.Offset { return cmp.Or(w.MovedTo, w.ReadAgain.From) }

// ChangedLately reports whether the loss has grown, or an unproven rewind was seen, within the last day.
func (r *Record) ChangedLately(now model.Instant) bool {
	return IsUnresolved(max(r.Updated, r.DoubtedAt, r.Rewind.PendingSince), now)
}

// IsUnresolved reports whether an event is less than threshold.UnresolvedLoss ago.
func IsUnresolved(event, now model.Instant) bool {
	return now.Sub(event).Duration() < threshold.UnresolvedLoss
}
