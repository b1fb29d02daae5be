package lookup

import "kafka-retention-exporter/model"

// These constants set how precisely timestamps are looked up. Halving a tolerance costs about one more lookup for
// each offset.
const (
	// minTolerance is the finest precision of a timestamp. A finer one is of no use to an operator.
	minTolerance = model.Millis(1000)
	// On a partition that no group reads, timestamps are found only to within retention.ms / unreadDivisor.
	unreadDivisor = 200
	// A precision of retention.ms / coarseDivisor is enough to report the share of retention that a group has used,
	// while the finer search is still running.
	coarseDivisor = 50
	// studyTolerance is the precision of record timestamps for forecasts under a hypothetical retention.ms, which may
	// be far shorter than the present one.
	studyTolerance = model.Millis(10_000)
	// A record timestamp that lies in the future is found only to within its distance from now, divided by
	// futureDivisor.
	futureDivisor = 32
	// When a record's timestamp is searched for by bisection, each lookup stays 1/bisectDivisor of the range away from
	// both bounds, so that the range always shrinks.
	bisectDivisor = 4
	// Only a limited number of timestamp lookup results is kept for a partition. If at least manyGroups groups read it,
	// the searches for their offsets would displace each other's results, so those results are kept in addition.
	manyGroups = 3
	// After a timestamp lookup has found no record, as happens when records are backdated, the newest records get no
	// further lookup for at most maxQuietPolls polls.
	maxQuietPolls = 20
)

// These constants set how densely lookups cover a log's past, which shows its traffic before the first poll.
// The lookback is retention.ms or, without that limit, the time that the log covers.
const (
	// Lookups split each period without a known record timestamp until it is at most history.Lookback / gridDivisor
	// long. The lookback is normally retention.ms; if that is a day, the result is half an hour.
	gridDivisor = 48
	// A period without a known record timestamp can hide a daily peak of traffic if it is longer than history.Lookback,
	// which is normally retention.ms, divided by sparseDivisor.
	sparseDivisor = 12
	// Two known record timestamps that are at most minGapPolls poll intervals apart get no lookup between them, because
	// it would show the traffic in no more detail than polling does.
	minGapPolls = 2
	// warmupPolls is the number of polls that timestamp lookups are given to reveal a log's past traffic. A forecast of
	// the earliest possible deletion time may wait that long for them.
	warmupPolls = 6
)

// These constants govern when a log's non-urgent timestamp lookups are deferred, and how they are made up for.
const (
	// A group counts as lagging once its unread records take up the share lagUsed of the retention, by age or by size.
	// The default alerts begin at a share of 0.5.
	lagUsed = 0.1
	// catchUpLookups is how many timestamp lookups a partition gets to make up for those that were deferred. That is as
	// many as a partition gets in its first polls if nothing is deferred.
	catchUpLookups = 80
)

// These constants apply to tiered partitions, where a lookup may read remote storage.
const (
	// On a tiered partition, a committed offset gets timestamp lookups once its record has been unread for retention.ms
	// / lagDivisor. That time is at least minLagPolls and at most maxLagPolls poll intervals.
	lagDivisor               = 20
	minLagPolls, maxLagPolls = 2, 10
	// After enoughLookups lookup results on a tiered partition, forecasts no longer wait for precise timestamps and
	// interpolate between the known ones. Otherwise a group would lose its forecast whenever it outran the lookups.
	enoughLookups = 8
)

// These constants decide when polls date the newest records in place of lookups.
const (
	// A record's timestamp is current if a poll found the record within currentPolls poll intervals of it.
	currentPolls = 2
	// A lookup shows that the producers' timestamps are current for retention.ms / trustedDivisor, which is an hour of a week,
	// but at least for trustedPolls poll intervals.
	trustedDivisor = 168
	trustedPolls   = 20
)
