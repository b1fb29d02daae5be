package readers

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/predictor/losses"
)

// PlanLookups tells the logs which offsets need timestamp lookups. It does so once per poll.
func (rs *Set) PlanLookups() {
	if rs.logs.LookupsArePlanned() {
		return
	}
	skipped := rs.skippedOffsets()
	rs.logs.PlanLookups(func(offsets []model.Offset, part *logs.Partition) []model.Offset {
		log := part.State.Log()
		for _, pair := range rs.pairs.onPartition(part.Key) {
			if !needsTimestamps(pair) {
				continue
			}
			offsets = append(offsets, max(log.Start(), pair.SlowestOffset(log)))
			// If transaction markers follow the committed offset, the first record after them needs a timestamp too.
			committed := pair.OffsetValue()
			if firstRecord := pair.Remainder().FirstRecord(committed); firstRecord > max(log.Start(), committed) {
				offsets = append(offsets, firstRecord)
			}
		}
		if offset, ok := skipped[part]; ok {
			offsets = append(offsets, offset)
		}
		return offsets
	}, rs.stopped)
}

// needsTimestamps reports whether a forecast is made from the group's offset, which then needs timestamp lookups. That
// holds for a committed offset, for an expired one unless the group has abandoned it, and for the start offset that is
// assumed for a group that must read the partition but never committed there.
func needsTimestamps(pair *pairstate.Pair) bool {
	if pair.HasOffset() {
		return true
	}
	expiredInUse := pair.Expired() && !pair.Retired()
	return expiredInUse || pair.AwaitsFirstCommit()
}

// skippedOffsets returns, by partition, the lowest offset that a group has skipped lately and that is still in the log.
// Reports say when such an offset will be deleted, so it needs timestamp lookups like a committed offset.
func (rs *Set) skippedOffsets() map[*logs.Partition]model.Offset {
	lowest := map[*logs.Partition]model.Offset{}
	for _, stored := range rs.losses.All() {
		if stored.Skipped.Len() == 0 || !stored.ChangedLately(rs.snapshot.At) {
			continue
		}
		part := rs.partitionOf(stored.Key(), stored.TopicID)
		if part == nil {
			continue
		}
		r := *stored
		setReadable(&r, part.State.Log().Start(), rs.snapshot.At)
		if skip := r.Skip(); !skip.IsRisk() && skip.State != losses.SkipRewindPending {
			continue
		}
		if other, seen := lowest[part]; !seen || r.Readable.From < other {
			lowest[part] = r.Readable.From
		}
	}
	return lowest
}

// keepArrivals lets each log remember when the records arrived that its groups have yet to read.
func (rs *Set) keepArrivals() {
	var offsets []model.Offset
	var pairs []*pairstate.Pair
	for _, part := range rs.logs.All() {
		log := part.State.Log()
		// The pairs are far apart in memory. In a loop this short, the CPU loads several at once.
		pairs = pairs[:0]
		for _, pair := range rs.pairs.onPartition(part.Key) {
			if needsTimestamps(pair) && !pair.Retired() {
				pairs = append(pairs, pair)
			}
		}
		offsets = offsets[:0]
		for _, pair := range pairs {
			offsets = pair.AppendOffsetsToDate(offsets, log)
		}
		log.KeepArrivals(offsets)
	}
}
