package rollback

// This file decides whether a topic may be restored. Each check returns a refusal in whole sentences, or "". A refusal names no
// topic or partition, so that topics with the same reason share a line.

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"kafka-retention-exporter/advice/raised"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/topicconfig"
)

const runAgain = " Run this command again in a minute."

var errRaisesAreStale = errors.New("the exporter's last poll is stale; its status page says why")

// ask returns the exporter's latest answer, unless that is stale or cannot be right.
func (s Scope) ask(ctx context.Context, source RaiseSource) (Raises, error) {
	raises, err := source(ctx, s)
	if err != nil {
		return Raises{}, err
	}
	if raises.Stale {
		return Raises{}, errRaisesAreStale
	}
	for _, restore := range raises.Restores {
		if !s.Topics.Matches(restore.Topic) || !isValid(restore) {
			return Raises{}, fmt.Errorf("the exporter's answer about the topic %q is not valid", restore.Topic)
		}
	}
	return raises, nil
}

// isValid reports whether a restore changes a limit, and sets no value that Kafka would take for unlimited.
func isValid(restore raised.Restore) bool {
	isRaised := func(l raised.Limit) bool { return l.Raised }
	setsUnlimited := func(l raised.Limit) bool { return l.Raised && !l.Old.Inherited() && l.Old.Value < 0 }
	return slices.ContainsFunc(restore.Limits[:], isRaised) && !slices.ContainsFunc(restore.Limits[:], setsUnlimited)
}

// refusal checks the exporter's answer.
func (s Scope) refusal(restore raised.Restore) string {
	if restore.Refusal == "" && restore.ChangedLater && !slices.Contains(s.Topics, restore.Topic) {
		return "Its limits were changed again while no group was at risk, so someone may want to keep them. To restore it, name it with --topic."
	}
	return restore.Refusal
}

// oldSettings returns what a restore writes.
func oldSettings(restore raised.Restore) map[topicconfig.Key]topicconfig.Setting {
	settings := map[topicconfig.Key]topicconfig.Setting{}
	for i, key := range topicconfig.Keys() {
		if limit := restore.Limits[i]; limit.Raised {
			settings[key] = limit.Old
		}
	}
	return settings
}

// isRestored reports whether all replicas have the old limits.
func isRestored(restore raised.Restore, present TopicSettings) bool {
	for key, old := range oldSettings(restore) {
		differs := func(replica map[topicconfig.Key]protect.Config) bool { return !replica[key].Same(old) }
		if slices.ContainsFunc(present.Replicas, differs) {
			return false
		}
	}
	return present.Err == nil
}

// checkSettings compares the topic in Kafka with the one that the exporter has judged. It fails if it needs a default that is unknown.
func checkSettings(restore raised.Restore, present TopicSettings) (refusal string, _ error) {
	idsAreKnown := restore.TopicID != model.TopicID{} && present.ID != model.TopicID{}
	if idsAreKnown && restore.TopicID != present.ID || restore.Partitions != present.Partitions {
		return "The topic was created again, or has got partitions, since the exporter's poll." + runAgain, nil
	}
	for i, key := range topicconfig.Keys() {
		limit := restore.Limits[i]
		deletesOverride := limit.Raised && limit.Old.Inherited()
		for _, replica := range present.Replicas {
			config := replica[key]
			hasChanged := !normalized(key, config.Setting).Same(normalized(key, limit.Present))
			keepsLessThanJudged := !deletesOverride && key.KeepsLess(config.Value, limit.Old.Value)
			switch {
			case hasChanged, keepsLessThanJudged:
				return "Its " + string(key) + " in Kafka is not the one that the exporter has judged." + runAgain, nil
			case deletesOverride && present.DefaultsErr != nil:
				return "", present.DefaultsErr
			case deletesOverride && key.KeepsLess(config.Default, limit.Old.Value):
				return fmt.Sprintf("Without its override, %s would be the brokers' default of %s, but the exporter has judged %s.",
					key, key.Format(config.Default), key.Format(limit.Old.Value)), nil
			}
		}
	}
	return "", nil
}

func normalized(key topicconfig.Key, s topicconfig.Setting) topicconfig.Setting {
	s.Value = key.Normalize(s.Value)
	return s
}

// groupIndex has the groups of a cluster.
type groupIndex struct {
	byName map[string]*Group
	// byTopic has the sorted names of the groups with an offset, a subscription or an assignment on each topic.
	byTopic map[string][]string
	// joining has the groups that show neither their topics nor any offset, and so may be about to read any topic.
	joining []string
}

func indexGroups(groups []Group) groupIndex {
	index := groupIndex{byName: map[string]*Group{}, byTopic: map[string][]string{}}
	for i := range groups {
		g := &groups[i]
		index.byName[g.Name] = g
		for key := range g.Offsets {
			index.byTopic[key.Topic] = append(index.byTopic[key.Topic], g.Name)
		}
		for topic := range g.Topics {
			index.byTopic[topic] = append(index.byTopic[topic], g.Name)
		}
		if g.TopicsUnknown && !g.HasAnyOffset {
			index.joining = append(index.joining, g.Name)
		}
	}
	for topic, names := range index.byTopic {
		index.byTopic[topic] = slices.Compact(slices.Sorted(slices.Values(names)))
	}
	slices.Sort(index.joining)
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

// checkGroups compares the groups in Kafka with those that the exporter has judged. firstLogs are from the start of the command.
// mayPass is set for a refusal that a commit or the end of a rebalance can lift.
func checkGroups(restore raised.Restore, groups groupIndex, firstLogs map[model.PartitionKey]execute.Log) (refusal string, mayPass bool) {
	if names := unjudged(groups.byTopic[restore.Topic], restore); len(names) > 0 {
		return "Kafka has offsets or members of " + groupList(names) + " on it, which the exporter has not judged. " +
			"Its filters or its ACLs may hide a group.", false
	}
	var changed, unproven []string
	for _, reader := range restore.Readers {
		group := groups.byName[reader.Group]
		if group == nil {
			group = &Group{}
		}
		switch {
		case reader.Unchecked:
		case hasMovedBack(restore.Topic, reader, group):
			changed = append(changed, reader.Group)
		case !stillReads(restore.Topic, reader, group, firstLogs):
			unproven = append(unproven, reader.Group)
		}
	}
	if len(changed) > 0 {
		return "An offset of " + groupList(changed) + " has moved back or is gone since the exporter's poll.", false
	}
	if len(unproven) > 0 {
		return "No commit has shown that " + groupList(unproven) + " can keep up with it.", true
	}
	if names := unjudged(groups.joining, restore); len(names) > 0 {
		return "It is unknown which topics the members of " + groupList(names) + " read.", true
	}
	return "", false
}

// hasMovedBack reports whether a group in Kafka is behind the offsets that the exporter has judged, or has lost one.
func hasMovedBack(topic string, reader raised.Reader, group *Group) bool {
	return slices.ContainsFunc(reader.Positions, func(p raised.Position) bool {
		judged, wasCommitted := p.Committed.Get()
		present, isCommitted := group.Offsets[model.PartitionKey{Topic: topic, Partition: p.Partition}]
		return wasCommitted && (!isCommitted || present < judged)
	})
}

// stillReads reports whether a group's commits have the proof that each of its partitions needs.
func stillReads(topic string, reader raised.Reader, group *Group, firstLogs map[model.PartitionKey]execute.Log) bool {
	judged := map[int32]raised.Position{}
	for _, p := range reader.Positions {
		judged[p.Partition] = p
	}
	hasStopped := reader.HasMembers && !group.HasMembers
	isProven := func(key model.PartitionKey) bool {
		p, log := judged[key.Partition], firstLogs[key]
		present, isCommitted := group.Offsets[key]
		if isNewCommit := isCommitted && !p.Committed.IsKnown(); p.Proof == raised.NoProof && !isNewCommit {
			return true
		}
		unread := log.End - max(present, log.Start)
		hasAdvanced := p.Proof == raised.Advances && present > p.Committed.Or(present)
		return !hasStopped && (unread <= 0 || verdict.MayBeMarker(model.Known(unread)) || hasAdvanced)
	}
	for _, p := range reader.Positions {
		if !isProven(model.PartitionKey{Topic: topic, Partition: p.Partition}) {
			return false
		}
	}
	for key := range group.Offsets { // A first commit on a partition can be at any offset.
		if key.Topic == topic && !isProven(key) {
			return false
		}
	}
	return true
}

func groupList(names []string) string {
	if len(names) == 1 {
		return "group " + names[0]
	}
	return "groups " + execute.List(names)
}
