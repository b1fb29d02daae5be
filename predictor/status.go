package predictor

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// Status classifies a pair by whether its group is expected to read the partition. docs/verdict.md has the rules.
type Status uint8

// The statuses. Only active and stopped pairs can page before a loss.
const (
	StatusActive         Status = iota // reading, or not known to have stopped
	StatusStopped                      // stalled, or without members
	StatusAbandoned                    // the group was found below the log start, or replaced, and has shown no activity since
	StatusLeft                         // the group went on without this topic
	StatusNeverCommitted               // the group has no committed offset on this partition
	StatusRemainder                    // only a few offsets at the end of an idle log are unread, probably not records
)

var statusLabels = [...]string{"active", "stopped", "abandoned", "left", "never_committed", "remainder"}

// String returns the value of the status label and JSON field.
func (s Status) String() string {
	if int(s) >= len(statusLabels) {
		return "invalid"
	}
	return statusLabels[s]
}

// Expected reports whether the group is expected to consume the pair's unread offsets. If not, Forecast.Unconsumed
// describes them.
func (s Status) Expected() bool { return s == StatusActive || s == StatusStopped }

// Retired reports whether the committed offset is probably obsolete. Losses are then counted but do not page, and the
// offset may be deleted or expire without an alert.
func (s Status) Retired() bool { return s == StatusAbandoned || s == StatusLeft }

// Unconsumed describes offsets that may hold records and that the group is not expected to read.
type Unconsumed struct {
	Offsets model.Maybe[model.Offset] // how many are still in the log
	// Deadline is when retention deletes the first of them: model.Forever if nothing is at stake.
	Deadline model.Maybe[model.Instant]
	Deleted  bool // some are gone already, and Deadline is when that was seen
}

func nothingUnconsumed() Unconsumed {
	return Unconsumed{Offsets: model.Known[model.Offset](0), Deadline: never()}
}

// statusOf classifies a pair, which is nil before its first commit. It returns StatusActive for stopped pairs too:
// classify separates the two once the state is known.
func statusOf(g *model.Group, q *pairstate.Pair) Status {
	_, answered := g.OffsetsRead.Get()
	switch {
	case q == nil && answered && g.Refused == "":
		return StatusNeverCommitted
	case q == nil:
		return StatusActive
	case q.Assumed():
		return StatusNeverCommitted
	case q.Activity().Abandoned:
		return StatusAbandoned
	case q.Activity().Left:
		return StatusLeft
	case !q.Offset().Known && q.Losses().Last != 0: // its topic was re-created
		return StatusNeverCommitted
	case q.Offset().Deleted:
		return StatusNeverCommitted
	case q.Remainder().Current() && !q.Offset().Removed && !q.Losses().Below():
		return StatusRemainder
	}
	return StatusActive
}

// classify sets Status and Unconsumed of an otherwise complete forecast.
func (fc *forecaster) classify(f *Forecast, e *entry, position model.Offset) {
	g, q := e.group, e.pair
	f.Status = statusOf(g, q)
	hasRemainder := q != nil && (q.Remainder() != nil || position > q.Offset().Value)
	if hasRemainder && f.Lag.IsKnown() && !q.Losses().Below() {
		// The estimates skip a remainder. Lag and floor do not depend on that assumption.
		exact := fc.stoppedAt(q.Offset().Value)
		f.Lag = model.Known(max(f.Lag.Or(0), exact.Lag.Or(0)))
		if floor, ok := exact.Floor.Get(); !ok || f.Floor.Or(floor) > floor {
			f.Floor = exact.Floor
		}
	}
	switch f.Status {
	case StatusAbandoned, StatusLeft:
		f.Unconsumed = f.unconsumed()
	case StatusNeverCommitted:
		if !commitsOffsets(g) || e.readBySibling {
			f.Unconsumed = nothingUnconsumed()
		} else if !g.Lapsed(fc.now) {
			f.setUnconsumed(g, fc.neverRead(g))
		}
	case StatusRemainder:
		f.setUnconsumed(g, fc.unreadFrom(q.Remainder().NoRecordsBelow))
		if at := q.Remainder().DeletedAt; at != 0 && fc.now.Sub(at) < remainderDeletedFor {
			f.Unconsumed.Deadline, f.Unconsumed.Deleted = model.Known(at), true
		}
	default:
		state, _ := f.State.Get()
		if state == Stalled || state == Empty || state == Lost && (pairstate.ConsumersLeft(g) || !committedLately(q, fc.now, fc.log.Poll())) {
			f.Status = StatusStopped
		}
	}
}

// committedLately works below the log start too, where the consumption history is not updated.
func committedLately(q *pairstate.Pair, now model.Instant, poll model.Millis) bool {
	return now.Sub(max(q.LastCommit().After(), q.Consumer().State().ActiveAt)) <= q.Consumer().RunGap(poll)
}

// commitsOffsets is false for groups that use Kafka only to assign partitions.
func commitsOffsets(g *model.Group) bool { return len(g.Offsets) > 0 }

// unread describes the offsets from one on, whatever the group.
type unread struct {
	Unconsumed
	recent   bool // no more than a healthy consumer has between two commits
	inputsAt model.Maybe[model.Instant]
}

// neverRead describes what a group without a committed offset has left unread. A group may start at the log end, so
// the records from before it appeared do not count, if polls saw that.
func (fc *forecaster) neverRead(g *model.Group) unread {
	began, _ := fc.groups.Lifetime(g.Name)
	if end, known := logEndAt(fc.log, began); known {
		return fc.unreadFrom(end)
	}
	if !fc.wholeLog.IsKnown() {
		fc.wholeLog = model.Known(fc.unreadFrom(0))
	}
	return fc.wholeLog.Or(unread{})
}

func (fc *forecaster) unreadFrom(o model.Offset) unread {
	stopped := fc.stoppedAt(o)
	return unread{stopped.unconsumed(), stopped.barelyBehind(fc.now), stopped.InputsAt}
}

// setUnconsumed leaves out the deadline if a commit is probably on its way.
func (f *Forecast) setUnconsumed(g *model.Group, u unread) {
	f.Unconsumed = u.Unconsumed
	if g.HasMembers() && u.recent {
		f.Unconsumed.Deadline = never()
	}
	if !f.InputsAt.IsKnown() {
		f.InputsAt = u.inputsAt
	}
}

// unconsumed returns what the pair loses if it never reads again.
func (f *Forecast) unconsumed() Unconsumed {
	lost := f.State == model.Known(Lost)
	if lag, ok := f.Lag.Get(); ok && lag == 0 && !lost {
		return nothingUnconsumed()
	}
	return Unconsumed{Offsets: f.Lag, Deadline: f.Stopped, Deleted: lost}
}
