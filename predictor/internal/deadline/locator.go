package deadline

import (
	"sort"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/logstate"
	"kafka-retention-exporter/predictor/internal/segments"
	"kafka-retention-exporter/predictor/internal/traffic"
)

// locator finds the segment of an offset and the timestamp by which it will expire.
type locator struct {
	part      *logstate.Partition
	log       *history.Log
	now       model.Instant
	bases     []model.Offset
	files     segments.Files
	priorRate model.Maybe[float64]
	surge     traffic.Duration
	newest    model.Instant              // the log's largest timestamp, if dated
	roll      model.Maybe[model.Instant] // of the active segment, once computed
	dated     bool
	complete  bool // bases reach the active segment
	byArrival bool
}

// segment is the estimated segment of an offset.
type segment struct {
	offset        model.Offset
	base, next    model.Maybe[model.Offset]
	roll          model.Instant // when the active segment rolls; otherwise, or if the log is idle, model.Forever
	newest, final model.Instant // its largest timestamp now and when it is closed, if dated
	dated         bool
}

func (c *locator) reset(p *logstate.Partition, now model.Instant, surge traffic.Duration) {
	l := p.Log()
	*c = locator{
		part: p, log: l, now: now, files: c.files.Load(p.Leader().Files), priorRate: history.PriorByteRate(l, now),
		byArrival: p.Missing().Timestamps, surge: surge,
	}
	if !c.byArrival && !l.Settings().Nominal {
		c.bases, c.complete = p.Bases().All(), p.Bases().Complete(l)
	}
	if c.newest, c.dated = history.Newest(l, now); !c.dated && len(c.files) > 0 {
		c.newest, c.dated = c.files[len(c.files)-1].Newest, true
	}
}

func (c *locator) index(o model.Offset) int {
	return max(0, sort.Search(len(c.bases), func(i int) bool { return c.bases[i] > o })-1)
}

func (c *locator) timestamp(o model.Offset) (model.Instant, bool) {
	return c.log.Times().Estimate(o, c.log.End(), c.newest)
}

func (c *locator) locate(o model.Offset) segment {
	seg, i, exists := segment{offset: o, roll: model.Forever}, c.index(o), o < c.log.End()
	if i < len(c.bases) && c.bases[i] <= o {
		seg.base = model.Known(c.bases[i])
	}
	switch {
	case c.byArrival:
		// Such a segment rolls by the time since the broker opened it (LogSegment.timeWaitedForRoll), which no
		// request returns. Taking o for its last record errs early.
		seg.roll, seg.final, seg.dated = c.now, c.now, true
		if exists {
			seg.final, seg.dated = c.part.Arrivals().Of(o)
		}
		seg.newest = seg.final
	case c.log.Settings().Nominal:
		c.locateRecord(&seg)
	case !c.dated && exists:
		if i+1 < len(c.bases) {
			seg.next = model.Known(c.bases[i+1])
		}
	case c.log.Settings().Policy.Compacts():
		c.locateMerged(&seg)
	case i+1 < len(c.files):
		seg.next, seg.newest, seg.final, seg.dated = model.Known(c.files[i+1].Base), c.files[i].Newest, c.files[i].Newest, true
	case i+1 < len(c.bases):
		seg.final, seg.dated = c.timestamp(c.bases[i+1] - 1)
		seg.next, seg.newest = model.Known(c.bases[i+1]), seg.final
	case !c.complete && exists: // on average, half a segment follows
		seg.newest, seg.dated = c.timestamp(o)
		half := min(c.newest, c.timestampAfter(o, 0.5, c.newest))
		seg.final = min(max(seg.newest, half), seg.newest.Add(segments.RollAge(c.log.Settings())/2))
	default:
		c.locateActive(&seg)
	}
	return seg
}

// locateRecord treats a record as a segment of its own.
func (c *locator) locateRecord(seg *segment) {
	o := seg.offset
	if first, ok := c.log.Times().FirstPoint(); ok && c.log.Settings().Policy.Compacts() {
		o = max(o, first.Offset) // the cleaner has removed all before it
	}
	seg.final, seg.dated = c.now, true
	if o < c.log.End() {
		seg.final, seg.dated = c.timestamp(o)
	}
	seg.next, seg.newest = model.Known(min(o+1, c.log.End())), seg.final
}

func (c *locator) locateActive(seg *segment) {
	switch base, known := seg.base.Get(); {
	case known && c.roll.IsKnown():
		seg.roll = c.roll.Or(0)
	case history.Idle(c.log, c.now): // only an append rolls a segment
	case known:
		seg.roll = c.rollTime(base)
		c.roll = model.Known(seg.roll)
	default:
		seg.roll = c.now
	}
	seg.newest, seg.final, seg.dated = c.newest, c.newest, true
	// A segment that is due to roll gets no more records.
	if seg.roll != model.Forever && seg.roll > c.now && !history.ExpiresBetweenAppends(c.log) {
		seg.final = max(seg.final, seg.roll.Add(-c.log.Delay()))
	}
	if seg.offset >= c.log.End() { // a record that arrives now
		seg.final = max(seg.final, c.now)
	}
}

// rollTime returns when the active segment reaches segment.ms or segment.bytes.
func (c *locator) rollTime(base model.Offset) model.Instant {
	roll, set := model.Forever, c.log.Settings()
	if first, ok := c.part.Bases().FirstTimestamp(c.log.Times(), base); ok && set.SegmentMs > 0 {
		roll = max(c.now, first.Add(segments.RollAge(set)+c.log.Delay()))
	}
	if d, ok := c.timeToFill(base); ok {
		roll = min(roll, c.now.Add(d))
	}
	return roll
}

func (c *locator) timeToFill(base model.Offset) (model.Millis, bool) {
	l := c.log
	if length, ok := c.part.SegmentLength(); ok {
		return l.Ends().TimeFor(int64(max(0, base+length-l.End())), history.PriorOffsetRate(l, c.now))
	}
	from, known := l.Bytes().At(base)
	to, _ := l.Bytes().At(l.End()) // the last size may be old
	size := to - from
	if n := len(c.files); n > 0 {
		size, known = c.files[n-1].Size, true
	}
	if !known || l.Settings().SegmentBytes <= 0 {
		return 0, false
	}
	return c.part.Traffic().TimeFor(l, int64(l.Settings().SegmentBytes-size), c.priorRate, c.surge)
}

// timestampAfter returns the timestamp a share of a full segment after o; model.Forever if that is not in the log.
func (c *locator) timestampAfter(o model.Offset, share float64, newest model.Instant) model.Instant {
	l := c.log
	length, ok := c.part.SegmentLength()
	if ok {
		o += model.Offset(share * float64(length))
	} else if at, known := l.Bytes().At(o); known && l.Settings().SegmentBytes > 0 {
		o, ok = l.Bytes().Offset(at + model.Bytes(share*float64(l.Settings().SegmentBytes)))
	}
	if !ok || o >= l.End() {
		return model.Forever
	}
	return model.MaybeOf(l.Times().Estimate(o, l.End(), newest)).Or(model.Forever)
}

// minFinal returns a lower bound on the final timestamp of o's segment.
func (c *locator) minFinal(o model.Offset) model.Instant {
	at, _ := c.log.Times().Newest(min(o, c.log.End()-1))
	if o >= c.log.End() {
		return max(at.Or(0), c.now)
	}
	return at.Or(0)
}

// maxFinal returns a timestamp that a segment hardly exceeds: at most segment.ms or segment.bytes after the offset.
func (c *locator) maxFinal(seg segment) model.Instant {
	set := c.log.Settings()
	switch {
	case set.Nominal, seg.roll == model.Forever && !seg.next.IsKnown():
		return seg.final
	case set.Policy.Compacts():
		return max(seg.final, seg.newest.Add(c.part.Compacted().Span(set.RetentionMs)))
	}
	latest := max(seg.final, min(c.minFinal(seg.offset).Add(set.SegmentMs), c.timestampAfter(seg.offset, 1, c.now)))
	if seg.next.IsKnown() {
		return seg.final.Add(latest.Sub(seg.final) / closedErrorDivisor)
	}
	return latest
}

// lastAppend is maxFinal for records without timestamps, unless an idle producer resumes.
func (c *locator) lastAppend(seg segment) model.Instant {
	last := seg.final.Add(c.log.Settings().SegmentMs).Add(c.log.Poll() + history.ArrivalResolution(c.log))
	if arrived, ok := c.log.Ends().Rose(); ok && history.Idle(c.log, c.now) {
		last = min(last, arrived)
	}
	return max(last, seg.final)
}
