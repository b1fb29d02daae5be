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
