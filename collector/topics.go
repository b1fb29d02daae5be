package collector

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/collector/internal/platform"
	"kafka-retention-exporter/connection/kafkaconn"
	"kafka-retention-exporter/model"
)

// partition is the working copy of a watched partition. Snapshots share its slices and maps: replace
// them, never modify them. topology sets the leader and the replicas, and each reader the values that it reads.
type partition struct {
	model.Partition
	startDue     bool // every poll requests the log start offset until one succeeds
	oldestLookup model.Maybe[oldestLookup]
}

// invalidateLogStart has the log start offset read whatever the read schedule says.
func (part *partition) invalidateLogStart() { part.startDue = true }

// applyTopics updates the watched topics and their partitions.
func (top *topology) applyTopics(p *poll, topics topicList) {
	present, found := make(map[string]bool, len(top.topics)), p.sticky.reset(model.StageMetadata, wholeCluster)
	needed := top.neededTopics()
	top.otherShard = map[string]model.TopicID{}
	top.reportOfflineCoordinators(p, topics)
	for _, t := range topics {
		if !top.config.watchesTopic(*t.Topic, t.IsInternal) {
			continue
		}
		if !needed(*t.Topic) {
			top.otherShard[*t.Topic] = model.TopicID(t.TopicID)
			continue
		}
		present[*t.Topic] = true
		switch t.ErrorCode {
		case 0:
			delete(top.missing, *t.Topic)
			top.applyTopic(p, t)
		case kerr.UnknownTopicOrPartition.Code:
			top.handleMissingTopic(*t.Topic)
		default: // as while it is being created
			found.addCode(model.StageMetadata, t.ErrorCode, scope{topic: *t.Topic})
		}
	}
	if len(topics) == 0 { // as from a broker that has just started
		top.invalid = true
	}
	if len(present) == 0 && len(top.topics) > 0 {
		p.problems.addCause(model.StageMetadata, kafkaconn.CauseEmpty, "all watched topics have disappeared from metadata", scope{count: len(top.topics)})
	}
	for name := range top.topics {
		if !present[name] {
			top.handleMissingTopic(name)
		}
	}
	top.sweepRemovedTopics()
}

// reportOfflineCoordinators reports leaderless partitions of __consumer_offsets, whose groups are silently
// absent from ListGroups. Metadata is refreshed in every poll until they have a leader.
func (top *topology) reportOfflineCoordinators(p *poll, topics topicList) {
	found := p.sticky.reset(model.StageGroups, wholeCluster)
	for _, one := range topics.partitions(model.OffsetsTopic) {
		if one.Leader < 0 {
			top.invalid = true
			found.addCause(model.StageGroups, kerr.CoordinatorNotAvailable.Message,
				"partitions of "+model.OffsetsTopic+" have no leader: their groups cannot be listed", scope{})
		}
	}
}

// confirmPolls is how many polls in a row must lack a topic, or the offsets of a group with members, before they count
// as deleted on no other evidence. It is one more than a reading stays fresh.
const confirmPolls = 4

// handleMissingTopic decides whether a topic missing from metadata was deleted. Metadata also omits
// unauthorized topics, and a broker that just started may know only some. The topic is removed if
// its leader does not know it either, or after confirmPolls without a successful ListOffsets between
// them. While the leader denies access it stays, with stale values.
func (top *topology) handleMissingTopic(name string) {
	if top.topics[name] == nil {
		return
	}
	if !top.omitted[name] { // count once per poll: both responses may come from one broker
		top.omitted[name] = true
		top.missing[name]++
	}
	if top.unknownToLeader[name] || top.missing[name] >= confirmPolls && !top.denied[name] {
		top.removeTopic(name)
		delete(top.unknown, name)
		return
	}
	if top.missing[name] < confirmPolls {
		top.invalid = true
	}
}

// removeTopic drops a topic and its partitions. Call sweepRemovedTopics after the last one.
func (top *topology) removeTopic(name string) {
	delete(top.topics, name)
	top.parts.DeleteTopic(name)
	top.removed[name] = true
}

// sweepRemovedTopics has the other owners drop their state of all removed topics in one pass.
func (top *topology) sweepRemovedTopics() {
	if len(top.removed) > 0 {
		top.onRemove(top.removed)
		clear(top.removed)
	}
}

func (top *topology) applyTopic(p *poll, t kmsg.MetadataResponseTopic) {
	name, id := *t.Topic, model.TopicID(t.TopicID)
	old := top.topics[name]
	if old != nil && platform.TopicRecreated(old, id, len(t.Partitions)) {
		top.removeTopic(name)
		old = nil
	}
	topic := &model.Topic{Name: name, ID: id, Internal: platform.IsInternalTopic(name, t.IsInternal), Partitions: int32(len(t.Partitions))}
	if old != nil {
		if topic.ID == (model.TopicID{}) { // brokers before 2.8, during an upgrade
			topic.ID = old.ID
		}
		topic.Name = old.Name // one copy for all keys, which then compare by address
		topic.Settings, topic.Unreadable = old.Settings, old.Unreadable
	}
	top.topics[topic.Name] = topic
	for _, detail := range t.Partitions {
		top.applyPartition(p, topic, detail)
	}
}

func (top *topology) applyPartition(p *poll, topic *model.Topic, m kmsg.MetadataResponseTopicPartition) {
	key := model.PartitionKey{Topic: topic.Name, Partition: m.Partition}
	part := top.parts.Get(key)
	if part == nil {
		part = &partition{Key: key}
		top.parts.Put(key, part)
	}
	part.applyMetadata(p, topic.ID, m)
}

// applyMetadata sets the leader and the replicas.
func (part *partition) applyMetadata(p *poll, topicID model.TopicID, m kmsg.MetadataResponseTopicPartition) {
	if part.Leader != model.BrokerID(m.Leader) || part.LeaderEpoch != m.LeaderEpoch || part.TopicID != topicID {
		part.invalidateLogStart() // each replica has its own log start offset
	}
	part.TopicID = topicID
	part.Replicas, part.ISR = brokerIDs(m.Replicas, part.Replicas), brokerIDs(m.ISR, part.ISR)
	part.Leader, part.LeaderEpoch = model.BrokerID(m.Leader), m.LeaderEpoch
	_, part.LeaderKnown = p.brokers[part.Leader]
	if !part.LeaderKnown {
		part.Leader = -1
	}
	part.FollowerLogStart = without(part.FollowerLogStart, func(id model.BrokerID) bool {
		return id == part.Leader || !slices.Contains(part.Replicas, id)
	})
}

// brokerIDs converts ids. It returns old if that is equal, as it nearly always is.
func brokerIDs(ids []int32, old []model.BrokerID) []model.BrokerID {
	if old != nil && slices.EqualFunc(ids, old, func(a int32, b model.BrokerID) bool { return a == int32(b) }) {
		return old
	}
	out := make([]model.BrokerID, len(ids))
	for i, id := range ids {
		out[i] = model.BrokerID(id)
	}
	return out
}

// neededTopics returns a predicate for the topics to read: those in the shard and those its groups
// consume. After a shard change all are needed until poll.discoverShardTopics has run.
func (top *topology) neededTopics() func(topic string) bool {
	if top.shard.owned.Whole() || top.shard.changed {
		return func(string) bool { return true }
	}
	read := top.consumed()
	return func(topic string) bool {
		return top.shard.owned.Owns(topic) || read[topic] || top.unknown[topic]
	}
}

func (top *topology) dropUnneededTopics() {
	needed := top.neededTopics()
	for name, t := range top.topics {
		if !needed(name) {
			top.otherShard[name] = t.ID
			top.removeTopic(name)
		}
	}
	top.sweepRemovedTopics()
}

// keepLedBy drops the partitions that a broker does not lead. The other brokers' sidecars watch those.
func (top *topology) keepLedBy(id model.BrokerID) {
	top.parts.DeleteFunc(func(part *partition) bool { return part.Leader != id })
	top.internal.parts.DeleteFunc(func(part *internalPartition) bool { return part.Leader != id })
}

// noteTopicStatus records whether the leader confirmed the topic, denied access or did not know it.
func (top *topology) noteTopicStatus(a offsetResult) {
	switch a.code {
	case 0:
		delete(top.denied, a.key.Topic)
		delete(top.missing, a.key.Topic)
	case kerr.TopicAuthorizationFailed.Code:
		top.denied[a.key.Topic] = true
	case kerr.UnknownTopicOrPartition.Code:
		top.unknownToLeader[a.key.Topic] = true
	}
}

// noteUnknownTopic schedules a metadata refresh the first time a watched but unknown topic is seen, and
// reports whether it did.
func (top *topology) noteUnknownTopic(topic string) bool {
	if top.unknown[topic] || !top.config.watchesTopic(topic, false) {
		return false
	}
	top.unknown[topic] = true
	top.invalid = true
	return true
}

// isHidden reports whether a topic is unauthorized or missing from metadata. Coordinators silently
// omit its offsets, which must not be mistaken for expiry.
func (top *topology) isHidden(topic string) bool {
	return top.denied[topic] || top.missing[topic] > 0
}

// includes applies the topic filters. Unknown and unauthorized topics are judged by name.
func (top *topology) includes(topic string) bool {
	return top.topics[topic] != nil || top.config.watchesTopic(topic, platform.HasInternalName(topic))
}

// topicNames maps the IDs of the watched topics, and of those left to other shards, to their names.
func (top *topology) topicNames() map[model.TopicID]string {
	names := make(map[model.TopicID]string, len(top.topics))
	for name, t := range top.topics {
		names[t.ID] = name
	}
	for name, id := range top.otherShard {
		names[id] = name
	}
	return names
}

// replicasOf returns the brokers, live or not, that are assigned a replica of a topic.
func (top *topology) replicasOf(topic string) (ids []model.BrokerID) {
	for _, part := range top.parts.Topic(topic) {
		for _, id := range part.Replicas {
			if i, found := slices.BinarySearch(ids, id); !found {
				ids = slices.Insert(ids, i, id)
			}
		}
	}
	return ids
}

// partitionsOf returns the watched partitions among keys, in order and each once. It sorts keys.
func (top *topology) partitionsOf(keys []model.PartitionKey) (parts []*partition) {
	slices.SortFunc(keys, model.PartitionKey.Compare)
	for _, key := range keys {
		if part := top.parts.Get(key); part != nil {
			parts = append(parts, part)
		}
	}
	return slices.Compact(parts)
}

// leaderSettings returns the settings of a partition's topic on its leader.
func (top *topology) leaderSettings(part *partition) model.Read[model.Settings] {
	if t := top.topics[part.Key.Topic]; t != nil {
		return t.Settings[part.Leader]
	}
	return model.Read[model.Settings]{}
}
