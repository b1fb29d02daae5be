package losses

// SkipState says what is known of the offsets that a group has jumped over and that are still in the log.
type SkipState uint8

// These are the values of a SkipState. skipRules says what each means for the operator.
const (
	SkipClosed        SkipState = iota // No such offset is left, or the group has gone back to them.
	SkipListed                         // They are in doubt, but nothing points to a skip, or the day of a doubt has passed.
	SkipCounted                        // The group was too slow to have read them.
	SkipUncertain                      // The jump looks like a skip, but the group may have been fast enough.
	SkipPossible                       // Only a commit at the log end points to a skip.
	SkipStartUnseen                    // As SkipPossible, but no poll shows that the consumer started without an offset.
	SkipUnwatched                      // The group may have read them while no exporter watched it.
	SkipResetInDoubt                   // The consumer may have ignored a tool's reset. This state lasts for a day.
	SkipRewindPending                  // A tool has rewound the group, and its consumer has yet to commit.
	SkipRewindInDoubt                  // No commit shows that the consumer read them again. This state lasts for a day.
	SkipRewoundShort                   // The group was seen standing at the target of a rewind that left some of them out.
)

// skipCondition says for which groups a column of skipRules applies.
type skipCondition uint8

const (
	forNone      skipCondition = iota
	ifRequired                 // The operator has said that the group must read the topic.
	ifOutOfRange               // Polls saw the group without a valid offset before its jump.
	forAll
)

// skipRules says what each state means. docs/design/decisions.md shows the states that alert.
var skipRules = [...]struct {
	// warns says whether the warning begins by itself. If it does not, it begins with a page for the skip.
	warns skipCondition
	// rewind is set if the messages offer a rewind.
	rewind bool
	// holdsRollback says whether a rollback must wait. The warning then lasts as long as the state, and otherwise for a day.
	holdsRollback skipCondition
}{
	SkipClosed:        {forNone, false, forNone},
	SkipListed:        {forNone, false, forNone},
	SkipCounted:       {ifOutOfRange, true, forAll},
	SkipUncertain:     {ifOutOfRange, true, ifRequired},
	SkipPossible:      {ifOutOfRange, true, forNone},
	SkipStartUnseen:   {ifOutOfRange, true, forNone},
	SkipUnwatched:     {forAll, true, forAll},
	SkipResetInDoubt:  {forAll, true, forAll},
	SkipRewindPending: {forNone, false, forNone},
	SkipRewindInDoubt: {forAll, false, forAll},
	SkipRewoundShort:  {forAll, true, forAll},
}

// Skip is the part of a Account on which alerts, rewinds, rollbacks and the protect command act.
type Skip struct {
	State SkipState
	// WasSuspected is set if more than a commit at the log end pointed to a skip. It stays set when the skip closes.
	WasSuspected  bool
	wasOutOfRange bool
	wasCounted    bool
	Doubt         Doubt // Every jump has one, because Kafka does not show what a consumer has fetched.
}

// IsRisk reports whether an alert can be about the skip.
func (s Skip) IsRisk() bool { return s.CanPage() || s.WarnsWithoutPage() }

// CanPage reports whether the skip pages when retention is about to delete its offsets.
func (s Skip) CanPage() bool {
	return skipRules[s.State].warns != forNone && s.State != SkipStartUnseen
}

// IsCertain reports whether the group was too slow to have read the offsets, and cannot have gone back to them since.
func (s Skip) IsCertain() bool {
	return s.State == SkipCounted || s.State == SkipRewoundShort && s.wasCounted
}

// WarnsWithoutPage reports whether the skip warns even if it has not paged.
func (s Skip) WarnsWithoutPage() bool {
	warns := skipRules[s.State].warns
	return warns == forAll || warns == ifOutOfRange && s.wasOutOfRange
}

// OffersRewind reports whether the operator is advised to move the group back.
func (s Skip) OffersRewind() bool { return skipRules[s.State].rewind }

// HoldsRollback reports whether the skip keeps a raised retention from being called safe, whichever group has made it.
func (s Skip) HoldsRollback() bool { return skipRules[s.State].holdsRollback == forAll }

// HoldsExtension is HoldsRollback for a required group, as is every group for which protect has raised a retention.
func (s Skip) HoldsExtension() bool { return skipRules[s.State].holdsRollback != forNone }

// Holds reports whether the skip keeps a raised retention from being called safe, given whether its group is required.
func (s Skip) Holds(required bool) bool { return s.HoldsRollback() || required && s.HoldsExtension() }

// DoubtsTool reports whether the skip is open only because the consumer may not have followed a tool's commit.
func (s Skip) DoubtsTool() bool { return s.State == SkipResetInDoubt || s.State == SkipRewindInDoubt }

// Skip returns Account().Skip for a record in a Report, without the cost of the ranges.
func (r *Record) Skip() Skip {
	s := Skip{WasSuspected: r.Skipped.Len() > 0 && !r.Unsuspected && !r.ReadByOverride, wasOutOfRange: r.AutoReset}
	s.State, s.Doubt = r.StateAtJump()
	s.wasCounted = s.State == SkipCounted
	// What has happened since the jump replaces that state.
	switch {
	case r.Rewound && r.JumpedTo == 0:
		s.State, s.Doubt = SkipListed, DoubtRewindUnknown
	case r.Rewind.PendingSince != 0:
		s.State, s.Doubt = SkipRewindPending, DoubtRewindPending
	case r.Rewound && r.DoubtedAt != 0:
		s.State, s.Doubt = SkipListed, DoubtRewindUnproven
	case r.Rewound:
		s.State = SkipListed
	case r.DoubtedAt != 0:
		s.Doubt = DoubtResetUnproven
	}
	// These states depend on the log start and the time.
	switch {
	case r.UnreadInLog().Len() == 0:
		s.State = SkipClosed
	case r.Skipped.Len() == 0:
		s.State = SkipListed
	case r.Rewind.FellShort && r.Readable.From < r.Rewind.Target():
		s.State = SkipRewoundShort
	case r.RecentDoubt && r.Rewound:
		s.State = SkipRewindInDoubt
	case r.RecentDoubt:
		s.State = SkipResetInDoubt
	}
	return s
}

// StateAtJump returns the state and the doubt that follow from the jump alone.
func (r *Record) StateAtJump() (SkipState, Doubt) {
	doubt := DoubtReadOrSkipped
	switch {
	case r.Unwatched:
		doubt = DoubtUnwatched
	case r.MayBeMarkers:
		doubt = DoubtMarkers
	case r.NeverCommitted:
		doubt = DoubtNeverCommitted
	case r.Uncertain():
		doubt = DoubtTopicDeleted
	}
	switch {
	case r.Skipped.Len() == 0, r.ReadByOverride:
		return SkipListed, doubt
	case r.StartUnseen:
		return SkipStartUnseen, doubt
	case r.Unsuspected:
		return SkipPossible, doubt
	case r.Unwatched:
		return SkipUnwatched, doubt
	case r.MaybeRead:
		return SkipUncertain, doubt
	}
	return SkipCounted, doubt
}
