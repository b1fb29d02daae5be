package floor

const (
	// unevenFactor limits how unevenly the bytes from before the first poll are assumed to be spread: the records after
	// an offset are at most this much larger than the mean, and the records before it at most this much smaller. Without
	// such a limit, all of those bytes could lie after the offset.
	unevenFactor = 1.2
	// minMeanPolls is the number of poll intervals that the size reads must span before the mean record size is trusted.
	minMeanPolls = 12
)
