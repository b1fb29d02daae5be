package losstime

const (
	// rateSigmas is the number of standard errors by which a consumption rate may be wrong.
	rateSigmas = 2
	// minRateError is the share of a consumption rate that is added to its error, because no consumer is perfectly
	// steady.
	minRateError = 0.01
	// maxMarginRows is about how many unread segments, or unread records if the segments are unknown, are sampled to see
	// how close a consumer comes to a deletion. It bounds the cost per group and partition.
	maxMarginRows = 24

	// checkDuration is the milliseconds until a retention check has reached its last log and a read shows the deletion.
	checkDuration = 500
	// Prediction intervals cover checkWindowPercent of the window in which a broker's retention check is known to run.
	checkWindowPercent = 95
	// If retention checks are exactly as frequent as polls, a deletion may come one check later. The check interval
	// divided by nextCheckDivisor is then added to the uncertainty of a check's time.
	nextCheckDivisor = 4
	// A segment's last timestamp may be wrong by adjacentCheckPolls poll intervals: one for each end of the segment.
	adjacentCheckPolls = 2

	// Until forecast errors are measured, the error from not knowing when a segment rolls counts for at most the time
	// left divided by maxRollErrorDivisor.
	maxRollErrorDivisor = 4
	// Until forecast errors are measured, defaultLongWidth is the log ratio of actual to predicted time that is assumed
	// for a deletion by size more than half a record's lifetime ahead. A short byte history cannot test such a forecast.
	defaultLongWidth = 0.3

	// When a batch job misses a run, lateRunPercent of the time from that run to the earliest loss may pass before the
	// loss is forecast. It is below half, so that the operator gets the larger part of that time.
	lateRunPercent = 40
)
