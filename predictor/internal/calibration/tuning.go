package calibration

const (
	// A partition keeps maxOwn errors per horizon, and needs minOwn of them for a 90 % quantile. It keeps few because
	// there may be 100,000 partitions.
	maxOwn, minOwn = 20, 15
	// The pool keeps maxPooled errors per class, and needs minPooled of them for a 90 % quantile.
	maxPooled, minPooled = 200, 40

	// DefaultWidth is the log ratio of actual to predicted time left that is assumed until enough errors are measured.
	// It gives an interval from 22 % earlier to 28 % later.
	DefaultWidth = 0.25

	// The Near and Mid horizons end at this many tenths of a record's lifetime. Errors differ by horizon.
	nearTenths, midTenths = 1, 3
)
