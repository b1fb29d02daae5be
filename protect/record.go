package protect

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/verdict/topicconfig"
)

// FormatVersion is the version of the records in the state topic. Adding a field does not change the version.
const FormatVersion = 1

// The state topic has these keys, where a topic's name follows each prefix. Any other key is ignored.
const (
	heartbeatKey  = "heartbeat"
	topicPrefix   = "topic/"
	offsetsPrefix = "offsets/"
)

// Record is the state topic's entry for the present or last extension of a topic. Times are Unix milliseconds. Start is the
// time of the first raise, or of the need that has ended a wait. End is when max_duration ends the extension.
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
	// Cluster is the ID of the Kafka cluster on which the record was written. It is empty in records that the first
	// version of this program wrote.
	Cluster string        `json:"cluster,omitempty"`
	TopicID model.TopicID `json:"topic_id"`
	Start   model.Instant `json:"start"`
	End     model.Instant `json:"end"`
	Limits  []Limit       `json:"limits"`
	Groups  []Group       `json:"groups,omitempty"`
	// ChangedByOthers is set when someone else changes a retention limit that protect has raised, and cleared when the
	// groups have caught up. While it is set, protect does not raise the topic's retention.
	ChangedByOthers bool `json:"yielded,omitempty"`
	// Wait is set once the groups have stayed recovered for release_after, while Risk holds up the restore. Groups is then
	// empty, as after a restore, and the next need begins a new max_duration.
	Wait *Wait `json:"wait,omitempty"`
	// Risk is what last spoke against the original retention while the topic was extended.
	Risk Risk `json:"risk,omitzero"`

	// At is the time of the topic's last config change. The fields after it describe the same change.
	At     model.Instant `json:"at"`
	Reason Reason        `json:"reason"`
	// Pending is set from the decision to change the topic's config until its replicas show that change.
	Pending bool `json:"pending,omitempty"`
	// Unsafe says why the last change, a return to the original retention, may lose records. It is empty if that return
	// is safe, or if the last change was a raise.
	Unsafe string `json:"unsafe,omitempty"`
	// Freed is set only if the original retention was restored for the reason LowDiskSpace. It estimates the space that
	// this frees on the file system that ran low.
	Freed model.Bytes `json:"freed_bytes,omitempty"`
}

// Wait is the last part of an extension, in which only the restore is left to do. It is immutable.
type Wait struct {
	// Recovered has the groups for which the retention was raised. Their rules still say when the extension ends.
	Recovered []string `json:"recovered,omitempty"`
}

// Risk says why the original retention may lose records. It is zero if nothing objects.
type Risk struct {
	Why       string `json:"why"`                  // Why is a clause that can follow "because".
	Cure      string `json:"cure,omitempty"`       // Cure says in whole sentences what clears the risk.
	OnlyWarns bool   `json:"only_warns,omitempty"` // OnlyWarns is set if a forced restore does not page.
}

// Limit records the changes to a topic's retention.ms or retention.bytes. Original is the setting to restore. Previous
// and Next are the settings before and after the last change.
type Limit struct {
	Key      topicconfig.Key     `json:"key"`
	Original topicconfig.Setting `json:"original"`
	Previous topicconfig.Setting `json:"previous"`
	Next     topicconfig.Setting `json:"next"`
	// Written lists the retention values that protect may have sent to the brokers, so that it can tell its own values
	// from other people's. When someone else changes the limit, only the values in InFlight stay, so that no later value
	// of theirs is mistaken for protect's.
	Written []int64 `json:"written"`
	// InFlight has the value of each write that the brokers may still apply: protect has announced another change without
	// having seen it. Only such a value counts as protect's own if it shows up later, and only once for each write.
	InFlight []int64 `json:"in_flight,omitempty"`
	// RestoreInFlight is set if the same holds for a restore. The next return to Original then counts as protect's own.
	RestoreInFlight bool `json:"restore_in_flight,omitempty"`
}

// isOurs reports whether a setting is a topic override with a value that protect may have sent.
func (l *Limit) isOurs(s topicconfig.Setting) bool {
	return !s.Inherited() && slices.Contains(l.Written, s.Value)
}

// stopAwaiting notes that the change to Next has not shown up, and may still do so.
func (l *Limit) stopAwaiting() {
	switch {
	case l.isOurs(l.Next):
		l.InFlight = withLatest(l.InFlight, l.Next.Value)
	case l.isOurs(l.Previous):
		l.RestoreInFlight = true
	}
}

// takeLateWrite reports whether a new setting is that of a write in flight, and then awaits that write no longer. A late raise
// that has replaced someone else's setting makes that setting the one to restore.
func (l *Limit) takeLateWrite(s topicconfig.Setting) bool {
	if l.RestoreInFlight && s.Same(l.Original) {
		l.RestoreInFlight = false
		return true
	}
	i := slices.Index(l.InFlight, s.Value)
	if i < 0 || !l.isOurs(s) || !canBeOriginal(l.Next) {
		return false
	}
	l.InFlight = slices.Concat(l.InFlight[:i], l.InFlight[i+1:])
	if !l.isOurs(l.Next) {
		l.Original = l.Next
	}
	return true
}

// yieldTo forgets protect's values after someone else has made a setting. A write in flight can still arrive, so its value stays.
func (l *Limit) yieldTo(s topicconfig.Setting) {
	l.InFlight = slices.DeleteFunc(slices.Clone(l.InFlight), func(value int64) bool { return value == s.Value })
	l.Written = append([]int64{}, l.InFlight...)
}

// canBeOriginal reports whether protect may restore a setting. It never sets a limit to unlimited.
func canBeOriginal(s topicconfig.Setting) bool {
	return s.Source != 0 && (s.Inherited() || s.Value >= 0)
}

// Group is a consumer group for which a topic's retention was raised.
type Group struct {
	Name string `json:"name"`
	// Offsets has the group's committed offsets, but only in records that the first version of this program wrote.
	// Loading such a record moves them to [SavedOffsets].
	Offsets map[int32]model.Offset `json:"offsets,omitempty"`
	// SkippedFrom and SkippedTo have, by partition, the start and end of the offset range that the group may have
	// skipped and can still read. SkippedFrom is missing if an earlier version of this program wrote the entry.
	SkippedTo   map[int32]model.Offset `json:"skipped,omitempty"`
	SkippedFrom map[int32]model.Offset `json:"skipped_from,omitempty"`
	// SkipDoubts has those of the ranges that count only for a day, because the consumer may have ignored a tool's commit.
	SkipDoubts map[int32]skipDoubt `json:"skip_doubts,omitempty"`
	// Suspended is set if the group must catch up before the topic's retention is raised for it again.
	Suspended bool `json:"suspended,omitempty"`
	// ByAge is set if the group's extension began by the age of its records, and so may end before it has kept any.
	ByAge bool `json:"by_age,omitempty"`
	// OnceMore is set if that has happened. The group then gets one more extension, although it is suspended.
	OnceMore bool `json:"once_more,omitempty"`
}

// skipDoubt has the fields DoubtedAt and Rewound of a losses.Record.
type skipDoubt struct {
	At      model.Instant `json:"at"`
	Rewound bool          `json:"rewound,omitempty"`
}

// Reason is why protect changes a config.
type Reason string

// AtRisk is the reason for raising the retention. All others are reasons for restoring the original retention.
const (
	AtRisk        Reason = "at_risk"        // A group could lose records soon: within its rule's lead time.
	Recovered     Reason = "recovered"      // The groups have caught up.
	DefaultRaised Reason = "default_raised" // The brokers' default keeps at least as much as the raised value.
	MaxDuration   Reason = "max_duration"   // The retention has been raised for the policy's max_duration.
	LowDiskSpace  Reason = "low_disk_space" // A file system's free space is below half of the policy's min_free.
	Released      Reason = "released"       // Someone has run the command "protect release".
)

// suspendsGroups reports whether restoring the original retention for this reason suspends the topic's groups: they
// must catch up before the retention is raised for them again.
func (r Reason) suspendsGroups() bool { return r == MaxDuration || r == LowDiskSpace || r == Released }

// limit returns the record's entry for a limit, or nil if there is none.
func (r *Record) limit(key topicconfig.Key) *Limit {
	if i := slices.IndexFunc(r.Limits, func(l Limit) bool { return l.Key == key }); i >= 0 {
		return &r.Limits[i]
	}
	return nil
}

// groupNames returns the names of the record's groups.
func (r *Record) groupNames() (names []string) {
	for _, g := range r.Groups {
		names = append(names, g.Name)
	}
	return names
}

// raisedFor returns the groups for which the retention was raised, even if they have left the record for a wait.
func (r *Record) raisedFor() []string {
	if r.Wait != nil {
		return r.Wait.Recovered
	}
	return r.groupNames()
}

// group returns the record's entry for a group, or nil if there is none.
func (r *Record) group(name string) *Group {
	if i := slices.IndexFunc(r.Groups, func(g Group) bool { return g.Name == name }); i >= 0 {
		return &r.Groups[i]
	}
	return nil
}

// isSuspended reports whether a group must catch up before the topic's retention is raised for it again.
func (r *Record) isSuspended(group string) bool {
	g := r.group(group)
	return g != nil && g.Suspended && !g.OnceMore
}

// mayExtendAgain reports whether a group gets a second extension, because its first has kept nothing.
func (r *Record) mayExtendAgain(group string) bool {
	g := r.group(group)
	return g != nil && g.OnceMore
}

func (r *Record) hasSuspendedGroup() bool {
	return slices.ContainsFunc(r.Groups, func(g Group) bool { return g.Suspended })
}

// endedUnsafely reports whether the last change restored the original retention although that may have lost records,
// and is recent enough to still be alerted on.
func (r *Record) endedUnsafely(now model.Instant) bool {
	return r.Unsafe != "" && now.Sub(r.At).Duration() < threshold.RecentLoss
}

// clone returns a copy of the record with its own Limits and Groups. The copy shares the limits' lists and the groups'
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
