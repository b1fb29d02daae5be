package pairstate

import (
	"sort"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/logstate"
)

// OldestUnread returns the first offset in the log that the group has not read and that is not taken for a transaction
// marker. It decides the lag in time and the wait under max_lag, but no page. The pair must have a Position.
func (q *Pair) OldestUnread(part *logstate.Partition) model.Offset {
	log := part.Log()
	committed := q.SlowestOffset(log)
	next := committed
	endOfRecords, exact := recordsEnd(part.Leader().Files, log.End())
	switch w := q.rare().wait; {
	case exact && committed >= endOfRecords:
		next = log.End()
	case w.hasSettled(committed):
		return max(w.FirstRecord, log.Start())
	case !exact && !q.Assumed() && !q.HasLoneRecord() && q.canStopBeforeMarkers():
		next += q.trailingMarkers(log, committed)
	}
	return max(q.remainder.FirstRecord(next), log.Start())
}

// trailingMarkers counts the offsets from a committed one on that look like transaction markers, because they arrived along with
// the last record read. Up to maxRemainder count if the log and the consumer then paused, since each producer writes its own marker.
func (q *Pair) trailingMarkers(log *history.Log, committed model.Offset) model.Offset {
	isOldBacklog := committed+maxRemainder < log.End() && !log.SawArrive(committed+maxRemainder)
	if committed >= log.End() || isOldBacklog {
		return 0
	}
	lastRead, _ := log.ArrivalByPolls(committed - 1)
	arrivedLater := func(n int) bool { return !arrivedSoonAfter(log, committed+model.Offset(n), lastRead) }
	along := min(maxRemainder+1, log.End()-committed)
	if arrivedLater(int(along) - 1) {
		along = model.Offset(sort.Search(int(along), arrivedLater))
	}
	if along <= maxMarkers || along > maxRemainder {
		return min(along, maxMarkers)
	}
	last, watched := log.ArrivalByPolls(committed + along - 1)
	// Offsets from before the first poll are a backlog, unless a running consumer leaves them unread.
	isDoubtful := last.Margin > markerDelay || !watched && q.activity.Inactive
	polledAt, _ := log.EndRead().At()
	if isDoubtful || polledAt.Sub(last.At) <= markerDelay {
		return maxMarkers
	}
	_, committedAt, _ := q.consumer.OffsetChangesAgo(0)
	hasPaused := polledAt.Sub(committedAt) > markerDelay && !arrivedSoonAfter(log, committed+along, last)
	if !hasPaused {
		return maxMarkers
	}
	return along
}

// arrivedSoonAfter reports whether an offset is in the log, and may have arrived within markerDelay of an earlier one.
func arrivedSoonAfter(log *history.Log, o model.Offset, earlier history.Arrival) bool {
	if o >= log.End() {
		return false
	}
	arrival, watched := log.ArrivalByPolls(o)
	return !watched || arrival.At.Sub(earlier.At) <= markerDelay+arrival.Margin
}

// AppendOffsetsToDate appends the offsets whose arrival decides the age of the group's oldest unread record: the last one
// read, any markers, and that record. It appends none if nothing is unread.
func (q *Pair) AppendOffsetsToDate(offsets []model.Offset, log *history.Log) []model.Offset {
	next := max(q.remainder.FirstRecord(q.SlowestOffset(log)), log.Start())
	if next >= log.End() || !log.SawArrive(next+maxRemainder) {
		return offsets
	}
	for o := next - 1; o <= next+maxRemainder && o < log.End(); o++ {
		offsets = append(offsets, o)
	}
	return offsets
}
