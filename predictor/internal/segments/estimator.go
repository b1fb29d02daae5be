// Package segments estimates where a log's segments begin, which no Kafka request returns. A log start set by
// retention is a segment base. Later bases follow from the broker's roll rules, and each deletion corrects them.
package segments

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
	"kafka-retention-exporter/predictor/internal/history"
)

// Estimator keeps the Bases of one partition up to date.
type Estimator struct {
	bases         Bases
	change        *configChange // nil until the roll settings change
	length        *learnedLength
	unverified    *unverifiedAdvance // set between a log start advance and the next size read
	confirmations int32              // consecutive advances that ended near an estimated base

	startIsBase bool // as far as is known
	// What has happened since the last size read.
	newReplica, advanced, deletedTimeRoll bool
}

// Bases returns the current estimate.
func (e *Estimator) Bases() *Bases { return &e.bases }

// StartIsBase reports whether the log start is taken for a segment base.
func (e *Estimator) StartIsBase() bool { return e.startIsBase }

// ChangeReplica forgets the bases: each replica rolls its own segments.
func (e *Estimator) ChangeReplica() { e.bases, e.unverified, e.newReplica = Bases{}, nil, true }

// ObserveSettings compares the log's settings with the previous ones and reports whether segments now roll differently.
func (e *Estimator) ObserveSettings(l *history.Log, old *model.Settings) (changed bool) {
	set := l.Settings()
	if set.Nominal && !old.Nominal {
		e.bases = Bases{} // or a pending lookup would be repeated for ever
	}
	changed = old.SegmentBytes != set.SegmentBytes || old.SegmentMs != set.SegmentMs || old.SegmentJitterMs != set.SegmentJitterMs ||
		old.SegmentIndexBytes != set.SegmentIndexBytes || old.IndexIntervalBytes != set.IndexIntervalBytes
	if changed {
		e.change = &configChange{from: l.End(), before: old, awaitsEnd: true}
	}
	return changed
}

// ObserveEnd takes a new high watermark.
func (e *Estimator) ObserveEnd(end model.Offset) {
	if c := e.change; c != nil && c.awaitsEnd {
		c.from, c.awaitsEnd = end, false
	}
}

// ConfiguredFrom returns the offset from which segments roll by the current settings.
func (e *Estimator) ConfiguredFrom() model.Offset {
	if e.change == nil {
		return 0
	}
	return e.change.from
}

// Restart begins the estimate at a log start that is assumed, or if exact known, to be a base.
func (e *Estimator) Restart(start model.Offset, exact bool) {
	e.bases.restart(start)
	e.startIsBase, e.bases.exact = true, e.bases.exact || exact
}

// ObserveAdvance takes a higher log start, before the log drops the deleted timestamps. Only retention is sure to
// stop at a base; DeleteRecords can stop anywhere.
func (e *Estimator) ObserveAdvance(l *history.Log, byRetention bool, now model.Instant) {
	start := l.Start()
	e.startIsBase, e.advanced = byRetention, true
	e.deletedTimeRoll = e.deletedTimeRoll || mayHaveRolledByTime(l, &e.bases)
	if e.confirmations++; !e.bases.Near(start) || l.HasEnd() && start >= l.End() {
		e.confirmations = 0
	}
	if !byRetention {
		e.bases.advance(start, false)
		return
	}
	_, usedLength := e.Length(l)
	if r, ok := e.roller(l, now); ok {
		e.length = e.length.update(r, start)
	}
	e.unverified = e.unverified.extend(l, &e.bases)
	e.bases.advance(start, true)
	if _, learned := e.length.get(); learned || usedLength { // the later bases came from an outdated length
		e.bases.truncate(1)
	}
}

// mayHaveRolledByTime reports whether the records below the log start can span segment.ms.
func mayHaveRolledByTime(l *history.Log, b *Bases) bool {
	set := l.Settings()
	at, _ := l.StartRead().At()
	first, hasFirst := b.FirstTimestamp(l.Times(), b.offsets[0])
	last, hasLast := l.Times().Estimate(l.Start()-1, l.Start(), at)
	return !l.HasSettings() || !hasFirst || !hasLast || set.SegmentMs > 0 && last.Sub(first) >= set.SegmentMs-set.SegmentJitterMs
}

// ObserveOldest must be called when the log's oldest known record changes.
func (e *Estimator) ObserveOldest(l *history.Log) { e.bases.dateFirst(l.Times()) }

// ObserveFiles replaces the estimate with the leader's segment files.
func (e *Estimator) ObserveFiles(files []model.Segment) {
	b := &e.bases
	b.offsets = b.offsets[:0]
	for i := range files {
		b.offsets = append(b.offsets, files[i].Base)
	}
	b.fromFiles, b.exact, b.settled, b.pending = true, true, int32(len(files)), false
}

// Extend settles as many bases as the log's history allows, and interpolates the rest.
func (e *Estimator) Extend(l *history.Log, now model.Instant) {
	r, ok := e.roller(l, now)
	if !ok {
		return
	}
	b := &e.bases
	b.truncate(int(b.settled))
	r.appendBases()
	b.settled, b.fromFiles = int32(len(b.offsets)), false
	b.pendingAt, b.pending = r.pending.Get()
	if r.interpolate = r.pending.IsKnown(); r.interpolate {
		r.appendBases()
	}
}

func (e *Estimator) roller(l *history.Log, now model.Instant) (r roller, ok bool) {
	r = roller{log: l, bases: &e.bases, change: e.change, now: now}
	r.length, _ = e.Length(l)
	return r, l.HasSettings() && l.HasEnd() && followsRollRules(l.Settings())
}

// Length returns the offsets per full segment, learned or assumed. ok is false if sizes and segment.bytes decide.
func (e *Estimator) Length(l *history.Log) (n model.Offset, ok bool) {
	_, sized := l.Bytes().Total()
	if n, ok = e.length.get(); ok || sized || l.Settings().SegmentBytes <= 0 {
		return n, ok
	}
	return model.Offset(max(1, l.Settings().SegmentBytes/defaultRecordBytes)), true
}

// LikelyEnd returns an offset that o's segment very likely reaches. ok is false unless recent deletions confirmed
// the estimate, or if o may belong to the previous segment.
func (e *Estimator) LikelyEnd(o, maxBatch model.Offset) (end model.Offset, ok bool) {
	i := e.bases.index(o)
	if i < 0 || i+1 >= int(e.bases.settled) || e.confirmations < minConfirmations {
		return 0, false
	}
	base, next := e.bases.offsets[i], e.bases.offsets[i+1]
	margin := (next-base)/unevenSizeDivisor + min(maxBatch, (next-base)/maxBatchDivisor)
	return next - margin, o >= base+margin
}

// Save fills in what was learned about segments. c.Start must be set.
func (e *Estimator) Save(c *checkpoint.Partition) {
	base, exact := e.bases.Exact()
	c.Base = exact && e.startIsBase && base == c.Start
	if l := e.length; l != nil {
		c.Strides = []int64{int64(l.offsets), int64(l.samples), int64(l.multiples), int64(l.ownError * 1000), int64(l.configError * 1000)}
	}
}

// Restore loads the learned segment length.
func (e *Estimator) Restore(c *checkpoint.Partition) {
	if l := c.Strides; len(l) == 5 && l[0] > 0 {
		e.length = &learnedLength{
			offsets: float64(min(l[0], 1<<50)), samples: int(min(max(0, l[1]), maxLengthSamples)), multiples: int(min(max(0, l[2]), maxMultiples)),
			ownError: max(0, float64(l[3])/1000), configError: max(0, float64(l[4])/1000),
		}
	}
}
