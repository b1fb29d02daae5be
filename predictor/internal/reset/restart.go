package reset

import "kafka-retention-exporter/model"

// Restart describes the first commit of a group that may have lost its committed offset, so that auto.offset.reset
// chose where it resumed.
type Restart struct {
	Start     model.Offset // Start is the log start offset.
	Unread    model.Offset // Unread is the first unread offset that is still in the log.
	End       model.Offset // End is the log end offset from just before the group resumed consuming.
	Committed model.Offset // Committed is the offset of the new commit.
	// HadEpoch is true if the group's expired commit had a leader epoch, and HasEpoch if its new commit has one. Most
	// consumers commit the epoch of the last record that they have read, and so commit none before their first record.
	HadEpoch, HasEpoch bool
	NoMarker           bool         // The first unread offset is known to be a record, not a transaction marker.
	Running            model.Millis // The group may have been consuming for up to this long before the new commit.
	Unseen             model.Millis // For this long before the new commit was seen, no poll observed the group.

	rate rate
}

// AddStep records a rise of the group's committed offset from before that offset expired, in order to estimate how fast
// the group consumes. Add the oldest step first.
func (r *Restart) AddStep(s Step) { r.rate.add(s) }

// AtEnd reports whether the group had a backlog, and its new commit is near or beyond the end of that backlog.
func (r *Restart) AtEnd() bool {
	backlog := r.End - r.Unread
	mayBeMarker := backlog == 1 && !r.NoMarker // A single unread offset may be a transaction marker, not a record.
	if backlog <= 0 || mayBeMarker {
		return false
	}
	return ReachesEnd(r.Committed, r.Unread, r.End)
}

// ReachesEnd reports whether a commit is near or beyond the end of the backlog [from, end).
func ReachesEnd(committed, from, end model.Offset) bool {
	return committed >= end-max(0, end-from)/nearEndDivisor
}

// MaybeRead reports whether a group that is now at the end of its backlog may have read that backlog, rather than
// have skipped it.
func (r *Restart) MaybeRead() bool {
	if r.HadEpoch && !r.HasEpoch {
		// The old commit had a leader epoch, so this client sends the epoch of the last record that it has read. The
		// new commit has none, so the client has read no record since it resumed.
		return false
	}
	if r.Committed-r.Start <= maxPollRecords {
		// One call of the consumer's poll() can have returned every record from the log start to the new commit.
		return true
	}
	passed := r.Committed - r.Unread
	readOldRecord := r.HasEpoch && r.Committed <= r.End
	hadTimeUnseen := r.Unseen > MaxCommitInterval
	// The group has provably read a record of its backlog, or it went unobserved for long. It may then have been far
	// faster than before, so test against the highest plausible rate instead of its earlier rate.
	if readOldRecord || hadTimeUnseen {
		return passed <= maxReadPerMs*model.Offset(r.Running)
	}
	return float64(passed) <= inferredJumpFactor*float64(r.rate.offsetsReadIn(r.Running))
}
