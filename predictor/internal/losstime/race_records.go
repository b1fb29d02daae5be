package losstime

import (
	"sort"

	"kafka-retention-exporter/model"
)

// This file has the race in which each record has its own deadline. It serves brokers whose segment rules are unknown, and the
// deadline by age.

// firstLostRecordDue returns the deadline of the first record that becomes deletable before the consumer has committed
// it. It tests evenly spaced unread offsets until one is lost, and then does a binary search between that offset and
// the previous one tested. If none is lost, it goes on to the records that have yet to arrive.
func (r *race) firstLostRecordDue(trend Trend) model.Instant {
	isLost := func(o model.Offset) bool {
		left, ok := r.spare(&trend, o)
		return ok && left < 0
	}
	gapStart := r.from
	for o := range r.sampledOffsets {
		if isLost(o) {
			firstLost := sort.Search(int(o-gapStart), func(i int) bool { return isLost(gapStart + model.Offset(i)) })
			due, _ := r.schedule.Due(gapStart + model.Offset(firstLost))
			return max(r.now, r.stretchedDue(due))
		}
		gapStart = o + 1
	}
	return r.overtakenBeyondEnd(trend)
}

// leastSparePerRecord returns the least time that a sampled unread record has left when the consumer commits it. found
// is false if no sampled record has a deadline.
func (r *race) leastSparePerRecord(trend Trend) (least model.Millis, found bool) {
	for o := range r.sampledOffsets {
		if left, ok := r.spare(&trend, o); ok && (!found || left < least) {
			least, found = max(0, left), true
		}
	}
	return least, found
}

// spare returns the time from the expected commit of record o to its deadline, which is negative if the record is
// lost. ok is false if the record has no known deadline.
func (r *race) spare(trend *Trend, o model.Offset) (left model.Millis, ok bool) {
	due, ok := r.schedule.Due(o)
	committedAt := model.MaybeOf(trend.Reaches(o+1, r.now)).Or(model.Forever)
	return r.stretchedDue(due).Sub(committedAt), ok && due.At != model.Forever
}

// sampledOffsets yields evenly spaced unread offsets, including the first and the last.
func (r *race) sampledOffsets(yield func(model.Offset) bool) {
	last := r.end - 1
	step := 1 + (last-r.from)/maxMarginRows
	for o := r.from; ; o = min(last, o+step) {
		if !yield(o) || o >= last {
			return
		}
	}
}
