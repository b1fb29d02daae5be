package predictor

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/internal/checktime"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/lookup"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/internal/retention"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/predictor/readers"
)

// readPlan collects, while a report is built, which offsets and sizes must be read from Kafka at the next polls.
// readSchedule turns it into the schedule for the collector.
type readPlan struct {
	partitions []partitionReads // partitions has one element per partition, in key order.
	// lastStable holds the partitions whose last stable offset must be read, because a running group is stalled there.
	lastStable map[model.PartitionKey]bool
	probes     probes
}

// partitionReads holds what decides how often a partition's log start offset and size are read from Kafka.
type partitionReads struct {
	// needsLogStart is set if the log start offset must be read at every poll, because a group may be near that offset or
	// has stopped reading.
	needsLogStart bool
	// firstLoss is the soonest estimated time at which any group would lose records if it stopped now. Groups that are
	// already below the log start do not count.
	firstLoss model.Instant
	// unconsumedAtRisk is set if retention deletes records that a group is not expected to read.
	unconsumedAtRisk bool
}

// newReadPlan returns a plan in which no partition needs a read yet.
func (p *Predictor) newReadPlan() readPlan {
	return readPlan{
		partitions: slices.Repeat([]partitionReads{{firstLoss: model.Forever}}, len(p.logs.All())),
		lastStable: map[model.PartitionKey]bool{},
		probes:     probes{},
	}
}

// addPair notes which of the partition's offsets must be read at every poll, given f, the forecast for one group on it.
// It also updates the partition's soonest loss time.
func (plan readPlan) addPair(e *readers.Entry, f *forecast.Pair, now model.Instant) {
	if forecast.StalledWhileRunning(f, e.Group) {
		// The last stable offset shows whether the group is waiting for an open transaction.
		plan.lastStable[e.Part.Key] = true
	}
	reads := &plan.partitions[e.Part.Rank]
	reads.unconsumedAtRisk = reads.unconsumedAtRisk || f.Unconsumed.AtRisk()
	if f.Position.IsCommitted() && !reads.needsLogStart {
		reads.needsLogStart = mayLoseSoon(f, e.Part.State.Log(), now) || missesCommits(f, e, now)
	}
	if f.State != model.Known(forecast.Lost) {
		// f.Stopped is when the group would lose records if it stopped now.
		reads.firstLoss = min(reads.firstLoss, f.Stopped().Or(model.Forever))
	}
}

// readSchedule returns which reads of log start offsets and sizes the collector may defer, and until when. Retention
// moves a log start offset only at a retention check, so that offset is read once after each check, unless a group may
// be near it or has stopped reading.
//
// Call it after sampleCandidates.choose, because a group whose offset is read between polls needs the log start offset
// at every poll.
func (p *Predictor) readSchedule(plan readPlan, index *readers.Index, now model.Instant) model.ReadSchedule {
	schedule := model.ReadSchedule{
		Sizes:         map[model.PartitionKey]model.Instant{},
		SizesNow:      p.logs.Auditor().SizesWanted(p.snapshot.At),
		LastStable:    plan.lastStable,
		Topics:        p.readers.Remembered().Topics(),
		SettingsPolls: settingsPolls,
	}
	// deferUntil holds, for each partition in key order, until when the read of its log start offset may be put off. 0
	// means that the offset is read at every poll.
	deferUntil := make([]model.Instant, len(p.logs.All()))
	for _, part := range p.logs.All() {
		log, leader := part.State.Log(), part.State.Leader().ID.Or(0)
		checks := checktime.Checks{
			Interval: retention.CheckInterval(p.snapshot.Brokers[leader], &model.Settings{}),
			Timing:   p.logs.Timing(leader),
		}
		if checks.Interval <= minDeferPolls*p.cfg.Poll {
			continue
		}
		reads := plan.partitions[part.Rank]
		// Nominal marks a broker that is not Apache Kafka, and so is not known to delete only at periodic retention checks.
		deletesAnyTime := log.Settings().Nominal
		everyPoll := reads.needsLogStart || deletesAnyTime || lossCountNeedsLogStart(part, index)
		if readAt, read := log.StartRead().At(); read && !everyPoll {
			deferUntil[part.Rank] = checks.NextFinished(readAt)
		}
		// Read the size at least sizeReads times in the time that is left until a group could lose records.
		longestSizeWait := min(checks.Interval, reads.firstLoss.Sub(now)/sizeReads)
		if at, ok := nextSizeRead(log, longestSizeWait); ok {
			schedule.Sizes[part.Key] = at
		}
	}
	// On each broker, read the log start offsets that are expected to move soonest at every poll. The poll in which they
	// move shows when that broker runs its retention checks.
	for _, onBroker := range plan.probes {
		slices.SortStableFunc(onBroker, func(a, b probe) int { return cmp.Compare(a.deletion, b.deletion) })
		for _, probe := range onBroker[:min(maxProbes, len(onBroker))] {
			deferUntil[probe.rank] = 0
		}
	}
	schedule.LogStarts = p.logStarts.update(deferUntil, p.logs.Order())
	return schedule
}

// lossCountNeedsLogStart reports whether the partition's log start offset must be read at every poll to count the
// losses of any group that has a committed offset on it.
func lossCountNeedsLogStart(part *logs.Partition, index *readers.Index) bool {
	for e := range index.On(part) {
		if e.HasOffset() && e.Pair.NeedsLogStart() {
			return true
		}
	}
	return false
}

// deferredLogStarts caches the map in ReadSchedule.LogStarts, which says until when the read of each log start offset is
// deferred. Between two retention checks, most reports have the same map.
type deferredLogStarts struct {
	// byRank holds, for each partition in key order, until when the read of its log start offset is deferred, or 0.
	byRank []model.Instant
	order  *logs.Order
	byKey  map[model.PartitionKey]model.Instant
}

// update converts byRank, which has one time for each partition in order, to a map by partition key without the zero
// times. It returns the cached map if the times are unchanged, so callers must not modify the result.
func (d *deferredLogStarts) update(byRank []model.Instant, order *logs.Order) map[model.PartitionKey]model.Instant {
	if d.order != order || !slices.Equal(byRank, d.byRank) {
		*d = deferredLogStarts{byRank, order, make(map[model.PartitionKey]model.Instant, len(d.byKey))}
		for rank, until := range byRank {
			if until != 0 {
				d.byKey[order.Keys()[rank]] = until
			}
		}
	}
	return d.byKey
}

// mayLoseSoon reports whether retention may delete an unread record of the pair within nearPolls polls. It is also true
// if the time left is unknown.
func mayLoseSoon(f *forecast.Pair, log *history.Log, now model.Instant) bool {
	// SingleOffsetGap means that the committed offset is just one below the log start.
	if !f.Lag().IsKnown() || f.Quality.Reason == model.Known(forecast.SingleOffsetGap) {
		return true
	}
	// Floor is a lower bound on the deletion time of the next unread record, and Stopped is the best estimate of that
	// time. Basis is 0 if no input is missing.
	earliestLoss := f.IfStopped.Floor
	if f.Log.Basis == 0 && lookup.SkippedAsRecent(log, f.Position.Committed().Or(0)) {
		// The timestamp of a recent offset on a tiered topic is not looked up, so the lower bound would be far too early.
		// Use the best estimate of the deletion time instead.
		earliestLoss = f.Stopped()
	}
	return f.Lag().Or(0) > 0 && earliestLoss.Or(now) <= now.Add(nearPolls*log.Poll())
}

// missesCommits reports whether a group with unread records has no consumers or has missed a commit. It reacts sooner
// than StatusStopped. The caller then reads the log start offset at every poll, to notice a DeleteRecords call before
// the group resumes: afterwards, the group's offset reset would look like catching up.
func missesCommits(f *forecast.Pair, e *readers.Entry, now model.Instant) bool {
	if f.Lag().Or(0) == 0 || !f.Status.Expected() {
		return false
	}
	if pairstate.ConsumersLeft(e.Group) {
		return true
	}
	tracker, poll := e.Pair.Consumer(), e.Part.State.Log().Poll()
	pause := now.Sub(tracker.State().ActiveAt) - poll/2 // Subtract half a poll interval to allow for jitter.
	return pause > poll && pause > min(tracker.CommitInterval(), forecast.CommitLagAge)
}

// nextSizeRead returns when the size of a log under retention.bytes must next be read, which is at most longest after
// the last read. It returns false if the read cannot be deferred. The wait is a power of two times the poll interval,
// and is aligned to the clock, so that the reads of many partitions coincide.
func nextSizeRead(log *history.Log, longest model.Millis) (model.Instant, bool) {
	_, sizeKnown := log.Bytes().Size() // After a leader change the size is unknown, and so is read at once.
	if !sizeKnown || log.SizeIsEstimated() || !retention.Sized(log.Settings()) {
		return 0, false
	}
	interval := log.Poll()
	for interval*2 <= longest {
		interval *= 2
	}
	_, lastRead, _ := log.AppendedBytes().Last()
	nextMultiple := lastRead.Add(interval - model.Millis(lastRead)%interval)
	hasByteRate := log.AppendedBytes().Span() > 0
	return nextMultiple, interval > log.Poll() && hasByteRate
}

// probe is a partition whose next deletion can reveal when its broker runs retention checks.
type probe struct {
	rank     int
	deletion model.Instant
}

// probes holds, by broker, the partitions whose next deletion can reveal when retention checks run. A broker is
// identified by the timing of its retention checks.
type probes map[*checktime.Timing][]probe

// add lists a partition as one that can reveal when its broker runs retention checks, if its next deletion is expected
// within the next few polls.
func (ps probes) add(part *logs.Partition, deletion model.Maybe[model.Instant], now model.Instant) {
	checks := part.State.Checks()
	at, known := deletion.Get()
	if !known || checks.Timing == nil {
		return
	}
	ahead := nearPolls * part.State.Log().Poll()
	if _, timed := checks.KnownWithin(); !timed {
		// While it is unknown when the checks run, at includes a mean wait of half a check interval. The deletion may come
		// that much sooner, so look further ahead.
		ahead += checks.Interval / 2
	}
	if at <= checks.BrokerTime(now).Add(ahead) {
		ps[checks.Timing] = append(ps[checks.Timing], probe{part.Rank, at})
	}
}
