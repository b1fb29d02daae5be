package reset

import "kafka-retention-exporter/model"

const (
	// maxSteps is the number of recent advances of the committed offset from which the consumption rate is estimated.
	maxSteps = 8
	// A rise of the committed offset that is faster than outlierFactor times the group's median rate counts as a seek,
	// and is left out of the consumption rate.
	outlierFactor = 4
	// A rise of the committed offset that is slower than the group's median rate / pauseFactor includes a pause, as
	// during a failover, and is left out of the consumption rate.
	pauseFactor = 2
	// A rise of the committed offset suggests an offset reset if it is more than a factor times what the group can have
	// consumed. The factor is observedJumpFactor if the old offset was seen below the log start, and otherwise the
	// larger inferredJumpFactor.
	observedJumpFactor = 1.2
	inferredJumpFactor = 1.5
	// A commit counts as being at the log end if it is short of the end by at most 1/nearEndDivisor of the backlog. The
	// margin is needed because the log end may have been read after the reset, and because read_committed consumers are
	// reset to the last stable offset.
	nearEndDivisor = 20
	// MaxCommitInterval is the longest time between the commits of a consumer that reads all the time, as opposed to a
	// batch job. It is the default of max.poll.interval.ms.
	MaxCommitInterval = model.Millis(300_000)
	// A consumer that restarts may be far faster than before. If it may have run for longer than promptCommit before
	// its first commit, it may have read up to maxReadPerMs offsets in each millisecond of that time. promptCommit is
	// twice the default of auto.commit.interval.ms.
	promptCommit = model.Millis(10_000)
	maxReadPerMs = 100
	// maxPollRecords is how many records any consumer is assumed to read at once: the default of max.poll.records.
	maxPollRecords = 500
	// A consumer that has joined its group but not committed yet may have joined up to one poll interval before it was
	// seen. The part of the poll interval that exceeds rarePoll is added to the time for which it may have consumed.
	rarePoll = model.Millis(30_000)
	// maxWait bounds how long a running group may commit below the log start before its loss is counted anyway. The
	// rules keep the page for the predicted loss firing for only 5 minutes after the exporter has stopped reporting the risk.
	maxWait = model.Millis(600_000)
)
