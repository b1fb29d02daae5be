package segments

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/retention"
)

// unverifiedAdvance holds what is needed to undo advances of the log start offset that looked like retention. The next
// size read shows whether they were DeleteRecords instead, which frees no bytes of a segment that stays.
type unverifiedAdvance struct {
	base   model.Offset  // base is the estimated base of the segment that held the last record of the first advance.
	exact  bool          // A segment certainly began at base.
	oldest model.Stamped // oldest is the value of Bases.oldest before the first advance.
	// expired says that all deleted records had certainly expired. That points to retention, because DeleteRecords has
	// no reason to stop just there.
	expired bool
}

// extend records the latest advance of the log start offset in u and returns u. If u is nil, it first saves the state
// of the bases in a new value, unless the bases come from files or do not cover the deleted records; then it returns
// nil.
func (u *unverifiedAdvance) extend(l *history.Log, b *Bases) *unverifiedAdvance {
	if u == nil {
		i := b.index(l.Start() - 1)
		if i < 0 || b.fromFiles {
			return nil
		}
		u = &unverifiedAdvance{base: b.offsets[i], exact: b.exact && i == 0, oldest: b.oldest}
	}
	age, timed := l.Settings().TimeLimit()
	deletedBelow, known := l.Times().Below(l.Start()) // All deleted timestamps are below this instant.
	startReadAt, _ := l.StartRead().At()
	u.expired = timed && known && retention.Expiry(deletedBelow-1, age) <= startReadAt
	return u
}

// MayBeDeleteRecords reports whether the last deletion, which was attributed to retention, may still turn out to have
// been DeleteRecords. The log start offset would then not be a segment base.
func (e *Estimator) MayBeDeleteRecords() bool { return e.unverified != nil && !e.unverified.expired }

// sizeChange estimates, in bytes, what happened to a log between two size reads.
type sizeChange struct {
	passed      float64 // passed is the size of the records that the log start offset has passed.
	freed       float64 // freed is how much has left the disk.
	appended    float64 // appended is how much producers have added.
	passedKnown bool    // passed could be estimated.
}

// sizeChangeOf compares a new size read with the last size read in the byte curve. ok is false unless the log start
// offset advanced between the two reads, and stood still during the new read.
func sizeChangeOf(bytes *model.ByteCurve, size model.SizeRead) (c sizeChange, ok bool) {
	previous, ok := bytes.Size()
	if !ok || !size.Still || size.LogStart <= previous.LogStart {
		return c, false
	}
	from, _ := bytes.At(previous.LogStart)
	to, known := bytes.At(size.LogStart)
	appended := bytes.PerOffset() * float64(size.EndAfter-previous.EndAfter)
	return sizeChange{
		passed:      float64(to - from),
		freed:       float64(previous.Bytes-size.Bytes) + appended,
		appended:    appended,
		passedKnown: known,
	}, true
}

// freedNoSegment reports whether most of the bytes that the log start offset has passed are still on disk. It returns
// false if more was appended than passed, because the estimate of the freed bytes is then too inexact.
func (c sizeChange) freedNoSegment() bool {
	return c.passedKnown && c.passed >= c.appended && c.freed <= maxFreedShare*c.passed
}

// mayHaveLeftPartialSegment reports whether some of the bytes that the log start offset has passed may still be on disk.
func (c sizeChange) mayHaveLeftPartialSegment() bool {
	return !c.passedKnown || c.passed-c.freed > maxLeftShare*(c.passed+c.appended)
}

// FreedNoSegment reports whether the log start offset has advanced since the last size read in the byte curve, while
// the deleted bytes have stayed on disk. Retention frees the bytes at once; DeleteRecords leaves that to the next
// retention check.
func FreedNoSegment(bytes *model.ByteCurve, size model.SizeRead) bool {
	c, ok := sizeChangeOf(bytes, size)
	return ok && c.passed > 0 && c.freedNoSegment()
}

// DetectDeleteRecords reports whether a new size read shows that the deletions since the previous read freed no
// segment. They were then DeleteRecords rather than retention, and it undoes their effect on the bases. Call it before
// ObserveSize.
func (e *Estimator) DetectDeleteRecords(bytes *model.ByteCurve, size model.SizeRead) bool {
	advance := e.unverified
	change, ok := sizeChangeOf(bytes, size)
	if advance == nil || !ok {
		return false
	}
	e.unverified = nil
	if e.bases.fromFiles {
		return false // The segment files show the true bases.
	}
	if e.startIsBase && change.freedNoSegment() {
		e.bases.restart(advance.base)
		e.bases.exact = advance.exact
		e.bases.oldest = advance.oldest
		e.startIsBase = false
		return true
	}
	if !advance.expired && change.mayHaveLeftPartialSegment() {
		// After DeleteRecords, a retention check frees the whole segments and leaves the partly deleted segment.
		e.bases.exact = false
	}
	return false
}

// ObserveSize adds a size read to the log's byte curve, and reports whether the read was usable.
func (e *Estimator) ObserveSize(l *history.Log, size model.SizeRead) bool {
	var deletedSegment model.Filled // This is the size of each deleted segment, or zero unless all of them were full.
	if limit := l.Settings().SegmentBytes; limit > 0 && !e.deletedTimeRoll {
		deletedSegment = model.Filled{Bytes: limit, Off: limit / fullSlackDivisor}
	}
	if !l.Bytes().Observe(size, e.startIsBase, deletedSegment) {
		return false
	}
	if e.advanced { // The deletion has refined the byte curve, so the rolls by size are estimated again.
		e.bases.dropSizeRolls()
	}
	if e.newReplica {
		e.findFirstBase(l, size)
	}
	e.newReplica = false
	e.advanced = false
	e.deletedTimeRoll = false
	return true
}

// findFirstBase restarts the estimate below the log start offset, if the size of a new leader's log shows that its
// first segment begins below that offset.
func (e *Estimator) findFirstBase(l *history.Log, size model.SizeRead) {
	b := &e.bases
	if b.exact || b.fromFiles {
		return // The first base is already certain.
	}
	if len(b.offsets) != 0 && b.offsets[0] != size.LogStart {
		return // The estimate does not merely assume that the log start offset is a base.
	}
	base, ok := l.Bytes().Begins() // This estimates the first segment's base offset from the log's size.
	first, dated := l.Times().FirstPoint()
	if !ok || !dated || base >= size.LogStart {
		return
	}
	// The segment's first record cannot be looked up. The offsets below the log start offset are assumed to have taken
	// as long as the same number of offsets above it.
	first.Offset = max(0, base)
	startReadAt, _ := l.StartRead().At()
	mirroredOffset := 2*size.LogStart - first.Offset
	if mirrored, ok := l.Times().Estimate(mirroredOffset, size.EndAfter, startReadAt); ok {
		first.Stamp = first.Stamp.Add(-max(0, mirrored.Sub(first.Stamp)))
	}
	b.restart(first.Offset)
	b.exact = false
	b.oldest = first
	e.startIsBase = false
}
