package protect

import (
	"slices"

	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/model"
)

// FormatVersion is that of the state topic's records. New fields do not change it.
const FormatVersion = 1

// The keys of the state topic. Others are ignored.
const (
	heartbeatKey  = "heartbeat"
	topicPrefix   = "topic/"
	offsetsPrefix = "offsets/"
)

// Record is the present or last extension of a topic. Times are Unix milliseconds.
type Record struct {
	Version int `json:"version"`
	// Cluster is the ID of the cluster that it was written on. The first release wrote none.
	Cluster string        `json:"cluster,omitempty"`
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
	// Written are the values that protect may have sent, which tells them from those of others. It is emptied when
	// someone else changes the limit, which is theirs from then on, whatever value they give it.
	Written []int64 `json:"written"`
}

func (l *Limit) ours(s topicconfig.Setting) bool {
	return !s.Inherited() && slices.Contains(l.Written, s.Value)
}

// Group is one for which the topic was extended.
type Group struct {
	Name string `json:"name"`
	// Offsets is where the first release saved its committed offsets. They are moved to [SavedOffsets].
	Offsets map[int32]model.Offset `json:"offsets,omitempty"`
	// Skipped has, by partition, the end of the records that it may have skipped and can still read. SkippedFrom has
	// their beginning, which earlier releases did not write.
	Skipped     map[int32]model.Offset `json:"skipped,omitempty"`
	SkippedFrom map[int32]model.Offset `json:"skipped_from,omitempty"`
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

// clone copies all but Written and the maps, which are replaced rather than modified.
func (r *Record) clone() Record {
	c := *r
	c.Limits, c.Groups = slices.Clone(r.Limits), slices.Clone(r.Groups)
	return c
}

// Heartbeat names the instance that committed last.
type Heartbeat struct {
	Version  int           `json:"version"`
	Cluster  string        `json:"cluster,omitempty"`
	Instance string        `json:"instance"`
	At       model.Instant `json:"at"`
	// Lasts is how long others wait for the next one. It is 0 after the instance has stopped.
	Lasts model.Millis `json:"lasts_ms"`
}
