package reset

import "kafka-retention-exporter/model"

// Restart is the first commit of a group that may have had no offset, so that auto.offset.reset placed it.
type Restart struct {
	Start     model.Offset // the log start
	Unread    model.Offset // the first unread offset that is still in the log
	End       model.Offset // the log end just before the group returned
	Committed model.Offset
	// HadEpoch and HasEpoch are true if the expired and the new commit have a leader epoch. A consumer that sends
	// epochs has none until it has read a record.
	HadEpoch, HasEpoch bool
	NoMarker           bool         // Unread is known to be a record
	Running            model.Millis // for how long the group may have been reading
	Unseen             model.Millis // since the previous poll

	rate rate
}

// AddStep adds an advance from before the expiry, oldest first.
func (r *Restart) AddStep(s Step) { r.rate.add(s) }

// AtEnd reports whether the group had a backlog and is now beyond it. One offset may be a transaction marker.
func (r *Restart) AtEnd() bool {
	backlog := r.End - r.Unread
	hadBacklog := backlog > 1 || backlog == 1 && r.NoMarker
	return hadBacklog && r.Committed >= r.End-backlog/nearEndDivisor
}

// MaybeRead reports whether a group that is AtEnd may as well have read its backlog.
func (r *Restart) MaybeRead() bool {
	passed := r.Committed - r.Unread
	switch {
	case r.HadEpoch && !r.HasEpoch:
		return false
	case r.Committed-r.Start <= onePoll:
		return true
	case r.HasEpoch && r.Committed <= r.End, r.Unseen > MaxCommitInterval: // it has read an old record, or had time to
		return passed <= maxReadPerMs*model.Offset(r.Running)
	}
	return float64(passed) <= inferredJumpFactor*float64(r.rate.expected(r.Running))
}
