package kafkalog

import (
	"math"

	"kafka-retention-exporter/model"
)

// Batch describes one append: a record batch, or everything a follower got in one fetch.
type Batch struct {
	Base         model.Offset  // first offset
	Last         model.Offset  // last offset
	Size         model.Bytes   // on disk, compressed as stored
	MaxTimestamp model.Instant // largest record timestamp as stored; valid if HasTimestamp
	HasTimestamp bool          // false if the batch has no timestamps (-1 in its header)
}

// Active is the extra state of the active segment that decides when it rolls.
type Active struct {
	Created model.Instant              // time of the roll or of the last broker start, whichever is later
	First   model.Maybe[model.Instant] // largest timestamp of the segment's first batch, if it has one
	Jitter  model.Millis               // subtracted from segment.ms; drawn at Created
	Index   IndexFill
}

// RollCause is why a segment is rolled at an append.
type RollCause int

// The causes, in the order LogSegment.shouldRoll checks them.
const (
	RollBySize RollCause = iota + 1
	RollByTime
	RollByOffsetIndex
	RollByTimeIndex
	RollByRelativeOffset
)

// String names the cause.
func (c RollCause) String() string {
	switch c {
	case RollBySize:
		return "size"
	case RollByTime:
		return "time"
	case RollByOffsetIndex:
		return "offset index full"
	case RollByTimeIndex:
		return "time index full"
	case RollByRelativeOffset:
		return "relative offset"
	}
	return "invalid"
}

// DecideRoll reports whether the active segment rolls before a batch is appended
// (LogSegment.shouldRoll, 2.x to 4.x). An empty segment never rolls by time, but may for the last
// three causes. It is then replaced or, if the batch follows an offset gap, left as an empty closed
// segment.
func DecideRoll(segment model.Segment, a Active, in Batch, s model.Settings, now model.Instant) (cause RollCause, ok bool) {
	switch {
	case segment.Size > s.SegmentBytes-in.Size:
		return RollBySize, true
	case segment.Size > 0 && rollAge(a, in, now) > s.RollAfter()-a.Jitter:
		return RollByTime, true
	case a.Index.OffsetsFull():
		return RollByOffsetIndex, true
	case a.Index.TimesFull():
		return RollByTimeIndex, true
	case in.Last-segment.Base > math.MaxInt32:
		// Index entries hold 32-bit offsets relative to the base (OffsetIndex.canAppendOffset).
		return RollByRelativeOffset, true
	}
	return 0, false
}

// rollAge returns the age that is compared with segment.ms (LogSegment.timeWaitedForRoll). It is a
// difference of record timestamps, so a batch with older timestamps never causes a roll. The
// broker's clock is used only if the first batch has no timestamp.
func rollAge(a Active, in Batch, now model.Instant) model.Millis {
	first, ok := a.First.Get()
	if !ok {
		return now.Sub(a.Created)
	}
	if !in.HasTimestamp {
		return model.Instant(noTimestamp).Sub(first)
	}
	return in.MaxTimestamp.Sub(first)
}

// noTimestamp is RecordBatch.NO_TIMESTAMP. The broker uses it like any timestamp, which gives a
// negative age.
const noTimestamp = -1
