package forecast

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/deadline"
	"kafka-retention-exporter/predictor/internal/losstime"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/internal/retention"
)

// allowForSurge sets f.AtItsRate.IfSurgeLasts, if the present traffic is far faster than expected. For a group that reads, that
// loss also replaces the estimate once the surge has brought as many bytes as it has yet to bring. from is the group's
// first unread offset, and due is the deadline of that offset.
func (fc *forecaster) allowForSurge(
	f *Pair, estimate *losstime.Estimate, g *model.Group, pair *pairstate.Pair, from model.Offset, due deadline.Deadline,
) {
	limit, sized := fc.Estimator.Schedule().SizeLimit()
	unread, measured := f.BytesOfLimit().Get()
	if !sized || !measured || f.State == model.Known(CaughtUp) {
		return
	}
	present, surges := fc.State.Traffic().Lasting(fc.Log, limit-unread)
	if !surges {
		return
	}
	readRate, reads := f.Pace.Rate.Get()
	readPerMs := readRate / 1000 * float64(unread) / float64(fc.Log.End()-from)
	lossAt := func(writtenPerMs float64) model.Instant {
		at := fc.Estimator.AtRate(from, writtenPerMs, readPerMs)
		loss := losstime.Estimate{Loss: fc.Estimator.Schedule().CheckAfter(at)}
		if !reads {
			// A batch job may still run in time. fc.estimate writes to its forecast, and f must not change.
			loss, _ = fc.estimate(&Pair{State: f.State}, g, pair, from, losstime.Hastened(due, at))
		}
		return loss.NotBefore(f.IfStopped.Floor).Loss
	}
	loss := lossAt(present.PerMs)
	if loss == model.Forever {
		return
	}
	f.AtItsRate.IfSurgeLasts = model.Known(loss)
	if reads {
		toCome := min(present.PerMs*float64(loss.Sub(fc.Now)), float64(limit))
		expected := lossAt(fc.State.Traffic().OverLast(toCome).PerMs)
		if expected < estimate.Loss || expected != model.Forever && due.Rule == retention.BySize {
			estimate.Loss, estimate.Closest = expected, model.Maybe[model.Millis]{}
		}
	}
}
