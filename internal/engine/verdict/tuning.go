package verdict

import "kafka-retention-exporter/model"

const minute = model.Millis(60_000)

// An alert stays until the time left exceeds timeMargin times its threshold, or the used ratio falls to usedMargin times its own.
const (
	timeMargin = 1.3
	usedMargin = 0.9
)

// holdFor is how long an alert outlasts a forecast that is beyond the margin. The forecast for a group that barely
// keeps up swings between a loss and none. With a short retention it is a quarter of the warning threshold.
const holdFor = 15 * minute

// absentFactor times Input.MaxAge is how long an alert is remembered while its committed offsets are missing. That
// outlasts the ten polls for which the predictor remembers the pair.
const absentFactor = 4

// How long the rules wait before an alert fires. A shorter alert is not held, or holding would make it fire.
const (
	pageWait    = 2 * minute
	warningWait = 10 * minute
	missingWait = 15 * minute
	// A warning threshold below this shortens the waits in proportion, as --scale does in the rules.
	fullWaitsFrom = 60 * minute
)

// tombstoneDivisor makes the warning start in the last fifth of delete.retention.ms.
const tombstoneDivisor = 5

// rateTolerance is how far a rate may be from the one in a text before the text changes.
const rateTolerance = 0.2

// MaxMessage is the length limit of a message in bytes. Some Prometheus services reject label values over 1,024.
const MaxMessage = 1000
