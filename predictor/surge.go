package predictor

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/logstate"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// Surge is traffic far above the usual rate of a log to which retention.bytes applies.
type Surge struct {
	Since    model.Instant
	ByteRate float64 // ByteRate is the produce rate during the surge, in bytes per second.
}

// surgeOf returns the surge on a partition. The result is unknown if the traffic is not surging.
func surgeOf(part *logstate.Partition) model.Maybe[Surge] {
	present, _ := part.Traffic().Present()
	return model.MaybeOf(Surge{present.Since, present.PerMs * 1000}, part.Traffic().Surges())
}

// reportedRates returns the offsets and the bytes appended per second. They are the rates since the traffic last
// changed (Present) if those are known, which is only under retention.bytes. Otherwise they are averages over
// RateWindow.
func reportedRates(part *logstate.Partition) (offsets, bytes model.Maybe[float64]) {
	log := part.Log()
	if present, known := part.Traffic().Present(); known {
		return perSecond(log.HighWatermarks().Rate(present.Window)), model.Known(present.PerMs * 1000)
	}
	window := history.RateWindow(log)
	return perSecond(history.Rate(log.HighWatermarks(), window)), perSecond(history.Rate(log.AppendedBytes(), window))
}

// usualLifetime returns how long a record would be kept at the partition's usual traffic, without surges. The result is
// unknown unless it is longer than lifetime, which is how long a record is kept at present.
func usualLifetime(part *logstate.Partition, lifetime model.Maybe[model.Millis]) model.Maybe[model.Millis] {
	settings := part.Log().Settings()
	sizeLimit, limited := settings.SizeLimit()
	if !limited || sizeLimit == 0 {
		return model.Maybe[model.Millis]{}
	}
	bytesPerMs, known := part.Traffic().UsualRate()
	if !known || !lifetime.IsKnown() {
		return model.Maybe[model.Millis]{}
	}
	byTime := model.MaybeOf(settings.TimeLimit()).Or(model.UnlimitedAge)
	bySize := model.Saturate[model.Millis](float64(sizeLimit) / bytesPerMs)
	usual := min(byTime, bySize)
	return model.MaybeOf(usual, usual > lifetime.Or(0))
}

// lossIfSurgeLasts returns when a group that reads on from offset from would lose records if producers kept their
// present rate. The result is unknown unless that rate is higher than past traffic predicts and leads to a loss.
// f.State and f.Floor, the lower bound on the loss time, must be set.
func (fc *forecaster) lossIfSurgeLasts(
	f *Forecast, g *model.Group, pair *pairstate.Pair, from model.Offset,
) model.Maybe[model.Instant] {
	if !fc.part.Traffic().FasterThanExpected() || f.State == model.Known(CaughtUp) {
		return model.Maybe[model.Instant]{}
	}
	due, known := fc.lastingSurge.Schedule().CommittedDeadline(from)
	if !known {
		return model.Maybe[model.Instant]{}
	}
	scratch := Forecast{State: f.State} // fc.estimate writes to its forecast, and f must not change.
	estimate, known := fc.estimate(fc.lastingSurge, &scratch, g, pair, from, due)
	return model.MaybeOf(estimate.NotBefore(f.Floor).Loss, known && estimate.Loss != model.Forever)
}
