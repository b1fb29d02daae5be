package predictor

import (
	"cmp"
	"maps"

	"kafka-retention-exporter/model"
)

// withUnreadableSources returns s, or a copy in which the external sources that the poll could not read are
// complete: they have their last known offsets, also from before a restart, and the time at which those become stale.
func (p *Predictor) withUnreadableSources(s *model.Snapshot) *model.Snapshot {
	out := s
	for name, g := range s.Groups {
		if _, fresh := g.OffsetsRead.FreshSince(s.Started); fresh || g.Kind != model.KindExternal {
			continue
		}
		if _, read := g.OffsetsRead.Get(); !read {
			g = p.recallSource(g, s)
		}
		readAt, read := g.OffsetsRead.At()
		if !read {
			continue
		}
		stale := readAt.Add(max(unreadablePolls*p.cfg.Poll, minUnreadable))
		g.Lapses = model.Known(min(g.Lapses.Or(stale), stale))
		if out == s {
			out = new(*s)
			out.Groups = maps.Clone(s.Groups)
		}
		out.Groups[name] = g
	}
	return out
}

// recallSource adds the offsets of the checkpoint to a source that was not read since the start.
func (p *Predictor) recallSource(g model.Group, s *model.Snapshot) model.Group {
	g.Offsets = map[model.PartitionKey]model.Read[model.Commit]{}
	add := func(m PairMemory, savedAt model.Instant) {
		part, polled := s.Partitions[m.key().PartitionKey]
		if !polled || part.TopicID != m.ID || m.Expired || m.NoOffset || m.TopicDeleted != 0 {
			return
		}
		readAt := min(savedAt.Add(-m.Ago), s.Started-1)
		g.Offsets[m.key().PartitionKey] = model.ReadAt(model.Commit{Offset: m.Position, LeaderEpoch: -1}, readAt)
		if last, ok := g.OffsetsRead.At(); !ok || readAt > last {
			g.OffsetsRead, g.Told = model.ReadAt(struct{}{}, readAt), model.Known(cmp.Or(m.SourceAt, readAt))
		}
	}
	for key, m := range p.saved.pairs {
		if key.Group == g.Name {
			add(m, p.saved.at)
		}
	}
	for key, q := range p.pairs.all { // restored by an earlier poll
		if key.Group == g.Name {
			add(p.savePair(key, q, s.At), s.At)
		}
	}
	return g
}
