package lookup

import "kafka-retention-exporter/model"

// These constants set how precisely timestamps are looked up. Halving a tolerance costs about one more lookup for
// each offset.
const (
	// minTolerance is the finest precision of a timestamp. A finer one is of no use to an operator.
	minTolerance = model.Millis(1000)
	// Committed offsets and the ends of their segments are dated to within retention.ms / fineDivisor.
	fineDivisor = 1000
	// On a partition that no group reads, offsets are dated to within retention.ms / unreadDivisor.
	unreadDivisor = 200
	// A precision of retention.ms / coarseDivisor is enough to report the share of retention that a group has used,
	// while the finer search is still running.
	coarseDivisor = 50
	// studyTolerance is the precision for what-if calculations, whose retention may be far shorter than the present one.
	studyTolerance = model.Millis(10_000)
	// A timestamp in the future is dated only to within its distance from now, divided by futureDivisor.
	futureDivisor = 32
	// A lookup between two bounds stays 1/bisectDivisor of their distance away from both, so that the range always
	// shrinks.
	bisectDivisor = 4
	// manyGroups is the number of groups on one partition from which the few recent results that a time curve always
	// keeps are too few for all the offsets that must be dated.
	manyGroups = 3
	// maxQuietPolls is the most polls for which new records are assumed to be as backdated as the last ones, and so
	// get no lookup.
	maxQuietPolls = 20
)

// These constants set how densely lookups cover a log's past, which shows its traffic before the first poll.
// The lookback is retention.ms or, without that limit, the time that the log covers.
const (
	// Periods without a known record are split until they are at most the lookback / gridDivisor long. For a lookback
	// of a day, that is half an hour.
	gridDivisor = 48
	// A period without a known record can hide a daily peak if it is longer than the lookback / sparseDivisor.
	sparseDivisor = 12
	// A period of up to minGapPolls poll intervals gets no lookup, which would add nothing to what polling shows.
	minGapPolls = 2
	// warmupPolls is the number of polls for which the earliest deletion time waits for the lookups of the log's past.
	warmupPolls = 6
	// If the first polls measure more than suspectedSurge times the log's mean byte rate, they may have fallen in a
	// surge of traffic.
	suspectedSurge = 1.25
)

// These constants govern the deferral of lookups.
const (
	// lagUsed is the share of retention that a group must have used to count as lagging. The default alerts begin at 0.5.
	lagUsed = 0.1
	// catchUpLookups is the number of lookups after which a partition has made up for deferred ones. A partition that
	// is not deferred gets as many in its first polls.
	catchUpLookups = 80
)

// These constants apply to tiered partitions, where a lookup may read remote storage.
const (
	// An offset lags once it has been unread for retention.ms / lagDivisor. That time is at least minLagPolls and at
	// most maxLagPolls poll intervals.
	lagDivisor               = 20
	minLagPolls, maxLagPolls = 2, 10
	// enoughLookups is the number of results after which timestamps are interpolated however far apart the known
	// ones are. Otherwise a moving group would lose its forecast whenever it outran the lookups.
	enoughLookups = 8
)
