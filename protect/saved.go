package protect

import (
	"maps"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// SavedOffsets is the state topic's entry for the last known offsets of a topic's idle groups. The offsets are saved so
// that they outlast their expiry in Kafka.
type SavedOffsets struct {
	Version int           `json:"version"`
	Cluster string        `json:"cluster,omitempty"`
	TopicID model.TopicID `json:"topic_id"`
	// Groups is keyed by group name.
	Groups map[string]SavedGroup `json:"groups"`
}

// SavedGroup holds one group's saved offsets on a topic. Its maps are keyed by partition. Copies of a SavedGroup share
// the maps, so callers replace them rather than modify them.
type SavedGroup struct {
	Offsets map[int32]SavedOffset `json:"offsets"`
	// Assumed has the offset at which the group should begin, for each partition that it is expected to read and on
	// which it has never committed.
	Assumed map[int32]model.Offset `json:"assumed,omitempty"`
	// HadMembers is set once the group was seen with a protocol type, which Kafka sets when a member joins. A group
	// that protect has recreated by committing its offsets has no protocol type. Without this flag, a new process could
	// mistake it for one of several memberless groups that each read only some of a topic's partitions.
	HadMembers bool `json:"had_members,omitempty"`
	// At is when Offsets or Assumed last changed.
	At model.Instant `json:"at"`
}

// SavedOffset is a group's last known offset on one partition. Each offset passes through these states on its own:
//
//   - Saved: the offset is idle, because the group has stopped before unread records, or has had no subscribed member
//     and no commit for a while. If protect may commit the offset again, its metadata is fetched next.
//   - Dropped: the group has committed another offset, or has a subscribed member and is not stopped. A saved offset is
//     therefore never older than what the predictor has seen.
//   - Deleted or expired: Kafka has lost the offset. The predictor, which is given the saved offsets at every poll,
//     decides which of the two applies. An offset that vanishes before Expires was deleted, and is dropped. Otherwise
//     it has expired, and remains the group's position.
//   - Restored: protect commits an expired offset again while the group has no members, if restore_offsets is true or
//     Watch is Expired. That sets Restored and a new Expires, and the offset stays saved.
//
// Invariant: while an instance is active, a required group loses its position only if someone deletes its offsets.
type SavedOffset struct {
	Commit
	// Markers counts the transaction markers that directly follow the offset. It is saved because a restarted process
	// could not tell them from unread records.
	Markers model.Offset `json:"markers,omitempty"`
	// Expires is the earliest time at which Kafka may expire the offset, or 0 if that is unknown.
	Expires model.Instant `json:"expires,omitempty"`
	// MayExpire estimates that time for a group that was found stopped, and is otherwise 0. A later instance needs it to tell
	// whether the group may have skipped records while none ran.
	MayExpire model.Instant `json:"may_expire,omitempty"`
	// Fetched is set once the offset's metadata has been read, or protect has committed the offset itself.
	Fetched bool `json:"fetched,omitempty"`
	// Restored is when protect last committed the offset, or 0 if it never has.
	Restored model.Instant `json:"restored,omitempty"`
	// Due is when the offset is expected to expire, and Watch is what polls have seen of that. Both are set only while
	// the default of restore_offsets applies to the group.
	Due   model.Instant `json:"due,omitempty"`
	Watch Watch         `json:"watch,omitempty"`
}

func (g SavedGroup) isEmpty() bool { return len(g.Offsets)+len(g.Assumed) == 0 }

// savedOffsets holds the saved offsets of all topics, by topic name. A topic without a saved group has no entry.
type savedOffsets map[string]SavedOffsets

// of returns a group's saved offsets on a topic, and whether there is an entry for them.
func (s savedOffsets) of(group, topic string) (g SavedGroup, saved bool) {
	g, saved = s[topic].Groups[group]
	return g, saved
}

// set stores a group's offsets on a topic. If the topic has no entry yet, set creates it with the given topic ID.
func (s savedOffsets) set(group, topic string, id model.TopicID, g SavedGroup) {
	if s[topic].Groups == nil {
		s[topic] = SavedOffsets{Version: FormatVersion, TopicID: id, Groups: map[string]SavedGroup{}}
	}
	s[topic].Groups[group] = g
}

// update replaces a group's saved offsets on the partitions in changed. The group must have an entry on the topic.
func (s savedOffsets) update(group, topic string, changed map[int32]SavedOffset, now model.Instant) {
	g := s[topic].Groups[group]
	g.At = now
	g.Offsets = maps.Clone(g.Offsets)
	maps.Copy(g.Offsets, changed)
	s[topic].Groups[group] = g
}

// hasNewerThan reports whether s has a group that other lacks, or a group whose time of last change (At) is later in s
// than in other.
func (s savedOffsets) hasNewerThan(other savedOffsets) bool {
	for topic, saved := range s {
		for group, g := range saved.Groups {
			if known, _ := other.of(group, topic); known.At < g.At {
				return true
			}
		}
	}
	return false
}

// lastOffsets converts the saved offsets to the form that [predictor.Rules] has. It includes the
// offsets that are assumed for partitions on which a group never committed. Ago is the time from the last change of the
// group's saved offsets to polled, the time of the poll.
func (s savedOffsets) lastOffsets(polled model.Instant) (out []predictor.LastOffset) {
	for topic, saved := range s {
		for group, g := range saved.Groups {
			lastOffset := func(partition int32, offset model.Offset) predictor.LastOffset {
				key := model.PairKey{Group: group, Topic: topic, Partition: partition}
				return predictor.LastOffset{Key: key, TopicID: saved.TopicID, Offset: offset, Ago: polled.Sub(g.At), HadMembers: g.HadMembers}
			}
			for partition, o := range g.Offsets {
				last := lastOffset(partition, o.Offset)
				last.Markers, last.Expires, last.MayExpire, last.Restored = o.Markers, o.Expires, o.MayExpire, o.Restored
				out = append(out, last)
			}
			for partition, offset := range g.Assumed {
				last := lastOffset(partition, offset)
				last.Assumed = true
				out = append(out, last)
			}
		}
	}
	return out
}
