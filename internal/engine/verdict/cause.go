package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

const emptyState = "Empty"

// causeOf returns why the condition's partition is at risk.
func (s *subject) causeOf(c *condition) Cause {
	f := c.pair
	status, state := StatusOf(f), f.State.Or(0)
	switch {
	case c.risk == Unknown:
		return NoCause
	case c.risk == Skipped, c.risk == Lost:
		return Reset
	case !status.Expected():
		return Cause(status.String())
	case f.StaleAge.IsKnown():
		return StaleOffsets
	case s.departures.recur(s.now) && !OnSchedule(f):
		return Rebalancing
	case state == predictor.Batch:
		return Batch
	case s.membersLeft(f), c.risk == OffsetsExpired && !s.snapshot.Groups[s.group].HasMembers():
		return NoMembers
	case status == predictor.StatusStopped && f.Inputs.GroupState == emptyState && len(s.previous) > 0 && s.previous[0].state.Cause == NoMembers:
		return NoMembers // a commit after an expiry has created the group anew, without a protocol type
	case s.hasLeft():
		return Left
	case hasUncommittedBacklog(f) && !slices.ContainsFunc(s.pairs, s.hasStoppedAtItsOffset):
		return NeverCommitted
	case f.OpenTransaction:
		return OpenTransaction
	case s.hasJustResumed(f):
		return Behind
	case status == predictor.StatusStopped, state == predictor.Stalled, s.commitIsOverdue(f) && s.severityOf(c.deadline, f) == alertconfig.Critical:
		return Stalled
	case state == predictor.Rebalancing:
		return Rebalancing
	case f.Lag == model.Known[model.Offset](0):
		return NoCause
	}
	if _, measured := ratesOf(s.pairs); measured && (state == predictor.Progressing || state == predictor.Lost) || f.Inputs.Pace.IsKnown() && f.Inputs.ProduceRate.IsKnown() {
		return Slow
	}
	return Behind
}

func (s *subject) hasStoppedAtItsOffset(f *predictor.Forecast) bool {
	return f.Position.IsKnown() && s.hasStopped(f)
}

// hasJustResumed reports whether a stalled pair has advanced in this poll, or its group's members have returned in it.
func (s *subject) hasJustResumed(f *predictor.Forecast) bool {
	returned := len(s.previous) > 0 && s.previous[0].state.Cause == NoMembers && s.snapshot.Groups[s.group].HasMembers()
	return returned || f.State == model.Known(predictor.Stalled) && s.hasJustAdvanced(f)
}

// hasLeft reports whether the group has members, of which none subscribes to the topic.
func (s *subject) hasLeft() bool {
	g := s.snapshot.Groups[s.group]
	return g.HasMembers() && g.Subscribed != nil && !g.Subscribed[s.topic]
}

// membersLeft is false for a group that only commits, which is always listed as empty.
func (s *subject) membersLeft(f *predictor.Forecast) bool {
	return f.State == model.Known(predictor.Empty) || f.Inputs.GroupState == emptyState && s.snapshot.Groups[s.group].ProtocolType != ""
}

// why returns the sentence for a cause.
func (s *subject) why(c *condition, a state) string {
	switch a.Cause {
	case NoMembers:
		return sentences("It has stopped: it has no members.", s.sinceText(s.pairs))
	case Stalled:
		return s.stalledText()
	case OpenTransaction:
		return "It is blocked by an open transaction at the last stable offset."
	case Slow:
		return s.slowText(c.pair, a.Rates)
	case Rebalancing:
		if s.departures.recur(s.now) {
			return s.departures.text()
		}
		return "It is rebalancing."
	case Batch:
		return batchText(c.pair, a.Rates)
	case StaleOffsets:
		return staleOffsetsText(a.Told)
	case Behind:
		return s.behindText(c.pair)
	case Left:
		return leftText
	case NeverCommitted:
		return "The group has never committed an offset on " + partitionsText(a.Partitions, c.pair) + "."
	case Abandoned, Remainder:
		return NoteOn(c.pair).Text
	case Reset, NoCause:
	}
	return ""
}

// stalledText names the partitions and their members, unless the group has stalled on all.
func (s *subject) stalledText() string {
	stalled := slices.DeleteFunc(slices.Clone(s.pairs), func(f *predictor.Forecast) bool { return !s.hasStopped(f) })
	if where := s.whereText(stalled); where != "" {
		return sentences("It has stalled"+where+".", s.sinceText(stalled))
	}
	return sentences("It has stalled: its committed offsets do not advance.", s.sinceText(stalled))
}

// slowText names the partitions to which the rates apply, unless they are all.
func (s *subject) slowText(lead *predictor.Forecast, r rates) string {
	if where := s.whereText(s.laggingWith(lead)); where != "" {
		return "It lags" + where + ". There it " + r.clause()
	}
	return "It " + r.clause()
}

// behindText names the partitions that lag, unless all do.
func (s *subject) behindText(lead *predictor.Forecast) string {
	lagging := s.laggingWith(lead)
	where := s.whereText(lagging)
	unmoved := slices.DeleteFunc(lagging, func(f *predictor.Forecast) bool { return !f.Unmoved })
	commit := "commit"
	if s.whereText(unmoved) != "" {
		commit = "commit on " + partitionsText(partitionsOf(unmoved), lead)
	}
	return sentences("It lags"+where+", and its consumption rate is not known.", s.noCommitText(lead, commit))
}

// partitionsText names some partitions, or else that of a pair.
func partitionsText(partitions []int32, otherwise *predictor.Forecast) string {
	if len(partitions) == 0 {
		partitions = []int32{otherwise.Key.Partition}
	}
	if len(partitions) == 1 {
		return fmt.Sprint("partition ", partitions[0])
	}
	return "partitions " + human.List(decimals(partitions), maxNamedPartitions)
}

// ownersText returns a clause with the members that have some partitions, or "" if they are unknown.
func (s *subject) ownersText(partitions []int32) string {
	var names []string
	for _, a := range s.assignmentsOf(partitions) {
		// Any client chooses its own name.
		names = append(names, fmt.Sprintf("%.60s at %.45s", human.Escape(cmp.Or(a.InstanceID, a.ClientID)), human.Escape(a.Host)))
	}
	if len(names) == 0 {
		return ""
	}
	slices.Sort(names)
	return ", assigned to " + human.List(slices.Compact(names), maxNamedMembers)
}

// sinceText says for how long some pairs have left records unread. It is empty if none does.
func (s *subject) sinceText(pairs []*predictor.Forecast) string {
	since, unmoved := model.Forever, false
	for _, f := range pairs {
		if at, known := f.ProgressAt.Get(); known && at < since {
			since, unmoved = s.lastProgress(f), f.Unmoved && !f.Backdated
		}
	}
	switch {
	case since == model.Forever:
		return ""
	case unmoved:
		return "It has made no progress since the exporter first saw it, at " + minuteOf(since) + "."
	}
	return "It has made no progress since " + minuteOf(since) + "."
}

// noCommitText is empty unless a pair has not committed since it was first seen. commit is the phrase for what is missing.
func (s *subject) noCommitText(f *predictor.Forecast, commit string) string {
	waited := s.now.Sub(f.ProgressAt.Or(s.now))
	switch {
	case !f.Unmoved:
		return ""
	case waited >= commitPatience || f.ProgressAt.Or(0) > s.started:
		return s.sinceText([]*predictor.Forecast{f})
	}
	for _, minutes := range []model.Millis{10, 5, 2} { // each new text is a new series
		if waited >= minutes*minute {
			return fmt.Sprintf("It has made no %s in the %d minutes since the exporter started.", commit, minutes)
		}
	}
	return ""
}

func minuteOf(at model.Instant) string {
	return time.UnixMilli(int64(at)).UTC().Format("2006-01-02 15:04 UTC")
}

func batchText(f *predictor.Forecast, r rates) string {
	text := "It reads in batches"
	if period, known := f.Inputs.RunPeriod.Get(); known {
		text = "It runs every " + human.Words(roundPeriod(period))
	}
	if r.fallsBehind() {
		return text + ", and " + r.clause()
	}
	return text + "."
}

// roundPeriod hides the error of a poll, which would change the text.
func roundPeriod(period model.Millis) model.Millis {
	for _, unit := range []model.Millis{24 * 60 * minute, 60 * minute, 5 * minute, minute} {
		if period >= 6*unit {
			return (period + unit/2) / unit * unit
		}
	}
	return period
}
