package model

import "regexp"

// GroupKind is the group type that ListGroups returns.
type GroupKind uint8

// The group types. Brokers before 3.8 return no type; their groups are KindClassic.
const (
	KindClassic GroupKind = iota + 1
	KindConsumer
	KindShare
	KindStreams
	// KindExternal is a named set of offsets stored outside Kafka. It has no members and its offsets
	// do not expire.
	KindExternal
)

// String returns Kafka's name for the type.
func (k GroupKind) String() string {
	switch k {
	case KindClassic:
		return "classic"
	case KindConsumer:
		return "consumer"
	case KindShare:
		return "share"
	case KindStreams:
		return "streams"
	case KindExternal:
		return "external"
	}
	return "unknown"
}

// Group is one consumer group.
type Group struct {
	Name         string
	State        string          // as listed: Stable, Empty, PreparingRebalance, CompletingRebalance, Assigning, Reconciling, Dead, ...
	ProtocolType string          // empty for groups that only commit
	Offsets      *Offsets        // LastRead gives their read times
	OffsetsRead  Read[struct{}]  // the last time all its offsets were read
	Assigned     PartitionSet    // nil unless the group was described; for a share group, partitions with share state
	Subscribed   map[string]bool // topics; nil unless the group was described
	Pattern      *regexp.Regexp  // matches the topics to which its KIP-848 members subscribe by pattern; nil without one
	Members      []Member        // sorted; nil unless the last attempt described the group
	Assignments  []Assignment    // of the members, as of Assigned
	// Earlier is each pair's commit history from __consumer_offsets, if that topic is read. A pair's
	// history appears in one snapshot only.
	Earlier map[PartitionKey][]Passed
	Refused string // the error name if its offsets cannot be read
	// For KindExternal, Told is the time at which the offsets were current, and Lapses the time
	// after which they are stale.
	Told, Lapses Maybe[Instant]
	// Written is when a worker last wrote to the source, if that is a Kafka Connect offsets topic.
	Written Maybe[Instant]
	// Progressed is when an external consumer last stored offsets, if its source records that. None has moved since.
	Progressed Maybe[Instant]
	// UnknownPartitions are listed by an external source but not by the cluster's metadata. They are
	// sorted, and a long list is truncated.
	UnknownPartitions []PartitionKey

	// The small fields are together to avoid padding, because the predictor keeps a copy of every group.

	Kind GroupKind
	// Elsewhere is true if the group has commits or subscriptions, but only on topics that the
	// filters exclude.
	Elsewhere bool
	// HasExcludedTopics is true if the group has a commit or a subscription on any such topic.
	HasExcludedTopics bool
	// Unsupported is true if the group's coordinator supports no request that returns its offsets.
	Unsupported bool
	// OffsetsUnchanged is true if Offsets is the list of an earlier snapshot, with its read times, because the read at
	// OffsetsRead returned the same offsets. That saves a copy for each idle group and poll; see LastRead.
	OffsetsUnchanged bool
	// Spark is true if the offsets of an external group are from a Spark checkpoint.
	Spark bool
}

// Member is a member of a group.
type Member struct{ Host, ClientID string }

// Assignment is the partitions of a topic that one member has.
type Assignment struct {
	Member
	InstanceID string // group.instance.id; empty unless the member is static
	Topic      string
	Partitions []int32
}

// LastRead returns one of Offsets with the time at which it was last read.
func (g *Group) LastRead(offset Read[Commit]) Read[Commit] {
	if g.OffsetsUnchanged {
		offset.at = g.OffsetsRead.at
	}
	return offset
}

// Lapsed reports whether the offsets of an external group are stale.
func (g Group) Lapsed(now Instant) bool {
	at, ok := g.Lapses.Get()
	return ok && at < now
}

// HasMembers reports whether the group's state implies that it has members.
func (g Group) HasMembers() bool {
	return g.State != EmptyState && g.State != "Dead" && g.State != ""
}

// MemberCount returns the number of members. It is unknown for a group that may have some and was not described.
func (g Group) MemberCount() Maybe[int] {
	isEmpty := g.State != "" && !g.HasMembers()
	return MaybeOf(len(g.Members), g.Members != nil || isEmpty)
}

// Rebalancing reports whether the group is between assignments.
func (g Group) Rebalancing() bool {
	switch g.State {
	case "PreparingRebalance", "CompletingRebalance", "Assigning", "Reconciling":
		return true
	}
	return false
}

// Commit is a committed offset, or a share group's start offset.
type Commit struct {
	Offset      Offset
	LeaderEpoch int32 // -1 if the client sent none
	// Unfinished is a share group's lag as its coordinator counts it (DescribeShareGroupOffsets v1,
	// Kafka 4.2, KIP-1226). It is unknown otherwise.
	Unfinished Maybe[Offset]
	// At is the time of the last commit. Expires is an explicit expiry time, which only clients
	// before Kafka 2.1 can set. Both are known only if __consumer_offsets is read.
	At, Expires Maybe[Instant]
}

// Passed is one entry of a pair's commit history.
type Passed struct {
	At     Instant // when Offset was first committed
	Offset Offset
	Wait   Maybe[Millis] // time since the previous offset, which the history may omit
}

// EmptyState is Kafka's state of a group without members.
const EmptyState = "Empty"
