package forecast

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/predictor/readers"
)

// statusOf returns whether group g is expected to read a partition. pair is nil before the group's first commit there.
// It never returns StatusStopped: the caller tells stopped from active groups once the forecast has a State.
func statusOf(g *model.Group, pair *pairstate.Pair) Status {
	if pair == nil {
		if _, read := g.OffsetsRead.Get(); read && g.Refused == "" {
			return StatusNeverCommitted
		}
		return StatusActive // The group may have an offset that could not be read.
	}
	switch {
	case pair.Assumed(): // The offset is only an assumed starting point, not a commit.
		return StatusNeverCommitted
	case pair.Activity().Abandoned:
		return StatusAbandoned
	case pair.Activity().Left:
		return StatusLeft
	case !pair.Offset().Known && pair.Losses().Last != 0: // The committed offset went away when the topic was re-created.
		return StatusNeverCommitted
	case pair.Offset().Deleted:
		return StatusNeverCommitted
	// A remainder is a few offsets at the end of an idle log that are probably transaction markers.
	case pair.Remainder().CoversAllUnread() && !pair.IsRemoved() && !pair.Losses().BelowLogStart():
		return StatusRemainder
	}
	return StatusActive
}

// classify sets f.Status, which says whether the group is expected to read the partition. If it is not, classify
// describes the unread offsets in f.Unconsumed. f's State and loss times must be set. position is the first offset that
// the group is expected to read.
func (fc *forecaster) classify(f *Pair, e *readers.Entry, position model.Offset) {
	g, pair := e.Group, e.Pair
	f.Status = statusOf(g, pair)
	// A remainder is a few offsets after the committed offset that are probably transaction markers or aborted records.
	hasRemainder := pair != nil && (pair.Remainder() != nil || position > pair.OffsetValue())
	if hasRemainder && f.Lag().IsKnown() && !pair.Losses().BelowLogStart() {
		fc.includeRemainder(f, pair.OffsetValue())
	}
	switch f.Status {
	case StatusAbandoned, StatusLeft:
		f.Unconsumed = f.AsUnconsumed()
		f.Unconsumed.Replaced, f.Unconsumed.KeptUp = pair.Activity().Replaced, pair.Activity().KeptUp
	case StatusNeverCommitted:
		// Nothing is at risk if the group never commits at all, or another instance of its service reads this partition. If
		// its offsets are stored outside Kafka and are stale (Lapsed), f.Unconsumed stays unknown.
		switch {
		case e.MustCommit && fc.firstCommitIsOverdue(g): // What it has read is unknown.
		case !readers.CommitsOffsets(g) || e.ReadBySibling:
			f.Unconsumed = NothingUnconsumed()
		case !g.Lapsed(fc.Now):
			setUnconsumed(f, g, fc.neverRead(g))
			f.Unconsumed.SeenArriving = pair != nil && pair.SawArrival() && position < fc.Log.End()
			f.Unconsumed.MayBeAssigned = e.MayBeAssigned && f.Unconsumed.Offsets.Or(0) > 0
		}
		if e.GivenUp != nil { // A group that has given up the topic needs no offset here either.
			f.Status = statusOf(g, e.GivenUp)
			f.Unconsumed.Replaced, f.Unconsumed.KeptUp = e.GivenUp.Activity().Replaced, e.GivenUp.Activity().KeptUp
		}
	case StatusRemainder:
		setUnconsumed(f, g, fc.unreadFrom(pair.Remainder().NoRecordsBelow))
		if at := pair.Remainder().DeletedAt; at != 0 && fc.Now.Sub(at) < remainderDeletedFor {
			f.Unconsumed.Deadline = model.Known(at)
			f.Unconsumed.Deleted = true
		}
	default:
		if fc.getsStatusStopped(f.State.Or(0), g, pair) {
			f.Status = StatusStopped
		}
	}
}

// settleStatus is the last step of a forecast, and gives f the status that all outputs show. A required group is expected
// to read even if it seems retired. So is a group with a backlog on a partition where it has never committed.
func (fc *forecaster) settleStatus(f *Pair, required bool) {
	if f.Standing.Unsubscribed && f.Status.Expected() && !f.Standing.KeepsLeaving {
		f.Status, f.Unconsumed = StatusLeft, f.AsUnconsumed()
	}
	if required {
		f.Standing.SeenReading, f.Position.LooksUnused = true, false
		f.Position.SeemsRetired = f.Status.Retired()
	}
	if f.Position.SeemsRetired {
		f.Status, f.Unconsumed = StatusStopped, Unconsumed{}
	}
	if f.HasUncommittedBacklog() && !f.Status.Retired() {
		fc.predictUncommitted(f)
	}
}

// includeRemainder recomputes the lag and the floor, the lower bound on the loss time, from the committed offset. The other
// estimates skip the remainder, which is a few unread offsets that are probably transaction markers. Those two must
// be right even if those offsets are records.
func (fc *forecaster) includeRemainder(f *Pair, committed model.Offset) {
	tail := fc.From(committed)
	exact := &tail.Deletion
	f.Backlog.Offsets = model.Known(max(f.Lag().Or(0), tail.Offsets.Or(0)))
	if f.Status == StatusRemainder {
		f.IfStopped.SegmentsKnown, f.IfStopped.ByAge, f.IfStopped.DueByAge = exact.SegmentsKnown, exact.ByAge, exact.DueByAge
		f.IfStopped.ActiveSegmentExpires = exact.ActiveSegmentExpires
	}
	if floor, ok := exact.Floor.Get(); !ok || f.IfStopped.Floor.Or(floor) > floor {
		f.IfStopped.Floor = exact.Floor
	}
}

// getsStatusStopped reports whether a pair in the given state gets StatusStopped. The state Lost does not say whether the
// group still runs, so the group's members and recent commits decide.
func (fc *forecaster) getsStatusStopped(state State, g *model.Group, pair *pairstate.Pair) bool {
	if state == Lost {
		return pairstate.ConsumersLeft(g) || !committedLately(pair, fc.Now, fc.Log.Poll())
	}
	return state == Stalled || state == Empty
}

// committedLately reports whether a group has committed on a partition so recently that its consumer counts as running.
// ActiveAt is not updated while the group is below the log start, so the time of the last commit counts too. RunGap is
// the pause after which the consumer's run counts as ended.
func committedLately(pair *pairstate.Pair, now model.Instant, poll model.Millis) bool {
	lastActive := max(pair.LastCommit().MadeAfter(), pair.Consumer().State().ActiveAt)
	return now.Sub(lastActive) <= pair.Consumer().RunGap(poll)
}

// unread describes the part of a log from some offset to the end, independently of any group.
type unread struct {
	Unconsumed
	recent   bool // recent is set if the unread records are no more than a healthy consumer's lag between two commits.
	inputsAt model.Maybe[model.Instant]
}

// neverRead describes what a group without a committed offset has left unread. A new group may start at the log end,
// so if polls saw the group appear, older records do not count. Otherwise the whole log counts.
func (fc *forecaster) neverRead(g *model.Group) unread {
	began, _ := fc.index.Groups.Lifetime(g.Name)
	if end, known := logs.EndAt(fc.Log, began); known {
		return fc.unreadFrom(end)
	}
	return fc.wholeLogUnread()
}

// wholeLogUnread describes the whole log, assuming that nobody reads it.
func (fc *forecaster) wholeLogUnread() unread {
	if !fc.wholeLog.IsKnown() {
		fc.wholeLog = model.Known(fc.unreadFrom(0))
	}
	return fc.wholeLog.Or(unread{})
}

// unreadFrom describes the part of the log from an offset to the end, assuming that nobody reads it.
func (fc *forecaster) unreadFrom(from model.Offset) unread {
	tail := fc.From(from)
	u := unread{Unconsumed: unconsumedOf(&tail), recent: isCommitLag(tail.Used, tail.NextTimestamp, fc.Now)}
	u.inputsAt = model.MaybeOf(min(fc.Now, tail.ReadAt.Or(0)), tail.ReadAt.IsKnown())
	return u
}

// unconsumedOf describes a part of a log that nobody reads.
func unconsumedOf(tail *logs.Tail) Unconsumed {
	if tail.Offsets == model.Known[model.Offset](0) {
		return NothingUnconsumed()
	}
	return Unconsumed{Offsets: tail.Offsets, Deadline: tail.Deletion.At}
}

// setUnconsumed copies the description of the unread offsets from u to f.Unconsumed. It also sets f.Quality.InputsAt, the time
// at which the inputs were read, if that is unknown. If the group has members and the unread records are recent, a
// commit is probably on its way, so no deletion deadline is reported.
func setUnconsumed(f *Pair, g *model.Group, u unread) {
	f.Unconsumed = u.Unconsumed
	if g.HasMembers() && u.recent {
		f.Unconsumed.Deadline = Never()
	}
	if !f.Quality.InputsAt.IsKnown() {
		f.Quality.InputsAt = u.inputsAt
	}
}
