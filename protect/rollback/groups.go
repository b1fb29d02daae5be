package rollback

// This file compares the groups in Kafka with those that the exporter has judged.

import (
	"slices"

	"kafka-retention-exporter/advice/raised"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/protect/execute"
)

// groupIndex has the groups of a cluster, as one look at Kafka has found them.
type groupIndex struct {
	byName map[string]Group
	// byTopic has the groups with an offset, a subscription or an assignment on each topic, and pending those whose first
	// offset on one of its partitions is in an open transaction. A name can be repeated.
	byTopic, pending map[string][]string
	// joining has the groups whose topics no look has shown, so that they may be about to read any topic.
	joining []string
}

// indexGroups also updates lastTopics, which has each group's topics from the last look that showed them. Those stand in
// during a rebalance, because on a large cluster some group is always in one.
func indexGroups(groups []Group, lastTopics map[string]map[string]bool) groupIndex {
	index := groupIndex{byName: map[string]Group{}, byTopic: map[string][]string{}, pending: map[string][]string{}}
	for _, g := range groups {
		index.byName[g.Name] = g
		if !g.TopicsUnknown {
			lastTopics[g.Name] = g.Topics
		}
		shown, wasShown := lastTopics[g.Name]
		if !wasShown {
			index.joining = append(index.joining, g.Name)
		}
		for key := range g.Offsets {
			index.byTopic[key.Topic] = append(index.byTopic[key.Topic], g.Name)
		}
		for _, topics := range []map[string]bool{g.Topics, shown} {
			for topic := range topics {
				index.byTopic[topic] = append(index.byTopic[topic], g.Name)
			}
		}
		for topic := range g.Pending {
			index.pending[topic] = append(index.pending[topic], g.Name)
		}
	}
	return index
}

// unjudged returns the groups, among some, that the exporter has not judged on the topic.
func unjudged(groups []string, restore raised.Restore) []string {
	judged := map[string]bool{}
	for _, reader := range restore.Readers {
		judged[reader.Group] = true
	}
	return slices.DeleteFunc(slices.Clone(groups), func(group string) bool { return judged[group] })
}

// objections returns the groups that stand in the way of a restore. firstLogs are from the start of the command.
func (x groupIndex) objections(restore raised.Restore, firstLogs map[model.PartitionKey]execute.Log) (all objections) {
	all[isUnjudged] = unjudged(x.byTopic[restore.Topic], restore)
	all[isPending] = unjudged(x.pending[restore.Topic], restore)
	all[isJoining] = unjudged(x.joining, restore)
	for _, reader := range restore.Readers {
		if reader.Unchecked {
			continue
		}
		if kind, objects := objectionOf(restore.Topic, reader, x.byName[reader.Group], firstLogs); objects {
			all[kind] = append(all[kind], reader.Group)
		}
	}
	return all
}

// objectionOf returns what Kafka shows against a group that the exporter has judged.
func objectionOf(topic string, reader raised.Reader, group Group, firstLogs map[model.PartitionKey]execute.Log) (_ objection, objects bool) {
	unread, isProven := stillReads(topic, reader, group, firstLogs)
	switch {
	case hasMovedBack(topic, reader, group):
		return isMovedBack, true
	case group.Pending[topic]:
		return isPending, true
	case 0 < unread && unread <= threshold.MaxMarkers:
		return isBeforeEnd, true
	}
	return isUnproven, !isProven
}

// hasMovedBack reports whether a group in Kafka is behind the offsets that the exporter has judged, or has lost one.
func hasMovedBack(topic string, reader raised.Reader, group Group) bool {
	return slices.ContainsFunc(reader.Positions, func(p raised.Position) bool {
		judged, wasCommitted := p.Committed.Get()
		present, isCommitted := group.Offsets[model.PartitionKey{Topic: topic, Partition: p.Partition}]
		return wasCommitted && (!isCommitted || present < judged)
	})
}

// stillReads reports whether a group's commits have the proof that each of its partitions needs. mostUnread is the largest
// number of unread offsets on a partition that lacks its proof. Where those are transaction markers, the exporter asks for none.
func stillReads(topic string, reader raised.Reader, group Group, firstLogs map[model.PartitionKey]execute.Log) (mostUnread model.Offset, isProven bool) {
	judged := map[int32]raised.Position{}
	for key := range group.Offsets { // A first commit on a partition can be at any offset.
		if key.Topic == topic {
			judged[key.Partition] = raised.Position{}
		}
	}
	for _, p := range reader.Positions {
		judged[p.Partition] = p
	}
	hasStopped := reader.HasMembers && !group.HasMembers
	isProven = true
	for partition, p := range judged {
		key := model.PartitionKey{Topic: topic, Partition: partition}
		present, isCommitted := group.Offsets[key]
		if isNewCommit := isCommitted && !p.Committed.IsKnown(); p.Proof == raised.NoProof && !isNewCommit {
			continue
		}
		unread := firstLogs[key].End - max(present, firstLogs[key].Start)
		hasAdvanced := p.Proof == raised.Advances && present > p.Committed.Or(present)
		if hasStopped || unread > 0 && !hasAdvanced {
			mostUnread = max(mostUnread, unread)
			isProven = false
		}
	}
	return mostUnread, isProven
}
