package reset

import "kafka-retention-exporter/model"

// Reading is a committed offset with the log start read before it and the log end read after it.
type Reading struct {
	At                    model.Instant
	Start, Committed, End model.Offset
	// Counted is the offset below which the caller has counted all losses already.
	Counted model.Offset
	// OldStart is true if Start is from an earlier poll, and OldEnd if End is only an estimate.
	OldStart, OldEnd bool
	// External is true for offsets that are stored outside Kafka, where no member shows a restart.
	External bool
	// Required is true for a group that must read the topic.
	Required bool
	// EarlyStart is true if a deletion and a reset may lie between the reads of Start and Committed.
	EarlyStart bool
	// Sampled is true for a reading between two polls.
	Sampled bool
	// NoMembers is true if the group's consumers have left.
	NoMembers bool
	// Share is true for a share group, which the broker always moves to the log start.
	Share bool
	// Obsolete is true if the group has moved back to an offset that was deleted before. It cannot read from there,
	// so it either goes on from its previous offset or is reset.
	Obsolete bool
	// CommitInterval is the usual time between the group's commits, as polls see it; 0 if unknown.
	CommitInterval model.Millis
}

func (r Reading) below() bool { return r.Committed < r.Start }

// Tracker follows the readings of one group on one partition.
type Tracker struct {
	poll       model.Millis
	rate       rate
	last       Reading
	advancedAt model.Instant // when last.Committed was first seen
	sampledAt  model.Instant // of the newest reading between polls
	unseen     model.Millis  // time without readings since advancedAt, in which the group may have had no broker either
	joinedAt   model.Instant // when members were first seen again, if that was since advancedAt
	obsolete   bool          // the newest reading was Obsolete
	// beforeReset is the newest reading that a reset in the next commit must have followed.
	beforeReset Reading
	// While last.below(): since when, and the first log start seen above last.Committed.
	belowSince model.Instant
	passedBy   model.Offset
	// endBeforeDeletion is the log end when the group was last seen at or above the log start.
	endBeforeDeletion model.Offset
	// unconfirmed is a jump that waits for the log start or for the group's next commits.
	unconfirmed *advance
	jumpedAt    model.Instant
}

// New starts from the previous reading, whose committed offset was first seen at advancedAt.
func New(poll model.Millis, last Reading, advancedAt model.Instant) Tracker {
	return Tracker{
		poll: poll, last: last, advancedAt: advancedAt, beforeReset: last,
		belowSince: last.At, passedBy: last.Start, endBeforeDeletion: last.End,
	}
}

// AddStep adds an advance from before New, oldest first.
func (t *Tracker) AddStep(s Step) { t.rate.add(s) }

// Observe takes the next reading and returns the gaps that it establishes.
func (t *Tracker) Observe(r Reading) (gaps []Gap) {
	if r.Obsolete {
		t.obsolete = true
		if !r.NoMembers && !t.last.NoMembers { // its members may still be reading
			return nil
		}
		r.Committed = t.last.Committed
	}
	if r.At < t.last.At || r.Committed < t.last.Committed {
		*t = New(t.poll, r, r.At) // a clock step or a rewind
		return nil
	}
	if r.OldEnd && r.Committed == t.last.Committed {
		return nil // without a leader, a pause says nothing
	}
	// A sample may be newer than the poll's values, and a new leader may have deleted less.
	if r.OldStart || t.isReading() {
		r.Start = max(r.Start, t.last.Start)
	}
	r.End = max(r.End, t.last.End)
	t.noteUnseen(r.At)
	if t.last.NoMembers && !r.NoMembers {
		t.joinedAt = r.At
	}
	if r.Sampled {
		t.sampledAt = r.At
	}
	var jump *advance
	if r.Committed > t.last.Committed {
		jump = t.advance(r)
	}
	if a := t.confirm(r, jump); a != nil {
		gaps = append(gaps, a.gap())
	}
	switch {
	case jump == nil:
	case t.needsConfirmation(jump):
		t.unconfirmed = jump
	default:
		gaps = append(gaps, jump.gap())
	}
	t.remember(r, jump)
	return gaps
}

// noteUnseen adds the time for which readings were due and did not come.
func (t *Tracker) noteUnseen(now model.Instant) {
	due := t.poll
	if t.last.Sampled {
		due = model.SampleInterval(t.poll)
	}
	if late := now.Sub(t.last.At) - due; late > t.poll/2 && t.isReading() {
		t.unseen += late
	}
}

// advance takes a higher committed offset and returns it if it may be a reset.
func (t *Tracker) advance(r Reading) *advance {
	a := advance{
		rate: t.rate, from: t.last.Committed, since: t.advancedAt, before: t.beforeReset, after: r,
		resolution: t.poll, reading: t.isReading(), observed: t.last.below(), endBeforeDeletion: t.endBeforeDeletion,
	}
	if t.isSampled(r.At) {
		a.resolution = min(t.poll, max(r.At.Sub(t.last.At), model.SampleInterval(t.poll)))
	}
	if !a.reading {
		a.before, a.since = t.last, t.last.At.Add(-min(t.rate.interval(), 2*t.poll)/2)
	}
	if !a.reading && !r.NoMembers {
		a.uncommitted = t.uncommitted(r)
	}
	var candidate bool
	switch {
	case a.observed:
		candidate = r.Committed >= t.passedBy && (a.reading || t.last.Start-a.from > 1)
	case t.obsolete && a.landing() == latest:
		candidate = a.exceeds(t.last.End-a.from, inferredJumpFactor) // it had a backlog
		a.after.OldStart = false
	case r.OldStart:
		candidate = a.reading && t.unconfirmed == nil
	case r.EarlyStart && r.Start <= a.from: // the next log start decides
		candidate = a.reading && t.unconfirmed == nil
		a.after.OldStart = true
	default:
		candidate = a.suggestsReset()
	}
	step := Step{r.Committed - a.from, r.At.Sub(t.advancedAt)}
	t.advancedAt, t.beforeReset = r.At, t.last
	t.unseen, t.joinedAt = 0, 0
	jump := candidate && a.isJump()
	// An advance from below the log start may include a small reset.
	if !a.observed && (!jump || a.after.OldStart && !r.OldStart) {
		t.rate.add(step)
	}
	if !jump {
		return nil
	}
	return new(a)
}

// uncommitted returns for how long a group that had stopped may have read before it commits.
func (t *Tracker) uncommitted(r Reading) (d model.Millis) {
	if r.External {
		return MaxCommitInterval
	}
	if usual := r.CommitInterval; usual > t.poll*3/2 && usual <= MaxCommitInterval {
		d = usual
	}
	if since := t.last.At.Sub(t.joinedAt); t.joinedAt != 0 && since <= MaxCommitInterval {
		d = max(d, since+max(0, t.poll-rarePoll))
	}
	return d
}

// needsConfirmation reports whether the group had time to speed up unseen before the deletion.
func (t *Tracker) needsConfirmation(a *advance) bool {
	if !a.observed {
		return a.after.OldStart || a.after.At.Sub(a.since) >= t.poll/2 && a.rate.known()
	}
	if !a.reading || a.before.At.Sub(a.since) < t.poll/2 {
		return false
	}
	return a.landing() == elsewhere || a.landing() == latest && a.atEnd()
}

// confirm returns the unconfirmed jump once the group has gone on too slowly to explain it, or has
// been reset again. It drops a jump that turns out to be faster reading.
func (t *Tracker) confirm(r Reading, next *advance) *advance {
	a := t.unconfirmed
	if a == nil || r.OldStart {
		return nil
	}
	if a.after.OldStart && !a.observed {
		a.after.Start, a.after.OldStart = r.Start, false
		if !a.suggestsReset() || a.after.Sampled && r.At.Sub(a.after.At) > 2*model.SampleInterval(t.poll) {
			t.unconfirmed = nil
			return nil
		}
		if a.after.OldEnd || a.after.EarlyStart {
			t.jumpedAt = r.At
		}
	}
	since := Step{r.Committed - a.after.Committed, r.At.Sub(a.after.At)}
	if next == nil && (since.Took < t.poll/2 || since.Offsets == 0 && since.Took < t.commitTimeout()) {
		return nil
	}
	t.unconfirmed = nil
	resetAgain := next != nil && (next.observed || next.landing() == earliest)
	if !resetAgain && a.explainedBy(since, r) {
		return nil
	}
	return a
}

func (t *Tracker) remember(r Reading, jump *advance) {
	jumped := jump != nil
	if jumped && (jump.observed || !jump.after.OldStart) {
		t.jumpedAt = r.At
	}
	if jumped || !t.last.below() {
		t.belowSince = r.At
	}
	if !t.last.below() || r.Committed >= t.passedBy {
		t.passedBy = r.Start
	}
	if !r.below() && !r.OldStart {
		t.beforeReset, t.endBeforeDeletion = r, r.End
	}
	t.last, t.obsolete = r, r.Obsolete
}

// commitTimeout is how long a reading group may go without a commit.
func (t *Tracker) commitTimeout() model.Millis {
	return min(t.rate.interval(), MaxCommitInterval)*3/2 + t.poll/2
}

func (t *Tracker) isReading() bool {
	return t.rate.known() && t.rate.interval() <= max(MaxCommitInterval, 2*t.poll) &&
		!t.last.NoMembers && t.last.At.Sub(t.advancedAt)-t.unseen <= t.commitTimeout()
}

func (t *Tracker) isSampled(now model.Instant) bool {
	return t.sampledAt != 0 && now.Sub(t.sampledAt) < t.poll
}

// Waiting reports that the committed offset is below the log start, but the group is still reading
// and its next commits will show what it missed. Without readings between polls that would delay
// every report, so it then holds only if the next commit is expected to reach the log start.
func (t *Tracker) Waiting() bool {
	r := t.last
	if !r.below() || !t.isReading() || r.At.Sub(t.belowSince) > maxWait {
		return false
	}
	return t.isSampled(r.At) || r.Committed+t.rate.expected(t.rate.interval()) >= r.Start
}

// Undecided reports whether the next commits of the group may establish a gap.
func (t *Tracker) Undecided() bool {
	return t.last.below() && t.isReading() || t.unconfirmed != nil && !t.unconfirmed.after.OldStart
}

// Idle reports whether the tracker can be dropped without missing a gap.
func (t *Tracker) Idle() bool { return !t.last.below() && t.unconfirmed == nil && !t.obsolete }

// JumpedSince reports whether the committed offset has jumped over deleted offsets after at.
func (t *Tracker) JumpedSince(at model.Instant) bool { return t.jumpedAt > at }

// Committed is the committed offset of the newest reading.
func (t *Tracker) Committed() model.Offset { return t.last.Committed }

// BeforeJump returns the last reading before a jump that is not confirmed yet. ok is false if there is none.
func (t *Tracker) BeforeJump() (r Reading, ok bool) {
	a := t.unconfirmed
	if a == nil {
		return r, false
	}
	return Reading{At: a.since, Start: min(a.before.Start, a.from), Committed: a.from}, true
}
