// Package consumer recognises how a group reads one partition from its committed offsets: at a steady rate
// (trend.go), in scheduled runs (batch.go), in stop-start cycles (cycles.go), or not at all (stall.go).
package consumer

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/segments"
)

// Tracker follows one pair. The zero value has seen nothing. It allocates only once the offset moves, so that idle
// groups cost little.
type Tracker struct {
	offsets   offsetHistory
	variance  rateVariance
	runs      runs
	cycles    *cycles // nil until it resumes with a lag
	intervals *intervals
	advances  int32 // since rateSince

	polls       uint8 // counted up to 2
	stalled     bool  // until it has advanced twice
	keepsUp     bool
	missedPolls bool  // since seenAt
	restored    bool  // from a checkpoint, and not polled since
	finished    bool  // it caught up, lost its members and has not advanced since
	reads       bool  // see SeenReading
	unmoved     bool  // see State
	left        bool  // its group was seen without members since its last advance
	reachedEnd  uint8 // see ReadsToEnd
	outage      outage

	seenAt    model.Instant
	activeAt  model.Instant // the last poll in which it advanced or had no lag
	rateSince model.Instant // when it was first seen, rewound or resumed
	rewoundAt model.Instant // 0 once the new rate is known
	keptUpAt  model.Instant // until then the producers limited its rate
}

// Reading is one poll of a pair.
type Reading struct {
	At          model.Instant
	Offset, Lag model.Offset
	AfterLoss   bool // the consumer jumped to Offset over deleted records
	Inactive    bool // the group has shown no member or commit so far
	Undated     bool // lookups have yet to find the timestamp at Offset
	NoMembers   bool // the group had members and has none
}

// State is the verdict of the last poll.
type State struct {
	Rewound   bool // it moved back, and its new rate is unknown
	KeepsUp   bool // its lag is what its commit interval explains
	Stalled   bool
	Advancing bool // often enough for a trend
	SeenTwice bool
	ActiveAt  model.Instant // when it last advanced or had no lag
	Unmoved   bool          // it has done neither, and ActiveAt is when it was first seen
}

// State returns the verdict of the last poll.
func (t *Tracker) State() State {
	return State{t.rewoundAt != 0 && !t.stalled, t.keepsUp, t.stalled, t.advancing(), t.polls > 1, t.activeAt, t.unmoved}
}

// Observe takes one poll.
func (t *Tracker) Observe(l *history.Log, b *segments.Bases, r Reading) {
	t.noteMissedPolls(r.At, l.Poll())
	waitUnit := WaitUnit(l, r.At)
	advanced := t.polls > 0 && r.Offset > t.offsets.last
	t.unmoved = r.Lag > 0 && (t.polls == 0 || t.unmoved && r.Offset == t.offsets.last)
	if r.AfterLoss && t.wasRunning(waitUnit) || t.slowedByOutage(r, l.Poll()) {
		t.skipGap(r.At, r.Offset)
	} else {
		t.observeResumption(l, r, waitUnit)
		var timeout model.Millis
		if r.Offset == t.offsets.last { // otherwise it cannot stall
			timeout = t.stallTimeout(l, b, r)
		}
		t.observe(r, l.Poll(), waitUnit, timeout)
	}
	if r.Lag <= 0 {
		t.activeAt, t.stalled, t.rewoundAt = t.seenAt, false, 0
	}
	t.restored = false
	t.left = r.NoMembers || t.left && !advanced
	t.noteLogEnd(l, r, advanced)
	if t.keepsUp = r.Lag <= 0 || t.lagIsNormal(l, r.Lag); t.keepsUp {
		t.keptUpAt = t.offsets.lastAt()
		t.variance.restart(t.keptUpAt, t.offsets.last)
	}
}

// SkipPoll records that a poll showed nothing of this consumer. That time is no pause.
func (t *Tracker) SkipPoll() { t.missedPolls = true }

// ObserveEmptyGroup records that the group has no members. If it had caught up, it finished rather than crashed.
func (t *Tracker) ObserveEmptyGroup() {
	t.finished = t.finished || t.polls > 0 && t.keptUpAt >= t.activeAt
}

// MarkReading records that a consumer of the group reads the partition.
func (t *Tracker) MarkReading() { t.reads = true }

// SeenReading reports whether MarkReading was called.
func (t *Tracker) SeenReading() bool { return t.reads }

// ForgetTimes drops all that is dated by polls.
func (t *Tracker) ForgetTimes() { *t = Tracker{reads: t.reads} }

// CommitInterval returns the median time between commits; 0 if unknown.
func (t *Tracker) CommitInterval() model.Millis {
	if t.intervals == nil {
		return 0
	}
	return t.intervals.median
}

// Recent returns the committed offset n changes ago, and when it was first seen.
func (t *Tracker) Recent(n int) (o model.Offset, at model.Instant, ok bool) {
	if i := t.offsets.len() - 1 - n; i >= 0 {
		return t.offsets.offset(i), t.offsets.at(i), true
	}
	return 0, 0, false
}

// Steps yields the size and duration of the advances at the current rate, oldest first.
func (t *Tracker) Steps(yield func(model.Offset, model.Millis) bool) {
	for h, i := &t.offsets, 1; i < h.len(); i++ {
		// The first point is when the offset was first seen, not when it was committed.
		if h.at(i) > t.rateSince && (i > 1 || h.len() == 2) && !yield(h.offset(i)-h.offset(i-1), min(h.at(i), t.activeAt).Sub(h.at(i-1))) {
			return
		}
	}
}

func (t *Tracker) observe(r Reading, poll, waitUnit, stallTimeout model.Millis) {
	at, o := r.At, r.Offset
	if t.polls > 0 && at <= t.seenAt {
		return
	}
	if t.missedPolls && (!t.stalled || o != t.offsets.last) { // a stall that outlasts a gap keeps its start
		t.activeAt = t.activeAt.Add(max(0, at.Sub(t.seenAt)-poll))
	}
	t.seenAt, t.missedPolls, t.polls = at, false, min(t.polls+1, 2)
	switch {
	case t.polls == 1:
		t.restart(at, o)
	case o < t.offsets.last:
		t.restart(at, o)
		t.rewoundAt, t.stalled, t.offsets.rewound = at, false, true
	case o > t.offsets.last && t.left && r.NoMembers && float64(at.Sub(t.activeAt)) > missedPollFactor*float64(poll):
		t.runBetweenPolls(at, o)
	case o > t.offsets.last:
		t.advance(at, o, poll, waitUnit)
	case at.Sub(t.activeAt) > stallTimeout:
		t.stalled, t.advances = true, 0
	}
	if t.advances >= 2 && t.rewoundAt != 0 && at.Sub(t.rewoundAt) >= rewindSettling(t.CommitInterval(), poll) {
		t.rewoundAt = 0
	}
}

func (t *Tracker) restart(at model.Instant, o model.Offset) {
	t.runs.forgetOffsets()
	t.offsets = offsetHistory{}
	t.offsets.add(at, o)
	t.variance.restart(at, o)
	t.activeAt, t.rateSince, t.keptUpAt, t.advances, t.finished = at, at, at, 0, false
}

func (t *Tracker) advance(at model.Instant, o model.Offset, poll, waitUnit model.Millis) {
	wait := at.Sub(t.activeAt)
	newRun := t.RunEnded(at, waitUnit)
	t.runs.advance(at, newRun)
	if newRun {
		t.runs[len(t.runs)-1].from = model.Known(t.offsets.last)
	}
	if t.advances > 0 || t.stalled && t.intervals != nil {
		t.intervals = t.intervals.add(wait)
	} else if t.stalled { // the wait began before the first poll, which on average halved it
		t.intervals = t.intervals.add(2 * wait)
	}
	if newRun || t.stalled && t.advances == 0 {
		t.rateSince, t.advances = at, 0
		t.variance.restart(at, o)
	}
	t.variance.add(at, o, poll)
	t.offsets.add(at, o)
	t.activeAt, t.finished, t.advances = at, false, t.advances+1
	t.stalled = t.stalled && t.advances < 2
}

// runBetweenPolls takes the advance of a job that came and went unseen. The wait for it is no commit interval.
func (t *Tracker) runBetweenPolls(at model.Instant, o model.Offset) {
	t.runs.addWhole(at, t.offsets.last)
	t.variance.restart(at, o)
	t.offsets.add(at, o)
	t.activeAt, t.rateSince, t.advances, t.finished = at, at, 1, false
}

// skipGap shifts the history to end at o, so that the rate from before a loss or an outage carries on.
func (t *Tracker) skipGap(at model.Instant, o model.Offset) {
	gap := at.Sub(t.offsets.lastAt())
	t.runs.forgetOffsets()
	t.offsets.move(gap, o-t.offsets.last)
	t.variance.restart(at, o)
	t.rateSince, t.keptUpAt = t.rateSince.Add(gap), t.keptUpAt.Add(gap)
	t.activeAt, t.seenAt, t.rewoundAt = at, at, 0
	t.missedPolls = false
}

// observeResumption feeds an advance after a pause to the batch and cycle detectors.
func (t *Tracker) observeResumption(l *history.Log, r Reading, waitUnit model.Millis) {
	last := t.offsets.last
	advanced := t.polls > 0 && r.Offset > last
	// A run before the first poll that read everything ended when the next unread record was written.
	if advanced && len(t.runs) == 0 && last >= l.Start() && t.RunEnded(r.At, waitUnit) {
		if written, _ := l.Times().Newest(last); written.IsKnown() {
			t.runs.addUnobserved(min(written.Or(0), t.activeAt))
		}
	}
	if t.keepsUp || r.Offset < last {
		t.cycles = nil
	} else if advanced && t.inactiveFor() >= t.pauseLimit(waitUnit) { // missed polls are no pause
		t.cycles = t.cycles.observe(l, resumption{stopped: t.activeAt, at: r.At, offset: last})
	}
}

func (t *Tracker) lagIsNormal(l *history.Log, lag model.Offset) bool {
	if t.intervals == nil || t.stalled || t.advances < 2 && !t.keepsUp {
		return false
	}
	interval := t.CommitInterval()
	allowed := keepUpIntervals * max(interval, l.Poll())
	if t.keepsUp {
		allowed += allowed / keepUpSlackDivisor
	} else if float64(interval) > sawtoothPolls*float64(l.Poll()) { // it must hold just before the next commit too
		allowed -= max(0, interval-t.seenAt.Sub(t.activeAt))
	}
	usual, _ := l.Ends().Rate(history.RateWindow(l))
	recent, _ := l.Ends().Rate(keepUpIntervals * interval)
	return float64(lag) <= max(usual, recent)*float64(allowed)
}
