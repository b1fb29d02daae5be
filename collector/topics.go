package collector

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/collector/internal/platform"
	"kafka-retention-exporter/internal/kafkaconn"
	"kafka-retention-exporter/model"
)

// applyTopics updates the watched topics and their partitions.
func (p *poll) applyTopics(topics topicList) {
	present, found := make(map[string]bool, len(p.topics)), p.resetSticky(model.StageMetadata, wholeCluster)
	needed := p.neededTopics()
	p.c.state.otherShardTopics = map[string]model.TopicID{}
	p.reportOfflineCoordinators(topics)
	for _, t := range topics {
		if !p.c.config.watchesTopic(*t.Topic, t.IsInternal) {
			continue
		}
		if !needed(*t.Topic) {
			p.c.state.otherShardTopics[*t.Topic] = model.TopicID(t.TopicID)
			continue
		}
		present[*t.Topic] = true
		if t.ErrorCode != 0 {
			p.topicError(found, t)
			continue
		}
		delete(p.c.state.missingTopics, *t.Topic)
		p.applyTopic(t)
	}
	if len(topics) == 0 { // as from a broker that has just started
		p.c.state.metadataDue = true
	}
	if len(present) == 0 && len(p.topics) > 0 {
		p.problems.addCause(model.StageMetadata, kafkaconn.CauseEmpty, "all watched topics have disappeared from metadata", scope{count: len(p.topics)})
	}
	for name := range p.topics {
		if !present[name] {
			p.handleMissingTopic(name)
		}
	}
	p.sweepRemovedTopics()
}

// reportOfflineCoordinators reports leaderless partitions of __consumer_offsets, whose groups are silently
// absent from ListGroups. Metadata is refreshed in every poll until they have a leader.
func (p *poll) reportOfflineCoordinators(topics topicList) {
	found := p.resetSticky(model.StageGroups, wholeCluster)
	for _, one := range topics.partitions(model.OffsetsTopic) {
		if one.Leader < 0 {
			p.c.state.metadataDue = true
			found.addCause(model.StageGroups, kerr.CoordinatorNotAvailable.Message,
				"partitions of "+model.OffsetsTopic+" have no leader: their groups cannot be listed", scope{})
		}
	}
}

// topicError handles a topic listed with an error, such as one being created.
func (p *poll) topicError(found *problems, t kmsg.MetadataResponseTopic) {
	if t.ErrorCode == kerr.UnknownTopicOrPartition.Code {
		p.handleMissingTopic(*t.Topic)
		return
	}
	found.add(model.StageMetadata, kerr.ErrorForCode(t.ErrorCode), scope{topic: *t.Topic})
}

// confirmPolls is how many polls in a row must lack a topic, or the offsets of a group with members, before they count
// as deleted on no other evidence. It is one more than a reading stays fresh.
const confirmPolls = 4

// handleMissingTopic decides whether a topic missing from metadata was deleted. Metadata also omits
// unauthorized topics, and a broker that just started may know only some. The topic is removed if
// its leader does not know it either, or after confirmPolls without a successful ListOffsets between
// them. While the leader denies access it stays, with stale values.
func (p *poll) handleMissingTopic(name string) {
	st := &p.c.state
	if p.topics[name] == nil {
		return
	}
	if !p.omittedTopics[name] { // count once per poll: both responses may come from one broker
		p.omittedTopics[name] = true
		st.missingTopics[name]++
	}
	if p.unknownToLeader[name] || st.missingTopics[name] >= confirmPolls && !st.deniedTopics[name] {
		p.removeTopic(name)
		delete(st.unknownTopics, name)
		return
	}
	if st.missingTopics[name] < confirmPolls {
		st.metadataDue = true
	}
}

// removeTopic drops a topic and its partitions. Call sweepRemovedTopics after the last one.
func (p *poll) removeTopic(name string) {
	delete(p.topics, name)
	p.parts.DeleteTopic(name)
	p.removedTopics[name] = true
}

// sweepRemovedTopics drops the remaining state of all removed topics in one pass. Their committed
// offsets go too, as on the coordinator; the next OffsetFetch restores any that are still valid.
func (p *poll) sweepRemovedTopics() {
	st, removed := &p.c.state, p.removedTopics
	if len(removed) == 0 {
		return
	}
	for _, g := range p.groups {
		g.Offsets = without(g.Offsets, func(k model.PartitionKey) bool { return removed[k.Topic] })
	}
	st.remoteOldest = without(st.remoteOldest, func(k model.PartitionKey) bool { return removed[k.Topic] })
	st.configsRead = without(st.configsRead, func(k configKey) bool { return removed[k.topic] })
	st.configErrors = without(st.configErrors, func(k configKey) bool { return removed[k.topic] })
	clear(removed)
}

func (p *poll) applyTopic(t kmsg.MetadataResponseTopic) {
	name, id := *t.Topic, model.TopicID(t.TopicID)
	old := p.topics[name]
	if old != nil && platform.TopicRecreated(old, id, len(t.Partitions)) {
		p.removeTopic(name)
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
	p.topics[topic.Name] = topic
	for _, detail := range t.Partitions {
		p.applyPartition(topic, detail)
	}
}

func (p *poll) applyPartition(topic *model.Topic, m kmsg.MetadataResponseTopicPartition) {
	key := model.PartitionKey{Topic: topic.Name, Partition: m.Partition}
	part := p.parts.Get(key)
	if part == nil {
		part = &partition{Partition: model.Partition{Key: key}}
		p.parts.Put(key, part)
	}
	if part.Leader != model.BrokerID(m.Leader) || part.LeaderEpoch != m.LeaderEpoch || part.TopicID != topic.ID {
		part.startDue = true // each replica has its own log start offset
	}
	part.TopicID = topic.ID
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
