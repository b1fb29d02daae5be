package collector

import (
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"kafka-retention-exporter/collector/internal/platform"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/partmap"
)

// internalLogStartEvery is how long the log start offset of an internal partition waits for a request to its leader, before it
// gets its own. It is two of Kafka's default retention checks, after each of which the watched partitions are read.
const internalLogStartEvery = 10 * time.Minute

// internalTopics holds the internal topics that match the topic filters and are not watched. Their partitions are added to the
// ListOffsets requests of the watched ones. An error code for one of them is no problem, since no forecast needs them.
type internalTopics struct {
	topics map[string]model.Topic // snapshots share it: replace, never modify
	parts  partmap.Map[internalPartition]
}

type internalPartition struct {
	partition
	startRequestedAt time.Time // zero if its present leader was never asked
}

// canBeRead reports whether the partition has a leader that has not failed in this poll.
func (part *internalPartition) canBeRead(p *poll) bool {
	return p.online(&part.partition) && p.brokers[part.Leader].failed == nil
}

// applyMetadata replaces the topics, and keeps the offsets of the partitions that still exist.
func (in *internalTopics) applyMetadata(p *poll, config *Config, topics topicList) {
	before := in.parts
	*in = internalTopics{}
	for _, t := range topics {
		name := *t.Topic
		isUnwatchedInternal := !config.InternalTopics && platform.IsInternalTopic(name, t.IsInternal)
		if !isUnwatchedInternal || t.ErrorCode != 0 || !matchesFilters(name, config.TopicInclude, config.TopicExclude) {
			continue
		}
		topic := model.Topic{Name: name, ID: model.TopicID(t.TopicID), Internal: true, Partitions: int32(len(t.Partitions))}
		in.topics = with(in.topics, name, topic)
		for _, m := range t.Partitions {
			key := model.PartitionKey{Topic: name, Partition: m.Partition}
			part := before.Get(key)
			if part == nil {
				part = &internalPartition{Key: key}
			}
			if part.Leader != model.BrokerID(m.Leader) {
				part.startRequestedAt = time.Time{}
			}
			part.applyMetadata(p, topic.ID, m)
			in.parts.Put(key, part)
		}
	}
}

// addLogStarts adds to the requests that are sent anyway. A leader without one is asked only for what is overdue.
func (in *internalTopics) addLogStarts(p *poll, work map[model.BrokerID]*offsetWork) {
	for _, part := range in.parts.All() {
		isWanted := work[part.Leader] != nil || due(part.startRequestedAt, internalLogStartEvery)
		if isWanted && part.canBeRead(p) {
			p.workFor(work, part.Leader, 0).addInternal(part.Key, timeEarliest)
			part.startRequestedAt = time.Now()
			part.invalidateLogStart()
		}
	}
}

// addEnds asks for the high watermark of every partition that can be read.
func (in *internalTopics) addEnds(p *poll, work map[model.BrokerID]*offsetWork) {
	for _, part := range in.parts.All() {
		if part.canBeRead(p) {
			p.workFor(work, part.Leader, 0).addInternal(part.Key, timeLatest)
		}
	}
}

// applyOffset stores the result for timeEarliest or timeLatest. It reports whether the partition has another leader by now.
func (in *internalTopics) applyOffset(a offsetResult, at int64) (hasMoved bool) {
	part := in.parts.Get(a.key)
	if part == nil {
		return false
	}
	if a.code != 0 || a.offset < 0 {
		return a.code == kerr.NotLeaderForPartition.Code
	}
	offset := model.ReadAt(model.Offset(a.offset), a.read)
	if at == timeEarliest {
		part.LogStart, part.startDue = offset, false
		return false
	}
	part.End = offset
	if !part.startDue {
		part.LogStartHolds = model.Known(a.read)
	}
	return false
}

// commitsIn returns a group's committed offsets on these topics, or nil if it has none.
func (in *internalTopics) commitsIn(response *groupCommits) (commits *model.Offsets) {
	for _, c := range response.commits {
		if c.code != 0 || c.commit.Offset < 0 || in.parts.Get(c.key) == nil {
			continue
		}
		if commits == nil {
			commits = &model.Offsets{}
		}
		commits.Put(c.key, model.ReadAt(c.commit, response.read))
	}
	return commits
}

func (in *internalTopics) copyTo(s *model.Snapshot) {
	if len(in.topics) == 0 {
		return
	}
	s.Internal.Topics = in.topics
	for _, part := range in.parts.All() {
		s.Internal.Partitions.Put(part.Key, part.Partition)
	}
}
