package history

import (
	"slices"
	"sort"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
)

// Appends dates the offsets of a compacted log by the polls between which they were appended. Their timestamps would
// not do: a producer may backdate them, and compaction keeps a tombstone for delete.retention.ms after it first sees it.
type Appends struct {
	ranges []arrivalRange // ascending; the last one begins at the high watermark and is dated by its last read
	// horizons are the present delete.retention.ms, last, and the lower values before it. They ascend in both fields.
	horizons []horizon
}

// horizon is a value of delete.retention.ms, and the last instant at which it may have applied.
type horizon struct {
	length model.Millis
	until  model.Instant
}

// Update returns the appends after a poll: nil unless the log is compacted. a may be nil.
func (a *Appends) Update(l *Log) *Appends {
	length, compacted := l.Settings().DeleteRetentionMs.Get()
	at := l.endAt
	switch {
	case !l.HasSettings() || !l.HasEnd():
		return a
	case !compacted:
		return nil
	case a == nil || at < a.ranges[len(a.ranges)-1].after: // or the clock was set back
		return &Appends{ranges: []arrivalRange{{0, at}, {l.End(), at}}, horizons: []horizon{{length, at}}}
	}
	a.observeHorizon(length, at)
	n := len(a.ranges) - 1
	last, end, resolution := a.ranges[n], l.End(), max(length/appendsPerHorizon, l.poll)
	a.ranges = a.ranges[:n]
	if end < last.from { // truncated
		a.ranges = a.ranges[:max(1, a.search(end-1))]
	}
	// After a gap in the polls the offsets are spread over it, or a group that kept up would seem that far behind.
	gap := at.Sub(last.after)
	steps := min(max(1, gap/resolution), maxAppends)
	for i := model.Millis(0); i < steps && end > last.from; i++ {
		share := float64(i) / float64(steps)
		r := arrivalRange{last.from + model.Offset(share*float64(end-last.from)), last.after.Add(model.Millis(share * float64(gap)))}
		if before := a.ranges[len(a.ranges)-1]; r.after.Sub(before.after) >= resolution && (i == 0 || r.from > max(before.from, last.from)) {
			a.ranges = append(a.ranges, r)
		}
	}
	a.ranges = append(a.ranges, arrivalRange{end, at})
	for len(a.ranges) > maxAppends {
		a.mergeNarrowest(at)
	}
	return a
}

func (a *Appends) observeHorizon(length model.Millis, at model.Instant) {
	if n := len(a.horizons); n > 0 && a.horizons[n-1].length < length && a.horizons[n-1].until == a.ranges[len(a.ranges)-1].after {
		a.horizons[n-1].until = at // it was raised at some time since the last poll
	}
	a.horizons = append(slices.DeleteFunc(a.horizons, func(h horizon) bool { return h.length >= length }), horizon{length, at})
	if len(a.horizons) > maxHorizons {
		a.horizons[0].until = a.horizons[1].until
		a.horizons = slices.Delete(a.horizons, 1, 2)
	}
}

// LowestHorizon returns the lowest delete.retention.ms since an instant. The first compaction of a tombstone fixes
// when it is removed (KIP-534), so a later raise does not keep it.
func (a *Appends) LowestHorizon(since model.Instant) (length model.Millis, ok bool) {
	for _, h := range a.horizons {
		if h.until >= since {
			return h.length, true
		}
	}
	return 0, false
}

// mergeNarrowest joins the two ranges that span the least time for their age.
func (a *Appends) mergeNarrowest(now model.Instant) {
	width := func(i int) float64 {
		return float64(a.ranges[i+1].after.Sub(a.ranges[i-1].after)) / float64(1+now.Sub(a.ranges[i].after))
	}
	narrowest := 1
	for i := 2; i < len(a.ranges)-1; i++ {
		if width(i) < width(narrowest) {
			narrowest = i
		}
	}
	a.ranges = slices.Delete(a.ranges, narrowest, narrowest+1)
}

// search returns the number of ranges that begin at or below o.
func (a *Appends) search(o model.Offset) int {
	return sort.Search(len(a.ranges), func(i int) bool { return a.ranges[i].from > o })
}

// Of returns an instant shortly before o was appended, or the first poll if that is later.
func (a *Appends) Of(o model.Offset) model.Instant { return a.ranges[max(0, a.search(o)-1)].after }

// Save fills in the times.
func (a *Appends) Save(c *checkpoint.Partition) {
	for _, r := range a.ranges {
		c.Appends = append(c.Appends, [2]int64{int64(r.from), int64(r.after)})
	}
	for _, h := range a.horizons {
		c.Horizons = append(c.Horizons, [2]int64{int64(h.length), int64(h.until)})
	}
}

// RestoreAppends is the inverse of Save. It returns nil if there is nothing to restore.
func RestoreAppends(c *checkpoint.Partition) *Appends {
	if len(c.Appends) < 2 || len(c.Appends) > maxAppends {
		return nil
	}
	a := &Appends{}
	for _, r := range c.Appends {
		a.ranges = append(a.ranges, arrivalRange{model.Offset(r[0]), model.Instant(r[1])})
	}
	for _, h := range c.Horizons[:min(len(c.Horizons), maxHorizons)] {
		a.horizons = append(a.horizons, horizon{model.Millis(max(0, h[0])), model.Instant(h[1])})
	}
	return a
}
