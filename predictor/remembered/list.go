package remembered

import (
	"slices"
	"strings"

	"kafka-retention-exporter/model"
)

// List has the groups whose offsets Kafka has dropped, on the topics where they get no forecast any longer. They have no
// verdict and no metric there. Only their offsets are kept, so that a plan can say where they should go on.
//
// Successive reports share the list, so nobody may change it. The JSON tags of its types are those of the state file.
type List struct {
	// Groups is sorted by name.
	Groups []*Group
	// DroppedAt is when groups were last dropped because there were more than MaxPairs, or 0 if the list is complete.
	DroppedAt model.Instant
	MaxPairs  int
}

// Group returns the group of that name, or nil.
func (l *List) Group(name string) *Group {
	i, found := l.Search(name)
	if !found {
		return nil
	}
	return l.Groups[i]
}

// Search returns the position of a group in Groups, or the position at which it would be inserted.
func (l *List) Search(name string) (i int, found bool) {
	return slices.BinarySearchFunc(l.Groups, name, func(g *Group, name string) int { return strings.Compare(g.Name, name) })
}

// Group is a group with the topics on which it has lost its offsets.
type Group struct {
	Name string `json:"g"`
	// Began is when the group was created, and LastMembers is when it last had members. Each is 0 if no poll saw that.
	Began       model.Instant `json:"n,omitempty"`
	LastMembers model.Instant `json:"b,omitempty"`
	// Topics is sorted by name, and is not empty.
	Topics []Topic `json:"t"`
}

// Topic returns the topic of that name, or nil. g may be nil.
func (g *Group) Topic(name string) *Topic {
	if g == nil {
		return nil
	}
	i, found := slices.BinarySearchFunc(g.Topics, name, func(t Topic, name string) int { return strings.Compare(t.Name, name) })
	if !found {
		return nil
	}
	return &g.Topics[i]
}

// Topic says where a group should go on reading one topic.
type Topic struct {
	Name string `json:"t"`
	// ID and Partitions are those of the topic to which Offsets belong.
	ID         model.TopicID `json:"i,omitzero"`
	Partitions int32         `json:"p"`
	Why        WhyNoOffsets  `json:"w,omitempty"`
	Outlook    ReturnOutlook `json:"r,omitempty"`
	// KeptUp is set if the group was keeping up when another generated ID replaced it.
	KeptUp bool `json:"u,omitempty"`
	// OnlyOwnPartitions is set if the group reads only the partitions in Offsets, as a consumer with assign() may.
	OnlyOwnPartitions bool `json:"a,omitempty"`
	// ReadOlder is set if the group has read records that arrived before polls first saw it.
	ReadOlder bool `json:"ro,omitempty"`
	// SeenAt is when a poll last saw the offsets, and DueAt is the earliest time at which they could expire, or 0.
	SeenAt model.Instant `json:"s"`
	DueAt  model.Instant `json:"x,omitempty"`
	// ProgressAt is when the group last advanced or had nothing to read, or 0.
	ProgressAt model.Instant `json:"m,omitempty"`
	// KeptSince is where the time counts from for which the topic is remembered.
	KeptSince model.Instant `json:"k"`
	// Step is a usual rise of the offsets. It shows whether a group that returns can have read its backlog.
	Step Step `json:"v,omitzero"`
	// Offsets is sorted by partition.
	Offsets []Offset `json:"o,omitempty"`
}

// WhyNoOffsets says why a group has no offsets on a remembered topic. The state file has these values.
type WhyNoOffsets uint8

// These are the values of a WhyNoOffsets.
const (
	OffsetsExpired       WhyNoOffsets = iota
	TopicRecreated                    // The offsets went with an earlier topic of that name.
	NoCommitOnTopic                   // Its last members subscribed to the topic, and it has never had an offset there.
	NoCommitWhileWaiting              // The same holds, and records were waiting while those members had the topic.
)

// NeverCommitted reports whether the group has never had an offset on a topic of that name.
func (w WhyNoOffsets) NeverCommitted() bool { return w == NoCommitOnTopic || w == NoCommitWhileWaiting }

// ReturnOutlook says whether a group is expected to return to a remembered topic. The state file has these values.
type ReturnOutlook uint8

// These are the values of a ReturnOutlook.
const (
	MayReturn      ReturnOutlook = iota
	SeemsAbandoned               // It was below the log start when it was first seen, and has shown no activity since.
	OnlyVisited                  // It was in use only briefly.
	WasReplaced                  // A group with another generated ID has taken over.
	HasLeft                      // Its last members read only other topics.
)

// IsReader reports whether the group still counts as a reader of the topic, so that it is listed.
func (o ReturnOutlook) IsReader() bool { return o == MayReturn || o == SeemsAbandoned }

// Step is a rise of a committed offset.
type Step struct {
	Offsets model.Offset `json:"o"`
	Took    model.Millis `json:"t"`
}

// Offset is where a group should go on reading one partition.
type Offset struct {
	Partition int32 `json:"p,omitempty"`
	// NextTimestamp is a time at or before the timestamp of the first unread record, in Unix seconds.
	NextTimestamp uint32       `json:"ts,omitempty"`
	Offset        model.Offset `json:"o,omitempty"`
	// The offsets from Offset to MarkersTo are taken for transaction markers, but those from RecordsFrom on may be records.
	// Both are 0 if there are none.
	MarkersTo   model.Offset `json:"m,omitempty"`
	RecordsFrom model.Offset `json:"f,omitempty"`
	// Lost and Skipped are the group's counters. Counted is the log start up to which Lost has the deletions.
	Lost    int64        `json:"l,omitempty"`
	Skipped int64        `json:"sk,omitempty"`
	Counted model.Offset `json:"c,omitempty"`
	// Assumed is set if the group has never committed here. Offset is then where it should begin to read.
	Assumed bool `json:"as,omitempty"`
	// HasEpoch is set if the last commit carried a leader epoch, and WasBelowStart if a poll saw it below the log start.
	HasEpoch      bool `json:"le,omitempty"`
	WasBelowStart bool `json:"d,omitempty"`
}

// IsRecreated reports whether the group's offsets were on an earlier topic than the present one of that name.
func (t *Topic) IsRecreated(present model.Topic) bool {
	return t.Why == TopicRecreated || t.ID != present.ID && !t.Why.NeverCommitted()
}

// OffsetOn returns where the group should go on reading a partition of the present topic. That is 0 on a topic that was created
// again, and on a partition that was added. ok is false if it is not expected to read the partition.
func (t *Topic) OffsetOn(present model.Topic, partition int32) (_ Offset, ok bool) {
	i, isListed := slices.BinarySearchFunc(t.Offsets, partition, func(o Offset, n int32) int { return int(o.Partition - n) })
	isSameTopic := t.ID == present.ID
	if isListed && isSameTopic {
		return t.Offsets[i], true
	}
	isNewPartition := !isSameTopic || partition >= t.Partitions
	return Offset{Partition: partition, Assumed: true}, isListed || isNewPartition && !t.OnlyOwnPartitions
}

// Unread counts the offsets in the topic's logs that the group has not read. It leaves out the partitions that s lacks.
func (t *Topic) Unread(s *model.Snapshot) (unread model.Offset) {
	present := s.Topics[t.Name]
	for partition := range present.Partitions {
		o, isExpected := t.OffsetOn(present, partition)
		log := s.Partitions.Get(model.PartitionKey{Topic: t.Name, Partition: partition})
		start, _ := log.LogStart.Get()
		if end, known := log.End.Get(); known && isExpected {
			unread = model.Sum(unread, max(0, end-max(start, o.Offset, o.MarkersTo)))
		}
	}
	return unread
}

// IsBelowLogStart reports whether retention has deleted a record after the offset of some partition.
func (t *Topic) IsBelowLogStart(s *model.Snapshot) bool {
	return slices.ContainsFunc(t.Offsets, func(o Offset) bool {
		start, _ := s.Partitions.Get(model.PartitionKey{Topic: t.Name, Partition: o.Partition}).LogStart.Get()
		return start > max(o.Offset, o.MarkersTo)
	})
}
