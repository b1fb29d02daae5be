package traffic

import "kafka-retention-exporter/model"

// Assumptions of the floor under retention.bytes. The metric's help and the manual name them.
const (
	peakFactor   = 1.5 // times the peak bytes per poll that producers may reach
	sparseFactor = 2.0 // times more while so few timestamps are known that day and night look alike
	indexDivisor = 24  // timestamps resolve rates only over the lookback divided by this

	windowFactor   = 1.2                   // times the peak bytes per window; lower than peakFactor because bursts average out
	maxWindow      = model.Millis(900_000) // too short for daily or weekly patterns to change the rate
	minWindowCount = 4                     // times that a window must fit into the known history for its peak to count
	minWindowPolls = 60                    // polls before window peaks count; the log's timestamps are read by then
)

// windowPolls are the window lengths, in polls.
var windowPolls = [...]model.Millis{1, 2, 3, 4, 6, 8, 12, 16, 24, 32, 48, 64, 96, 128}

// Resolution of the byte history.
const (
	maxSteps     = 88                      // at baseStep, nearly two days: enough to replay one
	baseStep     = model.Millis(1_800_000) // doubled at most once
	minSteps     = 16                      // per lookback, so that short retentions are resolved too
	minTurnovers = 4                       // times retention.bytes that the history should cover before old steps are dropped
	warmupPolls  = 12                      // polls in which lookups still refine the time before the first poll
)

// Forecasts from the byte history.
const (
	// Yesterday's traffic is scaled by how the last levelWindow compares with yesterday's. The bounds keep one
	// unusual window from scaling the whole day.
	levelWindow        = model.Millis(7_200_000)
	minLevel, maxLevel = 0.7, 1.4
	levelPriorDivisor  = 1000 // a day's bytes over this are added to both windows, so that idle ones give level 1

	burstyAbove, burstyUntil = 0.1, 0.07 // drops between steps as a share of all bytes; two values prevent flapping
	dailyGain                = 3         // times better than the mean that yesterday must predict for bursts to be daily
)

// Errors of those forecasts, found by replaying them on the history.
const (
	trials         = 32   // past instants tried, which bounds the cost
	minTrials      = 4    // with an outcome, or the error is unknown
	tailDivisor    = 20   // each tail of a 90 % interval holds this part of the trials
	mirrorShare    = 0.5  // of an error that is assumed on the other side too: all trials may lie on one slope of a day
	untriedFactor  = 2    // times the error of the largest tried amount, for larger ones
	minReplayCover = 1.25 // forecast horizons that the history must cover beyond its first day to test daily replay
	untestedDaily  = 0.7  // share of the plain forecast's error that daily replay is given until then
)

// trialShares are the amounts tried, as shares of retention.bytes.
var trialShares = [...]float64{1. / 24, 1. / 8, 1. / 4, 1. / 2, 1}

// Measuring the present rate.
const (
	minIntervals   = 3   // poll intervals over which a higher rate is measured at least
	minChange      = 0.1 // share of the rate by which it must differ to be a new one
	changeSigmas   = 6   // deviations of the noise by which it must differ: many places are tried, and the noise is trimmed
	noiseReadings  = 24  // recent readings that show the noise; older ones are thinned out
	burstEdges     = 4   // differences between intervals that one burst causes, since it begins and ends within intervals
	remeasurePolls = 16  // polls after which a rate is measured again although it seems unchanged
	maxReadings    = 64  // readings for which there is room without an allocation

	// A surge goes on while its rate has fallen by less than this share of the way to the usual rate, or has fallen
	// further only for so long that it is short of maxDip of its bytes.
	maxFall, maxDip = 1. / 3, 0.1
)

// When the present rate counts.
const (
	fasterFactor = 1.05 // times what the history predicts from which the rate is faster
	surgeFactor  = 2    // times the usual rate from which it is a surge; a daily peak is rarely that high

	// A faster rate counts for this many times as far ahead as it has lasted. From 0.5 on, a page comes in the last
	// third before a loss. Up to 2.3, a burst that takes 30 % of a group's room does not page.
	riseReach          = 0.6 // less than a surge, which is often a daily peak that is about to pass
	surgeReach         = 1.0
	unprecedentedReach = 2.0 // a surge far above all earlier traffic, so that nothing suggests an end
)
