// Package track defines the record of one backtest episode: the inputs, forecasts and true outcome
// of every poll. The simulator produces tracks and the scorer consumes them.
package track

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// Track records one pair (group and partition) through one episode.
type Track struct {
	Family  string // scenario family
	Axis    Axis   // the axis that the family fixes
	Tuned   bool   // the family influenced the predictor, so it is not held out
	Episode int
	Seed    int64

	Rule      Rule
	Retention model.Millis // R: retention.ms, or the time to produce retention.bytes at the mean rate
	Check     model.Millis // retention check interval
	Poll      model.Millis
	Skew      model.Millis   // exporter clock minus broker clock; Poll.At uses the broker clock
	Settings  model.Settings // topic config at the start
	Compacts  bool           // compact,delete: scored on floor, state and lost count only

	// Onset is when the group's fault began; unknown for one that stays healthy.
	Onset model.Maybe[model.Instant]
	// LastingSurge is set if the fault is a surge of traffic that lasts from Onset until the loss.
	LastingSurge bool
	// OnTime is set for nightly batches whose runs are all on time.
	OnTime bool
	// Events are the unpredictable events, in time order.
	Events []Event
	Polls  []Poll
	// LostTrue is the number of offsets deleted unread, LostSaid the number the exporter counted.
	LostTrue, LostSaid int64
	// Spent is the total time spent forecasting.
	Spent model.Millis
}

// Poll is one completed poll of the exporter.
type Poll struct {
	At model.Instant
	// Fresh is set on the first poll after a start without a state file.
	Fresh bool
	Seen  Seen
	// Said is the exporter's forecast. Knowing is that of an oracle that knows the segment bases and
	// the times of retention checks, but not the future.
	Said, Knowing predictor.Forecast
	// Severity is that of the exporter's verdict: "critical", "warning" or "". If it is unknown, the scorer makes a
	// verdict from Said alone.
	Severity model.Maybe[string]
	// Deadline is that of the verdict that gave Severity.
	Deadline model.Maybe[model.Instant]
	// Gone is when the log start passed the offset committed at this poll. It is unknown if the
	// episode ended first.
	Gone model.Maybe[model.Instant]
	// Loss is when the log start next overtook the group. It is Forever if that never happens, and
	// unknown if the episode ended first.
	Loss model.Maybe[model.Instant]
	// States lists the states that count as correct at this poll.
	States []predictor.State
	// Surge is set if the floor was later than Gone. It is the peak byte rate per poll interval until
	// Gone, divided by the peak that the exporter could have known from its polls and, before its
	// start, from the time index at a resolution of R/24. The size floor assumes a ratio of at most
	// 1.5.
	Surge model.Maybe[float64]
}

// Seen holds the inputs of the baseline rules at one poll.
type Seen struct {
	At        model.Instant
	Start     model.Offset
	End       model.Offset
	Committed model.Offset // negative if the group has no committed offset
	Size      model.Bytes
	Next      model.Maybe[model.Instant] // timestamp of the next unread record
	Oldest    model.Maybe[model.Instant] // timestamp of the record at the log start
}

// Event is an unpredictable event. Forecasts that span one are scored on floor, state and recovery
// only.
type Event struct {
	At    model.Instant
	Cause Cause
}

// settingsEvery is how long a changed topic config or topic id can go unnoticed in the simulation.
const settingsEvery = model.Millis(60_000)

// Between reports whether the event is in (from, until], or so shortly before from that the
// exporter may not have seen it.
func (e Event) Between(from, until model.Instant) bool {
	if e.Cause == ConfigChanged || e.Cause == Recreated {
		from = from.Add(-settingsEvery)
	}
	return e.At > from && e.At <= until
}

// Disturbed reports whether any event is [Event.Between] the two times.
func (t *Track) Disturbed(from, until model.Instant) bool {
	return slices.ContainsFunc(t.Events, func(e Event) bool { return e.Between(from, until) })
}

// Rule says which retention limits are set.
type Rule uint8

// Retention rules.
const (
	ByTime Rule = iota + 1
	BySize
	ByBoth
)

// Axis is one of the four dimensions of a scenario.
type Axis uint8

// Axes.
const (
	RuleAxis Axis = iota + 1
	ProducerAxis
	GroupAxis
	InfraAxis
)

// Cause is the kind of an Event.
type Cause uint8

// Causes.
const (
	ConfigChanged Cause = iota + 1
	RecordsDeleted
	Recreated
	Failover
	ProducerStopped
	Backfill
	FutureStamp
	Reset
)
