package reset

import "kafka-retention-exporter/model"

// Gap is what a group missed in one reset: some of the deleted offsets [From, Start), and the
// offsets [Start, Resumed) that were still in the log.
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

// landing is the value of auto.offset.reset that explains a commit.
type landing int

const (
	elsewhere landing = iota // a seek, by_duration, or faster reading
	earliest
	latest
)

// advance is a rise of the committed offset that may have passed over deleted offsets.
type advance struct {
	rate       rate
	from       model.Offset
	since      model.Instant // the group may have been reading from this time on
	before     Reading       // the last reading before the group can have reached the gap
	after      Reading       // the first reading with the new committed offset
	resolution model.Millis  // time between two readings
	reading    bool          // the group was committing regularly
	observed   bool          // from was seen below the log start
	// uncommitted is how long a group that had stopped read, at an unknown rate, before this commit.
	uncommitted model.Millis

	endBeforeDeletion model.Offset
}

// exceeds reports whether the group cannot have read this many offsets since its previous commit.
func (a *advance) exceeds(offsets model.Offset, factor float64) bool {
	return a.rate.exceeded(Step{offsets, a.after.At.Sub(a.since)}, a.resolution, factor)
}

func (a *advance) isJump() bool {
	offsets := a.after.Committed - a.from
	if a.observed {
		return !a.reading || a.exceeds(offsets, observedJumpFactor)
	}
	return a.exceeds(offsets, inferredJumpFactor)
}

// explainedBy reports whether the reading that followed the jump, up to r, shows that the group has sped up enough.
// One that keeps pace with the producers may be faster still.
func (a *advance) explainedBy(since Step, r Reading) bool {
	if !a.rate.exceeded(since, a.resolution, inferredJumpFactor) {
		return false
	}
	reach := inferredJumpFactor * since.perMs() * float64(a.after.At.Sub(a.since)+a.resolution)
	return since.Offsets >= (r.End-a.after.End)/2 || float64(a.after.Committed-a.from) <= reach
}

// produceRate is in offsets per millisecond.
func (a *advance) produceRate() float64 {
	return Step{a.after.End - a.before.End, max(1, a.after.At.Sub(a.before.At))}.perMs()
}

func (a *advance) landing() landing {
	// librdkafka resets at its next fetch, long before the application has emptied its queue and commits.
	endAtReset := a.endBeforeDeletion
	if !a.reading { // it may have resumed before the previous reading without committing yet
		endAtReset = a.before.End - model.Offset(a.produceRate()*float64(a.before.At.Sub(a.since)))
	}
	endAtReset -= max(0, endAtReset-a.after.Start) / nearEndDivisor
	passedBacklog := !a.after.Share && a.after.Committed >= endAtReset && (a.reading || a.before.End > a.after.Start)
	// A required group that was stopped below the log start is in doubt, however small its backlog was.
	inDoubt := a.after.Required && a.observed && !a.reading
	switch {
	case passedBacklog && (inDoubt || !a.mayHaveReadAll()):
		return latest
	case a.mayHaveReadAll():
		return earliest
	}
	return elsewhere
}

// mayHaveReadAll reports whether the group is fast enough to have read from the log start up to its new offset.
func (a *advance) mayHaveReadAll() bool {
	return !a.exceeds(a.after.Committed-a.after.Start, inferredJumpFactor)
}

func (a *advance) earliestReset() model.Instant {
	if a.reading {
		return a.before.At
	}
	return a.since
}

// atEnd reports whether the new commit shows no lag beyond what arrives between two readings.
func (a *advance) atEnd() bool {
	return float64(a.after.End-a.after.Committed) <= a.produceRate()*float64(a.resolution)
}

// suggestsReset decides a jump whose order with the deletion was not observed. A stopped group that
// appears at the log end may have caught up in time, or an operator may have moved it.
func (a *advance) suggestsReset() bool {
	// One deleted offset may be a transaction marker.
	if a.after.Start-a.from <= 1 || a.after.below() {
		return false
	}
	if !a.reading {
		return a.landing() == earliest && a.after.Committed < a.before.End
	}
	// Over a long interruption, the deletion is taken to be near its middle.
	deletion := a.before.At.Add(max(0, a.after.At.Sub(a.before.At)/2-a.resolution))
	return a.landing() != elsewhere && a.from+a.rate.expected(deletion.Sub(a.since)) < a.after.Start
}

// gap takes what the group read before and after its reset off the advance.
func (a *advance) gap() Gap {
	start := max(a.from, min(a.after.Start, a.after.Committed))
	g := Gap{At: a.after.At, From: max(a.from, a.after.Counted), Start: start, Resumed: start, Observed: a.observed}
	var readBefore model.Offset
	switch a.landing() {
	case earliest:
		readBefore = max(0, a.rate.expected(a.after.At.Sub(a.since))-(a.after.Committed-start))
	case latest:
		ago, readAfter := a.sinceResetToLatest()
		g.Resumed = max(start, a.after.Committed-readAfter)
		hadTime := a.uncommitted > promptCommit && a.after.Committed-start <= maxReadPerMs*model.Offset(a.uncommitted)
		g.MaybeRead = hadTime || a.mayHaveReadAll()
		readBefore = a.rate.expected(a.after.At.Sub(a.since) - ago)
	case elsewhere:
		readBefore = a.rate.expected(a.before.At.Sub(a.since))
	}
	if !a.reading {
		readBefore = 0
	}
	g.Lost = max(0, start-max(g.From, a.from+readBefore))
	return g
}

// sinceResetToLatest estimates how long ago the group was put at the log end, and what it has read
// since. The lag of a group that is slower than the producers measures that time.
func (a *advance) sinceResetToLatest() (ago model.Millis, read model.Offset) {
	produce, consume := a.produceRate(), a.rate.perMs()
	window := float64(a.after.At.Sub(a.earliestReset()))
	if !a.rate.known() || produce <= consume {
		return model.Millis(window / 2), min(model.Offset(produce*window/2), max(0, a.after.Committed-a.before.End))
	}
	elapsed := min(window, float64(max(0, a.after.End-a.after.Committed))/(produce-consume))
	return model.Millis(elapsed), model.Offset(consume * elapsed)
}
