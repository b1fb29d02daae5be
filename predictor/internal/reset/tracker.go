package reset

import "kafka-retention-exporter/model"

// Reading is one observation of a group's committed offset, together with the log start offset that was read before it
// and the log end offset that was read after it.
type Reading struct {
	At                    model.Instant
	Start, Committed, End model.Offset
	// Counted is the offset below which the caller has counted all losses already.
	Counted model.Offset
	// OldStart is true if the log start offset is from an earlier poll, and OldEnd if the log end is only an estimate.
	OldStart, OldEnd bool
	// External is true for offsets that are stored outside Kafka, where no group membership shows a consumer's restart.
	External bool
	// Required is true if the group is configured as having to read the topic.
	Required bool
	// EarlyStart is true if the log start was read so long before the committed offset that a deletion and a reset may
	// lie in between.
	EarlyStart bool
	// Sampled is true for an extra reading that was taken between two polls.
	Sampled bool
	// NoMembers is true if the group's consumers have left.
	NoMembers bool
	// Share is true for a share group. If its next records are deleted, the broker always moves it to the log start.
	Share bool
	// Obsolete is true if the group has moved back to an offset that had already been deleted. The group cannot read
	// from there, so it either goes on from its previous offset or is reset.
	Obsolete bool
	// CommitInterval is the usual time between the group's commits, as polls see it; 0 if unknown.
	CommitInterval model.Millis
}

func (r Reading) belowStart() bool { return r.Committed < r.Start }

// Tracker follows the committed offset of one group on one partition, and finds its jumps over deleted offsets. A jump
// is an advance that is larger than the group can have read. After each reading the tracker is idle, or in one or more
// of the other states:
//
//   - Idle: nothing is pending, and the caller may drop the tracker.
//   - Below the log start (last.belowStart()): retention has passed the committed offset. A running group may still be
//     processing records that it had fetched, so only a jump proves a loss. A commit at or above the log start ends
//     this state.
//   - Unconfirmed (unconfirmed != nil): the group has jumped, but faster reading may explain that, or the log start at
//     the time is not known yet. Later readings turn the jump into a Gap or drop it.
//   - Obsolete: the group has committed an offset that had already been deleted. The next other commit ends this state.
//
// A rewind, or a clock that was set back, starts the tracker over. Between such restarts, last.At, last.Committed and
// last.End never decrease. Each jump gives at most one Gap.
type Tracker struct {
	poll       model.Millis  // This is the poll interval.
	rate       rate          // This is the group's consumption rate.
	last       Reading       // This is the newest accepted observation of the group's offset and the log's ends.
	advancedAt model.Instant // The present committed offset was first seen at this time.
	sampledAt  model.Instant // This is the time of the newest reading that was taken between two polls.
	// unseen is the total time by which observations have come late since the committed offset last rose. An outage
	// that delays them may also have kept the group from its broker, so this time does not count as a pause of the
	// group.
	unseen   model.Millis
	joinedAt model.Instant // The empty group got members again at this time; 0 if not since its offset last rose.
	obsolete bool          // The group's newest commit is of an offset that had already been deleted.
	// beforeReset is the newest observation that is certainly older than any offset reset that is not yet detected.
	beforeReset Reading
	// belowSince is when the committed offset was first seen below the log start, and overtakingStart is the first log
	// start offset that was seen above it. Both have a meaning only while the committed offset is below the log start.
	belowSince      model.Instant
	overtakingStart model.Offset
	// endBeforeDeletion is the log end when the group was last seen at or above the log start.
	endBeforeDeletion model.Offset
	// unconfirmed is a jump of the committed offset that may be an offset reset, or nil. It is judged once a fresh log
	// start offset or the group's next commits are known.
	unconfirmed *advance
	jumpedAt    model.Instant // A jump over deleted offsets was last found at this time.
}

// New returns a tracker that continues from the reading last, whose committed offset was first seen at advancedAt.
// poll is the poll interval.
func New(poll model.Millis, last Reading, advancedAt model.Instant) Tracker {
	return Tracker{
		poll: poll, last: last, advancedAt: advancedAt, beforeReset: last,
		belowSince: last.At, overtakingStart: last.Start, endBeforeDeletion: last.End,
	}
}

// AddStep adds an advance of the committed offset from before the tracker was created. Add the oldest advance first.
func (t *Tracker) AddStep(s Step) { t.rate.add(s) }

// Observe records the next reading, and returns a Gap for each offset reset that the reading establishes.
func (t *Tracker) Observe(r Reading) (gaps []Gap) {
	// Obsolete means that the group has committed a lower offset that had already been deleted. It cannot consume from
	// there, so it is tracked as if it were still at its previous offset.
	if r.Obsolete {
		t.obsolete = true
		if !r.NoMembers && !t.last.NoMembers {
			return nil // The group's members may still be reading from their previous offset.
		}
		r.Committed = t.last.Committed
	}
	if r.At < t.last.At || r.Committed < t.last.Committed {
		*t = New(t.poll, r, r.At) // The clock was set back, or the group has rewound.
		return nil
	}
	if r.OldEnd && r.Committed == t.last.Committed {
		// The log end could not be fetched (OldEnd), so the leader may be down. The group then cannot consume either,
		// and its unchanged offset must not count as a stop.
		return nil
	}
	// The log start offset can seem to fall: a fetch between polls may be newer than the poll's value, and a new leader
	// may have deleted less. Keep the higher value if r's is from an earlier poll (OldStart) or the group is running.
	if r.OldStart || t.isRunning() {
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
		jump = t.observeAdvance(r)
	}
	if gap, confirmed := t.confirm(r, jump); confirmed {
		gaps = append(gaps, gap)
	}
	if jump != nil {
		if t.needsConfirmation(jump) {
			t.unconfirmed = jump
		} else {
			gaps = append(gaps, jump.gap())
		}
	}
	t.remember(r, jump)
	return gaps
}

// noteUnseen measures how much later than expected the observation at now has come. If the group was running, that
// delay is added to t.unseen, the time for which it went unobserved. A delay of up to half a poll interval is ignored.
func (t *Tracker) noteUnseen(now model.Instant) {
	expectedInterval := t.poll
	if t.last.Sampled {
		expectedInterval = model.SampleInterval(t.poll)
	}
	if late := now.Sub(t.last.At) - expectedInterval; late > t.poll/2 && t.isRunning() {
		t.unseen += late
	}
}

// observeAdvance records an observation r in which the committed offset has risen. It returns that rise if it is a
// jump, which is more than the group can have consumed, and an offset reset may explain it. Otherwise it returns nil.
func (t *Tracker) observeAdvance(r Reading) *advance {
	a := t.describeAdvance(r)
	var mayBeReset bool
	switch {
	case a.seenBelowStart:
		// A single deleted offset may be a transaction marker, which even a healthy group leaves unread on an idle log. Such
		// a group has no large backlog when the marker is deleted.
		skippedBacklog := a.endBeforeDeletion-a.from > maxPollRecords && a.resetTarget() == latest
		mayHaveLost := a.wasRunning || t.last.Start-a.from > 1 || skippedBacklog
		// A reset would have moved the group at least to overtakingStart, the first log start seen above its offset.
		mayBeReset = r.Committed >= t.overtakingStart && mayHaveLost
	case t.obsolete && a.resetTarget() == latest:
		// The group had committed an offset that was already deleted, and is now at the log end. It has skipped records
		// only if its backlog (from its last valid offset to the log end) was more than it can have consumed.
		mayBeReset = a.exceedsReadable(t.last.End-a.from, inferredJumpFactor)
		// This jump can be judged without a fresh log start offset, so clear the flag that would make it wait for one.
		a.after.OldStart = false
	case r.OldStart:
		// The log start offset is from an earlier poll, and may have passed the group since. So a running group's jump
		// is a possible reset until a fresh log start decides. Only one jump can wait for that at a time.
		mayBeReset = a.wasRunning && t.unconfirmed == nil
	case r.EarlyStart && r.Start <= a.from:
		// The log start was fetched long before the committed offset, and may have passed the group in between. So it
		// is marked as outdated, and a running group's jump is a possible reset, unless another jump is still
		// undecided.
		mayBeReset = a.wasRunning && t.unconfirmed == nil
		a.after.OldStart = true
	default:
		mayBeReset = a.suggestsReset()
	}
	jumped := mayBeReset && a.isJump()

	// Only ordinary consumption may update the consumption rate. That excludes an advance from below the log start,
	// which may include a small reset. It also excludes a jump, unless the jump is suspect only because the log start
	// was fetched long before the committed offset (onlyEarlyStart).
	onlyEarlyStart := a.after.OldStart && !r.OldStart
	if !a.seenBelowStart && (!jumped || onlyEarlyStart) {
		t.rate.add(Step{r.Committed - a.from, r.At.Sub(t.advancedAt)})
	}
	t.advancedAt = r.At
	t.beforeReset = t.last
	t.unseen = 0
	t.joinedAt = 0
	if !jumped {
		return nil
	}
	return new(a)
}

// describeAdvance returns the facts about the rise of the committed offset from the last reading to r.
func (t *Tracker) describeAdvance(r Reading) advance {
	a := advance{
		rate:              t.rate,
		from:              t.last.Committed,
		since:             t.advancedAt,
		before:            t.beforeReset,
		after:             r,
		resolution:        t.poll,
		wasRunning:        t.isRunning(),
		seenBelowStart:    t.last.belowStart(),
		unwatched:         IsUnwatched(r.At.Sub(t.last.At), t.poll),
		endBeforeDeletion: t.endBeforeDeletion,
	}
	if t.isSampled(r.At) {
		a.resolution = min(t.poll, max(r.At.Sub(t.last.At), model.SampleInterval(t.poll)))
	}
	if a.wasRunning {
		return a
	}
	// The group was stopped, so the advance is measured from when it resumed (a.since). That is assumed to be half its
	// usual commit interval, but at most one poll interval, before the last observation.
	a.before = t.last
	a.since = t.last.At.Add(-min(t.rate.interval(), 2*t.poll) / 2)
	if !r.NoMembers {
		a.uncommitted = t.uncommittedTime(r)
	}
	return a
}

// uncommittedTime returns for how long a group that had stopped may have been reading again before the commit in r.
func (t *Tracker) uncommittedTime(r Reading) (d model.Millis) {
	if r.External {
		// A consumer that stores its offsets outside Kafka joins no group, so its restart cannot be seen. Assume the
		// longest time that a running consumer goes without a commit.
		return MaxCommitInterval
	}
	// The group may have consumed for its usual commit interval before it committed. That interval is used only if it
	// is clearly longer than the poll interval, since polls cannot measure less, and is not that of a batch job.
	if usual := r.CommitInterval; usual > t.poll*3/2 && usual <= MaxCommitInterval {
		d = usual
	}
	// The group may also have consumed since its members were seen to rejoin. If the poll interval exceeds rarePoll,
	// they probably joined well before that poll, so the excess is added.
	if sinceJoin := t.last.At.Sub(t.joinedAt); t.joinedAt != 0 && sinceJoin <= MaxCommitInterval {
		d = max(d, sinceJoin+max(0, t.poll-rarePoll))
	}
	return d
}

// needsConfirmation reports whether a jump of the committed offset must wait for later observations before it counts as
// an offset reset. It must if it was seen with an outdated log start (OldStart), or if the group had time to speed up
// unobserved before the deletion and so may have consumed the offsets that it passed.
func (t *Tracker) needsConfirmation(a *advance) bool {
	if !a.seenBelowStart {
		maySpeedUp := a.after.At.Sub(a.since) >= t.poll/2 && a.rate.known()
		return a.after.OldStart || maySpeedUp
	}
	hadTimeToSpeedUp := a.wasRunning && a.before.At.Sub(a.since) >= t.poll/2
	if !hadTimeToSpeedUp {
		return false
	}
	target := a.resetTarget()
	if target == latest {
		return a.atEnd() // A group that now has no lag may have caught up by consuming, rather than by a reset.
	}
	// A jump to the log start needs no confirmation. A jump to neither end of the log may be faster consumption.
	return target == elsewhere
}

// confirm uses the later observation r to judge t.unconfirmed, a jump of the committed offset that may be an offset
// reset. nextJump is a further jump that r shows, or nil. confirm returns the jump's gap if it was a reset: the
// group has since been too slow to have consumed that far, or has been reset again. It also returns a gap if that cannot
// be told. ok is false while the jump is undecided, and for a jump that turns out to be no reset.
func (t *Tracker) confirm(r Reading, nextJump *advance) (gap Gap, ok bool) {
	a := t.unconfirmed
	if a == nil || r.OldStart {
		return Gap{}, false
	}
	// The jump was seen with an outdated log start offset (OldStart). Judge it again with the fresh one in r.
	if a.after.OldStart && !a.seenBelowStart {
		a.after.Start = r.Start
		a.after.OldStart = false
		// If the jump was seen in an extra fetch between polls (Sampled) and the log start is fetched much later, that
		// log start may come from a deletion after the jump, and is no evidence of a reset.
		startTooLate := a.after.Sampled && r.At.Sub(a.after.At) > 2*model.SampleInterval(t.poll)
		if startTooLate || !a.suggestsReset() {
			t.unconfirmed = nil
			return Gap{}, false
		}
		if a.after.OldEnd || a.after.EarlyStart {
			t.jumpedAt = r.At
		}
	}
	progress := Step{r.Committed - a.after.Committed, r.At.Sub(a.after.At)}
	if nextJump == nil && t.tooEarlyToJudge(progress) {
		return Gap{}, false
	}
	if nextJump == nil && a.mayHaveCaughtUp(r, t.poll) {
		// A group that is as slow as before needs some time to fall behind again.
		if !a.spedUp(progress) && progress.Took < MaxCommitInterval {
			return Gap{}, false
		}
		t.unconfirmed = nil
		return a.unwatchedGap(), true
	}
	t.unconfirmed = nil
	resetAgain := nextJump != nil && (nextJump.seenBelowStart || nextJump.resetTarget() == earliest || t.stayedSlowAfter(a))
	if !resetAgain && a.explainedBySpeedUp(progress, r) {
		return Gap{}, false
	}
	return a.gap(), true
}

// stayedSlowAfter reports whether the readings since a jump have shown the group reading no faster than before it.
func (t *Tracker) stayedSlowAfter(a *advance) bool {
	progress := Step{t.last.Committed - a.after.Committed, t.last.At.Sub(a.after.At)}
	return progress.Offsets > 0 && !a.spedUp(progress)
}

// tooEarlyToJudge reports whether a group's progress since a jump does not show its new rate yet: under half a poll
// interval has passed, or the group has not committed again and its next commit is not overdue.
func (t *Tracker) tooEarlyToJudge(progress Step) bool {
	if progress.Took < t.poll/2 {
		return true
	}
	return progress.Offsets == 0 && progress.Took < t.commitTimeout()
}

// remember stores r as the last observation, and updates the times and offsets by which later jumps of the committed
// offset are judged. jump is the suspected offset reset that r shows, or nil.
func (t *Tracker) remember(r Reading, jump *advance) {
	jumped := jump != nil
	// A jump that was seen only with an outdated log start (OldStart) is not known to have passed deleted offsets.
	jumpedOverDeleted := jumped && (jump.seenBelowStart || !jump.after.OldStart)
	if jumpedOverDeleted {
		t.jumpedAt = r.At
	}
	// belowSince and overtakingStart describe when and by which log start the group was overtaken. They follow each
	// observation until that happens. They are then kept until the group jumps or reaches that log start, respectively.
	if jumped || !t.last.belowStart() {
		t.belowSince = r.At
	}
	if !t.last.belowStart() || r.Committed >= t.overtakingStart {
		t.overtakingStart = r.Start
	}
	if !r.belowStart() && !r.OldStart {
		t.beforeReset, t.endBeforeDeletion = r, r.End
	}
	t.last = r
	t.obsolete = r.Obsolete
}

// commitTimeout returns how long a group may go without a commit and still count as running.
func (t *Tracker) commitTimeout() model.Millis {
	return min(t.rate.interval(), MaxCommitInterval)*3/2 + t.poll/2
}

// isRunning reports whether, as of the last reading, the group reads all the time: it has members, it usually commits
// more often than a batch job would, and its next commit is not overdue.
func (t *Tracker) isRunning() bool {
	if !t.rate.known() || t.last.NoMembers {
		return false
	}
	if t.rate.interval() > max(MaxCommitInterval, 2*t.poll) {
		return false
	}
	seenWithoutCommit := t.last.At.Sub(t.advancedAt) - t.unseen
	return seenWithoutCommit <= t.commitTimeout()
}

// RunsFastEnough reports whether the group was running at the last reading, and can have read that many offsets by now.
func (t *Tracker) RunsFastEnough(offsets model.Offset, now model.Instant) bool {
	return t.isRunning() && !t.rate.exceeded(Step{offsets, now.Sub(t.advancedAt)}, t.poll, inferredJumpFactor)
}

// IsUnwatched reports whether two readings are so far apart that a group may have changed its speed unseen.
func IsUnwatched(between, poll model.Millis) bool { return between > poll+MaxCommitInterval }

// isSampled reports whether the committed offset is also being fetched between polls: such an extra fetch happened less
// than one poll interval before now.
func (t *Tracker) isSampled(now model.Instant) bool {
	return t.sampledAt != 0 && now.Sub(t.sampledAt) < t.poll
}

// ShouldDelayCounting reports whether the caller should wait before it counts a loss. A running group whose committed
// offset is below the log start may already have fetched the deleted records, and its next commits will show what it
// missed. So the caller should wait for up to maxWait, provided that those commits will be seen soon: either offsets
// are also fetched between polls, or the group's next commit is expected to reach the log start.
func (t *Tracker) ShouldDelayCounting() bool {
	r := t.last
	if !r.belowStart() || !t.isRunning() || r.At.Sub(t.belowSince) > maxWait {
		return false
	}
	return t.isSampled(r.At) || r.Committed+t.rate.offsetsReadIn(t.rate.interval()) >= r.Start
}

// Undecided reports whether the group's next commits may still reveal a loss through an offset reset. That is so if the
// group is running below the log start, or has made an unconfirmed jump that is not waiting for a fresh log start.
func (t *Tracker) Undecided() bool {
	if t.last.belowStart() && t.isRunning() {
		return true
	}
	return t.unconfirmed != nil && !t.unconfirmed.after.OldStart
}

// Idle reports whether the tracker can be dropped without missing an offset reset: the committed offset is not below
// the log start, no jump awaits confirmation, and the group has not rewound to a deleted offset (obsolete).
func (t *Tracker) Idle() bool { return !t.last.belowStart() && t.unconfirmed == nil && !t.obsolete }

// JumpedSince reports whether the committed offset has jumped over deleted offsets after at.
func (t *Tracker) JumpedSince(at model.Instant) bool { return t.jumpedAt > at }

// Committed returns the committed offset of the newest reading.
func (t *Tracker) Committed() model.Offset { return t.last.Committed }

// BeforeJump returns the time, log start and committed offset from before a jump of the committed offset that is not
// yet confirmed as a reset. The log start is capped at that committed offset. ok is false if there is no such jump.
func (t *Tracker) BeforeJump() (r Reading, ok bool) {
	a := t.unconfirmed
	if a == nil {
		return r, false
	}
	return Reading{At: a.since, Start: min(a.before.Start, a.from), Committed: a.from}, true
}
