package unread

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// Reads reports whether the group is expected to read the partition from a committed offset, or from an expired one. It
// is false if that offset is just one below the log start (SingleOffsetGap), because the one deleted offset may have
// been a transaction marker, unless the group has stopped with a backlog.
func Reads(f *forecast.Pair) bool {
	mayHaveReadAll := f.Quality.Reason == model.Known(forecast.SingleOffsetGap) && !f.HasStoppedOutOfRange()
	return f.Status.Expected() && !mayHaveReadAll
}
