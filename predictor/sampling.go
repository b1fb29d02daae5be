package predictor

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/model"
)

// ObserveSamples updates the pairs in Report.Sample with offsets that were read after the last poll. It reports whether
// those offsets show a loss, which the next Report then includes.
func (p *Predictor) ObserveSamples(samples []model.OffsetSample) (lost bool) {
	for _, s := range samples {
		if pair := p.pairs.get(s.Key); pair != nil {
			g := p.snapshot.Groups[s.Key.Group]
			losses := pair.ObserveSample(&g, s)
			p.losses.record(s.Key, &g, losses)
			lost = lost || len(losses) > 0
			p.losses.observeSample(s, pair.Offset().Topic)
		}
	}
	return lost
}

// samplePriority decides which pairs are sampled between polls if there are too many candidates. Lower values go first.
type samplePriority int

const (
	// sampleUndecided is for a group that the log start has passed and that is still reading. Its next commits show
	// whether it has lost records.
	sampleUndecided samplePriority = iota
	// sampleRunning is for a running group that a deletion may overtake. It could reset its offset before the next poll.
	sampleRunning
	// sampleStopped is for a stopped group near a deletion. The next poll finds it below the log start even without
	// samples, unless the group restarts just then.
	sampleStopped
	// sampleSkipped is for a group that has skipped records. It could rewind and catch up again before the next poll.
	sampleSkipped
)

// sampleCandidates are the pairs whose offsets are worth reading between polls.
type sampleCandidates []sampleCandidate

// sampleCandidate is a pair that competes for being sampled between polls.
type sampleCandidate struct {
	entry    int32 // entry is the pair's position in index.entries.
	priority samplePriority
	deletion model.Instant // deletion is when the next unread offset is expected to be deleted, or 0.
}

// add marks the pair of e, the i-th entry, as not being read between polls, and makes it a candidate for such reads if
// it needs them. awaitsRewind is set if the pair has skipped records that it could still rewind to.
func (all *sampleCandidates) add(i int32, e *entry, f *Forecast, awaitsRewind bool, now model.Instant) {
	if e.pair == nil {
		return
	}
	e.pair.SetSampled(e.part.state.Log(), false)
	if priority, ok := priorityOf(f, e, now); ok {
		*all = append(*all, sampleCandidate{i, priority, f.Stopped.Or(0)})
	} else if awaitsRewind && e.pair.HasOffset() {
		*all = append(*all, sampleCandidate{entry: i, priority: sampleSkipped})
	}
}

// choose returns the pairs to sample, by priority and then by the nearest deletion, within maxSampledPairs and
// maxSampledGroups. It marks them as sampled, except for pairs that are only watched for a rewind.
func (all *sampleCandidates) choose(entries []entry) (keys []model.PairKey) {
	slices.SortFunc(*all, func(a, b sampleCandidate) int {
		return cmp.Or(
			cmp.Compare(a.priority, b.priority),
			cmp.Compare(a.deletion, b.deletion),
			cmp.Compare(a.entry, b.entry),
		)
	})
	groups := map[*model.Group]bool{}
	for _, c := range *all {
		e := &entries[c.entry]
		exceedsGroups := len(groups) == maxSampledGroups && !groups[e.group]
		if len(keys) == maxSampledPairs || exceedsGroups {
			continue
		}
		groups[e.group] = true
		e.pair.SetSampled(e.part.state.Log(), c.priority != sampleSkipped)
		keys = append(keys, model.PairKey{Group: e.group.Name, PartitionKey: e.part.key})
	}
	return keys
}

// priorityOf returns how important it is to read a pair's offset between polls in order to detect a loss. It returns
// false if the pair needs no such samples.
func priorityOf(f *Forecast, e *entry, now model.Instant) (samplePriority, bool) {
	g, pair := e.group, e.pair
	switch {
	case g.Kind == model.KindExternal || pair.Offset().Removed:
		return 0, false
	case pair.ResetUndecided():
		return sampleUndecided, true
	case pair.Losses().BelowLogStart():
		// A group below the log start that still commits may be overtaken again before the next poll.
		return sampleRunning, f.Status == StatusActive
	case !deletionIsNear(f, e, now):
		return 0, false
	case f.Status == StatusActive:
		return sampleRunning, true
	}
	return sampleStopped, f.Status == StatusStopped
}

// deletionIsNear reports whether retention may pass the committed offset of a lagging group within the next polls.
func deletionIsNear(f *Forecast, e *entry, now model.Instant) bool {
	horizon := now.Add(nearPolls * e.part.state.Log().Poll())
	floorIsNear := f.Floor.Or(now) <= horizon
	lags := f.Used.Or(1) >= minSampledUsed
	if !floorIsNear || !lags {
		return false
	}
	// The estimated deletion time may be late by one retention check.
	estimate, known := f.Stopped.Get()
	return known && estimate <= horizon.Add(e.part.state.Checks().Interval)
}
