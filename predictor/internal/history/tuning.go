package history

const (
	// idlePolls is the number of polls without a new record after which a log is idle. Polling cannot measure shorter
	// pauses.
	idlePolls = 3
	// A record counts as backdated only if its timestamp is more than minDelayPolls poll intervals older than the poll
	// that first sees the record.
	minDelayPolls = 3

	// A log's usual produce rate is its mean over the last retention.ms / rateWindowDivisor. That window is at least
	// minRateWindowPolls poll intervals long, to smooth out batches.
	rateWindowDivisor  = 4
	minRateWindowPolls = 8

	// For records without timestamps, the time of arrival is kept to within retention.ms / arrivalsPerRetention, which
	// is under 1 % of the retention.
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

// maxDeleteRetentions is how many successive values of a topic's delete.retention.ms are remembered for one log.
const maxDeleteRetentions = 4

const (
	// A log gets a backlog once a record has been unread for backlogPolls poll intervals. Log.ends has every poll until then.
	backlogPolls = 10
	// A backlog dates a record to within a poll interval plus its age divided by backlogAgeDivisor.
	backlogAgeDivisor = 20
)
