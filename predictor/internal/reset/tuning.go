package reset

import "kafka-retention-exporter/model"

const (
	// maxSteps is the number of recent advances of the committed offset from which the consumption rate is estimated.
	maxSteps = 8
	// An advance that is faster than outlierFactor times the median rate counts as a seek, and says nothing about
	// the rate.
	outlierFactor = 4
	// An advance that is slower than the median rate / pauseFactor includes a pause, as during a failover, and says
	// nothing about the rate.
	pauseFactor = 2
	// An advance is a jump if it is more than inferredJumpFactor times the largest advance that reading explains. The
	// lower observedJumpFactor applies once the committed offset was seen below the log start.
	observedJumpFactor = 1.2
	inferredJumpFactor = 1.5
	// A commit counts as being at the log end if it is short of the end by at most 1/nearEndDivisor of the backlog. The
	// margin is needed because the log end may have been read after the reset, and because read_committed consumers are
	// reset to the last stable offset.
	nearEndDivisor = 20
	// MaxCommitInterval is the longest time between the commits of a consumer that reads all the time, as opposed to a
	// batch job. It is the default of max.poll.interval.ms.
	MaxCommitInterval = model.Millis(300_000)
	// A consumer that restarts may be far faster than before. If it commits later than promptCommit, which is twice
	// the default of auto.commit.interval.ms, it may have read up to maxReadPerMs offsets in each millisecond.
	promptCommit = model.Millis(10_000)
	maxReadPerMs = 100
	// maxPollRecords is how many records any consumer is assumed to read at once: the default of max.poll.records.
	maxPollRecords = 500
	// If the poll interval is longer than rarePoll, a poll hardly ever sees a consumer that commits promptly between
	// its start and its first commit. A consumer that is seen in that state is assumed to have been reading for longer.
	rarePoll = model.Millis(30_000)
	// maxWait bounds how long a group may commit below the log start before the loss is counted anyway.
	// The full rules keep a page about a predicted loss firing for longer than this wait (keep_firing_for is 15
	// minutes). The compact rules do not: they hold a page for only 5 minutes after the exporter's verdict has ended.
	maxWait = model.Millis(600_000)
)
