package verdict

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/forecast"
)

// This file has the rules for a coming deletion under retention.bytes. Its time depends on traffic that has yet to
// arrive, so it alerts only once the group's backlog has used much of the limit.

// warnGate returns the share of retention.bytes from which a coming deletion by size can warn.
func (t *thresholds) warnGate() float64 { return min(threshold.WarnUsed, t.Used) }

// pageGate returns the share of retention.bytes from which a coming deletion by size can page. It lies above a backlog
// from which the group has twice recovered by itself.
func (t *thresholds) pageGate(f *forecast.Forecast) float64 {
	recoveredFrom, known := shareOfSizeLimit(f, f.RecoveredFrom)
	if !known || recoveredFrom < t.warnGate() {
		return t.warnGate()
	}
	return min(recoveredFrom+gateMargin, maxGate)
}

// shareOfSizeLimit returns some bytes as a share of the pair's retention.bytes, if both are known.
func shareOfSizeLimit(f *forecast.Forecast, bytes model.Maybe[model.Bytes]) (share float64, known bool) {
	limit := f.Inputs.RetentionBytes.Or(0)
	return float64(bytes.Or(0)) / float64(limit), bytes.IsKnown() && limit > 0
}

// deadlineAtGate returns the deadline by which a coming deletion is judged. While the backlog is below the gate, a share
// of retention.bytes, that is no earlier than retention.ms can delete the next unread record.
func (t *thresholds) deadlineAtGate(f *forecast.Forecast, deadline model.Instant, gate float64) model.Instant {
	share, known := shareOfSizeLimit(f, f.Inputs.BytesUnread)
	if !known || share >= gate {
		return deadline
	}
	retentionMs, timed := f.Inputs.RetentionMs.Get()
	if !timed {
		return model.Forever
	}
	// If the record's timestamp is not known exactly, Used still limits its age.
	oldest := t.now.Add(-model.Saturate[model.Millis](f.Used.Or(1) * float64(retentionMs)))
	return max(deadline, f.NextTimestamp.Or(oldest).Add(retentionMs))
}

// surgeHastensLoss reports whether a pair would lose records earlier than forecast if the present produce rate lasted.
func surgeHastensLoss(f *forecast.Forecast) bool {
	return f.Loss.IsKnown() && f.LossIfSurgeLasts.Or(model.Forever) < f.Loss.Or(0)
}

// AssumeSurgeLasts gives a forecast the loss times that follow if the present surge lasts, and reports whether they are
// earlier. People are shown these times, although only the expected ones start an alert.
func AssumeSurgeLasts(f *forecast.Forecast) (changed bool) {
	if !surgeHastensLoss(f) {
		return false
	}
	loss := f.LossIfSurgeLasts.Or(0)
	f.Loss = f.LossIfSurgeLasts
	f.Earliest = model.Known(min(loss, f.Earliest.Or(loss)))
	f.Stopped = model.Known(min(loss, f.Stopped.Or(loss)))
	f.Closest = model.Maybe[model.Millis]{}
	return true
}
