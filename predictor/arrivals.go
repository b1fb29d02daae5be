package predictor

import (
	"slices"
	"sort"

	"kafka-retention-exporter/model"
)

const (
	arrivalsPerRetention = 128 // resolution of arrival times
	maxArrivals          = 3 * arrivalsPerRetention
)

// arrivals dates records that have no timestamps. Kafka expires their segments by file modification
// time (LogSegment.largestTimestamp), which is no earlier than the arrival of any record in them.
type arrivals struct {
	ranges []arrivalRange // rising
	end    model.Offset   // of the last range
}

// arrivalRange says that the offsets from this one up to the next range arrived after an instant.
type arrivalRange struct {
	from  model.Offset
	after model.Instant
}

// observeArrivals tracks arrivals for as long as the oldest record has no known timestamp.
func (p *partition) observeArrivals(lookup model.Read[model.Stamped]) {
	set, _ := p.settings.Get()
	start, _ := p.start.Get()
	oldest, answered := lookup.Get()
	_, dated := p.times.FirstPoint()
	switch {
	case oldest.Found:
		p.arrivals = nil
	case p.arrivals == nil && !dated && p.deletes() && (answered || !set.Tiered):
		p.arrivals = &arrivals{}
	}
	if p.arrivals != nil {
		p.arrivals.extend(&p.ends, set.RetentionMs/arrivalsPerRetention)
		p.arrivals.trim(start)
	}
}

// extend adds the rises of the log end that are not recorded yet.
func (a *arrivals) extend(ends *model.Growth, resolution model.Millis) {
	_, first, _ := ends.First()
	a.end = max(a.end, model.Offset(first))
	for {
		_, next, ok := ends.Around(int64(a.end))
		if !ok {
			return
		}
		after, _ := ends.Before(next)
		if n := len(a.ranges); n == 0 || after.Sub(a.ranges[n-1].after) >= resolution {
			a.ranges = append(a.ranges, arrivalRange{a.end, after})
		}
		a.end = model.Offset(next)
	}
}

// trim drops deleted ranges and merges the oldest ones beyond maxArrivals.
func (a *arrivals) trim(start model.Offset) {
	a.ranges = slices.Delete(a.ranges, 0, max(0, a.index(start)))
	if extra := len(a.ranges) - maxArrivals; extra > 0 {
		a.ranges = slices.Delete(a.ranges, 1, 1+extra)
	}
}

func (a *arrivals) index(o model.Offset) int {
	return sort.Search(len(a.ranges), func(i int) bool { return a.ranges[i].from > o }) - 1
}

// of returns an instant shortly before an offset arrived; ok is false if that was before the first poll.
func (a *arrivals) of(o model.Offset) (at model.Instant, ok bool) {
	if i := a.index(o); i >= 0 {
		return a.ranges[i].after, true
	}
	return 0, false
}

// checkpoint returns pairs of offset and arrival time. a may be nil.
func (a *arrivals) checkpoint() (saved [][2]int64) {
	if a == nil {
		return nil
	}
	for _, r := range a.ranges {
		saved = append(saved, [2]int64{int64(r.from), int64(r.after)})
	}
	return saved
}

// restoreArrivals is the inverse of checkpoint for a log that ended at end.
func restoreArrivals(saved [][2]int64, end model.Offset) *arrivals {
	if len(saved) == 0 {
		return nil
	}
	a := &arrivals{end: end}
	for _, r := range saved {
		a.ranges = append(a.ranges, arrivalRange{model.Offset(r[0]), model.Instant(r[1])})
	}
	return a
}

// arrivalSegment assumes that the offset is the last of its segment, which errs early. Without timestamps a
// segment rolls by the time since the broker opened it (LogSegment.timeWaitedForRoll), which no request returns.
func (s *schedule) arrivalSegment(o model.Offset) segment {
	seg := segment{offset: o, rolls: s.now, stamp: s.now, ok: true}
	if o < s.last {
		seg.stamp, seg.ok = s.arrivals.of(o)
	}
	seg.held = seg.stamp
	return seg
}

// lastAppend returns when the segment of an offset without timestamp is last written to at the latest,
// unless an idle producer resumes.
func (s *schedule) lastAppend(seg segment) model.Instant {
	last := seg.stamp.Add(s.set.SegmentMs).Add(s.poll + s.set.RetentionMs/arrivalsPerRetention)
	if rose, ok := s.ends.Rose(); ok && s.idle(s.now) {
		last = min(last, rose)
	}
	return max(last, seg.stamp)
}

// laid reports whether the rows are segments up to the log end.
func (s *schedule) laid() bool { return !s.basis.Has(Arrival) && s.partition.laid() }
