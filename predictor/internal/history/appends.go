package history

import (
	"slices"
	"sort"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
)

// Appends records between which polls the offsets of a compacted log were appended, in order to predict when
// compaction removes a tombstone. Record timestamps would not do: a producer may backdate them, and compaction keeps a
// tombstone for delete.retention.ms from the time at which it first sees it.
//
// A nil *Appends stands for a log that is not compacted or not tracked. Update creates the value, extends it at each
// poll, and starts over if the clock was set back. There are always between two and maxAppends ranges.
type Appends struct {
	// ranges are runs of offsets with a lower bound on their append time, in ascending order. The last range holds no
	// offsets yet: it begins at the high watermark, and its time is when that was last read.
	ranges []arrivalRange
	// retentions are the earlier, lower values of delete.retention.ms, followed by the current value. Both the values
	// and their times ascend.
	retentions []deleteRetention
}

// deleteRetention is a value of delete.retention.ms, with the last instant at which that value may have applied.
type deleteRetention struct {
	length model.Millis
	until  model.Instant
}

// Update records when the offsets that the latest poll of l has shown were appended. The caller must replace the
// receiver, which may be nil, with the result. The result is nil if the log is not compacted.
func (a *Appends) Update(l *Log) *Appends {
	if !l.HasSettings() || !l.HasEnd() {
		return a
	}
	deleteRetentionMs, compacted := l.Settings().TombstonesKept().Get()
	if !compacted {
		return nil
	}
	end, readAt := l.End(), l.endAt
	if a == nil || readAt < a.lastRange().after { // This is the first poll, or the clock was set back.
		return &Appends{
			ranges:     []arrivalRange{{0, readAt}, {end, readAt}},
			retentions: []deleteRetention{{deleteRetentionMs, readAt}},
		}
	}
	a.observeDeleteRetention(deleteRetentionMs, readAt)

	// The last range holds only the previous high watermark and its read time. It is removed here, and a range for the
	// new high watermark is appended below.
	previous := a.lastRange()
	a.ranges = a.ranges[:len(a.ranges)-1]
	if end < previous.from { // The log was truncated.
		a.ranges = a.ranges[:max(1, a.countRangesUpTo(end-1))]
	}
	if end > previous.from {
		resolution := max(deleteRetentionMs/rangesPerDeleteRetention, l.Poll())
		a.addRanges(previous, end, readAt, resolution)
	}
	a.ranges = append(a.ranges, arrivalRange{end, readAt})
	for len(a.ranges) > maxAppends {
		a.mergeNarrowest(readAt)
	}
	return a
}

func (a *Appends) lastRange() arrivalRange { return a.ranges[len(a.ranges)-1] }

// addRanges estimates when the offsets from the previous high watermark (previous.from, read at previous.after) up to
// end (read at readAt) were appended. It adds ranges whose times are at least resolution apart. After a long gap
// between two polls the offsets are spread evenly over the gap; otherwise a group that kept up would seem to be behind
// by the whole gap.
func (a *Appends) addRanges(previous arrivalRange, end model.Offset, readAt model.Instant, resolution model.Millis) {
	gap := readAt.Sub(previous.after)
	steps := min(max(1, gap/resolution), maxAppends)
	for i := range steps {
		share := float64(i) / float64(steps)
		next := arrivalRange{
			from:  previous.from + model.Offset(share*float64(end-previous.from)),
			after: previous.after.Add(model.Millis(share * float64(gap))),
		}
		last := a.lastRange()
		hasNewOffsets := i == 0 || next.from > max(last.from, previous.from)
		if hasNewOffsets && next.after.Sub(last.after) >= resolution {
			a.ranges = append(a.ranges, next)
		}
	}
}

// observeDeleteRetention records that delete.retention.ms is length at the poll at. Earlier values that are not lower
// are dropped, because only the lowest value since a given time is ever asked for.
func (a *Appends) observeDeleteRetention(length model.Millis, at model.Instant) {
	if n := len(a.retentions); n > 0 {
		previous := &a.retentions[n-1]
		appliedAtLastPoll := previous.until == a.lastRange().after
		if appliedAtLastPoll && previous.length < length {
			// delete.retention.ms was raised since the last poll, so the old value may have applied until now.
			previous.until = at
		}
	}
	a.retentions = slices.DeleteFunc(a.retentions, func(r deleteRetention) bool { return r.length >= length })
	a.retentions = append(a.retentions, deleteRetention{length, at})
	// If too many values of delete.retention.ms are kept, the oldest one, which is the lowest, takes over the period of
	// the second oldest.
	if len(a.retentions) > maxDeleteRetentions {
		a.retentions[0].until = a.retentions[1].until
		a.retentions = slices.Delete(a.retentions, 1, 2)
	}
}

// LowestDeleteRetention returns the lowest value that delete.retention.ms has had since an instant. The first
// compaction of a tombstone fixes the time of its removal (KIP-534), so raising the setting afterwards does not keep
// the tombstone.
func (a *Appends) LowestDeleteRetention(since model.Instant) (length model.Millis, ok bool) {
	for _, r := range a.retentions {
		if r.until >= since {
			return r.length, true
		}
	}
	return 0, false
}

// mergeNarrowest joins the two adjacent ranges that together span the least time relative to their age, so that old
// offsets are dated less precisely than recent ones.
func (a *Appends) mergeNarrowest(now model.Instant) {
	relativeSpan := func(i int) float64 {
		return float64(a.ranges[i+1].after.Sub(a.ranges[i-1].after)) / float64(1+now.Sub(a.ranges[i].after))
	}
	narrowest := 1
	for i := 2; i < len(a.ranges)-1; i++ {
		if relativeSpan(i) < relativeSpan(narrowest) {
			narrowest = i
		}
	}
	a.ranges = slices.Delete(a.ranges, narrowest, narrowest+1)
}

// countRangesUpTo returns the number of ranges that begin at or below offset o.
func (a *Appends) countRangesUpTo(o model.Offset) int {
	return sort.Search(len(a.ranges), func(i int) bool { return a.ranges[i].from > o })
}

// AppendedAfter returns an instant shortly before offset o was appended. If o was already in the log at the first poll,
// it returns the time of that poll.
func (a *Appends) AppendedAfter(o model.Offset) model.Instant {
	return a.ranges[max(0, a.countRangesUpTo(o)-1)].after
}

// Save writes the append times to c.Appends, and the values of delete.retention.ms to c.Horizons.
func (a *Appends) Save(c *checkpoint.Partition) {
	for _, r := range a.ranges {
		c.Appends = append(c.Appends, [2]int64{int64(r.from), int64(r.after)})
	}
	for _, r := range a.retentions {
		c.Horizons = append(c.Horizons, [2]int64{int64(r.length), int64(r.until)})
	}
}

// RestoreAppends reads the append times from c.Appends, and the values of delete.retention.ms from c.Horizons. It
// returns nil if the number of append times is not one that Appends.Save can have written.
func RestoreAppends(c *checkpoint.Partition) *Appends {
	if len(c.Appends) < 2 || len(c.Appends) > maxAppends {
		return nil
	}
	a := &Appends{}
	for _, r := range c.Appends {
		a.ranges = append(a.ranges, arrivalRange{model.Offset(r[0]), model.Instant(r[1])})
	}
	for _, h := range c.Horizons[:min(len(c.Horizons), maxDeleteRetentions)] {
		a.retentions = append(a.retentions, deleteRetention{model.Millis(max(0, h[0])), model.Instant(h[1])})
	}
	return a
}
