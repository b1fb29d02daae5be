package unread

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// Need says how sure it is that a group needs some records.
type Need uint8

// These are the values of a Need.
const (
	MustRead    Need = iota // The records can page, and count in an all-clear.
	MayRead                 // A guess may hold back their page, but they count in an all-clear.
	NeedNotRead             // The operator has said so, or Kafka has shown it.
)

// Reason is why a group must, may or need not read the rest of a partition.
type Reason uint8

// These are the values of a Reason. The list of those that need not read is closed, and docs/design/lowering.md has it. A
// group whose offsets were deleted, or are no longer remembered, has no forecast and so no reason.
const (
	InUse Reason = iota // The group is required, or is not known to be out of use.

	Visitor      // It is new, has no members, and was in use only briefly.
	Abandoned    // It was found below the log start, and has shown no activity since.
	Left         // Its members read only other topics.
	Replaced     // Another generated ID has taken over, and it is not known to have kept up.
	Expired      // Its offsets have expired.
	Uncommitted  // It has no commit on this partition.
	MayBeMarkers // The few unread offsets may be transaction markers or records.

	Exempt     // The overrides or its name say that it need not read.
	HandedOver // It was keeping up when another generated ID took over.
	Unassigned // It uses assign(), and does not read this partition.
	Markers    // The unread offsets are transaction markers or aborted records.
)

// Need returns what the reason means.
func (r Reason) Need() Need {
	switch {
	case r == InUse:
		return MustRead
	case r >= Exempt:
		return NeedNotRead
	}
	return MayRead
}

// Records says which records of a partition a group may still need.
type Records struct {
	Reason Reason
	// From is the first offset in the log that it may need.
	From model.Offset
	// MustFrom is the first that it must read, if Reason is InUse. It is above From only on a partition without a commit, where the
	// group may also need the older records.
	MustFrom model.Offset
}

// Group is what is known of a group on a topic, apart from its forecasts.
type Group struct {
	Requirement Requirement
	IsVisitor   bool
}

// Records returns what the group may still need of the partition of one of its forecasts.
func (g Group) Records(f *forecast.Pair) Records {
	start := f.Log.Start.Or(0)
	position := max(start, f.Position.BeforeOvershoot.Or(f.Position.Offset))
	records := Records{Reason: g.reason(f), From: position, MustFrom: position}
	if f.Position.Kind.IsAssumed() {
		records.From = start
	}
	return records
}

func (g Group) reason(f *forecast.Pair) Reason {
	isRequired := g.Requirement.Required()
	isRetired := SeemsRetired(f) && !isRequired
	hasNoCommit := f.Status == forecast.StatusNeverCommitted
	switch markers := f.Backlog.Markers; {
	case g.Requirement.Exempt():
		return Exempt
	case WasHandedOver(f) && !isRequired:
		return HandedOver
	case g.IsVisitor && !isRequired:
		return Visitor
	case isRetired && f.Unconsumed.Replaced:
		return Replaced
	case isRetired && f.Status == forecast.StatusLeft:
		return Left
	case isRetired:
		return Abandoned
	case f.Position.HasExpired():
		return Expired
	case hasNoCommit && f.Position.IsUnassigned:
		return Unassigned
	case hasNoCommit:
		return Uncommitted
	case markers == forecast.SeenMarkers, markers == forecast.LikelyMarkers && !isRequired:
		return Markers
	case markers != forecast.NoMarkers, f.Status == forecast.StatusRemainder:
		return MayBeMarkers
	}
	return InUse
}

// SeemsRetired reports whether a group has probably stopped using a partition for good. That is a guess.
func SeemsRetired(f *forecast.Pair) bool { return f.Status.Retired() }

// WasHandedOver reports whether a group was keeping up when another generated ID took over, so that it need not read.
func WasHandedOver(f *forecast.Pair) bool { return SeemsRetired(f) && f.Unconsumed.KeptUp }

// Reads reports whether the group is expected to read the partition from a committed offset, or from an expired one. It
// is false if that offset is just one below the log start (SingleOffsetGap), because the one deleted offset may have
// been a transaction marker, unless the group has stopped with a backlog.
func Reads(f *forecast.Pair) bool {
	mayHaveReadAll := f.Quality.Reason == model.Known(forecast.SingleOffsetGap) && !f.HasStoppedOutOfRange()
	return f.Status.Expected() && !mayHaveReadAll
}

// Resumption is what a group reads of a partition once someone starts all its consumers.
type Resumption struct {
	// Pair is the forecast for a group that does not count as retired.
	*forecast.Pair
	// Reason is InUse, Uncommitted or MayBeMarkers.
	Reason Reason
	// Guess is InUse, Abandoned or Left. It may change only the order and the words of a plan.
	Guess Reason
}

// Resume returns what a group reads of the partition of f once someone starts it.
func Resume(f *forecast.Pair) Resumption {
	r := Resumption{Pair: f.IfStartedAgain()}
	switch {
	case f.Status == forecast.StatusLeft, f.Status.Retired() && f.Standing.Unsubscribed:
		r.Guess = Left
	case f.Status.Retired():
		r.Guess = Abandoned
	}
	switch r.Status {
	case forecast.StatusNeverCommitted:
		r.Reason = Uncommitted
	case forecast.StatusRemainder:
		r.Reason = MayBeMarkers
	default:
		r.Reason = InUse
	}
	return r
}

// MayNeedAny reports whether a group may need any record of a topic, now or later. pairs are its forecasts there. One that has
// left the topic needs only those that it has not read.
func (q Requirement) MayNeedAny(pairs []forecast.Pair) bool {
	for i := 0; i < len(pairs) && !q.Exempt(); i++ {
		f := &pairs[i]
		if Resume(f).Guess != Left || max(f.Lag().Or(0), f.Unconsumed.Offsets.Or(0), f.ExpiredUnread().Or(0)) > 0 {
			return true
		}
	}
	return false
}

// MustReadPair reports whether a group must read the partition of f.
func (q Requirement) MustReadPair(f *forecast.Pair) bool { return q.MustRead(f.Status.Expected()) }
