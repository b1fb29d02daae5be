package verdict

import (
	"math"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
)

// This file has the rules for a coming deletion under retention.bytes. Its time depends on traffic that has yet to
// arrive, so it alerts only once the group's backlog has used much of the limit.

// warnGate returns the share of retention.bytes from which a coming deletion by size can warn.
func (t *thresholds) warnGate() float64 { return min(threshold.WarnUsed, t.Used) }

// pageGate returns the share of retention.bytes from which a coming deletion by size can page. It lies above a backlog
// from which the group has twice recovered by itself. No share reaches it while the limit in offsets is unconfirmed.
func (t *thresholds) pageGate(f *forecast.Pair) float64 {
	if f.Log.Basis.Has(logs.Unconfirmed) {
		return math.Inf(1)
	}
	recoveredFrom, known := f.ShareOfSizeLimit(f.Pace.RecoveredFrom)
	if !known || recoveredFrom < t.warnGate() {
		return t.warnGate()
	}
	return min(recoveredFrom+gateMargin, maxGate)
}

// deadlineAtGate returns the deadline by which a coming deletion is judged. While the backlog is below the gate, a share
// of retention.bytes, that is no earlier than retention.ms can delete the next unread record.
func (t *thresholds) deadlineAtGate(f *forecast.Pair, deadline model.Instant, gate float64) model.Instant {
	share, known := f.ShareOfSizeLimit(f.BytesOfLimit())
	mayHaveReached := !known || share >= gate
	if mayHaveReached && !math.IsInf(gate, 0) {
		return deadline
	}
	retentionMs, timed := f.Log.RetentionMs.Get()
	if !timed {
		return model.Forever
	}
	// If the record's timestamp is not known exactly, Used still limits its age.
	oldest := t.now.Add(-model.Saturate[model.Millis](f.Backlog.Used.Or(1) * float64(retentionMs)))
	if aged, known := f.IfStopped.ByAge.Get(); known && f.Log.Basis.Has(logs.Unconfirmed) {
		oldest = aged.Add(-retentionMs) // Used may be the share of the unconfirmed limit.
	}
	return max(deadline, f.Backlog.NextTimestamp.Or(oldest).Add(retentionMs))
}
