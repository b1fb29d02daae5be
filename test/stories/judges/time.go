package judges

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/test/helpers/sim"
)

// Defaults are those of Kafka and of the exporter. Consumers commit every 10 s.
var Defaults = sim.Scale{
	Retention: 7 * sim.Day, Poll: 30 * sim.Second, Tick: 10 * sim.Second, Check: 5 * sim.Minute, Segment: 7 * sim.Day, Configs: sim.Minute, Rate: 1,
}

// Clock writes a time as a story does.
func Clock(d model.Millis) string { return d.Duration().String() }

// Seconds converts a duration.
func Seconds(d model.Millis) float64 { return d.Duration().Seconds() }

// PageThreshold returns the default threshold for records or offsets that are kept for that long.
func PageThreshold(retention model.Millis) model.Millis {
	return min(model.MillisOf(threshold.PageHorizon), retention/threshold.PageDivisor)
}

// LongWeekend is an outage that a retention should cover.
const LongWeekend = 3 * sim.Day
