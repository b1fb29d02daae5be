package predictor

// These constants decide which reads the collector may defer, and which pairs are sampled between polls.
const (
	// nearPolls is how many polls ahead a deletion counts as near. A near deletion makes the exporter read the offsets
	// that it affects more often.
	nearPolls = 3
	// settingsPolls is the number of polls within which a topic config change must be noticed, even if no group lags.
	settingsPolls = 2
	// minDeferPolls is a threshold on the broker's retention check interval, in polls. Reads of log start offsets and
	// sizes are deferred only if the interval is longer, because deferring saves nothing otherwise.
	minDeferPolls = 2
	// maxProbes is the number of partitions per broker whose log start offset is read at every poll, to learn when the
	// broker runs its retention checks.
	maxProbes = 8
	// sizeReads is the minimum number of times that a log's size is read in the time left until a group could lose
	// records. The bytes that arrive between two reads then shift the forecast by about 1/200 of that time.
	sizeReads = 200

	// maxSampledPairs limits how many committed offsets are read between polls, which keeps those requests small.
	maxSampledPairs = 1000
	// maxSampledGroups limits the groups whose offsets are read between polls. Brokers before Kafka 3.0 need one
	// OffsetFetch request per group.
	maxSampledGroups = 100
	// minSampledUsed is the share of retention that a group's lag must take up for its offset to be read between polls
	// when a deletion is near. Without it, a very short retention would make every healthy group qualify.
	minSampledUsed = 0.5
)
