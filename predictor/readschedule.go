package predictor

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checktime"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/lookup"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/internal/retention"
)

// readPlan is what the forecasts of one report require of the read schedule.
type readPlan struct {
	partitions []partitionReads // by rank
	lastStable map[model.PartitionKey]bool
	probes     probes
}

type partitionReads struct {
	near      bool // a group may be near the log start, or has stopped reading
	firstLoss model.Instant
}

func (p *Predictor) newReadPlan() readPlan {
	return readPlan{slices.Repeat([]partitionReads{{firstLoss: model.Forever}}, len(p.index.sorted)), map[model.PartitionKey]bool{}, probes{}}
}

// addPair also sets e.hasPosition.
func (plan readPlan) addPair(e *entry, f *Forecast, now model.Instant) {
	if f.stalledWhileRunning(e.group) {
		plan.lastStable[e.part.key] = true
	}
	e.hasPosition = f.Position.IsKnown()
	reads := &plan.partitions[e.part.rank]
	reads.near = reads.near || e.hasPosition && (mayLoseSoon(f, e.part.state.Log(), now) || standsStill(f, e, now))
	if f.State != model.Known(Lost) {
		reads.firstLoss = min(reads.firstLoss, f.Stopped.Or(model.Forever))
	}
}

// readSchedule returns which reads the collector may defer. A log start moves only at retention checks, so it is
// read once after each, unless a group may be near it or has stopped reading. The samples must have been chosen.
func (p *Predictor) readSchedule(plan readPlan, entries []entry, now model.Instant) model.Attention {
	a := model.Attention{
		Sizes:         map[model.PartitionKey]model.Instant{},
		SizesNow:      p.auditor.SizesWanted(p.snapshot.At),
		LastStable:    plan.lastStable,
		SettingsPolls: settingsPolls,
	}
	logStarts := make([]model.Instant, len(p.index.sorted))
	for _, part := range p.index.sorted {
		l, leader := part.state.Log(), part.state.Leader().ID.Or(0)
		checks := checktime.Checks{Interval: retention.CheckInterval(p.snapshot.Brokers[leader], &model.Settings{}), Timing: p.timings[leader]}
		if checks.Interval <= minDeferPolls*p.cfg.Poll {
			continue
		}
		reads := plan.partitions[part.rank]
		near := reads.near || l.Settings().Nominal // a vendor may delete at any time
		for i := p.index.firstEntry[part.rank]; i >= 0 && !near; i = entries[i].next {
			near = entries[i].hasPosition && entries[i].pair.NeedsLogStart()
		}
		if at, read := l.StartRead().At(); read && !near {
			logStarts[part.rank] = checks.NextFinished(at)
		}
		if at, ok := nextSizeRead(l, min(checks.Interval, reads.firstLoss.Sub(now)/sizeReads)); ok {
			a.Sizes[part.key] = at
		}
	}
	for _, onBroker := range plan.probes {
		slices.SortStableFunc(onBroker, func(a, b probe) int { return cmp.Compare(a.deletion, b.deletion) })
		for _, probe := range onBroker[:min(maxProbes, len(onBroker))] {
			logStarts[probe.rank] = 0
		}
	}
	a.LogStarts = p.index.logStarts.update(logStarts, p.index.sorted)
	return a
}

// deferredLogStarts keeps Attention.LogStarts, which between two retention checks is the same in most reports.
type deferredLogStarts struct {
	byRank []model.Instant // 0 where the read is not deferred
	byKey  map[model.PartitionKey]model.Instant
}

// update returns byRank as a map that must not be modified.
func (d *deferredLogStarts) update(byRank []model.Instant, sorted []*partition) map[model.PartitionKey]model.Instant {
	if d.byKey == nil || !slices.Equal(byRank, d.byRank) {
		*d = deferredLogStarts{byRank, make(map[model.PartitionKey]model.Instant, len(d.byKey))}
		for rank, until := range byRank {
			if until != 0 {
				d.byKey[sorted[rank].key] = until
			}
		}
	}
	return d.byKey
}

// mayLoseSoon is also true if the time left is unknown.
func mayLoseSoon(f *Forecast, l *history.Log, now model.Instant) bool {
	if !f.Lag.IsKnown() || f.Reason == model.Known(SingleOffsetGap) {
		return true
	}
	floor := f.Floor
	if f.Basis == 0 && lookup.Skipped(l, f.Position.Or(0)) { // without lookups there is no useful floor
		floor = f.Stopped
	}
	return f.Lag.Or(0) > 0 && floor.Or(now) <= now.Add(nearPolls*l.Poll())
}

// standsStill reports whether a group with unread records has no consumers or has missed a commit. DeleteRecords
// must be seen before such a group resumes, because its reset then looks like catching up.
func standsStill(f *Forecast, e *entry, now model.Instant) bool {
	if f.Lag.Or(0) == 0 || !f.Status.Expected() {
		return false
	}
	c, poll := e.pair.Consumer(), e.part.state.Log().Poll()
	pause := now.Sub(c.State().ActiveAt) - poll/2 // allows for jitter
	return pairstate.ConsumersLeft(e.group) || pause > poll && pause > min(c.CommitInterval(), commitLagAge)
}

// nextSizeRead defers a size read under retention.bytes by at most longest. Intervals are a power of two of polls,
// so that the reads of many partitions coincide.
func nextSizeRead(l *history.Log, longest model.Millis) (model.Instant, bool) {
	if _, known := l.Bytes().Size(); !known || !retention.Sized(l.Settings()) { // a new leader's is read at once
		return 0, false
	}
	every := l.Poll()
	for every*2 <= longest {
		every *= 2
	}
	_, at, _ := l.Volume().Last()
	return at.Add(every - model.Millis(at)%every), every > l.Poll() && l.Volume().Span() > 0
}

// probe is a partition whose next deletion can reveal its broker's check timing.
type probe struct {
	rank     int
	deletion model.Instant
}

// probes holds the candidates by broker.
type probes map[*checktime.Timing][]probe

// add adds a partition if its next deletion is near.
func (ps probes) add(part *partition, deletion model.Maybe[model.Instant], now model.Instant) {
	checks, ahead := part.state.Checks(), nearPolls*part.state.Log().Poll()
	if _, known := checks.Window(); !known {
		ahead += checks.Interval / 2 // the mean wait that the forecast includes
	}
	if at, ok := deletion.Get(); ok && checks.Timing != nil && at <= checks.BrokerTime(now).Add(ahead) {
		ps[checks.Timing] = append(ps[checks.Timing], probe{part.rank, at})
	}
}
