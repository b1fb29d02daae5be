package reset

import "kafka-retention-exporter/model"

const (
	// maxSteps is how many advances of the committed offset the consumption rate is taken from.
	maxSteps = 8
	// outlierFactor times the median rate marks an advance as a seek, which says nothing about the rate.
	outlierFactor = 4
	// The median rate over pauseFactor marks one that includes a pause, as during a failover.
	pauseFactor = 2
	// An advance is a jump if it exceeds the largest usual one by this factor. Less is needed once the
	// committed offset was seen below the log start.
	observedJumpFactor = 1.2
	inferredJumpFactor = 1.5
	// A commit within the log's length over this of its end counts as at the end. That may have been read after the
	// reset, and read_committed consumers go to the last stable offset.
	nearEndDivisor = 20
	// MaxCommitInterval separates consumers that read all the time from batch jobs. It is the default
	// of max.poll.interval.ms.
	MaxCommitInterval = model.Millis(300_000)
	// A consumer that restarts may be far faster than before. If it commits later than promptCommit, which is twice
	// the default of auto.commit.interval.ms, it may have read up to maxReadPerMs offsets in each millisecond.
	promptCommit = model.Millis(10_000)
	maxReadPerMs = 100
	// onePoll is how many records any consumer reads at once: the default of max.poll.records.
	onePoll = 500
	// Polls further apart than rarePoll hardly ever see a prompt consumer between its start and its first commit.
	rarePoll = model.Millis(30_000)
	// maxWait bounds how long a group may commit below the log start before the loss is counted anyway.
	// It is shorter than keep_firing_for of the alerts that predicted the loss.
	maxWait = model.Millis(600_000)
)
