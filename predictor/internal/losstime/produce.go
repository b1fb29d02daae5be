package losstime

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/logstate"
	"kafka-retention-exporter/predictor/internal/traffic"
)

// produceRates are the offsets that producers append per millisecond, or 0 if that is unknown. The present rate counts
// for a loss that it brings by presentUntil, and otherwise the usual rate counts.
type produceRates struct {
	usual, present float64
	presentUntil   model.Instant
}

func produceRatesOf(p *logstate.Partition, now model.Instant, surge traffic.Duration) produceRates {
	l := p.Log()
	recent, _ := history.Rate(l.Ends(), history.TimeScale(l, now))
	if !p.Traffic().Faster() {
		return produceRates{usual: recent}
	}
	present, _ := p.Traffic().Present()
	usualBytes, _ := p.Traffic().Usual()
	offsets, _ := l.Ends().Rate(present.Window)
	return produceRates{
		usual: min(recent, offsets*usualBytes/present.PerMs), present: offsets, presentUntil: p.Traffic().PresentUntil(surge),
	}
}
