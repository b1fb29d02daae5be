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
	// maxOpen limits how many sampled forecasts may wait for their deletion, per partition and entry of horizons. It is
	// small to save memory, because there may be 100,000 partitions.
	maxOpen = 2
	// Another forecast is sampled only when the offsets that are due for deletion by the sampled time have grown by
	// 1/minNewDivisor of a segment. Less growth may only be noise in the estimated segment boundaries.
	minNewDivisor = 4
	// If a sampled offset lasts overdueFactor times as long as predicted, its forecast is scored as if the offset had
	// been deleted at that moment.
	overdueFactor = 8
	// Two reads of the log start offset can date a deletion if they are at most maxGapPolls poll intervals apart, or
	// one retention check interval if that is longer.
	maxGapPolls = 3
	// After minPurges recent DeleteRecords calls on a log, its next deletion is assumed to be such a call too.
	minPurges = 2
	// maxPurges caps the count of a log's recent DeleteRecords calls. Every other kind of deletion lowers the count by
	// one, so the cap limits how long deletions are still attributed to DeleteRecords after the calls have stopped.
	maxPurges = 5
	// maxPending limits the queue of early deletions whose cause is decided once their topic's settings are read again.
	// Further entries are dropped, because they would most likely have the same causes.
	maxPending = 1000
)
