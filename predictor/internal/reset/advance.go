package reset

import "kafka-retention-exporter/model"

// Gap is what a group missed in one offset reset: some of the deleted offsets [From, Start), and the offsets
// [Start, Resumed) that were still in the log.
type Gap struct {
	At                   model.Instant
	From, Start, Resumed model.Offset
	// Committed is the first commit after the reset. Resumed is an estimate, which lies no further on.
	Committed model.Offset
	// Lost estimates how many of the deleted offsets the group had not read, less those already counted as lost.
	Lost model.Offset
	// Observed is true if the committed offset was seen below the log start.
	Observed bool
	// MaybeRead is true if the group may have read, rather than skipped, the offsets from Start up to Resumed.
	MaybeRead bool
	// Unwatched is true if the group may as well have caught up while no poll watched it. Lost is then 0.
	Unwatched bool
}

// resetTarget is the value of auto.offset.reset that explains where a group has committed after a jump.
type resetTarget int

const (
	// The group has resumed at neither the log start nor the log end. The cause may be a seek,
	// auto.offset.reset=by_duration, or faster reading.
	elsewhere resetTarget = iota
	earliest              // The group has resumed at the log start.
	latest                // The group has resumed at the log end.
)

// advance is a rise of a group's committed offset that may have passed over deleted offsets.
type advance struct {
	rate           rate          // This is the group's consumption rate before the advance.
	from           model.Offset  // This is the committed offset before the advance.
	since          model.Instant // The group is assumed to have read on from its old offset since this time.
	before         Reading       // This is the last observation from before the group can have been reset.
	after          Reading       // This is the first observation that shows the new committed offset.
	resolution     model.Millis  // The committed offset is fetched at this interval, so a commit may be seen this late.
	wasRunning     bool          // The group was committing regularly before the advance.
	seenBelowStart bool          // The old committed offset was seen below the log start.
	unwatched      bool          // The poll that saw the advance came over MaxCommitInterval late.
	// uncommitted is how long a group that had stopped may have read, at an unknown rate, before this commit.
	uncommitted model.Millis
	// endBeforeDeletion is the log end offset when the group was last seen at or above the log start.
	endBeforeDeletion model.Offset
}

// exceedsReadable reports whether a number of offsets is more than factor times what the group can have read since its
// previous commit.
func (a *advance) exceedsReadable(offsets model.Offset, factor float64) bool {
	return a.rate.exceeded(Step{offsets, a.after.At.Sub(a.since)}, a.resolution, factor)
}

// isJump reports whether the committed offset has advanced further than the group can have read. Less evidence is
// needed if the old offset was seen below the log start, and none if the group had also stopped.
func (a *advance) isJump() bool {
	offsets := a.after.Committed - a.from
	if a.seenBelowStart {
		return !a.wasRunning || a.exceedsReadable(offsets, observedJumpFactor)
	}
	return a.exceedsReadable(offsets, inferredJumpFactor)
}

// explainedBySpeedUp reports whether a jump of the committed offset is explained by the group consuming faster than
// before, rather than by an offset reset. progress is the group's advance from the jump up to the later observation r.
func (a *advance) explainedBySpeedUp(progress Step, r Reading) bool {
	if !a.spedUp(progress) {
		return false
	}
	// A group that has read its old backlog, and at least half of what was produced since the jump, may be limited by
	// the producers. Its true speed may then be higher than progress shows.
	hasReadBacklog := r.Committed >= a.before.End
	keepsUp := hasReadBacklog && progress.Offsets >= (r.End-a.after.End)/2
	readableAtNewRate := inferredJumpFactor * progress.perMs() * float64(a.after.At.Sub(a.since)+a.resolution)
	return keepsUp || float64(a.after.Committed-a.from) <= readableAtNewRate
}

// spedUp reports whether the group's progress since the advance is clearly faster than it was before.
func (a *advance) spedUp(progress Step) bool {
	// The progress began at the commit that made the advance, which was this old on average when it was first seen.
	commitAge := min(a.rate.interval(), a.resolution) / 2
	usual := a.rate.offsetsReadIn(progress.Took + commitAge)
	isAboveMeanRate := float64(progress.Offsets) > inferredJumpFactor*float64(usual)
	return isAboveMeanRate && a.rate.exceeded(progress, a.resolution, inferredJumpFactor)
}

// mayHaveCaughtUp reports whether a running group has reached the log end while no poll watched it, and is still there
// at the later observation r. It may then have been scaled up before the deletion, and have read everything.
func (a *advance) mayHaveCaughtUp(r Reading, poll model.Millis) bool {
	if !a.unwatched || !a.wasRunning || a.seenBelowStart || a.resetTarget() != latest {
		return false
	}
	commitAge := max(poll, r.CommitInterval) + poll/2
	return float64(r.End-r.Committed) <= a.produceRate()*float64(commitAge)
}

// unwatchedGap returns all that the group may have missed, if it may also have caught up.
func (a *advance) unwatchedGap() Gap {
	g := a.gap()
	g.Lost, g.Resumed = 0, a.after.Committed
	g.MaybeRead, g.Unwatched = true, true
	return g
}

// produceRate returns the offsets per millisecond that were appended between the readings before and after the advance.
func (a *advance) produceRate() float64 {
	return Step{a.after.End - a.before.End, max(1, a.after.At.Sub(a.before.At))}.perMs()
}

// resetTarget returns the value of auto.offset.reset that best explains the new committed offset.
func (a *advance) resetTarget() resetTarget {
	mayHaveReadAll := a.mayHaveReadAll()
	// Required means that the group is configured as having to read this topic. If such a group was stopped below the
	// log start, it is suspected of skipping its backlog, even a backlog small enough to have been read.
	mayHaveSkipped := a.after.Required && a.seenBelowStart && !a.wasRunning
	switch {
	case a.passedBacklog() && (mayHaveSkipped || !mayHaveReadAll):
		return latest
	case mayHaveReadAll:
		return earliest
	}
	return elsewhere
}

// passedBacklog reports whether the new committed offset is as far on as a reset to the log end would have put it.
func (a *advance) passedBacklog() bool {
	if a.after.Share {
		return false // A share group is never reset to the log end: the broker moves it to the log start.
	}
	// A running group may have been reset as early as the deletion, so use the log end from just before that.
	// librdkafka, for example, resets at its next fetch, long before the application has emptied its queue and commits.
	endAtReset := a.endBeforeDeletion
	if !a.wasRunning {
		if a.before.End <= a.after.Start {
			return false // The whole backlog was deleted, so a reset to the log start would look the same.
		}
		// The stopped group may have resumed as early as a.since without committing. Estimate the log end at that time.
		endAtReset = a.before.End - model.Offset(a.produceRate()*float64(a.before.At.Sub(a.since)))
	}
	return ReachesEnd(a.after.Committed, a.after.Start, endAtReset)
}

// mayHaveReadAll reports whether the group is fast enough to have read from the log start up to its new offset.
func (a *advance) mayHaveReadAll() bool {
	return !a.exceedsReadable(a.after.Committed-a.after.Start, inferredJumpFactor)
}

// earliestResetTime returns the earliest time at which the group's offset can have been reset. For a running group that
// is the last observation known to precede the reset. For a stopped group it is when it is assumed to have resumed.
func (a *advance) earliestResetTime() model.Instant {
	if a.wasRunning {
		return a.before.At
	}
	return a.since
}

// atEnd reports whether the group is at the log end after the advance: its lag is at most what is produced in
// a.resolution, the time between two fetches of its committed offset.
func (a *advance) atEnd() bool {
	return float64(a.after.End-a.after.Committed) <= a.produceRate()*float64(a.resolution)
}

// suggestsReset reports whether an offset reset is the likely cause of the advance. It is for the case that one
// observation shows both a higher log start and a higher committed offset, so that their order is unknown.
func (a *advance) suggestsReset() bool {
	// There is no sign of a reset if the group is still below the log start, or if at most one offset from its old
	// position on was deleted. A single offset may be a transaction marker rather than a record.
	if a.after.Start-a.from <= 1 || a.after.belowStart() {
		return false
	}
	if !a.wasRunning {
		// For a stopped group, only resuming at the log start suggests a reset. If it appears at the log end, it may
		// have caught up before the deletion, or an operator may have moved it.
		return a.resetTarget() == earliest && a.after.Committed < a.before.End
	}
	// The deletion happened between the observations a.before and a.after. It is assumed to lie one fetch interval
	// (a.resolution) before their midpoint, but not before a.before.
	deletedAt := a.before.At.Add(max(0, a.after.At.Sub(a.before.At)/2-a.resolution))
	// The group was reset only if, at its usual rate, it had not reached the new log start by the deletion.
	return a.resetTarget() != elsewhere && a.from+a.rate.offsetsReadIn(deletedAt.Sub(a.since)) < a.after.Start
}

// gap returns the offsets that the group missed in a reset: the whole rise of its committed offset, less what it is
// estimated to have read before and after the reset. Offsets below a.after.Counted have been counted as lost already.
func (a *advance) gap() Gap {
	start := max(a.from, min(a.after.Start, a.after.Committed))
	g := Gap{At: a.after.At, From: max(a.from, a.after.Counted), Start: start, Resumed: start, Observed: a.seenBelowStart}
	g.Committed = a.after.Committed
	elapsed := a.after.At.Sub(a.since)
	beyondStart := a.after.Committed - start
	var readBefore model.Offset // The group read this many offsets between its previous commit and the reset.
	switch a.resetTarget() {
	case earliest:
		readBefore = max(0, a.rate.offsetsReadIn(elapsed)-beyondStart)
	case latest:
		ago, readAfter := a.sinceResetToLatest()
		g.Resumed = max(start, a.after.Committed-readAfter)
		// a.uncommitted is how long a restarted group may have been consuming before this commit.
		hadTimeToRead := a.uncommitted > promptCommit && beyondStart <= maxReadPerMs*model.Offset(a.uncommitted)
		g.MaybeRead = hadTimeToRead || a.mayHaveReadAll()
		readBefore = a.rate.offsetsReadIn(elapsed - ago)
	case elsewhere:
		readBefore = a.rate.offsetsReadIn(a.before.At.Sub(a.since))
	}
	if !a.wasRunning {
		readBefore = 0
	}
	firstLost := max(g.From, a.from+readBefore)
	g.Lost = max(0, start-firstLost)
	return g
}

// sinceResetToLatest estimates how long ago the group was reset to the log end, and how many offsets it has read since.
func (a *advance) sinceResetToLatest() (ago model.Millis, read model.Offset) {
	produceRate, consumeRate := a.produceRate(), a.rate.perMs()
	window := float64(a.after.At.Sub(a.earliestResetTime()))
	if !a.rate.known() || produceRate <= consumeRate {
		// Only a lag that grows at a known rate shows when the reset happened. Here there is none, so the reset is
		// assumed to lie in the middle of the window in which it can have happened.
		producedSince := model.Offset(produceRate * window / 2)
		return model.Millis(window / 2), min(producedSince, max(0, a.after.Committed-a.before.End))
	}
	// The group is slower than the producers, so its lag has grown steadily from 0 since the reset.
	lag := max(0, a.after.End-a.after.Committed)
	elapsed := min(window, float64(lag)/(produceRate-consumeRate))
	return model.Millis(elapsed), model.Offset(consumeRate * elapsed)
}
