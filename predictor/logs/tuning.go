package logs

const (
	// silentPolls is the number of polls after which the log start offset of a follower that has not responded is ignored.
	silentPolls = 3
	// currentRatePolls is the window, in polls, over which the present produce rate is measured. It is short, but long
	// enough that a single producer batch does not decide the rate.
	currentRatePolls = 4
)

// backgroundPolls is how many polls' worth of low-priority timestamp lookups are sent together, which saves requests.
const backgroundPolls = 10

// writeRatePolls is how many poll intervals Outlook.WriteRate covers at most: five minutes by default, as is usual for a graph.
const writeRatePolls = 10
