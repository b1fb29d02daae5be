package protect

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kafka-retention-exporter/internal/engine/protect/policy"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// State is the content of the state topic.
type State struct {
	Heartbeat Heartbeat
	// Records and Offsets are by topic.
	Records map[string]Record
	Offsets map[string]SavedOffsets
	// Invalid are the topics whose records cannot be used. Nothing is written for them.
	Invalid map[string]error
}

// Decode reads the values of a Store.
func Decode(values map[string][]byte) State {
	s := State{Records: map[string]Record{}, Offsets: map[string]SavedOffsets{}, Invalid: map[string]error{}}
	if json.Unmarshal(values[heartbeatKey], &s.Heartbeat) != nil {
		s.Heartbeat = Heartbeat{}
	}
	for key, value := range values {
		if topic, isOffsets := strings.CutPrefix(key, offsetsPrefix); isOffsets {
			var saved SavedOffsets
			if json.Unmarshal(value, &saved) == nil && saved.Version == FormatVersion { // otherwise they are saved anew
				s.Offsets[topic] = saved
			}
		}
		topic, isRecord := strings.CutPrefix(key, topicPrefix)
		if !isRecord {
			continue
		}
		if r, err := decodeRecord(value); err != nil {
			s.Invalid[topic] = err
		} else {
			s.Records[topic] = r
		}
	}
	return s
}

func decodeRecord(value []byte) (r Record, err error) {
	err = json.Unmarshal(value, &r)
	switch {
	case r.Version > FormatVersion:
		return r, fmt.Errorf("it has format version %d, which needs a newer release", r.Version)
	case err != nil:
		return r, fmt.Errorf("it is not valid JSON of format version %d", FormatVersion)
	case r.Version != FormatVersion || r.TopicID == (model.TopicID{}) || r.End <= 0 || len(r.Limits) == 0:
		return r, errors.New("it lacks the version, the topic ID, the end or the limits")
	}
	for i := range r.Limits {
		l := &r.Limits[i]
		if !l.Key.IsLimit() || r.limit(l.Key) != l || l.Original.Source == 0 || !l.Original.Inherited() && l.Original.Value < 0 {
			return r, errors.New("it has an unknown or repeated key, or no original value")
		}
	}
	return r, nil
}

// encode cannot fail for these types.
func encode[T Record | SavedOffsets | SavedGroup | Commit | Heartbeat](value T) []byte {
	data, _ := json.Marshal(value)
	return data
}

func (s State) clone() State {
	s.Records, s.Offsets = maps.Clone(s.Records), maps.Clone(s.Offsets)
	return s
}

// dropForeign removes what was written on another cluster, from which MirrorMaker 2 may copy the state topic. It returns
// when the latest of that was written, or 0. A value without a cluster ID is ours if its topic ID exists here.
func (s *State) dropForeign(here *model.Snapshot) (latest model.Instant) {
	isForeign := func(cluster string) bool { return cluster != "" && here.ClusterID != "" && cluster != here.ClusterID }
	anyHere := false
	maps.DeleteFunc(s.Records, func(name string, r Record) bool {
		id := here.Topics[name].ID
		foreign := isForeign(r.Cluster) || r.Cluster == "" && id != model.TopicID{} && id != r.TopicID
		if foreign && (r.Cluster != "" || r.extended()) {
			latest = max(latest, r.At)
		}
		anyHere = anyHere || !foreign && id == r.TopicID
		return foreign
	})
	maps.DeleteFunc(s.Offsets, func(_ string, saved SavedOffsets) bool { return isForeign(saved.Cluster) })
	if isForeign(s.Heartbeat.Cluster) {
		latest = max(latest, s.Heartbeat.At)
	}
	if isForeign(s.Heartbeat.Cluster) || s.Heartbeat.Cluster == "" && !anyHere {
		s.Heartbeat = Heartbeat{}
	}
	return latest
}

// moveOffsets moves the offsets that the first release kept in the records.
func (s *State) moveOffsets() {
	for topic, stored := range s.Records {
		r := stored.clone()
		for i, g := range r.Groups {
			r.Groups[i].Offsets = nil
			if _, saved := s.Offsets[topic].Groups[g.Name]; saved || len(g.Offsets) == 0 || !r.extended() {
				continue
			}
			moved := SavedGroup{At: r.At, Offsets: map[int32]SavedOffset{}}
			for partition, offset := range g.Offsets {
				moved.Offsets[partition] = SavedOffset{Commit: Commit{Offset: offset}}
			}
			groups := map[string]SavedGroup{g.Name: moved}
			maps.Copy(groups, s.Offsets[topic].Groups)
			s.Offsets[topic] = SavedOffsets{Version: FormatVersion, TopicID: r.TopicID, Groups: groups}
		}
		s.Records[topic] = r
	}
}

// protects reports whether a group is required on a topic by the policy or by an extension. An empty topic stands for any.
func (s *State) protects(rules *policy.Policy, group, topic string) bool {
	r, recorded := s.Records[topic]
	return recorded && r.extended() && r.group(group) != nil || rules.NamesLiterally(group, topic)
}

// skips returns the records that the groups of the extensions may have skipped, as the predictor records them.
func (s *State) skips() (out []predictor.LossRecord) {
	for _, topic := range slices.Sorted(maps.Keys(s.Records)) {
		r := s.Records[topic]
		if !r.extended() {
			continue
		}
		for _, g := range r.Groups {
			for _, partition := range slices.Sorted(maps.Keys(g.Skipped)) {
				from := g.SkippedFrom[partition]
				out = append(out, predictor.LossRecord{
					Group: g.Name, Topic: topic, Partition: partition, TopicID: r.TopicID, At: r.At, Updated: r.At, Inferred: true, MaybeRead: true,
					Deleted: predictor.OffsetRange{From: from, To: from}, Skipped: predictor.OffsetRange{From: from, To: g.Skipped[partition]},
				})
			}
		}
	}
	return out
}
