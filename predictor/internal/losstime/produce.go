package losstime

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/logstate"
	"kafka-retention-exporter/predictor/internal/traffic"
)

// produceRates holds the offsets that producers append per millisecond. A rate is 0 if it is unknown.
type produceRates struct {
	usual   float64 // usual is the produce rate without any ongoing rise in traffic.
	present float64 // present is the current produce rate if that is faster than the history predicts, and else 0.
	// presentUntil is when the present rate is expected to end. A forecast uses the present rate if that rate
	// causes a loss by then, and otherwise the usual rate.
	presentUntil model.Instant
}

// produceRatesOf returns a partition's produce rates. surge says for how long a rise in traffic is assumed to go on.
func produceRatesOf(p *logstate.Partition, now model.Instant, surge traffic.Duration) produceRates {
	l := p.Log()
	recentOffsetRate, _ := history.Rate(l.HighWatermarks(), history.TimeScale(l, now))
	if !p.Traffic().FasterThanExpected() {
		return produceRates{usual: recentOffsetRate}
	}
	present, _ := p.Traffic().Present()
	usualByteRate, _ := p.Traffic().UsualRate()
	presentOffsetRate, _ := l.HighWatermarks().Rate(present.Window)
	// The usual rate is known in bytes. The present size of a record converts it to offsets.
	usualOffsetRate := presentOffsetRate * usualByteRate / present.PerMs
	return produceRates{
		usual:        min(recentOffsetRate, usualOffsetRate),
		present:      presentOffsetRate,
		presentUntil: p.Traffic().PresentUntil(surge),
	}
}
