package view

import (
	"math"

	"kafka-retention-exporter/model"
)

// UnixSeconds converts t to Unix seconds, and model.Forever to +Inf.
func UnixSeconds(t model.Instant) float64 {
	if t == model.Forever {
		return math.Inf(1)
	}
	return float64(t) / 1000
}

// RecordTime decodes a timestamp of a loss record, where 0 means unknown.
func RecordTime(t model.Instant) model.Maybe[model.Instant] {
	if t == 0 {
		return model.Maybe[model.Instant]{}
	}
	return model.Known(t)
}
