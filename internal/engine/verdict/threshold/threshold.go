// Package threshold holds the defaults that the alert rules and a pair's urgency must agree on.
package threshold

import "time"

// A loss warns or pages within its horizon, or within the retention over the divisor if that is shorter.
const (
	WarnHorizon = 24 * time.Hour
	WarnDivisor = 2
	PageHorizon = 4 * time.Hour
	PageDivisor = 6
)

// WarnUsed is the fraction of the retention that lag may use without a warning.
const WarnUsed = 0.5

// How long after a loss a page can start.
const (
	RecentLoss     = 15 * time.Minute // the group has moved on
	UnresolvedLoss = 24 * time.Hour   // the committed offset is still below the log start
)

// The lowest limits that are suggested to postpone a loss. Doubling a tiny limit would not help.
const (
	MinSuggestedMs    = 60_000
	MinSuggestedBytes = 1 << 20
)

// The waits and the hold of the compact rules. The exporter adds none of its own.
const (
	PageWait = 2 * time.Minute
	// UrgentWithin is the time left below which a page skips PageWait, because the wait would use up too much of it.
	UrgentWithin = 10 * time.Minute

	WarningWait = 10 * time.Minute
	MissingWait = 15 * time.Minute // forecasts are missing for a while after each start and leader change
	// Hold is how long an alert outlasts its verdict. It covers a restart of the exporter, and the wait of a page that
	// replaces another alert.
	Hold = 5 * time.Minute
)
