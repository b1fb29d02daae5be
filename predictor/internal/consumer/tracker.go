// Package consumer recognises how a group reads one partition from its committed offsets: at a steady rate
// (trend.go), in scheduled runs (batch.go), in stop-start cycles (cycles.go), or not at all (stopped.go).
//
// A pair is one group on one partition, and "the consumer" is whatever commits that pair's offset. An advance is an
// increase of the committed offset from one poll to the next. Parameters named poll are the poll interval.
package consumer

import (
	"math"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/segments"
)

// Tracker learns from the polls of one pair (a group on a partition) whether and how fast its consumer reads. Observe
// feeds it one poll at a time, and State returns its conclusion. The zero value has seen nothing. A Tracker allocates
// only once the offset moves, so that idle groups cost little.
//
// After its first poll a Tracker is in one of four states:
//
//	starting   The committed offset has risen (advanced) fewer than twice in this run, so the rate is unknown.
//	advancing  The committed offset has advanced at least twice in this run, so FitTrend can return a trend.
//	stalled    The consumer has a lag, and its offset stood still for longer than stallTimeout.
//	rewound    The offset moved back, and the rate since then is not trusted yet.
//
// These events move it between them:
//
//	first poll                           -> starting
//	second advance                       starting, stalled -> advancing
//	advance that begins a new batch run  advancing -> starting
//	lag and no advance for stallTimeout  any state -> stalled
//	poll without a lag                   stalled -> starting; rewound -> starting or advancing
//	lower offset                         any state -> rewound, and the offset history begins again
//	two advances, and rewindSettling     rewound -> advancing
//
// Apart from these states, a consumer keeps up while its commit interval explains its lag; see lagIsNormal. Time in
// which polls were missed counts as neither reading nor pausing. A running consumer that jumps over deleted records, or
// is slowed by an outage of the cluster, keeps its state and its earlier rate; see skipGap.
//
// Invariants: the offsets in the history never decrease. activeAt <= seenAt. A stalled consumer has a lag, does not
// keep up, and has advanced fewer than two times in this run.
type Tracker struct {
	offsets  offsetHistory
	variance rateVariance
	runs     runs
	// cycles holds the stop-start cycles of a lagging consumer. It is nil until such a consumer resumes after a pause.
	cycles    *cycles
	intervals *intervals // intervals is nil until a commit interval has been measured.
	// missedSeconds is by how much missed polls have moved activeAt forward, up to 18 hours.
	missedSeconds uint16
	// advances counts how often the committed offset has risen since the time rateSince, up to maxPoints. A stall sets it
	// to 0.
	advances uint8

	polls uint8 // polls counts the observed polls, up to 2.
	// The consumer stood still with a lag for too long, and has not since caught up, rewound, or raised its offset
	// twice without a long pause in between.
	stalled     bool
	keepsUp     bool // The lag at the last poll was 0, or no more than the commit interval explains.
	missedPolls bool // At least one poll since seenAt did not show this consumer.
	restored    bool // The state comes from a checkpoint, and no poll has followed.
	// The consumer seems to have finished a job: it kept up, then its group was seen empty, and its offset has not
	// risen since.
	finished    bool
	seenReading bool  // A consumer of the group is known to have read the partition.
	unmoved     bool  // Every poll so far has shown the same offset, with a lag.
	membersLeft bool  // A poll saw the group without its members when or after the committed offset last rose.
	reachedEnd  uint8 // reachedEnd counts the latest commits that reached the log end, up to reachedEndCommits.
	outage      outage

	seenAt model.Instant // seenAt is the time of the last poll.
	// activeAt is when the committed offset last rose or had no lag. It is moved forward by the time of missed polls,
	// so that this time does not count as a pause.
	activeAt model.Instant
	// rateSince is when the measurement of the consumption rate last started over: at the first poll, a rewind, or the
	// first commit after a stall or a long pause.
	rateSince model.Instant
	// rewoundAt is when the committed offset last moved back. It is 0 again once the consumption rate after that rewind
	// is known.
	rewoundAt model.Instant
	// keptUpAt is when the consumer last kept up with the producers. Its rate before that time shows only how fast they
	// wrote.
	keptUpAt model.Instant
}

// Reading is what one poll shows of a group on a partition.
type Reading struct {
	At        model.Instant // At is when the offset was read.
	Offset    model.Offset  // Offset is the committed offset.
	Lag       model.Offset  // Lag is the number of unread offsets that are still in the log.
	AfterLoss bool          // The consumer jumped to Offset over deleted records.
	// MovedByTool is set if the offset has just moved up to the log start while the group had no members.
	MovedByTool bool
	Inactive    bool // No poll has seen the group with a member or with a changed offset.
	Undated     bool // The timestamp of the record at Offset is still being looked up.
	NoMembers   bool // The group had members and has none, or those of the topic are away for a while.
}

// State is what a Tracker concludes about its consumer from the polls so far.
type State struct {
	// The committed offset moved back recently: the consumption rate since then is not known yet, and the consumer has
	// not stalled.
	Rewound   bool
	KeepsUp   bool          // The lag is 0, or no more than the commit interval explains.
	Stalled   bool          // The consumer stood still with a lag for too long, and has not resumed reading since.
	Advancing bool          // The committed offset has risen often enough to estimate a rate.
	SeenTwice bool          // At least two polls have shown the consumer.
	ActiveAt  model.Instant // ActiveAt is when the consumer last advanced or had no lag, plus the time of missed polls.
	// Unmoved is set if every poll has shown the same offset, with a lag. ActiveAt is then the time of the first poll,
	// or the earlier time given to Backdate.
	Unmoved bool
}

// State returns what the Tracker concludes as of the last poll.
func (t *Tracker) State() State {
	return State{
		Rewound:   t.rewoundAt != 0 && !t.stalled,
		KeepsUp:   t.keepsUp,
		Stalled:   t.stalled,
		Advancing: t.advancing(),
		SeenTwice: t.polls > 1,
		ActiveAt:  t.activeAt,
		Unmoved:   t.unmoved,
	}
}

// ProgressAt returns when the consumer last advanced or had no lag, or 0 before the first poll.
func (t *Tracker) ProgressAt() model.Instant {
	return t.activeAt.Add(-1000 * model.Millis(t.missedSeconds))
}

// KeptUpAt returns about when a consumer that is behind last kept up.
func (t *Tracker) KeptUpAt(log *history.Log) model.Instant {
	if hasAdvancedSince := t.offsets.len() > 0 && t.offsets.lastAt() > t.keptUpAt; !hasAdvancedSince {
		return t.ProgressAt()
	}
	// keptUpAt is the time of a commit, after which the topic may have been idle for long.
	idleUntil, _ := log.HighWatermarks().Before(int64(t.OffsetAt(t.keptUpAt).Or(0)) + 1)
	if t.offsets.at(0) > t.keptUpAt {
		idleUntil = 0 // The offset of that time is not known any longer.
	}
	return max(t.keptUpAt, idleUntil)
}

// noteProgress records that the committed offset has moved or has no lag.
func (t *Tracker) noteProgress(at model.Instant) { t.activeAt, t.missedSeconds = at, 0 }

// excusePause moves activeAt forward by a time that does not count as a pause.
func (t *Tracker) excusePause(missed model.Millis) {
	t.activeAt = t.activeAt.Add(missed)
	t.missedSeconds = uint16(min(math.MaxUint16, model.Millis(t.missedSeconds)+missed/1000))
}

// Observe updates the Tracker with r, the result of one poll. log and bases (the segments' base offsets) must have
// observed that poll already. In the Tracker, unmoved means that every poll so far showed the same offset with a lag.
func (t *Tracker) Observe(log *history.Log, bases *segments.Bases, r Reading) {
	t.noteMissedPolls(r.At, log.Poll())
	waitUnit := WaitUnit(log, r.At)
	firstPoll := t.polls == 0
	sameOffset := r.Offset == t.offsets.last
	advanced := !firstPoll && r.Offset > t.offsets.last
	stillUnmoved := t.unmoved && sameOffset
	t.unmoved = r.Lag > 0 && (firstPoll || stillUnmoved)

	jumpedWhileRunning := r.AfterLoss && t.wasRunning(waitUnit)
	if r.MovedByTool && !t.advancing() {
		t.advances = 0 // Two such moves are no rate.
	}
	if jumpedWhileRunning || t.slowedByOutage(r, log.Poll()) {
		// The move does not show how fast the consumer reads, so it is left out of the rate.
		t.skipGap(r.At, r.Offset)
	} else {
		if advanced {
			t.inferRunBeforeFirstPoll(log, r.At, waitUnit)
		}
		t.updateCycles(log, r, waitUnit)
		var stallTimeout model.Millis
		if sameOffset { // Only an offset that stands still can stall, and the timeout is costly to compute.
			stallTimeout = t.stallTimeout(log, bases, r)
		}
		t.observeOffset(r, log.Poll(), waitUnit, stallTimeout)
	}

	if r.Lag <= 0 { // A consumer with nothing to read is neither stalled nor replaying.
		t.noteProgress(t.seenAt)
		t.stalled = false
		t.rewoundAt = 0
	}
	t.restored = false
	if hasJustFinished := r.NoMembers && !t.membersLeft && !firstPoll && r.Lag <= 0; hasJustFinished {
		t.runs.finish(t.offsets.begin, r.At)
		t.finished = true
	}
	if advanced || r.NoMembers {
		t.membersLeft = r.NoMembers
	}
	t.countCommitsAtLogEnd(log, r, advanced)
	t.keepsUp = r.Lag <= 0 || t.lagIsNormal(log, r.Lag)
	// While the consumer keeps up, it reads only as fast as the producers write, so its own rate is measured afresh.
	if t.keepsUp {
		t.keptUpAt = t.offsets.lastAt()
		t.variance.restart(t.keptUpAt, t.offsets.last)
	}
}

// SkipPoll records that a poll showed nothing of this consumer, so that the time until its next reading does not count
// as a pause.
func (t *Tracker) SkipPoll() { t.missedPolls = true }

// ObserveEmptyGroup records that the group has no members. A consumer that kept up when it was last active has then
// finished rather than crashed, which is evidence of a batch job.
func (t *Tracker) ObserveEmptyGroup() {
	if t.polls > 0 && t.keptUpAt >= t.activeAt {
		t.finished = true
	}
}

// MarkReading records that a consumer of the group reads the partition.
func (t *Tracker) MarkReading() { t.seenReading = true }

// SeenReading reports whether a consumer of the group is known to have read the partition; see MarkReading.
func (t *Tracker) SeenReading() bool { return t.seenReading }

// ForgetTimes resets the Tracker, to drop all the times that it has recorded. Only SeenReading keeps its value.
func (t *Tracker) ForgetTimes() { *t = Tracker{seenReading: t.seenReading} }

// CommitInterval returns the median time between the consumer's commits, or 0 if that is unknown.
func (t *Tracker) CommitInterval() model.Millis {
	if t.intervals == nil {
		return 0
	}
	return t.intervals.median
}

// OffsetChangesAgo returns the committed offset as it was n changes ago, and when a poll first saw it. If n is 0, that
// is the current offset. ok is false if the history does not reach back that far.
func (t *Tracker) OffsetChangesAgo(n int) (offset model.Offset, at model.Instant, ok bool) {
	if i := t.offsets.len() - 1 - n; i >= 0 {
		return t.offsets.offset(i), t.offsets.at(i), true
	}
	return 0, 0, false
}

// OffsetAt returns the last remembered committed offset of a time, or else the first of the history.
func (t *Tracker) OffsetAt(at model.Instant) model.Maybe[model.Offset] {
	i := t.offsets.len() - 1
	if i < 0 {
		return model.Maybe[model.Offset]{}
	}
	for i > 0 && t.offsets.at(i) > at {
		i--
	}
	return model.Known(t.offsets.offset(i))
}

// Steps yields the size and duration of each rise of the committed offset, oldest first. It leaves out those from
// before rateSince, when the measurement of the rate last started over.
func (t *Tracker) Steps(yield func(model.Offset, model.Millis) bool) {
	h := &t.offsets
	for i := 1; i < h.len(); i++ {
		if h.at(i) <= t.rateSince {
			continue
		}
		// The first point is dated by the poll that first saw it, not by its commit. The step from it therefore seems
		// too fast, and is used only if there is no other.
		if i == 1 && h.len() > 2 {
			continue
		}
		size := h.offset(i) - h.offset(i-1)
		took := min(h.at(i), t.activeAt).Sub(h.at(i - 1))
		if !yield(size, took) {
			return
		}
	}
}

// observeOffset compares a reading with the last offset, and makes the transition that follows: a start, a rewind, an
// advance or a stall. It ignores a reading that is no newer than the last one. poll is the poll interval, waitUnit is
// the time unit of the limits for pauses, and stallTimeout is how long the offset may stand still before that is a
// stall.
func (t *Tracker) observeOffset(r Reading, poll, waitUnit, stallTimeout model.Millis) {
	if t.polls > 0 && r.At <= t.seenAt {
		return
	}
	// The time of missed polls does not count as a pause, unless the consumer was stalled before them and still is.
	stillStalled := t.stalled && r.Offset == t.offsets.last
	// The exporter's own downtime counts for an offset that has never moved, so a restart does not delay its page.
	unmovedAcrossRestart := t.restored && t.unmoved
	if t.missedPolls && !stillStalled && !unmovedAcrossRestart {
		t.excusePause(max(0, r.At.Sub(t.seenAt)-poll))
	}
	t.seenAt = r.At
	t.missedPolls = false
	t.polls = min(t.polls+1, 2)

	switch {
	case t.polls == 1:
		t.restart(r.At, r.Offset)
	case r.Offset < t.offsets.last:
		t.rewind(r.At, r.Offset)
	case r.Offset > t.offsets.last && t.ranBetweenPolls(r, poll):
		t.addRunBetweenPolls(r.At, r.Offset)
	case r.Offset > t.offsets.last:
		t.advance(r.At, r.Offset, poll, waitUnit)
	case t.inactiveFor() > stallTimeout:
		t.stalled = true
		t.advances = 0
	}

	if t.rewoundAt != 0 && t.advancing() && r.At.Sub(t.rewoundAt) >= rewindSettling(t.CommitInterval(), poll) {
		t.rewoundAt = 0 // Enough time and commits have passed since the rewind to trust the new consumption rate.
	}
}

// restart begins a new offset history at the given offset, and starts the measurement of the consumption rate over. The
// commit intervals and the times of earlier batch runs are kept.
func (t *Tracker) restart(at model.Instant, offset model.Offset) {
	t.runs.forgetOffsets()
	t.offsets = offsetHistory{}
	t.offsets.add(at, offset)
	t.variance.restart(at, offset)
	t.noteProgress(at)
	t.rateSince = at
	t.keptUpAt = at
	t.advances = 0
	t.finished = false
}

// RestartRate starts the measurement of the consumption rate over, unless the consumer keeps up.
func (t *Tracker) RestartRate() {
	if !t.keepsUp && t.offsets.len() > 0 {
		t.restart(t.seenAt, t.offsets.last)
	}
}

// rewind records that the committed offset has moved back to the given offset. That ends a stall.
func (t *Tracker) rewind(at model.Instant, offset model.Offset) {
	t.restart(at, offset)
	t.offsets.rewound = true
	t.rewoundAt = at
	t.stalled = false
}

// advance records that the committed offset has risen to the given offset. The first advance after a stall, or after a
// pause between two batch runs, starts the measurement of the rate over. The second advance ends a stall. poll is the
// poll interval, and waitUnit is the time unit of the limit for that pause.
func (t *Tracker) advance(at model.Instant, offset model.Offset, poll, waitUnit model.Millis) {
	newRun := t.RunEnded(at, waitUnit)
	if newRun {
		t.runs.begin(at, model.Known(t.offsets.last))
	}
	t.runs.advance(at)
	t.addCommitInterval(at.Sub(t.activeAt))

	firstAfterStall := t.stalled && t.advances == 0
	if newRun || firstAfterStall {
		t.rateSince = at
		t.advances = 0
		t.variance.restart(at, offset)
	}
	t.variance.add(at, offset, poll)
	t.offsets.add(at, offset)
	t.noteProgress(at)
	t.finished = false
	t.advances = min(t.advances+1, maxPoints)
	if t.advancing() {
		t.stalled = false
	}
}

// addCommitInterval records wait, the time for which the consumer had a lag before its committed offset rose, as a
// commit interval. Before the first rise (t.advances is 0), only part of the interval may have been observed, so wait
// counts only if it was long enough to be a stall.
func (t *Tracker) addCommitInterval(wait model.Millis) {
	switch {
	case t.advances > 0:
		t.intervals = t.intervals.add(wait)
	case t.stalled && t.intervals != nil:
		t.intervals = t.intervals.add(wait)
	case t.stalled:
		// This is the first interval, and it began before the first poll. On average, half of it was observed.
		t.intervals = t.intervals.add(2 * wait)
	}
}

// ranBetweenPolls reports whether a rise of the committed offset is the work of a job that joined, read and left
// between two polls. The group had no members before and has none now, and the consumer was last active clearly more
// than one poll interval ago.
func (t *Tracker) ranBetweenPolls(r Reading, poll model.Millis) bool {
	return t.membersLeft && r.NoMembers && float64(r.At.Sub(t.activeAt)) > missedPollFactor*float64(poll)
}

// addRunBetweenPolls records an advance as a whole batch run that no poll saw in progress. The wait before that run is
// not recorded as a commit interval.
func (t *Tracker) addRunBetweenPolls(at model.Instant, offset model.Offset) {
	t.runs.addWhole(at, t.offsets.last)
	t.variance.restart(at, offset)
	t.offsets.add(at, offset)
	t.noteProgress(at)
	t.rateSince = at
	t.advances = 1
	t.finished = false
}

// skipGap leaves a move of the committed offset out of the consumption rate, such as a jump over deleted records or a
// slow rise during an outage. It shifts the whole offset history so that it ends at the given time and offset, and the
// rate from before the move carries on.
func (t *Tracker) skipGap(at model.Instant, offset model.Offset) {
	gap := at.Sub(t.offsets.lastAt())
	t.runs.forgetOffsets()
	t.offsets.move(gap, offset-t.offsets.last)
	t.variance.restart(at, offset)
	t.rateSince = t.rateSince.Add(gap)
	t.keptUpAt = t.keptUpAt.Add(gap)
	t.noteProgress(at)
	t.seenAt = at
	t.rewoundAt = 0
	t.missedPolls = false
}

// lagIsNormal reports whether a lag is no more than the producers write during a few of the consumer's commit
// intervals. A consumer that keeps up already is allowed a little more, so that the answer does not flap.
func (t *Tracker) lagIsNormal(log *history.Log, lag model.Offset) bool {
	if t.intervals == nil || t.stalled {
		return false
	}
	if !t.advancing() && !t.keepsUp {
		return false
	}
	interval := t.CommitInterval()
	allowed := keepUpIntervals * max(interval, log.Poll())
	if t.keepsUp {
		allowed += allowed / keepUpSlackDivisor
	} else if float64(interval) > sawtoothPolls*float64(log.Poll()) {
		// Commits are so far apart that polls see the lag rise between them.
		// The lag grows until the next commit, and must still be normal just before that commit. The lag may equal what
		// is written in the time allowed, so the time until that commit is subtracted from it.
		untilNextCommit := max(0, interval-t.inactiveFor())
		allowed -= untilNextCommit
	}
	usualRate, _ := log.HighWatermarks().Rate(history.RateWindow(log))
	recentRate, _ := log.HighWatermarks().Rate(keepUpIntervals * interval)
	return float64(lag) <= max(usualRate, recentRate)*float64(allowed)
}
