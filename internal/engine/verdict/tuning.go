package verdict

import "kafka-retention-exporter/model"

const minute = model.Millis(60_000)

// An alert stays until the time left exceeds timeMargin times its threshold, or the used ratio falls to usedMargin times its own.
const (
	timeMargin = 1.3
	usedMargin = 0.9
)

// commitPatience is how long a partition may go without a commit while nothing shows how often it gets one.
const commitPatience = 15 * minute

// A group keeps joining and leaving once it has lost its members minDepartures times, each within maxDepartureGap of
// the last. The gap covers the longest restart delay of Kubernetes, which is 5 minutes.
const (
	minDepartures   = 3
	maxDepartureGap = 10 * minute
)

// absentFactor times Input.MaxAge is how long an alert is remembered while its committed offsets are missing. That
// outlasts the ten polls for which the predictor remembers the pair.
const absentFactor = 4

// fullWaitsFrom is the warning threshold below which ForecastMissing counts sooner, in proportion, as with --scale in the rules.
const fullWaitsFrom = 60 * minute

// tombstoneDivisor makes the warning start in the last fifth of delete.retention.ms.
const tombstoneDivisor = 5

// rateTolerance is how far a rate may be from the one in a text before the text changes.
const rateTolerance = 0.2

// diskTolerance is the same for the disk space that a raise takes.
const diskTolerance = 0.3

// periodTolerance is the same for the time between two departures.
const periodTolerance = 0.3

// behindShare of the produce rate is the least that a batch job reads if it keeps up, given the error of the rates.
const behindShare = 0.9

// comparableLag is the least share of another partition's used ratio with which a partition lags like it.
const comparableLag = 0.5

// The most names in a message.
const maxNamedPartitions, maxNamedMembers = 8, 2

// MaxMessage is the length limit of a message in bytes. Some Prometheus services reject label values over 1,024.
const MaxMessage = 1000
