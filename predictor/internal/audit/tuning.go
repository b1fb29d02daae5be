package audit

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/calibration"
)

// horizons are how long before its deadline a forecast is sampled, as divisors of a record's lifetime. With a day
// of retention: 15 minutes, an hour, six hours and a day.
var horizons = [...]struct {
	divisor model.Millis
	bucket  calibration.Horizon
}{{96, calibration.Near}, {24, calibration.Near}, {4, calibration.Mid}, {1, calibration.Far}}

const (
	maxOpen       = 2    // samples per horizon and partition; there may be 100,000 partitions
	minNewDivisor = 4    // a segment's length over this must enter a horizon for a new sample, which rules out jitter
	overdueFactor = 8    // times the predicted time after which a sample is scored without a deletion
	maxGapPolls   = 3    // polls (or one check interval) between two reads that still date a deletion
	minPurges     = 2    // DeleteRecords calls after which the next advance is taken for one too
	maxPurges     = 5    // remembered, so that the fifth early deletion in a row at a segment base is reported
	maxPending    = 1000 // violations awaiting settings; more would come from the same few deletions
)
