package kafkalog

import "kafka-retention-exporter/model"

// Sizes of one entry in the .index and in the .timeindex file.
const (
	offsetEntryBytes model.Bytes = 8
	timeEntryBytes   model.Bytes = 12
)

// IndexFill tracks how full the active segment's two index files are; a full index rolls the
// segment. It mirrors the counters of OffsetIndex, TimeIndex and LogSegment. The limits date from
// when the segment was created or loaded: a config change does not affect an open segment.
type IndexFill struct {
	Limit         model.Bytes   // segment.index.bytes
	Interval      model.Bytes   // index.interval.bytes
	OffsetEntries int           // entries in .index
	TimeEntries   int           // entries in .timeindex
	LastTime      model.Instant // timestamp of the last time entry; valid if TimeEntries > 0
	SinceEntry    model.Bytes   // bytes appended since the last entry was considered
}

// OffsetsFull reports whether .index is full (AbstractIndex.isFull).
func (x IndexFill) OffsetsFull() bool {
	return x.OffsetEntries >= int(x.Limit/offsetEntryBytes)
}

// TimesFull reports whether .timeindex is full. One slot is reserved for the entry written when the
// segment is closed (TimeIndex.isFull).
func (x IndexFill) TimesFull() bool {
	return x.TimeEntries >= int(x.Limit/timeEntryBytes)-1
}

// addBatch counts one batch. Entries are added before its bytes are counted, so the first batch
// gets none (LogSegment.append; per batch since 4.0, per call before, KAFKA-806). segment must
// include the batch's timestamp but not yet its size.
func (x *IndexFill) addBatch(segment model.Segment, size model.Bytes) {
	if x.SinceEntry > x.Interval {
		x.OffsetEntries++
		x.addTimeEntry(segment)
		x.SinceEntry = 0
	}
	x.SinceEntry += size
}

// addTimeEntry adds a time entry if the segment's largest timestamp has grown since the last one
// (TimeIndex.maybeAppend).
func (x *IndexFill) addTimeEntry(segment model.Segment) {
	if !segment.HasTimestamp || x.TimeEntries > 0 && segment.Largest <= x.LastTime {
		return
	}
	x.TimeEntries++
	x.LastTime = segment.Largest
}

// reopen models a clean restart. Closing adds a time entry; loading resets the byte count and
// resizes the files (LogSegment.prepareActiveSegmentForClose, AbstractIndex.resize). A broker
// cannot load an index that is larger than segment.index.bytes; here it counts as full.
func (x *IndexFill) reopen(segment model.Segment, s model.Settings) {
	x.addTimeEntry(segment)
	x.SinceEntry = 0
	x.Limit, x.Interval = s.SegmentIndexBytes, s.IndexIntervalBytes
}
