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

// maxSavedOffsets keeps a record far below the default max.message.bytes.
const maxSavedOffsets = 10_000

// movedPolls is how often the offsets of a group that commits without members are saved at most.
const movedPolls = 10

// savedOffsets is by topic. It has no empty entry.
type savedOffsets map[string]SavedOffsets

func (s savedOffsets) of(group, topic string) (g SavedGroup, saved bool) {
	g, saved = s[topic].Groups[group]
	return g, saved
}

func (s savedOffsets) set(group, topic string, id model.TopicID, g SavedGroup) {
	if s[topic].Groups == nil {
		s[topic] = SavedOffsets{Version: FormatVersion, TopicID: id, Groups: map[string]SavedGroup{}}
	}
	s[topic].Groups[group] = g
}

// offsetsToSave returns the offsets that the state topic should have. earlier is the result of the previous step.
func offsetsToSave(in *Input, earlier savedOffsets) savedOffsets {
	out, seen := savedOffsets{}, map[[2]string]bool{}
	stored := savedOffsets(maps.Clone(in.State.Offsets))
	maps.DeleteFunc(stored, func(topic string, saved SavedOffsets) bool {
		id := in.Snapshot.Topics[topic].ID
		return id != model.TopicID{} && id != saved.TopicID
	})
	room := map[string]int{}
	for i := range in.readers {
		r, id := &in.readers[i], in.Snapshot.Topics[in.readers[i].topic].ID
		seen[[2]string{r.group, r.topic}] = true
		g, keep := stored.of(r.group, r.topic)
		if r.fresh && in.current() {
			g, keep = r.toSave(in, g)
		}
		if keep && id != (model.TopicID{}) && room[r.topic]+len(g.Offsets) <= maxSavedOffsets {
			room[r.topic] += len(g.Offsets)
			out.set(r.group, r.topic, id, g)
		}
	}
	for topic, saved := range stored {
		for group, g := range saved.Groups {
			// The predictor reports the offsets that it was given unless they were deleted.
			_, given := earlier.of(group, topic)
			named := in.Policy.For(group, topic) != nil || in.Readers.Protected(group, topic)
			if !seen[[2]string{group, topic}] && named && !(given && in.hasNoOffsets(group, topic)) {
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
	return in.Snapshot.Topics[topic].ID != model.TopicID{} && in.current() && !excluded && !unread(&in.Poll, group)
}

// toSave takes what is saved of a reader, or the zero value.
func (r *reader) toSave(in *Input, g SavedGroup) (_ SavedGroup, keep bool) {
	group, isNew := in.Snapshot.Groups[r.group], g.Offsets == nil
	subscribed := group.HasMembers() && (group.Subscribed == nil || group.Subscribed[r.topic])
	switch {
	case !r.reads, group.Kind == model.KindExternal, group.Kind == model.KindShare:
		return g, false
	case len(r.expired) > 0:
		return r.afterExpiry(in, g)
	case subscribed, isNew && !(r.stopped && r.seenReading):
		return g, false
	case isNew:
		return SavedGroup{Offsets: commitsOf(r.committed), At: in.Now, Expires: r.expires, Joined: group.ProtocolType != "" || group.Kind != model.KindClassic}, true
	}
	g.Expires, g.Missing, g.Expired = max(g.Expires, r.expires), false, false
	if maps.EqualFunc(g.Offsets, r.committed, func(c Commit, offset model.Offset) bool { return c.Offset == offset }) {
		return g, true
	}
	// They have moved without members, so a tool or a consumer with assign() commits them.
	if g.Joined || in.Now.Sub(g.At) >= movedPolls*in.Interval {
		g = SavedGroup{Offsets: commitsOf(r.committed), At: in.Now, Expires: r.expires}
	}
	return g, r.stopped
}

// afterExpiry gives up a group that is not required once it has lost records.
func (r *reader) afterExpiry(in *Input, g SavedGroup) (_ SavedGroup, keep bool) {
	if g.Offsets == nil {
		g = SavedGroup{Offsets: commitsOf(r.committed), At: r.lastRead, Missing: true}
		maps.Copy(g.Offsets, commitsOf(r.expired))
		return g, r.answer.Required()
	}
	if !g.Missing {
		retention, check := OffsetsRetention(in.Snapshot)
		late := 2*(check+in.Interval) + min(longestLinger, retention/10)
		g.Missing, g.Expired = true, g.Expires != 0 && r.lastRead >= g.Expires.Add(-2*in.Interval) && r.lastRead <= g.Expires.Add(late)
	}
	lost := false
	for partition, offset := range r.expired {
		lost = lost || offset > g.Offsets[partition].Offset
	}
	return g, r.answer.Required() || !lost
}

// longestLinger is how long a member may stay after its last commit, by which SavedGroup.Expires may be early.
const longestLinger = model.Millis(10 * 60_000)

func commitsOf(offsets map[int32]model.Offset) map[int32]Commit {
	out := map[int32]Commit{}
	for partition, offset := range offsets {
		out[partition] = Commit{Offset: offset}
	}
	return out
}

// OffsetsRetention returns the brokers' shortest offsets.retention.minutes, or 0, and their longest interval between checks.
func OffsetsRetention(s *model.Snapshot) (retention, check model.Millis) {
	for _, b := range s.Brokers {
		if settings, _ := b.Settings.Get(); settings.OffsetsRetention > 0 {
			retention, check = min(settings.OffsetsRetention, cmp.Or(retention, settings.OffsetsRetention)), max(check, settings.OffsetsCheck)
		}
	}
	return retention, check
}

// lastOffsets returns the offsets that may have expired by now, for [predictor.Predictor.Require].
func (s savedOffsets) lastOffsets(now model.Instant) (out []predictor.PairMemory) {
	for topic, saved := range s {
		for group, g := range saved.Groups {
			if !g.Missing && g.Expires > now {
				continue
			}
			for partition, c := range g.Offsets {
				out = append(out, predictor.PairMemory{Group: group, Topic: topic, Partition: partition, ID: saved.TopicID, Position: c.Offset, Ago: now.Sub(g.At)})
			}
		}
	}
	return out
}
