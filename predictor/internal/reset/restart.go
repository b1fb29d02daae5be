package reset

import "kafka-retention-exporter/model"

// Restart describes the first commit of a group that may have lost its committed offset, so that auto.offset.reset
// chose where it resumed.
type Restart struct {
	Start     model.Offset // Start is the log start offset.
	Unread    model.Offset // Unread is the first unread offset that is still in the log.
	End       model.Offset // End is the log end offset just before the group returned.
	Committed model.Offset // Committed is the offset of the new commit.
	// HadEpoch is true if the expired commit had a leader epoch, and HasEpoch if the new commit has one. A consumer
	// that sends epochs has none to send until it has read a record.
	HadEpoch, HasEpoch bool
	NoMarker           bool         // The first unread offset is known to be a record, not a transaction marker.
	Running            model.Millis // Running is the longest time for which the group may have been reading.
	Unseen             model.Millis // Unseen is the time since the previous poll.

	rate rate
}

// AddStep adds an advance of the committed offset from before that offset expired. Add the oldest advance first.
func (r *Restart) AddStep(s Step) { r.rate.add(s) }

// AtEnd reports whether the group had a backlog, and its new commit is near or beyond the end of that backlog.
func (r *Restart) AtEnd() bool {
	backlog := r.End - r.Unread
	mayBeMarker := backlog == 1 && !r.NoMarker // A single unread offset may be a transaction marker, not a record.
	if backlog <= 0 || mayBeMarker {
		return false
	}
	return r.Committed >= r.End-backlog/nearEndDivisor
}

// MaybeRead reports whether a group that is now at the end of its backlog may have read that backlog, rather than
// have skipped it.
func (r *Restart) MaybeRead() bool {
	if r.HadEpoch && !r.HasEpoch {
		return false // The consumer sends epochs, so a commit without one shows that it has read no record.
	}
	if r.Committed-r.Start <= maxPollRecords {
		return true // A single poll of the consumer can have returned all of these records.
	}
	passed := r.Committed - r.Unread
	readOldRecord := r.HasEpoch && r.Committed <= r.End
	hadTimeUnseen := r.Unseen > MaxCommitInterval
	if readOldRecord || hadTimeUnseen { // The group's earlier rate is no guide, so the highest plausible rate applies.
		return passed <= maxReadPerMs*model.Offset(r.Running)
	}
	return float64(passed) <= inferredJumpFactor*float64(r.rate.offsetsReadIn(r.Running))
}
