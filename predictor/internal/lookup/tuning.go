package lookup

import "kafka-retention-exporter/model"

// Precision of timestamps. Halving a tolerance costs about one more lookup per offset. Divisors are of retention.ms.
const (
	minTolerance   = model.Millis(1000)   // finer is of no use to an operator
	fineDivisor    = 1000                 // at committed offsets and the ends of their segments
	unreadDivisor  = 200                  // on partitions that no group reads
	coarseDivisor  = 50                   // enough for the used ratio while the fine search is running
	studyTolerance = model.Millis(10_000) // for what-if retentions, which may be far shorter than the present one
	futureDivisor  = 32                   // a future timestamp is needed only to its lead over this
	bisectDivisor  = 4                    // a guess keeps the bracket's width over this from both ends, so that it always shrinks
	sharedGroups   = 3                    // from which the recent results that a time curve always keeps no longer cover all targets
	maxQuietPolls  = 20                   // polls for which new records are assumed to be as backdated as the last ones
)

// Coverage of the log's past, from which its traffic before the first poll is known.
const (
	gridDivisor   = 48 // gaps are split down to the lookback over this: half an hour of a day
	sparseDivisor = 12 // a gap above the lookback over this can hide a daily peak
	minGapPolls   = 2  // polls; shorter gaps add nothing to what polling shows
	warmupPolls   = 6  // polls that the floor waits for the grid

	suspectedSurge = 1.25 // times the mean rate of the log from which the first polls may have fallen in a surge
)

// Deferred lookups.
const (
	lagUsed        = 0.1 // used ratio from which a group lags; the default alerts begin at 0.5
	catchUpLookups = 80  // what the first polls give a partition that is not deferred
)

// Tiered partitions, where a lookup may read remote storage.
const (
	// An offset lags once it has been unread for retention.ms/lagDivisor, within these bounds in polls.
	lagDivisor               = 20
	minLagPolls, maxLagPolls = 2, 10
	// enoughLookups is the number of results after which timestamps are interpolated however far apart the known
	// ones are. Otherwise a moving group would lose its forecast whenever it outran the lookups.
	enoughLookups = 8
)
