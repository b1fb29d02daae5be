package segments

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/retention"
)

// unverifiedAdvance can undo log start advances that looked like retention. The next size read shows whether they
// were DeleteRecords, which frees nothing of a segment that stays.
type unverifiedAdvance struct {
	base    model.Offset // the estimated base below the new log start
	exact   bool
	oldest  model.Stamped
	expired bool // all deleted records had certainly expired: DeleteRecords has no reason to stop just there
}

// extend adds an advance to u, which may be nil.
func (u *unverifiedAdvance) extend(l *history.Log, b *Bases) *unverifiedAdvance {
	if u == nil {
		i := b.index(l.Start() - 1)
		if i < 0 || b.fromFiles {
			return nil
		}
		u = &unverifiedAdvance{base: b.offsets[i], exact: b.exact && i == 0, oldest: b.oldest}
	}
	age, timed := l.Settings().TimeLimit()
	below, known := l.Times().Below(l.Start())
	at, _ := l.StartRead().At()
	u.expired = timed && known && retention.Expiry(below-1, age) <= at
	return u
}

// MayBeDeleteRecords reports whether DeleteRecords may have set the log start that is taken for a base.
func (e *Estimator) MayBeDeleteRecords() bool { return e.unverified != nil && !e.unverified.expired }

// sizeChange estimates the bytes that the log start passed, that left the disk and that were appended between
// two size reads.
type sizeChange struct {
	passed, freed, appended float64
	known                   bool // passed is valid
}

// sizeChangeOf compares size with the curve's last one. ok is false unless the log start advanced between them.
func sizeChangeOf(bytes *model.ByteCurve, size model.SizeRead) (c sizeChange, ok bool) {
	previous, ok := bytes.Size()
	if !ok || !size.Still || size.LogStart <= previous.LogStart {
		return c, false
	}
	from, _ := bytes.At(previous.LogStart)
	to, known := bytes.At(size.LogStart)
	appended := bytes.PerOffset() * float64(size.EndAfter-previous.EndAfter)
	return sizeChange{float64(to - from), float64(previous.Bytes-size.Bytes) + appended, appended, known}, true
}

func (c sizeChange) freedNoSegment() bool {
	return c.known && c.passed >= c.appended && c.freed <= maxFreedShare*c.passed
}

// FreedNoSegment reports whether the log start has advanced since the curve's last size while the bytes stayed.
// Retention frees them at once; DeleteRecords leaves that to the next retention check.
func FreedNoSegment(bytes *model.ByteCurve, size model.SizeRead) bool {
	c, ok := sizeChangeOf(bytes, size)
	return ok && c.passed > 0 && c.freedNoSegment()
}

// DetectDeleteRecords reports whether a size shows that the advances since the previous one freed no segment, and
// if so undoes them. Call it before ObserveSize.
func (e *Estimator) DetectDeleteRecords(bytes *model.ByteCurve, size model.SizeRead) bool {
	u := e.unverified
	c, ok := sizeChangeOf(bytes, size)
	if u == nil || !ok {
		return false
	}
	e.unverified = nil
	switch {
	case e.bases.fromFiles:
	case e.startIsBase && c.freedNoSegment():
		e.bases.restart(u.base)
		e.startIsBase, e.bases.exact, e.bases.oldest = false, u.exact, u.oldest
		return true
	case !u.expired && (!c.known || c.passed-c.freed > maxLeftShare*(c.passed+c.appended)):
		e.bases.exact = false // after DeleteRecords, a check frees the whole segments and leaves the partial one
	}
	return false
}

// ObserveSize adds a size to the log's byte curve, and reports whether it was usable.
func (e *Estimator) ObserveSize(l *history.Log, size model.SizeRead) bool {
	var deleted model.Filled // size of each deleted segment, if all were full
	if limit := l.Settings().SegmentBytes; limit > 0 && !e.deletedTimeRoll {
		deleted = model.Filled{Bytes: limit, Off: limit / fullSlackDivisor}
	}
	if !l.Bytes().Observe(size, e.startIsBase, deleted) {
		return false
	}
	if e.advanced { // the deletion has refined the byte curve
		e.bases.dropSizeRolls()
	}
	if e.newReplica {
		e.findFirstBase(l, size)
	}
	e.newReplica, e.advanced, e.deletedTimeRoll = false, false, false
	return true
}

// findFirstBase derives from a new leader's size how far below the log start its first segment begins.
func (e *Estimator) findFirstBase(l *history.Log, size model.SizeRead) {
	b := &e.bases
	base, ok := l.Bytes().Begins()
	first, dated := l.Times().FirstPoint()
	if !ok || !dated || b.exact || b.fromFiles || base >= size.LogStart || len(b.offsets) != 0 && b.offsets[0] != size.LogStart {
		return
	}
	first.Offset = max(0, base)
	at, _ := l.StartRead().At()
	if mirrored, ok := l.Times().Estimate(2*size.LogStart-first.Offset, size.EndAfter, at); ok { // assume the same rate below the log start
		first.Stamp = first.Stamp.Add(-max(0, mirrored.Sub(first.Stamp)))
	}
	b.restart(first.Offset)
	e.startIsBase, b.exact, b.oldest = false, false, first
}
