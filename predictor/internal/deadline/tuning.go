package deadline

const (
	// pieces is the number of equal rows into which a schedule divides the part of a log whose segment bases are unknown.
	pieces = 16
	// A closed segment is assumed to end later than estimated by at most the largest possible error divided by
	// closedErrorDivisor.
	closedErrorDivisor = 8
	// A segment that the log cleaner has merged, and that has outlived its estimated deadline, is expected to expire
	// overdueMerged times retention.ms from now.
	overdueMerged = 0.15

	// Until forecast errors are measured, the end of a segment is assumed to be wrong by these shares of the mean time
	// span of a segment. A roll by time that has already happened is known exactly.
	sizeRollError   = 0.28 // This share applies if most segments roll by size.
	futureRollError = 0.14 // This share applies to a roll by time that is still to come.

	// Segment ends are estimates, so a deletion is overdue only after both overdueChecks retention checks and
	// overdueShare of retention.ms. No deletion in the simulations came close to being that late.
	overdueChecks = 3
	overdueShare  = 0.25
)
