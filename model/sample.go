package model

// OffsetSample is a committed offset read between two polls, with the log start read just before it
// and the high watermark read just after it.
type OffsetSample struct {
	Key                      PairKey
	At                       Instant // when the committed offset was read
	LogStart, Committed, End Offset
}

// SampleInterval is the time between two offset samples: a fifteenth of the poll interval and at
// least 200 ms. At the default of 30 s, each auto-commit of a consumer (every 5 s) is seen.
func SampleInterval(poll Millis) Millis { return max(poll/15, 200) }
