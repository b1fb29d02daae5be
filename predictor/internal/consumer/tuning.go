package consumer

import "kafka-retention-exporter/model"

// These limits bound what is kept of one group on one partition. That state must fit in 1000 bytes, and its checkpoint
// needs only enough for a first trend.
const (
	maxPoints      = 32 // The offset history holds this many committed offsets.
	recentPoints   = 12 // This many of the newest committed offsets are never dropped to make room.
	savedPoints    = 5  // A checkpoint holds this many committed offsets besides the last.
	maxIntervals   = 16 // This many commit intervals are kept.
	savedIntervals = 8  // A checkpoint holds this many commit intervals.
	maxRuns        = 6  // This many batch runs are kept.
	maxCycles      = 7  // This many resumptions of a consumer that keeps stopping are kept.
)

// With polls more frequent than defaultWaitUnit, WaitUnit is a record's lifetime divided by waitUnitDivisor, but
// between the poll interval and defaultWaitUnit. So a retention of 6 hours or more gets the waits of the default poll
// interval.
const (
	defaultWaitUnit = model.Millis(30_000)
	waitUnitDivisor = 720
)

// These constants set the timeouts for pauses and stalls. The timeouts include multiples of the poll interval, or of
// WaitUnit, because each commit is seen up to a poll late.
const (
	// stallQuantile picks the commit interval on which the stall timeout is based. It covers nearly all intervals, but
	// leaves out an earlier stall.
	stallQuantile = 0.85
	// runQuantile picks the commit interval within a batch run. It is low, because with short runs half of the
	// intervals are the pauses between them.
	runQuantile = 1. / 3
	// seedRunQuantile replaces runQuantile for commits from __consumer_offsets, where even more intervals are pauses.
	seedRunQuantile = 0.2

	minStallPolls   = 4 // A stall timeout that is derived from the retention lasts at least this many polls.
	shortStallPolls = 8 // A stall timeout of up to this many wait units is below half of any retention in use.
	latePolls       = 3 // A batch run or a stop-start cycle may seem late by this many polls.
	pauseIntervals  = 3 // This many commit intervals without a commit make a pause.
)

// These constants set the stall timeout while no commit interval is known. Each divisor divides a record's lifetime. A
// stall near a loss pages, so it needs more evidence.
const (
	nearLossDivisor  = 4                         // A loss is near if less than a quarter of the lifetime is left.
	farStallDivisor  = 288                       // Far from a loss, the timeout is 5 minutes per day of lifetime.
	nearStallDivisor = 32                        // Near a loss, the timeout is up to 45 minutes per day of lifetime.
	maxNearStall     = model.Millis(80 * 60_000) // Near a loss, 80 minutes are enough to cover hourly commits.
)

// commitTimeout returns how long a consumer with the given commit interval may go without a commit. A long interval
// gets a wider margin, because long intervals vary more.
func commitTimeout(interval, poll model.Millis) model.Millis {
	if interval > 6*poll {
		return interval*3/2 + 2*poll
	}
	return max(interval*13/10+poll*3/2, poll*7/2)
}

// runGap returns the pause that separates two batch runs of a consumer with the given commit interval.
func runGap(interval, poll model.Millis) model.Millis { return max(8*poll, pauseIntervals*interval) }

// rewindSettling returns for how long after a rewind the new rate of a consumer is not trusted.
func rewindSettling(interval, poll model.Millis) model.Millis { return max(4*poll, 2*interval) }

// cycleTimeout returns how long a stop-start cycle or its pause may last, given the longest so far.
func cycleTimeout(longest, poll model.Millis) model.Millis { return longest*3/2 + latePolls*poll }

// These constants keep an outage of the cluster out of the consumption rate.
const (
	// A poll was missed if two readings are more than missedPollFactor poll intervals apart.
	missedPollFactor = 1.5
	// An outage can slow two advances: the advance across it, and the advance in which the consumer reconnects.
	outageAdvances = 2
	// An advance is slow if it is less than slowShare of what the previous rate predicts.
	slowShare = 0.95
)

// These constants decide whether a consumer with a lag keeps up.
const (
	keepUpIntervals    = 2   // A healthy consumer may lag by what is written in this many commit intervals.
	keepUpSlackDivisor = 4   // A consumer that keeps up already may lag by a quarter more, against flapping.
	sawtoothPolls      = 1.5 // If commits are more polls apart than this, polls see the lag rise between them.
)

// recentRateUnits is the period of RecentRate in wait units, which makes 10 minutes by default.
const recentRateUnits = 20

// reachedEndCommits is how many commits in a row must reach the log end to show that a consumer reads up to there.
const reachedEndCommits = 2

// These constants control how a line is fitted to the committed offsets.
const (
	minFitPoints    = 3 // Three points are the fewest that give a slope and its error.
	minFitIntervals = 3 // A fit spans at least this many commit intervals, if the history does.
	longFitPoints   = 8 // A fit of this many points or more may scatter more than the timing of commits explains.
	anchorPoints    = 4 // A long fit is shifted onto this many of its newest points, because past variations persist.

	stepPolls    = 3.5  // If commits are more polls apart than this, the committed offset is modelled as steps.
	commitJitter = 0.65 // The time of a point may be wrong by this share of the commit interval.
	pollJitter   = 0.6  // The time of a point may also be wrong by this share of the poll interval.
	changeSigmas = 2.5  // A rate has changed if it differs by more than this many standard deviations.

	// The relative error of a fitted rate is at least minSlopeError commit intervals divided by the fitted span. The
	// value is the standard deviation of a timing error that is uniform over one interval.
	minSlopeError = 0.3
)

// fitLengths are the numbers of newest points to which a line is fitted in turn. They grow geometrically to bound the
// cost.
var fitLengths = [...]int{4, 6, 8, 11, 15, 20, 26, maxPoints}

// These constants control how the variance of the consumption rate is measured.
const (
	windows             = 5   // There are five window lengths: 4 minutes to 17 hours at the default poll interval.
	shortestWindowPolls = 8   // The shortest window lasts this many polls, and each next one four times as long.
	defaultDeviation    = 0.1 // The rate's standard deviation is this share of the rate until it is measured.
	minWindowSamples    = 4   // A window other than the shortest is used once it has this many samples.
	maxWindowSamples    = 15  // The moving average of a variance weighs about this many samples.
	maxVarianceJump     = 9   // A sample is capped at three standard deviations: more is a rate change, not noise.
)

// These constants decide whether runs follow a batch schedule. A gap is the time between the starts of two runs.
const (
	minRuns            = 3  // A schedule needs three runs, which give two gaps to compare.
	periodSlackDivisor = 4  // A gap is regular if it is within a quarter of the period.
	regularThirds      = 2  // At least two thirds of the gaps must be regular.
	maxPeriodsInGap    = 3  // A regular gap spans at most three periods: any longer stall is close to some multiple.
	shortRunDivisor    = 8  // Two runs suffice for a tentative schedule if each lasts at most an eighth of the period.
	overduePercent     = 15 // A run may be late by this percentage of the period.
)

// These constants decide whether a consumer falls behind in stop-start cycles.
const (
	minResumptions = 4 // Four resumptions make three whole cycles.
	// Cycles shorter than a record's lifetime divided by minCycleDivisor are merged, so that the few that are kept span
	// enough time to show a trend.
	minCycleDivisor = 48
	// A consumer falls behind if its time lag grew by more than the elapsed time divided by lagGrowthDivisor, plus
	// lagErrorPolls poll intervals: one for the error of the first time lag, and one for the last.
	lagGrowthDivisor = 50
	lagErrorPolls    = 2
)
