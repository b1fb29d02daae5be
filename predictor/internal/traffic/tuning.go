package traffic

import "kafka-retention-exporter/model"

// The floor (earliest possible deletion time) under retention.bytes makes these assumptions about producers. The help
// text of its metric and the manual name them, and must change with them.
const (
	// Producers may reach peakFactor times the most bytes that have arrived in one poll interval.
	peakFactor = 1.5
	// Producers may be sparseFactor times faster again while so few timestamps are known that day and night look alike.
	sparseFactor = 2.0
	// Record timestamps give a rate only over periods of at least history.Lookback divided by indexDivisor.
	indexDivisor = 24

	// A window may bring windowFactor times the bytes of the busiest earlier window of its length. The factor is lower
	// than peakFactor, because bursts average out over a window.
	windowFactor = 1.2
	// The peaks per window bound the traffic for at most maxWindow, which is too short for a daily or weekly pattern to
	// change the rate.
	maxWindow = model.Millis(900_000)
	// A window's peak counts only if the window fits minWindowCount times into the known history.
	minWindowCount = 4
	// The peaks per window count only after minWindowPolls polls. The log's timestamps have been read by then.
	minWindowPolls = 60
)

// windowPolls are the lengths, in poll intervals, of the windows whose peak bytes are recorded.
var windowPolls = [...]model.Millis{1, 2, 3, 4, 6, 8, 12, 16, 24, 32, 48, 64, 96, 128}

// These constants set the length and the resolution of the history of appended bytes.
const (
	// The history has at most maxSteps steps. At baseStep that is nearly two days, which is enough to replay one day.
	maxSteps = 88
	// baseStep is the longest step that a history starts with. A step that is longer than baseStep is not doubled again.
	baseStep = model.Millis(1_800_000)
	// A new history divides history.Lookback into at least minSteps steps, so that a short retention is resolved too. A
	// step is never shorter than the poll interval.
	minSteps = 16
	// The history should cover minTurnovers times retention.bytes before its oldest steps are dropped.
	minTurnovers = 4
	// For the first warmupPolls polls, timestamp lookups still refine the history from before the first poll.
	warmupPolls = 12
)

// These constants shape the forecasts from the history of appended bytes.
const (
	// Yesterday's traffic is scaled by how the last levelWindow compares with the same window yesterday. minLevel and
	// maxLevel bound that factor, so that one unusual window does not scale the whole day.
	levelWindow        = model.Millis(7_200_000)
	minLevel, maxLevel = 0.7, 1.4
	// A day's bytes divided by levelPriorDivisor are added to today's and to yesterday's window before they are compared,
	// so that two idle windows give a factor of 1.
	levelPriorDivisor = 1000

	// Traffic becomes bursty when its drops from step to step add up to more than burstyAbove of all bytes, and stays so
	// until they fall to burstyUntil. The two values prevent flapping.
	burstyAbove, burstyUntil = 0.1, 0.07
	// Bursts count as daily if yesterday's traffic predicts them dailyGain times better than the mean rate does.
	dailyGain = 3
)

// The errors of the traffic forecast are measured by trials: forecasts made at past instants of the history.
const (
	// trials is the number of past instants at which a forecast is tried. It bounds the cost.
	trials = 32
	// The error of a forecast is unknown unless minTrials trials have an outcome.
	minTrials = 4
	// Each tail outside a 90 % interval holds the number of trials divided by tailDivisor.
	tailDivisor = 20
	// mirrorShare of the error on one side is assumed on the other side too, because all trials may lie in a part of the
	// day in which the traffic only rises or only falls.
	mirrorShare = 0.5
	// An amount of bytes that the history is too short to try gets untriedFactor times the error of the largest amount
	// that was tried.
	untriedFactor = 2
	// Replaying yesterday's traffic can be tested once the history beyond its first day covers minReplayCover times the
	// forecast time.
	minReplayCover = 1.25
	// Until replaying yesterday's traffic can be tested, its error is assumed to be untestedDaily times the error of the
	// forecast from recent traffic.
	untestedDaily = 0.7
)

// trialShares are the amounts of bytes for which forecast errors are measured, as shares of retention.bytes.
var trialShares = [...]float64{1. / 24, 1. / 8, 1. / 4, 1. / 2, 1}

// These constants control how the present byte rate is measured.
const (
	// A new rate must last for minIntervals poll intervals before it is measured. Only the end of a surge shows sooner.
	minIntervals = 3
	// A rate counts as new only if it differs from the previous rate by more than the share minChange.
	minChange = 0.1
	// A new rate must also differ by changeSigmas standard deviations of the noise. The number is high because many
	// places are tested for a change, and because the estimate of the noise leaves out the largest differences.
	changeSigmas = 6
	// The noise is estimated from the last noiseReadings size reads. Older reads are thinned out.
	noiseReadings = 24
	// One burst causes up to burstEdges large differences between adjacent poll intervals, because it begins and ends
	// inside an interval. The estimate of the noise leaves out that many.
	burstEdges = 4
	// The present rate is measured again after remeasurePolls polls, even if it seems unchanged.
	remeasurePolls = 16
	// maxReadings is the number of readings that fit into measurePresent's buffer on the stack. More readings need an
	// allocation.
	maxReadings = 64

	// A surge counts as unbroken while its rate is below the present rate by less than maxFall of the way to the usual
	// rate. A deeper dip does not break it either, if the missing bytes are at most maxDip of the surge's bytes since.
	maxFall, maxDip = 1. / 3, 0.1
)

// These constants decide when the present rate overrides the forecast from the history.
const (
	// The present rate counts as faster if it is more than fasterFactor times the rate that the history predicts.
	fasterFactor = 1.05
	// A rate of more than surgeFactor times the usual rate is a surge. A daily peak is rarely that high.
	surgeFactor = 2

	// A faster rate is expected to go on for one of these factors times as long as it has lasted. With a factor of at
	// least 0.5, a page comes while a third of the time to the loss is still left. With at most 2.3, a burst that uses
	// 30 % of a group's room under retention.bytes does not page.
	riseLookahead          = 0.6 // This applies to a smaller rise, which is often a daily peak that is about to pass.
	surgeLookahead         = 1.0 // This applies to an ordinary surge.
	unprecedentedLookahead = 2.0 // This applies to a surge far above all earlier traffic, where nothing suggests an end.
)
