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

	// checkDuration is the assumed milliseconds from the start of a retention check until its last deletion is visible.
	checkDuration = 500
	// Past deletions narrow the time of a broker's retention check to a window. Prediction intervals cover
	// checkWindowPercent percent of that window.
	checkWindowPercent = 95
	// If retention checks are exactly as frequent as polls, a deletion may come one check later. The check interval
	// divided by nextCheckDivisor is then added to the uncertainty of a check's time.
	nextCheckDivisor = 4
	// The estimate of a segment's last timestamp may be wrong by adjacentCheckPolls poll intervals, because both the
	// beginning and the end of the segment are known only to within one poll.
	adjacentCheckPolls = 2

	// Until forecast errors are measured, the error from not knowing when a segment rolls counts for at most the time
	// left divided by maxRollErrorDivisor.
	maxRollErrorDivisor = 4
	// Until forecast errors are measured, defaultLongWidth is the log ratio of actual to predicted time that is assumed
	// for a deletion by size more than half a record's lifetime ahead. A short byte history cannot test such a forecast.
	defaultLongWidth = 0.3

	// A batch job may be late by lateRunPercent percent of the time from its expected run to the earliest likely loss.
	// After that, the loss is forecast. The value is below 50, so that the operator gets most of that time to react.
	lateRunPercent = 40
)

// surgeMargin is the share of retention.bytes that a surge may bring sooner than its mean rate would, in one pulse or by
// chance. It decides the time left of a group that is nearly overtaken.
const surgeMargin = 0.02
