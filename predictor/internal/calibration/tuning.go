package calibration

const (
	// For each horizon (how far ahead a forecast looks), a partition keeps its last maxOwn forecast errors, and needs
	// minOwn of them for a 90 % quantile. It keeps few because there may be 100,000 partitions.
	maxOwn, minOwn = 20, 15
	// The pool keeps maxPooled errors per class, and needs minPooled of them for a 90 % quantile.
	maxPooled, minPooled = 200, 40

	// DefaultWidth is the log ratio of actual to predicted time left that is assumed until enough errors are measured.
	// It gives an interval from 22 % earlier to 28 % later.
	DefaultWidth = 0.25

	// A forecast is Near if its time left is below nearTenths tenths of the time for which the log keeps a record, Mid
	// if it is below midTenths tenths, and Far otherwise. Forecast errors are kept apart for the three.
	nearTenths, midTenths = 1, 3
)
