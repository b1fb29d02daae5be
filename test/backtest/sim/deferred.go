package sim

import "kafka-retention-exporter/model"

// This file mirrors how the collector defers reads of log starts and sizes (model.ReadSchedule).

// sizeDue reports whether this poll reads the log's size. The size is read periodically, and under retention.bytes
// whenever the predictor needs it.
func (e *exporter) sizeDue(w *world) bool {
	if e.sizedAt == 0 || w.now.Sub(e.sizedAt) >= sizesEvery {
		return true
	}
	return sizeLimited(w) && !e.readSchedule.DefersSize(key, e.clock(w))
}

func sizeLimited(w *world) bool {
	_, limited := w.log.Settings().SizeLimit()
	return limited
}

// sizeAfterMove reports whether the size needs an extra read, because the log start has moved under retention.bytes.
func (e *exporter) sizeAfterMove(w *world, start model.Offset) bool {
	before, known := e.last.LogStart.Get()
	return known && start != before && sizeLimited(w)
}

// readStart reads the log start into part unless that read may be deferred, and reports whether it has read it. sizing
// says that this poll reads the size, which needs a fresh log start.
func (e *exporter) readStart(w *world, part *model.Partition, sizing bool) bool {
	_, readBefore := part.LogStart.Get()
	needed := !readBefore || sizing || e.rereadStart
	if !needed && e.readSchedule.DefersLogStart(key, e.clock(w)) {
		return false
	}
	if !e.succeeds() {
		e.rereadStart = true
		return false
	}
	e.rereadStart = false
	part.LogStart = model.ReadAt(w.log.Start(), e.clock(w))
	return true
}

// readEnd reads the high watermark. If it fell, the log start must be read again.
func (e *exporter) readEnd(w *world, part *model.Partition) {
	if before, known := part.End.Get(); known && w.log.End() < before {
		e.rereadStart = true
	}
	part.End = model.ReadAt(w.log.End(), e.clock(w))
}

// dropInconsistent goes back to the previous poll's offsets and size if the log start is above the log end. The two
// responses then describe different logs.
func (e *exporter) dropInconsistent(part *model.Partition) {
	start, _ := part.LogStart.Get()
	if end, ok := part.End.Get(); ok && start > end {
		part.LogStart = e.last.LogStart
		part.End = e.last.End
		part.Size = e.last.Size
		e.rereadStart = true
	}
}

// extendLogStart marks the log start as still valid when the log end was read, if that was in the poll that began at
// begin. It does not do so while the log start must be read again.
func (e *exporter) extendLogStart(part *model.Partition, begin model.Instant) {
	if _, fresh := part.End.FreshSince(begin); fresh && !e.rereadStart {
		at, _ := part.End.At()
		part.LogStartHolds = model.Known(at)
	}
}
