package readers

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/retention"
)

// silentPolls is the number of polls after which a group without members that has been inactive counts as stopped.
const silentPolls = 3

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
	// MaxSavedAge is how long the checkpoint of a partition, pair or group is kept if no poll finds it again. It is the
	// default of offsets.retention.minutes.
	MaxSavedAge = model.Millis(7 * retention.Day)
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

// lastCommitLag is how old the records may be that a consumer which keeps up has not committed when it stops. It is the default
// of max.poll.interval.ms.
const lastCommitLag = model.Millis(5 * 60_000)

// A group that never joins does not read a partition that has got records for passedOverFor, or for a whole retention, while it
// committed only elsewhere. No consumer that reads its partitions in turns leaves one for a day.
const passedOverFor = model.Millis(24 * 3_600_000)

// quietAfter is for how long a topic must get no record to count as quiet: an hour.
const quietAfter = model.Millis(3_600_000)
