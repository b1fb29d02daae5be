package baseline

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/backtest/track"
)

// headroomOffsets returns the committed offset minus the log start.
func headroomOffsets(s track.Seen) float64 { return float64(s.Committed - s.Start) }

// headroom estimates the time left as the committed offset's distance from the log start, divided by the rate at
// which that distance has recently shrunk.
func headroom(t Terms) estimator {
	w := window{span: t.Retention / 96}
	return func(s track.Seen) model.Maybe[model.Instant] {
		now := headroomOffsets(s)
		w.add(s.At, now)
		then := w.first()
		if then.at == s.At {
			return unknown()
		}
		return zeroCrossing(s.At, now, (now-then.value)/float64(s.At.Sub(then.at)))
	}
}

// predictLinear estimates the loss as Prometheus' predict_linear would: as the time when a least squares line through
// the committed offset's distance from the log start reaches 0. The window is the retention over divisor.
func predictLinear(divisor model.Millis) func(Terms) estimator {
	return func(t Terms) estimator {
		w := window{span: t.Retention / divisor}
		return func(s track.Seen) model.Maybe[model.Instant] {
			w.add(s.At, headroomOffsets(s))
			level, slope, ok := w.line(s.At)
			if !ok {
				return unknown()
			}
			return zeroCrossing(s.At, level, slope)
		}
	}
}

// zeroCrossing returns when a line falls to 0, or Forever if it does not fall. The line has the value level at the
// time at, and its slope is per millisecond.
func zeroCrossing(at model.Instant, level, slope float64) model.Maybe[model.Instant] {
	switch {
	case level <= 0:
		return model.Known(at)
	case slope >= 0:
		return model.Known(model.Forever)
	}
	return after(at, level/-slope)
}
