package forecast

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/readers"
)

// measure fills in the backlog, and what needs no prediction of its deletion. from is the first unread offset that is still in
// the log.
func (fc *forecaster) measure(f *Pair, from model.Offset) {
	tail := fc.Measure(from)
	f.Backlog = Backlog{
		Offsets: tail.Offsets, Bytes: tail.Bytes, Used: tail.Used, NextTimestamp: tail.NextTimestamp, FailoverExposed: tail.FailoverExposed,
	}
	f.IfStopped = tail.Deletion
	offsetAt := f.Position.ReadAt.Or(fc.Now)
	if f.Standing.GroupKind == model.KindExternal {
		offsetAt = fc.Now // Such an offset may be old without invalidating the forecast. Quality.StaleAge reports its age.
	}
	f.Quality.InputsAt = model.Known(min(offsetAt, tail.ReadAt.Or(offsetAt)))
}

// measureAge fills in the age of the oldest unread record at a time. f's lag, Status and Waited must be set.
func (fc *forecaster) measureAge(f *Pair, pair *pairstate.Pair, at model.Instant) {
	if !f.Lag().IsKnown() && !f.Position.HasExpired() {
		return
	}
	oldest := pair.OldestUnread(fc.State)
	if first := pair.Remainder().FirstRecord(fc.Log.Start()); f.Status == StatusRemainder && !fc.Log.SawArrive(first) {
		oldest = first // No poll saw whether these offsets arrived together.
	}
	if oldest >= fc.Log.End() {
		f.Backlog.Age = model.Known[model.Millis](0)
		return
	}
	if arrival, dated := fc.Log.ArrivalOf(oldest); dated {
		f.Backlog.Age = model.Known(max(0, at.Sub(arrival.At)))
		f.Backlog.AgeMargin = arrival.Margin
	}
	// A remainder may be an aborted transaction, so its age is only an upper bound, unless max_lag counts it.
	if age, dated := f.Backlog.Age.Get(); dated && f.Status == StatusRemainder && f.Backlog.Waited.Or(0) == 0 {
		f.Backlog.Age, f.Backlog.AgeMargin = model.Known[model.Millis](0), age+f.Backlog.AgeMargin
	}
}

// uncommittedAt returns the latest time at which the group is known to have committed no more than the pair's offset. Stale
// offsets from outside Kafka count as those of a consumer that has stopped.
func (fc *forecaster) uncommittedAt(g *model.Group, pair *pairstate.Pair) model.Instant {
	if !pair.HasOffset() || g.Lapsed(fc.Now) {
		return fc.Now
	}
	return g.Told.Or(pair.ReadAt())
}

// tombstonesExpire returns the earliest time at which compaction may remove a tombstone that the group has not read.
//
// It counts delete.retention.ms from the arrival of the first unread record, because compaction cannot see a tombstone
// before it arrives. If the group was first seen on the log, or was rewound, after that arrival, it counts from then.
func tombstonesExpire(f *Pair, e *readers.Entry) model.Maybe[model.Instant] {
	log, appends := e.Part.State.Log(), e.Part.State.Appends()
	if !f.Lag().IsKnown() || appends == nil || f.State == model.Known(CaughtUp) {
		return model.Maybe[model.Instant]{}
	}
	// Take the lowest offset if several consumers overwrite each other's commits, and skip transaction markers after it.
	firstUnread := max(e.Pair.Remainder().NextToRead(e.Pair.SlowestOffset(log)), log.Start())
	passStart, passBegun := e.Pair.PassStart().Get()
	since := max(appends.AppendedAfter(firstUnread), passStart)
	// Raising delete.retention.ms does not help a tombstone that compaction has already seen, so the lowest value counts.
	deleteRetention := model.MaybeOf(appends.LowestDeleteRetention(since)).Or(f.Log.DeleteRetention.Or(0))
	keptFor := max(deleteRetention, minTombstonePolls*log.Poll())
	return model.MaybeOf(since.Add(keptFor), passBegun && firstUnread < log.End())
}
