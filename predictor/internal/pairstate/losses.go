package pairstate

import (
	"cmp"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/logstate"
	"kafka-retention-exporter/predictor/internal/reset"
)

// Loss is a gap in what a group read: Lost of the deleted offsets [From, To), and the Skipped offsets after To.
type Loss struct {
	Topic                   model.TopicID
	At                      model.Instant
	From, To, Lost, Skipped model.Offset
	FromTime                model.Instant // record timestamp at or before From; 0 if unknown
	Inferred                bool          // the committed offset was never seen below the log start
	MaybeRead               bool          // the Skipped offsets may have been read, and are not counted
	Expired                 bool          // the committed offset had expired
	TopicDeleted            bool          // the offsets went with their topic
}

// Counters sums up a pair's losses. An instant is 0 if there is none.
type Counters struct {
	Lost       int64         // deleted unread
	Skipped    int64         // still in the log when a reset jumped over them
	BelowSince model.Instant // since when the offset is below the log start
	Last       model.Instant // when a loss was last counted
}

// Below reports whether the offset is below the log start, and that is a loss.
func (c Counters) Below() bool { return c.BelowSince != 0 }

// lossCounter makes sure that each deleted offset is counted once.
type lossCounter struct {
	Counters
	counted model.Offset // the highest log start accounted for
	started bool
	held    Held
	pass    uint32 // see Pair.PassStart; in Unix seconds, and here because it fits the padding
}

func (c *lossCounter) markBelow(now model.Instant) { c.BelowSince = cmp.Or(c.BelowSince, now) }

// begin ignores what was deleted before the pair was first seen.
func (c *lossCounter) begin(start model.Offset) {
	if !c.started {
		c.started, c.counted = true, start
	}
}

// observe returns the newly lost offsets, given a log start that was read before the offset. A gap of one offset
// does not count unless it is known not to be a transaction marker.
func (c *lossCounter) observe(offset, start model.Offset, marker model.Maybe[bool], now model.Instant) (lost model.Offset) {
	c.begin(start)
	if start-offset == 1 && !c.Below() && marker.Or(true) {
		if marker.IsKnown() {
			c.counted = max(c.counted, start)
		}
		return 0
	}
	lost, c.counted = start-max(offset, c.counted), max(c.counted, start)
	if c.markBelow(now); offset >= start {
		c.BelowSince = 0
	}
	return lost
}

// markerBelowStart returns whether the last deleted offset was a transaction marker. Only the leader's files show it.
func markerBelowStart(p *logstate.Partition) (marker model.Maybe[bool]) {
	if files := p.Leader().Files; files != nil && files.Below.Start == p.Log().Start() {
		marker = files.Below.Marker
	}
	return marker
}

// Doubt is why an offset below the log start is neither counted as a loss nor forecast.
type Doubt uint8

// The doubts.
const (
	NoDoubt      Doubt = iota
	MaybeMarker        // the gap is one offset
	NoShareCount       // the broker does not count a share group's unacknowledged offsets
	OldOffset          // it was not read since the deletion, and the group may have moved
)

// Doubt examines the offset that a pair without a loss reads next.
func (q *Pair) Doubt(p *logstate.Partition, next model.Offset) Doubt {
	switch gap := p.Log().Start() - next; {
	case q.share != nil && q.share.doubt != NoDoubt:
		return q.share.doubt
	case gap > 1, gap == 1 && q.share != nil:
		return OldOffset
	case gap == 1 && !markerBelowStart(p).Or(false) && !q.Required(): // the records that follow still need a forecast
		return MaybeMarker
	}
	return NoDoubt
}

// countDeleted compares the offset with the log start. An old log start can prove a loss, but not its absence.
func (q *Pair) countDeleted(p *Poll) []Loss {
	l, offset := p.Partition.Log(), q.remainder.Skip(q.offset)
	start, known := l.StartRead().Get()
	_, freshStart := l.StartRead().FreshSince(p.Snapshot.Started)
	loss := Loss{At: p.Snapshot.At, To: start}
	switch {
	case !known || !freshStart && offset >= start:
	case q.resets.tracker != nil && q.resets.tracker.Waiting() && start-offset > 1:
		q.counter.markBelow(loss.At)
	case q.share == nil:
		marker := markerBelowStart(p.Partition)
		if q.Required() && q.remainder != nil { // its position has left the markers out
			marker = model.Known(marker.Or(false))
		}
		loss.Lost = q.counter.observe(offset, start, marker, loss.At)
		loss.From = start - loss.Lost
	case p.hasEnd():
		loss.Lost = q.share.lost(&q.counter, l, offset, q.commit.Unfinished(), loss.At)
		loss.From = max(q.share.start, q.share.finished, q.counter.counted) // unacknowledged offsets may be anywhere above
	}
	return q.count(loss)
}

// lostBeforeFirstSeen returns the gap of a pair that is below the log start in its first poll. It gets a loss record,
// but the counters leave it out: they would rise again with each start without a state file.
func (q *Pair) lostBeforeFirstSeen(p *Poll) []Loss {
	l, from := p.Partition.Log(), q.remainder.Skip(q.offset)
	mayBeRemainder := l.End()-from <= maxRemainder
	hasExactGap := q.share == nil && !q.recreated
	if !q.counter.Below() || mayBeRemainder || !hasExactGap {
		return nil
	}
	return []Loss{{Topic: q.topic, At: p.Snapshot.At, From: from, To: l.Start(), Lost: l.Start() - from}}
}

// countDeletedLog takes the offsets that were unread at the last poll before their topic was deleted. If the group
// has probably read them since, they are recorded but not counted.
func (q *Pair) countDeletedLog(from, end model.Offset, now model.Instant) []Loss {
	loss := Loss{At: now, From: from, To: end, Lost: end - from, TopicDeleted: true}
	if loss.Lost > 0 && q.consumer.ReadsToEnd() && q.share == nil {
		loss.Lost, loss.Topic = 0, q.topic
		return []Loss{loss}
	}
	return q.count(loss)
}

func (q *Pair) countGaps(g *model.Group, gaps []reset.Gap) (losses []Loss) {
	for _, gap := range gaps {
		loss := Loss{
			At: gap.At, From: min(gap.From, gap.Start), To: gap.Start,
			Lost: gap.Lost, Skipped: max(0, gap.Resumed-gap.Start), Inferred: !gap.Observed, MaybeRead: gap.MaybeRead,
		}
		if counted := q.count(loss); counted != nil {
			losses, q.counter.counted = append(losses, counted...), max(q.counter.counted, gap.Start)
		}
		if q.skipPages(loss) && g.HasMembers() { // an operator who moves a stopped group is not paged for it
			q.counter.Last = gap.At
		}
	}
	return losses
}

// count adds a loss to the counters and returns it completed, or nil if it is empty.
func (q *Pair) count(loss Loss) []Loss {
	if loss.Lost > 0 {
		q.counter.Lost, q.counter.Last = q.counter.Lost+int64(loss.Lost), loss.At
	} else if loss.Skipped == 0 {
		return nil
	}
	if !loss.MaybeRead {
		q.counter.Skipped += int64(loss.Skipped)
	}
	loss.Topic, loss.FromTime = q.topic, model.Instant(q.resets.nextTimestamp)*1000
	return []Loss{loss}
}
