// Package track defines the record of one backtest episode: the inputs, forecasts and true outcome
// of every poll. The simulator produces tracks and the scorer consumes them.
//
// R is the episode's retention as a duration. The floor is the exporter's lower bound on the time at which retention
// deletes the record at the committed offset.
package track

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// Track records one pair (group and partition) through one episode.
type Track struct {
	Family  string // The name of the scenario family.
	Axis    Axis   // The dimension of the scenario that the family fixes; the others are random.
	Tuned   bool   // The family influenced the predictor, so it is not held out.
	Episode int    // The number of the episode within its family.
	Seed    int64

	Rule Rule
	// Retention, called R, is retention.ms, or the time to produce retention.bytes at the mean rate.
	Retention model.Millis
	Check     model.Millis   // The interval between the broker's retention checks.
	Poll      model.Millis   // The interval between the exporter's polls.
	Skew      model.Millis   // The exporter's clock minus the broker's. Poll.At uses the broker's clock.
	Settings  model.Settings // The topic config at the start of the episode.
	// Compacts is set for cleanup.policy=compact,delete. Such a topic is scored only on floor, state and lost count.
	Compacts bool

	// Onset is when the group's fault began. It is unknown for a group that stays healthy.
	Onset model.Maybe[model.Instant]
	// LastingSurge is set if the fault is a surge of traffic that lasts from Onset until the loss.
	LastingSurge bool
	// OnTime is set if the group is a periodic batch job whose runs are all on time.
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
	// Said is the exporter's forecast. Knowing is the forecast of an oracle that knows the segments' base offsets
	// and the times of retention checks, but not the future.
	Said, Knowing forecast.Pair
	// Severity is the severity of the exporter's verdict: "critical", "warning" or "". If it is unknown, the scorer
	// makes a verdict from Said alone.
	Severity model.Maybe[string]
	// Deadline is the time of the next loss according to the exporter's verdict.
	Deadline model.Maybe[model.Instant]
	// Gone is when the log start passed the offset committed at this poll. It is unknown if the
	// episode ended first.
	Gone model.Maybe[model.Instant]
	// Loss is when the log start next overtook the group. It is Forever if that never happens, and
	// unknown if the episode ended first.
	Loss model.Maybe[model.Instant]
	// States lists the states that count as correct at this poll.
	States []forecast.State
	// Surge says how much traffic rose, and is set only if the floor was later than Gone. It is the ratio of two byte
	// rates: the highest in any poll interval until Gone, and the highest that the exporter could have known. The
	// exporter knows rates from its polls and, for the time before its start, from the time index at a resolution of
	// R/24. Under retention.bytes, the floor assumes a ratio of at most 1.5.
	Surge model.Maybe[float64]
}

// Seen holds the inputs of the baseline rules at one poll.
type Seen struct {
	At        model.Instant
	Start     model.Offset               // The log start offset.
	End       model.Offset               // The log end offset.
	Committed model.Offset               // The committed offset, or a negative value if the group has none.
	Size      model.Bytes                // The size of the log.
	Next      model.Maybe[model.Instant] // The timestamp of the next unread record.
	Oldest    model.Maybe[model.Instant] // The timestamp of the record at the log start.
}

// Event is something that no forecast can foresee, such as a config change. A forecast whose outcome comes after an
// event is scored only on its floor, its state and how soon later forecasts become good again.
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

// Disturbed reports whether an unpredictable event falls between the two times, as [Event.Between] defines it.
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

// Axis is one of the four dimensions of a scenario: the retention rule, the producer, the consumer group and the
// infrastructure.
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
	FutureTimestamp
	Reset
)
