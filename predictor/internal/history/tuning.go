package history

const (
	// idlePolls is the number of polls without a new record after which a log is idle. Polling cannot measure shorter
	// pauses.
	idlePolls = 3
	// minDelayPolls is the number of poll intervals by which timestamps may trail the poll that first sees their
	// records without counting as backdated.
	minDelayPolls = 3

	// A usual rate is the mean over retention.ms / rateWindowDivisor. The window is at least minRateWindowPolls poll
	// intervals long, to smooth out batches.
	rateWindowDivisor  = 4
	minRateWindowPolls = 8

	// Arrival times are kept to within retention.ms / arrivalsPerRetention, which is under 1 % of the retention.
	arrivalsPerRetention = 128
	// maxArrivals limits the number of arrival times for one log. They cover three times retention.ms, because a long
	// segment keeps records beyond their retention.
	maxArrivals = 3 * arrivalsPerRetention
)

// Appends to a compacted log are dated to within delete.retention.ms / rangesPerDeleteRetention, an hour by default.
// Older appends are dated less precisely, so that a log has at most maxAppends ranges of offsets.
const (
	rangesPerDeleteRetention = 24
	maxAppends               = 64
)

// maxDeleteRetentions is how many values of delete.retention.ms are kept for a log.
const maxDeleteRetentions = 4
