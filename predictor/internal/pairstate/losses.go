package pairstate

import (
	"cmp"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/logstate"
	"kafka-retention-exporter/predictor/internal/reset"
)

// Loss is a gap in what a group read. It has up to two parts: deleted offsets, and then offsets that were still in the
// log when the group jumped over them.
type Loss struct {
	Topic        model.TopicID
	At           model.Instant // At is when the gap was seen.
	From, To     model.Offset  // The offsets [From, To) were deleted.
	Lost         model.Offset  // Lost is how many of the deleted offsets count as unread.
	Skipped      model.Offset  // Skipped is how many offsets from To on the group jumped over.
	FromTime     model.Instant // FromTime is the timestamp of a record at or before From, or 0 if unknown.
	Inferred     bool          // The committed offset was never seen below the log start.
	MaybeRead    bool          // The Skipped offsets may have been read, and are not counted.
	Expired      bool          // The committed offset had expired.
	TopicDeleted bool          // The offsets were deleted with their topic.
	Preexisting  bool          // The offsets were deleted before the pair was first seen.
}

// Counters sums up a pair's losses.
type Counters struct {
	Lost       int64         // Lost counts the offsets that were deleted unread.
	Skipped    int64         // Skipped counts the offsets that were still in the log when a reset jumped over them.
	BelowSince model.Instant // BelowSince is since when the offset is below the log start, or 0 if it is not.
	Last       model.Instant // Last is when offsets were last lost, or skipped in a way that pages; 0 if never.
}

// BelowLogStart reports whether the committed offset is below the log start. It is false if the gap may be a
// transaction marker or is otherwise in doubt; see Doubt.
func (c Counters) BelowLogStart() bool { return c.BelowSince != 0 }

// lossCounter makes sure that each deleted offset is counted once. It starts at the first log start that is read for
// the pair. From then on, the pair is either within the log or below the log start, which sets BelowSince until the
// committed offset is within the log again.
//
// Invariant: no offset below countedUpTo is counted again, and countedUpTo only rises until the pair starts over on a
// new log or without an offset.
type lossCounter struct {
	Counters
	countedUpTo model.Offset // countedUpTo is the highest log start whose deletions are accounted for.
	hasBaseline bool         // setBaseline has given countedUpTo its first value.
	// The last two fields have nothing to do with losses. They are here because they fit into the struct's padding,
	// which saves memory.
	held      Held
	passStart uint32 // passStart is Pair.PassStart as a Unix time in seconds, or 0.
}

// markBelowLogStart records that the offset is below the log start. BelowSince keeps the time at which that was first
// recorded.
func (c *lossCounter) markBelowLogStart(now model.Instant) { c.BelowSince = cmp.Or(c.BelowSince, now) }

// markCountedUpTo records that the deletion of the offsets below end is accounted for.
func (c *lossCounter) markCountedUpTo(end model.Offset) { c.countedUpTo = max(c.countedUpTo, end) }

// setBaseline starts counting at the given log start, so that what was deleted before the pair was first seen does not
// count. Only the first call has an effect.
func (c *lossCounter) setBaseline(logStart model.Offset) {
	if !c.hasBaseline {
		c.hasBaseline = true
		c.countedUpTo = logStart
	}
}

// observe compares a committed offset with a log start that was read before it, and returns how many offsets are newly
// lost. A result of 0 or less means none. isMarker says whether the last deleted offset was a transaction marker: a gap
// of one offset counts only if that is known to be false.
func (c *lossCounter) observe(offset, logStart model.Offset, isMarker model.Maybe[bool], now model.Instant) (lost model.Offset) {
	c.setBaseline(logStart)
	mayBeOnlyMarker := logStart-offset == 1 && !c.BelowLogStart() && isMarker.Or(true)
	if mayBeOnlyMarker {
		if isMarker.IsKnown() { // Otherwise the offset may still count, once the gap has grown.
			c.markCountedUpTo(logStart)
		}
		return 0
	}
	lost = logStart - max(offset, c.countedUpTo)
	c.markCountedUpTo(logStart)
	if offset < logStart {
		c.markBelowLogStart(now)
	} else {
		c.BelowSince = 0
	}
	return lost
}

// markerBelowStart returns whether the last deleted offset was a transaction marker. That is unknown unless the
// leader's log files are read.
func markerBelowStart(part *logstate.Partition) (isMarker model.Maybe[bool]) {
	if files := part.Leader().Files; files != nil && files.Below.Start == part.Log().Start() {
		isMarker = files.Below.Marker
	}
	return isMarker
}

// Doubt is why an offset below the log start is neither counted as a loss nor forecast.
type Doubt uint8

// These are the values of Doubt.
const (
	NoDoubt      Doubt = iota // The offset can be forecast.
	MaybeMarker               // Only one offset was deleted, and it may have been a transaction marker.
	NoShareCount              // The broker does not count a share group's unacknowledged offsets.
	OldOffset                 // The offset was not read since the deletion, and the group may have moved.
)

// Doubt returns why the pair cannot be forecast from next, the offset that it reads next, or NoDoubt if it can. It is
// meant for a pair whose Losses().BelowLogStart is false.
func (q *Pair) Doubt(part *logstate.Partition, next model.Offset) Doubt {
	if q.share != nil && q.share.doubt != NoDoubt {
		return q.share.doubt
	}
	gap := part.Log().Start() - next
	if gap <= 0 {
		return NoDoubt
	}
	if gap > 1 || q.share != nil { // Had a poll read the offset since the deletion, it would have judged the gap.
		return OldOffset
	}
	// After a known marker, and for a required group, the records that follow the gap still need a forecast.
	if markerBelowStart(part).Or(false) || q.Required() {
		return NoDoubt
	}
	return MaybeMarker
}

// countDeleted compares the pair's offset with the log start, and counts and returns what was newly deleted unread.
func (q *Pair) countDeleted(poll *Poll) []Loss {
	log := poll.Partition.Log()
	now := poll.Snapshot.At
	offset := q.remainder.NextToRead(q.offset)
	logStart, known := log.StartRead().Get()
	if !known {
		return nil
	}
	// A log start from an earlier poll can prove a loss, but not its absence.
	if _, fresh := log.StartRead().FreshSince(poll.Snapshot.Started); !fresh && offset >= logStart {
		return nil
	}
	// A group that is still processing what it had fetched shows with its next commits how much it has really missed.
	moreThanMarker := logStart-offset > 1 // A single deleted offset may be a transaction marker.
	if q.resets.tracker != nil && q.resets.tracker.ShouldDelayCounting() && moreThanMarker {
		q.counter.markBelowLogStart(now)
		return nil
	}
	if q.share != nil {
		return q.countDeletedOfShareGroup(poll, offset)
	}
	isMarker := markerBelowStart(poll.Partition)
	if q.hasSkippedMarkers() && !isMarker.IsKnown() {
		isMarker = model.Known(false)
	}
	lost := q.counter.observe(offset, logStart, isMarker, now)
	return q.countLoss(Loss{At: now, From: logStart - lost, To: logStart, Lost: lost})
}

// countDeletedOfShareGroup counts and returns what was newly deleted before a share group acknowledged it. offset is
// the first that may be unacknowledged. Nothing is counted in a poll that did not read the log end.
func (q *Pair) countDeletedOfShareGroup(poll *Poll, offset model.Offset) []Loss {
	if !poll.hasFreshEnd() {
		return nil
	}
	log := poll.Partition.Log()
	lost := q.share.newlyLost(&q.counter, log, offset, q.commit.Unfinished(), poll.Snapshot.At)
	// The unacknowledged offsets need not be adjacent, so the range covers every place where they may be.
	from := max(q.share.start, q.share.finished, q.counter.countedUpTo)
	return q.countLoss(Loss{At: poll.Snapshot.At, From: from, To: log.Start(), Lost: lost})
}

// lostBeforeFirstSeen returns the gap of a pair that is below the log start in its first poll. The gap gets a loss
// record, but the counters leave it out: they would rise again each time the exporter starts without a state file.
func (q *Pair) lostBeforeFirstSeen(poll *Poll) []Loss {
	log := poll.Partition.Log()
	from := q.remainder.NextToRead(q.offset)
	mayBeRemainder := log.End()-from <= maxRemainder // So few offsets may be only markers and aborted records.
	hasExactGap := q.share == nil && !q.fromEarlierTopic
	if !q.counter.BelowLogStart() || mayBeRemainder || !hasExactGap {
		return nil
	}
	return []Loss{{Topic: q.topic, At: poll.Snapshot.At, From: from, To: log.Start(), Lost: log.Start() - from, Preexisting: true}}
}

// countDeletedLog counts and returns the offsets [from, end), which were unread at the last poll before their topic was
// deleted. If the group has probably read them since, they are returned but not counted.
func (q *Pair) countDeletedLog(from, end model.Offset, now model.Instant) []Loss {
	probablyRead := q.consumer.ReadsToEnd() && q.share == nil
	if end > from && probablyRead {
		return []Loss{{Topic: q.topic, At: now, From: from, To: end, TopicDeleted: true}}
	}
	return q.countLoss(Loss{At: now, From: from, To: end, Lost: end - from, TopicDeleted: true})
}

// countGaps counts and returns the losses in the gaps that resets of the group's offset have left.
func (q *Pair) countGaps(g *model.Group, gaps []reset.Gap) (losses []Loss) {
	for _, gap := range gaps {
		loss := Loss{
			At:        gap.At,
			From:      min(gap.From, gap.Start),
			To:        gap.Start,
			Lost:      gap.Lost,
			Skipped:   max(0, gap.Resumed-gap.Start),
			Inferred:  !gap.Observed,
			MaybeRead: gap.MaybeRead,
		}
		if counted := q.countLoss(loss); counted != nil {
			losses = append(losses, counted...)
			q.counter.markCountedUpTo(gap.Start)
		}
		if q.pagesForSkipped(loss) && g.HasMembers() { // An operator who moves a stopped group is not paged for that.
			q.counter.Last = gap.At
		}
	}
	return losses
}

// countLoss adds a loss to the counters, and returns it with Topic and FromTime filled in. It returns nil if the loss
// has neither lost nor skipped offsets.
func (q *Pair) countLoss(loss Loss) []Loss {
	if loss.Lost <= 0 && loss.Skipped == 0 {
		return nil
	}
	if loss.Lost > 0 {
		q.counter.Lost += int64(loss.Lost)
		q.counter.Last = loss.At
	}
	if !loss.MaybeRead {
		q.counter.Skipped += int64(loss.Skipped)
	}
	loss.Topic = q.topic
	loss.FromTime = model.Instant(q.resets.nextTimestamp) * 1000
	return []Loss{loss}
}
