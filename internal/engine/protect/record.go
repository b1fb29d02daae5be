package protect

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/model"
)

// FormatVersion is that of the state topic's records. New fields do not change it.
const FormatVersion = 1

// The keys of the state topic. Others are ignored.
const (
	heartbeatKey = "heartbeat"
	topicPrefix  = "topic/"
)

// Record is the present or last extension of a topic. Times are Unix milliseconds.
type Record struct {
	Version int           `json:"version"`
	TopicID model.TopicID `json:"topic_id"`
	Start   model.Instant `json:"start"`
	End     model.Instant `json:"end"`
	Limits  []Limit       `json:"limits"`
	Groups  []Group       `json:"groups,omitempty"`
	// Yielded is set from a change by someone else until the groups have recovered.
	Yielded bool `json:"yielded,omitempty"`

	// The rest describes the last change.
	At     model.Instant `json:"at"`
	Reason Reason        `json:"reason"`
	// Pending is set until the replicas show it.
	Pending bool `json:"pending,omitempty"`
	// Unsafe says why a restore may lose records.
	Unsafe string `json:"unsafe,omitempty"`
	// Freed is the space per file system that a restore for lack of it will free.
	Freed model.Bytes `json:"freed_bytes,omitempty"`
}

// Limit is one Key of a Record.
type Limit struct {
	Key      topicconfig.Key     `json:"key"`
	Original topicconfig.Setting `json:"original"`
	Previous topicconfig.Setting `json:"previous"`
	Next     topicconfig.Setting `json:"next"`
	// Written are the values that protect may have sent, which tells them from those of others.
	Written []int64 `json:"written"`
}

func (l *Limit) ours(s topicconfig.Setting) bool {
	return !s.Inherited() && slices.Contains(l.Written, s.Value)
}

// Group is one for which the topic was extended.
type Group struct {
	Name string `json:"name"`
	// Offsets are its committed offsets by partition when it last had no members, in case they expire.
	Offsets map[int32]model.Offset `json:"offsets,omitempty"`
	// Suspended is set if it gets no raise until it has recovered.
	Suspended bool `json:"suspended,omitempty"`
}

// Reason is why protect changes a config.
type Reason string

// The reasons. All but the first restore.
const (
	AtRisk        Reason = "at_risk"        // a group's floor is within the lead time
	Recovered     Reason = "recovered"      // the groups have caught up
	DefaultRaised Reason = "default_raised" // the brokers' default is at least our value
	MaxDuration   Reason = "max_duration"
	LowDiskSpace  Reason = "low_disk_space"
	Released      Reason = "released" // by protect release
)

// suspends reports whether the groups must recover before the next raise.
func (r Reason) suspends() bool { return r == MaxDuration || r == LowDiskSpace || r == Released }

func (r *Record) limit(key topicconfig.Key) *Limit {
	if i := slices.IndexFunc(r.Limits, func(l Limit) bool { return l.Key == key }); i >= 0 {
		return &r.Limits[i]
	}
	return nil
}

func (r *Record) group(name string) *Group {
	if i := slices.IndexFunc(r.Groups, func(g Group) bool { return g.Name == name }); i >= 0 {
		return &r.Groups[i]
	}
	return nil
}

func (r *Record) suspended() bool {
	return slices.ContainsFunc(r.Groups, func(g Group) bool { return g.Suspended })
}

// endedUnsafely reports whether the last change was a restore that still pages.
func (r *Record) endedUnsafely(now model.Instant) bool {
	return r.Unsafe != "" && now.Sub(r.At).Duration() < threshold.RecentLoss
}

// clone copies all but Written and Offsets, which are replaced rather than modified.
func (r *Record) clone() Record {
	c := *r
	c.Limits, c.Groups = slices.Clone(r.Limits), slices.Clone(r.Groups)
	return c
}

// Heartbeat names the instance that committed last.
type Heartbeat struct {
	Version  int           `json:"version"`
	Instance string        `json:"instance"`
	At       model.Instant `json:"at"`
	// Lasts is how long others wait for the next one. It is 0 after the instance has stopped.
	Lasts model.Millis `json:"lasts_ms"`
}

// State is the content of the state topic.
type State struct {
	Heartbeat Heartbeat
	Records   map[string]Record
	// Invalid are the topics whose records cannot be used. Nothing is written for them.
	Invalid map[string]error
}

// Decode reads the values of a Store.
func Decode(values map[string][]byte) State {
	s := State{Records: map[string]Record{}, Invalid: map[string]error{}}
	if json.Unmarshal(values[heartbeatKey], &s.Heartbeat) != nil {
		s.Heartbeat = Heartbeat{}
	}
	for key, value := range values {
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
func encode[T Record | Heartbeat](value T) []byte {
	data, _ := json.Marshal(value)
	return data
}
