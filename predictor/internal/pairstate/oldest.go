package pairstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/logstate"
)

// OldestUnread returns the first offset in the log that the group has not read and that is not taken for a transaction
// marker. The pair must have a Position.
func (q *Pair) OldestUnread(part *logstate.Partition) model.Offset {
	log := part.Log()
	next := q.remainder.FirstRecord(q.SlowestOffset(log))
	_, filesShowMarkers := recordsEnd(part.Leader().Files, log.End())
	if q.remainder == nil && !filesShowMarkers && !q.Assumed() && q.canStopBeforeMarkers() {
		next += trailingMarkers(log, next)
	}
	return max(next, log.Start())
}

// trailingMarkers counts the offsets from a committed one on that look like transaction markers: they are few, arrived
// along with the last record read, and were followed by a pause.
func trailingMarkers(log *history.Log, committed model.Offset) model.Offset {
	lastRead, _ := log.ArrivalByPolls(committed - 1)
	arrivedAlong := func(o model.Offset) bool {
		arrival, watched := log.ArrivalByPolls(o)
		return o < log.End() && (!watched || arrival.At.Sub(lastRead.At) <= markerDelay+arrival.Margin)
	}
	if arrivedAlong(committed + maxMarkers) {
		return 0
	}
	var markers model.Offset
	for arrivedAlong(committed + markers) {
		markers++
	}
	return markers
}

// AppendOffsetsToDate appends the offsets whose arrival decides the age of the group's oldest unread record: the last one
// read, any markers, and that record. It appends none if nothing is unread.
func (q *Pair) AppendOffsetsToDate(offsets []model.Offset, log *history.Log) []model.Offset {
	next := max(q.remainder.FirstRecord(q.SlowestOffset(log)), log.Start())
	if next >= log.End() || !log.SawArrive(next+maxMarkers) {
		return offsets
	}
	for o := next - 1; o <= next+maxMarkers && o < log.End(); o++ {
		offsets = append(offsets, o)
	}
	return offsets
}
