package sim

import (
	"errors"
	"slices"

	"kafka-retention-exporter/internal/engine/protect"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// Consumer reads all partitions of one topic for a group, and commits what it has read. A group may have several.
type Consumer struct {
	Group string
	Topic *Topic
	// Latest is auto.offset.reset=latest; otherwise it is earliest.
	Latest bool
	// Running is set while it is a member of its group.
	Running bool
	Speed   float64 // records per second and partition
	// Assigns is set if it reads without joining its group.
	Assigns bool
	// Turn, if positive, makes it read one partition at a time for that long, at the speed of all together.
	Turn model.Millis
	// CommitEvery, if positive, is the time between its commits. It then reads all at once.
	CommitEvery model.Millis
	// Paused has the partitions that it does not read, and Uncommitted those on which it has yet to commit.
	Paused, Uncommitted map[int]bool

	// Offsets are nil before its first commit and after a deletion. They stay when they expire, to count what it misses.
	Offsets []model.Offset
	Expired bool
	// Missed counts the records that it has passed without reading them.
	Missed model.Offset
	// Skipped has, by partition, the records among those that were still in the log, until it is rewound.
	Skipped map[int]predictor.OffsetRange
	// Recommitted is set from a commit by a tool until it runs again. Its group then has no protocol type.
	Recommitted bool

	stoppedAt model.Instant
	owed      float64 // a fraction of a record
}

// Committed reports whether the coordinator has its offsets.
func (c *Consumer) Committed() bool { return c.Offsets != nil && !c.Expired }

// Unread returns how many records it has yet to read, and how many of those Kafka has deleted.
func (c *Consumer) Unread() (unread, deleted model.Offset) {
	for i, offset := range c.Offsets {
		log := c.Topic.Partitions[i].Log
		unread, deleted = unread+log.End()-offset, deleted+max(0, log.Start()-offset)
	}
	return unread, deleted
}

// AddConsumer adds one that starts at the log start and keeps up.
func (c *Cluster) AddConsumer(group string, t *Topic) *Consumer {
	consumer := &Consumer{Group: group, Topic: t, Paused: map[int]bool{}, Uncommitted: map[int]bool{}}
	c.Consumers = append(c.Consumers, consumer)
	c.Read(consumer, 10)
	return consumer
}

// Read makes a consumer read at a multiple of the cluster's Rate. With 0 it stays a member and commits nothing.
func (c *Cluster) Read(consumer *Consumer, factor float64) {
	c.Logf("%s reads %s at %g times the rate", consumer.Group, consumer.Topic.Name, factor)
	consumer.Running, consumer.Speed, consumer.Recommitted = true, factor*c.Rate, false
}

// Stop makes a consumer leave its group.
func (c *Cluster) Stop(consumer *Consumer) {
	if consumer.Running {
		c.Logf("%s stops reading %s", consumer.Group, consumer.Topic.Name)
		consumer.Running, consumer.stoppedAt = false, c.Now
	}
}

// share returns how many times its speed it reads a partition at.
func (c *Consumer) share(partition int, now model.Instant) model.Offset {
	n := len(c.Topic.Partitions)
	switch {
	case c.Paused[partition]:
		return 0
	case c.Turn <= 0:
		return 1
	case int(model.Millis(now)/c.Turn)%n == partition:
		return model.Offset(n)
	}
	return 0
}

func (c *Consumer) consume(now model.Instant, tick model.Millis) {
	c.owed += c.Speed * tick.Duration().Seconds()
	if c.CommitEvery > 0 && model.Millis(now)%c.CommitEvery >= tick {
		return
	}
	n, joins := model.Offset(c.owed), c.Offsets == nil
	c.owed -= float64(n)
	for i, p := range c.Topic.Partitions {
		reset := p.Log.Start()
		if c.Latest {
			reset = p.Log.End()
		}
		if joins {
			c.Offsets = append(c.Offsets, reset)
		}
		from := c.Offsets[i]
		if c.Expired || from < p.Log.Start() {
			from = reset
		}
		if read := n * c.share(i, now); read > 0 || c.Expired {
			c.pass(i, from)
			c.Offsets[i] = min(from+read, p.Log.End())
			if c.Offsets[i] > from {
				delete(c.Uncommitted, i)
			}
		}
	}
	c.Expired = false
}

// pass counts the records up to an offset as missed.
func (c *Consumer) pass(partition int, to model.Offset) {
	c.Missed += max(0, to-c.Offsets[partition])
	from := max(c.Offsets[partition], c.Topic.Partitions[partition].Log.Start())
	if from >= to {
		return
	}
	if c.Skipped == nil {
		c.Skipped = map[int]predictor.OffsetRange{}
	}
	if earlier, skipped := c.Skipped[partition]; skipped && earlier.To > c.Topic.Partitions[partition].Log.Start() {
		from = earlier.From
	}
	c.Skipped[partition] = predictor.OffsetRange{From: from, To: to}
}

// FirstUnread returns the first offset of a partition that it has not read and that Kafka still has.
func (c *Consumer) FirstUnread(partition int) model.Offset {
	start := c.Topic.Partitions[partition].Log.Start()
	if skipped := c.Skipped[partition]; skipped.To > start {
		return max(start, min(skipped.From, c.Offsets[partition]))
	}
	return max(start, c.Offsets[partition])
}

// Rewind stops a consumer and resets it to the records that it skipped.
func (c *Cluster) Rewind(consumer *Consumer) {
	c.Stop(consumer)
	for i := range consumer.Offsets {
		if skipped, to := consumer.Skipped[i], consumer.FirstUnread(i); to < skipped.To {
			c.Logf("%s is reset to %d of %s", consumer.Group, to, consumer.Topic.Name)
			consumer.Offsets[i], consumer.Missed = to, consumer.Missed-(skipped.To-to)
		}
	}
	consumer.Skipped = nil
}

// Delete stops a consumer and deletes its committed offsets.
func (c *Cluster) Delete(consumer *Consumer) {
	c.Stop(consumer)
	c.Logf("the offsets of %s on %s are deleted", consumer.Group, consumer.Topic.Name)
	consumer.Offsets, consumer.Skipped, consumer.Expired = nil, nil, false
}

// Consumer returns that of a group on a topic, or nil.
func (c *Cluster) Consumer(group, topic string) *Consumer {
	if i := slices.IndexFunc(c.Consumers, func(one *Consumer) bool { return one.Group == group && one.Topic.Name == topic }); i >= 0 {
		return c.Consumers[i]
	}
	return nil
}

// FetchOffsets returns what the coordinator has for a group on a topic.
func (c *Cluster) FetchOffsets(group, topic string) map[int32]protect.Commit {
	out := map[int32]protect.Commit{}
	if consumer := c.Consumer(group, topic); consumer != nil && consumer.Committed() {
		for i, offset := range consumer.Offsets {
			out[int32(i)] = protect.Commit{Offset: offset}
		}
	}
	return out
}

// CommitOffsets is a commit of all partitions by a tool, which fails while the group has members.
func (c *Cluster) CommitOffsets(group, topic string, offsets map[int32]protect.Commit) error {
	consumer := c.Consumer(group, topic)
	if c.HasMembers(group) {
		return errors.New("the group has members")
	}
	c.Logf("%v is committed for %s on %s", offsets, group, topic)
	if consumer.Offsets == nil {
		consumer.Offsets = make([]model.Offset, len(offsets))
	}
	for i := range consumer.Offsets {
		consumer.pass(i, offsets[int32(i)].Offset)
		consumer.Offsets[i] = offsets[int32(i)].Offset
	}
	consumer.Expired, consumer.Recommitted, consumer.stoppedAt = false, true, c.Now
	return nil
}

// expire removes the offsets of a stopped consumer when they are due. While its group has members, the time counts
// from its last commit, and otherwise from when the last member left.
func (c *Cluster) expire(consumer *Consumer) {
	since := consumer.stoppedAt
	if !c.HasMembers(consumer.Group) {
		for _, other := range c.Consumers {
			if other.Group == consumer.Group && !other.Recommitted {
				since = max(since, other.stoppedAt)
			}
		}
	}
	if consumer.Committed() && c.Now.Sub(since) >= c.OffsetsRetention {
		c.Logf("the offsets of %s on %s expire", consumer.Group, consumer.Topic.Name)
		consumer.Expired = true
	}
}

// HasMembers reports whether any consumer of a group is running.
func (c *Cluster) HasMembers(group string) bool {
	for _, consumer := range c.Consumers {
		if consumer.Group == group && consumer.Running {
			return true
		}
	}
	return false
}
