package predictor

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/retention"
)

// These constants decide which reads the collector may defer, and which pairs are sampled between polls.
const (
	// nearPolls is how many polls ahead a deletion counts as near. Such a deletion could precede the next deferred read.
	nearPolls = 3
	// settingsPolls is the number of polls within which a changed topic config is noticed where no group lags.
	settingsPolls = 2
	// minDeferPolls is the longest retention check interval, in polls, at which deferring reads saves nothing.
	minDeferPolls = 2
	// maxProbes is the number of partitions per broker whose log start offset is read at every poll, to learn when the
	// broker runs its retention checks.
	maxProbes = 8
	// sizeReads is the least number of times that a log's size is read in the time left until its first loss. The bytes
	// that arrive between two reads then move a forecast by 0.5 %.
	sizeReads = 200
	// silentPolls is the number of polls without a response after which a follower's last log start offset is ignored.
	// It is also how long a group without members may go without a commit before a new group can replace it.
	silentPolls = 3

	// maxSampledPairs limits the pairs whose offsets are read between polls, and with them the size of the requests.
	maxSampledPairs = 1000
	// maxSampledGroups limits the groups whose offsets are read between polls. Brokers before Kafka 3.0 need one
	// OffsetFetch request per group.
	maxSampledGroups = 100
	// minSampledUsed is the share of retention that a lag must take up before a near deletion gets its pair sampled.
	// With a very short retention, a deletion is always near, even for healthy groups.
	minSampledUsed = 0.5
)

// backgroundPolls is the number of polls whose deferred timestamp lookups are sent together, which saves requests.
const backgroundPolls = 10

// The offsets of an external source that cannot be read become stale, like any other reading, once both of these
// periods have passed since the last read.
const (
	unreadablePolls = 3
	minUnreadable   = model.Millis(10_000)
)

// These constants limit how much state is kept, and for how long.
const (
	// maxSavedAge is how long the checkpoint of a partition, pair or group is kept if no poll finds it again. It is the
	// default of offsets.retention.minutes.
	maxSavedAge = model.Millis(7 * retention.Day)
	// maxLossRecordAge is how long a loss record is kept after its last update. It leaves time for a backfill.
	maxLossRecordAge = model.Millis(30 * retention.Day)
	// remainderDeletedFor is how long a pair with StatusRemainder reports that unread offsets were deleted. It is long
	// enough for a warning to fire.
	remainderDeletedFor = model.Millis(3_600_000)
	// expiryHorizon is how near the expiry of a committed offset must be for the pair to store it. Leaving out later
	// expiries saves memory on most pairs.
	expiryHorizon = model.Millis(retention.Day)
	// maxRecent is the number of scored forecasts that Audit.Recent covers.
	maxRecent = 1000

	// deletedTopicAge is how long the pairs of a deleted topic are kept in case the topic is re-created. A loss through
	// re-creation is reported for the same time.
	deletedTopicAge = model.Millis(retention.Day)
	// maxDeletedPairs limits the number of pairs of deleted topics that are kept.
	maxDeletedPairs = 1000
	// deletedTopicPolls is the number of polls after a topic's deletion during which its pairs are kept even beyond
	// maxDeletedPairs. Most re-creations happen in that time.
	deletedTopicPolls = 10
	// removedEarlierPolls separates the offsets that were deleted with their topic from those removed before. An offset
	// that disappeared more than this many polls before its topic was removed separately. The margin is needed because
	// the collector may take four polls longer to accept the deletion of a topic.
	removedEarlierPolls = 6
)

// These constants describe healthy consumers.
const (
	// commitLagAge is the age that unread records may reach between two commits of a healthy consumer. It is the
	// default of max.poll.interval.ms.
	commitLagAge = model.Millis(5 * 60_000)
	// commitLagRatio is the share of retention that the lag of a healthy consumer may take up between two commits. It
	// is stricter than commitLagAge where retention is short.
	commitLagRatio = 0.1
	// fallsBehindRatio is the share of the produce rate below which a consumer counts as falling behind. It leaves room
	// for noise in a rate that is measured from a few commits.
	fallsBehindRatio = 0.9
	// minTombstonePolls is the shortest delete.retention.ms, in polls, that forecasts use. It takes that many polls to
	// show that a group keeps up.
	minTombstonePolls = 5
	// currentRatePolls is the window, in polls, over which the present produce rate is measured. It is short, but spans
	// more than one batch.
	currentRatePolls = 4
)

// maxTurnUnits is the longest time for which a group is assumed to read one partition before it moves to the next. The
// unit is consumer.WaitUnit, which makes it 15 minutes by default.
const maxTurnUnits = 30
