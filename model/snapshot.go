package model

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Read is a value from a broker and the time at which it was read. The zero value means never read.
// If a poll fails to refresh a Read it keeps its old time, and the exporter decides when it is
// stale.
type Read[T any] struct {
	value T
	at    Instant
	ok    bool
}

// ReadAt returns a Read of v. at should be the start of the request, so that v is at least that
// recent.
func ReadAt[T any](v T, at Instant) Read[T] { return Read[T]{v, at, true} }

// Get returns the value; ok is false if it was never read.
func (r Read[T]) Get() (v T, ok bool) { return r.value, r.ok }

// At returns when the value was read; ok is false if it never was.
func (r Read[T]) At() (at Instant, ok bool) { return r.at, r.ok }

// FreshSince returns the value only if it was read at or after the given instant.
func (r Read[T]) FreshSince(t Instant) (v T, ok bool) {
	if !r.ok || r.at < t {
		var zero T
		return zero, false
	}
	return r.value, true
}

// TopicID distinguishes a topic from a re-created one of the same name. It is zero before Kafka
// 2.8.
type TopicID [16]byte

// MarshalText encodes the ID in unpadded URL-safe base64, as Kafka does.
func (id TopicID) MarshalText() ([]byte, error) {
	return base64.RawURLEncoding.AppendEncode(nil, id[:]), nil
}

// UnmarshalText is the inverse of MarshalText.
func (id *TopicID) UnmarshalText(text []byte) error {
	b, err := base64.RawURLEncoding.DecodeString(string(text))
	if err != nil || len(b) != len(id) {
		return fmt.Errorf("topic id %q is not 16 bytes in base64", text)
	}
	copy(id[:], b)
	return nil
}

// BrokerID is node.id.
type BrokerID int32

// PartitionKey names a partition.
type PartitionKey struct {
	Topic     string
	Partition int32
}

// Compare orders by topic, then partition.
func (k PartitionKey) Compare(other PartitionKey) int {
	if k.Topic == other.Topic {
		return cmp.Compare(k.Partition, other.Partition)
	}
	return strings.Compare(k.Topic, other.Topic)
}

// Name returns Kafka's name for the partition, such as "orders-0".
func (k PartitionKey) Name() string { return k.Topic + "-" + strconv.Itoa(int(k.Partition)) }

// PairKey names a pair: one group on one partition.
type PairKey struct {
	Group string
	PartitionKey
}

// Reader returns the key of the pair's group on its topic.
func (k PairKey) Reader() ReaderKey { return ReaderKey{Group: k.Group, Topic: k.Topic} }

// ReaderKey identifies a reader, which is one group on one topic.
type ReaderKey struct{ Group, Topic string }

// Pair returns the key of the group on one partition of the topic.
func (k ReaderKey) Pair(partition int32) PairKey {
	return PairKey{Group: k.Group, Topic: k.Topic, Partition: partition}
}

// Compare orders keys by group and then by topic.
func (k ReaderKey) Compare(other ReaderKey) int {
	return cmp.Or(strings.Compare(k.Group, other.Group), strings.Compare(k.Topic, other.Topic))
}

// Snapshot is the immutable state of the cluster after one poll. Values that the poll did not
// refresh are carried over with their old read times.
type Snapshot struct {
	Started    Instant // when the poll began
	At         Instant // when it ended
	Reached    bool    // at least one broker responded in this poll
	ClusterID  string  // empty until known
	Brokers    map[BrokerID]Broker
	Topics     map[string]Topic // watched topics that exist
	Partitions Partitions
	Groups     map[string]Group // watched groups that exist
	GroupsSeen int              // groups listed, watched or not
	// TopicsOfOtherShards counts the topics that match the filters, and that this shard leaves out of Topics.
	TopicsOfOtherShards int
	// GroupsUnwatched are the groups that the filters exclude, sorted. They are listed, or known from an earlier run.
	GroupsUnwatched []string
	// TopicsHidden lists topics that match the filters and appear in log dirs but not in metadata.
	// GroupsHidden lists watched groups whose offsets the broker refuses to return. Both are sorted.
	TopicsHidden, GroupsHidden []string
	Shard                      Shard     // this exporter's shard; Topics also has the topics that its groups read
	Problems                   []Problem // what this poll could not read
	// Local is the content of a local broker's log dirs, if any are configured.
	Local Read[LocalBroker]
	// Beside is that broker's ID, if only the partitions that it leads are watched.
	Beside Maybe[BrokerID]
	// Platform is what the responses so far show about the product.
	Platform Platform
	// GroupsNamed are the groups that are watched by name, listed or not. One without offsets may be
	// missing from Groups.
	GroupsNamed []string
	// Secured is set if the connection to the brokers uses TLS or SASL.
	Secured bool
	// MetadataAsOf is the time up to which the brokers, leaders and replicas count as current. That is the last poll that
	// reached a broker while no refresh of the metadata was failing.
	MetadataAsOf Maybe[Instant]
	// Internal has the internal topics that match the topic filters and are not watched.
	Internal InternalTopics
	// Samples are the offsets that the poll sampled while it waited for a slow broker. They are older than those in Groups.
	Samples []OffsetSample
}

// InternalTopics are kept apart from the watched topics, because only the metrics of kafka_exporter show them.
type InternalTopics struct {
	Topics     map[string]Topic    // without settings
	Partitions Partitions          // with their leader, replicas, log start offset and high watermark
	Offsets    map[string]*Offsets // by watched group
}

// Broker is the state of one broker.
type Broker struct {
	ID         BrokerID
	Up         bool // responded to every request in this poll
	LastAnswer Read[struct{}]
	Settings   Read[BrokerSettings]
	Version    Read[string] // highest Kafka release its ApiVersions match, like "4.4"
	// Unverified is the evidence that the broker does not run Apache Kafka's retention code, or empty.
	// Its forecasts are then nominal; see Settings.On.
	Unverified string
	Dirs       map[string]Volume // log dirs by path, from the last response; nil if never read
	Address    string            // host:port; empty if the metadata does not list the broker
	// SlowestRequest is set for a broker that has been slow, as in "OffsetFetch took 8s".
	SlowestRequest string
}

// BrokerSettings holds the broker configs that schedule retention checks and offset expiry.
type BrokerSettings struct {
	CheckInterval    Millis // log.retention.check.interval.ms
	CleanerBackoff   Millis // log.cleaner.backoff.ms: the check interval of compact,delete topics
	OffsetsRetention Millis // offsets.retention.minutes
	OffsetsCheck     Millis // offsets.retention.check.interval.ms
	// LongestTransaction is transaction.max.timeout.ms. It is 0 if that is unknown, or if two-phase commit lets a transaction last longer.
	LongestTransaction Millis
	RemoteTaskMs       Millis // remote.log.manager.task.interval.ms
}

// Volume is the file system under a log dir (DescribeLogDirs v4, Kafka 3.3).
type Volume struct {
	Total, Usable Read[Bytes]
	// Replicas holds the size of every replica in the log dir at the last full listing; nil before
	// it.
	Replicas map[PartitionKey]Bytes
}

// Topic is the state of one topic.
type Topic struct {
	Name       string
	ID         TopicID
	Internal   bool
	Partitions int32
	Settings   map[BrokerID]Read[Settings] // as each queried broker resolves them
	Unreadable bool                        // a leader refused the last config request; timeouts show in Broker.LastAnswer
}

// HasSizeLimit reports whether some broker applies retention.bytes to the topic.
func (t Topic) HasSizeLimit() bool {
	for _, read := range t.Settings {
		if _, applies := read.value.SizeLimit(); read.ok && applies {
			return true
		}
	}
	return false
}

// Partition is the state of one partition, read from its leader.
type Partition struct {
	Key              PartitionKey
	TopicID          TopicID
	Leader           BrokerID
	LeaderKnown      bool
	LeaderEpoch      int32
	Replicas         []BrokerID
	ISR              []BrokerID
	LogStart         Read[Offset]              // ListOffsets -2
	LogStartHolds    Maybe[Instant]            // see LogStartAsOf
	End              Read[Offset]              // high watermark, ListOffsets -1
	Size             Read[SizeRead]            // leader replica, DescribeLogDirs
	Oldest           Read[OffsetAndTimestamp]  // record at the log start, ListOffsets by time 0; Found false if none
	FollowerLogStart map[BrokerID]Read[Offset] // ListOffsets -2 with replica id -2
	LocalLogStart    Read[Offset]              // tiered: ListOffsets -4
	LastStable       Read[Offset]              // ListOffsets -1 with read_committed; see ReadSchedule.LastStable
}

// LogStartAsOf returns the time up to which LogStart counts as current: its read time, or the last
// poll in which the leader responded and the read was deferred (see ReadSchedule). A failed read makes
// the value stale; a deferred one does not.
func (p Partition) LogStartAsOf() (at Instant, ok bool) {
	at, ok = p.LogStart.At()
	if held, wasDeferred := p.LogStartHolds.Get(); ok && wasDeferred {
		at = max(at, held)
	}
	return at, ok
}

// SizeRead is a partition size with the offsets read around it, which relate bytes to offsets.
// Still is true if the log start did not move during the read.
type SizeRead struct {
	Bytes     Bytes
	EndBefore Offset // high watermark read before the size
	EndAfter  Offset // high watermark read after the size
	LogStart  Offset
	Still     bool
	// Remote is the size in object storage, which only Redpanda reports. Bytes is the size on the leader's disk.
	Remote Maybe[Bytes]
}

// OffsetAndTimestamp is a record's offset and timestamp, as returned by a timestamp lookup.
type OffsetAndTimestamp struct {
	Offset    Offset
	Timestamp Instant
	Found     bool // false if the lookup returned no record
}

// TimestampLookup is a timestamp lookup: a ListOffsets request for the first record with a timestamp
// >= At. It needs only the Describe ACL.
type TimestampLookup struct {
	Key PartitionKey
	At  Instant
}

// LookupResult is the result of a timestamp lookup. An empty result (Found is false) does not prove
// that no such record exists. Kafka searches only the first segment whose Segment.LargestTimestamp is >= At,
// and returns nothing if that segment has no match between the log start and the high watermark
// (UnifiedLog.searchOffsetInLocalLog).
type LookupResult struct {
	TimestampLookup
	OffsetAndTimestamp
	Asked Instant // time of the request
}

// ExcludesGroup reports whether the group filters hide a group.
func (s *Snapshot) ExcludesGroup(group string) bool {
	_, found := slices.BinarySearch(s.GroupsUnwatched, group)
	return found
}

// WatchesGroup reports whether a group belongs to this exporter's shard and passes its filters.
func (s *Snapshot) WatchesGroup(group string) bool {
	return s.Shard.Owns(group) && !s.ExcludesGroup(group)
}
