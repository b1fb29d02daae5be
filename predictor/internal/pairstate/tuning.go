package pairstate

import "kafka-retention-exporter/model"

// beyondEndPolls is how many polls in a row must see an offset above the log end. One may be a race between reads.
const beyondEndPolls = 2

// missingPolls is the longest time between two readings of an offset that was only missing from the responses.
const missingPolls = 5

// maxObsoleteAge is how long a group with unread records may stay at a long deleted offset by mistake. After that it is a replay.
const maxObsoleteAge = model.Millis(600_000)

// restoreDoubt is how long after protect's commit a consumer with assign() may make its first: 15 minutes.
const restoreDoubt = model.Millis(900_000)

// A healthy consumer's lag between two commits is at most a record's lifetime over commitLagDivisor.
const commitLagDivisor = 10

// minResetTime is the least time from a deletion to the commit that shows a consumer's reset.
const minResetTime = model.Millis(200)

// sourceGapPolls is how many polls without a current offset make a gap in an external source's history.
const sourceGapPolls = 3

// Remainders.
const (
	maxMarkers     = 2                    // trailing offsets that are assumed to be transaction markers, without a warning
	maxRemainder   = 16                   // trailing offsets that may be a small aborted transaction: they warn but do not page
	markerDelay    = model.Millis(60_000) // from records to their marker: the default of transaction.timeout.ms
	idleGaps       = 3                    // usual gaps between records before a rarely written topic is idle
	minIdlePolls   = 1.5                  // so that two polls see no change
	maxIdleDivisor = 3                    // the wait is at most a record's lifetime over this, to end before any alert
)

// Alternating commits.
const (
	// An alternation ends when the offset has not returned to the slowest consumer's for this many polls and this
	// long. The time covers consumers that commit once a minute.
	alternationPolls = 20
	alternationTime  = model.Millis(180_000)
	maxLeadFactor    = 2 // times the largest backward move; a rebalance's small ones must not hold back a healthy consumer
	slowerDivisor    = 8 // an offset that move over this below the slowest consumer's belongs to yet another one
)
