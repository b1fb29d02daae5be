package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// emptyState is Kafka's state of a group without members.
const emptyState = "Empty"

// causeOf returns why the condition's partition is at risk. If several causes apply, the first in the list below wins.
func (s *subject) causeOf(c *condition) Cause {
	f := c.pair
	status := StatusOf(f)
	pairState := f.State.Or(0)
	switch {
	case c.risk == Unknown:
		return NoCause
	case c.risk == Skipped, c.risk == Lost:
		// A group that has skipped records, or has moved past lost ones, has had its offset reset.
		return Reset
	case !status.Expected():
		// The group is not expected to read the partition, and its status, such as "abandoned", says why.
		return Cause(status.String())
	case f.StaleAge.IsKnown():
		// The group stores its offsets outside Kafka, and they are out of date.
		return StaleOffsets
	case s.departures.areRecurring(s.now) && !OnSchedule(f):
		// The group keeps losing all its members, and is not a batch job that will run in time.
		return Rebalancing
	case pairState == predictor.Batch:
		return Batch
	case s.stoppedWithoutMembers(c):
		return NoMembers
	case s.hasLeftTopic():
		return Left
	case hasUncommittedBacklog(f) && !slices.ContainsFunc(s.pairs, s.hasStoppedAtItsOffset):
		return NeverCommitted
	case f.OpenTransaction:
		return OpenTransaction
	case s.hasJustResumed(f):
		// Behind means that the group lags at a rate that is not known yet, and Slow that the rate is known.
		return Behind
	case status == predictor.StatusStopped, pairState == predictor.Stalled, s.pagesForOverdueCommit(c):
		return Stalled
	case pairState == predictor.Rebalancing:
		return Rebalancing
	case f.Lag == model.Known[model.Offset](0):
		return NoCause
	case s.ratesAreKnown(f):
		return Slow
	}
	return Behind
}

// stoppedWithoutMembers reports whether the condition's partition is not being read because the group has no members.
func (s *subject) stoppedWithoutMembers(c *condition) bool {
	f := c.pair
	if s.hasLostAllMembers(f) {
		return true
	}
	if c.risk == OffsetsExpired && !s.snapshot.Groups[s.group].HasMembers() {
		return true
	}
	// A commit after the offsets have expired makes Kafka create the group anew, as if it had never had members. Only
	// the cause in the previous verdict then shows that the group had members and lost them.
	isStoppedAndEmpty := StatusOf(f) == predictor.StatusStopped && f.Inputs.GroupState == emptyState
	return isStoppedAndEmpty && s.previousCause() == NoMembers
}

// pagesForOverdueCommit reports whether the committed offset on the partition of c has not advanced since the exporter
// first saw it, for too long, and that is why c can page: the offset will expire, or the deadline of c is near enough.
func (s *subject) pagesForOverdueCommit(c *condition) bool {
	if !s.commitIsOverdue(c.pair) {
		return false
	}
	return c.risk == OffsetsExpire || s.severityOfDeadline(c.deadline, c.pair) == alertconfig.Critical
}

// ratesAreKnown reports whether a message about the forecast f can say how fast records are read and written. If the
// group is advancing or below the log start on that partition, a rate from any lagging partition of the topic is
// enough.
func (s *subject) ratesAreKnown(f *predictor.Forecast) bool {
	if f.Inputs.RecentRead.IsKnown() {
		return true
	}
	_, measured := ratesOf(s.pairs)
	pairState := f.State.Or(0)
	return measured && (pairState == predictor.Progressing || pairState == predictor.Lost)
}

// hasStoppedAtItsOffset reports whether the group has a committed offset on the partition of f, and has stopped reading
// the records after it.
func (s *subject) hasStoppedAtItsOffset(f *predictor.Forecast) bool {
	return f.Position.IsKnown() && s.hasStopped(f)
}

// hasJustResumed reports whether the group has only just started to read again: its members have returned since the
// last verdict, or its committed offset has advanced in this poll while the forecast f still calls it stalled.
func (s *subject) hasJustResumed(f *predictor.Forecast) bool {
	if s.previousCause() == NoMembers && s.snapshot.Groups[s.group].HasMembers() {
		return true
	}
	return f.State == model.Known(predictor.Stalled) && s.hasJustAdvanced(f)
}

// hasLeftTopic reports whether the group has members, and it is known that none of them subscribes to the topic.
func (s *subject) hasLeftTopic() bool {
	group := s.snapshot.Groups[s.group]
	return group.HasMembers() && group.Subscribed != nil && !group.Subscribed[s.topic]
}

// hasLostAllMembers reports whether the group had members and has none at present. A group that commits offsets without
// ever joining does not count: Kafka always lists it as Empty, and without a protocol type.
func (s *subject) hasLostAllMembers(f *predictor.Forecast) bool {
	if f.State == model.Known(predictor.Empty) {
		return true
	}
	return f.Inputs.GroupState == emptyState && s.snapshot.Groups[s.group].ProtocolType != ""
}

// why returns the sentences that explain an alert's cause, or "" if the cause needs none. c is the condition that the
// message describes, and a is the alert's state.
func (s *subject) why(c *condition, a state) string {
	switch a.Cause {
	case NoMembers:
		return sentences("It has stopped: it has no members.", s.noProgressSinceText(s.pairs))
	case Stalled:
		return s.stalledText()
	case OpenTransaction:
		return "It is blocked by an open transaction at the last stable offset."
	case Slow:
		return s.slowText(c.pair, a.Rates)
	case Rebalancing:
		if s.departures.areRecurring(s.now) {
			return s.departures.text()
		}
		return "It is rebalancing."
	case Batch:
		return batchText(c.pair, a.Rates)
	case StaleOffsets:
		return staleOffsetsText(a.StaleSince)
	case Behind:
		return s.behindText(c.pair)
	case Left:
		return leftText
	case NeverCommitted:
		partitions := a.Partitions
		if c.id.name != NotConsumed { // Any other alert may also be about partitions that have an offset.
			partitions = s.uncommittedPartitions()
		}
		return "The group has never committed an offset on " + partitionsText(partitions, c.pair) + "."
	case Abandoned, Remainder:
		return NoteOn(c.pair).Text
	case Reset, NoCause:
		// These causes need no sentence, because the rest of the message says all that is known.
	}
	return ""
}

// stalledText says that the group has stalled, and since when. If only some partitions have stalled, it names them and
// their members.
func (s *subject) stalledText() string {
	stalled := slices.DeleteFunc(slices.Clone(s.pairs), func(f *predictor.Forecast) bool { return !s.hasStopped(f) })
	what := "It has stalled"
	if s.isDownOrStuck(Stalled) {
		what = "It has stopped committing"
	}
	return sentences(what+s.whereText(stalled)+".", s.noProgressSinceText(stalled))
}

// isDownOrStuck reports whether a group has stalled without members. Its consumers do not join it, so nothing shows whether
// they still run.
func (s *subject) isDownOrStuck(cause Cause) bool {
	return cause == Stalled && !s.snapshot.Groups[s.group].HasMembers()
}

// slowText says how fast the group reads and how fast records are written. lead is the forecast of the partition that
// the alert is about. If only some partitions lag as much as that one, the text names them, because the rates are
// theirs.
func (s *subject) slowText(lead *predictor.Forecast, r rates) string {
	if where := s.whereText(s.laggingWith(lead)); where != "" {
		return "It lags" + where + ". There it " + r.clause()
	}
	return "It " + r.clause()
}

// behindText says that the group lags at an unknown rate, and for how long it has not committed on the partition of
// lead, which the alert is about. If only some partitions lag or lack a commit, it names them.
func (s *subject) behindText(lead *predictor.Forecast) string {
	lagging := s.laggingWith(lead)
	where := s.whereText(lagging)
	// Unmoved means that the committed offset has not advanced since the exporter first saw it.
	unmoved := slices.DeleteFunc(lagging, func(f *predictor.Forecast) bool { return !f.Unmoved })
	commit := "commit"
	onlyOnSomePartitions := s.whereText(unmoved) != ""
	if onlyOnSomePartitions {
		commit = "commit on " + partitionsText(partitionsOf(unmoved), lead)
	}
	return sentences("It lags"+where+", and its consumption rate is not known.", s.noCommitText(lead, commit))
}

// partitionsText returns a phrase such as "partition 2". If the list is empty, it names the partition of fallback.
func partitionsText(partitions []int32, fallback *predictor.Forecast) string {
	if len(partitions) == 0 {
		partitions = []int32{fallback.Key.Partition}
	}
	if len(partitions) == 1 {
		return fmt.Sprint("partition ", partitions[0])
	}
	return "partitions " + human.List(partitionStrings(partitions), maxNamedPartitions)
}

// assignedToText returns a clause such as ", assigned to app-2 at 10.0.0.2" that names the members to which the
// partitions are assigned. It returns "" if the assignments are unknown.
func (s *subject) assignedToText(partitions []int32) string {
	var names []string
	for _, a := range s.assignmentsOf(partitions) {
		// A client can choose any name, so the name and the host are escaped and cut short.
		names = append(names, fmt.Sprintf("%.60s at %.45s", human.Escape(cmp.Or(a.InstanceID, a.ClientID)), human.Escape(a.Host)))
	}
	if len(names) == 0 {
		return ""
	}
	slices.Sort(names)
	return ", assigned to " + human.List(slices.Compact(names), maxNamedMembers)
}

// noProgressSinceText returns a sentence that says since when the group has made no progress, on the partition that has
// waited longest. It returns "" if the group keeps up on all the given partitions.
func (s *subject) noProgressSinceText(pairs []*predictor.Forecast) string {
	since := model.Forever
	sinceFirstSeen := false
	for _, f := range pairs {
		if at, known := f.ProgressAt.Get(); known && at < since {
			since = s.lastProgress(f)
			// Unmoved means that no progress was ever seen. ProgressAt is then when the exporter first saw the group,
			// unless it is Backdated to an earlier time that a source of offsets outside Kafka has recorded.
			// After the exporter's start, that is when the offset was committed.
			sinceFirstSeen = f.Unmoved && !f.Backdated && at <= s.started
		}
	}
	switch {
	case since == model.Forever:
		return ""
	case sinceFirstSeen:
		return "It has made no progress since the exporter first saw it, at " + minuteOf(since) + "."
	}
	return "It has made no progress since " + minuteOf(since) + "."
}

// noCommitText returns a sentence that says for how long a committed offset has stood still since the exporter first
// saw it. It returns "" if the offset has advanced, or if the exporter has only just started. commit is a phrase such
// as "commit on partition 2".
func (s *subject) noCommitText(f *predictor.Forecast, commit string) string {
	if !f.Unmoved {
		return ""
	}
	waited := s.now.Sub(f.ProgressAt.Or(s.now))
	appearedAfterStart := f.ProgressAt.Or(0) > s.started
	if waited.Duration() >= threshold.FirstCommitWait || appearedAfterStart {
		return s.noProgressSinceText([]*predictor.Forecast{f})
	}
	// The time waited is rounded down to a few fixed values, because the text is a Prometheus label value, and each new
	// value starts a new series.
	for _, minutes := range []model.Millis{10, 5, 2} {
		if waited >= minutes*minute {
			return fmt.Sprintf("It has made no %s in the %d minutes since the exporter started.", commit, minutes)
		}
	}
	return ""
}

// minuteOf formats an instant for a message, in UTC and without seconds.
func minuteOf(at model.Instant) string {
	return time.UnixMilli(int64(at)).UTC().Format("2006-01-02 15:04 UTC")
}

// batchText says that the group runs on a schedule, and how often if that is known. It adds the rates if the group
// reads less than is written.
func batchText(f *predictor.Forecast, r rates) string {
	text := "It reads in batches"
	if period, known := f.Inputs.RunPeriod.Get(); known {
		text = "It runs every " + strings.TrimPrefix(human.Words(roundPeriod(period)), "1 ")
	}
	if r.fallsBehind() {
		return text + ", and " + r.clause()
	}
	return text + "."
}

// roundPeriod rounds a duration to days, hours, 5 minutes or minutes, whichever is the largest unit of which it has at
// least six. A measured duration varies with the timing of the polls, and without rounding the message would keep
// changing.
func roundPeriod(period model.Millis) model.Millis {
	for _, unit := range []model.Millis{24 * 60 * minute, 60 * minute, 5 * minute, minute} {
		if period >= 6*unit {
			return roundTo(period, unit)
		}
	}
	return period
}

// roundTo rounds a positive duration to the nearest multiple of unit.
func roundTo(duration, unit model.Millis) model.Millis { return (duration + unit/2) / unit * unit }
