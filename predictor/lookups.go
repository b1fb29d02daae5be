package predictor

import (
	"slices"

	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/lookup"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// Questions returns the timestamp lookups that narrow the forecasts most: at most max, the most urgent first, and one
// per partition, because a broker rejects duplicates in a request. Pass the results to Learn and repeat until there
// are none.
func (p *Predictor) Questions(max int) []model.TimeQuestion {
	if p.snapshot == nil {
		return nil
	}
	p.planLookups()
	needed := p.lookups.take(max, func(*partition) bool { return true })
	return byPartition(p.lookups.appendDeferred(needed, max))
}

// CatchUp is like Questions, but only for partitions whose forecasts now wait for lookups that
// were deferred (Config.BackgroundLookups). A caller that limits its rounds of Questions should allow more of these.
func (p *Predictor) CatchUp(max int) []model.TimeQuestion {
	if p.snapshot == nil {
		return nil
	}
	if p.planLookups(); !p.lookups.deferring {
		return nil
	}
	return byPartition(p.lookups.take(max, func(part *partition) bool {
		return part.state.Lookups().CatchesUp(part.state.Log(), part.state.Bases(), p.snapshot.Started)
	}))
}

func byPartition(lookups []model.TimeQuestion) []model.TimeQuestion {
	slices.SortFunc(lookups, func(a, b model.TimeQuestion) int { return a.Key.Compare(b.Key) })
	return lookups
}

// Study is like Questions, but maps all logs of one topic whichever limits apply now. It prepares Logs.
func (p *Predictor) Study(topic string) (out []model.TimeQuestion) {
	p.planLookups()
	for _, part := range p.partitions.Topic(topic) {
		if at, ok := part.state.Lookups().Study(part.state.Log(), part.state.Bases(), p.snapshot.Started); ok {
			out = append(out, model.TimeQuestion{Key: part.key, At: at})
		}
	}
	return out
}

// Scan returns the lookups that find records with future timestamps, at most one per partition. It is for callers
// that poll only once: over time, Questions finds them too.
func (p *Predictor) Scan() (out []model.TimeQuestion) {
	for _, part := range p.partitions.All() {
		if at, ok := lookup.Future(part.state.Log(), p.snapshot.Started); ok {
			out = append(out, model.TimeQuestion{Key: part.key, At: at})
		}
	}
	return out
}

// Learn takes the results of timestamp lookups.
func (p *Predictor) Learn(answers []model.TimeAnswer) {
	for _, a := range answers {
		if part := p.partitions.Get(a.Key); part != nil {
			part.state.Learn(p.snapshot, a)
			p.lookups.add(part)
		}
	}
}

// planLookups passes the committed offsets to their partitions, once per poll.
func (p *Predictor) planLookups() {
	if p.lookups.planned || p.snapshot == nil {
		return
	}
	p.index.update(p.partitions.All())
	p.lookups.startPoll(p.index.sorted, p.snapshot.Started, p.cfg.BackgroundLookups)
	skipped := p.skippedOffsets()
	for _, part := range p.index.sorted {
		l, planner := part.state.Log(), part.state.Lookups()
		planner.ClearTargets()
		for _, g := range p.pairs.on(part.key) {
			if o := g.pair.Offset(); needsTimestamps(g.pair) {
				planner.AddCommitted(max(l.Start(), g.pair.Slowest(l)))
				if record := g.pair.Remainder().FirstRecord(o.Value); record > max(l.Start(), o.Value) {
					planner.AddCommitted(record)
				}
			}
		}
		if o, ok := skipped[part]; ok {
			planner.AddCommitted(o)
		}
		part.state.PlanFloorLookups(&p.lookups.scratch)
		p.lookups.plan(part)
	}
}

// needsTimestamps reports whether a pair is forecast from its offset.
func needsTimestamps(q *pairstate.Pair) bool {
	return q.HasOffset() || q.Expired() && !retired(q) || q.Assumed() && q.Required()
}

// skippedOffsets returns, by partition, the first offset that a group has skipped lately and can still read.
// Its deadline is reported like that of a committed offset.
func (p *Predictor) skippedOffsets() map[*partition]model.Offset {
	first := map[*partition]model.Offset{}
	for _, r := range p.losses.all {
		part := p.partitions.Get(r.Key().PartitionKey)
		if part == nil || part.state.ID() != r.TopicID || r.Rewound || p.snapshot.At.Sub(r.Updated).Duration() >= threshold.UnresolvedLoss {
			continue
		}
		o := max(r.Skipped.From, part.state.Log().Start())
		if lowest, seen := first[part]; o < r.Skipped.To && (!seen || o < lowest) {
			first[part] = o
		}
	}
	return first
}

// reviewDeferred marks the partitions on which the report shows a risk that no committed offset does. Where lookups
// were deferred, it withholds the estimates that could raise a false topic finding.
func reviewDeferred(part *partition, o Outlook, unconsumed bool) Outlook {
	part.lookups.atRisk = unconsumed || o.Overdue.IsKnown()
	if part.state.Lookups().Deferred() {
		o.Overdue = model.Maybe[model.Instant]{}
		if part.state.Bases().Pending().IsKnown() {
			o.Active = model.Maybe[model.Bytes]{}
		}
	}
	return o
}
