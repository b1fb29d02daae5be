package deadline

const (
	// pieces is the number of equal rows into which a schedule divides the part of a log whose segment bases are unknown.
	pieces = 16
	// The last timestamp of a closed segment is estimated. Its upper bound adds only the worst-case error divided by
	// closedErrorDivisor, because the estimate is rarely wrong by a whole segment.
	closedErrorDivisor = 8
	// A segment that the log cleaner has merged, and that has outlived its estimated deadline, is expected to expire
	// overdueMerged times retention.ms from now.
	overdueMerged = 0.15

	// Until forecast errors are measured, the end of a segment is assumed to be wrong by these shares of the mean time
	// span of a segment. A roll by time that has already happened is known exactly.
	sizeRollError   = 0.28 // A segment that rolls by size may end this share of its time span off the estimate.
	futureRollError = 0.14 // A future roll by time may be this share of a segment's time span off the estimate.

	// Segment ends are estimates, so a deletion counts as overdue only once it is late by both overdueChecks retention
	// check intervals and overdueShare times retention.ms.
	overdueChecks = 3
	overdueShare  = 0.25
)
