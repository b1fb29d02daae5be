package predictor

import (
	"math"

	"kafka-retention-exporter/model"
)

// floorOf is the promise: no pass that runs before it deletes the offset. It stands on records
// that are known to be there, and on segments only as far as they are certain (fences.go).
//
// By time, a segment with a record stamped s is kept until s + retention.ms, and all behind it:
// so an offset is safe until the newest stamp at or before it has expired, or the newest in its
// own segment. By size, it is safe until the bytes behind its segment can reach
// retention.bytes. Where both act, size may take the protecting record away first, and then time
// may take the offset: so the protection ends with the earlier of the two, both taken at the
// protecting record.
//
// ok is false where an input is missing. lo is model.Forever where no limit acts.
func (s *schedule) floorOf(o model.Offset) (lo model.Instant, ok bool) {
	set := s.set
	if !s.known || s.basis != 0 {
		return 0, false
	}
	age, timed := set.TimeLimit()
	limit, sized := set.SizeLimit()
	switch {
	case !timed && !sized:
		return model.Forever, true
	case sized && set.Tiered: // log dirs tell of the local part only
		return 0, false
	}
	protector := model.Stamped{Offset: o}
	if timed {
		if protector, ok = s.protector(o); !ok {
			return 0, false
		}
	}
	lo = model.Forever
	if timed {
		lo = protector.Stamp.Add(age).Add(1)
	}
	if sized {
		safe, ok := s.safeFromSize(protector.Offset, limit)
		if !ok {
			return 0, false
		}
		lo = min(lo, safe)
	}
	return lo, true
}

// protector is the record with the newest stamp that is known in the segment of the offset, as far
// as that certainly reaches, or before it. With nothing unread it is the newest of the log, and in
// an empty log a record that comes now.
func (s *schedule) protector(o model.Offset) (model.Stamped, bool) {
	start, started := s.start.Get()
	end, ended := s.end.Get()
	if !started || !ended {
		return model.Stamped{}, false
	}
	if start >= end && o >= end {
		at, _ := s.end.At()
		return model.Stamped{Offset: o, Stamp: min(at, s.now)}, true
	}
	o = min(max(o, start), end-1)
	if i, exact := s.files.holds(s, o); exact {
		return model.Stamped{Offset: s.files.segments[i+1].Base - 1, Stamp: s.files.stamps[i], Found: true}, true
	}
	if r, ok := s.survivor(o); ok {
		return r, true
	}
	own, ok := s.times.Protector(o)
	if upTo, certain := s.certainTo(o); ok && certain {
		last, _ := s.times.Protector(max(o, upTo-1))
		if !s.watched(upTo) { // the batch that began the next segment may reach back
			last.Stamp = last.Stamp.Add(-s.batchSpan())
		}
		if last.Stamp > own.Stamp {
			return last, true
		}
	}
	return own, ok
}

// safeFromSize is until when the bytes behind the segment of an offset cannot reach the cap, at the
// ceiling. Of where that segment ends the stamps may say a batch too much.
func (s *schedule) safeFromSize(o model.Offset, limit model.Bytes) (model.Instant, bool) {
	if upTo, ok := s.certainTo(o); ok {
		o = max(o, upTo-s.burst.offsets)
	} else if upTo, ok := s.likelyTo(o); ok {
		o = max(o, upTo)
	}
	behind, ok := s.bytes.AtMost(o)
	_, at, seen := s.volume.Last()
	if !ok || !seen || s.volume.Span() == 0 || s.flow().unread {
		return 0, false
	}
	behind = min(behind, s.atMost(o))
	factor := ceilingFactor
	if s.flow().vague {
		factor *= unreadFactor
	}
	d, ok := s.safe(limit-behind, s.earlier, factor)
	if !ok {
		return 0, false
	}
	return min(at.Add(d), s.safeSince(limit-behind, at, factor)), true
}

// safe is a time within which so many bytes cannot come: under the ceiling, or as they come within minutes, but for
// a surge, of which the minutes before do not tell.
func (s *schedule) safe(amount model.Bytes, earlier model.Maybe[float64], factor float64) (model.Millis, bool) {
	d, ok := s.peak.safe(amount, earlier, factor)
	if _, surges := s.volume.Surge(); surges {
		return d, ok
	}
	rate, _ := earlier.Get()
	return max(d, s.brief.safe(float64(amount), rate, briefFactor*factor/ceilingFactor, s.poll)), ok
}

// rightBefore is how many steps of the log start in a row must have led to a base of the chain before the size
// floor stands on the next ones.
const rightBefore = 2

// likelyTo is how far the segment of an offset reaches, but for a batch and what the bytes of its records may be
// off, where the last steps of the log start led to bases that were told. An offset that close behind a base may be
// in the segment before it. It is for the size rule alone, whose floor stands on an assumption anyway.
func (s *schedule) likelyTo(o model.Offset) (upTo model.Offset, ok bool) {
	base, next := s.chain.around(o)
	from, begun := base.Get()
	upTo, closed := next.Get()
	long := upTo - from
	off := long/16 + min(s.burst.offsets, long/4)
	told := begun && closed && upTo <= s.chain.bases[s.chain.firm-1]
	return upTo - off, told && o >= from+off && s.right >= rightBefore
}

// evenFactor is how many times the mean bytes of an offset are taken to lie behind a position at most, and how many
// times fewer before it, where they were never seen come.
const evenFactor = 1.2

// atMost is the bytes behind an offset for what was there before the watch, by the mean of the log and of what was
// watched.
func (s *schedule) atMost(o model.Offset) model.Bytes {
	size, ok := s.bytes.Size()
	_, end, began := s.ends.First()
	from := model.Offset(end)
	n := from - size.LogStart
	if !ok || !began || n <= 0 || s.volume.Span() < 12*s.poll || s.watched(o) {
		return math.MaxInt64 // what came under the watch was seen
	}
	total, _ := s.bytes.Total()
	upTo, known := s.bytes.At(from)
	if !known {
		return math.MaxInt64
	}
	watched := float64(total - upTo)
	mean := (float64(size.Bytes) - watched) / float64(n)
	most := evenFactor * (watched + mean*float64(from-o))
	before := mean / evenFactor * float64(max(0, o-size.LogStart))
	return model.Bytes(math.Ceil(min(most, float64(size.Bytes)-before)))
}

// safeSince is that by what arrived since the size was read, which may be a few polls ago: a size that
// was read across a deletion is not used.
func (s *schedule) safeSince(missing model.Bytes, sized model.Instant, factor float64) model.Instant {
	upTo, _ := s.bytes.End()
	at, _ := s.end.At()
	if s.last <= upTo || at <= sized {
		return model.Forever
	}
	come := s.bytes.PerOffset() * float64(s.last-upTo)
	earlier, _ := s.earlier.Get()
	rate := max(earlier, come/float64(max(at.Sub(sized), s.poll)))
	d, ok := s.safe(missing-model.Bytes(come), model.Known(rate), factor)
	if !ok {
		return model.Forever
	}
	return at.Add(d)
}
