package predictor

import (
	"slices"

	"kafka-retention-exporter/model"
)

// want is an offset whose P is to be known to within a tolerance.
type want struct {
	offset    model.Offset
	tolerance model.Millis
	newest    bool // of the log: where it is stamped ahead, by how much is not needed as exactly
}

// question picks one of the things worth asking, in turn, so that no one of them starves.
func (p *partition) question(positions []model.Offset, polled model.Instant, round int) (model.Instant, bool) {
	set, ok := p.settings.Get()
	end, known := p.end.Get()
	if !ok || !known {
		return 0, false
	}
	if p.tiering != nil {
		t, ok := p.tieredLookup(positions, polled)
		return t, ok && limitedByTime(set)
	}
	var ask []model.Instant
	if t, ok := p.chain.ask.Get(); ok && limited(set) {
		ask = append(ask, t)
	}
	if _, timed := set.TimeLimit(); timed { // without it no stamp matters but for the rolls
		for _, w := range p.wants(positions, end, set) {
			if t, ok := p.bisect(w, polled); ok && !slices.Contains(ask, t) {
				ask = append(ask, t)
			}
		}
	}
	if t, ok := p.grid(set); ok && len(ask) == 0 {
		ask = append(ask, t)
	}
	switch {
	case len(ask) == 0:
		return 0, false
	case p.chain.ask.IsKnown() && round%2 == 0: // each base leads to the next: the longest way
		return ask[0], true
	}
	return ask[round%len(ask)], true
}

// grid is an instant to ask about so that no stretch of the history is longer than a forty-eighth of
// the retention, or of the log where no age limits it: when day and night are, and how fast
// records came before the watch.
func (p *partition) grid(set model.Settings) (model.Instant, bool) {
	from, width := p.widest(set)
	if width <= max(p.stretch(set), 2*p.poll) {
		return 0, false
	}
	return from.Add(width / 2), true
}

// stretch is how much of the history may be left open at once. A log that reaches back for longer than the
// retention is not cut into more stretches than the curve has points: it would lose each for the next, and be asked
// for ever.
func (p *partition) stretch(set model.Settings) model.Millis {
	first, _ := p.times.FirstPoint()
	head, _ := p.times.Head()
	return max(p.history(set), head.Stamp.Sub(first.Stamp)) / 48
}

// widest is the longest stretch of the history in which nothing is known of how records came.
func (p *partition) widest(set model.Settings) (from model.Instant, width model.Millis) {
	from, below := p.times.Widest()
	if _, timed := set.TimeLimit(); !timed { // no question of another kind makes a second point
		if a, b := p.beforeWatch(); b.Sub(a) > below.Sub(from) {
			from, below = a, b
		}
	}
	return from, below.Sub(from)
}

// beforeWatch is the stretch between the last record that is known and the beginning of the watch.
func (p *partition) beforeWatch() (from, below model.Instant) {
	head, ok := p.times.Head()
	began, end, seen := p.ends.First()
	if !ok || !seen || head.Stamp >= began || int64(head.Offset)+1 >= end {
		return 0, 0
	}
	_, none := p.times.Newest(model.Offset(end - 1))
	if limit, ok := none.Get(); ok {
		began = min(began, limit)
	}
	return head.Stamp, began
}

// history is how far back it matters how records came.
func (p *partition) history(set model.Settings) model.Millis {
	first, ok := p.times.FirstPoint()
	head, _ := p.times.Head()
	if age, timed := set.TimeLimit(); timed {
		return min(age, 1<<40)
	}
	if !ok {
		return 0
	}
	began, _, _ := p.ends.First()
	return max(head.Stamp, began).Sub(first.Stamp)
}

// wants lists the offsets whose newest stamp matters: each position, the last record of its
// segment, and the newest record of the log.
func (p *partition) wants(positions []model.Offset, end model.Offset, set model.Settings) []want {
	fine := stampTolerance(set)
	age, _ := set.TimeLimit()
	coarse := max(fine, min(age, 1<<50)/200)
	start, _ := p.start.Get()
	if len(positions) == 0 {
		return p.wantsUnread(start, end, max(coarse, p.poll))
	}
	var out []want
	for _, o := range positions {
		if o < end {
			out = append(out, want{offset: o, tolerance: fine})
		}
		if _, next := p.chain.around(o); next.IsKnown() {
			up, _ := next.Get()
			out = append(out, want{offset: up - 1, tolerance: fine})
		}
	}
	for _, o := range p.reaches {
		out = append(out, want{offset: o, tolerance: fine})
	}
	if end > start {
		out = append(out, want{end - 1, max(fine, p.poll), true})
	}
	return out
}

// wantsUnread are the two offsets that matter where no group reads: the last record of the oldest
// segment, which decides about the next deletion, and the newest record.
func (p *partition) wantsUnread(start, end model.Offset, tolerance model.Millis) []want {
	var out []want
	if next, closed := p.baseAfter(start); closed {
		out = append(out, want{offset: next - 1, tolerance: tolerance})
	}
	if end > start {
		out = append(out, want{end - 1, tolerance, true})
	}
	return out
}

// cappedPolls is for how many polls at most what came since is taken to be stamped like what came before.
const cappedPolls = 20

// firstArrivalAfter reports whether the log had been idle for so long at the first poll, and has grown
// at most once since. Nothing then suggests that the new records have current timestamps.
func (p *partition) firstArrivalAfter(idle model.Millis) bool {
	began, end, _ := p.ends.First()
	_, below := p.times.Newest(model.Offset(end - 1))
	_, repeated := p.ends.Every()
	return !repeated && began.Sub(valueOr(below, began)) > idle
}

// bisect is the instant to ask about so that the bracket of P at an offset shrinks. Between
// known edges it aims where a straight line says, within the middle half. Without an upper edge
// it asks about the poll before, which is where a live producer's stamps are, or as far back as
// those of the last records were; of records that are stamped ahead it asks for one that is more so.
// Each poll finds records without an edge: where they are not stamped as they come, that is no reason to ask at each.
func (p *partition) bisect(w want, polled model.Instant) (model.Instant, bool) {
	at, below := p.times.Newest(w.offset)
	lo, ok := at.Get()
	if !ok {
		return 0, false // the oldest record is not known yet: the collector asks for it
	}
	live, tolerance := polled.Sub(lo), w.tolerance
	if w.newest {
		tolerance = max(tolerance, -live/32)
	}
	hi, bounded := below.Get()
	if !bounded {
		if ago := polled.Sub(p.capped); ago > 0 && ago <= min(w.tolerance, cappedPolls*p.poll) && !p.firstArrivalAfter(w.tolerance) {
			return 0, false
		}
		switch late := polled.Add(tolerance - p.late); {
		case live < 0:
			return lo.Add(max(tolerance, -live/32) + 1), true
		case live <= tolerance:
			return 0, false
		case p.late > 0 && late > lo:
			return min(late, polled), true
		}
		return polled, true
	}
	width := hi.Sub(lo)
	if width <= tolerance+1 {
		return 0, false
	}
	guess := lo.Add(width / 2)
	if end, ok := p.end.Get(); ok {
		if line, ok := p.times.Estimate(w.offset, end, hi); ok {
			guess = line
		}
	}
	return min(max(guess, lo.Add(width/4), lo+1), hi.Add(-width/4)), true
}
