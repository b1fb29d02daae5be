package pairstate

import "kafka-retention-exporter/model"

// beyondEndPolls is how many polls in a row must see an offset above the log end before that is reported. A single such
// poll may be a race between the reads of the two offsets.
const beyondEndPolls = 2

// missingPolls is for how many polls an offset may be absent from the coordinator's responses and still be compared
// with the next one. After a longer absence it was really removed.
const missingPolls = 5

// maxObsoleteAge is how long, beyond its commit interval, a group with unread records may stay at a long deleted offset
// by mistake: 10 minutes. After that, the group counts as having rewound there to replay the log.
const maxObsoleteAge = model.Millis(600_000)

// maxCommitDelayAfterRestore is how long after protect has restored an offset a consumer with assign(), which started
// before that, may make its first commit: 15 minutes.
const maxCommitDelayAfterRestore = model.Millis(900_000)

// A healthy consumer's lag between two commits is at most a record's lifetime divided by commitLagDivisor.
const commitLagDivisor = 10

// minResetTime is the least time from a deletion to the commit that shows a consumer's reset.
const minResetTime = model.Millis(200)

// sourceGapPolls is how many polls without a current offset make a gap in an external source's history.
const sourceGapPolls = 3

// These constants decide whether the last few unread offsets of an idle log are a Remainder, and so probably no
// records.
const (
	// Up to maxMarkers trailing offsets are assumed to be transaction markers, and raise no warning.
	maxMarkers = 2
	// Up to maxRemainder trailing offsets may be a small aborted transaction. They warn but do not page.
	maxRemainder = 16
	// markerDelay is the longest time from a record to its transaction marker: the default of transaction.timeout.ms.
	markerDelay = model.Millis(60_000)
	// A rarely written topic is idle after idleGaps of its usual gaps between records.
	idleGaps = 3
	// A log is idle after minIdlePolls poll intervals at the earliest, so that two polls see no change.
	minIdlePolls = 1.5
	// The wait for a log to be idle is at most a record's lifetime divided by maxIdleDivisor, to end before any alert.
	maxIdleDivisor = 3
)

// These constants describe several consumers that overwrite each other's commits; see alternation.
const (
	// An alternation ends when the offset has not returned to the slowest consumer's for both alternationPolls polls
	// and alternationTime. That time covers consumers that commit once a minute.
	alternationPolls = 20
	alternationTime  = model.Millis(180_000)
	// The slowest consumer trails the committed offset by at most maxLeadFactor times the largest backward move. The
	// small backward moves of a rebalance then cannot make a healthy consumer look far behind.
	maxLeadFactor = 2
	// An offset belongs to an even slower consumer if it is below the slowest known one by more than the largest
	// backward move divided by slowerDivisor.
	slowerDivisor = 8
)
