package predictor

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/retention"
)

// These constants decide which reads the collector may defer, and which pairs are sampled between polls.
const (
	// nearPolls is how many polls ahead a deletion counts as near. A near deletion makes the exporter read the offsets
	// that it affects more often.
	nearPolls = 3
	// settingsPolls is the number of polls within which a topic config change must be noticed, even if no group lags.
	settingsPolls = 2
	// minDeferPolls is a threshold on the broker's retention check interval, in polls. Reads of log start offsets and
	// sizes are deferred only if the interval is longer, because deferring saves nothing otherwise.
	minDeferPolls = 2
	// maxProbes is the number of partitions per broker whose log start offset is read at every poll, to learn when the
	// broker runs its retention checks.
	maxProbes = 8
	// sizeReads is the minimum number of times that a log's size is read in the time left until a group could lose
	// records. The bytes that arrive between two reads then shift the forecast by about 1/200 of that time.
	sizeReads = 200
	// silentPolls is a timeout, in polls, with two uses. A follower whose broker has not responded for this long has its
	// log start offset ignored. A group without members that has been inactive for this long counts as stopped.
	silentPolls = 3

	// maxSampledPairs limits how many committed offsets are read between polls, which keeps those requests small.
	maxSampledPairs = 1000
	// maxSampledGroups limits the groups whose offsets are read between polls. Brokers before Kafka 3.0 need one
	// OffsetFetch request per group.
	maxSampledGroups = 100
	// minSampledUsed is the share of retention that a group's lag must take up for its offset to be read between polls
	// when a deletion is near. Without it, a very short retention would make every healthy group qualify.
	minSampledUsed = 0.5
)

// backgroundPolls is how many polls' worth of low-priority timestamp lookups are sent together, which saves requests.
const backgroundPolls = 10

// maxSearchPolls is the number of polls after which the expiry of a stopped group's offsets is estimated from the records
// that were found so far, although lookups on some of its partitions have not finished.
const maxSearchPolls = 20

// If offsets that are stored outside Kafka cannot be read, the last ones read count as stale once both of these periods
// have passed.
const (
	unreadablePolls = 3
	minUnreadable   = model.Millis(10_000)
)

// These constants limit how much state is kept, and for how long.
const (
	// maxSavedAge is how long the checkpoint of a partition, pair or group is kept if no poll finds it again. It is the
	// default of offsets.retention.minutes.
	maxSavedAge = model.Millis(7 * retention.Day)
	// remainderDeletedFor is how long it is reported that retention deleted the last few unread offsets of an idle log,
	// which were probably transaction markers (StatusRemainder). It is long enough for a warning to fire.
	remainderDeletedFor = model.Millis(3_600_000)
	// expiryHorizon limits which expiry times of committed offsets are remembered between polls: only those at most this
	// far ahead. Leaving out the later ones saves memory for most offsets.
	expiryHorizon = model.Millis(retention.Day)

	// deletedTopicAge is how long the groups' state on a deleted topic is kept in case the topic is re-created. A loss
	// through re-creation is reported for equally long.
	deletedTopicAge = model.Millis(retention.Day)
	// maxDeletedPairs limits the number of group-partition states that are kept for deleted topics.
	maxDeletedPairs = 1000
	// deletedTopicPolls is the number of polls after a topic's deletion during which the groups' state on it is kept even
	// if that exceeds maxDeletedPairs. Most re-creations happen in that time.
	deletedTopicPolls = 10
	// removedEarlierPolls is the most polls by which a committed offset may disappear before its topic and still count as
	// deleted with the topic. The margin is needed because the collector may notice a topic's deletion four polls later
	// than the missing offset.
	removedEarlierPolls = 6
)

// These constants describe healthy consumers.
const (
	// fallsBehindRatio is the share of the produce rate below which a consumer counts as falling behind. It leaves room
	// for noise in a rate that is measured from a few commits.
	fallsBehindRatio = 0.9
	// minTombstonePolls is a lower limit, in polls, on the delete.retention.ms that forecasts assume. It takes that many
	// polls to see that a group keeps up, so a shorter value would make a healthy group look at risk.
	minTombstonePolls = 5
	// currentRatePolls is the window, in polls, over which the present produce rate is measured. It is short, but long
	// enough that a single producer batch does not decide the rate.
	currentRatePolls = 4
)

// writeRatePolls is how many poll intervals Outlook.WriteRate covers at most: five minutes by default, as is usual for a graph.
const writeRatePolls = 10

// partitionsAtOnce is how many adjacent partitions a report forecasts together. Their schedules fit into the CPU's cache.
const partitionsAtOnce = 16
