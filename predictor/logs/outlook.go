package logs

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/retention"
)

// Outlook is the forecast for a partition regardless of who reads it: what the broker is expected to delete next, and
// how the log grows.
type Outlook struct {
	// NextDeletion is the time of the next retention check that is expected to delete a segment. It is model.Forever if
	// nothing can be deleted.
	NextDeletion model.Maybe[model.Instant]
	// NextBytes is how much the retention check at NextDeletion deletes. It is unknown if nothing can be deleted.
	NextBytes model.Maybe[model.Bytes]
	// Overdue is set if the broker fails to delete the oldest segment: several retention checks have kept it although it
	// was deletable. The value is the latest time by which the segment should have been deleted.
	Overdue model.Maybe[model.Instant]
	// FailoverLogStart is the highest log start offset among the in-sync replicas, including the leader. It
	// is unknown if the log start offset of a follower could not be read.
	FailoverLogStart model.Maybe[model.Offset]
	// Newest is an upper bound on the record timestamps in the log. If no upper bound is known yet but a record with a
	// future timestamp has been found, Newest is that record's timestamp.
	Newest  model.Maybe[model.Instant]
	Blocker model.Maybe[Blocker]
	// Rose is when the high watermark was last seen to rise. It is unknown if no poll has seen a rise.
	Rose      model.Maybe[model.Instant]
	Active    model.Maybe[model.Bytes]  // Active is the size of the active segment.
	ByteRate  model.Maybe[float64]      // ByteRate is the long-run produce rate, in bytes per second.
	Lifetime  model.Maybe[model.Millis] // Lifetime is how long a record is kept, as in Facts.Lifetime.
	WriteRate model.Maybe[float64]      // WriteRate is the offsets appended per second in the last few minutes.
	// Delay is how old the timestamps of the newest records were on arrival. It is unknown if they were not clearly old.
	Delay model.Maybe[model.Millis]
	Appends
	// Surge is known only while traffic is far above its usual rate.
	Surge model.Maybe[Surge]
	Basis Basis // Basis lists the ways in which missing inputs simplify all forecasts on this partition.
}

// Appends describes the newer records of a log.
type Appends struct {
	RecordSize  model.Maybe[float64] // RecordSize is their mean number of bytes per offset.
	GetsRecords bool                 // GetsRecords is set if several polls have seen records arrive, and more are expected.
}

// Blocker is the first record of a log whose timestamp is so far in the future that it blocks deletion by retention.ms.
type Blocker struct {
	Offset    model.Offset
	Timestamp model.Instant
	// NextSegment is the base offset of the segment after the record's. It is unknown if the record is in the active segment.
	NextSegment model.Maybe[model.Offset]
}

// ReplicaOutlook is what retention will do next to a replica whose segment files the exporter reads.
type ReplicaOutlook struct {
	// Next is the time of the next retention check that deletes a segment, or model.Forever if no check will.
	Next model.Maybe[model.Instant]
	// Segments, Bytes and Offsets say how much the retention check at Next deletes.
	Segments int
	Bytes    model.Bytes
	Offsets  model.Offset
	// Blocker is the base offset of the first segment that retention.ms still keeps. It is known only if the next segment
	// is already older than retention.ms, and so is kept only because deletion stops at this one.
	Blocker model.Maybe[model.Offset]
	Newest  model.Maybe[model.Instant] // Newest is the largest timestamp in the replica.
}

// Surge is traffic far above the usual rate of a log to which retention.bytes applies.
type Surge struct {
	Since    model.Instant
	ByteRate model.Maybe[float64] // ByteRate is the produce rate during the surge, in bytes per second.
}

// Outlook returns the forecast for the partition regardless of who reads it: the next deletion, the log's growth, and
// any future timestamp that blocks deletion.
func (v *View) Outlook() Outlook {
	log, schedule := v.Log, v.Estimator.Schedule()
	written, period := log.HighWatermarks().RateWithin(writeRatePolls * log.Poll())
	out := Outlook{
		Lifetime:         v.Facts.Lifetime,
		Delay:            arrivalDelay(log),
		WriteRate:        perSecond(written, period > 0),
		Basis:            v.Facts.Basis,
		FailoverLogStart: v.failoverStart,
		Rose:             model.MaybeOf(log.HighWatermarks().Rose()), // This is when the high watermark last rose.
		Surge:            SurgeOf(v.State),
	}
	if !log.SizeIsEstimated() {
		perOffset := log.Bytes().PerOffset()
		out.ByteRate, out.RecordSize = perSecond(history.LongRunByteRate(log)), model.MaybeOf(perOffset, perOffset > 0)
	}
	_, grewTwice := log.HighWatermarks().Every()
	out.GetsRecords = grewTwice && !history.Idle(log, v.Now)
	// The log's largest timestamp lies in [atLeast, below).
	atLeast, below := log.Times().Newest(log.End() - 1)
	if atLeast.IsKnown() && below.IsKnown() {
		out.Newest = model.Known(below.Or(0) - 1)
	} else if atLeast.Or(0) >= v.Now { // A future timestamp is reported even without an upper bound.
		out.Newest = atLeast
	}
	future, hasFuture := log.Times().FirstSince(v.Now)
	if hasFuture && retention.Timed(log.Settings()) && retention.Blocks(future.Timestamp, log.Settings().RetentionMs, v.Now) {
		_, nextSegment := v.State.Bases().Around(future.Offset)
		out.Blocker = model.Known(Blocker{future.Offset, future.Timestamp, nextSegment})
	}
	if bases := v.State.Bases().All(); len(bases) > 0 && v.State.Bases().Complete(log) {
		activeBytes, known := log.BytesFrom(bases[len(bases)-1])
		out.Active = model.MaybeOf(max(0, activeBytes), known && !log.SizeIsEstimated())
	}
	if check, ok := schedule.NextDeletion(); ok {
		out.NextDeletion = model.Known(check)
		out.Overdue = model.MaybeOf(schedule.Overdue())
		if check != model.Forever {
			out.NextBytes = model.MaybeOf(schedule.BytesDeleted(check))
		}
	}
	return out
}

// Comes estimates when producers will have appended amount more bytes to a partition. ok is false if its size is
// unknown.
func (ls *Set) Comes(key model.PartitionKey, amount model.Bytes, now model.Instant) (at model.Instant, ok bool) {
	part := ls.partitions.Get(key)
	if part == nil {
		return 0, false
	}
	log := part.State.Log()
	if _, _, sized := log.AppendedBytes().Last(); !sized || log.SizeIsEstimated() {
		return 0, false
	}
	// PriorByteRate is the produce rate that the log's size and timestamps imply.
	return part.State.Traffic().WhenAppended(log, float64(amount), history.PriorByteRate(log, now)), true
}

// arrivalDelay returns Outlook.Delay. The time for which records have waited for a late poll is no delay.
func arrivalDelay(log *history.Log) (none model.Maybe[model.Millis]) {
	if log.TimestampDelay() == 0 {
		return none
	}
	seenAt, _ := log.HighWatermarks().Rose()
	pollBefore, known := log.HighWatermarks().Before(int64(log.End()))
	delay := log.TimestampDelay() - max(0, seenAt.Sub(pollBefore)-log.Poll())
	return model.MaybeOf(delay, known && delay > 2*log.Poll())
}
