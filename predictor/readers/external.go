package readers

import (
	"cmp"
	"maps"

	"kafka-retention-exporter/model"
)

// withUnreadableSources fills in the groups whose offsets are stored outside Kafka and could not be read in this poll.
// Each gets its last known offsets, from the checkpoint if necessary, and in Lapses the time at which they become
// stale. It never modifies s: the result is a copy if a group was filled in, and otherwise s itself.
func (rs *Set) withUnreadableSources(s *model.Snapshot) *model.Snapshot {
	out := s
	for name, g := range s.Groups {
		if _, fresh := g.OffsetsRead.FreshSince(s.Started); fresh || g.Kind != model.KindExternal {
			continue
		}
		if _, read := g.OffsetsRead.Get(); !read {
			g = rs.restoreSource(g, s)
		}
		readAt, read := g.OffsetsRead.At()
		if !read {
			continue
		}
		staleAt := readAt.Add(max(unreadablePolls*rs.poll, minUnreadable))
		g.Lapses = model.Known(min(g.Lapses.Or(staleAt), staleAt))
		if out == s {
			out = new(*s)
			out.Groups = maps.Clone(s.Groups)
		}
		out.Groups[name] = g
	}
	return out
}

// restoreSource returns g with the offsets from the checkpoint, and with Told set to when they were up to date. It is
// for a group whose offsets are stored outside Kafka and have not been read since the exporter started.
func (rs *Set) restoreSource(g model.Group, s *model.Snapshot) model.Group {
	offsets := map[model.PartitionKey]model.Read[model.Commit]{}
	add := func(saved SavedPair, savedAt model.Instant) {
		key := saved.Key().PartitionKey
		part, polled := s.Partitions.Lookup(key)
		sameLog := polled && part.TopicID == saved.ID
		offsetGone := saved.Expired || saved.NoOffset || saved.TopicDeleted != 0
		if !sameLog || offsetGone {
			return
		}
		readAt := min(savedAt.Add(-saved.Ago), s.Started-1) // The offset must not look as if this poll had read it.
		offsets[key] = model.ReadAt(model.Commit{Offset: saved.Position, LeaderEpoch: -1}, readAt)
		if newest, ok := g.OffsetsRead.At(); !ok || readAt > newest {
			g.OffsetsRead = model.ReadAt(struct{}{}, readAt)
			g.Told = model.Known(cmp.Or(saved.SourceAt, readAt))
		}
	}
	for key, saved := range rs.saved.pairs {
		if key.Group == g.Name {
			add(saved, rs.saved.at)
		}
	}
	// An earlier poll may already have moved the group's checkpoints from rs.saved to the live state in rs.pairs.
	for key, pair := range rs.pairs.all {
		if key.Group == g.Name {
			add(rs.savePair(key, pair, s.At), s.At)
		}
	}
	g.Offsets = model.OffsetsOf(offsets)
	return g
}
