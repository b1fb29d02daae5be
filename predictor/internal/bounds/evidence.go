// Package bounds finds a lower and an upper bound for the base offset of each segment. Package segments estimates
// where a segment probably begins, but the floor (the earliest possible deletion time) needs to know how far a
// segment certainly reaches. The bounds are used only while deletions keep confirming them.
package bounds

import (
	"cmp"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/segments"
)

// Evidence holds what polls have shown about one partition that the bounds on its segment base offsets depend on: how
// large a batch can be, since when the leader has led, and whether deletions have confirmed the bounds.
//
// The evidence is not valid at first. Validate makes it valid once deletions have ended within the bounds too often
// for that to be chance. A deletion outside the bounds makes it invalid again, and so does Invalidate, as after a
// change of leader or of the segment settings. Floors use the bounds only while the evidence is valid.
type Evidence struct {
	// batchOffsets and batchBytes are the most offsets and bytes that arrived between two reads. No batch is larger.
	batchOffsets model.Offset
	batchBytes   model.Bytes
	// ledFrom is the high watermark when the leader was first seen to lead. Below that offset the replica may have been
	// a follower, which appends in larger chunks and so rolls its segments at other offsets.
	ledFrom model.Offset
	// chance is the probability that the recent deletions ended within the bounds on the segment bases by luck, or 0
	// before the first deletion. A deletion outside the bounds sets it above 1. It is then no probability but a
	// penalty, which later deletions within the bounds must first cancel.
	chance    float64
	valid     bool // Deletions have confirmed the bounds.
	awaitsEnd bool // A leader was elected, and the next high watermark becomes ledFrom.
}

// MaxBatch returns an upper bound on the number of offsets in a batch.
func (e *Evidence) MaxBatch() model.Offset { return e.batchOffsets }

// BatchSpan returns how far apart the timestamps in one batch are assumed to be at most, if the batch was appended
// before the first poll.
func BatchSpan(l *history.Log) model.Millis { return batchSpanPolls * l.Poll() }

// ObserveElection records that the leader may have been a follower until now.
func (e *Evidence) ObserveElection() { e.awaitsEnd = true }

// ObserveEnd raises the upper bounds on the size of a record batch to what was appended up to end, a new high
// watermark. After a leader election, it also stores end as the offset from which this replica has led. Call it while l
// still has the previous high watermark.
func (e *Evidence) ObserveEnd(l *history.Log, end model.Offset) {
	if appended := end - l.End(); l.HasEnd() && appended > 0 {
		e.batchOffsets = max(e.batchOffsets, appended)
		// The bytes are estimated from the offsets, because sizes are read less often than the high watermark.
		e.ObserveAppended(model.Bytes(l.Bytes().PerOffset() * float64(appended)))
	}
	if e.awaitsEnd {
		e.ledFrom = end
		e.awaitsEnd = false
	}
}

// ObserveAppended records that n bytes arrived between two reads, so a batch may be that large.
func (e *Evidence) ObserveAppended(n model.Bytes) { e.batchBytes = max(e.batchBytes, n) }

// Invalidate stops the use of the bounds on the segment bases, until new deletions confirm them.
func (e *Evidence) Invalidate() { e.valid, e.chance = false, 0 }

// Validate tests the bounds on the segment bases against a log start offset that retention has just set, which is a
// true segment base. Call it before est observes that deletion. Wide bounds may contain that offset by luck, so
// e.chance multiplies the probabilities of such luck over the deletions. The bounds become valid once it is small.
func (e *Evidence) Validate(l *history.Log, est *segments.Estimator) {
	base, exact := est.Bases().ExactFirstBase()
	var it Iterator
	it.start(l, est, e, base)
	logStart := l.Start()
	all := it.extendPast(logStart)
	if len(all) == 0 { // No bounds can be derived, as when DeleteRecords has removed the record at the previous base.
		e.Invalidate()
		return
	}
	chanceSoFar := cmp.Or(e.chance, 1) // This is the probability that earlier deletions hit the bounds by luck.
	for i := 1; i < len(all); i++ {
		previous, bounds := all[i-1], all[i]
		if logStart < bounds.lo { // The deletion ended where the bounds allow no base.
			e.valid = false
			// The chance is raised above 1 as a penalty, so that more deletions within the bounds are needed to confirm
			// them.
			e.chance = min(max(1, chanceSoFar)*missPenalty, maxPenalty)
			return
		}
		if logStart <= bounds.hi {
			shareCovered := float64(bounds.hi-bounds.lo) / float64(max(1, bounds.lo-previous.hi))
			e.chance = chanceSoFar * min(1, max(shareCovered, minChance))
			maxChance := maxChanceAssumed
			if exact {
				maxChance = maxChanceExact
			}
			e.valid = e.valid || e.chance <= maxChance
			return
		}
	}
}

// Save writes to a checkpoint the offset from which this leader has rolled segments under the current settings
// (LedFrom), and the most offsets and bytes that a record batch can have (Burst).
func (e *Evidence) Save(c *checkpoint.Partition, est *segments.Estimator) {
	c.LedFrom = max(e.ledFrom, est.ConfiguredFrom())
	c.Burst = [2]int64{int64(e.batchOffsets), int64(e.batchBytes)}
}

// Restore loads the offset from which this leader has rolled segments (LedFrom), and the most offsets and bytes that a
// record batch can have (Burst). New deletions must confirm the bounds on the segment bases again.
func (e *Evidence) Restore(c *checkpoint.Partition) {
	e.ledFrom = max(0, c.LedFrom)
	e.batchOffsets = model.Offset(max(0, c.Burst[0]))
	e.batchBytes = model.Bytes(max(0, c.Burst[1]))
}
