package predictor

import "kafka-retention-exporter/model"

// usualRate is what comes a millisecond as things go.
func usualRate(g *model.Growth, window model.Millis) (perMs float64, ok bool) {
	if rate, ok := g.Surge(); ok {
		return rate, true
	}
	return g.Rate(window)
}

// idle reports whether no more records are expected. Expecting records postpones the expiry of the
// active segment, so it needs evidence: two arrivals, or one with a current timestamp. The first
// poll cannot show an arrival and goes by the timestamp alone.
func (p *partition) idle(now model.Instant) bool {
	patience := 3 * p.poll
	if _, arrived := p.ends.Rose(); !arrived && p.ends.Span() > 0 || p.ends.Idle(now, patience) {
		return true
	}
	if _, repeated := p.ends.Every(); repeated {
		return false
	}
	newest, ok := p.newestIfLive(now)
	return ok && now.Sub(newest) > patience
}

// newest estimates the largest timestamp in the log. For an idle log it is the largest that a lookup
// returned, so that an unfinished search never makes a forecast late.
func (p *partition) newest(now model.Instant) (model.Instant, bool) {
	end, _ := p.end.Get()
	if found, bound := p.times.Newest(end - 1); bound.IsKnown() && p.ends.Span() > 0 && p.idle(now) {
		return found.Get()
	}
	return p.newestIfLive(now)
}

// oldestDated returns the oldest known record, if its timestamp is a real time before now.
func (p *partition) oldestDated(now model.Instant) (model.Stamped, bool) {
	first, known := p.times.FirstPoint()
	age, dated := model.RecordAge(first.Stamp, now)
	return first, known && dated && age > 0
}

// horizon is the window of "what comes usually": a quarter of the retention in force, and no
// less than eight polls.
func (p *partition) horizon() model.Millis {
	set, _ := p.settings.Get()
	age, ok := set.TimeLimit()
	if !ok || age > 1<<40 {
		age = p.ends.Span()
	}
	return max(8*p.poll, age/4)
}

// earlierRate is the mean rate (bytes a millisecond) at which the log that is there was written,
// by its records' own stamps: the only clock of what came before the watch.
func (p *partition) earlierRate(now model.Instant) model.Maybe[float64] {
	size, ok := p.bytes.Size()
	first, known := p.oldestDated(now)
	if !ok || !known || size.Bytes <= 0 {
		return model.Maybe[float64]{}
	}
	return model.Known(float64(size.Bytes) / float64(now.Sub(first.Stamp)))
}

// earlierOffsets is that rate in offsets.
func (s *schedule) earlierOffsets() model.Maybe[float64] {
	start, ok := s.start.Get()
	first, known := s.oldestDated(s.now)
	if !ok || !known || start >= s.last {
		return model.Maybe[float64]{}
	}
	return model.Known(float64(s.last-start) / float64(s.now.Sub(first.Stamp)))
}

// left is about how long it was at an instant until an offset may go: by the last stamp of its segment, and by
// the bytes behind that.
func (p *partition) left(o model.Offset, at model.Instant) model.Millis {
	set, _ := p.settings.Get()
	if _, next := p.chain.around(o); next.IsKnown() {
		o, _ = next.Get()
	}
	d := model.Millis(1 << 40)
	if age, timed := set.TimeLimit(); timed {
		newest, _ := p.times.Newest(o)
		if stamp, ok := newest.Get(); ok {
			d = min(d, stamp.Add(age).Sub(at))
		}
	}
	total, sized := p.bytes.Total()
	from, known := p.bytes.At(o)
	if limit, limited := set.SizeLimit(); limited && sized && known {
		if takes, ok := p.volume.TimeFor(int64(limit-(total-from)), p.earlierRate(at)); ok {
			d = min(d, takes)
		}
	}
	return d
}
