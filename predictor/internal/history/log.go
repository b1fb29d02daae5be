// Package history records what polls have read of one log: its settings, offsets, timestamps and sizes over time.
// It knows nothing of segments or consumers.
package history

import (
	"math"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
	"kafka-retention-exporter/predictor/internal/curve"
	"kafka-retention-exporter/predictor/internal/retention"
)

// Log is the observed history of one partition. Only package logstate, the results of timestamp lookups and
// KeepArrivals modify it.
//
// The settings, the log start offset and the high watermark are each unknown until a poll has read them; the settings
// can become unknown again. Polls and lookups add timestamps and sizes. A high watermark below the previous one
// means that the log was truncated, and drops all of those, so that they never describe records that were replaced.
type Log struct {
	settings         *model.Settings // The topic's settings are nil if unknown. Other partitions may share the pointer.
	start, end       model.Offset    // The log start offset and the high watermark are 0 until they are read.
	startAt, endAt   model.Instant   // These are the times at which start and end were read.
	hasStart, hasEnd bool
	sizeIsEstimated  bool            // bytes and volume follow from the offsets, and not from size reads.
	pollMs           int32           // The poll interval has 32 bits, which keeps a partition in its size class.
	times            curve.TimeCurve // times maps an offset to the largest timestamp up to that offset.
	bytes            curve.ByteCurve // bytes maps an offset to the bytes appended before that offset.
	ends             curve.Growth    // ends is the high watermark over time.
	backlog          *backlog        // backlog has more of ends while a group lags, and is otherwise nil.
	volume           curve.Growth    // volume is the total of appended bytes over time.
	delay            model.Millis    // The timestamps of new records are this much older than their arrival.
}

// New returns an empty history for the given poll interval.
func New(poll model.Millis) Log { return Log{pollMs: int32(min(poll, math.MaxInt32))} }

// Poll returns the poll interval.
func (l *Log) Poll() model.Millis { return model.Millis(l.pollMs) }

var noSettings model.Settings

// Settings returns the topic's settings, which the caller must not modify. If they are unknown, it returns zero
// settings, under which no retention limit applies.
func (l *Log) Settings() *model.Settings {
	if l.settings == nil {
		return &noSettings
	}
	return l.settings
}

// HasSettings reports whether the settings are known.
func (l *Log) HasSettings() bool { return l.settings != nil }

// StartRead returns the last read of the log start offset.
func (l *Log) StartRead() model.Read[model.Offset] { return readOf(l.start, l.startAt, l.hasStart) }

// EndRead returns the last read of the high watermark.
func (l *Log) EndRead() model.Read[model.Offset] { return readOf(l.end, l.endAt, l.hasEnd) }

func readOf(o model.Offset, at model.Instant, ok bool) model.Read[model.Offset] {
	if !ok {
		return model.Read[model.Offset]{}
	}
	return model.ReadAt(o, at)
}

// Start returns the log start offset; 0 if unknown.
func (l *Log) Start() model.Offset { return l.start }

// End returns the high watermark; 0 if unknown.
func (l *Log) End() model.Offset { return l.end }

// HasEnd reports whether the high watermark is known.
func (l *Log) HasEnd() bool { return l.hasEnd }

// HasOffsets reports whether both the log start and the high watermark are known.
func (l *Log) HasOffsets() bool { return l.hasStart && l.hasEnd }

// Times returns the curve that maps an offset to the largest timestamp up to that offset.
func (l *Log) Times() *curve.TimeCurve { return &l.times }

// Bytes returns the curve that maps an offset to the bytes appended before that offset.
func (l *Log) Bytes() *curve.ByteCurve { return &l.bytes }

// HighWatermarks returns the high watermark over time.
func (l *Log) HighWatermarks() *curve.Growth { return &l.ends }

// AppendedBytes returns the total of appended bytes over time.
func (l *Log) AppendedBytes() *curve.Growth { return &l.volume }

// Configure replaces the topic's settings; nil makes them unknown.
func (l *Log) Configure(set *model.Settings) { l.settings = set }

// ObserveStart records a read of the log start offset.
func (l *Log) ObserveStart(r model.Read[model.Offset]) {
	l.start, l.hasStart = r.Get()
	l.startAt, _ = r.At()
}

// ObserveEnd records a read of the high watermark. A lower value than before means that the log was truncated, so all
// known timestamps and sizes are dropped.
func (l *Log) ObserveEnd(r model.Read[model.Offset]) {
	end, _ := r.Get()
	if end < l.End() {
		l.bytes.Reset()
		l.times.Reset()
		l.ForgetPollHistory()
	}
	l.end, l.hasEnd = r.Get()
	l.endAt, _ = r.At()
	l.ends.Add(l.endAt, int64(end))
}

// ForgetPollHistory drops the two time series that polls have recorded: the high watermark and the appended bytes.
func (l *Log) ForgetPollHistory() {
	l.ends, l.volume = curve.Growth{}, curve.Growth{}
	l.backlog = nil
}

// SizeIsEstimated reports whether the log's sizes come from EstimateSize. They serve forecasts, but are no facts to report.
func (l *Log) SizeIsEstimated() bool { return l.sizeIsEstimated }

// EstimateSize stands in for a size read. It gives each offset perOffset bytes.
func (l *Log) EstimateSize(perOffset float64) {
	l.sizeIsEstimated = true
	l.bytes.Assume(l.start, l.end, perOffset)
	total, _ := l.bytes.Total()
	l.volume.Add(l.endAt, int64(total))
}

// ScaleSizes multiplies all sizes so far by a positive factor.
func (l *Log) ScaleSizes(factor float64) {
	l.bytes.Scale(factor)
	l.volume.Scale(factor)
}

// ForgetSizes drops all sizes so far.
func (l *Log) ForgetSizes() {
	l.bytes, l.volume, l.sizeIsEstimated = curve.ByteCurve{}, curve.Growth{}, false
}

// Unread returns the number of offsets in the log from o on.
func (l *Log) Unread(o model.Offset) model.Maybe[model.Offset] {
	return model.MaybeOf(max(0, l.End()-max(o, l.Start())), l.HasOffsets())
}

// BytesFrom estimates the bytes from offset o to where the log ended when its size was last read.
func (l *Log) BytesFrom(o model.Offset) (n model.Bytes, ok bool) {
	total, sized := l.bytes.Total()
	below, known := l.bytes.At(o)
	return total - below, sized && known
}

// bytesSinceSizeRead estimates the bytes that were appended after the last size read, from the high watermark.
func (l *Log) bytesSinceSizeRead() model.Bytes {
	total, _ := l.bytes.Total()
	atEnd, _ := l.bytes.At(l.End())
	return max(0, atEnd-total)
}

// Deletable reports whether the log holds records and retention.ms or retention.bytes applies to it.
func (l *Log) Deletable() bool { return retention.Deletes(l.Settings()) && l.Start() < l.End() }

// SawArrive reports whether offset o was appended after the first poll.
func (l *Log) SawArrive(o model.Offset) bool {
	_, end, ok := l.ends.First()
	return ok && int64(o) >= end
}

// SeenAt returns the time of the oldest remembered poll that found offset o in the log. Old polls are thinned out, so o may
// have arrived long before.
func (l *Log) SeenAt(o model.Offset) (at model.Instant, ok bool) {
	if !l.SawArrive(o) {
		at, _, ok = l.ends.First()
		return at, ok
	}
	return l.ends.Passed(int64(o) + 1)
}

// Save writes the log's offsets, its sizes and the history of its high watermark to a checkpoint.
func (l *Log) Save(c *checkpoint.Partition) {
	c.At = l.startAt
	c.Start, c.End = l.Start(), l.End()
	c.Poll = l.Poll()
	if !l.sizeIsEstimated {
		c.Bytes = l.bytes.Checkpoint()
	}
	times, ends := l.ends.Checkpoint()
	for i := range times {
		msBefore := int64(c.At.Sub(times[i]))
		offsetsBefore := int64(c.End) - ends[i]
		c.Ends = append(c.Ends, [2]int64{msBefore, offsetsBefore})
	}
}

// Restore loads the high watermark, its history and the log's sizes from a checkpoint.
func (l *Log) Restore(c *checkpoint.Partition) {
	for _, point := range c.Ends {
		msBefore, offsetsBefore := model.Millis(point[0]), point[1]
		l.ends.Add(c.At.Add(-msBefore), int64(c.End)-offsetsBefore)
	}
	l.end, l.endAt = c.End, c.At
	l.hasEnd = true
	l.bytes.Restore(c.Bytes)
}

// KeepSavedSize starts the time series of appended bytes (l.volume) with the total from the restored checkpoint, unless
// a poll has read the log's size since the restart. The time of that sample is when the high watermark reached the
// offset at which the size was measured, or savedAt if that time is unknown.
func (l *Log) KeepSavedSize(savedAt model.Instant) {
	total, sized := l.bytes.Total()
	if _, _, read := l.volume.Last(); read || !sized {
		return
	}
	end, _ := l.bytes.End()
	measuredAt, ok := l.ends.Reached(int64(end))
	if !ok {
		measuredAt = savedAt
	}
	l.volume.Add(measuredAt, int64(total))
}
