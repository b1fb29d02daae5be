package protect

import (
	"cmp"
	"maps"
	"slices"
	"sort"
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// This file decides which offsets are saved; see [SavedOffset].

const (
	// maxSavedBytes keeps a topic's record below the default max.message.bytes, also once its offsets are restored.
	// It holds about 10,000 offsets.
	maxSavedBytes = 700_000
	// An offset that no member keeps is saved after idlePolls without a commit, or sooner if that is more than
	// offsets.retention.minutes over idleDivisor. A restart or a consumer with assign() then causes no write.
	idlePolls   = 10
	idleDivisor = 4
)

// storedOffsets returns the offsets of the state topic, without those of deleted topics and of groups that are no
// longer protected.
func (in *Input) storedOffsets() savedOffsets {
	out := savedOffsets{}
	for topic, saved := range in.State.Offsets {
		if id := in.Snapshot.Topics[topic].ID; id != (model.TopicID{}) && id != saved.TopicID {
			continue
		}
		for group, g := range saved.Groups {
			if in.Policy.For(group, topic) != nil || in.Readers.Protected(group, topic) {
				out.set(group, topic, saved.TopicID, g)
			}
		}
	}
	return out
}

// offsetsToSave returns the offsets that the state topic should have, and marks the readers for which it has no room.
func (in *Input) offsetsToSave(stored savedOffsets) savedOffsets {
	out, seen, size := savedOffsets{}, map[[2]string]bool{}, map[string]int{}
	for i := range in.readers {
		r := &in.readers[i]
		seen[[2]string{r.group, r.topic}] = true
		g, _ := stored.of(r.group, r.topic)
		if r.fresh && in.current() {
			g = r.toSave(in, g)
		}
		id := in.Snapshot.Topics[r.topic].ID
		if g.isEmpty() || id == (model.TopicID{}) {
			continue
		}
		total := size[r.topic] + len(r.group) + len(encode(g))
		r.unsaved = total > maxSavedBytes
		if !r.unsaved {
			size[r.topic] = total
			out.set(r.group, r.topic, id, g)
		}
	}
	for topic, saved := range stored {
		for group, g := range saved.Groups {
			// A predictor that was told of the offsets reports them, unless they were deleted.
			deleted := in.Reviser != nil && in.hasNoOffsets(group, topic)
			if !seen[[2]string{group, topic}] && !deleted {
				out.set(group, topic, saved.TopicID, g)
			}
		}
	}
	return out
}

// hasNoOffsets reports whether the poll proves that a group has no offsets on a topic, not even expired ones.
func (in *Input) hasNoOffsets(group, topic string) bool {
	compare := func(i int) int {
		key := in.Report.Key(i)
		return cmp.Or(strings.Compare(group, key.Group), strings.Compare(topic, key.Topic))
	}
	for i, _ := sort.Find(in.Report.Len(), compare); i < in.Report.Len() && compare(i) == 0; i++ {
		if in.Report.Pair(i).Reason != model.Known(predictor.NoCommit) {
			return false
		}
	}
	_, excluded := slices.BinarySearch(in.Snapshot.GroupsUnwatched, group)
	return in.hasLogOffsets(topic) && in.current() && !excluded && !unread(&in.Poll, group)
}

// hasLogOffsets reports whether the log start and end of all partitions of a topic are known. Until then the predictor
// cannot report an expired offset.
func (in *Input) hasLogOffsets(topic string) bool {
	t := in.Snapshot.Topics[topic]
	for partition := range t.Partitions {
		p := in.Snapshot.Partitions[model.PartitionKey{Topic: topic, Partition: partition}]
		_, hasStart := p.LogStart.Get()
		if _, hasEnd := p.End.Get(); !hasStart || !hasEnd {
			return false
		}
	}
	return t.ID != model.TopicID{}
}

// toSave returns what should be saved of a reader, given what is. The result is empty if nothing should.
func (r *reader) toSave(in *Input, old SavedGroup) SavedGroup {
	if !r.isWorthSaving(in, old) {
		return SavedGroup{}
	}
	next := SavedGroup{Offsets: map[int32]SavedOffset{}, Assumed: map[int32]model.Offset{}, At: old.At}
	next.HadMembers = old.HadMembers || in.Snapshot.Groups[r.group].ProtocolType != ""
	for _, p := range r.positions {
		if p.source == assumed {
			next.Assumed[p.partition] = p.offset
			continue
		}
		saved, wasSaved := old.Offsets[p.partition]
		unchanged := wasSaved && p.isAt(saved.Offset)
		if !unchanged {
			saved = SavedOffset{Commit: Commit{Offset: p.offset}}
		}
		if unchanged && !r.subscribed || r.standsStill(in, p) {
			next.Offsets[p.partition] = p.refresh(saved)
		}
	}
	if !maps.Equal(next.Offsets, old.Offsets) || !maps.Equal(next.Assumed, old.Assumed) {
		next.At = max(in.Now, old.At+1)
	}
	return next
}

// isWorthSaving reports whether a group's offsets can expire and someone will miss them. A group that is not required
// is given up once it has lost records, so that a retired one is not kept for ever.
func (r *reader) isWorthSaving(in *Input, old SavedGroup) bool {
	switch kind := in.Snapshot.Groups[r.group].Kind; {
	case !r.reads, kind == model.KindExternal, kind == model.KindShare:
		return false
	case r.answer.Required():
		return true
	}
	hasLost := slices.ContainsFunc(r.positions, func(p position) bool {
		saved, wasSaved := old.Offsets[p.partition]
		return p.offset < p.logStart || p.source == expired && wasSaved && saved.Offset < p.logStart
	})
	return !hasLost && (r.seenReading || !old.isEmpty())
}

// standsStill reports whether an offset should be saved now.
func (r *reader) standsStill(in *Input, p position) bool {
	switch {
	case p.source == expired, p.stopped && p.unread:
		return true
	case r.subscribed || in.offsetsRetention == 0:
		return false
	}
	// An offset of unknown age may expire at any time.
	idleSince := p.expires.Or(0).Add(-in.offsetsRetention)
	return in.Now.Sub(idleSince) >= min(idlePolls*in.Interval, in.offsetsRetention/idleDivisor)
}

// isAt reports whether the position is still a saved offset. An expired one is reported as at least the log start.
func (p position) isAt(saved model.Offset) bool {
	return p.offset == saved || p.source == expired && p.offset == max(saved, p.logStart)
}

// refresh returns a saved offset with what the poll knows of it.
func (p position) refresh(saved SavedOffset) SavedOffset {
	saved.Markers = max(0, p.firstUnread.Or(0)-saved.Offset)
	switch at, known := p.expires.Get(); {
	case p.source == expired:
		saved.Expires = min(at, cmp.Or(saved.Expires, at))
	case at == model.Forever, p.renewed:
		saved.Expires = 0
	case known:
		saved.Expires = at
	}
	return saved
}

// OffsetsRetention returns the brokers' shortest offsets.retention.minutes, or 0 if none shows it.
func OffsetsRetention(s *model.Snapshot) (retention model.Millis) {
	for _, b := range s.Brokers {
		if settings, _ := b.Settings.Get(); settings.OffsetsRetention > 0 {
			retention = min(settings.OffsetsRetention, cmp.Or(retention, settings.OffsetsRetention))
		}
	}
	return retention
}
