package history

const (
	idlePolls     = 3 // polls without a new record before a log is idle; shorter gaps cannot be resolved
	minDelayPolls = 3 // polls by which timestamps may trail the poll that sees them without being backdated

	// Usual rates are means over retention.ms/rateWindowDivisor, and over at least minRateWindowPolls to smooth batches.
	rateWindowDivisor  = 4
	minRateWindowPolls = 8

	arrivalsPerRetention = 128                      // resolution of arrival times: under 1 % of retention.ms
	maxArrivals          = 3 * arrivalsPerRetention // entries; a log can outlive its retention by a long segment
)

// Appends to a compacted log are dated to within delete.retention.ms over appendsPerHorizon, an hour by default. Older
// ones are dated less precisely, so that there are at most maxAppends ranges.
const (
	appendsPerHorizon = 24
	maxAppends        = 64
)

// maxHorizons is how many values of delete.retention.ms are kept for a log.
const maxHorizons = 4
