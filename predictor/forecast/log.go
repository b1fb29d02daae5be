package forecast

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/predictor/readers"
)

// Log is the estimated layout of a partition, with the groups that read it.
type Log struct {
	logs.Layout
	Readers []GroupOnLog // Readers is sorted by group.
}

// GroupOnLog is a group that can lose records on a partition. If the group never committed there, its Position is the log
// start offset.
type GroupOnLog struct {
	Group    string
	Position model.Offset
	Before   model.Bytes // Before counts the bytes in the log that precede the next unread record.
	// Lag is the time lag: the age of the largest record timestamp up to and including the next unread record. It is
	// unknown if nothing is unread.
	Lag model.Maybe[model.Millis]
	// SegmentsKnown is as in Deletion.
	SegmentsKnown bool
	Progress
}

// Progress says how a group is advancing through a partition, which does not depend on the retention settings. The zero
// value is a group whose consumption rate is unknown.
type Progress struct {
	Status Status
	// Rate is the consumption rate in offsets per second. A group that is behind and was not seen to read gets 0.
	Rate model.Maybe[float64]
	// KeepsUp is set if the lag is no more than a healthy consumer has between two commits.
	KeepsUp bool
	// FallsBehind is set if the group reads, but clearly slower than records arrive.
	FallsBehind bool
}

// Logs returns the estimated segments of each partition of a topic, in partition order. It leaves out partitions whose offsets or
// settings are unknown. If index is nil, the logs have no readers.
func (m *Maker) Logs(topic string, index *readers.Index, now model.Instant) (out []Log) {
	var groups []GroupOnLog // This buffer is reused and copied, so that each Log gets a slice of the exact size.
	fc := &m.forecasters[0]
	for _, part := range m.logs.Topic(topic) {
		if log := part.State.Log(); !log.HasSettings() || !log.HasOffsets() {
			continue
		}
		fc.Reset(part, now)
		fc.reset(index)
		log := Log{Layout: fc.Layout()}
		if index != nil {
			groups = groups[:0]
			for e := range index.On(part) {
				alone := *e // Someone who lowers a retention also hears of the partitions that a retired group has never read.
				alone.GivenUp = nil
				if g, ok := fc.groupOnLog(&alone, log.Segments[0].Base); ok {
					groups = append(groups, g)
				}
			}
			log.Readers = append(log.Readers, groups...)
		}
		out = append(out, log)
	}
	return out
}

// groupOnLog returns the position and lag of an entry's group on the partition. firstBase is the base offset of the oldest
// segment. ok is false if the group has no records to lose there.
func (fc *forecaster) groupOnLog(e *readers.Entry, firstBase model.Offset) (r GroupOnLog, ok bool) {
	log, pair := fc.Log, e.Pair
	r = GroupOnLog{Group: e.Group.Name, Position: log.Start(), Progress: fc.progress(e)}
	uncommitted := pair == nil || pair.Assumed()
	if uncommitted || pair.IsRemoved() || pair.Offset().Recreated {
		// Without a usable offset, the group counts only if it commits elsewhere, and if no other instance of the same
		// service (a sibling) reads this partition under its own group ID.
		ok = r.Status == StatusNeverCommitted && readers.CommitsOffsets(e.Group) && !e.ReadBySibling
	} else {
		// Take the lowest offset if several consumers overwrite each other's commits, and skip transaction markers after
		// it.
		r.Position = pair.Remainder().FirstRecord(pair.SlowestOffset(log))
		ok = pair.Offset().Known
	}
	from := min(max(r.Position, log.Start()), log.End())
	// This is a lower bound on the largest record timestamp up to offset from.
	timestamp, _ := log.Times().Newest(from)
	if polled, ok := fc.State.Lookups().TimestampByPolls(log, from); ok {
		timestamp = model.Known(polled)
	}
	age, dated := model.RecordAge(timestamp.Or(0), fc.Now)
	r.SegmentsKnown = fc.State.KnowsSegmentOf(from)
	r.Before = logs.BytesBetween(log, min(firstBase, log.Start()), from)
	r.Lag = model.MaybeOf(max(0, age), from < log.End() && timestamp.IsKnown() && dated)
	return r, ok
}

// progress returns how an entry's group is advancing: its status, its consumption rate, and whether it keeps up.
func (fc *forecaster) progress(e *readers.Entry) Progress {
	var f Pair
	fc.forecast(&f, e)
	out := Progress{Status: f.Status}
	state := f.State.Or(0)
	switch {
	case f.Status == StatusStopped, f.Status.Retired(), f.Unconsumed.AtRisk():
		out.Rate = model.Known(0.0)
	case state == CaughtUp:
		out.KeepsUp = true
	case state == Progressing:
		if trend, ok := e.Pair.Consumer().FitTrend(fc.Now, fc.Log.Poll()); ok {
			// Prefer the consumption rate that the forecast used (ConsumptionRate). It used none if retention is unlimited.
			rate := f.Pace.Rate.Or(trend.PerMs * 1000)
			out.Rate = model.Known(rate)
			out.FallsBehind = rate < fallsBehindRatio*f.Log.ProduceRate.Or(0)
		}
	case state == Batch, e.Pair == nil, e.Pair.Assumed():
		// Leave the rate unknown: a batch job has no steady rate, and a group that never committed has none to measure.
	case !f.BarelyBehind(fc.Now): // The group is behind and was not seen to advance.
		out.Rate = model.Known(0.0)
	default: // The lag is small. That shows a healthy consumer only if the group has members and records are arriving.
		out.KeepsUp = e.Group.HasMembers() && !history.Idle(fc.Log, fc.Now) && f.Backlog.NextTimestamp.IsKnown()
	}
	return out
}
