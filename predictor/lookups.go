package predictor

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/internal/lookup"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/losses"
)

// Lookups returns at most max timestamp lookups (ListOffsets by time) that make the forecasts more precise. It
// prefers the most urgent partitions, and returns at most one lookup for each, because a broker rejects duplicates in a
// request. Pass the results to Learn, and repeat until Lookups returns nothing.
func (p *Predictor) Lookups(max int) []model.TimestampLookup {
	if p.snapshot == nil {
		return nil
	}
	p.planLookups()
	needed := p.lookups.take(max, func(*partition) bool { return true })
	return byPartition(p.lookups.appendDeferred(needed, max))
}

// CatchUp returns at most max timestamp lookups, like Lookups, but only for the partitions whose forecasts are
// waiting for lookups that Config.BackgroundLookups put off. A caller that limits how often it calls Lookups per poll
// should allow extra calls of CatchUp.
func (p *Predictor) CatchUp(max int) []model.TimestampLookup {
	if p.snapshot == nil {
		return nil
	}
	p.planLookups()
	if !p.lookups.deferring {
		return nil
	}
	return byPartition(p.lookups.take(max, func(part *partition) bool {
		return part.state.Lookups().AwaitsDeferred(part.state.Log(), part.state.Bases(), p.snapshot.Started)
	}))
}

// byPartition sorts lookups by topic and partition, in place, and returns them.
func byPartition(lookups []model.TimestampLookup) []model.TimestampLookup {
	slices.SortFunc(lookups, func(a, b model.TimestampLookup) int { return a.Key.Compare(b.Key) })
	return lookups
}

// Study returns the next timestamp lookups that find the segment boundaries and past traffic of a topic's logs, even if
// the present retention limits do not need them. Pass the results to Learn, and repeat. Logs is more exact afterwards.
func (p *Predictor) Study(topic string) (out []model.TimestampLookup) {
	p.planLookups()
	for _, part := range p.partitions.Topic(topic) {
		if at, ok := part.state.Lookups().NextForWhatIf(part.state.Log(), part.state.Bases(), p.snapshot.Started); ok {
			out = append(out, model.TimestampLookup{Key: part.key, At: at})
		}
	}
	return out
}

// Scan returns the lookups that find records with future timestamps, at most one per partition. It is for callers
// that poll only once. Over several polls, the lookups from Lookups find such records too.
func (p *Predictor) Scan() (out []model.TimestampLookup) {
	for _, part := range p.partitions.All() {
		if at, ok := lookup.NextForFutureRecord(part.state.Log(), p.snapshot.Started); ok {
			out = append(out, model.TimestampLookup{Key: part.key, At: at})
		}
	}
	return out
}

// Learn adds the results of timestamp lookups to their partitions, and lets those partitions ask for further lookups.
func (p *Predictor) Learn(answers []model.LookupResult) {
	for _, a := range answers {
		part := p.partitions.Get(a.Key)
		if part == nil {
			continue
		}
		if p.stopped.asked[part] {
			p.stopped.learn(part, a)
		} else {
			part.state.Learn(p.snapshot, a)
		}
		p.lookups.add(part)
	}
}

// planLookups tells each partition's lookup planner which offsets need a timestamp, and fills the lookup queue. It does
// so once per poll.
func (p *Predictor) planLookups() {
	if p.lookups.planned || p.snapshot == nil {
		return
	}
	p.index.update(p.partitions.All())
	p.lookups.startPoll(p.index.sorted, p.snapshot.Started, p.cfg.BackgroundLookups)
	skipped := p.skippedOffsets()
	for _, part := range p.index.sorted {
		log, planner := part.state.Log(), part.state.Lookups()
		planner.ClearTargets()
		for _, g := range p.pairs.onPartition(part.key) {
			if !needsTimestamps(g.pair) {
				continue
			}
			// SlowestOffset is the committed offset, or the lowest one if several consumers overwrite each other's commits.
			planner.AddCommitted(max(log.Start(), g.pair.SlowestOffset(log)))
			// If transaction markers follow the committed offset, the first record after them needs a timestamp too.
			committed := g.pair.Offset().Value
			if firstRecord := g.pair.Remainder().FirstRecord(committed); firstRecord > max(log.Start(), committed) {
				planner.AddCommitted(firstRecord)
			}
		}
		if offset, ok := skipped[part]; ok {
			planner.AddCommitted(offset)
		}
		// These further lookups tighten the lower bound on when each of those offsets is deleted.
		part.state.PlanFloorLookups(&p.lookups.scratch)
		p.lookups.plan(part)
	}
}

// needsTimestamps reports whether a forecast is made from the group's offset, which then needs timestamp lookups. That
// holds for a committed offset, for an expired one unless the group has abandoned it, and for the start offset that is
// assumed for a group that must read the partition but never committed there.
func needsTimestamps(pair *pairstate.Pair) bool {
	if pair.HasOffset() {
		return true
	}
	expiredInUse := pair.Expired() && !retired(pair)
	return expiredInUse || pair.AwaitsFirstCommit()
}

// skippedOffsets returns, by partition, the lowest offset that a group has skipped lately and that is still in the log.
// Reports say when such an offset will be deleted, so it needs timestamp lookups like a committed offset.
func (p *Predictor) skippedOffsets() map[*partition]model.Offset {
	lowest := map[*partition]model.Offset{}
	for _, stored := range p.losses.All() {
		if stored.Skipped.Len() == 0 || !stored.ChangedLately(p.snapshot.At) {
			continue
		}
		part := p.partitionOf(stored.Key(), stored.TopicID)
		if part == nil {
			continue
		}
		r := *stored
		setReadable(&r, part.state.Log().Start(), p.snapshot.At)
		if skip := r.Skip(); !skip.IsRisk() && skip.State != losses.SkipRewindPending {
			continue
		}
		if other, seen := lowest[part]; !seen || r.Readable.From < other {
			lowest[part] = r.Readable.From
		}
	}
	return lowest
}

// reviewDeferred does two things for a partition whose low-priority timestamp lookups may be put off, and returns o.
//
// It marks the partition as at risk, which ends the deferral, if a deletion is overdue or unconsumedAtRisk is set. The
// latter means that retention deletes records that a group is not expected to read.
//
// If lookups were put off, it clears the estimates in o that need them and could otherwise raise a false warning.
func reviewDeferred(part *partition, o forecast.Outlook, unconsumedAtRisk bool) forecast.Outlook {
	part.lookups.atRisk = unconsumedAtRisk || o.Overdue.IsKnown()
	if !part.state.Lookups().Deferred() {
		return o
	}
	o.Overdue = model.Maybe[model.Instant]{}
	if part.state.Bases().Pending().IsKnown() {
		// A segment boundary has yet to be looked up, so the size of the active segment is unreliable.
		o.Active = model.Maybe[model.Bytes]{}
	}
	return o
}
