package logs

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/lookup"
)

// Searches are timestamp lookups that do not serve the forecast of a deletion. They take turns with those that do.
type Searches interface {
	// SearchesOn reports whether a search needs lookups on a partition in this poll.
	SearchesOn(*Partition) bool
	// NextLookup returns the timestamp to look up next on a partition, if a search needs one. An urgent one comes first.
	NextLookup(*Partition) (at model.Instant, urgent, ok bool)
	// Learn takes the result of that lookup.
	Learn(*Partition, model.LookupResult)
}

// LookupsArePlanned reports whether PlanLookups has run since the last poll.
func (ls *Set) LookupsArePlanned() bool { return ls.lookups.planned }

// PlanLookups fills the queue from which Lookups and CatchUp take. appendOffsets appends the offsets of a partition whose
// deletion is to be forecast.
func (ls *Set) PlanLookups(appendOffsets func([]model.Offset, *Partition) []model.Offset, searches Searches) {
	ls.lookups.searches = searches
	ls.lookups.startPoll(ls.All(), ls.snapshot.Started, ls.cfg.BackgroundLookups)
	var offsets []model.Offset
	for _, part := range ls.All() {
		planner := part.State.Lookups()
		planner.ClearTargets()
		offsets = appendOffsets(offsets[:0], part)
		for _, offset := range offsets {
			planner.AddCommitted(offset)
		}
		// These further lookups tighten the lower bound on when each of those offsets is deleted.
		part.State.PlanFloorLookups(&ls.lookups.scratch)
		ls.lookups.plan(part)
	}
}

// Lookups returns at most max timestamp lookups (ListOffsets by time) that make the forecasts more precise. It
// prefers the most urgent partitions, and returns at most one lookup for each, because a broker rejects duplicates in a
// request. Pass the results to Learn, and repeat until Lookups returns nothing.
func (ls *Set) Lookups(max int) []model.TimestampLookup {
	needed := ls.lookups.take(max, func(*Partition) bool { return true })
	return byPartition(ls.lookups.appendDeferred(needed, max))
}

// LookupsOn is like Lookups for only some topics. It leaves out the lookups that Config.BackgroundLookups puts off.
func (ls *Set) LookupsOn(topics map[string]bool, max int) []model.TimestampLookup {
	return byPartition(ls.lookups.take(max, func(part *Partition) bool { return topics[part.Key.Topic] }))
}

// CatchUp returns at most max timestamp lookups, like Lookups, but only for the partitions whose forecasts are
// waiting for lookups that Config.BackgroundLookups put off. A caller that limits how often it calls Lookups per poll
// should allow extra calls of CatchUp.
func (ls *Set) CatchUp(max int) []model.TimestampLookup {
	if !ls.lookups.deferring {
		return nil
	}
	return byPartition(ls.lookups.take(max, func(part *Partition) bool {
		return part.State.Lookups().AwaitsDeferred(part.State.Log(), part.State.Bases(), ls.snapshot.Started)
	}))
}

// byPartition sorts lookups by topic and partition, in place, and returns them.
func byPartition(lookups []model.TimestampLookup) []model.TimestampLookup {
	slices.SortFunc(lookups, func(a, b model.TimestampLookup) int { return a.Key.Compare(b.Key) })
	return lookups
}

// Study returns the next timestamp lookups that find the segment boundaries and past traffic of a topic's logs, even if
// the present retention limits do not need them. Pass the results to Learn, and repeat. Layout is more exact afterwards.
func (ls *Set) Study(topic string) (out []model.TimestampLookup) {
	for _, part := range ls.partitions.Topic(topic) {
		if at, ok := part.State.Lookups().NextForWhatIf(part.State.Log(), part.State.Bases(), ls.snapshot.Started); ok {
			out = append(out, model.TimestampLookup{Key: part.Key, At: at})
		}
	}
	return out
}

// Scan returns the lookups that find records with future timestamps, at most one per partition. It is for callers
// that poll only once. Over several polls, the lookups from Lookups find such records too.
func (ls *Set) Scan() (out []model.TimestampLookup) {
	for _, part := range ls.partitions.All() {
		if at, ok := lookup.NextForFutureRecord(part.State.Log(), ls.snapshot.Started); ok {
			out = append(out, model.TimestampLookup{Key: part.Key, At: at})
		}
	}
	return out
}

// Learn adds the results of timestamp lookups to their partitions, and lets those partitions ask for further lookups.
func (ls *Set) Learn(answers []model.LookupResult) {
	for _, a := range answers {
		part := ls.partitions.Get(a.Key)
		if part == nil {
			continue
		}
		if ls.lookups.askedBySearch[part] {
			delete(ls.lookups.askedBySearch, part)
			ls.lookups.searches.Learn(part, a)
		} else {
			part.State.Learn(ls.snapshot, a)
		}
		ls.lookups.add(part)
	}
}

// SetAtRisk says whether records on the partition are at risk, so that even its low-priority lookups must not wait.
func (p *Partition) SetAtRisk(atRisk bool) { p.lookups.atRisk = atRisk }

// WithoutDeferred returns an outlook without the estimates that need lookups which were put off. They could raise a false warning.
func (p *Partition) WithoutDeferred(o Outlook) Outlook {
	if !p.State.Lookups().Deferred() {
		return o
	}
	o.Overdue = model.Maybe[model.Instant]{}
	if p.State.Bases().Pending().IsKnown() {
		// A segment boundary has yet to be looked up, so the size of the active segment is unreliable.
		o.Active = model.Maybe[model.Bytes]{}
	}
	return o
}
