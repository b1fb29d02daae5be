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
	ByteRate float64 // bytes appended per second
}

func surgeOf(p *logstate.Partition) model.Maybe[Surge] {
	present, _ := p.Traffic().Present()
	return model.MaybeOf(Surge{present.Since, present.PerMs * 1000}, p.Traffic().Surges())
}

// reportedRates returns the offsets and the bytes appended per second. Under retention.bytes they are the present rates.
func reportedRates(p *logstate.Partition) (offsets, bytes model.Maybe[float64]) {
	l := p.Log()
	if present, known := p.Traffic().Present(); known {
		return perSecond(l.Ends().Rate(present.Window)), perSecond(present.PerMs, true)
	}
	return perSecond(history.Rate(l.Ends(), history.RateWindow(l))), perSecond(history.Rate(l.Volume(), history.RateWindow(l)))
}

// usualLifetime returns how long the usual traffic lets a record stay, if that is longer than its present lifetime.
func usualLifetime(p *logstate.Partition, lifetime model.Maybe[model.Millis]) model.Maybe[model.Millis] {
	settings := p.Log().Settings()
	limit, sized := settings.SizeLimit()
	rate, known := p.Traffic().Usual()
	if !sized || !known || limit == 0 || !lifetime.IsKnown() {
		return model.Maybe[model.Millis]{}
	}
	longest := model.MaybeOf(settings.TimeLimit()).Or(model.UnlimitedAge)
	usual := min(longest, model.Saturate[model.Millis](float64(limit)/rate))
	return model.MaybeOf(usual, usual > lifetime.Or(0))
}

// lossIfSurgeLasts returns the value of that field for a pair whose State is set.
func (fc *forecaster) lossIfSurgeLasts(f *Forecast, g *model.Group, q *pairstate.Pair, from model.Offset) model.Maybe[model.Instant] {
	if !fc.part.Traffic().Faster() || f.State == model.Known(CaughtUp) {
		return model.Maybe[model.Instant]{}
	}
	d, known := fc.lastingSurge.Schedule().Committed(from)
	if !known {
		return model.Maybe[model.Instant]{}
	}
	scratch := Forecast{State: f.State}
	e, known := fc.estimate(fc.lastingSurge, &scratch, g, q, from, d)
	return model.MaybeOf(e.NotBefore(f.Floor).Loss, known && e.Loss != model.Forever)
}
