// Package deadline estimates when retention may delete each segment of a log, by running the broker's rules forward.
package deadline

import (
	"sort"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/logstate"
	"kafka-retention-exporter/predictor/internal/lookup"
	"kafka-retention-exporter/predictor/internal/retention"
	"kafka-retention-exporter/predictor/internal/traffic"
)

// Due is when a segment becomes deletable. The next retention check deletes it.
type Due struct {
	At    model.Instant
	Rule  retention.Rule
	Other model.Instant // by the other rule; model.Forever if none applies
}

// Deadline is a Due with the bounds that the uncertain end of the segment puts on it.
type Deadline struct {
	Due
	Lo, Hi model.Instant
	Closed bool // new records cannot join the segment
}

// Schedule holds the deadlines of one partition at one instant. Each row is a segment, or a piece of the log where
// bases are unknown. It is computed on first use and shared by all groups.
type Schedule struct {
	loc   locator
	size  sizeRule
	rows  []row
	fresh row // of a record that arrives now
}

type row struct {
	from            model.Offset
	due             Due
	computed, known bool
}

// Reset starts over on a partition, reusing memory. If its size is unknown, retention.ms alone is applied.
// surge says for how long a surge is taken to go on.
func (s *Schedule) Reset(p *logstate.Partition, now model.Instant, surge traffic.Duration) {
	l := p.Log()
	s.loc.reset(p, now, surge)
	s.size, s.rows, s.fresh = sizeRule{}, s.rows[:0], row{}
	if !p.Missing().Size || !retention.Timed(l.Settings()) {
		s.size.limit, s.size.applies = l.Settings().SizeLimit()
	}
	for _, base := range s.loc.bases {
		s.rows = append(s.rows, row{from: base})
	}
	if len(s.rows) == 0 {
		s.rows = append(s.rows, row{from: l.Start()})
	}
	from := s.rows[len(s.rows)-1].from
	for i, step := model.Offset(1), (l.End()-from)/pieces; !s.loc.complete && step > 0 && i < pieces; i++ {
		s.rows = append(s.rows, row{from: from + i*step})
	}
}

// SizeLimit returns retention.bytes if the schedule applies it.
func (s *Schedule) SizeLimit() (model.Bytes, bool) { return s.size.limit, s.size.applies }

// CheckAfter returns the first future retention check at or after t.
func (s *Schedule) CheckAfter(t model.Instant) model.Instant {
	checks := s.loc.part.Checks()
	return checks.Next(max(t, checks.BrokerTime(s.loc.now)))
}

// Index returns the row that holds o.
func (s *Schedule) Index(o model.Offset) int {
	return max(0, sort.Search(len(s.rows), func(i int) bool { return s.rows[i].from > o })-1)
}

// RowEnd returns the offset after row i.
func (s *Schedule) RowEnd(i int) model.Offset {
	if i+1 < len(s.rows) {
		return s.rows[i+1].from
	}
	return s.loc.log.End()
}

// Row returns when row i is due. A piece is represented by its middle.
func (s *Schedule) Row(i int) (Due, bool) {
	r, end := &s.rows[i], s.RowEnd(i)
	if s.isSegment(i) {
		return s.cached(r, max(r.from, end-1))
	}
	return s.cached(r, r.from+(end-r.from)/2)
}

func (s *Schedule) isSegment(i int) bool { return i+1 < len(s.loc.bases) || s.loc.complete }

// Due returns when o is due. ok is false if an input is missing.
func (s *Schedule) Due(o model.Offset) (d Due, ok bool) {
	switch i, end := s.Index(o), s.loc.log.End(); {
	case o < end && s.isSegment(i):
		return s.Row(i)
	case o == end:
		return s.cached(&s.fresh, o)
	}
	return s.compute(o)
}

func (s *Schedule) cached(r *row, o model.Offset) (Due, bool) {
	if !r.computed {
		r.due, r.known = s.compute(o)
		r.computed = true
	}
	return r.due, r.known
}

func (s *Schedule) compute(o model.Offset) (Due, bool) {
	seg := s.loc.locate(o)
	age, timed := s.loc.log.Settings().TimeLimit()
	if !s.loc.log.HasSettings() || timed && !seg.dated {
		return Due{}, false
	}
	d := Due{At: model.Forever, Other: model.Forever}
	if timed && s.size.applies && retention.Blocks(seg.newest, age, s.loc.now) {
		if at, ok := s.size.unblocks(&s.loc, o, age); ok {
			d.At, d.Rule = at, retention.ByTime
		}
	}
	if at := retention.Expiry(seg.final, age); timed && at < d.At && !retention.NeverExpires(seg.newest, age, s.loc.now) {
		d.At, d.Rule = at, retention.ByTime
	}
	if !s.size.applies {
		return d, true
	}
	at, ok := s.size.due(&s.loc, seg)
	if d.Other = at; at < d.At {
		d = Due{At: at, Rule: retention.BySize, Other: d.At}
	}
	return d, ok
}

// Deadline is Due with bounds.
func (s *Schedule) Deadline(o model.Offset) (Deadline, bool) {
	due, ok := s.Due(o)
	if !ok {
		return Deadline{}, false
	}
	seg, set := s.loc.locate(o), s.loc.log.Settings()
	mergeable := set.Policy.Compacts() && seg.final >= s.loc.newest
	d := Deadline{Due: due, Lo: due.At, Hi: due.At, Closed: seg.next.IsKnown() && !mergeable}
	age, timed := set.TimeLimit()
	if _, exact := s.loc.files.Closed(o); s.loc.byArrival {
		d.Hi = max(d.Hi, retention.Expiry(s.loc.lastAppend(seg), age))
	} else if timed && seg.dated && !exact && !retention.NeverExpires(seg.newest, age, s.loc.now) {
		d.Lo = min(d.Lo, retention.Expiry(min(s.loc.minFinal(o), seg.final), age))
		d.Hi = max(d.Hi, retention.Expiry(s.loc.maxFinal(seg), age))
	}
	if s.size.applies {
		lo, hi := s.size.bounds(&s.loc, seg)
		if timed {
			hi = min(hi, d.Hi)
		}
		d.Lo, d.Hi = min(d.Lo, lo), max(d.At, hi)
	}
	return d, true
}

// Committed returns the deadline of a committed offset. ok is also false while it awaits lookups, and in the active
// segment until a second poll shows whether records arrive.
func (s *Schedule) Committed(o model.Offset) (d Deadline, ok bool) {
	l := s.loc.log
	switch {
	case !retention.Timed(l.Settings()) || !s.loc.part.AwaitsLookups(o, s.loc.now):
		d, ok = s.Deadline(o)
	case lookup.Skipped(l, o):
		d, ok = s.undated(o)
	}
	return d, ok && (d.At == model.Forever || d.At <= s.loc.now || d.Closed || l.Ends().Span() > 0)
}

// undated returns the deadline of a recent offset without a timestamp: that of the log end, unless o is due
// earlier by size.
func (s *Schedule) undated(o model.Offset) (Deadline, bool) {
	d, ok := s.Deadline(s.loc.log.End())
	if !ok || !s.size.applies {
		return d, ok
	}
	if at, known := s.size.due(&s.loc, s.loc.locate(o)); known && at < d.At {
		d.At, d.Rule, d.Lo = at, retention.BySize, min(d.Lo, at)
	}
	return d, true
}

// UntilRoll returns for how long the active segment will go on getting records; 0 if that is unknown.
func (s *Schedule) UntilRoll() model.Millis {
	if roll := s.loc.locate(s.loc.log.End()).roll; roll != model.Forever {
		return max(0, roll.Sub(s.loc.now))
	}
	return 0
}

// Lifetime returns how long the newest record will be kept, at most retention.ms.
func (s *Schedule) Lifetime() (model.Millis, bool) {
	l := s.loc.log
	if !l.HasOffsets() || !retention.Deletes(l.Settings()) {
		return 0, false
	}
	age, timed := l.Settings().TimeLimit()
	if !s.size.applies {
		return age, timed
	}
	d, ok := s.Due(l.End() - 1)
	switch {
	case !ok || d.At <= s.loc.now:
		return 0, false
	case timed:
		return min(age, d.At.Sub(s.loc.now)), true
	}
	return d.At.Sub(s.loc.now), d.At != model.Forever
}

// LastDueBy returns the last offset that is due by t, and the length of its row. ok is false if there is none.
func (s *Schedule) LastDueBy(t model.Instant) (last, length model.Offset, ok bool) {
	start := s.loc.log.Start()
	i := sort.Search(len(s.rows), func(i int) bool {
		d, ok := s.Due(max(s.rows[i].from, start))
		return !ok || d.At > t
	}) - 1
	if i < 0 || start >= s.loc.log.End() {
		return 0, 0, false
	}
	return s.RowEnd(i) - 1, s.RowEnd(i) - s.rows[i].from, s.RowEnd(i) > start
}

// RollError returns the assumed error of a deadline by time that comes from not knowing when its segment rolls.
func (s *Schedule) RollError(due model.Instant) (margin model.Millis, ok bool) {
	loc, set := &s.loc, s.loc.log.Settings()
	first, ok := loc.log.Times().FirstPoint()
	if !ok || !retention.Timed(set) || !loc.dated || len(loc.bases) == 0 || !loc.complete {
		return 0, false
	}
	switch span := float64(loc.newest.Sub(first.Stamp)) / float64(len(loc.bases)); {
	case loc.part.Bases().MostlyFull():
		margin = model.Millis(sizeRollError * span)
	case due > retention.Expiry(loc.newest, set.RetentionMs):
		margin = model.Millis(futureRollError * span)
	}
	return margin + set.SegmentJitterMs/2, true
}
