package predictor

import (
	"slices"

	"kafka-retention-exporter/model"
)

// A timestamp lookup on a tiered partition may read remote storage. It is made only for a lagging
// offset, and its answer may come several polls later.

const (
	// An offset lags once it has been unread for a twentieth of retention.ms, within these bounds in polls.
	minLagPolls, maxLagPolls = 2, 10
	// enoughLookups is the number of answers after which timestamps are interpolated however far apart the
	// known ones are. Otherwise a moving group would lose its forecast whenever it outran the lookups.
	enoughLookups = 8
)

// tiering is the state of the lookups on a tiered partition.
type tiering struct {
	localStart model.Offset               // offsets below it exist in remote storage only
	oldestAt   model.Maybe[model.Offset]  // log start at which the oldest record was last looked up
	startTime  model.Maybe[model.Instant] // timestamp of a record at or below the log start
	answers    int                        // since a group began to lag
}

func (p *partition) observeTiering(f model.Partition) {
	if set, _ := p.settings.Get(); !set.Tiered {
		p.tiering = nil
		return
	}
	if p.tiering == nil {
		p.tiering = &tiering{}
	}
	p.tiering.localStart, _ = f.LocalLogStart.Get()
	if !slices.ContainsFunc(p.targets, p.lags) {
		p.tiering.answers = 0
	}
}

// justArrived reports whether an offset was seen to arrive so recently that a healthy consumer may
// not have committed it yet.
func (p *partition) justArrived(o model.Offset) bool {
	set, _ := p.settings.Get()
	now, _ := p.end.At()
	after, seen := p.ends.Before(int64(o) + 1)
	return seen && now.Sub(after) <= min(max(set.RetentionMs/20, minLagPolls*p.poll), maxLagPolls*p.poll)
}

// lags reports whether a committed offset on a tiered partition is worth lookups. In the first polls,
// healthy groups too are behind offsets that were not seen to arrive.
func (p *partition) lags(o model.Offset) bool {
	end, _ := p.end.Get()
	return o < end && !p.justArrived(o) && (o < p.tiering.localStart || p.ends.Span() >= minLagPolls*p.poll)
}

// tieredLookup returns the timestamp to look up next: first what a forecast needs, then what refines it.
func (p *partition) tieredLookup(committed []model.Offset, polled model.Instant) (model.Instant, bool) {
	lagging := slices.DeleteFunc(slices.Clone(committed), func(o model.Offset) bool { return !p.lags(o) })
	if len(lagging) == 0 {
		return 0, false
	}
	slices.Sort(lagging)
	set, _ := p.settings.Get()
	start, _ := p.start.Get()
	end, _ := p.end.Get()
	var useful []model.Instant
	if first, ok := p.times.FirstPoint(); (!ok || first.Offset > start) && p.tiering.oldestAt != model.Known(start) {
		if !ok || first.Offset > lagging[0] {
			return p.lookupBelow(lagging[0], polled), true
		}
		useful = append(useful, 0)
	}
	for _, o := range lagging {
		if t, ok := p.bisect(want{offset: o, tolerance: max(roughly(set), stampTolerance(set))}, polled); ok {
			return t, true
		}
	}
	if t, ok := p.chain.ask.Get(); ok && p.chain.bases[p.chain.firm-1] <= slices.Max(lagging) {
		useful = append(useful, t)
	}
	for _, w := range p.wants(lagging, end, set) {
		if t, ok := p.bisect(w, polled); ok {
			useful = append(useful, t)
		}
	}
	if len(useful) == 0 {
		return 0, false
	}
	return useful[p.tiering.answers%len(useful)], true
}

// lookupBelow returns a timestamp to look up when no record at or below an offset is known. 0 finds the oldest
// record, but on a busy log that one may be deleted every time before its answer is learned.
func (p *partition) lookupBelow(o model.Offset, now model.Instant) model.Instant {
	set, _ := p.settings.Get()
	lo, ok := p.tiering.startTime.Get()
	if width := p.timestampAtMost(o, now).Sub(lo); ok && width > max(roughly(set), stampTolerance(set)) {
		return lo.Add(width / 4)
	}
	return 0
}

// noteOldest keeps the timestamp of a record at or below the log start. t may be nil.
func (t *tiering) noteOldest(a model.TimeAnswer, start model.Offset) {
	if t != nil && a.Found && a.Offset <= start {
		t.startTime = model.Known(a.Stamp)
	}
}

// learnTiered takes in an answer, which may be older than the last poll.
func (p *partition) learnTiered(a model.TimeAnswer, start, end model.Offset) {
	p.tiering.answers++
	if a.At == 0 {
		p.tiering.oldestAt = model.Known(start)
		p.times.LearnOldest(a.Stamped)
		p.chain.keep(&p.times)
		return
	}
	// "No such record" holds only for the records that existed when the broker was asked.
	if then, _, grown := p.ends.Around(int64(p.ends.At(a.Asked))); grown {
		end = model.Offset(then)
	}
	p.times.Learn(a, end)
}

// awaitsLookups reports whether too little is known of an offset's timestamp on a tiered partition: the
// uncertainty is more than half of the time that is certainly left.
func (p *partition) awaitsLookups(o model.Offset, now model.Instant) bool {
	if end, _ := p.end.Get(); p.tiering == nil || p.arrivals != nil || o >= end {
		return false
	}
	set, _ := p.settings.Get()
	at, _ := p.times.Newest(o)
	lo, ok := at.Get()
	allowed := max(stampTolerance(set), roughly(set), expiry(lo, set.RetentionMs).Sub(now)/2)
	return !ok || p.tiering.answers < enoughLookups && p.timestampAtMost(o, now).Sub(lo) > allowed
}

// timestampAtMost bounds the newest timestamp up to an offset, by now if no lookup does.
func (p *partition) timestampAtMost(o model.Offset, now model.Instant) model.Instant {
	_, below := p.times.Newest(o)
	if limit, ok := below.Get(); ok {
		return limit - 1
	}
	return now
}

// needsNoLookup reports whether an offset is on a tiered partition and is forecast like the log end.
func (p *partition) needsNoLookup(o model.Offset) bool { return p.tiering != nil && p.justArrived(o) }

// committedDeadline is the deadline of a committed offset; ok is false while it awaits lookups.
func (s *schedule) committedDeadline(o model.Offset) (d deadline, ok bool) {
	switch {
	case !s.awaitsLookups(o, s.now):
		return s.deadline(o)
	case s.needsNoLookup(o):
		return s.deadline(s.last)
	}
	return deadline{}, false
}

// estimatedTimestamp dates an unread offset where exact lookups are impossible or rationed.
func (s *schedule) estimatedTimestamp(o model.Offset) (at model.Instant, ok bool) {
	switch {
	case s.arrivals != nil:
		return s.arrivals.of(o)
	case s.needsNoLookup(o):
		return s.ends.Before(int64(o) + 1)
	case s.tiering != nil && !s.awaitsLookups(o, s.now):
		return s.times.Estimate(o, s.last, s.newest)
	}
	return 0, false
}
