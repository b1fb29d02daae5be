package audit

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/calibration"
)

// horizons are the times before a record's deletion at which its forecast is sampled. Each is the record's lifetime
// divided by divisor. With a day of retention they are 15 minutes, an hour, six hours and a day.
var horizons = [...]struct {
	divisor model.Millis
	bucket  calibration.Horizon
}{{96, calibration.Near}, {24, calibration.Near}, {4, calibration.Mid}, {1, calibration.Far}}

const (
	// maxOpen limits the open samples for each horizon of a partition, because there may be 100,000 partitions.
	maxOpen = 2
	// A new sample needs at least 1/minNewDivisor of a segment's offsets to have come within the horizon. Fewer may be
	// only the jitter of the estimated segment boundaries.
	minNewDivisor = 4
	// A sample whose offset still exists after overdueFactor times the predicted time is scored as if deleted then.
	overdueFactor = 8
	// Two reads of the log start offset can date a deletion if they are at most maxGapPolls poll intervals apart, or
	// one retention check interval if that is longer.
	maxGapPolls = 3
	// After minPurges recent DeleteRecords calls on a log, its next deletion is assumed to be such a call too.
	minPurges = 2
	// maxPurges caps the count of recent DeleteRecords calls, so that the fifth early deletion in a row at a segment
	// boundary is no longer attributed to them.
	maxPurges = 5
	// maxPending limits the violations that wait for their topic's settings. More would come from the same few deletions.
	maxPending = 1000
)
