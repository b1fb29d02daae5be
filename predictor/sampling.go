package predictor

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/model"
)

// ObserveSamples takes offsets of the pairs in Report.Sample that were read after the last poll.
// It reports whether they show a loss, which the next Report includes.
func (p *Predictor) ObserveSamples(samples []model.OffsetSample) (lost bool) {
	for _, s := range samples {
		if q := p.pairs.get(s.Key); q != nil {
			g := p.snapshot.Groups[s.Key.Group]
			losses := q.ObserveSample(&g, s)
			p.losses.record(s.Key, &g, losses)
			lost = lost || len(losses) > 0
			p.losses.observeSample(s, q.Offset().Topic)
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
	sampleSkipped // after a rewind they may catch up again before the next poll
)

// sampleCandidates are the pairs whose offsets are worth reading between polls.
type sampleCandidates []sampleCandidate

type sampleCandidate struct {
	entry    int32
	priority samplePriority
	deletion model.Instant
}

// add ends the sampling of the i-th entry, and makes it a candidate if it needs more. skipped is set if it
// awaits a rewind.
func (all *sampleCandidates) add(i int32, e *entry, f *Forecast, skipped bool, now model.Instant) {
	if e.pair == nil {
		return
	}
	e.pair.SetSampled(e.part.state.Log(), false)
	if priority, ok := priorityOf(f, e, now); ok {
		*all = append(*all, sampleCandidate{i, priority, f.Stopped.Or(0)})
	} else if skipped && e.pair.HasOffset() {
		*all = append(*all, sampleCandidate{entry: i, priority: sampleSkipped})
	}
}

// choose marks the candidates that fit the limits as sampled, and returns them.
func (all *sampleCandidates) choose(entries []entry) (keys []model.PairKey) {
	slices.SortFunc(*all, func(a, b sampleCandidate) int {
		return cmp.Or(cmp.Compare(a.priority, b.priority), cmp.Compare(a.deletion, b.deletion), cmp.Compare(a.entry, b.entry))
	})
	groups := map[*model.Group]bool{}
	for _, c := range *all {
		e := &entries[c.entry]
		if len(keys) == maxSampledPairs || len(groups) == maxSampledGroups && !groups[e.group] {
			continue
		}
		groups[e.group] = true
		e.pair.SetSampled(e.part.state.Log(), c.priority != sampleSkipped)
		keys = append(keys, model.PairKey{Group: e.group.Name, PartitionKey: e.part.key})
	}
	return keys
}

// priorityOf returns false for a pair that needs no samples.
func priorityOf(f *Forecast, e *entry, now model.Instant) (samplePriority, bool) {
	g, q := e.group, e.pair
	switch {
	case g.Kind == model.KindExternal || q.Offset().Removed:
		return 0, false
	case q.ResetUndecided():
		return sampleUndecided, true
	case q.Losses().Below(): // one that still commits may be overtaken again before the next poll
		return sampleRunning, f.Status == StatusActive
	case !deletionIsNear(f, e, now):
		return 0, false
	case f.Status == StatusActive:
		return sampleRunning, true
	}
	return sampleStopped, f.Status == StatusStopped
}

// deletionIsNear reports whether retention may pass the committed offset of a lagging group within
// the next polls. The estimate may be late by one retention check.
func deletionIsNear(f *Forecast, e *entry, now model.Instant) bool {
	horizon := now.Add(nearPolls * e.part.state.Log().Poll())
	return f.Floor.Or(now) <= horizon && f.Used.Or(1) >= minSampledUsed &&
		f.Stopped.IsKnown() && f.Stopped.Or(0) <= horizon.Add(e.part.state.Checks().Interval)
}
