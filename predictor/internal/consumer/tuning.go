package consumer

import "kafka-retention-exporter/model"

// These limits bound what is kept of one group on one partition. In memory that state must fit in 1000 bytes, and its
// checkpoint needs only enough to estimate the consumption rate after a restart.
const (
	maxPoints      = 32 // The offset history holds this many committed offsets.
	recentPoints   = 12 // This many of the newest committed offsets are never dropped to make room.
	savedPoints    = 5  // A checkpoint holds this many committed offsets besides the last.
	maxIntervals   = 16 // This many commit intervals are kept.
	savedIntervals = 8  // A checkpoint holds this many commit intervals.
	maxRuns        = 6  // This many batch runs are kept.
	maxCycles      = 7  // This many ends of a consumer's pauses are kept.
)

// These constants define WaitUnit, of which the timeouts for a consumer's pauses and stalls are multiples. If polls are
// more frequent than defaultWaitUnit, WaitUnit is a record's lifetime divided by waitUnitDivisor, clamped between the
// poll interval and defaultWaitUnit. So with a retention of 6 hours or more, faster polls do not shorten WaitUnit.
const (
	defaultWaitUnit = model.Millis(30_000)
	waitUnitDivisor = 720
)

// These constants set the timeouts for a consumer's pauses and stalls. Each commit is seen up to a poll late, so the
// timeouts include multiples of the poll interval, or of WaitUnit, which is at least as long.
const (
	// stallQuantile is the quantile of a consumer's commit intervals on which its stall timeout is based. It is high
	// enough to cover nearly all intervals, but leaves out the long interval of an earlier stall.
	stallQuantile = 0.85
	// runQuantile is the quantile of a consumer's commit intervals that is taken as the interval within a batch run. It
	// is low, because with short runs half of the intervals are the pauses between them.
	runQuantile = 1. / 3
	// seedRunQuantile is the quantile of the intervals between commits in __consumer_offsets that is taken as the
	// interval within a batch run. It is below runQuantile, because more of those intervals are pauses between runs.
	seedRunQuantile = 0.2

	minStallPolls = 4 // A stall timeout that is derived from the retention lasts at least this many polls.
	// A stall timeout of up to this many times WaitUnit (usually the poll interval) is short, and is not capped at half
	// of a record's lifetime.
	shortStallPolls = 8
	latePolls       = 3 // A batch run or a stop-start cycle may seem late by this many polls.
	pauseIntervals  = 3 // This many commit intervals without a commit make a pause.
)

// These constants set the stall timeout while no commit interval is known. Each divisor divides a record's lifetime. A
// stall near a loss pages, so it needs more evidence.
const (
	// A loss is near if less than 1/4 of a record's lifetime is left until it.
	nearLossDivisor = 4
	// Far from a loss, the stall timeout is 1/288 of a record's lifetime: 5 minutes per day.
	farStallDivisor = 288
	// Near a loss, the stall timeout is up to 1/32 of a record's lifetime: 45 minutes per day.
	nearStallDivisor = 32
	// maxNearStall caps the stall timeout near a loss. 80 minutes are enough for a consumer that commits hourly.
	maxNearStall = model.Millis(80 * 60_000)
)

// commitTimeout returns how long a consumer with the given commit interval may go without a commit. The margin is 50%
// for an interval of more than six polls, because long intervals vary more, and otherwise 30%. A few poll intervals are
// added, because polls see each commit late.
func commitTimeout(interval, poll model.Millis) model.Millis {
	if interval > 6*poll {
		return interval*3/2 + 2*poll
	}
	return max(interval*13/10+poll*3/2, poll*7/2)
}

// runGap returns the length of a pause that separates two batch runs of a consumer with the given commit interval.
func runGap(interval, poll model.Millis) model.Millis { return max(8*poll, pauseIntervals*interval) }

// rewindSettling returns for how long after a rewind the new rate of a consumer is not trusted.
func rewindSettling(interval, poll model.Millis) model.Millis { return max(4*poll, 2*interval) }

// cycleTimeout returns how long a stop-start cycle or its pause may last, given the longest so far.
func cycleTimeout(longest, poll model.Millis) model.Millis { return longest*3/2 + latePolls*poll }

// These constants keep an outage of the cluster out of the consumption rate.
const (
	// A poll was missed if two readings are more than missedPollFactor poll intervals apart.
	missedPollFactor = 1.5
	// An outage can slow two rises of the committed offset: the rise that spans the outage, and the next one, during
	// which the consumer reconnects.
	outageAdvances = 2
	// After a longer downtime of the exporter, the earlier consumption rate is too old to carry on.
	longestDowntimeAtOldRate model.Millis = 60 * 60 * 1000
	// A rise of the committed offset is slow if it is less than slowShare of what the previous rate predicts.
	slowShare = 0.95
)

// These constants decide whether a consumer with a lag keeps up.
const (
	keepUpIntervals    = 2   // A healthy consumer may lag by what is written in this many commit intervals.
	keepUpSlackDivisor = 4   // A consumer that keeps up already may lag by 1/4 more, so that its state does not flap.
	sawtoothPolls      = 1.5 // If commits are more polls apart than this, polls see the lag rise between them.
)

// recentRateUnits is the period over which RecentRate averages, in multiples of WaitUnit. That is 10 minutes at the
// default poll interval.
const recentRateUnits = 20

// reachedEndCommits is how many commits in a row must reach the log end to show that a consumer reads up to there.
const reachedEndCommits = 2

// These constants control how a line is fitted to the committed offsets.
const (
	minFitPoints    = 3 // Three points are the fewest that give a slope and its error.
	minFitIntervals = 3 // A fit spans at least this many commit intervals, if the history does.
	// From this many points on, a series also counts as one steady rate if it strays from the fitted line by more than
	// errors in the timing of commits explain, as long as its rate varies no more than usual.
	longFitPoints = 8
	// A line that is fitted to many points is shifted to run through the mean of this many newest points, because the
	// consumer goes on from where it is now.
	anchorPoints = 4

	stepPolls = 3.5 // If commits are more polls apart than this, the committed offset is modelled as steps.
	// The time at which a committed offset was seen may be off by this share of the commit interval.
	commitJitter = 0.65
	// The time at which a committed offset was seen may also be off by this share of the poll interval.
	pollJitter   = 0.6
	changeSigmas = 2.5 // A rate has changed if it differs by more than this many standard deviations.

	// The relative error of a fitted rate is at least minSlopeError commit intervals divided by the fitted span. The
	// value is the standard deviation of a timing error that is uniform over one interval.
	minSlopeError = 0.3
)

// fitLengths are the numbers of newest points to which a line is fitted in turn. They grow geometrically to bound the
// cost.
var fitLengths = [...]int{4, 6, 8, 11, 15, 20, 26, maxPoints}

// These constants control how the variance of the consumption rate is measured.
const (
	// The rate's variance is measured over this many window lengths: 4 minutes to 17 hours at the default poll
	// interval.
	windows             = 5
	shortestWindowPolls = 8   // The shortest window lasts this many polls, and each next one four times as long.
	defaultDeviation    = 0.1 // The rate's standard deviation is this share of the rate until it is measured.
	// The variance for a window length, other than the shortest, is used once it has this many samples.
	minWindowSamples = 4
	maxWindowSamples = 15 // The moving average of the rate's variance covers about this many samples.
	// One sample counts as at most 9 times the variance so far (three standard deviations). A larger one is a change of
	// the rate, not noise.
	maxVarianceJump = 9
)

// These constants decide whether runs follow a batch schedule. A gap is the time between the starts of two runs.
const (
	minRuns = 3 // A schedule needs three runs, which give two gaps to compare.
	// The gap between two batch runs is regular if it differs from the median gap by at most 1/4.
	periodSlackDivisor = 4
	regularThirds      = 2 // At least two thirds of the gaps between batch runs must be close to the period.
	// A gap between batch runs may span up to three periods, if runs were skipped. A longer gap does not count as
	// regular, because it is always close to some multiple of the period.
	maxPeriodsInGap = 3
	shortRunDivisor = 8  // Two runs suffice for a tentative schedule if each lasts at most an eighth of the period.
	overduePercent  = 15 // A run may be late by this percentage of the period.
)

// These constants decide whether a consumer falls behind in stop-start cycles.
const (
	// Four resumptions after a pause enclose three whole stop-start cycles, the fewest from which a trend is derived.
	minResumptions = 4
	// Cycles shorter than a record's lifetime divided by minCycleDivisor are merged, so that the few that are kept span
	// enough time to show a trend.
	minCycleDivisor = 48
	// A consumer falls behind if its time lag (the age of its first unread record) grew by more than the elapsed time
	// divided by lagGrowthDivisor, plus lagErrorPolls poll intervals. Those allow for a measuring error of one poll in
	// both the first and the last time lag.
	lagGrowthDivisor = 50
	lagErrorPolls    = 2
)
