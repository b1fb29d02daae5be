package reset

import "kafka-retention-exporter/model"

// Gap is what a group missed in one offset reset: some of the deleted offsets [From, Start), and the offsets
// [Start, Resumed) that were still in the log.
type Gap struct {
	At                   model.Instant
	From, Start, Resumed model.Offset
	// Lost estimates how many of the deleted offsets were neither read nor counted before.
	Lost model.Offset
	// Observed is true if the committed offset was seen below the log start.
	Observed bool
	// MaybeRead is true if the group may as well have read [Start, Resumed) before it committed.
	MaybeRead bool
}

// resetTarget is the value of auto.offset.reset that explains where a group has committed after a jump.
type resetTarget int

const (
	elsewhere resetTarget = iota // Neither value explains it. The cause may be a seek, by_duration, or faster reading.
	earliest                     // The group has resumed at the log start.
	latest                       // The group has resumed at the log end.
)

// advance is a rise of a group's committed offset that may have passed over deleted offsets.
type advance struct {
	rate           rate          // This is the group's consumption rate before the advance.
	from           model.Offset  // This is the committed offset before the advance.
	since          model.Instant // The group may have been reading from this time on.
	before         Reading       // This is the last reading before the group can have reached the deleted offsets.
	after          Reading       // This is the first reading with the new committed offset.
	resolution     model.Millis  // This is the time between two readings, and so how late a commit may be seen.
	wasRunning     bool          // The group was committing regularly before the advance.
	seenBelowStart bool          // The old committed offset was seen below the log start.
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

// explainedBySpeedUp reports whether faster reading, rather than a reset, explains a jump of the committed offset.
// progress is how far the group has advanced from the jump up to the reading r.
func (a *advance) explainedBySpeedUp(progress Step, r Reading) bool {
	spedUp := a.rate.exceeded(progress, a.resolution, inferredJumpFactor)
	if !spedUp {
		return false
	}
	// A group that keeps pace with the producers may be able to read faster still.
	keepsPace := progress.Offsets >= (r.End-a.after.End)/2
	readableAtNewRate := inferredJumpFactor * progress.perMs() * float64(a.after.At.Sub(a.since)+a.resolution)
	return keepsPace || float64(a.after.Committed-a.from) <= readableAtNewRate
}

// produceRate returns the offsets per millisecond that were appended between the readings before and after the advance.
func (a *advance) produceRate() float64 {
	return Step{a.after.End - a.before.End, max(1, a.after.At.Sub(a.before.At))}.perMs()
}

// resetTarget returns the value of auto.offset.reset that best explains the new committed offset.
func (a *advance) resetTarget() resetTarget {
	mayHaveReadAll := a.mayHaveReadAll()
	// If a required group was stopped below the log start, it may have skipped its backlog, however small that was.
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
		return false // The broker always moves a share group to the log start.
	}
	// librdkafka resets at its next fetch, long before the application has emptied its queue and commits. So a running
	// group may have been reset to the log end as it was at the deletion.
	endAtReset := a.endBeforeDeletion
	if !a.wasRunning {
		if a.before.End <= a.after.Start {
			return false // The whole backlog was deleted, so a reset to the log start would look the same.
		}
		// The group may have resumed before the previous reading, without committing yet.
		endAtReset = a.before.End - model.Offset(a.produceRate()*float64(a.before.At.Sub(a.since)))
	}
	margin := max(0, endAtReset-a.after.Start) / nearEndDivisor
	return a.after.Committed >= endAtReset-margin
}

// mayHaveReadAll reports whether the group is fast enough to have read from the log start up to its new offset.
func (a *advance) mayHaveReadAll() bool {
	return !a.exceedsReadable(a.after.Committed-a.after.Start, inferredJumpFactor)
}

// earliestResetTime returns the earliest time at which the group's offset can have been reset.
func (a *advance) earliestResetTime() model.Instant {
	if a.wasRunning {
		return a.before.At
	}
	return a.since
}

// atEnd reports whether the new commit shows no lag beyond what arrives between two readings.
func (a *advance) atEnd() bool {
	return float64(a.after.End-a.after.Committed) <= a.produceRate()*float64(a.resolution)
}

// suggestsReset reports whether a reset is the likely cause of an advance, if the deletion and the new commit were seen
// together and their order is unknown.
func (a *advance) suggestsReset() bool {
	// A single deleted offset may be a transaction marker.
	if a.after.Start-a.from <= 1 || a.after.belowStart() {
		return false
	}
	if !a.wasRunning {
		// A stopped group that appears at the log end may have caught up in time, or an operator may have moved it.
		return a.resetTarget() == earliest && a.after.Committed < a.before.End
	}
	// If the two readings are far apart, the deletion is assumed to lie near the middle between them.
	deletedAt := a.before.At.Add(max(0, a.after.At.Sub(a.before.At)/2-a.resolution))
	// The group was reset only if, at its usual rate, it had not reached the new log start by the deletion.
	return a.resetTarget() != elsewhere && a.from+a.rate.offsetsReadIn(deletedAt.Sub(a.since)) < a.after.Start
}

// gap returns the offsets that the group missed: the whole advance, less what the group is estimated to have read
// before and after its reset.
func (a *advance) gap() Gap {
	start := max(a.from, min(a.after.Start, a.after.Committed))
	g := Gap{At: a.after.At, From: max(a.from, a.after.Counted), Start: start, Resumed: start, Observed: a.seenBelowStart}
	elapsed := a.after.At.Sub(a.since)
	beyondStart := a.after.Committed - start
	var readBefore model.Offset // The group read this many offsets between its previous commit and the reset.
	switch a.resetTarget() {
	case earliest:
		readBefore = max(0, a.rate.offsetsReadIn(elapsed)-beyondStart)
	case latest:
		ago, readAfter := a.sinceResetToLatest()
		g.Resumed = max(start, a.after.Committed-readAfter)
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
		// Nothing dates the reset, so it is assumed to lie in the middle of the possible times.
		producedSince := model.Offset(produceRate * window / 2)
		return model.Millis(window / 2), min(producedSince, max(0, a.after.Committed-a.before.End))
	}
	// The group is slower than the producers, so its lag has grown steadily from 0 since the reset.
	lag := max(0, a.after.End-a.after.Committed)
	elapsed := min(window, float64(lag)/(produceRate-consumeRate))
	return model.Millis(elapsed), model.Offset(consumeRate * elapsed)
}
