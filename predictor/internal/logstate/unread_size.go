package logstate

// This file estimates the size of a log under retention.bytes from its offsets, while the broker does not report that size.

import (
	"cmp"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/recordsize"
	"kafka-retention-exporter/predictor/internal/retention"
)

// unreadSize exists from the first poll that lacks the size of a log under retention.bytes, until that size is read.
type unreadSize struct {
	estimate *recordsize.Estimate
	since    model.Instant // This is the time of that first poll, or 0 after a restart.
	// deletedAfter is the time of the last read before the log start offset rose, or 0.
	deletedAfter model.Instant
	inUse        float64 // The log's sizes go by so many bytes per offset. It is 0 unless they are estimated.
}

// SizeIsGuessed reports whether the log's size is estimated, and only from the length that the log had when it was found.
func (p *Partition) SizeIsGuessed() bool {
	if !p.log.SizeIsEstimated() {
		return false
	}
	_, isGuess := p.unread.estimate.Get()
	return isGuess
}

// NewEvidence reports whether the log start offset serves to estimate the size, and the poll that began at a time has found it
// or seen it rise. It rose after the returned time.
func (p *Partition) NewEvidence(polled model.Instant) (after model.Instant, isNew bool) {
	if p.unread == nil || p.startSince < polled {
		return 0, false
	}
	return cmp.Or(p.unread.deletedAfter, p.startSince), true
}

// ObservePurge records that the NewEvidence is void, because the log start offset follows a group's commits.
func (p *Partition) ObservePurge() {
	p.isKnown = true
	p.unread.estimate.ObservePurge()
}

// observeNewLimits follows a change of retention.ms or retention.bytes. The present limits then do not explain the log's length.
func (p *Partition) observeNewLimits(old *model.Settings, now model.Instant) {
	p.isKnown = true
	if p.unread == nil && p.LacksSize() {
		p.unread = &unreadSize{estimate: &recordsize.Estimate{}}
	}
	set := p.log.Settings()
	isLowered := isLower(set.TimeLimit, old.TimeLimit) || isLower(set.SizeLimit, old.SizeLimit)
	if p.unread != nil && isLowered {
		p.unread.estimate.ObserveLowering(&p.log, now)
	}
}

// isLower reports whether a limit applies, and was higher or did not apply before.
func isLower[T ~int64](present, before func() (T, bool)) bool {
	limit, applies := present()
	oldLimit, applied := before()
	return applies && (!applied || limit < oldLimit)
}

// observeDeletion passes a rise of the log start offset to the estimate.
func (u *unreadSize) observeDeletion(l *history.Log, d recordsize.Deletion) {
	if u != nil {
		u.deletedAfter = d.After
		u.estimate.ObserveDeletion(l, d)
	}
}

// acceptEvidence counts the previous poll's evidence on the size. A deletion by retention.bytes ends at a segment's base offset.
func (p *Partition) acceptEvidence() {
	if p.unread == nil {
		return
	}
	isDeletion := p.unread.estimate.Accept()
	if perOffset, _ := p.unread.estimate.Get(); isDeletion && perOffset > 0 && !p.segments.StartIsBase() {
		const knownToBeBase = true
		p.segments.Restart(p.log.Start(), knownToBeBase)
	}
}

// estimateSize follows a poll that has not read the size of the whole log.
func (p *Partition) estimateSize(s *model.Snapshot) {
	l := &p.log
	if _, hasNewEnd := l.EndRead().FreshSince(s.Started); !hasNewEnd || !l.HasOffsets() || !l.HasSettings() {
		return
	}
	if !retention.Sized(l.Settings()) {
		p.isKnown = true
		p.useEstimate(0)
		return
	}
	if p.unread == nil && !p.sizeIsOverdue(s.At) {
		return
	}
	if p.unread == nil {
		p.unread = &unreadSize{estimate: &recordsize.Estimate{}}
	}
	if p.unread.since == 0 {
		p.unread.since = s.At
	}
	estimate := p.unread.estimate
	if hasOldSizes := l.Bytes().PerOffset() > 0 && !l.SizeIsEstimated() && !p.SizeIsLocal(); hasOldSizes {
		if s.At.Sub(p.unread.since) < retention.MaxSavedAge {
			return // The sizes may return, and the known ones are better than an estimate.
		}
		estimate.TakeMeasured(l)
	}
	if oldest, dated := history.OldestDated(l, s.At); dated && !p.isKnown {
		p.isKnown = true
		estimate.Guess(l, oldest.Timestamp, s.At)
	}
	estimate.DropIfRefuted(l, p.startAsOf, p.checks.Interval)
	perOffset, _ := estimate.Get()
	p.useEstimate(perOffset)
}

// sizeIsOverdue reports whether the log's whole size was never read, or not within the longest time for which a read is put off.
func (p *Partition) sizeIsOverdue(now model.Instant) bool {
	_, readAt, wasRead := p.log.AppendedBytes().Last()
	return !wasRead || p.SizeIsLocal() || now.Sub(readAt) > max(p.checks.Interval, retention.MaxSavedAge/3)+p.log.Poll()
}

// useEstimate makes the log's sizes those of so many bytes per offset. With 0, it drops the estimated sizes.
func (p *Partition) useEstimate(perOffset float64) {
	l := &p.log
	if p.unread == nil {
		return
	}
	previous := p.unread.inUse
	if perOffset != previous {
		p.segments.DropSizeRolls()
		p.bounds.Invalidate()
	}
	switch {
	case perOffset == previous:
	case perOffset == 0, previous == 0 && p.SizeIsLocal():
		l.ForgetSizes()
		p.traffic = nil
	case previous > 0:
		l.ScaleSizes(perOffset / previous)
		p.traffic.Scale(perOffset / previous)
	}
	p.unread.inUse = perOffset
	if perOffset > 0 {
		l.EstimateSize(perOffset)
		p.traffic = p.traffic.Update(l)
	}
}

// stopEstimating follows a read of the whole log's size.
func (p *Partition) stopEstimating() {
	p.useEstimate(0)
	p.unread, p.isKnown = nil, true
}
