package predictor

import "kafka-retention-exporter/model"

// outlook is what the broker is expected to do to the partition next, whoever reads it.
func (p *partition) outlook(plan *schedule) Outlook {
	now := plan.now
	out := Outlook{
		Lifetime: plan.flow().inputs.Lifetime, Basis: plan.basis,
		Newest: p.newestAtMost(now), Blocker: p.blocker(now), Active: p.activeBytes(), ByteRate: p.byteRate(),
	}
	out.FailoverLogStart = p.failover
	if r, ok := out.Blocker.Get(); ok {
		_, out.Behind = p.chain.around(r.Offset)
	}
	if rose, ok := p.ends.Rose(); ok {
		out.Rose = model.Known(rose)
	}
	pass, ok := p.nextDeletion(plan)
	if !ok {
		return out
	}
	out.NextDeletion, out.Overdue = model.Known(pass), p.overdue(plan)
	if pass == model.Forever {
		return out
	}
	if n, ok := p.bytesTaken(plan, pass); ok {
		out.NextBytes = model.Known(n)
	}
	return out
}

// nextDeletion is the first pass that is expected to take the oldest segment: nothing behind it
// goes before it does. It is Forever where no limit acts or nothing is there to delete; ok is
// false where an input is missing.
func (p *partition) nextDeletion(plan *schedule) (pass model.Instant, ok bool) {
	set, known := p.settings.Get()
	start, s := p.start.Get()
	end, e := p.end.Get()
	if !known || !s || !e || p.foreign {
		return 0, false
	}
	if !limited(set) || start >= end {
		return model.Forever, true
	}
	if plan.basis != 0 || p.sizeUnknown(set) || p.awaitsLookups(start, plan.now) {
		return 0, false
	}
	d, ok := plan.due(start)
	if _, closed := p.baseAfter(start); !ok || d.at != model.Forever && !closed && p.ends.Span() == 0 {
		return 0, false // one look does not show whether anything arrives
	}
	return p.actsOn(d.at, plan.now), true
}

// Where a segment ends is believed, not known: for so long a deadline may be over, in passes and in retentions, before
// the broker is doubted. In simulations none was for nearly so long.
const (
	patientPasses = 3
	patientShare  = 0.25
)

// overdue is since when the log start should have moved by retention.ms. One that moved meanwhile is at work on what
// came late.
func (p *partition) overdue(plan *schedule) (none model.Maybe[model.Instant]) {
	start, _ := p.start.Get()
	age, timed := plan.set.TimeLimit()
	before := plan.now.Add(-max(patientPasses*p.check, partOf(age, patientShare)))
	if d, ok := plan.due(start); !timed || !ok || d.at > before || p.check == 0 {
		return none
	}
	d, ok := plan.deadline(start)
	if since := max(d.hi, p.stands); ok && since <= before {
		return model.Known(since)
	}
	return none
}

// bytesTaken is the bytes of the segments that a pass is expected to take: the walk stops at the
// first one that is not due by then. ok is false without sizes, or where a segment that goes is
// not known to end.
func (p *partition) bytesTaken(plan *schedule, pass model.Instant) (n model.Bytes, ok bool) {
	total, sized := p.bytes.Total()
	start, _ := p.start.Get()
	from, known := p.bytes.At(start)
	if !sized || !known {
		return 0, false
	}
	for i := plan.index(start); i < plan.segments; i++ {
		r, ok := plan.row(i)
		if !ok {
			return 0, false
		}
		if r.from > start && r.at > pass {
			upTo, ok := p.bytes.At(r.from)
			return max(0, upTo-from), ok
		}
	}
	return max(0, total-from), plan.laid()
}

// baseAfter is the base of the segment behind the one that holds an offset; ok is false in the
// active segment and where the chain is not laid that far.
func (p *partition) baseAfter(o model.Offset) (model.Offset, bool) {
	_, next := p.chain.around(o)
	return next.Get()
}

// newestAtMost is a stamp that no record of the log exceeds; unknown where nothing bounds it.
func (p *partition) newestAtMost(now model.Instant) model.Maybe[model.Instant] {
	end, ok := p.end.Get()
	if !ok {
		return model.Maybe[model.Instant]{}
	}
	at, below := p.times.Newest(end - 1)
	known, stamped := at.Get()
	limit, bounded := below.Get()
	switch {
	case !stamped:
		return model.Maybe[model.Instant]{}
	case bounded:
		return model.Known(limit - 1)
	case known >= now:
		return model.Known(known)
	}
	return model.Maybe[model.Instant]{}
}

// blocker is the first record known to be stamped so far ahead that the time rule stops at its
// segment (broker.md 1.4).
func (p *partition) blocker(now model.Instant) model.Maybe[model.Stamped] {
	set, _ := p.settings.Get()
	age, timed := set.TimeLimit()
	if !timed {
		return model.Maybe[model.Stamped]{}
	}
	if r, ok := p.times.FirstSince(now); ok && blocked(r.Stamp, age, now) {
		return model.Known(r)
	}
	return model.Maybe[model.Stamped]{}
}

// activeBytes is the bytes in the active segment, as far as its base is known.
func (p *partition) activeBytes() model.Maybe[model.Bytes] {
	base, ok := p.chain.last()
	total, sized := p.bytes.Total()
	from, known := p.bytes.At(base)
	if !ok || !sized || !known || !p.laid() {
		return model.Maybe[model.Bytes]{}
	}
	return model.Known(max(0, total-from))
}

// byteRate is the bytes a second at which the log grows: over all of what it holds, by the stamps
// of its records, where that reaches further back than the watch; else as it was watched. Sizes are read
// more rarely than log starts: what was deleted since the last one does not count.
func (p *partition) byteRate() model.Maybe[float64] {
	_, at, seen := p.volume.Last()
	first, stamped := p.oldestDated(at)
	total, sized := p.bytes.Total()
	from, known := p.bytes.At(first.Offset)
	if held := at.Sub(first.Stamp); stamped && sized && known && seen && total > from && held > p.volume.Span() {
		return model.Known(float64(total-from) / float64(held) * 1000)
	}
	if rate, ok := p.volume.Rate(p.horizon()); ok {
		return model.Known(rate * 1000)
	}
	if rate, ok := p.ends.Rate(p.horizon()); ok && rate == 0 {
		return model.Known(0.0) // nothing arrives, whatever its size
	}
	return model.Maybe[float64]{}
}
