package bounds

// These constants decide when deletions have confirmed the bounds. They apply to the probability that the deletions
// ended within the bounds by chance.
const (
	// Bounds that were derived from a certain segment base are confirmed once the probability that deletions ended
	// within them by luck is at most maxChanceExact.
	maxChanceExact = 1.0 / 4
	// Bounds that were derived from an assumed segment base are confirmed once the probability that deletions ended
	// within them by luck is at most maxChanceAssumed. The limit is stricter, because the base itself may be wrong.
	maxChanceAssumed = 1.0 / 16
	// The probability that one deletion ended within the bounds by luck counts as at least minChance. Bounds of zero
	// width would otherwise give 0, which stands for no deletion yet.
	minChance = 1.0 / 1024
	// Each deletion that ends outside the bounds on the segment bases multiplies Evidence.chance by missPenalty,
	// starting from at least 1. More deletions within the bounds are then needed to confirm them.
	missPenalty = 4
	// maxPenalty caps Evidence.chance after repeated deletions outside the bounds, so that a few deletions within the
	// bounds can confirm them again.
	maxPenalty = 16
)

// The bounds, and so the earliest possible deletion time, make these assumptions about what polls cannot show.
const (
	// The timestamps in a batch from before the first poll span at most batchSpanPolls poll intervals.
	batchSpanPolls = 2
	// A batch may have defaultMaxBatch bytes even if polls have seen less. That is the default of message.max.bytes.
	defaultMaxBatch = 1 << 20
	// A batch that is larger than any seen by polls is assumed to have at most segment.bytes divided by
	// minBatchesPerSegment. That limit matters only for small segments.
	minBatchesPerSegment = 64
	// A timestamp is older than those of earlier records by at most segment.ms divided by disorderDivisor.
	disorderDivisor = 2
)
