package segments

import (
	"math"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
)

// roller derives each segment base from the previous base, as LogSegment.shouldRoll does: a segment rolls at the first
// record more than segment.ms after its own first record, or where it reaches segment.bytes, whichever comes first.
type roller struct {
	log         *history.Log
	bases       *Bases
	change      *configChange
	now         model.Instant
	length      model.Offset               // If positive, a segment is full after this many offsets.
	interpolate bool                       // If set, bases are interpolated instead of waiting for timestamp lookups.
	pending     model.Maybe[model.Instant] // pending is the timestamp that must be looked up to find the next base.
	neverFull   sizeTest                   // A segment has failed this test, and so will all that begin later.
}

// sizeTest asks whether a segment has limit bytes by offset end.
type sizeTest struct {
	limit model.Bytes
	end   model.Offset
}

// configChange is the last change of the settings that roll segments.
type configChange struct {
	from   model.Offset    // The current settings apply from this offset on.
	before *model.Settings // before holds the settings that applied below from.
	// awaitsEnd is set from a config change until the next high watermark is read. That offset is then stored in the
	// field from, because records up to it may have been appended under the old settings.
	awaitsEnd bool
}

// RollAge returns the mean time span of a segment that rolls by time. Each segment subtracts a random part of
// segment.jitter.ms from segment.ms (LogConfig.randomSegmentJitter).
func RollAge(set *model.Settings) model.Millis {
	return set.SegmentMs - min(max(0, set.SegmentJitterMs), set.SegmentMs)/2
}

// appendBases appends one segment base after another, until no next base is found or there are MaxBases.
func (r *roller) appendBases() {
	b := r.bases
	for len(b.offsets) > 0 && len(b.offsets) < MaxBases {
		next, ok := r.next(b.offsets[len(b.offsets)-1])
		if !ok {
			return
		}
		b.offsets = append(b.offsets, next)
	}
}

// next returns the base of the segment after the segment at base. It returns false if that segment has not rolled, or
// if a timestamp lookup is missing. A segment that began before a config change is first tried under the old settings.
func (r *roller) next(base model.Offset) (model.Offset, bool) {
	change := r.change
	if change == nil || base >= change.from {
		return r.nextUnder(r.log.Settings(), base, r.log.End())
	}
	next, ok := r.nextUnder(change.before, base, change.from)
	awaitsLookup := !r.interpolate && r.pending.IsKnown()
	rolledBeforeChange := ok && next < change.from
	if awaitsLookup || rolledBeforeChange {
		return next, ok
	}
	// The segment was still open at the change. The new settings cannot have rolled it any earlier than that.
	next, ok = r.nextUnder(r.log.Settings(), base, r.log.End())
	return max(next, change.from), ok
}

// nextUnder returns the offset at which the segment at base rolls under the given settings. It returns false if the
// segment has not rolled by offset end. It also returns false, and sets r.pending, if a timestamp lookup is missing.
func (r *roller) nextUnder(set *model.Settings, base, end model.Offset) (model.Offset, bool) {
	times := r.log.Times()
	bySize, full := r.fullAt(set.SegmentBytes, base, end)
	firstTimestamp, dated := r.bases.FirstTimestamp(times, base)
	if r.interpolate {
		if estimated, ok := times.Estimate(base, end, r.now); ok {
			firstTimestamp = max(firstTimestamp, estimated)
		}
	}
	// The first record with a timestamp at or after threshold begins a new segment, because of segment.ms.
	threshold := firstTimestamp.Add(RollAge(set)).Add(1)
	// The offset of the first record with a timestamp at or after threshold is between lo and hi.
	lo, hi := times.First(threshold)
	// No record is expected to have reached threshold while it is later than the timestamps that new records get (now
	// minus their usual delay). A known hi means that a lookup has found such a record nevertheless.
	thresholdAhead := threshold > r.now.Add(-r.log.TimestampDelay()) && !hi.IsKnown()
	tooYoung := lo >= end || thresholdAhead
	mayRollByTime := dated && set.SegmentMs > 0 && !tooYoung
	fillsFirst := full && bySize <= lo
	if !mayRollByTime || fillsFirst {
		return bySize, full && bySize > base
	}
	next := lo
	switch {
	case r.interpolate:
		next = min(max(lo, r.offsetAt(threshold, end)), hi.Or(end))
	case hi != model.Known(lo): // Only a range is known for the next base, so a timestamp lookup is needed.
		r.pending = model.Known(threshold)
		return 0, false
	default: // Timestamp lookups have found the exact offset at which the next segment begins.
		if record, ok := times.FirstSince(threshold); ok && record.Offset == next {
			r.bases.addRoll(roll{threshold: threshold, offset: next, timestamp: record.Timestamp})
		}
	}
	if full {
		next = min(next, bySize)
	}
	return next, next > base && next <= end
}

// offsetAt interpolates the first offset with a timestamp at or after t. After the newest record that was looked up,
// it assumes that records arrived evenly until the log reached offset end at r.now.
func (r *roller) offsetAt(t model.Instant, end model.Offset) model.Offset {
	o, interpolated := r.log.Times().Reached(t)
	if head, known := r.log.Times().Head(); !interpolated && known && r.now > head.Timestamp {
		share := float64(t.Sub(head.Timestamp)) / float64(r.now.Sub(head.Timestamp))
		o = float64(head.Offset) + share*float64(end-head.Offset)
	}
	return model.Offset(math.Ceil(o))
}

// fullAt returns the offset at which the segment at base is full: after r.length offsets if that is set, and otherwise
// after limit bytes. ok is false if the segment is not known to be full by offset end.
func (r *roller) fullAt(limit model.Bytes, base, end model.Offset) (o model.Offset, ok bool) {
	if r.length > 0 {
		return base + r.length, base+r.length < end
	}
	if r.neverFull == (sizeTest{limit, end}) {
		return 0, false
	}
	bytes := r.log.Bytes()
	total, _ := bytes.Settled() // This is the latest total of appended bytes that is final.
	if extrapolated, ok := bytes.At(end); ok && extrapolated-total > limit/staleSizeDivisor {
		total = extrapolated // The total is far out of date, so an estimate from the high watermark replaces it.
	}
	begin, ok := bytes.At(base)
	if !ok || limit <= 0 {
		return 0, false
	}
	if begin+limit > total {
		r.neverFull = sizeTest{limit, end}
		return 0, false
	}
	return bytes.Offset(begin + limit)
}
