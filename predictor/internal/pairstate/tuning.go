package pairstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
)

// beyondEndPolls is how many polls in a row must see an offset above the log end before that is reported. A single such
// poll may be a race between the reads of the two offsets.
const beyondEndPolls = 2

// lateEndLasts is for how long a new leader's high watermark may be below what consumers have read: 5 minutes. It catches up once
// the followers fetch or leave the in-sync replicas, which takes 30 seconds by default.
const lateEndLasts = model.Millis(300_000)

// missingPolls is for how many polls an offset may be absent from the coordinator's responses and still be compared
// with the next one to detect a reset. After a longer absence it counts as really removed.
const missingPolls = 5

// maxObsoleteAge is for how long, beyond the group's commit interval, a commit that moves back to a long deleted offset
// is ignored as a mistake: 10 minutes. After that, the group counts as having rewound to replay the log.
const maxObsoleteAge = model.Millis(600_000)

// maxCommitDelayAfterRestore is 15 minutes. A consumer with assign() may start without an offset just before the
// protect feature commits the group's expired offset again. Its first commit is expected within this time.
const maxCommitDelayAfterRestore = model.Millis(900_000)

// A healthy consumer is assumed to commit at least once within a record's lifetime divided by commitLagDivisor.
const commitLagDivisor = 10

// minResetTime is the shortest time in which a consumer can notice a deletion, reset its offset and commit it.
const minResetTime = model.Millis(200)

// sourceGapPolls applies to offsets that are stored outside Kafka. After more than this many polls without an
// up-to-date offset, a jump of the offset is no sign of a reset.
const sourceGapPolls = 3

// These constants decide whether the last few unread offsets of an idle log are probably only transaction markers or
// aborted records; see Remainder.
const (
	// Up to maxMarkers trailing offsets are assumed to be transaction markers, and raise no warning.
	maxMarkers = threshold.MaxMarkers
	// Up to maxRemainder unread offsets at the log end may be a small aborted transaction. Their deletion raises a
	// warning, but does not page.
	maxRemainder = threshold.MaxRemainder
	// markerDelay is the longest time from a record to its transaction marker: the default of transaction.timeout.ms.
	markerDelay = model.Millis(60_000)
	// A group that never joins is known to stay at markers once it has done so provingStays times, each for shortestMarkerStay.
	// That is longer than such a consumer usually leaves a record uncommitted.
	provingStays       = 2
	shortestMarkerStay = model.Millis(300_000)
	// markersSettle is the time after a commit by which polls have seen its markers, and whether a pause followed.
	markersSettle = 3 * markerDelay
	// A rarely written log counts as idle once it has not grown for idleGaps times its usual time between records.
	idleGaps = 3
	// A log is idle after minIdlePolls poll intervals at the earliest, so that two polls see no change.
	minIdlePolls = 1.5
	// The wait until a log counts as idle is at most a record's lifetime divided by maxIdleDivisor. Unread transaction
	// markers are then recognised before they could raise an alert.
	maxIdleDivisor = 3
)

// These constants describe several consumers that overwrite each other's commits; see alternation.
const (
	// Consumers no longer count as overwriting each other's commits once the committed offset has not moved back to the
	// slowest one's for both alternationPolls polls and alternationTime. That time covers consumers that commit once a
	// minute.
	alternationPolls = 20
	alternationTime  = model.Millis(180_000)
	// Of several consumers that overwrite each other's commits, the slowest is assumed to trail the committed offset by
	// at most maxLeadFactor times its largest backward move. The small backward moves of a rebalance then cannot make a
	// healthy consumer look far behind.
	maxLeadFactor = 2
	// If several consumers overwrite each other's commits, an offset shows an additional, even slower one if it is
	// below the slowest known offset by more than the largest backward move divided by slowerDivisor.
	slowerDivisor = 8
)

// The arrival of unread records is dated to within a group's max_lag divided by arrivalsPerLimit, and to within
// coarsestArrival if that needs no more than maxArrivals entries.
const (
	arrivalsPerLimit = 30
	coarsestArrival  = model.Millis(120_000)
	maxArrivals      = 4096
)

// These constants decide whether a group has recovered by itself from a backlog under retention.bytes.
const (
	// A group has recovered once its backlog is at most recoveredShare of the limit.
	recoveredShare = 0.1
	// A group that works off its backlog at more than speedUpFactor times its earlier rate was probably scaled up.
	speedUpFactor = 1.5
)

// A new exporter takes an offset at the log start for a tool's reset only if more than minBacklogAfterReset offsets follow
// it. A healthy group on a quiet topic also stands there, once retention has deleted all that it has read.
const minBacklogAfterReset = 500

// A consumer that is scaled to zero may start after a deleted marker many times a day. It warns for the first maxWakes times.
// readsOnWake replaces that count once it was seen to read its backlog.
const (
	maxWakes    = 3
	readsOnWake = 255
)

// purgeDelayPolls is how many polls may pass between a commit and a purge of the log up to it.
const purgeDelayPolls = 2

// longestShutdown is for how long after the consumer of one topic the other members of a group may stop with it: 15 minutes.
const longestShutdown = model.Millis(900_000)

// expectedBackWithin is for how long a member is expected back after the first, the second and each later leaving of a topic:
// not at all, an hour and a day. A deployment that is rolled back and forward leaves twice, and must not page.
var expectedBackWithin = [...]model.Millis{0, 3_600_000, 86_400_000}

// returnWindow is for how long after the deletion of a losing group's offsets its next commit is compared with them: a day.
const returnWindow = model.Millis(86_400_000)
