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
	Topic    model.TopicID
	At       model.Instant // At is when the gap was seen.
	From, To model.Offset  // The offsets [From, To) were deleted.
	Lost     model.Offset  // Lost is how many of the deleted offsets count as unread.
	Skipped  model.Offset  // Skipped is how many offsets from To on the group jumped over.
	JumpedTo model.Offset  // JumpedTo is the first commit after the jump. Without Skipped, the offsets up to it are only in doubt.
	FromTime model.Instant // FromTime is the timestamp of a record at or before From, or 0 if unknown.
	// AddedAt is set, with StartUnseen, if a running consumer has found an added partition. It is when a poll first saw that.
	AddedAt model.Instant
	// MayBeMarkers is set if the deleted offsets may have been transaction markers or aborted records, so that Lost is 0.
	MayBeMarkers bool
	// The loss is inferred from a jump of the committed offset, which no poll saw below the log start.
	Inferred bool
	// The group may have read the Skipped offsets after all, so they are not added to the skip counter.
	MaybeRead bool
	Unwatched bool // The group may have caught up while no poll watched it, so no offset counts as lost either.
	AfterGap  bool // AfterGap is as in losses.Record.
	// AutoReset marks a range that only repeats what the offsets show: the group had no valid offset, and then committed at
	// the log end. Another Loss may have the same skipped offsets, with a verdict on whether they were read.
	AutoReset bool
	// Unsuspected is set if nothing but the commit at the log end points to a skip, so that the range does not page.
	Unsuspected bool
	// StartUnseen is set, with Unsuspected, if nothing shows that the consumer started without an offset. Only AutoReset then warns.
	StartUnseen bool
	Why         Invalid // Why is the form of the invalid offset.
	// AfterToolReset is set, with AutoReset, if a tool had given the group a valid offset, which its consumer may have ignored.
	AfterToolReset bool
	Expired        bool // The committed offset had expired.
	TopicDeleted   bool // The offsets were deleted with their topic.
	Early          bool // The offsets were not due under the topic's retention.
	Uncounted      bool // The offset has expired, and the loss is counted only if the group returns.
	Preexisting    bool // The offsets were deleted before the pair was first seen.
}

// Counters sums up a pair's losses.
type Counters struct {
	Lost       int64         // Lost counts the offsets that were deleted unread.
	Skipped    int64         // Skipped counts the offsets that were still in the log when a reset jumped over them.
	BelowSince model.Instant // BelowSince is since when the offset is below the log start, or 0 if it is not.
	// Last is when offsets were last lost, or were skipped by a reset that should page the operator. It is 0 if that
	// never happened.
	Last model.Instant
}

// BelowLogStart reports whether the committed offset is below the log start. It is false if the loss is in doubt, for
// example if the only deleted offset may be a transaction marker; see Doubt.
func (c Counters) BelowLogStart() bool { return c.BelowSince != 0 }

// lossCounter makes sure that each deleted offset is counted once. It starts at the first log start that is read for
// the pair. From then on, the pair is either within the log or below the log start, which sets BelowSince until the
// committed offset is within the log again.
//
// Invariant: no offset below countedUpTo is counted again, and countedUpTo only rises until the pair starts over on a
// new log or without an offset.
type lossCounter struct {
	Counters
	// countedUpTo is the log start up to which deleted offsets are accounted for, so that none counts twice.
	countedUpTo model.Offset
	hasBaseline bool // Counting has begun: countedUpTo has been given its first value.
	// The last two fields have nothing to do with losses. They are here because they fit into the struct's padding,
	// which saves memory.
	held Held
	// passStart is when the group began to read a compacted log or last rewound on it, in Unix seconds, or 0.
	passStart uint32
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
		// An offset that is known to be a marker is no loss. If that is unknown, the offset may still count as lost
		// once more offsets are deleted.
		if isMarker.IsKnown() {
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
	NoDoubt     Doubt = iota // The offset can be forecast.
	MaybeMarker              // Only one offset was deleted, and it may have been a transaction marker.
	// A share group is below the log start, but the broker gives no count of its unacknowledged offsets.
	NoShareCount
	// The committed offset was last fetched before the deletion, so the group may have moved on since.
	OldOffset
)

// Doubt returns why no forecast can be made from next, the offset that the group reads next, or NoDoubt if one can. It
// is meant for a pair that is not known to be losing records (Losses().BelowLogStart is false), although next may be
// below the log start.
func (q *Pair) Doubt(part *logstate.Partition, next model.Offset) Doubt {
	if q.share != nil && q.share.doubt != NoDoubt {
		return q.share.doubt
	}
	gap := part.Log().Start() - next
	if gap <= 0 {
		return NoDoubt
	}
	if gap > 1 || q.share != nil {
		// This gap would count as a loss if a poll had fetched the offset since the deletion. It does not, so the
		// offset is out of date.
		return OldOffset
	}
	// Exactly one offset was deleted. The records after it still get a forecast if it is known to be a transaction
	// marker, or if the group must read the topic (Required).
	if markerBelowStart(part).Or(false) || q.Required() || q.HasLoneRecord() {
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
	// The log start only rises. So one from an earlier poll proves a loss if it is above the offset, and otherwise
	// proves nothing.
	if _, fresh := log.StartRead().FreshSince(poll.Snapshot.Started); !fresh && offset >= logStart {
		return nil
	}
	// A consumer may still be processing records that it fetched before their deletion. Counting then waits for its
	// next commits, which show how much it has really missed.
	moreThanMarker := logStart-offset > 1 // A single deleted offset may be a transaction marker.
	if q.resets.tracker != nil && q.resets.tracker.ShouldDelayCounting() && moreThanMarker {
		q.counter.markBelowLogStart(now)
		return nil
	}
	if q.share != nil {
		return q.countDeletedOfShareGroup(poll, offset)
	}
	isMarker := markerBelowStart(poll.Partition)
	// If offset already lies beyond all trailing transaction markers, it is known to be a record.
	if q.hasSkippedMarkers() && !isMarker.IsKnown() {
		isMarker = model.Known(false)
	}
	lost := q.counter.observe(offset, logStart, isMarker, now)
	return q.countLoss(Loss{At: now, From: logStart - lost, To: logStart, Lost: lost})
}

// countDeletedOfShareGroup counts and returns what was newly deleted before a share group acknowledged it. offset is
// the first offset that may be unacknowledged. Nothing is counted in a poll that did not read the log end.
func (q *Pair) countDeletedOfShareGroup(poll *Poll, offset model.Offset) []Loss {
	if !poll.hasFreshEnd() {
		return nil
	}
	log := poll.Partition.Log()
	lost := q.share.newlyLost(&q.counter, log, offset, q.commit.Unfinished(), poll.Snapshot.At)
	// The lost offsets need not be adjacent, so the reported range begins at the lowest offset that may be
	// unacknowledged and is not counted yet.
	from := max(q.share.start, q.share.finished, q.counter.countedUpTo)
	return q.countLoss(Loss{At: poll.Snapshot.At, From: from, To: log.Start(), Lost: lost})
}

// lostBeforeFirstSeen returns the deleted offsets of a pair that is already below the log start in its first poll. They
// are reported as a Loss, but not added to the counters, which would otherwise rise again each time the exporter starts
// without a state file.
func (q *Pair) lostBeforeFirstSeen(poll *Poll) []Loss {
	log := poll.Partition.Log()
	from := q.remainder.NextToRead(q.offset)
	// So few unread offsets may be only transaction markers and aborted records.
	mayBeRemainder := log.End()-from <= maxRemainder
	hasExactGap := q.share == nil && !q.fromEarlierTopic
	if !q.counter.BelowLogStart() || mayBeRemainder || !hasExactGap {
		return nil
	}
	return []Loss{{Topic: q.topic, At: poll.Snapshot.At, From: from, To: log.Start(), Lost: log.Start() - from, Preexisting: true}}
}

// countDeletedLog counts and returns the offsets [from, end), which were unread at the last poll before their topic was
// deleted. If the group has probably read them since, they are returned but not counted.
func (q *Pair) countDeletedLog(from, end model.Offset, now model.Instant) []Loss {
	// A group whose commits kept reaching the log end has probably finished. That is not presumed of a Kafka share
	// group, for which q.share is set.
	probablyRead := q.consumer.ReadsToEnd() && q.share == nil
	if end > from && probablyRead {
		return []Loss{{Topic: q.topic, At: now, From: from, To: end, TopicDeleted: true}}
	}
	return q.countLoss(Loss{At: now, From: from, To: end, Lost: end - from, TopicDeleted: true})
}

// countGaps counts and returns a Loss for each gap, which is the offsets that a reset of the group's offset jumped
// over. A gap has deleted offsets [From, Start), and offsets [Start, Resumed) that were still in the log.
func (q *Pair) countGaps(g *model.Group, gaps []reset.Gap) (losses []Loss) {
	for _, gap := range gaps {
		loss := Loss{
			At:        gap.At,
			From:      min(gap.From, gap.Start),
			To:        gap.Start,
			Lost:      gap.Lost,
			Skipped:   max(0, gap.Resumed-gap.Start),
			JumpedTo:  gap.Committed,
			Inferred:  !gap.Observed,
			MaybeRead: gap.MaybeRead,
			Unwatched: gap.Unwatched,
		}
		if counted := q.countLoss(loss); counted != nil {
			losses = append(losses, counted...)
			q.counter.markCountedUpTo(gap.Start)
			q.yieldToDetector()
		}
		// Setting counter.Last makes the skip page. Without members, an operator has moved the offset on purpose, which
		// does not page.
		if q.pagesForSkipped(loss) && g.HasMembers() {
			q.counter.Last = gap.At
		}
	}
	return losses
}

// countLoss adds a loss to the counters and returns it. It returns nil if the loss has neither lost nor skipped offsets.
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
	if q.Required() && q.hasReadByOverride(loss) {
		// No page begins the warning, which must still come if the override is removed.
		loss.AutoReset = true
	}
	return q.describe(loss)
}

// describe returns a loss with its Topic and FromTime, which is the saved timestamp of the first unread record.
func (q *Pair) describe(loss Loss) []Loss {
	loss.Topic = q.topic
	loss.FromTime = model.Instant(q.resets.nextTimestamp) * 1000
	return []Loss{loss}
}
