package predictor

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/reset"
)

// Limits of Report.Sample. Groups have their own because brokers before 3.0 take one OffsetFetch per group.
const (
	maxSampledPairs  = 1000
	maxSampledGroups = 100
)

// ObserveSamples takes offsets of the pairs in Report.Sample that were read after the last poll.
// It reports whether they show a loss, which the next Report includes.
func (p *Predictor) ObserveSamples(samples []model.OffsetSample) (lost bool) {
	for _, s := range samples {
		q := p.pairs[s.Key]
		if q == nil || q.reset.tracker == nil {
			continue
		}
		g := p.snapshot.Groups[s.Key.Group]
		r := reset.Reading{At: s.At, Start: s.LogStart, Committed: s.Committed, End: s.End, Sampled: true}
		for _, gap := range q.track(q.reset.tracker, &g, r) {
			lost = p.countGap(s.Key, &g, q, gap) || lost
		}
	}
	return lost
}

// samplePriority orders the pairs that compete for the limits, lowest first.
type samplePriority int

const (
	sampleUndecided samplePriority = iota // passed by the log start, and still reading
	sampleRunning
	sampleStopped // the next poll sees these below the log start, unless they restart just then
)

// pairsToSample chooses the pairs whose offsets are read between polls.
func (p *Predictor) pairsToSample(r *Report, who *roster) (keys []model.PairKey) {
	type candidate struct {
		index    int
		priority samplePriority
		deletion model.Instant
	}
	var candidates []candidate
	for i, e := range who.entries {
		if e.pair == nil {
			continue
		}
		e.pair.reset.sampled = false
		if priority, ok := p.samplePriority(&r.Pairs[i], &who.groups[e.group], e, r.At); ok {
			deletion, _ := r.Pairs[i].Stopped.Get()
			candidates = append(candidates, candidate{i, priority, deletion})
		}
	}
	slices.SortStableFunc(candidates, func(a, b candidate) int {
		return cmp.Or(cmp.Compare(a.priority, b.priority), cmp.Compare(a.deletion, b.deletion))
	})
	groups := map[int]bool{}
	for _, c := range candidates {
		e := who.entries[c.index]
		if len(keys) == maxSampledPairs || len(groups) == maxSampledGroups && !groups[e.group] {
			continue
		}
		groups[e.group], e.pair.reset.sampled = true, true
		if e.pair.reset.tracker == nil {
			e.pair.reset.tracker = new(e.pair.newTracker(e.part))
		}
		keys = append(keys, r.Pairs[c.index].Key)
	}
	return keys
}

// samplePriority returns false for a pair that needs no samples.
func (p *Predictor) samplePriority(f *Forecast, g *model.Group, e entry, now model.Instant) (samplePriority, bool) {
	q := e.pair
	switch {
	case g.Kind == model.KindShare || g.Kind == model.KindExternal || q.absent:
		return 0, false
	case q.reset.tracker != nil && q.reset.tracker.Undecided():
		return sampleUndecided, true
	case q.isLost() || !p.deletionIsNear(f, e, now):
		return 0, false
	case f.Status == StatusActive:
		return sampleRunning, true
	}
	return sampleStopped, f.Status == StatusStopped
}

// deletionIsNear reports whether retention may pass the committed offset of a lagging group within
// the next polls. The estimate may be late by one retention check.
func (p *Predictor) deletionIsNear(f *Forecast, e entry, now model.Instant) bool {
	horizon := now.Add(nearPolls * p.cfg.Poll)
	if floor, ok := f.Floor.Get(); ok && floor > horizon {
		return false
	}
	// With a very short retention the floor is always near, also for groups that keep up.
	if used, ok := f.Used.Get(); ok && used < 0.5 {
		return false
	}
	deletion, ok := f.Stopped.Get()
	return ok && deletion <= horizon.Add(e.part.check)
}
