package verdict

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/alertconfig"
)

// Cause is why a group is at risk. Its values appear in the label and the JSON field "cause".
type Cause string

// These are the causes that a verdict can have. Abandoned, Left, NeverCommitted and Remainder say why a group is not
// expected to read, and are named after the forecast.Status values that explain them.
const (
	NoCause         Cause = ""
	NoMembers       Cause = "no_members"
	Stalled         Cause = "stalled"
	OpenTransaction Cause = "open_transaction" // The group has stalled at the last stable offset.
	Slow            Cause = "slow"
	Rebalancing     Cause = "rebalancing"
	Batch           Cause = "batch"         // The group runs on a schedule.
	OffsetReset     Cause = "reset"         // The group's offset has jumped past records that are still in the log.
	StaleOffsets    Cause = "stale_offsets" // The group's offsets come from an external source, and are out of date.
	Behind          Cause = "behind"        // The group lags, and its consumption rate is unknown.
	Abandoned       Cause = "abandoned"
	Left            Cause = "left"
	NeverCommitted  Cause = "never_committed"
	Remainder       Cause = "remainder"
)

// diagnosis finds out why a group is at risk, and collects the evidence for that.
type diagnosis struct{ *situation }

// causeAndRates returns why the partition of lead is at risk, and the read and write rates to quote in the message.
// stated are the rates in the previous message, which stay while they are close to the present rates.
func (d *diagnosis) causeAndRates(lead *condition, stated Rates) (Cause, Rates) {
	cause := d.causeOf(lead)
	// Behind means that the group lags at an unknown rate, and Losing that it is below the log start.
	if cause == Behind && lead.risk == Losing && d.previousCause() == Slow {
		// No consumption rate is measured below the log start, so a slow group keeps its last cause and rates.
		return Slow, d.previous[0].state.Rates
	}
	if cause == Batch && !lead.pair.Pace.RecentRead.IsKnown() {
		return Batch, Rates{}
	}
	described := d.pairs
	if cause == Slow {
		described = d.laggingWith(lead.pair)
	}
	current, _ := ratesOf(described)
	// The sum over several partitions must not hide that the group falls behind where it will lose records.
	gainsWhereItMatters := lead.deadline == never() || timeToCatchUp(lead.pair) > 0
	if cause == Slow && gainsWhereItMatters {
		current.CatchUp = timeToCatchUp(described...)
	}
	return cause, stated.update(current)
}

// causeOf returns why the condition's partition is at risk. If several causes apply, the first in the list below wins.
func (d *diagnosis) causeOf(c *condition) Cause {
	f := c.pair
	status := f.Status
	pairState := f.State.Or(0)
	switch {
	case c.risk == Unknown, c.risk == Lost:
		// A group that has moved past its loss is no longer at risk, and the present shows nothing of why it was.
		return NoCause
	case c.risk == Skipped:
		return OffsetReset
	case !status.Expected():
		// The group is not expected to read the partition, and its status, such as "abandoned", says why.
		return Cause(status.String())
	case f.Quality.StaleAge.IsKnown():
		// The group stores its offsets outside Kafka, and they are out of date.
		return StaleOffsets
	case d.departures.areRecurring(d.now) && !OnSchedule(f):
		// The group keeps losing all its members, and is not a batch job that will run in time.
		return Rebalancing
	case pairState == forecast.Batch:
		return Batch
	case f.HasUncommittedBacklog() && slices.ContainsFunc(d.pairs, OnSchedule):
		// A job that runs in time has no members between its runs, but that is not why these records wait.
		return NeverCommitted
	case d.stoppedWithoutMembers(c):
		return NoMembers
	case d.hasLeftTopic():
		return Left
	case f.HasUncommittedBacklog() && !slices.ContainsFunc(d.pairs, d.hasStoppedAtItsOffset):
		return NeverCommitted
	case f.Backlog.OpenTransaction:
		return OpenTransaction
	case d.hasJustResumed(f):
		// Behind means that the group lags at a rate that is not known yet, and Slow that the rate is known.
		return Behind
	case status == forecast.StatusStopped, pairState == forecast.Stalled, d.pagesForOverdueCommit(c), c.isOverdue:
		return Stalled
	case pairState == forecast.Rebalancing:
		return Rebalancing
	case f.Lag() == model.Known[model.Offset](0):
		return NoCause
	case d.ratesAreKnown(f):
		return Slow
	}
	return Behind
}

// stoppedWithoutMembers reports whether the condition's partition is not being read because the group has no members.
func (d *diagnosis) stoppedWithoutMembers(c *condition) bool {
	f := c.pair
	if d.hasLostAllMembers(f) {
		return true
	}
	hasExpired := c.risk == OffsetsExpired || d.wasRestored(f) && !f.Standing.NeverJoined
	if hasExpired && !d.snapshot.Groups[d.Group].HasMembers() {
		return true
	}
	// A commit after the offsets have expired makes Kafka create the group anew, as if it had never had members. Only
	// the cause in the previous verdict then shows that the group had members and lost them.
	isStoppedAndEmpty := f.Status == forecast.StatusStopped && f.Standing.GroupState == model.EmptyState
	return isStoppedAndEmpty && d.previousCause() == NoMembers
}

// pagesForOverdueCommit reports whether the committed offset on the partition of c has not advanced since the exporter
// first saw it, for too long, and that is why c can page: the offset will expire, or the deadline of c is near enough.
func (d *diagnosis) pagesForOverdueCommit(c *condition) bool {
	if !c.pair.CommitIsOverdue(d.now) {
		return false
	}
	return c.risk == OffsetsExpire || d.thresholds.severityOfDeadline(c.deadline, c.pair) == alertconfig.Critical
}

// ratesAreKnown reports whether a message about the forecast f can say how fast records are read and written. If the
// group is advancing or below the log start on that partition, a rate from any lagging partition of the topic is
// enough.
func (d *diagnosis) ratesAreKnown(f *forecast.Pair) bool {
	if f.Pace.RecentRead.IsKnown() {
		return true
	}
	_, measured := ratesOf(d.pairs)
	pairState := f.State.Or(0)
	return measured && (pairState == forecast.Progressing || pairState == forecast.Lost)
}

// hasJustResumed reports whether the group has only just started to read again: its members have returned since the
// last verdict, or its committed offset has advanced in this poll while the forecast f still calls it stalled.
func (d *diagnosis) hasJustResumed(f *forecast.Pair) bool {
	hadNoMembers := slices.ContainsFunc(d.previous, func(a Alert) bool { return a.state.Cause == NoMembers })
	if hadNoMembers && d.snapshot.Groups[d.Group].HasMembers() {
		return true
	}
	return f.State == model.Known(forecast.Stalled) && d.hasJustAdvanced(f)
}

// hasJustAdvanced reports whether the group has a backlog on the partition, and its committed offset has advanced in
// this poll.
func (d *diagnosis) hasJustAdvanced(f *forecast.Pair) bool {
	advancedAt, hasBacklog := f.Pace.ProgressAt.Get() // ProgressAt is unknown while the group keeps up.
	// If no advance was ever seen (Unmoved), ProgressAt is not the time of one. Started is when this poll began.
	return hasBacklog && !f.Pace.Unmoved && advancedAt >= d.snapshot.Started
}
