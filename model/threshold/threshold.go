// Package threshold holds the default alert thresholds and delays, so that the Prometheus rules and the exporter's own
// verdicts agree.
package threshold

import (
	"time"

	"kafka-retention-exporter/model"
)

// A predicted loss warns when the time left is at most min(WarnHorizon, retention/WarnDivisor), and pages when it is
// at most min(PageHorizon, retention/PageDivisor).
const (
	WarnHorizon = 24 * time.Hour
	WarnDivisor = 2
	PageHorizon = 4 * time.Hour
	PageDivisor = 6
)

// An entry of the overrides file is chosen for its groups and topics, so its own thresholds hold up to these larger shares of
// the retention. The rest is left for a pause that alerts nobody.
const (
	OwnWarnShare = 0.75
	OwnPageShare = 0.5
)

// On a short retention, a deletion pages TimeToAct ahead, as far as that leaves a consumer TimeToRestart without a page.
const (
	TimeToAct     = 30 * time.Minute
	TimeToRestart = 10 * time.Minute
)

// TimeToRewind is how long the offset of a rewind must stay in the log, so that the consumers can be started in time.
const TimeToRewind = 15 * time.Minute

// PageLead returns the time left at which a deletion pages under a retention, unless the operator's threshold is shorter.
func PageLead(retention model.Millis) model.Millis {
	atLeast := min(model.MillisOf(TimeToAct), retention-model.MillisOf(TimeToRestart))
	return max(retention/PageDivisor, atLeast)
}

// WarnUsed is the default share of the retention that a group's lag may take up. A larger lag raises a warning.
const WarnUsed = 0.5

// These limits say for how long after a loss the page for that loss can start.
const (
	RecentLoss     = 15 * time.Minute // RecentLoss applies even if the group has moved past the deleted records.
	UnresolvedLoss = 24 * time.Hour   // UnresolvedLoss applies while the committed offset is below the log start.
)

// FirstCommitWait is how long a newly seen group with a backlog may go without advancing its committed offset before it
// counts as stopped. Its usual commit interval is not known until then.
const FirstCommitWait = 15 * time.Minute

// NoisePolls is how many poll intervals of lag the timing of polls and commits can explain.
const NoisePolls = 2

// MaxMarkers is how many offsets at the end of any log may be transaction markers.
const MaxMarkers = 2

// MaxRemainder is the most unread offsets at the end of an idle log that are taken for markers and aborted records.
const MaxRemainder = 16

// A suggested retention.ms or retention.bytes is never below these values, because doubling a tiny limit would
// hardly postpone a loss.
const (
	MinSuggestedMs    = 60_000
	MinSuggestedBytes = 1 << 20
)

// These durations delay the start and the end of an alert in the Prometheus rules. The
// exporter's own metrics show an alert without a delay.
const (
	// PageWait is how long a critical verdict must last before its page fires.
	PageWait = 2 * time.Minute
	// UrgentWithin is the time left below which a page skips PageWait, because the wait would use up too much
	// of that time.
	UrgentWithin = 10 * time.Minute

	// WarningWait is how long a warning must last before it fires.
	WarningWait = 10 * time.Minute
	// HalfUsedWait is how long a lag must be above its threshold before HalfUsed fires.
	HalfUsedWait = 5 * time.Minute
	// MissingWait is how long a forecast must be missing before ForecastMissing fires. Forecasts are missing for a
	// while after each start of the exporter and each leader change.
	MissingWait = 15 * time.Minute
	// Hold is how long a Prometheus alert keeps firing after the exporter has stopped reporting it. That bridges a
	// restart of the exporter, and the PageWait of a page that replaces the alert.
	Hold = 5 * time.Minute
)

// MaxTurnUnits is the longest time for which a group is assumed to read one partition before it moves to the next. It
// is a multiple of consumer.WaitUnit, which is usually the poll interval, and comes to 15 minutes by default.
const MaxTurnUnits = 30
