package predictor

import (
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/internal/logstate"
	"kafka-retention-exporter/predictor/internal/retention"
)

// basisOf returns the ways in which a partition's missing inputs simplify its forecasts.
func basisOf(part *logstate.Partition) (b forecast.Basis) {
	missing := part.Missing()
	if missing.Size && retention.Timed(part.Log().Settings()) {
		b |= forecast.TimeOnly // Only retention.ms is applied.
	}
	if missing.Timestamps {
		b |= forecast.Arrival // Records are dated by when they arrived.
	}
	if missing.Rules {
		b |= forecast.Nominal // The broker's retention rules are unknown, so a record counts as deleted once it exceeds a limit.
	}
	return b
}
