package pairstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/reset"
	"kafka-retention-exporter/predictor/internal/retention"
)

// resetDetector finds the losses that auto.offset.reset hides, when it moves a consumer past deleted records before a
// poll sees its offset below the log start. It runs a reset.Tracker, but only while a deletion is near or has just
// happened, because most pairs never need one.
//
// The detector is off while tracker is nil. It turns on when the committed offset is below the log start or may have
// jumped over deleted offsets, and when SetSampled announces reads between polls. It turns off once the tracker is idle
// and no such reads are planned, or when two consecutive offsets cannot be compared. Its methods read the rest of the
// Pair, but never change it.
type resetDetector struct {
	tracker       *reset.Tracker
	nextTimestamp uint32 // nextTimestamp is a Unix time in seconds at or before the first unread record, or 0.
	sampled       bool   // The pair's offsets are also read between polls.
	purges        bool   // The group deletes what it has read, so the log start follows its commits.
	obsolete      bool   // The last poll's commit moved back to a long deleted offset; see Pair.isObsolete.
	// A reset has moved the committed offset, and the jump has yet to be left out of the consumption rate.
	jumped bool
}

// observe returns the ranges of offsets that auto.offset.reset has made the group jump over, as far as this poll
// establishes them. It must be called before the pair stores the poll's commit.
func (d *resetDetector) observe(q *Pair, poll *Poll) (gaps []reset.Gap) {
	if !q.hasComparableOffset(poll) {
		d.tracker = nil
		return nil
	}
	commit, fresh := poll.Commit.FreshSince(poll.Snapshot.Started)
	if !fresh {
		return nil
	}
	if commit.Unfinished == model.Known[model.Offset](0) { // A share group has acknowledged everything.
		d.tracker = nil
		return nil
	}
	reading := q.resetReading(poll, commit.Offset)
	if d.tracker != nil || q.mayBeOvertaken(poll, &reading) {
		// Working on a copy saves an allocation: the tracker of a lagging group is usually dropped again at once.
		tracker := d.resumeTracker(q, poll.Partition.Log())
		gaps = q.feedResetTracker(&tracker, poll.Group, reading)
		d.jumped = d.jumped || tracker.JumpedSince(q.readAt)
		d.tracker = nil
		// The tracker is kept if it follows a possible reset, if the offsets will be read again before the next poll,
		// or if this poll did not get the log end.
		if !tracker.Idle() || d.sampled || reading.OldEnd {
			d.tracker = new(tracker)
		}
	}
	d.detectPurge(q, poll, reading.Start)
	return gaps
}

// hasComparableOffset reports whether a jump from the pair's offset to the offset in this poll could show a reset. It
// cannot if the pair is new, if its offset is from an earlier topic, or if it has had no current offset for a while.
func (q *Pair) hasComparableOffset(poll *Poll) bool {
	if !q.counter.hasBaseline || q.fromEarlierTopic {
		return false
	}
	return !q.longRemoved(poll.Partition.Log(), poll.Snapshot.Started) && !q.sourceHadGap(poll)
}

// longRemoved reports whether the offset has been missing for longer than a coordinator that is loading may omit it.
func (q *Pair) longRemoved(log *history.Log, now model.Instant) bool {
	return q.IsRemoved() && now.Sub(q.readAt) > missingPolls*log.Poll()
}

// resetReading returns the offsets of a poll in the form that a reset.Tracker needs to detect an offset reset. OldStart
// and OldEnd are set if this poll did not get the log start or the log end, and the log end is then extrapolated.
func (q *Pair) resetReading(poll *Poll, committed model.Offset) reset.Reading {
	log := poll.Partition.Log()
	committedAt, _ := poll.Commit.At()
	startAt, _ := log.StartRead().At()
	_, freshStart := log.StartRead().FreshSince(poll.Snapshot.Started)
	reading := reset.Reading{
		At:        committedAt,
		Start:     log.Start(),
		Committed: q.share.skipFinished(committed),
		End:       log.End(),
		OldStart:  !freshStart,
		OldEnd:    !poll.hasFreshEnd(),
		// If the poll was held up, as by a slow broker, a deletion and a reset may both have happened between the read
		// of the log start and the read of the committed offset.
		EarlyStart: freshStart && poll.commitAnsweredBy().Sub(startAt) > minResetTime,
	}
	if reading.OldEnd {
		reading.End = max(reading.Committed, log.ExpectedEnd(reading.At))
	}
	return reading
}

// mayBeOvertaken reports whether retention may have overtaken the group: its offset is or was below the log start, or
// it has risen from an offset that may have been deleted since the last poll. The latter includes a log start that is
// from an earlier poll (OldStart), or was read well before the committed offset (EarlyStart).
func (q *Pair) mayBeOvertaken(poll *Poll, reading *reset.Reading) bool {
	if q.counter.BelowLogStart() || reading.Committed < reading.Start {
		return true
	}
	// For two kinds of group, a jump past the log start is no sign of a reset. One that keeps up jumps with every burst
	// of records, and one that deletes what it has read is always just ahead of the log start.
	if q.consumer.State().KeepsUp || q.purgesLog(poll) {
		return false
	}
	advanced := reading.Committed > q.offset
	startMayHavePassed := reading.Start > q.offset || reading.OldStart || reading.EarlyStart
	return advanced && startMayHavePassed
}

// purgesLog reports whether the group deletes the records that it has read, as Kafka Streams does on repartition
// topics.
func (q *Pair) purgesLog(poll *Poll) bool {
	return q.resets.purges || retention.PurgedByStreams(poll.Key.Topic)
}

// LeadsLogStart reports whether the log start offset, which rose after a time, is where the group has committed since about
// then. Its application then seems to purge the log. Unlike purgesLog, this does not rely on the estimated segments.
func (q *Pair) LeadsLogStart(log *history.Log, after model.Instant) bool {
	wasOvertaken := q.resets.jumped || q.counter.BelowLogStart() || q.Losses().Last >= after
	if !q.HasOffset() || wasOvertaken {
		return false
	}
	earlier := q.consumer.OffsetAt(after.Add(-purgeDelayPolls * log.Poll())).Or(q.offset)
	return earlier <= log.Start() && log.Start() <= q.offset
}

// detectPurge decides at each new deletion whether the group itself deletes the records that it has read (purges the
// log). It does if the deletion does not look like retention's, which removes whole segments, and ends just behind a
// group that reads normally.
func (d *resetDetector) detectPurge(q *Pair, poll *Poll, logStart model.Offset) {
	commitBefore, _, hasAdvanced := q.consumer.OffsetChangesAgo(1)
	newDeletion := logStart > q.counter.countedUpTo
	if !hasAdvanced || !newDeletion {
		return
	}
	// Retention always leaves the log start on a segment's base offset. A group that is known to delete what it has
	// read (d.purges) may also do so by chance.
	notByRetention := d.purges || !poll.Partition.StartIsBase()
	readsNormally := d.tracker == nil && !d.jumped && !q.counter.BelowLogStart()
	d.purges = notByRetention && readsNormally && logStart >= commitBefore
}

// isObsolete reports whether a commit moves a reading group back to an offset that was deleted before the previous
// poll. Such a commit is taken for a mistake and ignored, because the group is already past those records. It counts as
// a real rewind once the group stays there for maxObsoleteAge longer than its commit interval.
func (q *Pair) isObsolete(committed, logStart model.Offset, now model.Instant) bool {
	if !q.hasOrHadOffset() || q.share != nil {
		return false
	}
	if committed >= min(q.offset, q.counter.countedUpTo, logStart) {
		return false
	}
	// If several consumers overwrite each other's commits, the slowest may really be at that deleted offset.
	if q.rare().alternation.isConfirmed() {
		return false
	}
	state := q.consumer.State()
	wasReading := q.resets.obsolete || state.Advancing || state.KeepsUp
	return wasReading && now.Sub(state.ActiveAt) <= q.consumer.CommitInterval()+maxObsoleteAge
}

// resumeTracker returns a copy of the detector's reset.Tracker, or a new one if there is none.
func (d *resetDetector) resumeTracker(q *Pair, log *history.Log) reset.Tracker {
	if d.tracker != nil {
		return *d.tracker
	}
	return q.newTracker(log)
}

// newTracker starts a reset.Tracker from the offsets of the pair's last poll and from the recent rises of its committed
// offset. q.counter.countedUpTo, the offset up to which deletions are accounted for, stands in for the log start of that poll.
func (q *Pair) newTracker(log *history.Log) reset.Tracker {
	last := reset.Reading{At: q.readAt, Start: q.counter.countedUpTo, Committed: q.remainder.NextToRead(q.offset), End: q.offset}
	// The log end at that poll is known only if the history of the log end reaches back that far.
	if firstSampleAt, _, ok := log.HighWatermarks().First(); ok && firstSampleAt.Sub(last.At) < log.Poll() {
		last.End = model.Offset(log.HighWatermarks().At(last.At))
	}
	// countedUpTo normally equals the last poll's log start. It is lower if the offset is below the log start and that
	// loss is not counted yet, as when the exporter restarted while it delayed the count. The present log start is then
	// used instead.
	lossNotCountedYet := q.counter.BelowLogStart() && q.counter.countedUpTo <= q.offset
	if lossNotCountedYet {
		last.Start = log.Start()
	}
	advancedAt := last.At // This is when the committed offset last rose, or the last poll if that is unknown.
	if offset, _, ok := q.consumer.OffsetChangesAgo(0); ok && offset == last.Committed {
		advancedAt = q.consumer.State().ActiveAt
	}
	tracker := reset.New(log.Poll(), last, advancedAt)
	for offsets, took := range q.consumer.Steps {
		tracker.AddStep(reset.Step{Offsets: offsets, Took: took})
	}
	return tracker
}

// feedResetTracker completes a reading of the offsets with what is known of the pair and its group, and passes it to
// the tracker. It returns the ranges of offsets that the tracker finds an offset reset to have jumped over. A commit is
// Obsolete if it moves back to a long deleted offset, and Counted is the offset up to which losses are counted.
func (q *Pair) feedResetTracker(tracker *reset.Tracker, g *model.Group, reading reset.Reading) []reset.Gap {
	reading.Obsolete = q.isObsolete(reading.Committed, reading.Start, reading.At)
	reading.CommitInterval = q.consumer.CommitInterval()
	reading.Committed = q.remainder.NextToRead(reading.Committed)
	reading.Counted = q.counter.countedUpTo
	reading.NoMembers = ConsumersLeft(g)
	reading.External = g.Kind == model.KindExternal
	reading.Required = q.Required()
	if q.share != nil {
		reading.Share = true
		reading.Counted = max(reading.Counted, q.share.countedUpTo)
	}
	return tracker.Observe(reading)
}

// SetSampled records whether the pair's offsets will be read again, and passed to ObserveSample, before the next poll.
// If so, it turns the reset detector on.
func (q *Pair) SetSampled(log *history.Log, sampled bool) {
	q.resets.sampled = sampled
	if sampled {
		q.resets.tracker = new(q.resets.resumeTracker(q, log))
	}
}

// ObserveSample passes offsets that were read between two polls to the reset detector, and counts and returns the
// losses that they show. EarlyStart tells the detector that a deletion and a reset may both have happened between the
// reads of the log start and of the committed offset.
func (q *Pair) ObserveSample(g *model.Group, sample model.OffsetSample) []Loss {
	if q.resets.tracker == nil || q.rare().overshoot.keepsPosition() {
		return nil
	}
	gaps := q.feedResetTracker(q.resets.tracker, g, reset.Reading{
		At:         sample.At,
		Start:      sample.LogStart,
		Committed:  q.share.skipFinished(sample.Committed),
		End:        sample.End,
		EarlyStart: true,
		Sampled:    true,
	})
	return q.countGaps(g, gaps)
}

// ResetUndecided reports whether the group's next commits may reveal a loss that a reset has hidden.
func (q *Pair) ResetUndecided() bool { return q.resets.tracker != nil && q.resets.tracker.Undecided() }

// JumpUnconfirmed reports whether the committed offset seems to be the result of a reset, which the next commits have
// yet to confirm or disprove.
func (q *Pair) JumpUnconfirmed() bool {
	if q.resets.tracker == nil {
		return false
	}
	_, ok := q.resets.tracker.BeforeJump()
	return ok
}

// NeedsLogStart reports whether the log start must be read at every poll to count this pair's losses: counting has not
// begun yet, the offset is below the log start, or an offset reset is being watched for.
func (q *Pair) NeedsLogStart() bool {
	return !q.counter.hasBaseline || q.counter.BelowLogStart() || q.resets.tracker != nil
}
