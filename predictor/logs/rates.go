package logs

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/logstate"
	"kafka-retention-exporter/predictor/internal/traffic"
)

// perSecond converts a rate per millisecond to a rate per second. The result is unknown if ok is false.
func perSecond(perMs float64, ok bool) model.Maybe[float64] { return model.MaybeOf(perMs*1000, ok) }

// SurgeOf returns the surge on a partition. The result is unknown if the traffic is not surging.
func SurgeOf(part *logstate.Partition) model.Maybe[Surge] {
	surge, surges := part.Traffic().Surge(part.Log())
	_, readAt, _ := part.Log().AppendedBytes().Last()
	byteRate := perSecond(surge.PerMs, !part.Log().SizeIsEstimated())
	return model.MaybeOf(Surge{Since: readAt.Add(-surge.Length), ByteRate: byteRate}, surges)
}

// PresentTraffic returns the traffic of a surge, or else that of the latest bytes. It is known only under retention.bytes.
func PresentTraffic(part *logstate.Partition) (w traffic.Window, known bool) {
	log := part.Log()
	w, known = part.Traffic().Surge(log)
	if !known {
		w, known = part.Traffic().Present(log)
	}
	return w, known && log.HighWatermarks().Span() > 0
}

// reportedRates returns the offsets and the bytes appended per second. Under retention.bytes they are those of a surge,
// or else of the latest bytes. Otherwise they are averages over RateWindow.
func reportedRates(part *logstate.Partition) (offsets, bytes model.Maybe[float64]) {
	log := part.Log()
	if recent, known := PresentTraffic(part); known {
		return model.Known(history.OffsetRate(log, recent.PerMs, recent.Length) * 1000), model.Known(recent.PerMs * 1000)
	}
	window := history.RateWindow(log)
	return perSecond(log.HighWatermarks().Rate(window)), perSecond(log.AppendedBytes().Rate(window))
}

// usualLifetime returns how long a record would be kept at the partition's usual traffic. The result is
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
