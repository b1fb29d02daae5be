package verdict

import "kafka-retention-exporter/model"

const minute = model.Millis(60_000)

// These margins keep an alert from flapping. An alert stays until the time left exceeds timeMargin times the time
// threshold, or until the share of the retention that the lag has used falls to usedMargin times its threshold.
const (
	timeMargin = 1.3
	usedMargin = 0.9
)

// maxFirstCommitWait is how long a group may go without a commit on a partition while its commit interval is unknown.
const maxFirstCommitWait = 15 * minute

// A group counts as joining and leaving repeatedly once it has lost all its members minDepartures times, with at most
// maxDepartureGap from one time to the next. The gap covers the longest restart delay of Kubernetes, which is 5 minutes.
const (
	minDepartures   = 3
	maxDepartureGap = 10 * minute
)

// absentFactor times Input.MaxAge is how long an alert is remembered while its committed offsets are missing. That
// outlasts the ten polls for which the predictor remembers the pair.
const absentFactor = 4

// fullWaitsFrom is the lowest warning threshold at which ForecastMissing waits for all of threshold.MissingWait. A lower
// threshold shortens the wait in proportion, as --scale does in the Prometheus rules.
const fullWaitsFrom = 60 * minute

// tombstoneDivisor makes the warning about unread tombstones start in the last fifth of delete.retention.ms.
const tombstoneDivisor = 5

// A message is a label value, so each new text is a new Prometheus series. A number in a message therefore stays until
// the measured value differs from it by more than one of these fractions.
const (
	rateTolerance   = 0.2 // rateTolerance applies to the rates at which records are read and written.
	diskTolerance   = 0.3 // diskTolerance applies to the disk space that a higher retention needs.
	periodTolerance = 0.3 // periodTolerance applies to the mean time between two departures of a group's members.
)

// behindShare is the fraction of the produce rate below which a batch job is said to fall behind. It is less than 1 to
// allow for the error of both rates.
const behindShare = 0.9

// comparableLag decides which partitions a message names as lagging. Their ratio of lag to retention must be at least
// this fraction of that ratio on the partition that the alert is about.
const comparableLag = 0.5

// A message names at most this many partitions and group members.
const (
	maxNamedPartitions = 8
	maxNamedMembers    = 2
)

// MaxMessage is the length limit of a message in bytes. Some Prometheus services reject label values over 1,024.
const MaxMessage = 1000
