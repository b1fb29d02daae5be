// Package threshold holds the defaults that the alert rules and a pair's urgency must agree on.
package threshold

import "time"

// A predicted loss warns when the time left is at most min(WarnHorizon, retention/WarnDivisor), and pages when it is
// at most min(PageHorizon, retention/PageDivisor).
const (
	WarnHorizon = 24 * time.Hour
	WarnDivisor = 2
	PageHorizon = 4 * time.Hour
	PageDivisor = 6
)

// WarnUsed is the fraction of the retention that lag may use without a warning.
const WarnUsed = 0.5

// These limits say for how long after a loss the page for that loss can start.
const (
	RecentLoss     = 15 * time.Minute // RecentLoss applies even if the group has moved past the deleted records.
	UnresolvedLoss = 24 * time.Hour   // UnresolvedLoss applies while the committed offset is below the log start.
)

// A suggested retention.ms or retention.bytes is never below these values, because doubling a tiny limit would
// hardly postpone a loss.
const (
	MinSuggestedMs    = 60_000
	MinSuggestedBytes = 1 << 20
)

// These durations delay the start and the end of an alert in the compact Prometheus rules. The exporter reports its
// alerts to those rules without a delay.
const (
	// PageWait is how long a critical verdict must last before its page fires.
	PageWait = 2 * time.Minute
	// UrgentWithin is the time left below which a page skips PageWait, because the wait would use up too much
	// of that time.
	UrgentWithin = 10 * time.Minute

	// WarningWait is how long a warning must last before it fires.
	WarningWait = 10 * time.Minute
	// MissingWait is how long a forecast must be missing before ForecastMissing fires. Forecasts are missing for a
	// while after each start of the exporter and each leader change.
	MissingWait = 15 * time.Minute
	// Hold is how long an alert keeps firing after its verdict has ended. It covers a restart of the exporter, and
	// the wait of a page that replaces another alert.
	Hold = 5 * time.Minute
)
