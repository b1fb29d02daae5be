package rollback

// This file compares the groups in Kafka with those that the exporter has judged.

import (
	"regexp"
	"slices"

	"kafka-retention-exporter/advice/raised"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/protect/execute"
)

// frequentRebalances is how many rebalances a group must end before a run no longer waits for it. A few groups that rebalance
// in turns would otherwise block every rollback.
const frequentRebalances = 2

// groupHistory is what the looks of one run have shown of a group.
type groupHistory struct {
	topics               []string
	isHiding, hadPending bool
	endedRebalances      int
}

// groupIndex has the groups of a cluster, as one look at Kafka has found them.
type groupIndex struct {
	byName map[string]Group
	// byTopic has the groups with an offset, a subscription or an assignment on each topic, and pending those whose first
	// offset on one of its partitions is in an open transaction. A name can be repeated.
	byTopic, pending map[string][]string
	// joining has the groups that hide their topics, so that they may be about to read any. Those in unsettled do so often.
	joining, unsettled []string
}

// indexGroups also adds the look to history. A group that hides its topics counts on all that any look has shown.
func indexGroups(groups []Group, open []string, history map[string]groupHistory) groupIndex {
	index := groupIndex{byName: map[string]Group{}, byTopic: map[string][]string{}, pending: map[string][]string{}}
	for _, g := range groups {
		index.byName[g.Name] = g
		topics := sortedSet(slices.Concat(g.Topics, matching(g.Patterns, open)))
		known := history[g.Name].with(g, topics)
		history[g.Name] = known
		if g.TopicsUnknown {
			topics = known.topics
			index.joining = append(index.joining, g.Name)
		}
		if g.TopicsUnknown && known.endedRebalances >= frequentRebalances {
			index.unsettled = append(index.unsettled, g.Name)
		}
		for key := range g.Offsets {
			index.byTopic[key.Topic] = append(index.byTopic[key.Topic], g.Name)
		}
		for _, topic := range topics {
			index.byTopic[topic] = append(index.byTopic[topic], g.Name)
		}
		for topic := range g.Pending {
			index.pending[topic] = append(index.pending[topic], g.Name)
		}
	}
	return index
}

// with adds a look, which has shown that the group subscribes to some topics.
func (h groupHistory) with(g Group, topics []string) groupHistory {
	if h.isHiding && !g.TopicsUnknown {
		h.endedRebalances++
	}
	h.isHiding, h.hadPending = g.TopicsUnknown, h.hadPending || len(g.Pending) > 0
	h.topics = sortedSet(slices.Concat(h.topics, topics))
	return h
}

// matching returns the topics whose whole name matches one of the patterns. A pattern that does not compile may match any.
func matching(patterns, topics []string) (matched []string) {
	for _, text := range sortedSet(patterns) {
		pattern, err := regexp.Compile("^(?:" + text + ")$")
		differs := func(topic string) bool { return err == nil && !pattern.MatchString(topic) }
		matched = append(matched, slices.DeleteFunc(slices.Clone(topics), differs)...)
	}
	return matched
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
