package verdict

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/forecast"
)

// Evidence has the figures that show why a group is at risk. A field is set only for the causes that it bears on.
type Evidence struct {
	// Partitions are those that the cause concerns. The list is empty if that is all on which the group has an offset.
	Partitions []int32
	Members    []Member // Members are those to which Partitions are assigned, if that is known.
	// HasMembers is set if the group has members. Without them, nothing shows whether a stalled consumer still runs.
	HasMembers bool
	// NeverJoined is set if the consumer may keep its own offsets, and so ignore those in Kafka. ResetUnproven is set if such a
	// group has not advanced since its offsets were reset, and CommitsElsewhere if it runs, although it has stalled on Partitions.
	NeverJoined, ResetUnproven, CommitsElsewhere bool
	// Successor is the new ID that has taken over from a stopped group, and was not seen to read its backlog.
	Successor string
	// Overshot is set if an offset was moved beyond the log end, and the plan moves it back.
	Overshot bool
	// SparkFails is set for a Spark query whose next record is deleted, so that it fails at its start.
	SparkFails bool
	// Spark is set for any Spark query. It has no auto.offset.reset.
	Spark bool
	// StartsAtEarliest is set if the operator has said that auto.offset.reset is earliest, and the consumer joins its group.
	StartsAtEarliest bool

	// NoProgressSince is when the group last advanced, or when the exporter first saw it if SinceFirstSeen is set.
	NoProgressSince model.Maybe[model.Instant]
	SinceFirstSeen  bool
	// NoCommitFor is for how long an exporter that has just started has seen no commit. NoCommitOn lists the partitions,
	// unless that holds for all.
	NoCommitFor model.Millis
	NoCommitOn  []int32

	Rates Rates
	Surge Surge
	// AnotherConsumerHelps is set if a new member could take over some of the work of a slow group.
	AnotherConsumerHelps bool

	// Period is the time between two runs of a batch job, or at least that between two departures of a group that keeps leaving.
	Period model.Maybe[model.Millis]
	// Since is when those departures began, or when stale offsets were last current.
	Since model.Instant
}

// Member names a member of a group. A client can choose any name.
type Member struct{ Name, Host string }

// evidence returns the figures for the cause in a, the state of an alert whose message is about c.
func (d *diagnosis) evidence(c *condition, a state) Evidence {
	e := Evidence{HasMembers: d.snapshot.Groups[d.Group].HasMembers(), Rates: a.Rates, Surge: a.Surge, Successor: a.Successor}
	e.NeverJoined = c.pair != nil && c.pair.Standing.NeverJoined
	e.ResetUnproven = slices.ContainsFunc(d.pairs, func(f *forecast.Pair) bool { return f.Position.ResetUnproven })
	e.Overshot = c.pair != nil && c.pair.Position.BeforeOvershoot.IsKnown()
	e.Spark = d.snapshot.Groups[d.Group].Spark
	e.StartsAtEarliest = d.settings.StartsAtEarliest(d.Group, d.Topic) && !e.NeverJoined
	e.SparkFails = e.Spark && slices.ContainsFunc(d.pairs, standsAtDeletedOffset)
	switch a.Cause {
	case NoMembers:
		d.noteLastProgress(&e, d.pairs)
	case Stalled:
		stalled := slices.DeleteFunc(slices.Clone(d.pairs), func(f *forecast.Pair) bool { return !f.HasStopped(d.now) })
		d.notePartitions(&e, stalled)
		d.noteLastProgress(&e, stalled)
		e.CommitsElsewhere = d.commitsElsewhere(c.pair)
	case Slow:
		lagging := d.laggingWith(c.pair)
		d.notePartitions(&e, lagging)
		e.AnotherConsumerHelps = d.anotherConsumerHelps(lagging)
	case Behind:
		d.notePartitions(&e, d.laggingWith(c.pair))
		d.noteMissingCommit(&e, c.pair)
	case Rebalancing:
		if d.departures.areRecurring(d.now) {
			e.Period, e.Since = model.Known(d.departures.Period), d.departures.First
		}
	case Batch:
		e.Period = c.pair.Pace.RunPeriod
	case StaleOffsets:
		e.Since = a.StaleSince
	case NeverCommitted:
		e.Partitions = a.Partitions
		if c.id.name != NotConsumed { // Any other alert may also be about partitions that have an offset.
			e.Partitions = d.uncommittedPartitions()
		}
		if len(e.Partitions) == 0 {
			e.Partitions = []int32{c.pair.Key.Partition}
		}
	default: // The other causes have no figures.
	}
	return e
}

// successor returns Evidence.Successor.
func (d *diagnosis) successor() string {
	name := d.report.Successors[d.Group]
	for i := range d.previous {
		name = cmp.Or(name, d.previous[i].state.Successor)
	}
	if d.snapshot.Groups[d.Group].HasMembers() {
		return ""
	}
	return name
}

// standsAtDeletedOffset reports whether a group has stopped below the log start, or at an offset of a deleted topic.
func standsAtDeletedOffset(f *forecast.Pair) bool {
	return f.IsOutOfRange() && f.Status != forecast.StatusActive || f.Quality.Reason == model.Known(forecast.Recreated)
}

// notePartitions adds the partitions of some pairs to e, with their members, unless those are all that the group reads.
func (d *diagnosis) notePartitions(e *Evidence, pairs []*forecast.Pair) {
	e.Partitions = d.partitionsUnlessAll(pairs)
	for _, a := range d.assignmentsOf(e.Partitions) {
		e.Members = append(e.Members, Member{cmp.Or(a.InstanceID, a.ClientID), a.Host})
	}
}

// partitionsUnlessAll returns the partitions of some pairs, or nil if they include all on which the group has an offset.
func (d *diagnosis) partitionsUnlessAll(pairs []*forecast.Pair) []int32 {
	hasOthers := slices.ContainsFunc(d.pairs, func(f *forecast.Pair) bool {
		return f.Position.IsCommitted() && !slices.Contains(pairs, f)
	})
	if !hasOthers {
		return nil
	}
	return partitionsOf(pairs)
}

// noteLastProgress adds to e since when the group has made no progress, on the partition that has waited longest.
func (d *diagnosis) noteLastProgress(e *Evidence, pairs []*forecast.Pair) {
	for _, f := range pairs {
		if at, known := f.Pace.ProgressAt.Get(); known && at < e.NoProgressSince.Or(model.Forever) {
			e.NoProgressSince = model.Known(d.lastProgress(f))
			// Unmoved means that no progress was ever seen. ProgressAt is then when the exporter first saw the group,
			// unless it is Backdated to an earlier time that a source of offsets outside Kafka has recorded.
			// After the exporter's start, that is when the offset was committed.
			e.SinceFirstSeen = f.Pace.Unmoved && !f.Pace.Backdated && at <= d.past.started
		}
	}
}

// noteMissingCommit adds to e for how long the committed offset of lead has stood still, if it has never been seen to advance.
func (d *diagnosis) noteMissingCommit(e *Evidence, lead *forecast.Pair) {
	if !lead.Pace.Unmoved {
		return
	}
	waited := d.now.Sub(lead.Pace.ProgressAt.Or(d.now))
	appearedAfterStart := lead.Pace.ProgressAt.Or(0) > d.past.started && waited > 0
	if waited.Duration() >= threshold.FirstCommitWait || appearedAfterStart {
		d.noteLastProgress(e, []*forecast.Pair{lead})
		return
	}
	unmoved := slices.DeleteFunc(d.laggingWith(lead), func(f *forecast.Pair) bool { return !f.Pace.Unmoved })
	e.NoCommitFor, e.NoCommitOn = waited, d.partitionsUnlessAll(unmoved)
}

// laggingWith returns a new slice with the forecast lead, and the group's other forecasts on the topic whose lag is
// comparable to that of lead, or larger. Lags are compared as shares of the retention (Used).
func (d *diagnosis) laggingWith(lead *forecast.Pair) []*forecast.Pair {
	return slices.DeleteFunc(slices.Clone(d.pairs), func(f *forecast.Pair) bool {
		lagsFarLess := f.Backlog.Used.Or(0) < comparableLag*lead.Backlog.Used.Or(0)
		return f != lead && (f.KeepsUp() || lagsFarLess)
	})
}

// anotherConsumerHelps reports whether a new member could take over some of the work on these pairs. That is so in a
// share group, and if one of their members has several partitions. If the assignments are unknown, the answer is yes
// unless the topic has a single partition.
func (d *diagnosis) anotherConsumerHelps(pairs []*forecast.Pair) bool {
	if d.snapshot.Groups[d.Group].Kind == model.KindShare {
		return true
	}
	owners := d.assignmentsOf(partitionsOf(pairs))
	if len(owners) == 0 {
		return d.snapshot.Topics[d.Topic].Partitions != 1
	}
	return slices.ContainsFunc(owners, func(a model.Assignment) bool { return len(a.Partitions) > 1 })
}

// assignmentsOf returns the assignments of the members that have at least one of the given partitions of the topic.
func (d *diagnosis) assignmentsOf(partitions []int32) (found []model.Assignment) {
	isWanted := func(partition int32) bool { return slices.Contains(partitions, partition) }
	for _, a := range d.snapshot.Groups[d.Group].Assignments {
		if a.Topic == d.Topic && slices.ContainsFunc(a.Partitions, isWanted) {
			found = append(found, a)
		}
	}
	return found
}

// lastProgress returns the time since which the group has made no progress on a partition, for a message. That is
// f.ProgressAt, unless the offsets are stored outside Kafka and last moved before the first poll (Backdated).
// ProgressAt may then be an estimate that keeps changing, so the time that their source has recorded is used if it is
// earlier.
func (d *diagnosis) lastProgress(f *forecast.Pair) model.Instant {
	at := f.Pace.ProgressAt.Or(d.now)
	if !f.Pace.Backdated {
		return at
	}
	return min(at, d.snapshot.Groups[d.Group].Progressed.Or(at))
}

// staleSince returns when offsets that are stored outside Kafka were last current, or 0 if they are not stale. If a
// previous alert already has such a time, staleSince returns that one. Otherwise a source that is always late would
// change the message in every poll, and each new message is a new Prometheus series.
func (d *diagnosis) staleSince(f *forecast.Pair) model.Instant {
	age, stale := f.Quality.StaleAge.Get()
	if !stale {
		return 0
	}
	for _, a := range d.previous {
		if a.state.StaleSince != 0 {
			return a.state.StaleSince
		}
	}
	return d.now.Add(-age)
}
