// Package recordsize estimates the bytes per offset of a log whose size cannot be read. A deletion by retention.bytes leaves about
// that many bytes, so the limit over the number of offsets that are left is the size of an offset.
package recordsize

import (
	"cmp"
	"math"
	"math/bits"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/retention"
)

// Estimate holds the evidence on one log. Each value is in bytes per offset, so it outlasts a change of retention.bytes.
// The zero value has no evidence.
type Estimate struct {
	deletions []sample // These are the last deletions by retention.bytes, oldest first.
	measured  float64  // This comes from the sizes that were read before, or is 0.
	guessed   float64  // This comes from the length that the log had when it was found, or is 0.

	// A deletion or a guess waits for one poll, in which it may turn out that the log start follows a group's commits.
	pendingDeletion sample
	pendingGuess    float64

	// unexplained has a bit for each of the last deletions of young records, which is set if retention.bytes does not explain it.
	unexplained      uint16
	lastDeletedAfter model.Instant // This is Deletion.After of the last deletion of any kind.
	loweredAt        model.Instant // A retention limit was last lowered at this time, or it is 0.
}

// sample is the bytes per offset that one deletion implies. The zero value is no sample.
type sample struct {
	at        model.Instant
	perOffset float64
}

// Get returns the bytes per offset, or 0 without an estimate. isGuess is set while neither deletions nor sizes support it.
func (e *Estimate) Get() (perOffset float64, isGuess bool) {
	switch {
	case len(e.deletions) >= minDeletions:
		return e.largestOfDeletions(), false
	case e.measured > 0:
		return e.measured, false
	case len(e.deletions) > 0:
		return min(e.guessed, e.deletions[0].perOffset), e.guessed > 0 // A single deletion only corrects a guess.
	}
	return e.guessed, e.guessed > 0
}

// largestOfDeletions goes by the deletion that has left the fewest offsets. If that stands alone, it may have been DeleteRecords.
func (e *Estimate) largestOfDeletions() float64 {
	var largest, second float64
	for _, d := range e.deletions {
		second = max(second, min(largest, d.perOffset))
		largest = max(largest, d.perOffset)
	}
	if largest > outlierFactor*second {
		return second
	}
	return largest
}

// TakeMeasured records the mean bytes per offset of a log whose sizes were read before.
func (e *Estimate) TakeMeasured(l *history.Log) {
	e.measured = l.Bytes().PerOffset()
	end, _ := l.Bytes().End()
	if bytes, _ := l.BytesFrom(l.Start()); bytes > 0 && end > l.Start() {
		e.measured = float64(bytes) / float64(end-l.Start())
	}
}

// Guess takes a log that was just found for a full one, if it has lost records and retention.ms does not explain that.
// oldest is the timestamp of its oldest record.
func (e *Estimate) Guess(l *history.Log, oldest, now model.Instant) {
	retentionMs, timed := l.Settings().TimeLimit()
	isYoung := !timed || now.Sub(oldest) < retentionMs/2
	if !isYoung || l.Start() == 0 {
		return
	}
	// The log may hold a segment beyond the limit. Assuming so makes the forecast early.
	limit, _ := l.Settings().SizeLimit()
	shareByTime := float64(l.Settings().SegmentMs) / float64(now.Sub(oldest))
	shareBySize := largestSegment(l.Settings()) / (float64(limit) + largestSegment(l.Settings()))
	e.pendingGuess = perOffsetIfFull(l) / (1 - min(shareByTime, shareBySize, maxGuessedSurplus))
}

// perOffsetIfFull returns the bytes per offset if the log holds exactly retention.bytes, or 0 if it is empty.
func perOffsetIfFull(l *history.Log) float64 {
	limit, _ := l.Settings().SizeLimit()
	if l.End() <= l.Start() {
		return 0
	}
	return float64(limit) / float64(l.End()-l.Start())
}

// ObserveDeletion takes a deletion as evidence if retention.bytes explains it. l must still have the deleted timestamps.
func (e *Estimate) ObserveDeletion(l *history.Log, d Deletion) {
	isBetweenChecks := d.Until.Sub(e.lastDeletedAfter) < d.CheckInterval // One check cannot have made both deletions.
	e.lastDeletedAfter = d.After
	if !retention.Sized(l.Settings()) || e.wasJustLowered(l, d.Until) || !d.isEarly(l) {
		return
	}
	perOffset := perOffsetIfFull(l)
	isExplained := perOffset > 0 && !isBetweenChecks && d.fitsSegments(l, perOffset)
	e.unexplained <<= 1
	if !isExplained {
		e.unexplained |= 1
	}
	switch {
	case bits.OnesCount16(e.unexplained) >= regularPurges:
		e.deletions = nil // Someone purges the log, so the other deletions may fit by chance.
		e.ObservePurge()
	case isExplained:
		e.pendingDeletion = sample{d.Until, perOffset}
	}
}

// ObserveLowering drops the deletions that may have followed a lowered retention before a poll has read it.
func (e *Estimate) ObserveLowering(l *history.Log, now model.Instant) {
	e.loweredAt = now
	e.deletions = slices.DeleteFunc(e.deletions, func(d sample) bool { return now.Sub(d.at) <= unreadConfigPolls*l.Poll() })
}

func (e *Estimate) wasJustLowered(l *history.Log, now model.Instant) bool {
	return e.loweredAt != 0 && now.Sub(e.loweredAt) < settlingPolls*l.Poll()
}

// ObservePurge records that the log start follows a group's commits, and so says nothing about retention.bytes.
func (e *Estimate) ObservePurge() {
	e.pendingDeletion, e.pendingGuess, e.guessed = sample{}, 0, 0
}

// Accept counts the evidence of the previous poll. It reports whether that was a deletion.
func (e *Estimate) Accept() (isDeletion bool) {
	if e.pendingGuess > 0 {
		e.guessed, e.pendingGuess = e.pendingGuess, 0
	}
	if e.pendingDeletion == (sample{}) {
		return false
	}
	if len(e.deletions) == maxDeletions {
		e.deletions = slices.Delete(e.deletions, 0, 1)
	}
	e.deletions = append(e.deletions, e.pendingDeletion)
	e.pendingDeletion = sample{}
	return true
}

// DropIfRefuted forgets all evidence once a retention check has kept more offsets than the estimate allows. The log start offset
// was current at the time asOf.
func (e *Estimate) DropIfRefuted(l *history.Log, asOf model.Instant, checkInterval model.Millis) {
	perOffset, isGuess := e.Get()
	if n := len(e.deletions); n > 0 {
		perOffset = min(perOffset, e.deletions[n-1].perOffset) // The records may have become smaller.
	}
	checkedAt := asOf.Add(-cmp.Or(checkInterval, settlingPolls*l.Poll()) - l.Poll())
	firstPollAt, _, _ := l.HighWatermarks().First()
	if perOffset == 0 || checkedAt < firstPollAt || e.wasJustLowered(l, checkedAt) {
		return
	}
	limit, _ := l.Settings().SizeLimit()
	segment := oldestSegment(l, perOffset)
	allowed := refutingShare*float64(limit) + refutingSegments*segment
	if isGuess {
		allowed += segment // The guess has counted one off.
	}
	if kept := l.HighWatermarks().At(checkedAt) - float64(l.Start()); kept*perOffset > allowed {
		e.deletions, e.measured, e.guessed = nil, 0, 0
	}
}

// Save writes the evidence to a checkpoint.
func (e *Estimate) Save(c *checkpoint.Partition) {
	if len(e.deletions) == 0 && e.measured == 0 && e.guessed == 0 && e.unexplained == 0 {
		return
	}
	c.RecordSize = &checkpoint.RecordSize{Measured: e.measured, Guessed: e.guessed, Unexplained: e.unexplained}
	for _, d := range e.deletions {
		c.RecordSize.Deletions = append(c.RecordSize.Deletions, d.perOffset)
	}
}

// Restore returns the evidence that Save wrote, without implausible values. It returns nil if there is none.
func Restore(c *checkpoint.Partition) *Estimate {
	saved := c.RecordSize
	if saved == nil {
		return nil
	}
	plausible := func(perOffset float64) float64 {
		return model.MaybeOf(perOffset, 0 < perOffset && perOffset <= math.MaxInt32).Or(0)
	}
	e := &Estimate{measured: plausible(saved.Measured), guessed: plausible(saved.Guessed), unexplained: saved.Unexplained}
	for _, perOffset := range saved.Deletions[max(0, len(saved.Deletions)-maxDeletions):] {
		if plausible(perOffset) > 0 {
			e.deletions = append(e.deletions, sample{perOffset: perOffset})
		}
	}
	return e
}
