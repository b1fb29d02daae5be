package predictor

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/readers"
)

// samplePriority decides whose committed offsets are also read between polls if there are too many candidates. Lower
// values go first.
type samplePriority int

const (
	// sampleUndecided is for a group that is still reading although the log start has passed an offset that it committed.
	// Its next commits show whether it had already read the deleted records or was reset past them.
	sampleUndecided samplePriority = iota
	// sampleRunning is for a running group whose unread records may soon be deleted. It could reset its offset before the
	// next poll, which would hide the loss.
	sampleRunning
	// sampleStopped is for a stopped group whose unread records may soon be deleted. It has a low priority, because the
	// next poll finds it below the log start anyway, unless the group restarts just then.
	sampleStopped
	// sampleSkipped is for a group that has skipped records. It could rewind, read them and catch up before the next
	// poll, and the rewind would then go unnoticed.
	sampleSkipped
)

// sampleCandidates are the pairs whose offsets are worth reading between polls.
type sampleCandidates []sampleCandidate

// sampleCandidate is a group on a partition whose committed offset may be chosen to be read between polls.
type sampleCandidate struct {
	entry    int32 // entry is the pair's position in Index.Entries.
	priority samplePriority
	deletion model.Instant // deletion is when the next unread offset is expected to be deleted, or 0.
}

// add lists e, the i-th entry of the report, as a candidate if its committed offset should be read between polls. It
// first clears the mark that the previous report's choice left on e.Pair. awaitsRewind is set if the group has skipped
// records that it could still rewind to.
func (all *sampleCandidates) add(i int32, e *readers.Entry, f *forecast.Pair, awaitsRewind bool, now model.Instant) {
	if e.Pair == nil {
		return
	}
	e.Pair.SetSampled(e.Part.State.Log(), false)
	if priority, ok := priorityOf(f, e, now); ok {
		*all = append(*all, sampleCandidate{i, priority, f.Stopped().Or(0)})
	} else if awaitsRewind && e.Pair.HasOffset() {
		*all = append(*all, sampleCandidate{entry: i, priority: sampleSkipped})
	}
}

// choose returns the groups and partitions whose offsets are to be read between polls, by priority and then by the
// nearest deletion, within maxSampledPairs and maxSampledGroups. It turns on the detection of offset resets
// (SetSampled) for them, except for those that are only watched for a rewind.
func (all *sampleCandidates) choose(entries []readers.Entry) (keys []model.PairKey) {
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
		exceedsGroups := len(groups) == maxSampledGroups && !groups[e.Group]
		if len(keys) == maxSampledPairs || exceedsGroups {
			continue
		}
		groups[e.Group] = true
		e.Pair.SetSampled(e.Part.State.Log(), c.priority != sampleSkipped)
		keys = append(keys, model.PairKey{Group: e.Group.Name, PartitionKey: e.Part.Key})
	}
	return keys
}

// priorityOf returns how important it is to read a pair's offset between polls in order to detect a loss. It returns
// false if the pair needs no such samples.
func priorityOf(f *forecast.Pair, e *readers.Entry, now model.Instant) (samplePriority, bool) {
	g, pair := e.Group, e.Pair
	switch {
	case g.Kind == model.KindExternal || pair.IsRemoved():
		return 0, false
	case pair.ResetUndecided(): // The group's next commits may reveal a loss that an offset reset has hidden.
		return sampleUndecided, true
	case pair.Losses().BelowLogStart():
		// A group below the log start that still commits may lose further records before the next poll.
		return sampleRunning, f.Status == forecast.StatusActive
	case !deletionIsNear(f, e, now):
		return 0, false
	case f.Status == forecast.StatusActive:
		return sampleRunning, true
	}
	return sampleStopped, f.Status == forecast.StatusStopped
}

// deletionIsNear reports whether retention may pass the committed offset of a lagging group within the next polls.
func deletionIsNear(f *forecast.Pair, e *readers.Entry, now model.Instant) bool {
	horizon := now.Add(nearPolls * e.Part.State.Log().Poll())
	// f.IfStopped.Floor is a lower bound on the deletion time, and f.Backlog.Used is the share of retention that the lag takes up.
	floorIsNear := f.IfStopped.Floor.Or(now) <= horizon
	lags := f.Backlog.Used.Or(1) >= minSampledUsed
	if !floorIsNear || !lags {
		return false
	}
	// f.Stopped is the best estimate of the deletion time. It may be late by one interval between retention checks.
	estimate, known := f.Stopped().Get()
	return known && estimate <= horizon.Add(e.Part.State.Checks().Interval)
}
