package protect

import (
	"encoding/json"
	"maps"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// SavedOffsets are the last known offsets of the groups on a topic that do not move.
type SavedOffsets struct {
	Version int           `json:"version"`
	Cluster string        `json:"cluster,omitempty"`
	TopicID model.TopicID `json:"topic_id"`
	// Groups is by name.
	Groups map[string]SavedGroup `json:"groups"`
}

// SavedGroup is one group of SavedOffsets. Its maps are by partition, and are replaced rather than modified.
type SavedGroup struct {
	Offsets map[int32]SavedOffset `json:"offsets"`
	// Assumed has the first offset to read on the partitions where a required group never committed.
	Assumed map[int32]model.Offset `json:"assumed,omitempty"`
	// HadMembers is set once the group was seen with a protocol type. It has none after protect has committed for it,
	// and a new process would then take it for a sibling.
	HadMembers bool `json:"had_members,omitempty"`
	// At is when the maps last changed.
	At model.Instant `json:"at"`
}

// SavedOffset is a group's last known offset on one partition. Each has a life of its own:
//
//   - It is saved once it stands still: the group has stopped or stalled there, or no member has kept it for a while.
//     With restore_offsets, its metadata is fetched next.
//   - It is dropped as soon as the group commits another offset or a member keeps it, so it is never older than what the
//     predictor has seen.
//   - The predictor is told of it at every poll, and decides what has become of it. If it vanishes before Expires, it was
//     deleted, and is dropped. Otherwise it has expired, and remains the group's position.
//   - With restore_offsets, an expired offset is committed again while the group has no members. Restored and a new
//     Expires note that, and it stands still as before.
//
// Invariant: while an instance is active, only a deletion leaves a required group without a position.
type SavedOffset struct {
	Commit
	// Markers counts the transaction markers that follow the offset. A new process could not tell them from records.
	Markers model.Offset `json:"markers,omitempty"`
	// Expires is the earliest time at which the offset expires, or 0 if that is unknown.
	Expires model.Instant `json:"expires,omitempty"`
	// Fetched is set once its metadata has been read.
	Fetched bool `json:"fetched,omitempty"`
	// Restored is when protect last committed it, or 0.
	Restored model.Instant `json:"restored,omitempty"`
}

// UnmarshalJSON also reads the groups of an earlier release, which had one expiry and one flag for all partitions.
func (g *SavedGroup) UnmarshalJSON(text []byte) error {
	type plain SavedGroup
	var whole struct {
		plain
		Expires model.Instant `json:"expires"`
		Fetched bool          `json:"fetched"`
		Missing bool          `json:"missing"`
		Joined  bool          `json:"joined"`
	}
	if err := json.Unmarshal(text, &whole); err != nil {
		return err
	}
	*g = SavedGroup(whole.plain)
	g.HadMembers = g.HadMembers || whole.Joined
	if whole.Missing && !whole.Fetched && whole.Expires == 0 { // it was saved after its expiry
		whole.Expires = g.At
	}
	for partition, saved := range g.Offsets {
		saved.Expires, saved.Fetched = max(saved.Expires, whole.Expires), saved.Fetched || whole.Fetched
		g.Offsets[partition] = saved
	}
	return nil
}

func (g SavedGroup) isEmpty() bool { return len(g.Offsets)+len(g.Assumed) == 0 }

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

// update replaces some offsets of a saved group.
func (s savedOffsets) update(group, topic string, changed map[int32]SavedOffset, now model.Instant) {
	g := s[topic].Groups[group]
	g.Offsets, g.At = maps.Clone(g.Offsets), now
	maps.Copy(g.Offsets, changed)
	s[topic].Groups[group] = g
}

// hasNewsFor reports whether s has a group that other lacks, or has in an older form.
func (s savedOffsets) hasNewsFor(other savedOffsets) bool {
	for topic, saved := range s {
		for group, g := range saved.Groups {
			if known, _ := other.of(group, topic); known.At < g.At {
				return true
			}
		}
	}
	return false
}

// lastOffsets returns the offsets for [predictor.Predictor.Require]. polled is the time of the poll that they are for.
func (s savedOffsets) lastOffsets(polled model.Instant) (out []predictor.PairMemory) {
	for topic, saved := range s {
		for group, g := range saved.Groups {
			at := func(partition int32, offset model.Offset) predictor.PairMemory {
				return predictor.PairMemory{
					Group: group, Topic: topic, Partition: partition, ID: saved.TopicID, Position: offset, Ago: polled.Sub(g.At), HadMembers: g.HadMembers,
				}
			}
			for partition, o := range g.Offsets {
				m := at(partition, o.Offset)
				m.Expires, m.Restored = o.Expires, o.Restored
				if o.Markers > 0 {
					m.Remainder = &predictor.Remainder{NoRecordsBelow: o.Offset + o.Markers}
				}
				out = append(out, m)
			}
			for partition, offset := range g.Assumed {
				m := at(partition, offset)
				m.Assumed = true
				out = append(out, m)
			}
		}
	}
	return out
}
