package forecast

import (
	"kafka-retention-exporter/model"
)

const (
	// remainderDeletedFor is how long it is reported that retention deleted the last few unread offsets of an idle log,
	// which were probably transaction markers (StatusRemainder). It is long enough for a warning to fire.
	remainderDeletedFor = model.Millis(3_600_000)
	// fallsBehindRatio is the share of the produce rate below which a consumer counts as falling behind. It leaves room
	// for noise in a rate that is measured from a few commits.
	fallsBehindRatio = 0.9
	// minTombstonePolls is a lower limit, in polls, on the delete.retention.ms that forecasts assume. It takes that many
	// polls to see that a group keeps up, so a shorter value would make a healthy group look at risk.
	minTombstonePolls = 5
)

// partitionsAtOnce is how many adjacent partitions a report forecasts together. Their schedules fit into the CPU's cache. One
// at a time would cost 4 % more CPU where many groups read a topic.
const partitionsAtOnce = 16

// CommitLagAge is the age that unread records may reach between two commits of a healthy consumer. It is the
// default of max.poll.interval.ms.
const CommitLagAge = model.Millis(5 * 60_000)

// commitLagRatio is the share of retention that the lag of a healthy consumer may take up between two commits.
const commitLagRatio = 0.1

// idleLogAfter is for how long a log must get no record until a time left no longer counts on further ones: an hour.
const idleLogAfter = model.Millis(3_600_000)
