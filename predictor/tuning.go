package predictor

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/retention"
)

// Read schedule and sampling.
const (
	nearPolls     = 3   // polls ahead within which a deletion could precede the next deferred read
	settingsPolls = 2   // polls within which changed settings are noticed where no group lags
	minDeferPolls = 2   // check interval, in polls, up to which deferring reads saves nothing
	maxProbes     = 8   // partitions per broker that are read at every poll to learn its check timing
	sizeReads     = 200 // per time left: the bytes between two reads move a forecast by 0.5 %
	silentPolls   = 3   // polls without a response after which a follower's last log start is void

	maxSampledPairs  = 1000 // bounds the requests between polls
	maxSampledGroups = 100  // brokers before 3.0 take one OffsetFetch per group
	minSampledUsed   = 0.5  // used ratio; with a very short retention the floor is near even for healthy groups
)

// backgroundPolls is the number of polls whose deferred lookups are sent together, which saves requests.
const backgroundPolls = 10

// An external source that cannot be read is stale after this many polls and this long, like any other reading.
const (
	unreadablePolls = 3
	minUnreadable   = model.Millis(10_000)
)

// How long state is kept.
const (
	maxSavedAge         = model.Millis(7 * retention.Day)  // if not seen again: the default of offsets.retention.minutes
	maxLossRecordAge    = model.Millis(30 * retention.Day) // leaves time for a backfill
	remainderDeletedFor = model.Millis(3_600_000)          // a deleted remainder is reported long enough for a warning
	expiryHorizon       = model.Millis(retention.Day)      // a later expiry is not noted, which saves memory on most pairs
	maxRecent           = 1000                             // scored forecasts in Audit.Recent

	// Pairs of a deleted topic wait this long for it to be re-created. Their number is limited, except during the
	// first polls, when most re-creations happen.
	deletedTopicAge   = model.Millis(retention.Day)
	maxDeletedPairs   = 1000
	deletedTopicPolls = 10
	// An offset that was removed this many polls before its topic did not go with it. The collector may take four
	// polls longer to accept the deletion of a topic.
	removedEarlierPolls = 6
)

// Healthy consumers.
const (
	commitLagAge      = model.Millis(5 * 60_000) // lag between two commits: the default of max.poll.interval.ms
	commitLagRatio    = 0.1                      // the same as a used ratio, for short retentions
	fallsBehindRatio  = 0.9                      // of the produce rate; leaves room for noise in a rate from a few commits
	minTombstonePolls = 5                        // a shorter delete.retention.ms counts as this long: polls need it to show that a group keeps up
	currentRatePolls  = 4                        // window of the present produce rate: short, but more than one batch
)

// maxTurnUnits is the longest that a group is taken to read one partition before the next, in units of
// consumer.WaitUnit: 15 minutes by default.
const maxTurnUnits = 30
