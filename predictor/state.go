package predictor

import (
	"cmp"
	"maps"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
	"kafka-retention-exporter/predictor/internal/checktime"
	"kafka-retention-exporter/predictor/internal/expiry"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/losses"
)

// Saved is what the predictor has learned and cannot read from Kafka again.
type Saved struct {
	At model.Instant // At is the time of the last poll.
	// Timings say when each broker runs its retention checks.
	Timings []checkpoint.Timing
	// Errors are those of past forecasts, pooled over similar partitions. They set the width of the prediction intervals.
	Errors        []checkpoint.Errors
	Groups        []checkpoint.Group
	Partitions    []checkpoint.Partition
	Pairs         []SavedPair
	Losses        []losses.Record
	DroppedLosses []losses.Dropped
}

// SavedPair is the state of one group on one partition.
type SavedPair = pairstate.Saved

// savePair converts the state of one group on one partition to its form in the state file. If the group stores its
// offsets outside Kafka, it adds the time at which they were up to date (Group.Told).
func (p *Predictor) savePair(key model.PairKey, pair *pairstate.Pair, now model.Instant) SavedPair {
	saved := pair.Save(key, now)
	saved.SourceAt = p.snapshot.Groups[key.Group].Told.Or(0)
	return saved
}

// worthRestoring reports whether a saved offset is recent enough to load; saved.Ago is its age when it was saved. Expired
// offsets, and offsets that are stored outside Kafka, are loaded at any age.
func worthRestoring(saved *SavedPair) bool {
	if saved.Ago < 0 {
		return false
	}
	expired := saved.Expired && !saved.Deleted
	external := saved.SourceAt != 0
	return saved.Ago < maxSavedAge || expired || external
}

// Restore loads a state before the first poll. The saved state of a partition or group takes effect when a poll finds
// it, and only as far as it still matches the cluster. After the first poll, Restore only merges the list of losses,
// which another exporter may have saved.
func (p *Predictor) Restore(state Saved) {
	for _, dropped := range state.DroppedLosses {
		p.losses.NoteDropped(dropped)
	}
	if p.snapshot != nil {
		p.losses.Merge(state.Losses)
		return
	}
	p.saved = newSavedState(state.At)
	for _, timing := range state.Timings {
		p.timings[timing.Broker] = checktime.Restore(timing)
	}
	for _, errors := range state.Errors {
		p.errors.Restore(errors)
	}
	for _, record := range state.Losses {
		p.losses.Insert(record)
	}
	topicIDs := map[model.PartitionKey]model.TopicID{}
	for _, part := range state.Partitions {
		topicIDs[part.Key()] = part.ID
		if state.At.Sub(part.At) < maxSavedAge {
			p.saved.partitions[part.Key()] = part
		}
	}
	hasPairs := map[string]bool{}
	for _, pair := range state.Pairs {
		pair.ID = cmp.Or(pair.ID, topicIDs[pair.Key().PartitionKey])
		if worthRestoring(&pair) {
			p.saved.pairs[pair.Key()] = pair
			hasPairs[pair.Group] = true
		}
	}
	p.groups.RestoreListing(state.At, hasPairs)
	for _, g := range state.Groups {
		// g.Busy is when the group last had members.
		if hasPairs[g.Group] || state.At.Sub(g.Busy) < maxSavedAge {
			p.groups.Restore(g)
		}
	}
}

// Save returns the state, with its lists in a fixed order. It is empty before the first poll.
func (p *Predictor) Save() Saved {
	if p.snapshot == nil {
		return Saved{}
	}
	state := Saved{At: p.snapshot.At}
	state.Pairs = p.savePairs(p.snapshot.At)
	state.Losses, state.DroppedLosses = p.losses.Copy(), p.losses.ListDropped()
	for _, id := range slices.Sorted(maps.Keys(p.timings)) {
		state.Timings = append(state.Timings, p.timings[id].Save(id))
	}
	state.Errors = p.errors.Save()
	everyGroup := func(string) bool { return true }
	state.Groups = p.groups.Save(p.commits(everyGroup))
	state.Partitions = p.savePartitions()
	return state
}

// savePartitions returns the checkpoints of the partitions, in key order. A loaded checkpoint that no poll has validated
// yet is passed on unchanged. A partition whose log start offset was never read is left out.
func (p *Predictor) savePartitions() (out []checkpoint.Partition) {
	out = slices.Grow(out, p.snapshot.Partitions.Len())
	for _, saved := range p.saved.partitions {
		out = append(out, saved)
	}
	for _, part := range p.partitions.All() {
		if _, read := part.state.Log().StartRead().Get(); read && !has(p.saved.partitions, part.key) {
			saved := part.state.Save(part.key)
			part.errors.Save(&saved)
			out = append(out, saved)
		}
	}
	slices.SortFunc(out, func(a, b checkpoint.Partition) int { return a.Key().Compare(b.Key()) })
	return out
}

// savePairs returns a checkpoint for each pair (one group on one partition), ordered by group and partition. It
// includes the loaded checkpoints that no poll has found in the cluster yet, until their age (Ago) reaches maxSavedAge,
// and the expired offsets of the groups that are still remembered.
func (p *Predictor) savePairs(now model.Instant) (out []SavedPair) {
	out = slices.Grow(out, len(p.saved.pairs)+p.pairs.count)
	for _, saved := range p.saved.pairs {
		saved.Ago += now.Sub(p.saved.at)
		if saved.Ago < maxSavedAge || saved.Expired && p.groups.Gone(saved.Group) {
			out = append(out, saved)
		}
	}
	for key, pair := range p.pairs.all {
		part, offset := p.partitions.Get(key.PartitionKey), pair.Offset()
		// An offset that has expired or was deleted is saved only while the exporter still polls its partition.
		offsetMatters := offset.Known && (!offset.Removed || part != nil)
		if !offsetMatters && !pair.Assumed() && !lostWithTopic(pair, now) {
			continue
		}
		saved := p.savePair(key, pair, now)
		if part != nil && part.state.ID() == saved.ID {
			saved.ID = model.TopicID{} // This saves space. On loading, the ID is copied from the partition's checkpoint.
		}
		out = append(out, saved)
	}
	slices.SortFunc(out, func(a, b SavedPair) int {
		return cmp.Or(cmp.Compare(a.Group, b.Group), a.Key().Compare(b.Key().PartitionKey))
	})
	return out
}

// commits returns, for each selected group, the last commit of each of its pairs. A commit is included even if the
// coordinator has removed the offset since.
func (p *Predictor) commits(selected func(group string) bool) map[string][]expiry.Commit {
	out := map[string][]expiry.Commit{}
	for key, pair := range p.pairs.all {
		if !selected(key.Group) || !pair.LastCommit().Seen() {
			continue
		}
		list := out[key.Group]
		if list == nil {
			list = make([]expiry.Commit, 0, p.snapshot.Groups[key.Group].Offsets.Len())
		}
		out[key.Group] = append(list, pair.ExpiryFacts(key.Topic))
	}
	return out
}
