package readers

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
	"kafka-retention-exporter/predictor/internal/expiry"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/predictor/remembered"
)

// Restore loads the checkpoints of a state file that was saved at a time. Those of a group take effect when a poll finds it.
// topicIDs has the topic ID of the pairs that were saved without one.
func (rs *Set) Restore(
	at model.Instant, groups []checkpoint.Group, pairs []SavedPair, records []losses.Record, topicIDs map[model.PartitionKey]model.TopicID,
) {
	rs.saved = newSavedState(at)
	for _, record := range records {
		rs.losses.Insert(record)
	}
	hasPairs := map[string]bool{}
	for _, pair := range pairs {
		pair.ID = cmp.Or(pair.ID, topicIDs[pair.Key().PartitionKey])
		if worthRestoring(&pair) {
			rs.saved.pairs[pair.Key()] = pair
			hasPairs[pair.Group] = true
		}
	}
	rs.groups.RestoreListing(at, hasPairs)
	for _, g := range groups {
		lastSeen := max(g.Busy, g.Gone) // Busy is when the group last had members, and Gone when it vanished.
		if hasPairs[g.Group] || at.Sub(lastSeen) < MaxSavedAge {
			rs.groups.Restore(g)
		}
	}
}

// Save returns the checkpoints for a state file, each list in a fixed order.
func (rs *Set) Save() ([]checkpoint.Group, []SavedPair) {
	everyGroup := func(string) bool { return true }
	return rs.groups.Save(rs.commits(everyGroup)), rs.savePairs(rs.snapshot.At)
}

// LossList returns the recorded losses, to save or merge them.
func (rs *Set) LossList() *losses.List { return &rs.losses }

// Remembered returns the groups whose offsets have gone, to list, save or restore them.
func (rs *Set) Remembered() *remembered.Store { return rs.remembered }

// SavedPair is the state of one group on one partition.
type SavedPair = pairstate.Saved

// savePair converts the state of one group on one partition to its form in the state file. If the group stores its
// offsets outside Kafka, it adds the time at which they were up to date (Group.Told).
func (rs *Set) savePair(key model.PairKey, pair *pairstate.Pair, now model.Instant) SavedPair {
	saved := pair.Save(key, now)
	saved.SourceAt = rs.snapshot.Groups[key.Group].Told.Or(0)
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
	return saved.Ago < MaxSavedAge || expired || external
}

// savePairs returns a checkpoint for each pair (one group on one partition), ordered by group and partition. It
// includes the loaded checkpoints that no poll has found in the cluster yet, until their age (Ago) reaches MaxSavedAge,
// and the expired offsets of the groups that are yet to be remembered.
func (rs *Set) savePairs(now model.Instant) (out []SavedPair) {
	out = slices.Grow(out, len(rs.saved.pairs)+rs.pairs.count)
	for _, saved := range rs.saved.pairs {
		saved.Ago += now.Sub(rs.saved.at)
		if saved.Ago < MaxSavedAge || saved.Expired && rs.groups.History(saved.Group).Gone != 0 {
			out = append(out, saved)
		}
	}
	notFound := len(out)
	for key, pair := range rs.pairs.byGroup {
		part, offset := rs.logs.Get(key.PartitionKey), pair.Offset()
		// An offset that has expired or was deleted is saved only while the exporter still polls its partition.
		offsetMatters := offset.Known && (!offset.Removed || part != nil)
		if !offsetMatters && !pair.Assumed() && !lostWithTopic(pair, now) {
			continue
		}
		saved := rs.savePair(key, pair, now)
		if part != nil && part.State.ID() == saved.ID {
			saved.ID = model.TopicID{} // This saves space. On loading, the ID is copied from the partition's checkpoint.
		}
		out = append(out, saved)
	}
	if notFound > 0 {
		slices.SortFunc(out, func(a, b SavedPair) int {
			return cmp.Or(cmp.Compare(a.Group, b.Group), a.Key().Compare(b.Key().PartitionKey))
		})
	}
	return out
}

// commits returns, for each selected group, the last commit of each of its pairs. A commit is included even if the
// coordinator has removed the offset since.
func (rs *Set) commits(selected func(group string) bool) map[string][]expiry.Commit {
	out := map[string][]expiry.Commit{}
	for key, pair := range rs.pairs.all {
		if !selected(key.Group) || !pair.LastCommit().Seen() {
			continue
		}
		list := out[key.Group]
		if list == nil {
			list = make([]expiry.Commit, 0, rs.snapshot.Groups[key.Group].Offsets.Len())
		}
		out[key.Group] = append(list, pair.ExpiryFacts(key.Topic))
	}
	return out
}
