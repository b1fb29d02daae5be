// Package history records what polls have read of one log: its settings, offsets, timestamps and sizes over time.
// It knows nothing of segments or consumers.
package history

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
	"kafka-retention-exporter/predictor/internal/retention"
)

// Log is the observed history of one partition. Only package logstate and timestamp lookups modify it.
type Log struct {
	poll             model.Millis
	settings         *model.Settings // shared between partitions; nil if unknown
	start, end       model.Offset    // 0 until read
	startAt, endAt   model.Instant
	hasStart, hasEnd bool
	times            model.TimeCurve
	bytes            model.ByteCurve
	ends, volume     model.Growth
	delay            model.Millis
}

// New returns an empty history for the given poll interval.
func New(poll model.Millis) Log { return Log{poll: poll} }

// Poll returns the poll interval.
func (l *Log) Poll() model.Millis { return l.poll }

var noSettings model.Settings

// Settings returns the topic's settings, read-only. Unknown settings are zero, so that no limit applies.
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

// Times maps an offset to the largest timestamp up to it.
func (l *Log) Times() *model.TimeCurve { return &l.times }

// Bytes maps an offset to the bytes appended before it.
func (l *Log) Bytes() *model.ByteCurve { return &l.bytes }

// Ends is the high watermark over time.
func (l *Log) Ends() *model.Growth { return &l.ends }

// Volume is the total of appended bytes over time.
func (l *Log) Volume() *model.Growth { return &l.volume }

// Configure replaces the settings; nil makes them unknown.
func (l *Log) Configure(set *model.Settings) { l.settings = set }

// ObserveStart records a log start.
func (l *Log) ObserveStart(r model.Read[model.Offset]) {
	l.start, l.hasStart = r.Get()
	l.startAt, _ = r.At()
}

// ObserveEnd records a high watermark. A lower one means truncation, which voids what is known of the records.
func (l *Log) ObserveEnd(r model.Read[model.Offset]) {
	end, _ := r.Get()
	if end < l.End() {
		l.bytes.Reset()
		l.times.Reset()
		l.ForgetTimes()
	}
	l.end, l.hasEnd = r.Get()
	l.endAt, _ = r.At()
	l.ends.Add(l.endAt, int64(end))
}

// ForgetTimes drops the series that are dated by polls.
func (l *Log) ForgetTimes() { l.ends, l.volume = model.Growth{}, model.Growth{} }

// Unread returns the number of offsets in the log from o on.
func (l *Log) Unread(o model.Offset) model.Maybe[model.Offset] {
	return model.MaybeOf(max(0, l.End()-max(o, l.Start())), l.HasOffsets())
}

// BytesFrom returns the bytes from o to the end of the log at the last size read.
func (l *Log) BytesFrom(o model.Offset) (n model.Bytes, ok bool) {
	total, sized := l.bytes.Total()
	below, known := l.bytes.At(o)
	return total - below, sized && known
}

// Deletable reports whether the log holds records and a limit applies.
func (l *Log) Deletable() bool { return retention.Deletes(l.Settings()) && l.Start() < l.End() }

// SawArrive reports whether o was appended after the first poll.
func (l *Log) SawArrive(o model.Offset) bool {
	_, end, ok := l.ends.First()
	return ok && int64(o) >= end
}

// Save fills in the offsets and their history.
func (l *Log) Save(c *checkpoint.Partition) {
	c.At = l.startAt
	c.Start, c.End, c.Poll, c.Bytes = l.Start(), l.End(), l.poll, l.bytes.Sketch()
	at, ends := l.ends.Sketch()
	for i := range at {
		c.Ends = append(c.Ends, [2]int64{int64(c.At.Sub(at[i])), int64(c.End) - ends[i]})
	}
}

// Restore loads the history of the log end and of the sizes.
func (l *Log) Restore(c *checkpoint.Partition) {
	for _, point := range c.Ends {
		l.ends.Add(c.At.Add(-model.Millis(point[0])), int64(c.End)-point[1])
	}
	l.end, l.endAt, l.hasEnd = c.End, c.At, true
	l.bytes.Resume(c.Bytes)
}

// KeepSavedSize lets the restored sizes stand in if none was read since.
func (l *Log) KeepSavedSize(savedAt model.Instant) {
	total, sized := l.bytes.Total()
	if _, _, read := l.volume.Last(); read || !sized {
		return
	}
	end, _ := l.bytes.End()
	l.volume.Add(model.MaybeOf(l.ends.Reached(int64(end))).Or(savedAt), int64(total))
}
