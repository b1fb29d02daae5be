package verdict

import "kafka-retention-exporter/model"

const minute = model.Millis(60_000)

// These margins keep an alert from flapping. An alert stays until the time left exceeds timeMargin times the time
// threshold, until the share of the retention that the lag has used falls to usedMargin times its threshold, or until the
// wait of the oldest unread record falls to waitMargin times max_lag.
const (
	timeMargin = 1.3
	usedMargin = 0.9
	waitMargin = 2.0 / 3
)

// A group that has twice recovered by itself from some share of retention.bytes pages only from gateMargin above that
// share. It always pages from maxGate on, which leaves a sixth of the time that a surge takes to overtake it.
const (
	gateMargin = 0.05
	maxGate    = 0.8
)

// A group counts as joining and leaving repeatedly once it has lost all its members minDepartures times, with at most
// maxDepartureGap from one time to the next. The gap covers the longest restart delay of Kubernetes, which is 5 minutes.
const (
	minDepartures   = 2
	maxDepartureGap = 10 * minute
)

// A page that begins within returnWithin of the end of another has returned.
const returnWithin = 24 * 60 * minute

// absentFactor times Input.MaxAge is how long an alert is remembered after its committed offsets have gone missing.
// That is longer than the ten polls for which the predictor remembers a missing offset.
const absentFactor = 4

// fullWaitsFrom is compared with the time left at which a group warns. From this value up, an alert's Prometheus
// rule is assumed to wait for its whole default time. Below it, the wait shrinks in proportion, as it does in
// rules that are generated with --scale.
const fullWaitsFrom = 60 * minute

// headStartDivisor keeps the head start of a warning about an expiry to a small share of a short offsets.retention.minutes.
const headStartDivisor = 100

// tombstoneDivisor makes unread tombstones warn once at most delete.retention.ms/tombstoneDivisor is left until
// compaction may remove them.
const tombstoneDivisor = 5

// A message is a label value, so each new text is a new Prometheus series. A number in a message therefore stays until
// the measured value differs from it by more than one of these fractions.
const (
	rateTolerance   = 0.2 // rateTolerance applies to the rates at which records are read and written.
	countTolerance  = 0.2 // countTolerance applies to the records that a start would skip.
	periodTolerance = 0.3 // periodTolerance applies to the time to catch up, and to that between a group's departures.
)

// A message says that a group falls behind or catches up only if the lower of its consumption rate and the produce rate
// is below behindShare times the higher. The value is less than 1 to allow for measurement errors in both rates.
const behindShare = 0.9

// comparableLag decides which other partitions an alert's message names as lagging. Their lag must be at least this
// fraction of the lag on the partition that the alert is about, with both lags measured as shares of the retention.
const comparableLag = 0.5
