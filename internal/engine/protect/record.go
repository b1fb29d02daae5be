package protect

import (
	"slices"

	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/model"
)

// FormatVersion is the version of the records in the state topic. Adding a field does not change the version.
const FormatVersion = 1

// The state topic has these keys, where a topic's name follows each prefix. Any other key is ignored.
const (
	heartbeatKey  = "heartbeat"
	topicPrefix   = "topic/"
	offsetsPrefix = "offsets/"
)

// Record is the state topic's entry for the present or last extension of a topic. Times are Unix milliseconds.
//
// A record is in one of these states:
//
//   - Pending: protect has committed the intent to raise or restore, and the replicas do not show that change yet.
//   - Extended: a limit has a value that protect wrote. A further raise or a restore makes the record pending again.
//   - Ended: no limit has such a value, after a restore or a change by someone else. The record is kept for a day, so
//     that a raise that arrives late is recognized, and for as long as one of its groups is suspended.
//
// Invariant: before protect sends a raised value, the committed record has that value in Limit.Written and the setting
// to restore in Limit.Original.
type Record struct {
	Version int `json:"version"`
	// Cluster is the ID of the cluster on which the record was written. It is empty in records of the first release.
	Cluster string        `json:"cluster,omitempty"`
	TopicID model.TopicID `json:"topic_id"`
	Start   model.Instant `json:"start"`
	End     model.Instant `json:"end"`
	Limits  []Limit       `json:"limits"`
	Groups  []Group       `json:"groups,omitempty"`
	// ChangedByOthers is set when someone else changes a raised limit, and cleared when the groups have recovered.
	// The topic is not raised in between.
	ChangedByOthers bool `json:"yielded,omitempty"`

	// At and the fields below describe the last config change.
	At     model.Instant `json:"at"`
	Reason Reason        `json:"reason"`
	// Pending is set until the replicas show the change.
	Pending bool `json:"pending,omitempty"`
	// Unsafe says why a restore may lose records. It is empty for a safe restore and for a raise.
	Unsafe string `json:"unsafe,omitempty"`
	// Freed is the space that a restore for LowDiskSpace will free on the file system that ran low. It is 0 otherwise.
	Freed model.Bytes `json:"freed_bytes,omitempty"`
}

// Limit records the changes to a topic's retention.ms or retention.bytes. Original is the setting to restore. Previous
// and Next are the settings before and after the last change.
type Limit struct {
	Key      topicconfig.Key     `json:"key"`
	Original topicconfig.Setting `json:"original"`
	Previous topicconfig.Setting `json:"previous"`
	Next     topicconfig.Setting `json:"next"`
	// Written lists the values that protect may have sent, so that it can tell its own values from other people's. The
	// list is emptied when someone else changes the limit, which is theirs from then on, whatever value they give it.
	Written []int64 `json:"written"`
}

// isOurs reports whether a setting is a topic override with a value that protect may have sent.
func (l *Limit) isOurs(s topicconfig.Setting) bool {
	return !s.Inherited() && slices.Contains(l.Written, s.Value)
}

// Group is a consumer group for which a topic was extended.
type Group struct {
	Name string `json:"name"`
	// Offsets has the group's committed offsets in a record of the first release. Loading moves them to [SavedOffsets].
	Offsets map[int32]model.Offset `json:"offsets,omitempty"`
	// SkippedFrom and SkippedTo have, by partition, the start and end offsets of the records that the group may have
	// skipped and can still read. Records of earlier releases lack SkippedFrom.
	SkippedTo   map[int32]model.Offset `json:"skipped,omitempty"`
	SkippedFrom map[int32]model.Offset `json:"skipped_from,omitempty"`
	// Suspended is set if the group must recover before the topic is raised for it again.
	Suspended bool `json:"suspended,omitempty"`
}

// Reason is why protect changes a config.
type Reason string

// AtRisk is the reason for a raise. All other reasons are for a restore.
const (
	AtRisk        Reason = "at_risk"        // A group could lose records within the lead time.
	Recovered     Reason = "recovered"      // The groups have caught up.
	DefaultRaised Reason = "default_raised" // The brokers' default keeps at least as much as the raised value.
	MaxDuration   Reason = "max_duration"   // The extension has reached its end.
	LowDiskSpace  Reason = "low_disk_space" // A file system has less than half of min_free.
	Released      Reason = "released"       // Someone has run protect release.
)

// suspendsGroups reports whether, after a restore for this reason, the groups must recover before the next raise.
func (r Reason) suspendsGroups() bool { return r == MaxDuration || r == LowDiskSpace || r == Released }

// limit returns the record's entry for a limit, or nil if there is none.
func (r *Record) limit(key topicconfig.Key) *Limit {
	if i := slices.IndexFunc(r.Limits, func(l Limit) bool { return l.Key == key }); i >= 0 {
		return &r.Limits[i]
	}
	return nil
}

// group returns the record's entry for a group, or nil if there is none.
func (r *Record) group(name string) *Group {
	if i := slices.IndexFunc(r.Groups, func(g Group) bool { return g.Name == name }); i >= 0 {
		return &r.Groups[i]
	}
	return nil
}

// isSuspended reports whether a group must recover before the topic is raised for it again.
func (r *Record) isSuspended(group string) bool {
	g := r.group(group)
	return g != nil && g.Suspended
}

func (r *Record) hasSuspendedGroup() bool {
	return slices.ContainsFunc(r.Groups, func(g Group) bool { return g.Suspended })
}

// endedUnsafely reports whether the last change was a restore that may have lost records, and is recent enough to page.
func (r *Record) endedUnsafely(now model.Instant) bool {
	return r.Unsafe != "" && now.Sub(r.At).Duration() < threshold.RecentLoss
}

// clone returns a copy of the record with its own Limits and Groups. The copy shares Limit.Written and the groups'
// maps, so callers replace those rather than modify them.
func (r *Record) clone() Record {
	c := *r
	c.Limits = slices.Clone(r.Limits)
	c.Groups = slices.Clone(r.Groups)
	return c
}

// Heartbeat names the instance that last committed to the state topic.
type Heartbeat struct {
	Version  int           `json:"version"`
	Cluster  string        `json:"cluster,omitempty"`
	Instance string        `json:"instance"`
	At       model.Instant `json:"at"`
	// ValidFor is how long other instances wait for the next heartbeat before they take over. It is 0 after a clean
	// stop.
	ValidFor model.Millis `json:"lasts_ms"`
}
