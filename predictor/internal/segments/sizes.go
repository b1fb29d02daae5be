package segments

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/curve"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/retention"
)

// unverifiedAdvance holds what is needed to undo the effect on the estimated segment bases of deletions that looked
// like retention. The next size read shows whether they were DeleteRecords instead, which does not shrink the log on
// disk at once.
type unverifiedAdvance struct {
	base   model.Offset             // base is the estimated base of the segment in which the first such deletion ended.
	exact  bool                     // A segment certainly began at base.
	oldest model.OffsetAndTimestamp // oldest is the first segment's first record, as known before the deletions.
	// expired says that all deleted records were certainly older than retention.ms. The deletion was then most likely
	// made by retention and not by DeleteRecords.
	expired bool
}

// extend notes a deletion that looked like retention, until a size read can show whether it was DeleteRecords. The
// first such deletion (u is nil) saves the state of the bases, so that it can be restored. The result is nil if there
// is nothing to save, because the bases come from segment files or do not cover the deleted records.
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
	passedKnown bool    // The size of the deleted records (the field passed) could be estimated.
}

// sizeChangeOf estimates the bytes that were deleted, freed on disk and appended between the previous size read, which
// bytes holds, and a new one. ok is true only if the log start offset advanced between the two reads, and did not move
// during the new read (size.Still).
func sizeChangeOf(bytes *curve.ByteCurve, size model.SizeRead) (c sizeChange, ok bool) {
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

// FreedNoSegment reports whether the log start offset has advanced since the previous size read, while the deleted
// bytes have stayed on disk. That indicates DeleteRecords, which leaves the files to the next retention check.
// Retention frees the bytes at once.
func FreedNoSegment(bytes *curve.ByteCurve, size model.SizeRead) bool {
	c, ok := sizeChangeOf(bytes, size)
	return ok && c.passed > 0 && c.freedNoSegment()
}

// DetectDeleteRecords reports whether a new size read shows that the deletions since the previous read freed no
// segment. They were then DeleteRecords rather than retention, and it undoes their effect on the bases. Call it before
// ObserveSize.
func (e *Estimator) DetectDeleteRecords(bytes *curve.ByteCurve, size model.SizeRead) bool {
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
		// The deletion may have been DeleteRecords, followed by a retention check that freed only the whole segments.
		// The log start offset is then inside a segment, so it is no longer a certain base.
		e.bases.exact = false
	}
	return false
}

// ObserveSize adds a size read to the log's map from offsets to bytes, and corrects the estimated segment bases. It
// reports whether the read was usable.
func (e *Estimator) ObserveSize(l *history.Log, size model.SizeRead) bool {
	var deletedSegment curve.Filled // This stays zero unless every deleted segment is believed to have been full.
	if limit := l.Settings().SegmentBytes; limit > 0 && !e.deletedTimeRoll {
		// A full segment has segment.bytes, and Off is the possible error of that size.
		deletedSegment = curve.Filled{Bytes: limit, Off: limit / fullSlackDivisor}
	}
	if !l.Bytes().Observe(size, e.startIsBase, deletedSegment) {
		return false
	}
	if e.advanced { // A deletion improves the byte estimates, so the bases that rest on them are derived again.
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
		return // A first base other than the log start offset is already estimated, and is kept.
	}
	base, ok := l.Bytes().Begins() // This estimates the first segment's base offset from the log's size.
	first, dated := l.Times().FirstPoint()
	if !ok || !dated || base >= size.LogStart {
		return
	}
	// The segment's first record is deleted, so its timestamp is extrapolated: the n offsets below the log start offset
	// are assumed to have taken as long to arrive as the n offsets above it.
	first.Offset = max(0, base)
	startReadAt, _ := l.StartRead().At()
	mirroredOffset := 2*size.LogStart - first.Offset
	if mirrored, ok := l.Times().Estimate(mirroredOffset, size.EndAfter, startReadAt); ok {
		first.Timestamp = first.Timestamp.Add(-max(0, mirrored.Sub(first.Timestamp)))
	}
	b.restart(first.Offset)
	b.exact = false
	b.oldest = first
	e.startIsBase = false
}
