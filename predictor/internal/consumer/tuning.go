package consumer

import "kafka-retention-exporter/model"

// Entries kept per pair. A pair must fit in 1000 bytes, and its checkpoint needs only enough for a first trend.
const (
	maxPoints, recentPoints, savedPoints = 32, 12, 5 // committed offsets; the recent ones are never thinned out
	maxIntervals, savedIntervals         = 16, 8
	maxRuns                              = 6
	maxCycles                            = 7
)

// WaitUnit is the default poll interval for a retention of 6 hours or more.
const (
	defaultWaitUnit = model.Millis(30_000)
	waitUnitDivisor = 720
)

// Timeouts. interval is a commit interval; the multiples of poll allow for seeing each commit up to a poll late.
const (
	stallQuantile   = 0.85   // of the commit intervals: nearly all, but no earlier stall
	runQuantile     = 1. / 3 // with short runs, half of the intervals are pauses
	seedRunQuantile = 0.2    // in commits from the offsets topic, even more are
	minStallPolls   = 4      // for timeouts derived from the retention
	shortStallPolls = 8      // a timeout up to this is below half of any retention in use
	latePolls       = 3      // by which a run or cycle may seem late
	pauseIntervals  = 3      // commit intervals without a commit that make a pause

	// Before any commit interval is known, as divisors of a record's lifetime. A stall near the deadline pages, so
	// it needs more evidence.
	coldStallDivisor = 288                       // five minutes of a day
	nearLossDivisor  = 4                         // less time left than this is near
	nearStallDivisor = 32                        // 45 minutes of a day
	maxNearStall     = model.Millis(80 * 60_000) // covers hourly commits
)

// commitTimeout is how long a consumer may go without a commit. Long intervals vary more.
func commitTimeout(interval, poll model.Millis) model.Millis {
	if interval > 6*poll {
		return interval*3/2 + 2*poll
	}
	return max(interval*13/10+poll*3/2, poll*7/2)
}

// runGap is the pause that separates two batch runs.
func runGap(interval, poll model.Millis) model.Millis { return max(8*poll, pauseIntervals*interval) }

// rewindSettling is how long after a rewind the new rate is not trusted.
func rewindSettling(interval, poll model.Millis) model.Millis { return max(4*poll, 2*interval) }

// cycleTimeout is how long a stop-start cycle or its pause may last, given the longest so far.
func cycleTimeout(longest, poll model.Millis) model.Millis { return longest*3/2 + latePolls*poll }

// Outages.
const (
	missedPollFactor = 1.5  // poll intervals between two readings from which one is missing
	outageAdvances   = 2    // the one across the outage, and the one in which the consumer reconnects
	slowShare        = 0.95 // of the advance that the previous rate predicts
)

// Keeping up.
const (
	keepUpIntervals    = 2   // commit intervals of traffic that a healthy consumer may lag
	keepUpSlackDivisor = 4   // that lag over this is added once it keeps up, against flapping
	sawtoothPolls      = 1.5 // commit interval from which polls see the lag rise between commits
)

// recentRateUnits is the period of RecentRate: 10 minutes by default.
const recentRateUnits = 20

// reachedEndCommits is how many commits in a row show that a consumer reads up to the log end.
const reachedEndCommits = 2

// Trend fitting.
const (
	minFitPoints, minFitIntervals = 3, 3      // the least that gives a slope and its error
	longFitPoints                 = 8         // from which a fit may scatter more than commit timing explains
	anchorPoints                  = 4         // newest points that a long fit is shifted to, since past variations persist
	stepPolls                     = 3.5       // commit interval from which the offset is modelled as steps
	commitJitter, pollJitter      = 0.65, 0.6 // timing error of a point, in commit and poll intervals
	minSlopeError                 = 0.3       // commit intervals per fitted span: the deviation of a uniform timing error
	changeSigmas                  = 2.5       // standard deviations that make a rate change
)

// fitLengths are the numbers of points tried. They grow geometrically to bound the cost.
var fitLengths = [...]int{4, 6, 8, 11, 15, 20, 26, maxPoints}

// Rate variance.
const (
	windows, shortestWindowPolls       = 5, 8  // each four times the last: 4 minutes to 17 hours at the default poll
	defaultDeviation                   = 0.1   // share of the rate, until measured
	minWindowSamples, maxWindowSamples = 4, 15 // before a longer window is used, and in the moving average
	maxVarianceJump                    = 9     // three standard deviations; more is a rate change, not noise
)

// Batch schedules and stop-start cycles.
const (
	minRuns            = 3  // two periods to compare
	periodSlackDivisor = 4  // a gap within the period over this is regular
	regularThirds      = 2  // thirds of the gaps that must be regular
	maxSkipped         = 3  // periods in one gap; any longer stall is close to some multiple
	shortRunDivisor    = 8  // two runs suffice if each is shorter than the period over this
	overduePercent     = 15 // of the period by which a run may be late

	minResumptions  = 4  // three whole cycles
	minCycleDivisor = 48 // cycles shorter than a record's lifetime over this are merged, to show a trend
	// A consumer falls behind if its time lag grew by the elapsed time over this, plus a poll for each end.
	lagGrowthDivisor, lagErrorPolls = 50, 2
)
