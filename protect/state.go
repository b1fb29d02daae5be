package protect

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/policy"
)

// State is the content of the state topic.
type State struct {
	Heartbeat Heartbeat
	// Records and Offsets are keyed by topic name.
	Records map[string]Record
	Offsets map[string]SavedOffsets
	// Invalid has, by topic, why the topic's Record in the state topic cannot be used. protect changes neither the
	// config nor the Record of such a topic.
	Invalid map[string]error
}

// Decode parses the state topic's messages, given by key. It lists unusable Records in State.Invalid, and ignores an
// unusable heartbeat and unusable saved offsets, which the next write replaces.
func Decode(values map[string][]byte) State {
	s := State{Records: map[string]Record{}, Offsets: map[string]SavedOffsets{}, Invalid: map[string]error{}}
	if json.Unmarshal(values[heartbeatKey], &s.Heartbeat) != nil {
		s.Heartbeat = Heartbeat{}
	}
	for key, value := range values {
		if topic, isOffsets := strings.CutPrefix(key, offsetsPrefix); isOffsets {
			var saved SavedOffsets
			err := json.Unmarshal(value, &saved)
			if err == nil && saved.Version == FormatVersion {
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

// decodeRecord parses a topic's Record, and checks that it has all that is needed to restore the original retention.
func decodeRecord(value []byte) (r Record, err error) {
	err = json.Unmarshal(value, &r)
	if r.Version > FormatVersion { // A later format may not parse, so the version is checked before the error.
		return r, fmt.Errorf("it has format version %d, which needs a newer release", r.Version)
	}
	if err != nil {
		return r, fmt.Errorf("it is not valid JSON of format version %d", FormatVersion)
	}
	hasHeader := r.Version == FormatVersion && r.TopicID != (model.TopicID{})
	if !hasHeader || r.End <= 0 || len(r.Limits) == 0 {
		return r, errors.New("it lacks the version, the topic ID, the end or the limits")
	}
	for i := range r.Limits {
		limit := &r.Limits[i]
		isRepeated := r.limit(limit.Key) != limit // r.limit returns the first entry with the key.
		if !limit.Key.IsLimit() || isRepeated || !canBeOriginal(limit.Original) {
			return r, errors.New("it has an unknown or repeated key, or no original value")
		}
	}
	return r, nil
}

// encode returns a value as JSON. Marshaling cannot fail for these types.
func encode[T Record | SavedOffsets | SavedGroup | Commit | Heartbeat](value T) []byte {
	data, _ := json.Marshal(value)
	return data
}

// clone returns a copy of the state in which entries of Records and Offsets can be added, replaced and deleted.
func (s State) clone() State {
	s.Records = maps.Clone(s.Records)
	s.Offsets = maps.Clone(s.Offsets)
	return s
}

// dropOtherClusters removes the foreign entries: those written on another Kafka cluster, whose state topic MirrorMaker
// 2 may copy into this one. local is a poll of this cluster. It returns the latest time in a foreign record or
// heartbeat, or 0. That time is used to warn of the mirroring.
//
// The first version of this program wrote no cluster ID. Its records are foreign if the local topic has another topic
// ID, and its heartbeat is kept only if some record belongs to a local topic.
func (s *State) dropOtherClusters(local *model.Snapshot) (latest model.Instant) {
	isOtherCluster := func(id string) bool { return id != "" && local.ClusterID != "" && id != local.ClusterID }
	hasLocalRecord := false
	for topic, r := range s.Records {
		localID := local.Topics[topic].ID
		hasClusterID := r.Cluster != ""
		isForeign := isOtherCluster(r.Cluster)
		if !hasClusterID {
			isForeign = localID != (model.TopicID{}) && localID != r.TopicID
		}
		if !isForeign {
			hasLocalRecord = hasLocalRecord || localID == r.TopicID
			continue
		}
		delete(s.Records, topic)
		// latest triggers a warning about mirroring. A record with neither a cluster ID nor a raised retention does not
		// count for it, because its topic may merely have been recreated on this cluster.
		if hasClusterID || r.extended() {
			latest = max(latest, r.At)
		}
	}
	maps.DeleteFunc(s.Offsets, func(_ string, saved SavedOffsets) bool { return isOtherCluster(saved.Cluster) })
	switch {
	case isOtherCluster(s.Heartbeat.Cluster):
		latest = max(latest, s.Heartbeat.At)
		s.Heartbeat = Heartbeat{}
	case s.Heartbeat.Cluster == "" && !hasLocalRecord:
		s.Heartbeat = Heartbeat{}
	}
	return latest
}

// protects reports whether protect treats a group as required to read a topic: either the topic's retention is raised
// for the group, or a rule lists the group by its plain name rather than by a pattern. With an empty topic, it reports
// whether any rule lists the group by name.
func (s *State) protects(rules *policy.Policy, group, topic string) bool {
	r, recorded := s.Records[topic]
	extendedForGroup := recorded && r.extended() && r.group(group) != nil
	return extendedForGroup || rules.NamesLiterally(group, topic)
}

// MayExtend reports whether protect has raised the retention of a topic, or has a record of it that cannot be read.
func (s *State) MayExtend(topic string, id model.TopicID) bool {
	r, recorded := s.Records[topic]
	return s.Invalid[topic] != nil || recorded && r.TopicID == id && r.extended()
}
