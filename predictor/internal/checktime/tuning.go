package checktime

const (
	// maxVotes is the number of deletions kept per broker. The cost of finding their consensus is quadratic.
	maxVotes = 64
	// minVotes is the number of deletions needed before a check timing is reliable. Fewer may agree by chance.
	minVotes = 3
	// maxMisses is the number of consecutive polls that must contradict a check timing before a broker restart is
	// assumed.
	maxMisses = 3
	// usableThirds is how many thirds of the deletions must agree before the time of a retention check is estimated.
	usableThirds = 1
	// reliableThirds is how many thirds of the deletions must agree on the time of the retention check before polls
	// rely on that time to skip reading offsets between checks, and before it narrows prediction intervals.
	reliableThirds = 2
	// The check interval divided by slackDivisor is the allowance for clock drift and for the check's own duration.
	slackDivisor = 100
	// Our clock counts as different from the broker's only after the deletions of minSkewChecks retention checks have
	// shown a difference. A single check may just have run late.
	minSkewChecks = 10
)
