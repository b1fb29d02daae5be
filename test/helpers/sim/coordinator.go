package sim

import (
	"errors"
	"maps"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
)

// HasOffset reports whether the coordinator has the consumer's offset on a partition.
func (c *Consumer) HasOffset(partition int) bool {
	return partition < len(c.partitions) && c.partitions[partition].committed
}

// HasExpired reports whether its offset on a partition has expired, and was not committed since.
func (c *Consumer) HasExpired(partition int) bool {
	return partition < len(c.partitions) && c.partitions[partition].expired
}

// Committed reports whether the coordinator has any of its offsets.
func (c *Consumer) Committed() bool {
	return slices.ContainsFunc(c.partitions, func(p partitionState) bool { return p.committed })
}

// ExpiredPartitions returns those for which HasExpired holds.
func (c *Consumer) ExpiredPartitions() (partitions []int) {
	for i, p := range c.partitions {
		if p.expired {
			partitions = append(partitions, i)
		}
	}
	return partitions
}

// CommitAll commits where it stands on each partition that has no offset. It must have run before.
func (c *Consumer) CommitAll(now model.Instant) {
	for i := range c.partitions {
		if state := &c.partitions[i]; !state.committed {
			state.committed, state.expired, state.committedAt = true, false, now
		}
	}
}

// isMember reports whether it has joined its group.
func (c *Consumer) isMember() bool { return c.Running && !c.Assigns }

// HasMembers reports whether any consumer has joined a group.
func (c *Cluster) HasMembers(group string) bool {
	return slices.ContainsFunc(c.Consumers, func(one *Consumer) bool { return one.Group == group && one.isMember() })
}

func (c *Cluster) setRecommitted(group string, recommitted bool) {
	for _, consumer := range c.Consumers {
		if consumer.Group == group {
			consumer.recommitted = recommitted
		}
	}
}

// Reset stops a consumer and commits an offset for it, as an operator does.
func (c *Cluster) Reset(consumer *Consumer, partition int, to model.Offset) {
	c.Stop(consumer)
	c.SetOffset(consumer, partition, to)
}

// SetOffset commits an offset for a consumer, and does not stop it.
func (c *Cluster) SetOffset(consumer *Consumer, partition int, to model.Offset) {
	c.Logf("%s is reset to %d of %s/%d", consumer.Group, to, consumer.Topic.Name, partition)
	consumer.prepareForTool(map[int32]protect.Commit{int32(partition): {Offset: to}})
	consumer.partitions[partition].readTo = to
	c.commitAsTool(consumer, partition, to)
}

// DropCheckpoint stops a consumer with Checkpoints, and makes it start from the offsets in Kafka once.
func (c *Cluster) DropCheckpoint(consumer *Consumer) {
	c.Stop(consumer)
	for i := range consumer.partitions {
		consumer.moveTo(i, consumer.CommittedOffset(i), c.Now)
		consumer.partitions[i].resets = !consumer.HasOffset(i)
	}
}

// Delete stops a consumer and deletes its committed offsets.
func (c *Cluster) Delete(consumer *Consumer) {
	c.Stop(consumer)
	c.Logf("the offsets of %s on %s are deleted", consumer.Group, consumer.Topic.Name)
	consumer.forget()
}

func (c *Consumer) forget() { c.Offsets, c.partitions, c.Skipped = nil, nil, nil }

// loseTopic removes its offsets on a topic that is created again. If it is stopped, all records of the new topic are
// unread, and it applies auto.offset.reset when it starts.
func (c *Consumer) loseTopic() {
	isAway := c.Offsets != nil && !c.Running
	c.forget()
	if isAway {
		c.standAtZero()
	}
}

// standAtZero puts it at offset 0 of each partition, without a commit.
func (c *Consumer) standAtZero() {
	n := len(c.Topic.Partitions)
	c.Offsets, c.partitions = make([]model.Offset, n), slices.Repeat([]partitionState{{resets: true}}, n)
}

// prepareForTool gives a consumer without Offsets, as after a deletion, a place on each partition: the offset that a tool is
// about to commit, or else the log start. It has missed nothing up to there.
func (c *Consumer) prepareForTool(offsets map[int32]protect.Commit) {
	if c.Offsets != nil {
		return
	}
	c.standAtZero()
	for i, p := range c.Topic.Partitions {
		c.Offsets[i] = max(p.Log.Start(), offsets[int32(i)].Offset)
	}
}

// FetchOffsets returns what the coordinator has for a group on a topic.
func (c *Cluster) FetchOffsets(group, topic string) map[int32]protect.Commit {
	out := map[int32]protect.Commit{}
	if consumer := c.Consumer(group, topic); consumer != nil {
		for i := range consumer.Offsets {
			if consumer.HasOffset(i) {
				out[int32(i)] = protect.Commit{Offset: consumer.CommittedOffset(i)}
			}
		}
	}
	return out
}

// CommitOffsets is a commit by protect, which fails while the group has members.
func (c *Cluster) CommitOffsets(group, topic string, offsets map[int32]protect.Commit) error {
	consumer := c.Consumer(group, topic)
	if c.HasMembers(group) {
		return errors.New("the group has members")
	}
	c.Logf("%v is committed for %s on %s", offsets, group, topic)
	consumer.prepareForTool(offsets)
	for _, partition := range slices.Sorted(maps.Keys(offsets)) {
		i, to := int(partition), offsets[partition].Offset
		consumer.Repeated += max(0, consumer.partitions[i].readTo-to)
		c.commitAsTool(consumer, i, to)
	}
	return nil
}

// commitAsTool creates the group if it does not exist. A consumer with assign() that is running does not notice.
func (c *Cluster) commitAsTool(consumer *Consumer, partition int, to model.Offset) {
	consumer.partitions[partition].foreign = false
	exists := slices.ContainsFunc(c.Consumers, func(one *Consumer) bool { return one.Group == consumer.Group && (one.Committed() || one.isMember()) })
	if !exists {
		c.setRecommitted(consumer.Group, true)
	}
	state := &consumer.partitions[partition]
	isBeyondEnd := to > consumer.Topic.Partitions[partition].Log.End()
	if consumer.Checkpoints {
		state.ignoredCommit = model.Known(to)
	} else if isBeyondEnd { // It misses nothing before it starts.
		state.ignoredCommit, state.foreign = model.Known(to), !consumer.Running
	} else if !consumer.Running {
		consumer.moveTo(partition, to, c.Now)
		state.ignoredCommit = model.Maybe[model.Offset]{}
	}
	state.committed, state.expired, state.committedAt, state.byTool = true, false, c.Now, true
}

// expire removes the offsets that no member keeps when they are due.
func (c *Cluster) expire(consumer *Consumer) {
	if consumer.isMember() {
		return
	}
	for i := range consumer.partitions {
		state := &consumer.partitions[i]
		mayBeDue := c.Now >= min(state.committedAt, consumer.stoppedAt).Add(c.OffsetsRetention) // ExpiryOf looks at all consumers.
		if state.committed && mayBeDue && c.Now >= c.ExpiryOf(consumer, i) {
			c.Logf("the offset of %s on %s/%d expires", consumer.Group, consumer.Topic.Name, i)
			state.committed, state.expired = false, true
		}
	}
}

// ExpiryOf returns when an offset that no member keeps is due. For a classic group that its members have left, the time
// counts from then, and otherwise from the commit.
func (c *Cluster) ExpiryOf(consumer *Consumer, partition int) model.Instant {
	if consumer.ByCommit || consumer.Assigns || consumer.recommitted || c.HasMembers(consumer.Group) {
		return consumer.partitions[partition].committedAt.Add(c.OffsetsRetention)
	}
	var emptied model.Instant
	for _, other := range c.Consumers {
		if other.Group == consumer.Group {
			emptied = max(emptied, other.stoppedAt)
		}
	}
	return emptied.Add(c.OffsetsRetention)
}

// Migrate stops a new consumer, and gives it offsets that are so far beyond the log ends. It has yet to read the whole log.
func (c *Cluster) Migrate(consumer *Consumer, beyond model.Offset) {
	c.Stop(consumer)
	for _, p := range consumer.Topic.Partitions {
		consumer.Offsets = append(consumer.Offsets, p.Log.Start())
		consumer.partitions = append(consumer.partitions, partitionState{
			committed: true, committedAt: c.Now, byTool: true, foreign: true, ignoredCommit: model.Known(p.Log.End() + beyond),
		})
	}
	c.setRecommitted(consumer.Group, true)
}
