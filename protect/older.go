package protect

import (
	"encoding/json"
	"maps"

	"kafka-retention-exporter/model"
)

// This file converts the values that only older releases wrote to the state topic.

// UnmarshalJSON reads a group in the present format or in that of an earlier version of this program. That version
// stored "expires" and "fetched" once for the whole group, so they are copied to each offset. It called HadMembers
// "joined", and set "missing" while Kafka lacked some of the offsets.
func (g *SavedGroup) UnmarshalJSON(text []byte) error {
	type plain SavedGroup // This type lacks the method UnmarshalJSON, so decoding into it does not recurse.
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
	// Offsets that were gone before they were saved have no expiry time, so the time of saving stands in for it.
	savedAfterExpiry := whole.Missing && !whole.Fetched && whole.Expires == 0
	if savedAfterExpiry {
		whole.Expires = g.At
	}
	for partition, saved := range g.Offsets {
		saved.Expires = max(saved.Expires, whole.Expires)
		saved.Fetched = saved.Fetched || whole.Fetched
		g.Offsets[partition] = saved
	}
	return nil
}

// migrateOffsets moves the committed offsets that the first version of this program kept in each Record to s.Offsets.
// It discards them if the topic's retention is no longer raised, or if s.Offsets has the group already.
func (s *State) migrateOffsets() {
	for topic, stored := range s.Records {
		r := stored.clone()
		for i, g := range r.Groups {
			r.Groups[i].Offsets = nil // The loop's copy, g, still has the offsets.
			_, alreadySaved := s.Offsets[topic].Groups[g.Name]
			if alreadySaved || len(g.Offsets) == 0 || !r.extended() {
				continue
			}
			moved := SavedGroup{At: r.At, Offsets: map[int32]SavedOffset{}}
			for partition, offset := range g.Offsets {
				moved.Offsets[partition] = SavedOffset{Offset: offset}
			}
			groups := map[string]SavedGroup{g.Name: moved}
			maps.Copy(groups, s.Offsets[topic].Groups)
			s.Offsets[topic] = SavedOffsets{Version: FormatVersion, TopicID: r.TopicID, Groups: groups}
		}
		s.Records[topic] = r
	}
}
