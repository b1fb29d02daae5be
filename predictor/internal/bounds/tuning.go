package bounds

// These constants decide when deletions have confirmed the bounds. They apply to the probability that the deletions
// ended within the bounds by chance.
const (
	// maxChanceExact is the highest chance that confirms bounds derived from a certain segment base.
	maxChanceExact = 1.0 / 4
	// maxChanceAssumed is the highest chance that confirms bounds derived from an assumed segment base. It is lower than
	// maxChanceExact, because the same deletions must also confirm that base.
	maxChanceAssumed = 1.0 / 16
	// minChance is the lowest chance credited to one deletion, so that a hit on exact bounds does not give 0.
	minChance = 1.0 / 1024
	// missPenalty multiplies the chance for each deletion that ends outside the bounds.
	missPenalty = 4
	// maxPenalty caps the chance after repeated misses, so that a few hits can confirm the bounds again.
	maxPenalty = 16
)

// The bounds, and so the earliest possible deletion time, make these assumptions about what polls cannot show.
const (
	// The timestamps in a batch from before the first poll span at most batchSpanPolls poll intervals.
	batchSpanPolls = 2
	// A batch may have defaultMaxBatch bytes even if polls have seen less. That is the default of message.max.bytes.
	defaultMaxBatch = 1 << 20
	// With small segments, such an unseen batch has at most segment.bytes divided by minBatchesPerSegment.
	minBatchesPerSegment = 64
	// A timestamp is older than those of earlier records by at most segment.ms divided by disorderDivisor.
	disorderDivisor = 2
)
