package sim

import "kafka-retention-exporter/model"

// Consumer reads all partitions of one topic for a group, and commits what it has read. A group may have several.
type Consumer struct {
	Group string
	Topic *Topic
	// Latest is auto.offset.reset=latest; otherwise it is earliest.
	Latest bool
	// Running is set while it is a member of its group.
	Running bool
	Speed   float64 // records per second and partition

	// Offsets are nil before its first commit and after a deletion. They stay when they expire, to count what it misses.
	Offsets []model.Offset
	Expired bool
	// Missed counts the records that it has passed without reading them.
	Missed model.Offset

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
	consumer := &Consumer{Group: group, Topic: t}
	c.Consumers = append(c.Consumers, consumer)
	c.Read(consumer, 10)
	return consumer
}

// Read makes a consumer read at a multiple of the cluster's Rate. With 0 it stays a member and commits nothing.
func (c *Cluster) Read(consumer *Consumer, factor float64) {
	c.Logf("%s reads %s at %g times the rate", consumer.Group, consumer.Topic.Name, factor)
	consumer.Running, consumer.Speed = true, factor*c.Rate
}

// Stop makes a consumer leave its group.
func (c *Cluster) Stop(consumer *Consumer) {
	if consumer.Running {
		c.Logf("%s stops reading %s", consumer.Group, consumer.Topic.Name)
		consumer.Running, consumer.stoppedAt = false, c.Now
	}
}

func (c *Consumer) consume(seconds float64) {
	c.owed += c.Speed * seconds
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
		if n > 0 || c.Expired {
			c.Missed += max(0, from-c.Offsets[i])
			c.Offsets[i] = min(from+n, p.Log.End())
		}
	}
	c.Expired = false
}

// expire removes the offsets of a stopped consumer when they are due. While its group has members, the time counts
// from its last commit, and otherwise from when the last member left.
func (c *Cluster) expire(consumer *Consumer) {
	since := consumer.stoppedAt
	if !c.HasMembers(consumer.Group) {
		for _, other := range c.Consumers {
			if other.Group == consumer.Group {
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
