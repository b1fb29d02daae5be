// Package segments estimates where a log's segments begin, which no Kafka request returns. A log start offset set by
// retention is a segment's base offset, or base for short. Later bases follow from the broker's rules for rolling a
// segment, and each deletion corrects them.
package segments

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
	"kafka-retention-exporter/predictor/internal/history"
)

// Estimator keeps the estimated segment base offsets of one partition up to date between polls.
//
// The estimate begins at one base, and Extend derives the later bases from it. How certain that first base is changes:
//
//   - There is no base at first, and none after ChangeReplica.
//   - Restart assumes that the log start offset is a base, unless its caller knows that for certain.
//   - A deletion by retention makes the new log start offset an exact base. The next size read may show that the
//     deletion was DeleteRecords after all, and DetectDeleteRecords then goes back to the previous base.
//   - After DeleteRecords, the log start offset may lie inside the first segment.
//   - ObserveFiles replaces all bases with the true ones.
//
// An estimated first base is at or below the log start offset.
type Estimator struct {
	bases         Bases
	change        *configChange      // change is the last change of segment.ms or a similar setting, or nil.
	length        *learnedLength     // length is nil until a deletion ends far from every predicted segment base.
	unverified    *unverifiedAdvance // unverified is a deletion that may yet turn out to be DeleteRecords, or nil.
	confirmations int32              // confirmations counts the consecutive deletions that ended near an estimated base.
	startIsBase   bool               // As far as is known, the log start offset is a segment base.

	// These flags say what has happened since the last usable size read.
	newReplica      bool // The segment bases were discarded after a leader change or a log truncation.
	advanced        bool // The log start offset has advanced.
	deletedTimeRoll bool // A segment was deleted that may have rolled by time, and so may not have been full.
}

// Bases returns the current estimate of the segment base offsets.
func (e *Estimator) Bases() *Bases { return &e.bases }

// StartIsBase reports whether the log start offset is believed to be a segment base.
func (e *Estimator) StartIsBase() bool { return e.startIsBase }

// ChangeReplica forgets the bases when another replica leads, because each replica rolls its own segments.
func (e *Estimator) ChangeReplica() {
	e.bases = Bases{}
	e.unverified = nil
	e.newReplica = true
}

// ObserveSettings compares the log's settings with the old settings, and reports whether the rules for rolling a
// segment have changed.
func (e *Estimator) ObserveSettings(l *history.Log, old *model.Settings) (changed bool) {
	set := l.Settings()
	if set.Nominal && !old.Nominal {
		// Nominal means that the broker is not known to follow Kafka's segment rules. The estimate is no longer updated
		// then, so it is discarded. Otherwise its pending timestamp lookup would be repeated for ever.
		e.bases = Bases{}
	}
	sizeChanged := old.SegmentBytes != set.SegmentBytes
	timeChanged := old.SegmentMs != set.SegmentMs || old.SegmentJitterMs != set.SegmentJitterMs
	indexChanged := old.SegmentIndexBytes != set.SegmentIndexBytes || old.IndexIntervalBytes != set.IndexIntervalBytes
	changed = sizeChanged || timeChanged || indexChanged
	if changed {
		e.change = &configChange{from: l.End(), before: old, awaitsEnd: true}
	}
	return changed
}

// ObserveEnd must be called with each new high watermark. The first high watermark after a config change becomes the
// offset from which the new settings apply.
func (e *Estimator) ObserveEnd(end model.Offset) {
	if e.change != nil && e.change.awaitsEnd {
		e.change.from = end
		e.change.awaitsEnd = false
	}
}

// ConfiguredFrom returns the offset from which segments roll by the current settings, or 0 if no change was seen.
func (e *Estimator) ConfiguredFrom() model.Offset {
	if e.change == nil {
		return 0
	}
	return e.change.from
}

// Restart discards the estimate and makes the log start offset its first base. exact says that a segment is known to
// begin there; otherwise that is only assumed.
func (e *Estimator) Restart(start model.Offset, exact bool) {
	e.bases.restart(start)
	e.bases.exact = e.bases.exact || exact
	e.startIsBase = true
}

// ObserveAdvance corrects the estimate after the log start offset has advanced. Call it while l still has the
// timestamps of the deleted records. Only a deletion by retention is sure to stop at a segment base; DeleteRecords can
// stop anywhere. byRetention says that the advance is attributed to retention.
func (e *Estimator) ObserveAdvance(l *history.Log, byRetention bool, now model.Instant) {
	start := l.Start()
	e.startIsBase = byRetention
	e.advanced = true
	e.deletedTimeRoll = e.deletedTimeRoll || mayHaveRolledByTime(l, &e.bases)
	emptied := l.HasEnd() && start >= l.End() // Deleting all records does not confirm an estimated base.
	if e.bases.NearBase(start) && !emptied {
		e.confirmations++
	} else {
		e.confirmations = 0
	}
	if !byRetention {
		e.bases.advanceTo(start)
		return
	}
	_, usedLength := e.OffsetsPerSegment(l) // This is true if segments were sized by an offset count, not by bytes.
	if r, ok := e.roller(l, now); ok {
		e.length = e.length.update(r, start)
	}
	e.unverified = e.unverified.extend(l, &e.bases)
	e.bases.advanceToBase(start)
	if _, learned := e.length.get(); learned || usedLength {
		e.bases.truncate(1) // The deletion may have changed the offsets per segment, so later bases are derived again.
	}
}

// mayHaveRolledByTime reports whether a segment that was just deleted may have rolled by time, because the deleted
// records span segment.ms less its jitter. It also returns true if their timestamps or the settings are unknown.
func mayHaveRolledByTime(l *history.Log, b *Bases) bool {
	set := l.Settings()
	startReadAt, _ := l.StartRead().At()
	first, hasFirst := b.FirstTimestamp(l.Times(), b.offsets[0])
	last, hasLast := l.Times().Estimate(l.Start()-1, l.Start(), startReadAt)
	if !l.HasSettings() || !hasFirst || !hasLast {
		return true
	}
	return set.SegmentMs > 0 && last.Sub(first) >= set.SegmentMs-set.SegmentJitterMs
}

// DropSizeRolls discards the bases that were derived from sizes, after those have changed.
func (e *Estimator) DropSizeRolls() { e.bases.dropSizeRolls() }

// ObserveOldest remembers the timestamp at which the first segment begins. Call it whenever the log's oldest known
// record changes.
func (e *Estimator) ObserveOldest(l *history.Log) { e.bases.rememberFirstRecord(l.Times()) }

// ObserveFiles replaces the estimated bases with the base offsets of the leader's segment files.
func (e *Estimator) ObserveFiles(files []model.Segment) {
	b := &e.bases
	b.offsets = b.offsets[:0]
	for i := range files {
		b.offsets = append(b.offsets, files[i].Base)
	}
	b.settled = int32(len(files))
	b.fromFiles = true
	b.exact = true
	b.pending = false
}

// Extend derives as many segment bases as the known timestamps and sizes allow. If a further base needs a timestamp
// lookup, it records that lookup as pending and interpolates the remaining bases.
func (e *Estimator) Extend(l *history.Log, now model.Instant) {
	r, ok := e.roller(l, now)
	if !ok {
		return
	}
	b := &e.bases
	b.truncate(int(b.settled))
	r.appendBases()
	b.settled = int32(len(b.offsets))
	b.fromFiles = false
	b.pendingAt, b.pending = r.pending.Get()
	if b.pending {
		r.interpolate = true
		r.appendBases()
	}
}

// roller returns a roller, which derives each segment base from the previous one. ok is false if the settings or the
// high watermark are unknown, or if Kafka's rules for rolling a segment do not explain the log.
func (e *Estimator) roller(l *history.Log, now model.Instant) (r roller, ok bool) {
	r = roller{log: l, bases: &e.bases, change: e.change, now: now}
	r.length, _ = e.OffsetsPerSegment(l)
	return r, l.HasSettings() && l.HasEnd() && FollowsRollRules(l.Settings())
}

// OffsetsPerSegment returns the number of offsets in a full segment, for logs whose sizes do not show when a segment is
// full. The number is learned from deletions, or else guessed from segment.bytes while the log's size is unknown. ok is
// false if there is no such number; the caller then compares the log's bytes with segment.bytes.
func (e *Estimator) OffsetsPerSegment(l *history.Log) (n model.Offset, ok bool) {
	if learned, ok := e.length.get(); ok {
		return learned, true
	}
	if _, sized := l.Bytes().Total(); sized || l.Settings().SegmentBytes <= 0 {
		return 0, false
	}
	return model.Offset(max(1, l.Settings().SegmentBytes/defaultRecordBytes)), true
}

// LikelyEnd returns an offset that o's segment very likely reaches: its estimated end less a margin. maxBatch is the
// most offsets in one batch. ok is true only if recent deletions have confirmed the estimated segment bases, and if o
// is so far above its segment's base that it is unlikely to belong to the previous segment.
func (e *Estimator) LikelyEnd(o, maxBatch model.Offset) (end model.Offset, ok bool) {
	i := e.bases.index(o)
	if i < 0 || i+1 >= int(e.bases.settled) || e.confirmations < minConfirmations {
		return 0, false
	}
	base, next := e.bases.offsets[i], e.bases.offsets[i+1]
	length := next - base
	margin := length/unevenSizeDivisor + min(maxBatch, length/maxBatchDivisor)
	return next - margin, o >= base+margin
}

// Save writes to a checkpoint whether the log start offset is a segment base (Base), and the learned number of offsets
// per segment with its statistics (Strides). c.Start must already be set.
func (e *Estimator) Save(c *checkpoint.Partition) {
	base, exact := e.bases.ExactFirstBase()
	c.Base = exact && e.startIsBase && base == c.Start
	if length := e.length; length != nil {
		c.Strides = []int64{
			int64(length.offsets),
			int64(length.samples),
			int64(length.multiples),
			int64(length.ownError * 1000), // Both errors are saved in thousandths of a segment.
			int64(length.configError * 1000),
		}
	}
}

// Restore loads the learned segment length from a checkpoint, and clamps each value to its valid range.
func (e *Estimator) Restore(c *checkpoint.Partition) {
	saved := c.Strides // Save writes the five fields of learnedLength, in the order in which they are read below.
	if len(saved) != 5 || saved[0] <= 0 {
		return
	}
	e.length = &learnedLength{
		offsets:     float64(min(saved[0], 1<<50)),
		samples:     int(min(max(0, saved[1]), maxLengthSamples)),
		multiples:   int(min(max(0, saved[2]), maxMultiples)),
		ownError:    max(0, float64(saved[3])/1000),
		configError: max(0, float64(saved[4])/1000),
	}
}
